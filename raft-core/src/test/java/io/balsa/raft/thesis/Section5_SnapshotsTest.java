package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ELECTION_TIMEOUT;
import static io.balsa.raft.internal.core.Setup.HEARTBEAT;
import static io.balsa.raft.internal.core.Setup.ONE;
import static io.balsa.raft.internal.core.Setup.THREE;
import static io.balsa.raft.internal.core.Setup.acknowledge;
import static io.balsa.raft.internal.core.Setup.at;
import static io.balsa.raft.internal.core.Setup.propose;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Load;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.InstallSnapshotReply;
import io.balsa.raft.storage.LogPosition;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Section 5.1 to 5.3, at the server that takes snapshots and sends them. */
@DisplayName("Section5_SnapshotsTest: Section 5: a server that takes and sends snapshots")
class Section5_SnapshotsTest {

    private static final LogPosition SNAPSHOT = at(4, 2);

    /** The leader of term 2, with four committed entries. Server 3 has not replied. */
    private static TestServer leader(Setup setup) {
        TestServer leader = setup.log(1, 1, 1).newlyElected(1);
        acknowledge(leader, 2, 4);
        return leader;
    }

    /**
     * A leader whose log is compacted up to its 250-byte snapshot. It has asked server 3, which needs the snapshot, for
     * its offset.
     */
    private static TestServer sendingSnapshot() {
        TestServer leader = leader(Setup.cluster(3).trailingEntries(0));
        leader.takeSnapshot(4, 250);
        leader.takeSent();
        leader.receive(new AppendEntriesRejected(2, THREE, ONE, 3, LogPosition.ZERO));
        return leader;
    }

    /** Like {@link #sendingSnapshot}, but the leader has since taken a newer snapshot, at index 6. */
    private static TestServer sendingOutdatedSnapshot() {
        TestServer leader = sendingSnapshot();
        propose(leader, "x", "y");
        acknowledge(leader, 2, 6);
        leader.sync();
        leader.takeSnapshot(6, 10);
        return leader;
    }

    /** Server 3 reports that it has this many bytes. */
    private static void reportOffset(TestServer leader, long bytes) {
        leader.receive(new InstallSnapshotReply(2, THREE, ONE, SNAPSHOT, bytes));
    }

    /** The offsets and lengths of the chunks that were sent. */
    private static List<String> chunks(TestServer leader) {
        return leader.takeSent(InstallSnapshot.class).stream()
                .map(chunk -> chunk.offset() + "+" + chunk.data().size())
                .toList();
    }

    /** Advances the clock while server 2 replies, so that the leader keeps its quorum. */
    private static void advanceWithQuorum(TestServer leader, long nanos) {
        for (long left = nanos; left > 0; left -= ELECTION_TIMEOUT / 2) {
            leader.advanceTime(Math.min(left, ELECTION_TIMEOUT / 2));
            leader.receive(new HeartbeatReply(2, NodeId.of(2), ONE, 1));
        }
    }

    @Test
    @DisplayName("discards the entries that its snapshot covers")
    void compacts() {
        TestServer leader = leader(Setup.cluster(3));

        leader.takeSnapshot(3, 10);

        assertThat(leader.core().baseIndex()).isEqualTo(3);
        assertThat(leader.durable().baseIndex()).isZero();
        assertThat(leader.written().baseIndex()).isEqualTo(3);
        assertThat(leader.core().lastIndex()).isEqualTo(4);
    }

    @Test
    @DisplayName("retains trailing entries behind the snapshot for followers that lag slightly")
    void keepsTrailingEntries() {
        TestServer leader = leader(Setup.cluster(3).trailingEntries(2));

        leader.takeSnapshot(3, 10);

        assertThat(leader.core().baseIndex()).isEqualTo(1);
    }

    @Test
    @DisplayName("sends no snapshot to a follower that can be served from the log")
    void prefersTheLog() {
        TestServer leader = leader(Setup.cluster(3).trailingEntries(3));
        leader.takeSnapshot(4, 10);
        leader.takeSent();

        leader.receive(new AppendEntriesRejected(2, THREE, ONE, 3, at(1, 1)));
        leader.completeLoads();

        assertThat(leader.takeSent())
                .singleElement()
                .isInstanceOfSatisfying(
                        AppendEntries.class,
                        request -> assertThat(request.previous()).isEqualTo(at(1, 1)));
    }

    @Test
    @DisplayName("first asks a follower that needs compacted entries how much of the snapshot it has")
    void asksForTheOffsetFirst() {
        assertThat(chunks(sendingSnapshot())).containsExactly("0+0");
    }

