package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.ONE;
import static io.balsa.raft.internal.node.SteppedNode.THREE;
import static io.balsa.raft.internal.node.SteppedNode.TWO;
import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.InstallSnapshotReply;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.transport.Lane;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("SendingSnapshotsTest: A leader that has compacted the entries that a follower needs")
class SendingSnapshotsTest {

    private static final RaftConfig CONFIG = SteppedNode.config()
            .snapshots(SnapshotConfig.builder()
                    .everyEntries(0)
                    .everyBytes(0)
                    .trailingEntries(0)
                    .chunkBytes(1024)
                    .bytesPerSecond(0)
                    .build())
            .build();

    @AutoClose
    private final SteppedNode leader = new SteppedNode(3, CONFIG).start().lead();

    private SnapshotInfo snapshot;

    SendingSnapshotsTest() {
        leader.recorder.takesSnapshots = true;
        for (int i = 0; i < 3; i++) {
            commit();
        }
        snapshot = take();
    }

    private void commit() {
        var _ = leader.node.propose(bytes(1000));
        leader.agents.runAll();
        leader.acknowledge();
    }

    private SnapshotInfo take() {
        var future = leader.node.snapshots().trigger();
        leader.agents.runAll();
        return future.join();
    }

    /** Server three turns out to have nothing. */
    @BeforeEach
    void aFollowerIsFarBehind() {
        leader.transport.takeSent();
        leader.receive(new AppendEntriesRejected(
                leader.status().term(), THREE, ONE, leader.status().lastIndex(), LogPosition.ZERO));
        leader.receive(new AppendEntriesRejected(leader.status().term(), THREE, ONE, 0, LogPosition.ZERO));
        leader.advance(Duration.ofMillis(100));
    }

    private List<InstallSnapshot> pieces() {
        return leader.transport.takeSent().stream()
                .filter(InstallSnapshot.class::isInstance)
                .map(InstallSnapshot.class::cast)
                .toList();
    }

    private void answer(long received) {
        leader.receive(new InstallSnapshotReply(leader.status().term(), THREE, ONE, snapshot.last(), received));
    }

    @Test
    @DisplayName(
            "asks how many snapshot bytes the follower has, then sends one chunk at a time, opening the snapshot once")
    void sendsOneChunkAtATime() {
        assertThat(pieces()).singleElement().satisfies(first -> {
            assertThat(first.snapshot()).isEqualTo(snapshot);
            assertThat(first.data().size()).isZero();
        });
        long sent = 0;
        while (sent < snapshot.sizeBytes()) {
            answer(sent);
            InstallSnapshot piece = pieces().get(0);
            assertThat(piece.offset()).isEqualTo(sent);
            assertThat(piece.data().size()).isLessThanOrEqualTo(1024);
            sent += piece.data().size();
        }

        assertThat(leader.trace).containsOnlyOnce("open snapshot " + snapshot.last());
        assertThat(leader.trace).containsOnlyOnce("close snapshot " + snapshot.last());
        leader.receive(new AppendEntriesAccepted(leader.status().term(), THREE, ONE, snapshot.index()));
        leader.advance(Duration.ofMillis(100));
        assertThat(leader.node.members().get(2).lag()).hasValue(0);
    }

    @Test
    @DisplayName("finishes sending the snapshot that it began, even if there is a newer one")
    void olderSnapshot() {
        answer(0);
        pieces();
        for (int i = 0; i < 3; i++) {
            commit();
            take();
        }

        answer(1024);

        assertThat(pieces()).anySatisfy(piece -> {
            assertThat(piece.snapshot()).isEqualTo(snapshot);
            assertThat(piece.offset()).isEqualTo(1024);
        });
    }

    @Test
    @DisplayName("turns to its newest snapshot if the follower has to start over, and compacts its log up to there")
    void startsOverWithTheNewestSnapshot() {
        answer(0);
        answer(1024);
        commit();
        SnapshotInfo newest = take();
        pieces();

        answer(0);

        assertThat(pieces()).extracting(InstallSnapshot::snapshot).containsOnly(newest);
        assertThat(leader.trace).contains("compact " + newest.index());
    }

    @Test
    @DisplayName("closes an old snapshot whose follower has died, so that its disk space is freed")
    void closesTheSnapshotOfADeadFollower() {
        answer(0);
        commit();
        take();
        assertThat(leader.trace).doesNotContain("close snapshot " + snapshot.last());

        for (int i = 0; i < 50; i++) {
            leader.acknowledge();
            leader.advance(Duration.ofMillis(500));
        }

        assertThat(leader.status().isLeader()).isTrue();
        assertThat(leader.trace).contains("close snapshot " + snapshot.last());
    }

    @Test
    @DisplayName("closes its snapshot when no follower needs the remaining chunks")
    void closesASnapshotThatNoFollowerNeeds() {
        answer(0);
        assertThat(leader.trace).doesNotContain("close snapshot " + snapshot.last());

        leader.receive(new RequestVoteReply(leader.status().term() + 1, THREE, ONE, false));
        leader.advance(Duration.ofMillis(100));

        assertThat(leader.trace).contains("close snapshot " + snapshot.last());
    }

    @Test
    @DisplayName("keeps leading if its snapshot cannot be read, and retries")
    void cannotBeRead() {
        leader.storage.fail("piece at");
        answer(0);
        assertThat(leader.status().isLeader()).isTrue();
        leader.storage.fail("nothing");
        pieces();

        leader.receive(new AppendEntriesAccepted(
                leader.status().term(), TWO, ONE, leader.status().lastIndex()));
        leader.advance(Duration.ofMillis(900));
        leader.receive(new AppendEntriesAccepted(
                leader.status().term(), TWO, ONE, leader.status().lastIndex()));
        leader.advance(Duration.ofMillis(200));

        assertThat(leader.status().isLeader()).isTrue();
        assertThat(pieces()).anyMatch(piece -> piece.data().size() > 0);
    }

    @Test
    @DisplayName(
            "replaces a snapshot that cannot be read although nothing was applied since, and reports it until then")
    void replacesAnUnreadableSnapshot() {
        leader.storage.fail("piece at");
        leader.trace.clear();
        leader.transport.receive(new InstallSnapshotReply(leader.status().term(), THREE, ONE, snapshot.last(), 0));
        List.of("consensus", "load").forEach(leader.agents::step);
        assertThat(leader.node.health().has(RaftHealth.Kind.STORE_CORRUPT)).isTrue();

        leader.agents.runAll();

        assertThat(leader.trace).containsOnlyOnce("begin snapshot " + snapshot.last());
        assertThat(leader.node.health().has(RaftHealth.Kind.STORE_CORRUPT)).isFalse();
    }

    @Test
    @DisplayName("sends snapshot chunks in the bulk lane")
    void lanes() {
        answer(0);
        assertThat(leader.transport.lanesOf(InstallSnapshot.class)).containsOnly(Lane.BULK);
        assertThat(leader.transport.lanesOf(io.balsa.raft.internal.core.message.Heartbeat.class))
                .containsOnly(Lane.HEARTBEAT);
    }
}
