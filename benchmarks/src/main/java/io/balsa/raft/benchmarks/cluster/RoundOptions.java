package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.report.Rounds;
import io.balsa.raft.benchmarks.report.Setting;
import io.balsa.raft.benchmarks.report.WarmUp;
import io.balsa.raft.benchmarks.support.Numbers;
import io.balsa.raft.benchmarks.support.Seconds;
import java.io.IOException;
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
            description = "Most seconds of warm-up per subject; it ends when the JIT is idle and the rate is level.")
    private double prewarmSeconds = 90;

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
        options.prewarmSeconds = 60;
        options.maxTries = 2;
        return options;
    }

    int rounds() {
        return rounds;
    }

    WarmUp jitWarmUp() {
        return new WarmUp(prewarmSeconds, maxTries);
    }

    /** The warm-up for a subject that other loads have warmed up already. */
    WarmUp followingWarmUp() {
        return new WarmUp(prewarmSeconds / 5, maxTries);
    }

    /** Runs all rounds of one setting, then repeats what was disturbed or unsteady. */
    void run(Rounds results, Setting setting, String baseline, Rounds.Round round)
            throws IOException, InterruptedException {
        for (int number = 1; number <= rounds; number++) {
            round.run(number);
        }
        results.repeatDisturbed();
        results.replaceUnsteady(setting, baseline, ClusterUsage.throughput(Operation.COMMIT), rounds, round);
        results.repeatDisturbed();
    }

    double seconds() {
        return seconds;
    }

    double warmupSeconds() {
        return warmupSeconds;
    }

    int maxTries() {
        return maxTries;
    }

    @Override
    public String toString() {
        return rounds + " rounds of " + Seconds.format(seconds) + " after " + Seconds.format(warmupSeconds)
                + " of warm-up, and up to " + Seconds.format(prewarmSeconds) + " before the first";
    }
}
