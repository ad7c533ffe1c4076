package io.balsa.raft.internal.runtime.consensus;

/**
 * Lets a feature act just before commands are appended, or before a hand-over stops them. This is the only plug-in
 * interface that routine cycles call, so a hook must be cheap.
 */
public interface ProposalHook {

    /** Called before the core steps a batch of proposals. */
    void beforeProposals(FeatureContext context);

    /** Called before the core steps a request for a transfer, or for this node's removal or demotion. The core may refuse it. */
    default void beforeHandover(FeatureContext context) {}

    /**
     * The earlier of the given time and the time at which this feature must append its next entry. Even a steady leader
     * must meet that time.
     */
    default long earlierAppendDeadline(long deadlineNanos) {
        return deadlineNanos;
    }
}
