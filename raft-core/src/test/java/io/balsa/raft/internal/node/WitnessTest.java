package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.assertRefused;
import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.LeadershipListener;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.internal.core.message.WitnessFloor;
import io.balsa.raft.storage.StorageException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two full replicas, and node 3 as their witness. */
class WitnessTest {

    private static final long WITNESS = 3;

    @AutoClose
    private final WitnessCluster cluster = new WitnessCluster(3, WITNESS);

    private final long leader = cluster.leader();
    private final long follower = 3 - leader;

    @Test
    void aHealthyGroupNamesItsWitnessAndReportsNoProblem() {
        cluster.write(50);
        cluster.advance(20);

        for (long id = 1; id <= 3; id++) {
            RaftNode node = cluster.node(id);
            assertThat(node.health().problems()).isEmpty();
            assertThat(node.health().ready()).isTrue();
            assertThat(node.status().identity().witness()).isEqualTo(id == WITNESS);
            assertThat(node.status().membership().members().values())
                    .extracting(Member::witness)
                    .containsExactly(false, false, true);
        }
        assertThat(cluster.firstLogIndex(WITNESS)).isGreaterThan(30);
    }

    @Test
    void theWitnessFeedsTheSurvivorAndHandsOverWithoutTellingItsListeners() {
        List<Long> gained = new ArrayList<>();
        var _ = cluster.node(WITNESS).onLeadership(listenerOf(gained), Runnable::run);
        cluster.stepped.stop(follower);
        cluster.write(50);
        cluster.advance(5);

        cluster.stepped.stop(leader);
        cluster.stepped.start(follower);

        cluster.write(1);
        cluster.assertHasEveryWrite(follower);
        assertThat(gained).isEmpty();
    }

    private static LeadershipListener listenerOf(List<Long> gained) {
        return new LeadershipListener() {
            @Override
            public void leadershipGained(long term) {
                gained.add(term);
            }

            @Override
            public void leadershipLost(long term) {}
        };
    }

    @Test
    void theLogIsKeptAcrossARestartAndReportedUntilTheAbsentReplicaReturns() {
        long stored = cluster.node(follower).status().lastIndex();
        cluster.stepped.stop(follower);
        cluster.write(50);
        cluster.stepped.stop(WITNESS);
        cluster.stepped.start(WITNESS);
        cluster.advance(20);
        long held = cluster.firstLogIndex(WITNESS);
        List<String> reported = cluster.problems(WITNESS, Kind.WITNESS);

        cluster.stepped.start(follower);
        cluster.advance(10);

        assertThat(held).isLessThanOrEqualTo(stored + 1);
        assertThat(reported).singleElement().asString().contains("must keep");
        assertThat(cluster.firstLogIndex(WITNESS)).isGreaterThan(30);
        assertThat(cluster.problems(WITNESS, Kind.WITNESS)).isEmpty();
    }

    @Test
    void withoutAReplyTheWitnessDropsNothing() {
        cluster.stepped.loses = WitnessFloor.class::isInstance;

        cluster.write(50);
        cluster.advance(5);

        assertThat(cluster.firstLogIndex(WITNESS)).isLessThan(10);
    }

    @Test
    @Tag("long")
    void anEmptiedWitnessReturnsThroughAMarker() {
        cluster.write(500);

        cluster.restartEmpty(WITNESS);
        cluster.advance(10);

        assertThat(cluster.voters()).containsExactly(1L, 2L, 3L);
        assertThat(cluster.node(WITNESS).snapshots().latest().orElseThrow().sizeBytes())
                .isLessThan(500);
        assertThat(cluster.node(leader).snapshots().latest().orElseThrow().sizeBytes())
                .isGreaterThan(5000);
        assertThat(cluster.node(WITNESS).health().ready()).isTrue();
    }

