package io.balsa.raft.runtime.pacing;

import io.balsa.raft.RaftConfig;

/**
 * How long a state machine may take before the node concludes anything from it (ADR 190). The window itself causes transactions of up to
 * ten targets, so both limits rise with an {@code applyWindow} above its default. A narrower window lowers neither.
 *
 * @param lagNanos the lag at which a replica is no successor, and the unit in which a slow leader is judged; by default an election timeout
 * @param stallNanos the lag, or the time of one call, at which a replica is not ready; by default {@code silenceThreshold}
 */
public record LagLimits(long lagNanos, long stallNanos) {
    private static final int LAG_TARGETS = 4;

    /** Twice the longest transaction that {@link ApplyPace} plans. */
    private static final int STALL_TARGETS = 20;

    public static LagLimits of(RaftConfig config) {
        long timeoutNanos = config.electionTimeout().toNanos();
        long targetNanos = config.applyWindow().toNanos();
        long silenceNanos = config.silenceThreshold().toNanos();
        return LAG_TARGETS * targetNanos > timeoutNanos
                ? new LagLimits(LAG_TARGETS * targetNanos, Math.max(silenceNanos, STALL_TARGETS * targetNanos))
                : new LagLimits(timeoutNanos, Math.max(silenceNanos, timeoutNanos));
    }
}
