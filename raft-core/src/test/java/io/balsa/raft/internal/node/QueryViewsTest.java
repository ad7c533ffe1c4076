package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.ApplicationLevel;
import io.balsa.raft.CorruptStateException;
import io.balsa.raft.Levels;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.StateDivergedException;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.fixtures.CapturedLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Stepped nodes whose queries run on views. A test acts in the middle of a query through {@link Viewed#duringNextQuery}. */
final class QueryViewsTest {

    /** A view returns the sum at its capture. */
    private static final class Viewed extends SumDatabase {
        final List<Integer> queryLevels = new ArrayList<>();
        Runnable duringNextQuery = () -> {};
        Runnable duringCapture = () -> {};
        int captures;
        boolean declines;

        @Override
        public Optional<QueryHandler> captureView() {
            duringCapture.run();
            captures++;
            if (declines) {
                return Optional.empty();
            }
            long captured = sum;
            return Optional.of(query -> {
                queryLevels.add(ApplicationLevel.current());
                Runnable action = duringNextQuery;
                duringNextQuery = () -> {};
                action.run();
                return bytes(Long.toString(captured));
            });
        }
    }

    private final Map<Long, Viewed> databases = new TreeMap<>();

    @AutoClose
    private SteppedCluster cluster;

    private long leader;

    @BeforeEach
    void start() {
        cluster = new SteppedCluster(
                SteppedNode.voters(1, 2, 3),
                SteppedNode.config()
                        .leaseReads(true)
                        .divergenceInterval(4)
                        .snapshots(SnapshotConfig.builder().trailingEntries(0).build())
                        .build(),
                new SupportedLevels(Levels.LATEST_LIBRARY, 1, 2),
                parts -> SteppedNode.replacing(parts, database(parts.self().value()), parts.options()));
        leader = cluster.awaitLeader();
        add(1);
    }

    private Viewed database(long id) {
        return databases.computeIfAbsent(id, any -> new Viewed());
    }

    private void add(int number) {
        var command = cluster.propose(leader, Integer.toString(number));
        cluster.advance(Duration.ofMillis(100));
        assertThat(command).isCompleted();
    }

    private CompletableFuture<Long> query(long id, ReadPolicy policy) {
        return cluster.node(id).query(policy, bytes("")).thenApply(answer -> Long.parseLong(new String(answer, UTF_8)));
    }

    private <T> CompletableFuture<T> served(long id, CompletableFuture<T> read) {
        do {
            cluster.settle();
        } while (cluster.server(id).agents.stepQueries());
        return read;
    }

    private CompletableFuture<Long> answer(long id, ReadPolicy policy) {
        return served(id, query(id, policy));
    }

    @ParameterizedTest
    @EnumSource(ReadPolicy.class)
    void queriesNeedNoApplyAgentOnceThereIsAView(ReadPolicy policy) {
        assertThat(answer(leader, policy)).isCompletedWithValue(1L);
        add(2);

        cluster.server(leader).agents.block("apply");

        assertThat(answer(leader, policy)).isCompletedWithValue(3L);
        assertThat(database(leader).calls).doesNotContain("query");
        assertThat(cluster.server(leader).running().waitingReads()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"LINEARIZABLE", "LEASE"})
    void queryWaitsForAViewThatContainsItsReadIndex(ReadPolicy policy) {
        assertThat(answer(leader, policy)).isCompletedWithValue(1L);
        cluster.server(leader).agents.block("apply");
        var _ = cluster.propose(leader, "2");

        CompletableFuture<Long> read = answer(leader, policy);

        assertThat(read).isNotDone();
        cluster.server(leader).agents.unblock("apply");
        assertThat(served(leader, read)).isCompletedWithValue(3L);
    }

    @Test
    void callbackOfACommandReadsThatCommand() {
        assertThat(answer(leader, ReadPolicy.LOCAL)).isCompleted();

        CompletableFuture<Long> seen = cluster.node(leader).propose(bytes("2")).thenCompose(applied -> {
            CompletableFuture<Long> read = query(leader, ReadPolicy.LOCAL);
            cluster.server(leader).agents.stepQueries();
            return read;
        });
        cluster.settle();

        assertThat(seen).isCompletedWithValue(3L);
    }

    @Test
    void commandsCompleteDuringAQuery() {
        database(leader).duringNextQuery = () -> add(2);

        assertThat(answer(leader, ReadPolicy.LINEARIZABLE)).isCompletedWithValue(1L);
        assertThat(database(leader).sum).isEqualTo(3);
    }

    @Test
    void commandsPayForViewsOnlyWhileQueriesCome() {
        assertThat(database(leader).captures).isZero();
        assertThat(answer(leader, ReadPolicy.LOCAL)).isCompleted();
        add(1);
        assertThat(database(leader).captures).isEqualTo(2);

        cluster.advance(Duration.ofSeconds(1));
        add(1);
        add(1);

        assertThat(database(leader).captures).isEqualTo(2);
        assertThat(answer(leader, ReadPolicy.LOCAL)).isCompletedWithValue(4L);
    }

    @Test
    void stateMachineWithoutAViewIsAskedAgainOnlyAfterAChange() {
        database(leader).declines = true;
        for (int i = 0; i < 3; i++) {
            assertThat(answer(leader, ReadPolicy.LOCAL)).isCompletedWithValue(1L);
        }
        assertThat(database(leader).captures).isOne();

        database(leader).declines = false;
        add(1);

        assertThat(answer(leader, ReadPolicy.LOCAL)).isCompletedWithValue(2L);
        assertThat(database(leader).queryLevels).hasSize(1);
    }

    @Test
    void readsOfFieldsAndWatchesCaptureNoView() {
        var read = cluster.node(leader).read(ReadPolicy.LINEARIZABLE, () -> database(leader).sum);
        var watch = cluster.node(leader).awaitChange(bytes(""), bytes("0"), Duration.ofSeconds(1));
        cluster.advance(Duration.ofMillis(100));

        assertThat(read).isCompletedWithValue(1L);
        assertThat(watch.getNow(null)).isEqualTo(bytes("1"));
        assertThat(database(leader).captures).isZero();
    }

    @Test
    void queryRunsAgainAtTheNewLevelAfterALevelChange() {
        database(leader).duringNextQuery = () -> {
            Levels next = new Levels(cluster.node(leader).levels().orElseThrow().library(), 2);
            var activation = cluster.node(leader).features().activate(next);
            cluster.advance(Duration.ofSeconds(1));
            assertThat(activation).isCompleted();
            add(2);
        };

        assertThat(answer(leader, ReadPolicy.LOCAL)).isCompletedWithValue(3L);
        assertThat(database(leader).queryLevels).containsExactly(1, 2);
    }

    @Test
    void exceptionOfAQueryThatARestoreOvertookIsDiscarded() {
        long follower = cluster.follower();
        database(follower).duringNextQuery = () -> {
            cluster.loses = message -> message.to().value() == follower;
            add(2);
            var _ = cluster.server(leader).node.compact();
            cluster.settle();
            cluster.loses = message -> false;
            cluster.advance(Duration.ofSeconds(2));
            throw new IllegalStateException(new CorruptStateException("the file was replaced"));
        };

        assertThat(answer(follower, ReadPolicy.LOCAL)).isCompletedWithValue(3L);
        assertThat(database(follower).calls).containsOnlyOnce("restore");
        assertThat(cluster.node(follower).health().problems()).isEmpty();
    }

    @Test
    void corruptionThatAViewMeetsRebuildsTheDatabaseUnderTheOtherQueries() {
        Viewed database = database(leader);
        List<CompletableFuture<Long>> corrupt = new ArrayList<>();
        database.duringNextQuery = () -> {
            database.duringNextQuery = () -> {
                throw new IllegalStateException(new CorruptStateException("bad page"));
            };
            corrupt.add(answer(leader, ReadPolicy.LOCAL));
            cluster.advance(Duration.ofSeconds(1));
            leader = cluster.awaitLeader();
            add(2);
            cluster.advance(Duration.ofSeconds(1));
        };

        assertThat(answer(leader, ReadPolicy.LOCAL)).isCompletedWithValue(3L);
        assertThat(failureOf(corrupt.get(0))).hasRootCauseInstanceOf(CorruptStateException.class);
        assertThat(database.calls).filteredOn("clear"::equals).hasSize(2);
    }

    @Test
    void answerOfAQueryIsWithheldIfTheNodeIsQuarantinedMeanwhile() {
        long follower = cluster.follower();
        database(follower).duringNextQuery = () -> {
            database(follower).sum = 1000;
            for (int i = 0; i < 12; i++) {
                add(1);
            }
        };

        assertThat(failureOf(answer(follower, ReadPolicy.LOCAL))).hasCauseInstanceOf(StateDivergedException.class);
    }

    @Test
    void queryRunsOnceEvenIfItOutlastsItsLease() {
        database(leader).duringNextQuery = () -> {
            cluster.advance(Duration.ofSeconds(1));
            add(2);
        };

        assertThat(answer(leader, ReadPolicy.LEASE)).isCompletedWithValue(1L);
        assertThat(database(leader).queryLevels).hasSize(1);
    }

    @Test
    void closeFailsTheRunningAndTheQueuedQueries() {
        List<CompletableFuture<Long>> reads = List.of(query(leader, ReadPolicy.LOCAL), query(leader, ReadPolicy.LOCAL));
        List<Boolean> doneAtClose = new ArrayList<>();
        database(leader).duringNextQuery = () -> {
            cluster.node(leader).close();
            reads.forEach(read -> doneAtClose.add(read.isDone()));
        };

        var _ = served(leader, reads.get(0));

        assertThat(doneAtClose).containsExactly(true, true);
        reads.forEach(read -> assertThat(failureOf(read)).hasCauseInstanceOf(NodeStoppedException.class));
        assertThat(database(leader).queryLevels).hasSize(1);
    }

    @Test
    void cancelledQueryDoesNotRun() {
        CompletableFuture<byte[]> read = cluster.node(leader).query(ReadPolicy.LOCAL, bytes(""));
        cluster.settle();

        read.cancel(false);

        assertThat(served(leader, read)).isCancelled();
        assertThat(database(leader).queryLevels).isEmpty();
    }

    @Test
    void failingCaptureWarnsOnceAndLeavesQueriesOnTheApplyThread() {
        assertThat(answer(leader, ReadPolicy.LOCAL)).isCompleted();
        database(leader).duringCapture = () -> {
            throw new UnsupportedOperationException("no view today");
        };

        try (CapturedLog log = CapturedLog.ofWarnings()) {
            add(2);

            assertThat(answer(leader, ReadPolicy.LOCAL)).isCompletedWithValue(3L);
            assertThat(log.containing("captureView() fails")).hasSize(1);
        }
        assertThat(database(leader).calls).contains("query");
    }

    @Test
    void healthReportsQueriesThatGetNoThread() {
        CompletableFuture<Long> read = query(leader, ReadPolicy.LOCAL);

        cluster.advance(Duration.ofSeconds(6));

        assertThat(cluster.node(leader).health().has(RaftHealth.Kind.STALLED)).isTrue();
        assertThat(served(leader, read)).isCompleted();
        assertThat(cluster.node(leader).health().problems()).isEmpty();
    }
}
