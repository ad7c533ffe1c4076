package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ONE;
import static io.balsa.raft.internal.core.Setup.TWO;
import static io.balsa.raft.internal.core.Setup.at;
import static io.balsa.raft.internal.core.Setup.run;
import static io.balsa.raft.thesis.Actions.membershipEntry;
import static io.balsa.raft.thesis.Actions.ofVoters;
import static io.balsa.raft.thesis.Actions.voters;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.SafetyViolation;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.InstallSnapshotReply;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.internal.core.message.SnapshotBytes;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Figure 5.3, at the server that receives a snapshot. */
@DisplayName("Section5_InstallSnapshotTest: Figure 5.3: a server that receives InstallSnapshot")
class Section5_InstallSnapshotTest {

    private static final Membership SNAPSHOT_MEMBERSHIP = ofVoters(1, 2, 3, 4);

    /** A six-byte snapshot up to index 5 of term 2. */
    private static final SnapshotInfo SNAPSHOT = new SnapshotInfo(
            at(5, 2), /* membershipIndex= */ 3, SNAPSHOT_MEMBERSHIP, /* sizeBytes= */ 6, /* checksum= */ 0);

    private static TestServer server(long... terms) {
        return Setup.cluster(3).log(terms).currentTerm(2).server(2);
    }

    private static void receiveChunk(TestServer server, SnapshotInfo snapshot, int offset, int length) {
        SnapshotBytes data = SnapshotBytes.of(ByteBuffer.allocate(length));
        server.receive(new InstallSnapshot(2, ONE, TWO, snapshot, offset, data));
        server.storeChunks();
    }

    private static InstallSnapshotReply replyWithOffset(long bytes) {
        return new InstallSnapshotReply(2, TWO, ONE, SNAPSHOT.last(), bytes);
    }

    @Test
    @DisplayName("stores the chunks, and reports how many bytes it has")
    void reportsTheBytesStored() {
        TestServer server = server();

        receiveChunk(server, SNAPSHOT, 0, 0);
        receiveChunk(server, SNAPSHOT, 0, 4);
        receiveChunk(server, SNAPSHOT, 1, 4);

        assertThat(server.takeSent()).containsExactly(replyWithOffset(0), replyWithOffset(4), replyWithOffset(4));
        assertThat(server.core().lastIndex()).isZero();
    }

    @Test
    @DisplayName("stores one chunk at a time, and leaves the others to be resent")
    void storesOneChunkAtATime() {
        TestServer server = server();
        SnapshotBytes data = SnapshotBytes.of(ByteBuffer.allocate(2));
        server.receive(new InstallSnapshot(2, ONE, TWO, SNAPSHOT, 0, data));
        server.receive(new InstallSnapshot(2, ONE, TWO, SNAPSHOT, 2, data));

        server.storeChunks();

        assertThat(server.takeSent()).containsExactly(replyWithOffset(2));
    }

    @Test
    @DisplayName("acknowledges the snapshot's last index only when the installation is durable")
    void acknowledgesWhenDurable() {
        TestServer server = server();

        receiveChunk(server, SNAPSHOT, 0, 6);
        assertThat(server.takeSent()).isEmpty();
        server.sync();

        assertThat(server.takeSent()).containsExactly(new AppendEntriesAccepted(2, TWO, ONE, 5));
        assertThat(server.core().commitIndex()).isEqualTo(5);
        assertThat(server.reportedCommitIndex()).isEqualTo(5);
    }

    @Test
    @DisplayName("accepts the entries that follow the snapshot")
    void acceptsLaterEntries() {
        TestServer server = server();
        receiveChunk(server, SNAPSHOT, 0, 6);

        server.receive(new AppendEntries(2, ONE, TWO, at(5, 2), List.of(run(6, 2, "x")), 6));

        assertThat(server.core().commitIndex()).isEqualTo(6);
        assertThat(server.written().lastIndex()).isEqualTo(6);
    }

    @Test
    @DisplayName("discards its whole log if that conflicts with the snapshot, however long it is")
    void discardsAConflictingLog() {
        TestServer server = server(1, 1, 1, 1, 1, 1, 1);

        receiveChunk(server, SNAPSHOT, 0, 6);
        server.sync();

        assertThat(server.core().lastIndex()).isEqualTo(5);
        assertThat(server.core().termAt(5)).isEqualTo(2);
        assertThat(server.durable().baseIndex()).isEqualTo(5);
        assertThat(server.durable().terms()).isEmpty();
    }

