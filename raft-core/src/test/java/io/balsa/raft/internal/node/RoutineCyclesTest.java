package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.Levels;
import io.balsa.raft.MemberStatus;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.MessageCodec;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.runtime.agent.Sender;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.metrics.RaftMetrics;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The agents run only when they are woken, so a deferred report stays queued as it does under a real scheduler (ADR 107). */
@DisplayName("RoutineCyclesTest: A steady cluster")
final class RoutineCyclesTest {

    private static final Duration HEARTBEAT = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    @AutoClose
    private final SteppedCluster cluster = new SteppedCluster(
            3, SteppedNode.config().maxSyncDelay(TIMEOUT).checkQuorum(false).build());

    private long leader;
    private long early; // the follower whose acknowledgement arrives first
    private long late;

    @BeforeEach
    void becomeSteady() {
        leader = cluster.awaitLeader();
        early = cluster.follower();
        late = 1 + 2 + 3 - leader - early;
        cluster.advance(TIMEOUT);
        LongStream.of(1, 2, 3).forEach(id -> agents(id).requireWakeUps());
        cluster.pause(untilDeadline(leader));
        runCycle(leader);
        cluster.sent.clear();
    }

    @Test
    void commitsInTwoCyclesOfTheLeaderAndOneOfEachFollower() {
        List<Integer> before = consensusCycles();

        CompletableFuture<Applied> command = cluster.propose(leader, "a");

        assertThat(command).isCompleted();
        assertThat(consensusCycles()).containsExactly(before.get(0) + 2, before.get(1) + 1, before.get(2) + 1);
    }

    @Test
    void updatesTheStatusWithEachCommit() {
        long last = cluster.node(leader).status().lastIndex();

        submit("a");
        submit("b");

        assertThat(indexes(leader)).containsExactly(last + 2, last + 2, last + 2);
        assertThat(indexes(late)).containsExactly(last + 2, last + 1, last + 1);
    }

    @Test
    void updatesTheMetricsWithEachCommit() {
        List<Long> before = counters();

        submit("a");

        assertThat(counters()).isEqualTo(before.stream().map(count -> count + 1).toList());
        assertThat(cluster.node(leader).metrics().queues().oldestWrite()).isZero();
    }

    @Test
    void servesAReadBetweenCommits() {
        submit("a");

        CompletableFuture<List<String>> read =
                cluster.node(late).read(ReadPolicy.LINEARIZABLE, () -> cluster.applied(late));
        cluster.settle();

        assertThat(read).isCompletedWithValue(List.of("a"));
    }

    @Test
    void commitsAtOnceWhenTheLeadersOwnSyncCompletesTheQuorum() {
        cluster.loses = message -> message.to().value() == late;
        agents(leader).block("log");
        CompletableFuture<Applied> command = cluster.propose(leader, "a");
        assertThat(command).isNotDone();

        agents(leader).unblock("log");
        cluster.settle();

        assertThat(command).isCompleted();
    }

    @Test
    void stepsASyncAtOnceIfItsEntriesAreCommitted() {
        agents(late).block("log");
        submit("a");
        submit("b");
        int before = agents(late).cycles("consensus");

        agents(late).unblock("log");
        cluster.settle();

        assertThat(agents(late).cycles("consensus")).isEqualTo(before + 1);
    }

    @Test
    void countsALateAcknowledgementInTheNextCycle() {
        long received = cluster.node(leader).metrics().messages().received();
        submit("a");
        assertThat(cluster.sent(AppendEntriesAccepted.class)).hasSize(2);
        assertThat(cluster.node(leader).metrics().messages().received()).isEqualTo(received + 1);

        cluster.pause(HEARTBEAT);
        runCycle(leader);

        assertThat(cluster.node(leader).members()).extracting(MemberStatus::lag).containsOnly(OptionalLong.of(0));
    }

    @Test
    void announcesACommitToALateFollowerWithTheNextHeartbeat() {
        submit("a");

        cluster.pause(HEARTBEAT);
        runCycle(leader);

        assertThat(cluster.applied(early)).containsExactly("a");
        assertThat(cluster.applied(late)).containsExactly("a");
    }

    @Test
    void keepsALeaderWhoseSyncReportHasWaited() {
        cluster.loses = message -> true;
        int before = agents(leader).cycles("consensus");
        submit("a");
        assertThat(agents(leader).cycles("consensus")).isEqualTo(before + 1);

        List<String> stalls = stallsLoggedAfterAPauseOf(leader);

        assertThat(stalls).isEmpty();
        assertThat(cluster.node(leader).status().isLeader()).isTrue();
    }

    @Test
    void letsAFollowerWhoseSyncReportHasWaitedCampaignOnTime() {
        int before = agents(late).cycles("consensus");
        submit("a");
        assertThat(agents(late).cycles("consensus")).isEqualTo(before + 1);
        cluster.loses = message -> true;

        List<String> stalls = stallsLoggedAfterAPauseOf(late);

        assertThat(stalls).isEmpty();
        assertThat(cluster.sent(RequestVote.class))
                .extracting(request -> request.from().value())
                .containsExactly(late, late);
    }

