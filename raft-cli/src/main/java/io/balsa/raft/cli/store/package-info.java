/** Commands that work directly on a data directory. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.cli.store;
