package io.balsa.raft.internal.runtime.state;

import io.balsa.raft.Applied;
import io.balsa.raft.Command;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.internal.shared.session.SessionLimits;
import io.balsa.raft.remote.client.ClientCore;
import io.balsa.raft.remote.client.ClientSettings;
import io.balsa.raft.remote.client.Environment;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.Reply;
import io.balsa.raft.remote.protocol.ReplyDecoder;
import io.balsa.raft.remote.protocol.ResultWithHistory;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * A remote command of 256 bytes on one thread: the client, the codecs, and the sessions and hashes of three replicas. It leaves
 * out HTTP, the endpoint's dispatch, consensus and the client's timers.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
public class RemotePathBenchmark {

    private static final int BATCH = 512;
    private static final long HISTORY = 7;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final byte[] command = new byte[256];
    private final Replicas replicas = new Replicas();
    private final ClientCore client = new ClientCore(
            new ClientSettings(
                    "benchmark",
                    List.of(URI.create("http://endpoint.invalid")),
                    TIMEOUT_NANOS,
                    TIMEOUT_NANOS,
                    BATCH,
                    1 << 20,
                    1 << 24),
            replicas);

    /** One batch. Throws unless every command was applied. */
    @Benchmark
    @OperationsPerInvocation(BATCH)
    public void propose() {
        List<CompletableFuture<Applied>> futures = new ArrayList<>(BATCH);
        for (int i = 0; i < BATCH; i++) {
            futures.add(client.propose(0, command, Completion.ON_EXECUTOR));
        }
        while (!replicas.tasks.isEmpty()) {
            replicas.tasks.remove().run();
        }
        for (CompletableFuture<Applied> future : futures) {
            if (future.getNow(null) == null) {
                throw new IllegalStateException("a command got no result");
            }
        }
    }

    private static final class Replicas implements Environment {
        private final Queue<Runnable> tasks = new ArrayDeque<>();
        private final List<ReplicatedState> states = Stream.generate(() -> new ReplicatedState(
                        new Application(new Idle()),
                        new ResultHashes(RaftConfig.defaults().divergenceInterval(), new Quarantine(1), hash -> {}),
                        SupportedLevels.DEFAULT,
                        SessionLimits.STANDARD))
                .limit(3)
                .toList();
        private long lastIndex;

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public void schedule(long delayNanos, Runnable task) {
            if (delayNanos == 0) {
                tasks.add(task);
            }
        }

        @Override
        public Runnable send(
                URI endpoint,
                byte[] batch,
                long timeoutNanos,
                Consumer<List<Reply>> onReplies,
                Consumer<Ending> onEnd) {
            List<Item> items = Batch.decode(batch).items();
            if (!items.isEmpty()) {
                onReplies.accept(new ReplyDecoder().accept(ByteBuffer.wrap(Reply.encode(apply(items)))));
            }
            onEnd.accept(Ending.COMPLETE);
            return () -> {};
        }

        private List<Reply> apply(List<Item> items) {
            EntryRun run = EntryRun.of(
                    lastIndex + 1,
                    1,
                    EntryKind.SESSION,
                    items.stream().map(Item::payload).toList());
            List<Reply> replies = new ArrayList<>();
            for (Item item : items) {
                lastIndex++;
                byte[] result = {};
                for (ReplicatedState state : states) {
                    result = state.apply(run, lastIndex);
                }
                byte[] payload = item.history() == Item.ASK ? new ResultWithHistory(HISTORY, result).encode() : result;
                replies.add(new Reply(replies.size(), Reply.Status.OK, payload));
            }
            return replies;
        }
    }

    private static final class Idle implements StateMachine {
        private static final byte[] NO_RESULT = {};

        @Override
        public byte[] apply(Command command) {
            return NO_RESULT;
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            return Optional.empty();
        }

        @Override
        public void restore(InputStream in) {}
    }
}
