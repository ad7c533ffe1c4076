package io.balsa.raft.benchmarks.round;

import io.balsa.raft.benchmarks.support.TimedMachine;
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
@Fork(value = 1, jvmArgsAppend = "-XX:MaxDirectMemorySize=6g") // the three logs
@Warmup(iterations = 5, time = 5)
@Measurement(iterations = 5, time = 15) // each spans about two segments of the log
public class HostRoundBenchmark {

    private static final int COMMITS = 1000;

    /** By then the collector of an aged log frees segments as fast as they fill. */
    private static final int SETTLING_COMMITS = 1_000_000;

    /** A divisor of {@link #COMMITS}. */
    @Param({"1", "1000"})
    private int groups = 1;

    /** Whether the state machines use log time. */
    @Param("false")
    private boolean timed;

    private final byte[] command = new byte[256];
    private @Nullable HostTrio hosts;

    /** Elects a leader in every group, and brings the log of many groups to the state of a long run. */
    @Setup
    public void prepare() {
        if (groups < 1 || COMMITS % groups != 0) {
            throw new IllegalArgumentException("groups is " + groups + ", but must divide " + COMMITS);
        }
        HostTrio trio = new HostTrio(groups, timed ? TimedMachine::new : HostTrio.EmptyMachine::new);
        if (groups > 1) {
            trio.ageLog();
            for (int done = 0; done < SETTLING_COMMITS; done += groups) {
                trio.commitInEachGroup(command);
            }
        }
        hosts = trio;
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