    @Test
    @DisplayName("sends the next chunk when the previous one is acknowledged")
    void sendsChunkByChunk() {
        TestServer leader = sendingSnapshot();
        leader.takeSent();

        reportOffset(leader, 0);
        leader.completeLoads();
        leader.completeLoads();
        assertThat(chunks(leader)).containsExactly("0+100");
        reportOffset(leader, 100);
        leader.completeLoads();
        assertThat(chunks(leader)).containsExactly("100+100");
        reportOffset(leader, 200);
        leader.completeLoads();
        assertThat(chunks(leader)).containsExactly("200+50");
    }

    @Test
    @DisplayName("resumes an interrupted transfer")
    void resumes() {
        TestServer leader = sendingSnapshot();
        leader.takeSent();

        reportOffset(leader, 170);
        leader.completeLoads();

        assertThat(chunks(leader)).containsExactly("170+80");
    }

    @Test
    @DisplayName("asks about a chunk that is unacknowledged for an election timeout, and resends it if it is lost")
    void repeatsALostChunk() {
        TestServer leader = sendingSnapshot();
        reportOffset(leader, 0);
        leader.completeLoads();
        leader.takeSent();

        advanceWithQuorum(leader, ELECTION_TIMEOUT);
        leader.completeLoads();
        assertThat(chunks(leader)).containsExactly("0+0");
        reportOffset(leader, 0);
        leader.completeLoads();

        assertThat(chunks(leader)).containsExactly("0+100");
    }

    @Test
    @DisplayName("continues if a late reply arrives while a chunk is being read")
    void survivesALateAnswer() {
        TestServer leader = sendingSnapshot();
        reportOffset(leader, 200);
        leader.takeSent();

        reportOffset(leader, 100);
        leader.completeLoads();
        leader.completeLoads();

        assertThat(chunks(leader)).containsExactly("100+100");
    }

    @Test
    @DisplayName("sends the entries after the snapshot once the follower has installed it")
    void sendsLaterEntries() {
        TestServer leader = sendingSnapshot();
        propose(leader, "x");
        leader.takeSent();

        acknowledge(leader, 3, 4);

        assertThat(leader.takeSent(AppendEntries.class))
                .singleElement()
                .satisfies(request -> assertThat(request.previous()).isEqualTo(SNAPSHOT));
    }

    @Test
    @DisplayName("keeps the entries after a snapshot that is being transferred")
    void keepsLaterEntries() {
        TestServer leader = sendingOutdatedSnapshot();

        assertThat(leader.core().baseIndex()).isEqualTo(4);
    }

    @Test
    @DisplayName("retains entries for a silent follower only until their space is needed")
    void freesSpaceHeldForASilentFollower() {
        TestServer leader = sendingOutdatedSnapshot();

        advanceWithQuorum(leader, 2 * ELECTION_TIMEOUT);
        long beforeSpaceIsNeeded = leader.core().baseIndex();
        leader.receive(new HeartbeatReply(2, THREE, ONE, 1));
        leader.handle(new Input.SpaceNeeded());
        long whileFollowerReplies = leader.core().baseIndex();
        advanceWithQuorum(leader, ELECTION_TIMEOUT);

        assertThat(List.of(
                        beforeSpaceIsNeeded, whileFollowerReplies, leader.core().baseIndex()))
                .containsExactly(4L, 4L, 6L);
    }

    @Test
    @DisplayName("stops retaining entries for a follower that makes no progress")
    void releasesEntriesOfAStuckFollower() {
        TestServer leader = sendingOutdatedSnapshot();

        advanceWithQuorum(leader, 20 * ELECTION_TIMEOUT);

        assertThat(leader.core().baseIndex()).isEqualTo(6);
    }

    @Test
    @DisplayName("retains the entries that a follower needs after its snapshot, as long as its lag shrinks")
    void keepsEntriesForAFollowerThatIsCatchingUp() {
        TestServer leader = sendingSnapshot();
        propose(leader, "5", "6", "7", "8");
        acknowledge(leader, 2, 8);
        leader.sync();
        acknowledge(leader, 3, 4);
        leader.takeSnapshot(8, 10);
        long afterInstall = leader.core().baseIndex();

        advanceWithQuorum(leader, 19 * ELECTION_TIMEOUT);
        acknowledge(leader, 3, 6);
        advanceWithQuorum(leader, 19 * ELECTION_TIMEOUT);
        long whileGaining = leader.core().baseIndex();
        advanceWithQuorum(leader, 2 * ELECTION_TIMEOUT);
        long afterStall = leader.core().baseIndex();

        assertThat(List.of(afterInstall, whileGaining, afterStall)).containsExactly(4L, 6L, 8L);
        assertThat(leader.takeSent(InstallSnapshot.class))
                .noneMatch(chunk -> chunk.snapshot().index() == 8);
    }