    @Test
    void logsAStalledDiskAndItsRecovery() {
        try (CapturedLog log = new CapturedLog()) {
            agents(late).block("log");
            submit("a");
            cluster.advance(TIMEOUT.multipliedBy(3));

            agents(late).unblock("log");
            cluster.settle();

            String node = " node=" + late + " cluster=test ";
            assertThat(log.containing("the disk has"))
                    .containsExactly(
                            "WARN" + node + "the disk has been stalled for 1000 ms; check the disk",
                            "INFO" + node + "the disk has recovered after 3000 ms");
        }
    }

    @Test
    void reportsNoStallWhileOnlyEntriesArrive() {
        cluster.loses = Heartbeat.class::isInstance;

        for (int i = 0; i < 400; i++) {
            cluster.pause(HEARTBEAT.dividedBy(3));
            submit("a");

            for (long id = 1; id <= 3; id++) {
                assertThat(untilDeadline(id)).isPositive();
                assertThat(cluster.node(id).health().problems()).isEmpty();
            }
        }
    }

    @Test
    void appendsEntriesWithTheLeadersStamp() {
        long last = cluster.node(late).status().lastIndex();

        appendWith(history -> history, levels -> levels);

        assertThat(cluster.node(late).status().lastIndex()).isEqualTo(last + 1);
    }

    @Test
    void refusesEntriesOfAnotherHistory() {
        long last = cluster.node(late).status().lastIndex();

        appendWith(history -> new History(history.id() + 2, false, List.of()), levels -> levels);

        assertThat(cluster.node(late).status().lastIndex()).isEqualTo(last);
        assertThat(cluster.node(late).health().has(RaftHealth.Kind.FOREIGN_HISTORY))
                .isTrue();
    }

    @Test
    void stopsAFollowerAtEntriesOfALevelThatItLacks() {
        appendWith(history -> history, levels -> new Levels(levels.library(), levels.application() + 1));

        assertThat(cluster.sent(AppendEntriesAccepted.class)).isEmpty();
        assertThat(agents(late).hasStopped("consensus")).isTrue();
    }

    private SteppedAgents agents(long id) {
        return cluster.server(id).agents;
    }

    private Duration untilDeadline(long id) {
        return Duration.ofNanos(agents(id).nanosToDeadline("consensus"));
    }

    private void runCycle(long id) {
        agents(id).step("consensus");
        cluster.settle();
    }

    private List<Integer> consensusCycles() {
        return LongStream.of(leader, early, late)
                .mapToObj(id -> agents(id).cycles("consensus"))
                .toList();
    }

    private List<Long> indexes(long id) {
        RaftStatus status = cluster.node(id).status();
        return List.of(status.lastIndex(), status.commitIndex(), status.appliedIndex());
    }

    private List<Long> counters() {
        RaftMetrics metrics = cluster.node(leader).metrics();
        return List.of(
                metrics.commands().committedEntries(),
                metrics.commands().appliedEntries(),
                metrics.commands().commitLatency().count(),
                metrics.commands().applyLatency().count(),
                metrics.log().writtenEntries(),
                metrics.log().writeTime().count());
    }

    /** The pause outlasts both the sync limit and the longest election timeout. */
    private List<String> stallsLoggedAfterAPauseOf(long id) {
        try (CapturedLog log = new CapturedLog()) {
            cluster.pause(TIMEOUT.multipliedBy(2));
            runCycle(id);
            return log.containing("stalled");
        }
    }

    /** Sends the late follower the leader's next entry, with these changes to the leader's header. */
    private void appendWith(UnaryOperator<History> history, UnaryOperator<Levels> levels) {
        RaftStatus status = cluster.node(leader).status();
        AppendEntries message = new AppendEntries(
                status.term(),
                NodeId.of(leader),
                NodeId.of(late),
                new LogPosition(status.lastIndex(), status.term()),
                List.of(EntryRun.of(status.lastIndex() + 1, status.term(), EntryKind.COMMAND, List.of(new byte[1]))),
                status.commitIndex());
        MessageHeader real = MessageHeader.of(cluster.frameOf(message).joined());
        MessageHeader changed = new MessageHeader(
                history.apply(real.history()),
                real.established(),
                levels.apply(real.levels()),
                real.supported(),
                real.storeId(),
                real.enrolledStore(),
                real.readiness());
        cluster.deliver(new Frame(
                Sender.GROUP, Lane.ENTRIES, MessageCodec.encode(changed.encode().array(), message)));
    }

    /** Proposes at the leader, for a test that does not look at the result. */
    private void submit(String command) {
        var _ = cluster.propose(leader, command);
    }
}
