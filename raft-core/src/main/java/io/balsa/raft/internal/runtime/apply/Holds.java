package io.balsa.raft.internal.runtime.apply;

import io.balsa.raft.internal.runtime.read.Reads;
import io.balsa.raft.internal.runtime.state.Failures;
import io.balsa.raft.internal.runtime.state.Verdicts;
import java.util.OptionalLong;

/**
 * Decides what becomes of the state after an entry has thrown, or a verdict was committed: it is shown, or discarded and rebuilt (ADR 297).
 * Apply thread only.
 */
final class Holds {

    private static final long NO_WRONG_SNAPSHOT = Long.MAX_VALUE;

    private final ApplyAgent.State state;
    private final Failures failures;
    private final Verdicts verdicts;
    private final StateBackend backend;
    private final Results results;
    private final Reads reads;
    private long replayEnd; // where the last discarded hold had paused

    Holds(ApplyAgent.State state, StateBackend backend, Results results, Reads reads) {
        this.state = state;
        this.failures = state.replicated().failures();
        this.verdicts = failures.verdicts();
        this.backend = backend;
        this.results = results;
        this.reads = reads;
    }

    /** How far this cycle may apply. A rebuilt state is shown before the next entry can throw, or a flood would starve the callers. */
    long limit() {
        return state.position().index() < replayEnd ? Math.min(replayEnd, verdicts.limit()) : verdicts.limit();
    }

    /** Whether {@link #end} has something to do. */
    boolean mayEnd() {
        return state.restorer().isPending() || verdicts.isDecided() || (verdicts.isStuck() && verdicts.isUnchecked());
    }

    /**
     * Ends the pause if it can, and returns whether the held state must be shown now.
     *
     * <p>A pause does not end while a verdict on one of its entries can still be appended. Otherwise the leader could run that entry again,
     * and answer its success. No verdict is appended for a node that is stuck, or whose entries a leader's snapshot covers.
     */
    boolean end() {
        if (state.restorer().isPending()) {
            drop();
            return false;
        }
        if (verdicts.isStuck() && discardIfContradicted()) {
            return false;
        }
        if (!verdicts.tryEndHold() || discardIfContradicted()) {
            return false;
        }
        if (failures.isUndone()) {
            return true;
        }
        replayEnd = state.position().index();
        discard(NO_WRONG_SNAPSHOT, "a failed entry may have changed it");
        return false;
    }

    /** Discards a state that has applied an entry which a verdict fails, and returns whether it did. */
    boolean discardIfContradicted() {
        OptionalLong wrong = failures.firstContradicted(state.position().index());
        wrong.ifPresent(
                index -> discard(index, "it has applied the entry at index " + index + ", which the group has failed"));
        return wrong.isPresent();
    }

    /** A cycle has thrown. Returns whether the state will be rebuilt; if not, the node stops. */
    boolean recoversFrom(Throwable failure, long publishedIndex) {
        boolean recovers = failures.wantsRetry()
                ? backend.discard(NO_WRONG_SNAPSHOT, "applyAll threw at an unknown command")
                : backend.recoversFrom(failure, publishedIndex);
        if (recovers) {
            drop();
        }
        return recovers;
    }

    private void discard(long wrongFrom, String reason) {
        if (!backend.discard(wrongFrom, reason)) {
            throw new IllegalStateException(
                    "the state must be rebuilt, because " + reason
                            + ", but the state machine takes no snapshots. Restart this node, and implement snapshot and restore",
                    failures.firstThrown().orElse(null));
        }
        drop();
    }

    private void drop() {
        reads.withdrawViews();
        results.dropHeld();
        failures.onDiscarded();
    }
}
