package io.balsa.raft.runtime.consensus;

/**
 * Estimates whether the state machine needs more than an election timeout to apply what is committed. It measures rounds, each of
 * which ends when the entries that were committed at its start are applied. Consensus thread only.
 */
public final class ApplyPace {

    /** A round's pace is used only after the round has lasted an election timeout divided by this number. */
    private static final int SAMPLE_DIVISOR = 10;

    private final long timeoutNanos;
    private long startIndex;
    private long goalIndex;
    private long beganNanos;
    private boolean overdue; // this round was seen to last an election timeout
    private boolean suspect; // the previous round was overdue, or this is the first round, which may replay a long log

    public ApplyPace(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    boolean isBehind(long appliedIndex, long commitIndex, long nowNanos) {
        if (appliedIndex >= goalIndex) {
            suspect = overdue || goalIndex == 0;
            startIndex = appliedIndex;
            goalIndex = commitIndex;
            beganNanos = nowNanos;
        }
        long elapsedNanos = nowNanos - beganNanos;
        overdue = elapsedNanos >= timeoutNanos;
        if (appliedIndex >= commitIndex) {
            return false;
        }
        return suspect
                || (elapsedNanos >= timeoutNanos / SAMPLE_DIVISOR
                        && (double) (appliedIndex - startIndex) * timeoutNanos
                                < (double) (goalIndex - startIndex) * elapsedNanos);
    }
}
