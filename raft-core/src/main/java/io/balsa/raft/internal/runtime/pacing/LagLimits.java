package io.balsa.raft.internal.runtime.pacing;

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

    /** The default {@code silenceThreshold}, in election timeouts. As many lags are twice the longest transaction that {@link ApplyPace} plans. */
    private static final int DEFAULT_STALL_LAGS = 5;

    public static LagLimits of(RaftConfig config) {
        long timeoutNanos = config.electionTimeout().toNanos();
        long lagNanos =
                Math.max(timeoutNanos, LAG_TARGETS * config.applyWindow().toNanos());
        long silenceNanos = config.silenceThreshold().toNanos();
        boolean isDefault = silenceNanos == DEFAULT_STALL_LAGS * timeoutNanos;
        return new LagLimits(lagNanos, isDefault ? DEFAULT_STALL_LAGS * lagNanos : Math.max(silenceNanos, lagNanos));
    }
}
