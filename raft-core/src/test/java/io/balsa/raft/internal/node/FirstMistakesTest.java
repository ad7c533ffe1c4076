package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Applied;
import io.balsa.raft.Command;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.StateMachine;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.internal.shared.session.SessionAnswer;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.transport.LocalNetwork;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The mistakes of a new user, on real threads. */
@Timeout(60)
final class FirstMistakesTest {

    private static final Protocol<Long, Long, Long, Long> PROTOCOL =
            new Protocol<>(Codec.int64(), Codec.int64(), Codec.int64(), Codec.int64());

    /** Returns each command or query, always in the same array. It takes no snapshots. */
    private static final class Echo implements StateMachine, QueryHandler {
        private final byte[] reused = new byte[8];

        @Override
        public byte[] apply(Command command) {
            return query(command.data());
        }

        @Override
        public byte[] query(byte[] query) {
            return ByteBuffer.wrap(reused).put(query).array();
        }
    }

    @AutoClose
    private final CapturedLog log = CapturedLog.ofWarnings();

    @AutoClose
    private final LocalNetwork network = new LocalNetwork(1);

    private RaftNode node;

    @AfterEach
    void close() {
        if (node != null) {
            node.close();
        }
    }

    private void start(RaftConfig.Builder config) {
        node = RaftNode.builder()
                .cluster("c")
                .id(1)
                .member(1, "n1")
                .stateMachine(new Echo())
                .storage(new MemoryStorage())
                .transport(network.transport())
                .config(config.maxSyncDelay(Duration.ofMinutes(1)).build())
                .build();
        node.start();
        await().ignoreExceptions().until(() -> node.propose(new byte[8]).get().index() > 0);
    }

    private <T> T onApplyThread(Callable<T> action) throws Exception {
        FutureTask<T> task = new FutureTask<>(action);
        node.read(ReadPolicy.LOCAL, () -> {
                    task.run();
                    return true;
                })
                .get();
        return task.get();
    }

    @Test
    void anEndlessWaitThrowsAndTheNodeGoesOn() throws Exception {
        start(RaftConfig.builder());
        RaftSession session = RaftSession.open(node.sessions()).get();
        List<Supplier<CompletableFuture<?>>> requests = List.of(
                () -> node.propose(new byte[8]),
                () -> node.propose(new byte[8]).thenApply(Applied::index).thenApplyAsync(index -> index),
                () -> node.query(ReadPolicy.LOCAL, new byte[8]),
                () -> node.awaitChange(new byte[8], new byte[0], Duration.ofSeconds(1)),
                () -> PROTOCOL.client(node).propose(1L),
                () -> session.propose(new byte[8]),
                session::keepAlive,
                node::barrier,
                node::terminated,
                node::awaitLeader,
                node::transferLeadership,
                () -> node.membership().setPriority(1, 2),
                () -> node.features().status(),
                () -> node.snapshots().trigger(),
                () -> node.snapshots().covering(1));

        for (var request : requests) {
            assertThatThrownBy(() -> onApplyThread(() -> request.get().join())).hasMessageContaining("thenCompose");
            assertThatThrownBy(() -> onApplyThread(() -> request.get().get()))
                    .hasCauseInstanceOf(IllegalStateException.class);
        }

        assertThat(PROTOCOL.client(node).propose(7L).get()).isEqualTo(7);
    }

    @Test
    void aWaitThatCanEndIsAllowed() throws Exception {
        start(RaftConfig.builder());
        CompletableFuture<Long> done = PROTOCOL.client(node).propose(7L);
        done.get();
        var later = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);

        assertThat(onApplyThread(
                        () -> done.thenApplyAsync(value -> value + 1, later).join()))
                .isEqualTo(8);
        assertThat(onApplyThread(() -> node.readIndex()
                        .completeOnTimeout(-1L, 20, TimeUnit.MILLISECONDS)
                        .join()))
                .isEqualTo(-1);
    }

    @Test
    void reusedArraysChangeNoCommandQueryOrResult() throws Exception {
        start(RaftConfig.builder());
        ByteBuffer reused = ByteBuffer.allocate(8);
        List<CompletableFuture<byte[]>> results = onApplyThread(() -> IntStream.range(0, 200)
                .mapToObj(i -> i % 2 == 0
                        ? node.propose(reused.putLong(0, i).array()).thenApply(Applied::result)
                        : node.query(ReadPolicy.LOCAL, reused.putLong(0, i).array()))
                .toList());

        CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new)).get();

        for (int i = 0; i < results.size(); i++) {
            assertThat(Codec.int64().decode(results.get(i).get())).isEqualTo(i);
        }
    }

    @Test
    void aRetryGetsItsOwnResultFromAReusedArray() throws Exception {
        start(RaftConfig.builder());
        List<byte[]> sent = new ArrayList<>();
        RaftSession session = RaftSession.open(request -> {
                    sent.add(request);
                    return node.sessions().propose(request);
                })
                .get();
        session.propose(Codec.int64().encode(1L)).get();
        node.propose(Codec.int64().encode(2L)).get();

        var retried = (SessionAnswer.Executed) SessionAnswer.decode(
                node.sessions().propose(sent.get(sent.size() - 1)).get());

        assertThat(Codec.int64().decode(retried.result())).isEqualTo(1);
    }

    @Test
    void theStallWarningShowsWhereTheThreadIs() throws Exception {
        start(RaftConfig.builder().electionTimeout(Duration.ofMillis(50)));

        assertThat(onApplyThread(() -> await().until(
                                () -> log.containing("theStallWarningShowsWhereTheThreadIs"),
                                lines -> !lines.isEmpty())))
                .allMatch(line -> line.contains("the apply thread has made no progress"));
    }

    @Test
    void missingSnapshotsAreReportedOnce() throws Exception {
        start(RaftConfig.builder()
                .snapshots(SnapshotConfig.builder().everyEntries(20).build()));
        assertThat(log.containing("StateMachine.snapshot")).isEmpty();

        for (int i = 0; i < 200; i++) {
            node.propose(new byte[8]).get();
        }

        assertThat(log.containing("StateMachine.snapshot")).hasSize(1);
    }

    @Test
    void aRefusalForSizeNamesItsSetting() {
        start(RaftConfig.builder().maxCommandBytes(8));
        assertThatThrownBy(node.propose(new byte[9])::join).hasMessageContaining("maxCommandBytes");
    }

    @Test
    void onlyAShortElectionTimeoutShortensTheHeartbeat() {
        assertThat(Stream.of(10, 150, 200, 5000)
                        .map(millis -> RaftConfig.builder()
                                .electionTimeout(Duration.ofMillis(millis))
                                .build()
                                .heartbeatInterval()
                                .toMillis()))
                .containsExactly(1L, 15L, 100L, 100L);
    }
}
