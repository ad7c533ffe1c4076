package io.balsa.raft.views;

import static io.balsa.raft.views.Store.PROTOCOL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.internal.shared.support.SharedThreads;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.typed.TypedClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

@DisplayName("AbandonedQueryTest: An endless query")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class AbandonedQueryTest {

    private static final int THREADS = SharedThreads.QUERIES_PER_REPLICA;
    private static final Duration LONG = Duration.ofMinutes(5);

    private final Nodes nodes = new Nodes("views");
    private final List<Reports> programs = new ArrayList<>();

    @TempDir
    private Path directory;

    private Reports reports;
    private RaftNode node;
    private TypedClient<Long, Long, Long, Long> local;

    @AfterEach
    void close() {
        programs.forEach(program -> program.mayEnd = true);
        nodes.close();
    }

    static Stream<Arguments> paths() {
        return Stream.of(Store.values())
                .flatMap(store -> Stream.of(Arguments.of(store, false), Arguments.of(store, true)));
    }

    private void start(Store store, boolean onViews) {
        reports = new Reports(onViews);
        programs.add(reports);
        node = nodes.start(nodes.builder(1, 1).stateMachine(store.machine(directory.resolve("node"), reports)));
        nodes.leader();
        local = PROTOCOL.client(node);
        local.propose(1L).join();
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().pollInterval(Duration.ofMillis(2)).until(condition);
    }

    private void awaitRunning(int count) {
        await(() -> reports.running.get() == count);
    }

    private void assertServes() {
        assertThat(local.propose(7L).join()).isEqualTo(7);
        assertThat(local.read(Reports.LOOKUP).join()).isEqualTo(7);
        awaitRunning(0);
        assertThat(node.metrics().queues().reads()).isZero();
        assertThat(reports.wasInterrupted).isFalse();
    }

    @ParameterizedTest
    @MethodSource("paths")
    void stopsWhenItsCallerCancelsOrTimesOut(Store store, boolean onViews) {
        start(store, onViews);

        for (long query : List.of(Reports.REPORT, Reports.SUSPICIOUS)) {
            CompletableFuture<Long> cancelled = local.read(query);
            awaitRunning(1);
            cancelled.cancel(true);
            awaitRunning(0);
        }
        CompletableFuture<Long> late = local.read(Reports.FORGIVING);
        awaitRunning(1);

        assertThatThrownBy(late.orTimeout(1, TimeUnit.MILLISECONDS)::join).hasCauseInstanceOf(TimeoutException.class);
        assertServes();
        assertThat(reports.stopped).hasValue(3);
        assertThat(node.health().problems()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void ofAWatchStopsOnlyWithItsLastWatcher(Store store) {
        start(store, false);
        byte[] report = PROTOCOL.queries().encode(Reports.REPORT);
        byte[] known = PROTOCOL.queryResults().encode(1L);
        reports.mayEnd = true;
        var first = node.awaitChange(report, known, LONG);
        var second = node.awaitChange(report, known, LONG);
        node.barrier().join();
        node.barrier().join(); // a later cycle than the one that took the watches over
        reports.mayEnd = false;
        var command = local.propose(1L);
        awaitRunning(1);

        first.cancel(false);
        int readsAtCancel = reports.reads.get();
        await(() -> reports.reads.get() > readsAtCancel + 2);

        assertThat(reports.stopped).hasValue(0);
        second.cancel(false);
        command.join();
        assertServes();
        assertThat(reports.stopped).hasValue(1);
    }

    @ParameterizedTest
    @EnumSource
    void leavesAThreadToShortReadsAndIsStillAnswered(Store store) {
        start(store, true);
        List<CompletableFuture<Long>> slow = Stream.generate(() -> local.read(Reports.FORGIVING))
                .limit(THREADS + 1)
                .toList();
        await(() -> reports.running.get() == THREADS);

        CompletableFuture<Long> worker = local.await(Reports.LOOKUP, value -> value == 1);

        assertThat(worker.join()).isOne();
        assertThat(slow).noneMatch(CompletableFuture::isDone);
        reports.mayEnd = true;
        assertThat(slow).allSatisfy(report -> assertThat(report.join()).isOne());
        assertThat(reports.stopped.get()).isBetween(1, 2);
    }

    @Test
    void ofARemoteClientStopsWhenItTimesOutOrCloses() {
        start(Store.SQLITE, false);
        try (RaftEndpoint endpoint = RaftEndpoint.builder(node).start()) {
            try (RaftClient impatient = clientOf(endpoint, Timeouts.ABOVE_PAUSES)) {
                CompletableFuture<Long> late = impatient.typed(PROTOCOL).read(ReadPolicy.LOCAL, Reports.REPORT);
                await(late::isCompletedExceptionally);
                awaitRunning(0);
            }
            try (RaftClient closing = clientOf(endpoint, LONG)) {
                var _ = closing.typed(PROTOCOL).read(Reports.REPORT);
                awaitRunning(1);
            }

            assertServes();
        }
    }

    private static RaftClient clientOf(RaftEndpoint endpoint, Duration timeout) {
        return RaftClient.builder()
                .cluster("views")
                .seeds(endpoint.uri().toString())
                .timeout(timeout)
                .build();
    }
}
