package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.support.Numbers;
import io.balsa.raft.benchmarks.support.Seconds;
import picocli.CommandLine.Option;

/** Options for the length and number of rounds. */
final class RoundOptions {

    @Option(names = "--rounds", converter = Numbers.Positive.class, description = "Number of interleaved rounds.")
    private int rounds = 5;

    @Option(names = "--seconds", converter = Seconds.Positive.class, description = "Measured seconds per round.")
    private double seconds = 10;

    @Option(names = "--warmup", converter = Seconds.NonNegative.class, description = "Warm-up seconds per round.")
    private double warmupSeconds = 5;

    @Option(
            names = "--prewarm",
            converter = Seconds.NonNegative.class,
            description = "JIT warm-up seconds per subject, divided among its loads.")
    private double prewarmSeconds = 40;

    @Option(
            names = "--tries",
            converter = Numbers.Positive.class,
            description = "Maximum consecutive attempts at a round that fails or is disturbed.")
    private int maxTries = 4;

    /** Shorter defaults, for a command that measures many settings. */
    static RoundOptions brief() {
        RoundOptions options = new RoundOptions();
        options.rounds = 3;
        options.seconds = 2;
        options.warmupSeconds = 1;
        options.prewarmSeconds = 25;
        options.maxTries = 2;
        return options;
    }

    int rounds() {
        return rounds;
    }

    /** Round 0 is the JIT warm-up, if there is one. */
    int firstRound() {
        return prewarmSeconds > 0 ? 0 : 1;
    }

    double seconds() {
        return seconds;
    }

    double warmupSeconds() {
        return warmupSeconds;
    }

    double prewarmSeconds() {
        return prewarmSeconds;
    }

    int maxTries() {
        return maxTries;
    }

    @Override
    public String toString() {
        return rounds + " rounds of " + Seconds.format(seconds) + " after " + Seconds.format(warmupSeconds)
                + " of warm-up, " + Seconds.format(prewarmSeconds) + " before the first";
    }
}