    @Test
    @DisplayName("discards a pending log write too, and ignores its completion")
    void discardsPendingWrites() {
        TestServer server = server(1, 1);
        server.receive(new AppendEntries(2, ONE, TWO, at(2, 1), List.of(run(3, 1, "a", "b", "c", "d", "e")), 0));

        receiveChunk(server, SNAPSHOT, 0, 6);
        server.receive(new AppendEntries(2, ONE, TWO, at(5, 2), List.of(run(6, 2, "x", "y")), 0));
        server.takeSent();
        server.sync(1);

        assertThat(server.core().durableIndex()).isEqualTo(5);
        server.sync();
        assertThat(server.core().durableIndex()).isEqualTo(7);
    }

    @Test
    @DisplayName("skips the snapshot and keeps its log if that contains the snapshot's last entry")
    void keepsLaterEntries() {
        TestServer server = server(1, 1, 1, 1, 2, 2, 2);

        receiveChunk(server, SNAPSHOT, 0, 0);
        server.sync();

        assertThat(server.core().lastIndex()).isEqualTo(7);
        assertThat(server.core().commitIndex()).isEqualTo(5);
        assertThat(server.takeSent()).containsExactly(new AppendEntriesAccepted(2, TWO, ONE, 5));
    }

    @Test
    @DisplayName("keeps the entries that arrived during the transfer")
    void keepsEntriesReceivedMeanwhile() {
        TestServer server = server(1, 1, 1, 1);
        receiveChunk(server, SNAPSHOT, 0, 4);
        server.receive(new AppendEntries(2, ONE, TWO, at(4, 1), List.of(run(5, 2, "x", "y")), 0));

        server.receive(new InstallSnapshot(2, ONE, TWO, SNAPSHOT, 4, SnapshotBytes.of(ByteBuffer.allocate(2))));
        server.storeChunks();

        assertThat(server.core().lastIndex()).isEqualTo(6);
        assertThat(server.core().commitIndex()).isEqualTo(5);
    }

    @Test
    @DisplayName("ignores a snapshot below its commit index")
    void ignoresAnOldSnapshot() {
        TestServer server = server(1, 1);
        server.receive(new AppendEntries(2, ONE, TWO, at(2, 1), List.of(run(3, 2, "a", "b", "c", "d")), 6));
        server.sync();
        server.takeSent();

        receiveChunk(
                server,
                new SnapshotInfo(
                        at(4, 2), /* membershipIndex= */ 0, SNAPSHOT_MEMBERSHIP, /* sizeBytes= */ 6, /* checksum= */ 0),
                0,
                6);

        assertThat(server.takeSent()).containsExactly(new AppendEntriesAccepted(2, TWO, ONE, 6));
        assertThat(server.core().lastIndex()).isEqualTo(6);
        assertThat(server.core().baseIndex()).isZero();
    }

    @Test
    @DisplayName("stops if the snapshot's last entry conflicts with a committed entry")
    void stopsOnAConflictWithCommittedEntries() {
        TestServer server = server(1, 1);
        server.receive(new AppendEntries(2, ONE, TWO, at(2, 1), List.of(run(3, 2, "a", "b", "c", "d")), 6));
        SnapshotInfo other = new SnapshotInfo(
                at(4, 1), /* membershipIndex= */ 0, SNAPSHOT_MEMBERSHIP, /* sizeBytes= */ 6, /* checksum= */ 0);

        assertThatThrownBy(() -> receiveChunk(server, other, 0, 6)).isInstanceOf(SafetyViolation.class);
    }

    // --- serving snapshots to other servers (section 5.2) ---

    /**
     * A server that stored a snapshot without installing it, because the snapshot's last entry reached its log before
     * the last chunk was stored.
     */
    private static TestServer withEntriesAndSnapshot() {
        TestServer server = server(1, 1, 1, 1);
        receiveChunk(server, SNAPSHOT, 0, 4);
        server.receive(new InstallSnapshot(2, ONE, TWO, SNAPSHOT, 4, SnapshotBytes.of(ByteBuffer.allocate(2))));
        server.receive(new AppendEntries(2, ONE, TWO, at(4, 1), List.of(run(5, 2, "x", "y")), 6));
        server.storeChunks();
        server.sync();
        return server;
    }

    @Test
    @DisplayName("does not compact its log for a snapshot that its state machine was not restored from")
    void keepsEntriesThatItMayHaveToApply() {
        TestServer server = withEntriesAndSnapshot();
        assertThat(server.core().baseIndex()).isZero();

        server.takeSnapshot(3, 10);

        assertThat(server.core().baseIndex()).isEqualTo(3);
    }

