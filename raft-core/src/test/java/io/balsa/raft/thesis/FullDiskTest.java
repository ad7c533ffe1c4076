package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ELECTION_TIMEOUT;
import static io.balsa.raft.internal.core.Setup.HEARTBEAT;
import static io.balsa.raft.internal.core.Setup.ONE;
import static io.balsa.raft.internal.core.Setup.THREE;
import static io.balsa.raft.internal.core.Setup.TWO;
import static io.balsa.raft.internal.core.Setup.acknowledge;
import static io.balsa.raft.internal.core.Setup.append;
import static io.balsa.raft.internal.core.Setup.at;
import static io.balsa.raft.internal.core.Setup.propose;
import static io.balsa.raft.internal.core.Setup.run;
import static io.balsa.raft.thesis.Actions.coreEvents;
import static io.balsa.raft.thesis.Actions.replyToHeartbeat;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.ReadReply;
import io.balsa.raft.internal.core.message.ReadRequest;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Full disks, which the dissertation does not cover. */
@DisplayName("FullDiskTest: A server whose disk is full")
class FullDiskTest {

    private static void fillDisk(TestServer server) {
        server.handle(new Input.DiskSpaceChanged(false));
    }

    private static void freeDisk(TestServer server) {
        server.handle(new Input.DiskSpaceChanged(true));
    }

    private static List<CoreEvent.Refusal> refusals(TestServer server) {
        return coreEvents(server, CoreEvent.ProposalsRefused.class).stream()
                .map(CoreEvent.ProposalsRefused::reason)
                .toList();
    }

    @Test
    @DisplayName("refuses commands as a leader, and accepts them again when space is free")
    void refusesCommands() {
        TestServer leader = Setup.cluster(3).leader(1);
        fillDisk(leader);
        long last = leader.core().lastIndex();

        propose(leader, "x");
        assertThat(refusals(leader)).containsExactly(CoreEvent.Refusal.DISK_FULL);
        assertThat(leader.core().lastIndex()).isEqualTo(last);

        freeDisk(leader);
        propose(leader, "y");
        assertThat(refusals(leader)).isEmpty();
        assertThat(leader.core().lastIndex()).isEqualTo(last + 1);
    }

    @Test
    @DisplayName("offers leadership to each up-to-date voter in turn, because any of them may have a full disk too")
    void transfersLeadership() {
        TestServer leader = Setup.cluster(3).leader(1);
        leader.sync();
        acknowledge(leader, 2, leader.core().lastIndex());
        acknowledge(leader, 3, leader.core().lastIndex());
        leader.takeSent();
        leader.advanceTime(HEARTBEAT);
        assertThat(leader.takeSent(TimeoutNow.class)).isEmpty();
        fillDisk(leader);

        for (int i = 0; i < 3; i++) {
            leader.advanceTime(HEARTBEAT);
            replyToHeartbeat(leader, 2, /* round= */ 1, /* storeId= */ 0);
            replyToHeartbeat(leader, 3, /* round= */ 1, /* storeId= */ 0);
        }

        assertThat(leader.takeSent(TimeoutNow.class)).extracting(TimeoutNow::to).containsExactly(TWO, THREE, TWO);
        assertThat(leader.core().role())
                .as("the role, as long as no other server has taken over")
                .isEqualTo(RaftRole.LEADER);
    }

    @Test
    @DisplayName("redirects a read to the leader if it cannot store the entries that the read needs")
    void redirectsAReadThatItCannotServe() {
        TestServer follower = Setup.cluster(3).log(1, 1).currentTerm(1).server(2);
        follower.receive(new Heartbeat(1, ONE, TWO, /* leaderCommit= */ 2, 1));
        fillDisk(follower);

        for (long readIndex = 2; readIndex <= 3; readIndex++) {
            follower.handle(new Input.ReadRequested(readIndex, /* lease= */ false));
            long id = follower.takeSent(ReadRequest.class).get(0).id();
            follower.receive(new ReadReply(1, ONE, TWO, id, readIndex));
        }

        assertThat(follower.takeCoreEvents())
                .contains(new CoreEvent.ReadReady(2, 2), new CoreEvent.ReadFailed(3, CoreEvent.Refusal.NOT_LEADER));
    }

    @Test
    @DisplayName("does not offer leadership to a voter that lags")
    void skipsLaggingVoters() {
        TestServer leader = Setup.cluster(3).leader(1);
        leader.sync();
        propose(leader, "x");
        acknowledge(leader, 2, leader.core().lastIndex() - 1);
        fillDisk(leader);

        leader.advanceTime(HEARTBEAT);
        assertThat(leader.takeSent(TimeoutNow.class)).isEmpty();

        acknowledge(leader, 2, leader.core().lastIndex());
        leader.advanceTime(HEARTBEAT);
        assertThat(leader.takeSent(TimeoutNow.class)).extracting(TimeoutNow::to).containsExactly(TWO);
    }

