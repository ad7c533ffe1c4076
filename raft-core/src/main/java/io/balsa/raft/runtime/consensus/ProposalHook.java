package io.balsa.raft.runtime.consensus;

/** Lets a feature act just before commands are appended. This is the only call that routine cycles make, so it must be cheap. */
public interface ProposalHook {

    /** Called before the core steps a batch of proposals. */
    void beforeProposals(Cycle cycle);

    /** The earlier of the given time and the time of this feature's next own entry, which even a steady leader must append. */
    default long earlierEntry(long deadlineNanos) {
        return deadlineNanos;
    }
}
