/** Typed commands, queries, results and snapshots on top of the byte-oriented API. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.typed;