    @Test
    @DisplayName("retains no entries for a follower once it has caught up")
    void keepsNoEntriesForAFollowerThatHasCaughtUp() {
        TestServer leader = sendingSnapshot();
        acknowledge(leader, 3, 4);
        propose(leader, "5", "6");
        acknowledge(leader, 2, 6);
        leader.sync();

        leader.takeSnapshot(6, 10);

        assertThat(leader.core().baseIndex()).isEqualTo(6);
    }

    @Test
    @DisplayName("sends its newest snapshot to a follower that has installed an older one too late")
    void sendsANewerSnapshotAfterAnOutdatedOne() {
        TestServer leader = sendingOutdatedSnapshot();
        advanceWithQuorum(leader, 20 * ELECTION_TIMEOUT);
        leader.takeSent();

        acknowledge(leader, 3, 4);

        assertThat(leader.takeSent(InstallSnapshot.class))
                .singleElement()
                .satisfies(chunk -> assertThat(chunk.snapshot().index()).isEqualTo(6));
    }

    @Test
    @DisplayName("detects that a follower missed entries, even if they have since been compacted")
    void detectsTheLossOfCompactedEntries() {
        TestServer leader = leader(Setup.cluster(3).trailingEntries(0).inflight(1, 1_000));
        acknowledge(leader, 3, 4);
        propose(leader, "lost");
        propose(leader, "x");
        leader.sync();
        acknowledge(leader, 2, 6);
        leader.takeSnapshot(6, 10);
        leader.takeSent();

        leader.advanceTime(HEARTBEAT);
        leader.receive(new HeartbeatReply(2, THREE, ONE, 1));

        assertThat(leader.takeSent(InstallSnapshot.class))
                .extracting(InstallSnapshot::to)
                .containsExactly(THREE);
    }

    @Test
    @DisplayName("restarts with its newest snapshot when the one being transferred is deleted")
    void beginsAgainWithTheNewest() {
        TestServer leader = sendingSnapshot();
        propose(leader, "x");
        acknowledge(leader, 2, 5);
        leader.sync();
        reportOffset(leader, 100);
        leader.takeSnapshot(5, 80);
        leader.takeSent();

        leader.completeLoads();

        assertThat(leader.takeSent(InstallSnapshot.class))
                .singleElement()
                .satisfies(chunk -> assertThat(chunk.snapshot().index()).isEqualTo(5));
    }

    @Test
    @DisplayName("does not retry a failed read immediately")
    void doesNotHammerAFailingDisk() {
        TestServer leader = sendingSnapshot();
        reportOffset(leader, 100);

        leader.loads().forEach(load -> leader.step(new Input.ChunkLoaded((Load.Chunk) load, Optional.empty())));
        leader.processReadies();
        int before = leader.loads().size();
        advanceWithQuorum(leader, ELECTION_TIMEOUT);

        assertThat(before).isEqualTo(1);
        assertThat(leader.loads()).hasSize(2);
    }

    @Test
    @DisplayName("respects the transfer rate limit")
    void keepsToTheRate() {
        TestServer leader = leader(Setup.cluster(3).snapshots(0, 100, /* bytesPerSecond= */ 10_000));
        leader.takeSnapshot(4, 250);
        leader.receive(new AppendEntriesRejected(2, THREE, ONE, 3, LogPosition.ZERO));
        reportOffset(leader, 0);
        leader.completeLoads();
        leader.takeSent();

        reportOffset(leader, 100);
        leader.completeLoads();
        assertThat(chunks(leader)).isEmpty();
        leader.advanceTime(10_000_000); // 100 bytes at 10,000 a second
        leader.completeLoads();

        assertThat(chunks(leader)).containsExactly("100+100");
    }

    @Test
    @DisplayName("gives a snapshot the membership as of its last entry, not a later one")
    void recordsTheMembershipAsOfTheLastEntry() {
        TestServer leader = leader(Setup.cluster(3).trailingEntries(100));
        leader.takeSent();
        leader.handle(new Input.ChangeRequested(1, MembershipChange.begin().addLearner(Member.of(4, "n4"))));
        assertThat(leader.core().membershipIndex()).isEqualTo(5);

        leader.takeSnapshot(4, 10);

        assertThat(leader.durable().snapshot()).hasValueSatisfying(snapshot -> {
            assertThat(snapshot.membershipIndex()).isZero();
            assertThat(snapshot.membership().contains(NodeId.of(4))).isFalse();
        });
    }
}
