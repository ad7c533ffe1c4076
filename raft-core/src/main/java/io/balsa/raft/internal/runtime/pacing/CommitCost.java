package io.balsa.raft.internal.runtime.pacing;

/**
 * Splits the time of a database's commits into a fixed part and a part for each command (ADR 173). A commit's time counts as fixed only as
 * far as a small transaction and a much larger one right after it have both taken that long, or if the same size later commits far faster.
 * The order matters, because a database may make a commit wait for the writes of the previous transaction. If commits take longer than their
 * fixed part explains, the apply agent runs a transaction of one command as a <em>probe</em>.
 *
 * <p>Threads use this class as they use {@link ApplyCost}.
 */
final class CommitCost {

    /** The means cover about this many commits. */
    private static final float COMMITS = 4;

    /** The window holds four times the fixed cost, so a smaller ratio would let a cost per command pass as fixed, and grow. */
    private static final int SIZE_RATIO = 16;

    /** A slow commit was not due to its size if a later transaction of that size, and the next, commit this many times faster. */
    private static final int QUICKER = 4;

    /** Commits may exceed their fixed part by this factor without a probe. */
    private static final float TOLERANCE = 1.25f;

    /** A quick transaction vouches for a window of this many times its size. */
    private static final int VOUCHED_SIZES = 8;

    /** An unexplained commit that takes this many short commits halves that window, and a longer one leaves less. */
    private static final int HALVING_COMMITS = 16;

    // The commits between two probes. The interval doubles while only the large transactions are slow.
    private static final int MIN_PROBE_INTERVAL = 2;
    private static final int MAX_PROBE_INTERVAL = 8;

    private final float shortNanos;

    private float meanNanos;
    private float meanCommands = 1;
    private float provenNanos;
    private float quickCommands; // the largest recent transaction that delayed neither its own commit nor the next
    private int lastCommands;
    private float lastNanos;
    private float slowNanos; // the latest unexplained commit
    private int slowCommands; // the size of its transaction, or of the previous one if that was larger

    private boolean probing;
    private int probeInterval = MIN_PROBE_INTERVAL;
    private long commitsSinceProbe;

    /** @param shortNanos a commit of up to this length needs no proof */
    CommitCost(long shortNanos) {
        this.shortNanos = (float) shortNanos;
    }

    /** Adds the commit of a transaction with this many commands. */
    void add(int commands, long nanos) {
        if (lastCommands == 1 || commands >= SIZE_RATIO * lastCommands) {
            compare(lastNanos, (float) nanos);
        }
        if (lastCommands >= slowCommands && QUICKER * Math.max((float) nanos, lastNanos) <= slowNanos) {
            provenNanos = Math.max(provenNanos, slowNanos);
            slowNanos = 0;
        }
        if (isUnexplained((float) nanos)) {
            slowNanos = (float) nanos;
            slowCommands = Math.max(commands, lastCommands);
            quickCommands /= 1 + nanos / (HALVING_COMMITS * shortNanos);
        } else if (!isUnexplained(lastNanos)) {
            quickCommands = Math.max(quickCommands, (float) lastCommands);
        }
        lastCommands = commands;
        lastNanos = (float) nanos;
        if (probing && commands == 1) {
            probing = false;
            commitsSinceProbe = 0;
            return;
        }
        meanNanos += (nanos - meanNanos) / COMMITS;
        meanCommands += (commands - meanCommands) / COMMITS;
        provenNanos = Math.min(provenNanos, 2 * COMMITS * meanNanos);
        probing = ++commitsSinceProbe >= probeInterval && isUnexplained(meanNanos);
    }

    /** An erratic disk has many quick commits, so only a long one that the proof cannot explain lowers the proof. */
    private void compare(float smallNanos, float largeNanos) {
        float bothNanos = Math.min(smallNanos, largeNanos);
        boolean grows = isUnexplained(largeNanos) && largeNanos > 2 * smallNanos;
        provenNanos = Math.max(bothNanos, grows ? provenNanos / 2 : provenNanos);
        meanNanos = Math.max(meanNanos, bothNanos); // a mean that lags behind the proof would hide the commands' part
        probeInterval = grows ? Math.min(MAX_PROBE_INTERVAL, 2 * probeInterval) : MIN_PROBE_INTERVAL;
    }

    private boolean isUnexplained(float nanos) {
        return nanos > Math.max(shortNanos, TOLERANCE * provenNanos);
    }

    /** Whether the next transaction should hold only one command. */
    boolean isProbing() {
        return probing;
    }

    /** Up to this window, a long commit is due to an erratic disk, because transactions of a similar size were quick. */
    long vouchedCommands() {
        return (long) (VOUCHED_SIZES * quickCommands);
    }

    /** What a whole commit has recently taken. */
    double meanNanos() {
        return meanNanos;
    }

    /** The latest commit that the fixed part did not explain. */
    double slowNanos() {
        return slowNanos;
    }

    /** The most that may count as fixed. No window can raise it. */
    double maxFixedNanos() {
        return Math.max(shortNanos, provenNanos);
    }

    /** The part of a commit that may count as fixed. */
    double fixedNanos() {
        return Math.min(meanNanos, maxFixedNanos());
    }

    double meanCommands() {
        return meanCommands;
    }

    /** One command's part of a commit, erring on the high side. */
    double commandNanos() {
        return Math.max(0, meanNanos - provenNanos) / meanCommands;
    }

    /** What one more command adds to a commit, erring on the low side. It is 0 until two probes in a row have shown growth. */
    double marginalNanos() {
        return probeInterval < MAX_PROBE_INTERVAL ? 0 : Math.max(0, meanNanos - maxFixedNanos()) / meanCommands;
    }
}
