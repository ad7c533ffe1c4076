package io.balsa.raft.internal.shared.adapter;

/** A trial of a change of level that may run beside commands, so that the leader holds them only briefly (ADR 127). */
@FunctionalInterface
public interface UnpausedTrial extends Runnable {}
