/** Where users wait away from the commit path: the command line, and a query of SQLite. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.benchmarks.edge;
