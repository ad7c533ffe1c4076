package io.balsa.raft.internal.runtime.state;

/**
 * This node's result hash at an index where replicas are compared.
 *
 * @param incarnation see {@link Quarantine#incarnation}
 * @param span the hashes leading up to {@code index}
 */
public record Checkpoint(long incarnation, long index, long hash, HashSpan span) {}