    @Test
    void aLeadingWitnessSendsNoMarkerAndSaysWhomItCannotFeed() {
        cluster.write(50);
        cluster.advance(5);
        cluster.stepped.loses = message -> message instanceof TimeoutNow; // so that the witness stays the leader
        cluster.stepped.stop(follower);
        cluster.write(1);
        cluster.stepped.stop(leader);
        cluster.stepped.wipe(leader);
        cluster.stepped.start(follower);
        cluster.advance(5);

        cluster.stepped.start(leader);
        cluster.advance(10);

        assertThat(cluster.problems(WITNESS, Kind.WITNESS))
                .anyMatch(sentence -> sentence.startsWith("node " + leader + " needs a snapshot"));
        assertThat(cluster.stepped.sent(InstallSnapshot.class))
                .isNotEmpty()
                .allMatch(chunk -> chunk.data().size() == 0);
        assertThat(cluster.node(leader).snapshots().latest()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void readsAtTheWitnessAreSentToTheLeader(ReadPolicy policy) {
        assertThat(failureOf(cluster.node(WITNESS).read(policy, () -> 1)))
                .isInstanceOfSatisfying(
                        NotLeaderException.class,
                        e -> assertThat(e.leader().map(Member::id)).contains(NodeId.of(leader)));
    }

    @Test
    void theWitnessRefusesWhatNeedsAState(@TempDir Path directory) {
        cluster.write(20);
        RaftNode witness = cluster.node(WITNESS);

        assertThat(failureOf(cluster.stepped.propose(WITNESS, "a"))).isInstanceOf(NotLeaderException.class);
        assertRefused(witness.snapshots().export(OutputStream.nullOutputStream()), ChangeRefusal.NO_SNAPSHOTS);
        assertRefused(witness.snapshots().export(directory.resolve("export")), ChangeRefusal.NO_SNAPSHOTS);
        assertRefused(
                cluster.ended(witness.snapshots().backup(1, directory.resolve("backup"))), ChangeRefusal.NO_SNAPSHOTS);
        assertRefused(witness.membership().bootstrap(), ChangeRefusal.NOT_A_VOTER);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aTransferToTheWitnessIsRefusedByName() {
        var transfer = cluster.ended(cluster.node(leader).transferLeadership(WITNESS));

        assertRefused(transfer, ChangeRefusal.NO_SUCCESSOR);
        assertThat(failureOf(transfer)).hasMessageContaining("node 3 is a witness");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNearlyFullWitnessStopsWritesButNeitherReadsNorADemotion(boolean leaderRestarts) {
        cluster.stepped.stop(follower);
        cluster.write(30);
        cluster.witnessFreeBytes = 1 << 20;
        cluster.advance(12);
        if (leaderRestarts) {
            cluster.stepped.stop(leader);
            cluster.stepped.start(leader);
            assertThat(cluster.leader()).isEqualTo(leader);
        }

        assertRefused(
                cluster.ended(cluster.stepped.propose(leader, "refused")), ProposalRefusedException.Reason.DISK_FULL);
        assertThat(cluster.problems(WITNESS, Kind.DISK_FULL)).hasSize(1);
        assertThat(cluster.problems(leader, Kind.PEER_LAGS))
                .anyMatch(sentence -> sentence.startsWith("node 3 is a witness with little disk space"));
        assertThat(cluster.ended(cluster.node(leader).read(ReadPolicy.LINEARIZABLE, () -> 1)))
                .isCompletedWithValue(1);
        assertThat(cluster.ended(cluster.node(leader).membership().demote(follower)))
                .isCompleted();
        cluster.advance(4);
        assertThat(cluster.firstLogIndex(WITNESS))
                .isGreaterThan(cluster.node(leader).status().lastIndex());
    }

    @Test
    void aNearlyFullWitnessStopsNothingWhileBothReplicasRun() {
        cluster.witnessFreeBytes = 1 << 20;
        cluster.advance(12);

        cluster.write(20);

        cluster.assertHasEveryWrite(follower);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, WITNESS})
    void aStoreKeepsItsRoleEvenWithoutASnapshot(long id) {
        cluster.stepped.stop(id);
        if (!cluster.witnesses.remove(id)) {
            cluster.witnesses.add(id);
        }

        assertThatThrownBy(() -> cluster.stepped.start(id))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(id == WITNESS ? "the store of a witness" : "the store of a full replica");
    }

    @Test
    void anEmptyDirectoryConvertsTheWitnessToAFullVoter() {
        cluster.write(50);
        cluster.witnesses.clear();

        cluster.restartEmpty(WITNESS);
        cluster.advance(10);

        assertThat(cluster.voters()).containsExactly(1L, 2L, 3L);
        cluster.assertHasEveryWrite(WITNESS);
    }

    @Test
    void theBuilderNamesEachConflict() {
        RaftNode.Builder builder =
                RaftNode.builder().id(1).member(1, "local:1").witness().stateMachine(command -> new byte[0]);

        assertThatThrownBy(builder::build)
                .hasMessageContainingAll("witness and stateMachine exclude each other", "cannot be the only voter");
    }
}
