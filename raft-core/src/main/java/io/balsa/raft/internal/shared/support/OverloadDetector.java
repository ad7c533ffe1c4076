package io.balsa.raft.internal.shared.support;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides whether a session's late commands harm its callers, so that the session must refuse such commands (ADR 151). A command is late
 * once it has waited for {@code maxQueueDelay}. Guarded by its {@code OpenCommands}.
 *
 * <p>An <i>episode</i> begins with a late command, and ends after ten seconds without a late command. The rest of an episode is harmful
 * once a caller has given up on a late command, or once the number of open commands has kept growing for ten seconds.
 *
 * <p>Growth is counted in <i>steps</i> of the episode's peak, because an import that refills up to a bound never raises that peak. A step
 * takes at least two seconds, so a burst is a single step. A step must add an eighth, so jitter around a bound is no step. A step may take
 * any time, so even a slight overload is found by the time that the wait has about doubled.
 */
public final class OverloadDetector {

    private static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long MIN_STEP_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int HARMFUL_STEPS = 5;
    private static final int STEP_DIVISOR = 8;

    private LongSupplier clock = () -> 0; // no command is late before the session has reached a node
    private long lateNanos = -CALM_NANOS; // when a late command was last seen
    private long stepNanos; // when the current step began
    private int peak;
    private int peakBeforeStep;
    private int steps;
    private boolean isHarmful;

    /** Continues on the clock of another node or client, which may have another origin. */
    public void useClock(LongSupplier next) {
        long shiftNanos = next.getAsLong() - clock.getAsLong();
        lateNanos += shiftNanos;
        stepNanos += shiftNanos;
        clock = next;
    }

    /** A caller has given up on a late command. */
    public void onCallerGaveUp(int openCommands) {
        onLate(openCommands);
        isHarmful = true;
    }

    /** The session has seen a late command. */
    public void onLate(int openCommands) {
        onLate(openCommands, /* isFull= */ false);
    }

    /** The session has refused a command for lack of space, while commands are late. The queue would have grown. */
    public void onFull(int openCommands) {
        onLate(openCommands, /* isFull= */ true);
    }

    private void onLate(int openCommands, boolean isFull) {
        boolean hasGrown = isFull || peak > peakBeforeStep + peakBeforeStep / STEP_DIVISOR;
        long nowNanos = clock.getAsLong();
        if (nowNanos - lateNanos >= CALM_NANOS) {
            isHarmful = false;
            peak = openCommands;
            restartGrowth(nowNanos);
        } else if (openCommands < peakBeforeStep / 2) { // the cluster has caught up, as between an import's batches
            restartGrowth(nowNanos);
        } else if (nowNanos - stepNanos >= MIN_STEP_NANOS && hasGrown) {
            steps++;
            beginStep(nowNanos);
        }
        isHarmful |= steps >= HARMFUL_STEPS && (isFull || openCommands > peak);
        peak = Math.max(peak, openCommands);
        lateNanos = nowNanos;
    }

    private void restartGrowth(long nowNanos) {
        steps = 0;
        beginStep(nowNanos);
    }

    private void beginStep(long nowNanos) {
        stepNanos = nowNanos;
        peakBeforeStep = peak;
    }

    /** Whether the late command that was last reported belongs to a harmful episode. */
    public boolean isHarmful() {
        return isHarmful;
    }
}