    @Test
    @DisplayName("sends its newest snapshot, whether it took or received it")
    void servesAReceivedSnapshot() {
        TestServer server = withEntriesAndSnapshot();
        server.takeSnapshot(3, 10);
        server.receive(new TimeoutNow(2, ONE, TWO));
        server.sync();
        server.receive(new RequestVoteReply(3, ONE, TWO, /* granted= */ true));
        assertThat(server.core().role()).isEqualTo(RaftRole.LEADER);

        server.receive(new AppendEntriesRejected(3, ONE, TWO, 6, LogPosition.ZERO));
        server.receive(new AppendEntriesRejected(3, ONE, TWO, 3, LogPosition.ZERO));

        assertThat(server.takeSent(InstallSnapshot.class))
                .singleElement()
                .satisfies(chunk -> assertThat(chunk.snapshot()).isEqualTo(SNAPSHOT));
    }

    @Test
    @DisplayName("replies to a stale leader with its current term, and stores nothing")
    void refusesAnOldLeader() {
        TestServer server = server();

        server.receive(new InstallSnapshot(1, ONE, TWO, SNAPSHOT, 0, SnapshotBytes.NONE));
        server.storeChunks();

        assertThat(server.takeSent()).containsExactly(new InstallSnapshotReply(2, TWO, ONE, LogPosition.ZERO, 0));
        assertThat(server.core().leader()).isEmpty();
    }

    // --- memberships (section 5.1, 4.1) ---

    @Test
    @DisplayName("uses the snapshot's membership instead of the one in its discarded log")
    void usesTheMembershipOfTheSnapshot() {
        TestServer server = Setup.cluster(3).currentTerm(2).server(2);
        Membership alone = ofVoters(2);
        server.receive(new AppendEntries(2, ONE, TWO, LogPosition.ZERO, List.of(run(1, 1, "x")), 0));
        server.receive(new AppendEntries(2, ONE, TWO, at(1, 1), List.of(membershipEntry(2, 1, alone)), 0));
        assertThat(voters(server)).containsExactly(2L);

        receiveChunk(server, SNAPSHOT, 0, 6);

        assertThat(server.core().membership()).isEqualTo(SNAPSHOT_MEMBERSHIP);
        assertThat(server.core().membershipIndex()).isEqualTo(3);
    }

    @Test
    @DisplayName("uses a later membership in its log instead of the snapshot's, also after a restart")
    void usesALaterMembership() {
        TestServer server = server();
        receiveChunk(server, SNAPSHOT, 0, 6);
        Membership latest = ofVoters(1, 2);
        server.receive(new AppendEntries(2, ONE, TWO, at(5, 2), List.of(membershipEntry(6, 2, latest)), 5));
        server.sync();
        assertThat(server.core().membership()).isEqualTo(latest);

        server.restartWithSeed(1);

        assertThat(server.core().membership()).isEqualTo(latest);
        assertThat(server.core().membershipIndex()).isEqualTo(6);
        assertThat(server.core().commitIndex()).isEqualTo(5);
    }

    @Test
    @DisplayName("goes back to the snapshot's membership when a later one in its log is replaced")
    void fallsBackToTheMembershipOfTheSnapshot() {
        TestServer server = server();
        receiveChunk(server, SNAPSHOT, 0, 6);
        server.receive(new AppendEntries(2, ONE, TWO, at(5, 2), List.of(membershipEntry(6, 2, ofVoters(2))), 5));

        server.receive(new AppendEntries(3, NodeId.of(3), TWO, at(5, 2), List.of(run(6, 3, "x")), 5));

        assertThat(server.core().membership()).isEqualTo(SNAPSHOT_MEMBERSHIP);
        assertThat(server.core().membershipIndex()).isEqualTo(3);
    }

    // --- crashes ---

    @Test
    @DisplayName("completes the installation after a crash")
    void installsAfterACrash() {
        TestServer server = server(1, 1, 1, 1, 1, 1, 1);
        receiveChunk(server, SNAPSHOT, 0, 6);

        server.restartWithSeed(1);

        assertThat(server.core().lastIndex()).isEqualTo(5);
        assertThat(server.core().commitIndex()).isEqualTo(5);
        assertThat(server.core().membership()).isEqualTo(SNAPSHOT_MEMBERSHIP);
    }

    @Test
    @DisplayName("recovers the snapshot's term even if it crashed before persisting that term")
    void recoversTheSnapshotsTermAfterACrash() {
        TestServer server = Setup.cluster(3).currentTerm(1).server(2);
        receiveChunk(server, SNAPSHOT, 0, 6);
        assertThat(server.durable().hardState().currentTerm()).isEqualTo(1);

        server.restartWithSeed(1);
        server.advanceTime(1);
        server.sync();

        assertThat(server.core().currentTerm()).isEqualTo(2);
        assertThat(server.durable().hardState().currentTerm()).isEqualTo(2);
    }
}
