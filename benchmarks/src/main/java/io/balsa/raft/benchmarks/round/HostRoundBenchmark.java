package io.balsa.raft.benchmarks.round;

import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** A commit of one command, on all three hosts of a {@link HostTrio}. Run it with the {@link CommitCost} profiler. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(1)
@Warmup(iterations = 5, time = 5)
@Measurement(iterations = 5, time = 3)
public class HostRoundBenchmark {

    private static final int COMMITS = 1000;

    /** A divisor of {@link #COMMITS}. */
    @Param({"1", "1000"})
    private int groups = 1;

    private final byte[] command = new byte[256];
    private @Nullable HostTrio hosts;

    /** Elects a leader in every group. */
    @Setup
    public void elect() {
        if (groups < 1 || COMMITS % groups != 0) {
            throw new IllegalArgumentException("groups is " + groups + ", but must divide " + COMMITS);
        }
        hosts = new HostTrio(groups);
    }

    /** Each group has one command outstanding. */
    @Benchmark
    @OperationsPerInvocation(COMMITS)
    public void commit() {
        HostTrio trio = Objects.requireNonNull(hosts);
        long before = trio.dutyCycles();
        for (int done = 0; done < COMMITS; done += groups) {
            trio.commitInEachGroup(command);
        }
        CommitCost.count(COMMITS, trio.dutyCycles() - before);
    }
}