    @Test
    @DisplayName("neither stores nor acknowledges commands as a follower until space is free")
    void storesNoCommandsAsAFollower() {
        TestServer follower = Setup.cluster(3).server(2);
        follower.receive(append(1, LogPosition.ZERO, 0, run(1, 1, "x")));
        follower.sync();
        follower.takeSent();
        fillDisk(follower);

        follower.receive(append(1, at(1, 1), 1, run(2, 1, "y")));
        follower.sync();
        assertThat(follower.takeSent(AppendEntriesAccepted.class)).isEmpty();
        assertThat(follower.core().lastIndex()).isEqualTo(1);

        freeDisk(follower);
        follower.receive(append(1, at(1, 1), 1, run(2, 1, "y")));
        follower.sync();
        assertThat(follower.takeSent(AppendEntriesAccepted.class))
                .extracting(AppendEntriesAccepted::matchIndex)
                .containsExactly(2L);
    }

    @Test
    @DisplayName("still acknowledges the entries that it has, and stores a leader's no-op")
    void storesANoOp() {
        TestServer follower = Setup.cluster(3).server(2);
        follower.receive(append(1, LogPosition.ZERO, 0, run(1, 1, "x")));
        follower.sync();
        follower.takeSent();
        fillDisk(follower);

        follower.receive(append(1, LogPosition.ZERO, 0, run(1, 1, "x")));
        EntryRun noOp = EntryRun.of(2, 1, EntryKind.NO_OP, List.of(new byte[0]));
        follower.receive(append(1, at(1, 1), 1, noOp));
        follower.sync();

        assertThat(follower.takeSent(AppendEntriesAccepted.class))
                .extracting(AppendEntriesAccepted::matchIndex)
                .containsExactly(1L, 2L);
    }

    @Test
    @DisplayName("lets others campaign first and declines a leadership transfer, but still votes")
    void defersToOtherCandidates() {
        TestServer server = Setup.cluster(3).server(2);
        server.receive(append(1, LogPosition.ZERO, 0, run(1, 1, "x")));
        server.sync();
        server.takeSent();
        fillDisk(server);

        server.receive(new TimeoutNow(1, ONE, TWO));
        server.advanceTime(2 * ELECTION_TIMEOUT - 1);
        assertThat(server.takeSent()).isEmpty();
        server.receive(new RequestVote(2, THREE, TWO, at(1, 1)));
        server.sync();
        assertThat(server.takeSent(RequestVoteReply.class))
                .extracting(RequestVoteReply::granted)
                .containsExactly(true);

        freeDisk(server);
        server.advanceTime(10 * ELECTION_TIMEOUT);
        assertThat(server.takeSent(PreVote.class)).isNotEmpty();
    }

    @Test
    @DisplayName("still leads if it is the only voter, so that clients can read")
    void theOnlyVoterLeads() {
        TestServer server = Setup.cluster(1).server(1);
        fillDisk(server);

        server.advanceTime(10 * ELECTION_TIMEOUT);
        server.sync();
        server.sync();

        assertThat(server.core().role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    @DisplayName("campaigns if no other server takes over")
    void campaignsLast() {
        TestServer server = Setup.cluster(3).server(2);
        fillDisk(server);

        server.advanceTime(4 * ELECTION_TIMEOUT);

        assertThat(server.takeSent(PreVote.class)).isNotEmpty();
    }

    @Test
    @DisplayName("steps down if it cannot commit in its term, and lets others try")
    void stepsDownIfItCannotCommit() {
        TestServer leader = Setup.cluster(3).newlyElected(1);
        fillDisk(leader);

        for (long waited = 0; waited < 3 * ELECTION_TIMEOUT; waited += HEARTBEAT) {
            assertThat(leader.core().role()).isEqualTo(RaftRole.LEADER);
            replyToHeartbeat(leader, 2, /* round= */ 1, /* storeId= */ 0);
            leader.advanceTime(HEARTBEAT);
        }
        assertThat(leader.core().role()).isEqualTo(RaftRole.FOLLOWER);
        leader.advanceTime(15 * ELECTION_TIMEOUT);

        assertThat(leader.core().role()).isEqualTo(RaftRole.FOLLOWER);
        assertThat(leader.takeSent(PreVote.class)).isEmpty();
        leader.advanceTime(3 * ELECTION_TIMEOUT);
        assertThat(leader.takeSent(PreVote.class)).isNotEmpty();
    }
}
