package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static io.balsa.raft.internal.node.SteppedNode.voters;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.StateDivergedException;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.state.RecordJournal;
import io.balsa.raft.internal.shared.session.SessionAnswer;
import io.balsa.raft.internal.shared.session.SessionRequest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Three stepped nodes with durable state machines. */
final class DurableClusterTest {

    private static final List<Long> IDS = List.of(1L, 2L, 3L);

    private final Map<Long, SumDatabase> databases = new TreeMap<>();
    private NodeParts.Options options = NodeParts.Options.DEFAULT;

    @AutoClose
    private final SteppedCluster cluster = new SteppedCluster(
            voters(1, 2, 3),
            SteppedNode.config()
                    .transferOnClose(false)
                    .divergenceInterval(16)
                    .snapshots(SnapshotConfig.builder().trailingEntries(0).build())
                    .build(),
            parts -> SteppedNode.replacing(parts, database(parts.self().value()), options));

    private SumDatabase database(long id) {
        return databases.computeIfAbsent(id, any -> new SumDatabase());
    }

    private RaftNode leader() {
        return cluster.server(cluster.awaitLeader()).node;
    }

    private <T> CompletableFuture<T> settled(CompletableFuture<T> future) {
        cluster.advance(Duration.ofMillis(200));
        assertThat(future).isDone();
        return future;
    }

    private void addOnes(int count) {
        for (int i = 0; i < count; i++) {
            settled(leader().propose(bytes("1"))).join();
        }
    }

    private SessionAnswer send(SessionRequest request) {
        return SessionAnswer.decode(
                settled(leader().sessions().propose(request.encode())).join());
    }

    private void restartAll() {
        IDS.forEach(cluster::stop);
        IDS.forEach(cluster::start);
    }

    private void assertAllHold(long sum) {
        byte[] expected =
                RecordJournal.replicatedBytes(database(1).transactions.getLast().records());
        for (long id : IDS) {
            SumDatabase.Transaction last = database(id).transactions.getLast();
            assertThat(last.sum()).isEqualTo(sum);
            assertThat(RecordJournal.replicatedBytes(last.records())).isEqualTo(expected);
            assertThat(cluster.server(id).node.divergences()).isEmpty();
        }
    }

    @Test
    void sessionsAndHashesAfterAResumeEqualThoseOfAFullReplay() {
        long session = ((SessionAnswer.Opened) send(new SessionRequest.Open(1000))).session();
        SessionRequest command = new SessionRequest.Command(session, 1, 0, ByteBuffer.wrap(bytes("100")));
        send(command);
        addOnes(20);
        databases.remove(3L);

        restartAll();
        SessionAnswer.Executed retry = (SessionAnswer.Executed) send(command);
        addOnes(20);

        assertThat(retry.repeated()).isTrue();
        assertThat(retry.result()).isEqualTo(bytes("100"));
        assertThat(database(1).calls).doesNotContain("+100");
        assertAllHold(140);
    }

    @Test
    void aResumedLeadersSnapshotReplacesTheDataAndRecordsOfALaggingNode() {
        addOnes(2);
        restartAll();
        addOnes(1);
        long lagging = cluster.follower();
        cluster.stop(lagging);
        addOnes(20);
        assertThat(settled(leader().snapshots().trigger()).join().membership())
                .isEqualTo(leader().status().membership());

        cluster.start(lagging);
        addOnes(20);

        assertThat(database(lagging).calls).startsWith("open", "restore", "commit");
        assertAllHold(43);
    }

    @Test
    void quarantineSurvivesARestartAndEndsWithARebuild() {
        long diverged = cluster.follower();
        database(diverged).sum = 5;
        addOnes(20);
        cluster.stop(diverged);
        cluster.loses = message -> true;
        cluster.start(diverged);
        assertThat(failureOf(settled(cluster.server(diverged).node.read(ReadPolicy.LOCAL, () -> 1))))
                .isInstanceOf(StateDivergedException.class);
        cluster.loses = message -> false;

        cluster.stop(diverged);
        options = new NodeParts.Options(true, Map.of(), List.of(), true);
        cluster.start(diverged);
        addOnes(20);

        assertAllHold(40);
    }

    @Test
    void aQuarantineIsFlushedOnce() {
        SumDatabase diverged = database(cluster.follower());
        diverged.sum = 5;

        addOnes(20);

        assertThat(diverged.calls).endsWith("commit", "flush").containsOnlyOnce("flush");
    }

    @Test
    void aFailedCommitIsNotAcknowledgedAndIsReplayed() {
        addOnes(1);
        SumDatabase full = database(cluster.awaitLeader());
        RaftNode node = leader();
        long applied = node.status().appliedIndex();
        full.failingCall = "commit";

        assertThat(failureOf(settled(node.propose(bytes("10"))))).isInstanceOf(OutcomeUnknownException.class);

        assertThat(node.status().appliedIndex()).isEqualTo(applied);
        full.failingCall = "";
        restartAll();
        addOnes(1);
        assertAllHold(12);
    }

    /** The procedure in docs/operating/troubleshooting.md. */
    @Test
    void recoversFromACommandThatMakesApplyThrowBelowLevel8() {
        cluster.levels = new SupportedLevels(7, 1, 1);
        IDS.forEach(cluster::stop);
        IDS.forEach(cluster::wipe);
        databases.clear();
        IDS.forEach(cluster::start);
        addOnes(1);
        RaftNode node = leader();
        SumDatabase failed = database(cluster.awaitLeader());
        String location = "the state machine failed at index " + (node.status().lastIndex() + 2);
        var unusedBefore = node.propose(bytes("10"));
        var unusedPoison = node.propose(bytes("poison"));
        var unusedAfter = node.propose(bytes("100"));
        cluster.advance(Duration.ofSeconds(5));
        assertThat(failureOf(node.terminated()))
                .isInstanceOf(NumberFormatException.class)
                .hasStackTraceContaining(location);
        assertThat(node.health().toString()).contains(location);
        assertThat(failed.calls).endsWith("+10", "+poison", "close");

        databases.values().forEach(database -> database.rejectsMalformed = true);
        restartAll();
        addOnes(20);

        assertAllHold(131);
    }
}
