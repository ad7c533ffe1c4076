package io.balsa.raft;

/**
 * Starts and stops work that only the leader should do; see {@link RaftNode#onLeadership}.
 *
 * <p>Calls never overlap, and alternate: each gain is followed by the loss of the same term. A term that ends before its
 * gain is reported is skipped. An exception is logged and otherwise ignored.
 *
 * <p>A partitioned or paused leader learns of its loss late, so two nodes can briefly both act as leader. Use the term as
 * a fencing token: pass it to {@link RaftNode#proposeInTerm}, and have external systems reject a term lower than the highest
 * they have seen. A restore takes a higher term from the clock, so they accept the cluster that was restored last; see
 * {@code docs/operating/backup.md}.
 */
@FunctionalInterface
public interface LeadershipListener {

    /**
     * This node leads the term and has applied every command committed in earlier terms. Run long jobs on another
     * thread: the loss is reported only after this call returns.
     */
    void leadershipGained(long term);

    /** This node no longer leads the term, has failed or is closing, or the listener was removed. */
    default void leadershipLost(long term) {}

    /** A listener's registration with a node. */
    interface Registration extends AutoCloseable {

        /** Removes the listener, without waiting. If its last call was a gain, it still receives the loss. Idempotent. */
        @Override
        void close();
    }
}
