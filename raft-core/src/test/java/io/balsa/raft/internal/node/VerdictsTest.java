package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static io.balsa.raft.internal.node.ThrowingCluster.ODD;
import static io.balsa.raft.internal.node.ThrowingCluster.VOTERS;
import static io.balsa.raft.internal.node.ThrowingCluster.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftSession;
import io.balsa.raft.SessionRetry;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.ApplyReport;
import io.balsa.raft.internal.core.message.StateDiverged;
import io.balsa.raft.internal.node.ThrowingCluster.Kind;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.internal.shared.access.OpenEntry;
import io.balsa.raft.internal.shared.access.SkipOutcome;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

@DisplayName("VerdictsTest: A command that throws")
class VerdictsTest {

    private ThrowingCluster cluster;

    @AfterEach
    void close() {
        cluster.close();
    }

    // --- it throws on every node ---

    @ParameterizedTest
    @EnumSource
    void failsAloneAndLeavesNothingInAnyReplay(Kind kind) {
        cluster = new ThrowingCluster(kind);
        long term = cluster.node(cluster.leader).status().term();

        List<CompletableFuture<Applied>> writes = cluster.proposeAll("1", ODD, "2", "2000", "8");

        long index = writes.getFirst().join().index() + 1;
        assertThat(failureOf(writes.get(1)))
                .hasMessage("the state machine threw java.lang.IllegalStateException at index " + index)
                .hasNoCause();
        assertThat(failureOf(writes.get(3)).code()).isZero();
        assertThat(writes.getLast().join().result()).asString().isEqualTo("11");
        assertThat(cluster.node(cluster.leader).status().term()).isEqualTo(term);
        cluster.assertHealthyWith(11);

        cluster.buggy.clear();
        cluster.oddRuns.clear();
        cluster.restartAll();
        cluster.stepped.stop(cluster.next);
        cluster.stepped.start(cluster.next);
        cluster.advance(2);
        cluster.assertHealthyWith(11);
        assertThat(cluster.oddRuns).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"TABLES, false", "STATE, false", "MUTABLE_STATE, true", "TABLES_AND_CACHE, true"})
    void causesARebuildOnlyIfItCannotBeUndone(Kind kind, boolean rebuilds) {
        cluster = new ThrowingCluster(kind);
        cluster.spared = 1000;
        assertThat(cluster.propose(ODD)).isCompleted();

        assertThat(failureOf(cluster.propose("2000")).code()).isZero();

        assertThat(cluster.oddRuns).filteredOn(id -> id == cluster.leader).hasSize(rebuilds ? 3 : 2);
    }

    @Test
    void changesNothingInAHealthyCluster() {
        cluster = new ThrowingCluster(Kind.PLAIN);

        long index = cluster.propose("1").join().index();
        assertThat(cluster.stepped.server(cluster.leader).node.finishVerdicts()).isCompleted();

        assertThat(cluster.stepped.sent(ApplyReport.class)).isEmpty();
        assertThat(cluster.node(cluster.leader).status().lastIndex()).isEqualTo(index);
    }

    @Test
    void leavesItsNodesReadyDuringTheRebuild() {
        cluster = new ThrowingCluster(Kind.PLAIN);
        List<RaftHealth> duringRestores = new ArrayList<>();
        cluster.onRestore = id -> duringRestores.add(cluster.node(id).health());

        var _ = cluster.propose(ODD);

        assertThat(duringRestores).hasSize(3).allSatisfy(health -> {
            assertThat(health.ready()).isTrue();
            assertThat(health.problems())
                    .extracting(RaftHealth.Problem::kind)
                    .containsExactly(RaftHealth.Kind.REBUILDING);
        });
    }

    @Test
    void failsAScanThatItsRebuildOverlaps() {
        cluster = new ThrowingCluster(Kind.PLAIN);
        List<Runnable> queued = new ArrayList<>();
        CompletableFuture<String> overlapped =
                cluster.node(cluster.leader).readIndex().thenApplyAsync(_ -> "sum", queued::add);
        cluster.advance(1);

        var _ = cluster.propose(ODD);
        CompletableFuture<String> later =
                cluster.node(cluster.leader).readIndex().thenApplyAsync(_ -> "sum", queued::add);
        cluster.advance(1);
        queued.forEach(Runnable::run);

        assertThat(overlapped.exceptionNow())
                .isInstanceOf(ProposalRefusedException.class)
                .hasMessageContaining("rebuilt");
        assertThat(later).isCompletedWithValue("sum");
    }

    @ParameterizedTest
    @CsvSource({"PLAIN, false", "LARGE_AT_FIRST, true"})
    void needsAnEarlySnapshotOnlyOfALargeInitialState(Kind kind, boolean isTaken) {
        cluster = new ThrowingCluster(kind);

        assertThat(cluster.node(cluster.leader).snapshots().latest().isPresent())
                .isEqualTo(isTaken);
    }

    @Test
    void needsNoTimerWhileEveryMemberReplies() {
        cluster = new ThrowingCluster(Kind.TABLES);

        assertThat(failureOf(cluster.stepped.propose(cluster.next, ODD))).hasMessageNotContaining("secret");
        assertThat(NodeAccess.of(cluster.node(cluster.leader)).thrownCount()).isOne();
    }

    static Stream<Throwable> bugs() {
        return Stream.of(new IOException("checked"), new AssertionError("unreachable"), new StackOverflowError());
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void mayThrowMoreThanRuntimeExceptions(Throwable thrown) {
        cluster = new ThrowingCluster(Kind.TABLES);
        cluster.bug = () -> thrown;

        assertThat(failureOf(cluster.propose(ODD)))
                .hasMessageContaining(thrown.getClass().getName());
        cluster.assertHealthyWith(0);
    }

    @Test
    void stopsItsNodeIfTheHeapIsExhausted() {
        cluster = new ThrowingCluster(Kind.TABLES);
        cluster.bug = OutOfMemoryError::new;

        assertThat(cluster.propose(ODD).exceptionNow()).isInstanceOf(OutcomeUnknownException.class);
        assertThat(cluster.problems(cluster.leader)).containsExactly(RaftHealth.Kind.STOPPED);
    }

    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "FOR_EACH", "BATCH"})
    void mayReturnNull(Kind kind) {
        cluster = new ThrowingCluster(kind);

        List<CompletableFuture<Applied>> writes = cluster.proposeAll("1", "0", "2");

        assertThat(failureOf(writes.get(1))).hasMessageContaining("IllegalStateException");
        cluster.assertHealthyWith(3);
    }

    @Test
    void failsTheRetryOfItsSessionWithoutRunningAgain() {
        cluster = new ThrowingCluster(Kind.TABLES);
        CompletableFuture<RaftSession> opened =
                RaftSession.open(cluster.node(cluster.leader).sessions());
        cluster.advance(1);
        CompletableFuture<Applied> first = opened.join().propose(bytes(ODD));
        cluster.advance(1);
        cluster.buggy.clear();
        cluster.oddRuns.clear();

        CompletableFuture<Applied> retry = RaftSession.resume(
                        cluster.node(cluster.next).sessions(),
                        opened.join().id(),
                        2,
                        new TreeMap<>(Map.of(1L, bytes(ODD))),
                        SessionRetry.backoff())
                .resolve(1);
        cluster.advance(1);

        assertThat(List.of(failureOf(first).code(), failureOf(retry).code())).containsOnly(0);
        assertThat(cluster.oddRuns).isEmpty();
    }

    @Test
    void failsWhileAMemberIsDownWhoseCorrectedBuildNeverRunsIt() {
        cluster = new ThrowingCluster(Kind.TABLES);
        cluster.stepped.stop(cluster.next);

        assertThat(failureOf(cluster.propose(ODD)).code()).isZero();
        cluster.buggy.remove(cluster.next);
        cluster.stepped.start(cluster.next);
        cluster.advance(5);

        cluster.assertHealthyWith(0);
        assertThat(cluster.oddRuns).doesNotContain(cluster.next);
    }

    // --- it succeeds on some node ---

    @Test
    void standsIfAFollowerHasAppliedItWhichThenLeads() {
        cluster = new ThrowingCluster(Kind.TABLES);
        long corrected = cluster.next;
        List<Long> others = List.of(cluster.leader, cluster.third);
        cluster.buggy.remove(corrected);

        assertThat(cluster.propose(ODD).exceptionNow()).isInstanceOf(OutcomeUnknownException.class);
        cluster.findLeader();

        assertThat(cluster.leader).isEqualTo(corrected);
        assertThat(cluster.propose("1").join().result()).asString().isEqualTo("1001");
        for (long id : others) {
            assertThat(cluster.problems(id)).contains(RaftHealth.Kind.STUCK);
            assertThat(cluster.node(id).health().ready()).isFalse();
            assertThat(cluster.read(id).exceptionNow()).isInstanceOf(NodeStoppedException.class);
            assertThat(cluster.stepped.propose(id, "1").exceptionNow()).isInstanceOf(NodeStoppedException.class);
        }
        others.forEach(cluster::fix);
        cluster.assertHealthyWith(1001);
    }

    @Test
    void leavesAFollowerStuckThatStillAllowsLaterVerdicts() {
        cluster = new ThrowingCluster(Kind.TABLES);
        long stuck = cluster.next;
        cluster.buggy.retainAll(List.of(stuck));
        assertThat(cluster.propose(ODD)).isCompleted();
        cluster.buggy.addAll(VOTERS);

        assertThat(failureOf(cluster.propose("2000")).code()).isZero();

        assertThat(cluster.problems(stuck)).contains(RaftHealth.Kind.STUCK);
        assertThat(NodeAccess.of(cluster.node(stuck)).thrownCount()).isOne();
        assertThat(cluster.stepped.server(stuck).running().agents().unappliedBytes())
                .as("its share of a budget that a host's groups have in common")
                .isZero();
        cluster.fix(stuck);
        cluster.assertHealthyWith(1000);
    }

    @ParameterizedTest
    @EnumSource(names = {"TABLES", "PLAIN", "DATABASE"})
    void failsIfOnlyAnAbsentMemberHasAppliedItWhichThenReplacesItsSnapshot(Kind kind) {
        cluster = new ThrowingCluster(kind);
        long absent = cluster.next;
        cluster.buggy.remove(absent);
        cluster.stepped.loses =
                message -> message instanceof ApplyReport && message.from().value() == absent;
        CompletableFuture<Applied> write = cluster.stepped.propose(cluster.leader, ODD);
        assertThat(cluster.oddRuns).contains(absent);
        var _ = cluster.node(absent).snapshots().trigger();
        cluster.stepped.loses =
                message -> message.from().value() == absent || message.to().value() == absent;
        cluster.advance(5);
        assertThat(failureOf(write).code()).isZero();

        cluster.stepped.loses = _ -> false;
        cluster.advance(20);

        cluster.assertHealthyWith(0);
        assertThat(cluster.stepped.sent(StateDiverged.class)).isEmpty();
    }

    @Test
    void withholdsReadsFromAMemberThatMayHaveAppliedIt() {
        cluster = new ThrowingCluster(Kind.TABLES);
        long corrected = cluster.next;
        cluster.buggy.remove(corrected);
        cluster.stepped.loses = message -> message instanceof ApplyReport;
        var _ = cluster.stepped.propose(cluster.leader, ODD);

        CompletableFuture<String> read = cluster.read(corrected);
        cluster.stepped.advance(Duration.ofMillis(500));
        assertThat(read).isNotDone();
        cluster.stepped.loses = _ -> false;
        cluster.stepped.advance(Duration.ofMillis(200));

        cluster.findLeader();
        cluster.assertSum(1000, List.of(corrected));
    }

    @Test
    void isNotRunByACorrectedLearnerAfterARecentVerdict() {
        cluster = new ThrowingCluster(Kind.TABLES);
        addCorrectedLearner();
        cluster.buggy.add(4L);
        assertThat(failureOf(cluster.propose(ODD)).code()).isZero();
        cluster.buggy.remove(4L);
        cluster.oddRuns.clear();

        List<CompletableFuture<Applied>> writes = cluster.proposeAll("1", "2000", "2");

        assertThat(failureOf(writes.get(1)).code()).isZero();
        assertThat(cluster.oddRuns).doesNotContain(4L);
        cluster.assertSum(3, List.of(1L, 2L, 3L, 4L));
    }

    private void addCorrectedLearner() {
        cluster.stepped.start(4);
        var _ = cluster.node(cluster.leader).membership().addLearner(4, "local:4");
        cluster.advance(5);
    }

    // --- an operator decides ---

    @Test
    void isSkippedDespiteALearnersSuccessOnlyByForce() {
        cluster = new ThrowingCluster(Kind.TABLES);
        addCorrectedLearner();
        var _ = cluster.propose(ODD);
        cluster.findLeader();
        long index = openEntry().index();
        assertThat(openEntry().isStuck()).isTrue();

        assertThat(cluster.skip(index, /* isForced= */ false)).isEqualTo(SkipOutcome.SUCCEEDED);
        assertThat(cluster.skip(index - 1, /* isForced= */ true)).isEqualTo(SkipOutcome.NOT_AWAITED);
        assertThat(cluster.skip(index, /* isForced= */ true)).isEqualTo(SkipOutcome.FAILED);

        assertThat(cluster.propose("1")).isCompleted();
        cluster.assertSum(1, List.of(1L, 2L, 3L, 4L));
    }

    @Test
    void waitsForTheOperatorIfItsLeaderHasCrashed() {
        cluster = new ThrowingCluster(Kind.TABLES);
        var _ = pauseAllBeforeTheVerdict();

        cluster.restart(cluster.leader);
        cluster.stepped.loses = _ -> false;
        cluster.findLeader();

        OpenEntry open = openEntry();
        assertThat(open.sentence()).contains("earlier leader", "balsa skip " + open.index());
        assertThat(cluster.problems(cluster.leader)).contains(RaftHealth.Kind.AWAITS_VERDICT);
        CompletableFuture<SkipOutcome> atFollower =
                NodeAccess.of(cluster.node(cluster.next)).skip(open.index(), false);
        assertThat(cluster.skip(open.index(), /* isForced= */ false)).isEqualTo(SkipOutcome.FAILED);
        assertThat(atFollower.exceptionNow()).isInstanceOf(NotLeaderException.class);
        cluster.assertHealthyWith(0);
    }

    @Test
    void needsNoOperatorIfItsLeaderHasResigned() {
        cluster = new ThrowingCluster(Kind.TABLES);
        var _ = pauseAllBeforeTheVerdict();

        CompletableFuture<Void> resigned =
                cluster.stepped.server(cluster.leader).node.finishVerdicts();
        cluster.stepped.settle();
        assertThat(resigned).isCompleted();
        cluster.restart(cluster.leader);
        cluster.stepped.loses = _ -> false;
        cluster.findLeader();

        cluster.assertHealthyWith(0);
    }

    @Test
    void needsNoOperatorIfItsLeaderStillRuns() {
        cluster = new ThrowingCluster(Kind.TABLES);
        CompletableFuture<Applied> write = pauseAllBeforeTheVerdict();

        CompletableFuture<?> transfer = cluster.node(cluster.leader).transferLeadership();
        cluster.advance(1);
        assertThat(transfer).isCompleted();
        cluster.stepped.loses = _ -> false;
        cluster.advance(1);

        assertThat(cluster.node(cluster.leader).status().isLeader()).isFalse();
        assertThat(failureOf(write).code()).isZero();
        cluster.assertHealthyWith(0);
    }

    private CompletableFuture<Applied> pauseAllBeforeTheVerdict() {
        cluster.stepped.loses = message -> message instanceof ApplyReport;
        CompletableFuture<Applied> write = cluster.propose(ODD);
        assertThat(openEntry().awaitedMembers()).hasSize(2);
        return write;
    }

    @Test
    void waitsForThePreviousBuildIfItWasAcknowledged() {
        cluster = new ThrowingCluster(Kind.TABLES);
        cluster.buggy.clear();
        assertThat(cluster.propose(ODD)).isCompleted();

        cluster.buggy.addAll(VOTERS);
        cluster.restartAll();
        cluster.advance(20);
        assertThat(openEntry().unvouchedTerms()).isNotEmpty();
        VOTERS.forEach(id -> assertThat(cluster.node(id).health().ready()).isFalse());

        cluster.buggy.clear();
        cluster.restartAll();
        cluster.assertHealthyWith(1000);
    }

    private OpenEntry openEntry() {
        return NodeAccess.of(cluster.node(cluster.leader))
                .diagnosis()
                .orElseThrow()
                .openEntry()
                .orElseThrow();
    }

    // --- witnesses and timers ---

    @Test
    void failsAfterAWitnessHasTransferredItsLeadershipToAPausedVoter() {
        cluster = new ThrowingCluster(Kind.TABLES, 3);
        long first = cluster.leader;
        long other = 3 - first;
        cluster.stepped.loses = message -> message instanceof ApplyReport;
        var _ = cluster.propose(ODD);
        // The witness alone gets the resignation, so only it can be elected.
        cluster.stepped.loses = message -> message instanceof ApplyReport
                || (message instanceof AppendEntries && message.to().value() == other);
        var _ = cluster.stepped.server(first).node.finishVerdicts();
        cluster.stepped.settle();
        cluster.stepped.stop(first);
        cluster.stepped.loses = _ -> false;

        cluster.advance(20);

        assertThat(cluster.stepped.sent(AppendEntries.class))
                .anyMatch(message -> message.from().value() == 3);
        assertThat(cluster.node(other).status().isLeader()).isTrue();
        cluster.assertSum(0, List.of(other));
    }

    @Test
    void inATimerStopsTheTimersButNoCommandUntilACorrectedBuildLeads() {
        cluster = new ThrowingCluster(Kind.TIMED);
        assertThat(cluster.propose("7")).isCompleted();
        int runs = cluster.oddRuns.size();

        assertThat(cluster.propose("10").join().result()).asString().isEqualTo("17");

        assertThat(cluster.oddRuns).hasSize(runs).contains(cluster.leader);
        for (long id : VOTERS) {
            assertThat(cluster.problems(id)).containsExactly(RaftHealth.Kind.TIMERS_STOPPED);
            assertThat(cluster.node(id).health().ready()).isTrue();
        }
        VOTERS.forEach(cluster::fix);
        cluster.assertHealthyWith(1017);
    }
}
