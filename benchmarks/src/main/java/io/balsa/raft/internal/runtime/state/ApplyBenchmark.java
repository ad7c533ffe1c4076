package io.balsa.raft.internal.runtime.state;

import io.balsa.raft.Command;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.shared.session.SessionLimits;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the library's overhead of applying a command: taking the command out of its run, and hashing the command and its result. Servers
 * compare their states by these hashes. The result is the command itself.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class ApplyBenchmark {

    private static final int BATCH = 1024;

    @Param({"16", "256", "4096"})
    private int payload = 1;

    private final ReplicatedState state = new ReplicatedState(
            new Application(new Echo()),
            new ResultHashes(RaftConfig.defaults().divergenceInterval(), new Quarantine(1), hash -> {}),
            SupportedLevels.DEFAULT,
            SessionLimits.STANDARD);
    private List<byte[]> commands = List.of();
    private EntryRun run = EntryRun.of(1, 1, EntryKind.COMMAND, List.of(new byte[1]));
    private long lastApplied;

    private static final class Echo implements StateMachine {
        @Override
        public byte[] apply(Command command) {
            return command.data();
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            return Optional.empty();
        }

        /** There is no snapshot that it could be restored from. */
        @Override
        public void restore(InputStream in) {}
    }

    /** Makes the commands. */
    @Setup
    public void fill() {
        commands = IntStream.range(0, BATCH).mapToObj(i -> new byte[payload]).toList();
    }

    /** The next run of the log, whose encoding is not counted. */
    @Setup(Level.Invocation)
    public void next() {
        run = EntryRun.of(lastApplied + 1, 1, EntryKind.COMMAND, commands);
    }

    /** One run. */
    @Benchmark
    @OperationsPerInvocation(BATCH)
    public byte[] apply() {
        byte[] result = {};
        for (int i = 0; i < BATCH; i++) {
            result = state.apply(run, ++lastApplied);
        }
        return result;
    }
}
