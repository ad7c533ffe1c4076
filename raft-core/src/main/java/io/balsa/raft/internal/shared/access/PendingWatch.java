package io.balsa.raft.internal.shared.access;

/** The future of a watch that a node has accepted. */
public interface PendingWatch {

    /**
     * Whether the apply agent has taken over the watch, which it does once it has applied the watch's read index. From then on, the
     * watch no longer waits for the leader or for replication, but only for its turn to be evaluated and for its answer to change.
     */
    boolean isTaken();
}
