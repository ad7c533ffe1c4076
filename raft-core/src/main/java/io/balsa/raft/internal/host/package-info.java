/** Runs many Raft groups on shared threads, storage and connections. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.host;
