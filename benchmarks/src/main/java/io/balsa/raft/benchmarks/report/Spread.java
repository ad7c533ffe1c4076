package io.balsa.raft.benchmarks.report;

/** How much a figure varies between rounds. */
public final class Spread {

    /** A core that another guest starts to share is up to 1.5 times slower, but seldom for whole rounds. */
    public static final double BASELINE_LIMIT = 1.4;

    private Spread() {}

    /** The upper quartile divided by the lower. Like the median, it ignores one outlier on each side of five rounds. */
    public static double of(double[] sorted) {
        int quartile = (sorted.length - 1) / 4;
        return sorted[sorted.length - 1 - quartile] / sorted[quartile];
    }
}
