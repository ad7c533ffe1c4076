package io.balsa.raft.internal.runtime.pacing;

import io.balsa.raft.internal.runtime.agent.ByteBudget;

/**
 * Tells a load that outruns the window from a bulk load that only waits for it (ADR 173). The pending commands of a bulk load stay level
 * or shrink. Apply thread only.
 */
public final class LoadTrend {

    private static final double MIN_GROWTH = 1.25;

    private final ByteBudget pending;
    private final boolean refusesLate;
    private long peakBytes;

    /** @param refusesLate whether {@code maxQueueDelay} is set, so that the node refuses commands before they pile up */
    public LoadTrend(ByteBudget pending, boolean refusesLate) {
        this.pending = pending;
        this.refusesLate = refusesLate;
    }

    /** Samples the pending commands of an overloaded node. Returns whether the node refuses commands, or is going to at this rate. */
    boolean sample() {
        long bytes = pending.used();
        boolean grows = bytes > MIN_GROWTH * peakBytes;
        peakBytes = Math.max(peakBytes, bytes);
        return refusesLate || grows || pending.isNearlyUsedUp();
    }

    /** The overload has ended. */
    void reset() {
        peakBytes = 0;
    }
}
