package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ELECTION_TIMEOUT;
import static io.balsa.raft.internal.core.Setup.HEARTBEAT;
import static io.balsa.raft.internal.core.Setup.THREE;
import static io.balsa.raft.internal.core.Setup.TWO;
import static io.balsa.raft.internal.core.Setup.append;
import static io.balsa.raft.internal.core.Setup.propose;
import static io.balsa.raft.internal.core.Setup.run;
import static io.balsa.raft.thesis.Actions.begin;
import static io.balsa.raft.thesis.Actions.change;
import static io.balsa.raft.thesis.Actions.coreEvents;
import static io.balsa.raft.thesis.Actions.id;
import static io.balsa.raft.thesis.Actions.member;
import static io.balsa.raft.thesis.Actions.replyToHeartbeat;
import static io.balsa.raft.thesis.Actions.syncAndAcknowledge;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.storage.LogPosition;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Cases that the dissertation does not cover: stalled disks, silent peers, priorities and toggling PreVote. */
@DisplayName("StallsSilenceAndPrioritiesTest: Beyond the dissertation")
class StallsSilenceAndPrioritiesTest {

    private static final long MAX_SYNC = 50_000_000;
    private static final long SILENCE = 5 * ELECTION_TIMEOUT;

    // --- stalled disks ---

    @Test
    @DisplayName("a leader steps down if a disk write takes too long, even though its followers reply")
    void aStalledLeaderStepsDown() {
        TestServer leader = Setup.cluster(3).maxSync(MAX_SYNC).leader(1);
        propose(leader, "x");
        replyToHeartbeat(leader, 2, /* round= */ 1, /* storeId= */ 0);

        leader.advanceTime(MAX_SYNC - 1);
        replyToHeartbeat(leader, 2, /* round= */ 1, /* storeId= */ 0);
        assertThat(leader.core().role()).isEqualTo(RaftRole.LEADER);
        leader.advanceTime(1);

        assertThat(leader.core().role()).isEqualTo(RaftRole.FOLLOWER);
    }

    @Test
    @DisplayName("a leader's next deadline is the time at which its disk counts as stalled")
    void setsItsDeadline() {
        TestServer leader = Setup.cluster(3).maxSync(MAX_SYNC).leader(1);
        leader.advanceTime(HEARTBEAT / 2);
        propose(leader, "x");
        long due = leader.nowNanos() + MAX_SYNC;

        while (leader.core().role() == RaftRole.LEADER) {
            replyToHeartbeat(leader, 2, /* round= */ 1, /* storeId= */ 0);
            leader.advanceToDeadline();
        }

        assertThat(leader.nowNanos()).isEqualTo(due);
    }

    @Test
    @DisplayName("a disk that is always busy but makes progress is not stalled")
    void aBusyDiskIsNotStalled() {
        TestServer leader = Setup.cluster(3).maxSync(MAX_SYNC).leader(1);

        propose(leader, "x");
        for (int i = 0; i < 20; i++) {
            leader.advanceTime(MAX_SYNC - 1);
            replyToHeartbeat(leader, 2, /* round= */ 1, /* storeId= */ 0);
            int before = leader.pendingWrites();
            propose(leader, "y");
            leader.sync(before);
        }

        assertThat(leader.core().role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    @DisplayName("the only voter keeps leading with a stalled disk, because no other server could lead")
    void theOnlyVoterStays() {
        TestServer leader = Setup.cluster(1).maxSync(MAX_SYNC).leader(1);
        propose(leader, "x");

        leader.advanceTime(10 * MAX_SYNC);

        assertThat(leader.core().role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    @DisplayName("a server with a stalled disk does not campaign until the write completes")
    void aStalledServerDoesNotCampaign() {
        TestServer server = Setup.cluster(3).maxSync(MAX_SYNC).server(2);
        server.receive(append(1, LogPosition.ZERO, 0, run(1, 1, "x")));
        server.takeSent();
        server.advanceDeadlines(10);
        assertThat(server.takeSent()).isEmpty();

        server.sync();
        server.takeSent();
        server.advanceToDeadline();

        assertThat(server.takeSent(PreVote.class)).isNotEmpty();
    }

    @Test
    @DisplayName("a server with a stalled disk grants its vote once the write completes")
    void aStalledServerVotes() {
        TestServer server = Setup.cluster(3).maxSync(MAX_SYNC).server(2);
        server.receive(new RequestVote(5, THREE, TWO, LogPosition.ZERO));
        server.advanceTime(10 * MAX_SYNC);
        assertThat(server.takeSent()).isEmpty();

        server.sync();

        assertThat(server.takeSent(RequestVoteReply.class)).hasSize(1).allMatch(RequestVoteReply::granted);
    }

    // --- silent peers ---

    private static List<CoreEvent.PeerSilence> silence(TestServer leader) {
        return coreEvents(leader, CoreEvent.PeerSilence.class);
    }

    /** Advances the clock while server 2 replies, so that the leader keeps its quorum. */
    private static void advanceWithQuorum(TestServer leader, long nanos) {
        for (long left = nanos; left > 0; left -= HEARTBEAT) {
            leader.advanceTime(HEARTBEAT);
            replyToHeartbeat(leader, 2, /* round= */ 1, /* storeId= */ 0);
        }
    }

    @Test
    @DisplayName("a silent peer is reported once, and again when it responds")
    void reportsSilence() {
        TestServer leader = Setup.cluster(3).silence(SILENCE).leader(1);
        replyToHeartbeat(leader, 3, /* round= */ 1, /* storeId= */ 0);
        advanceWithQuorum(leader, SILENCE - HEARTBEAT);
        assertThat(silence(leader)).isEmpty();

        advanceWithQuorum(leader, 2 * SILENCE);
        assertThat(silence(leader))
                .singleElement()
                .isEqualTo(new CoreEvent.PeerSilence(THREE, /* silent= */ true, SILENCE));
        replyToHeartbeat(leader, 3, /* round= */ 1, /* storeId= */ 0);
        advanceWithQuorum(leader, SILENCE / 2);

        assertThat(silence(leader))
                .singleElement()
                .satisfies(report -> assertThat(report.silent()).isFalse());
        assertThat(leader.core().role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    @DisplayName("a removed server is not reported as silent")
    void doesNotReportARemovedServer() {
        TestServer leader = Setup.cluster(3).silence(HEARTBEAT * 2).leader(1);
        change(leader, begin().remove(id(3)));
        syncAndAcknowledge(leader, 2);
        leader.takeCoreEvents();

        advanceWithQuorum(leader, 2 * ELECTION_TIMEOUT);

        assertThat(silence(leader)).isEmpty();
    }

    // --- priorities ---

    private static final Membership PRIORITIES = Membership.ofVoters(List.of(
            member(1).withPriority(2), member(2).withPriority(1), member(3).withPriority(1), member(4), member(5)));

    private static long firstTimeoutOf(Membership membership, long server) {
        TestServer follower = Setup.of(membership).server(server);
        return follower.core().nextDeadlineNanos() - follower.nowNanos();
    }

    @Test
    @DisplayName("a voter waits an election timeout longer for each higher priority among the voters")
    void waitsLongerForEachHigherPriority() {
        for (long server = 1; server <= 5; server++) {
            long priorityDelay = ELECTION_TIMEOUT * (server == 1 ? 0 : server <= 3 ? 1 : 2);
            assertThat(firstTimeoutOf(PRIORITIES, server))
                    .isBetween(ELECTION_TIMEOUT + priorityDelay, 2 * ELECTION_TIMEOUT + priorityDelay);
        }
    }

    @Test
    @DisplayName("a voter waits three election timeouts longer at most")
    void capsThePriorityDelay() {
        Membership many = Membership.ofVoters(List.of(
                member(1).withPriority(5),
                member(2).withPriority(4),
                member(3).withPriority(3),
                member(4).withPriority(2),
                member(5).withPriority(1),
                member(6)));

        assertThat(firstTimeoutOf(many, 6)).isBetween(4 * ELECTION_TIMEOUT, 5 * ELECTION_TIMEOUT);
    }

    @Test
    @DisplayName("a voter drops its priority delay after its first timeout, until it hears from a leader")
    void dropsThePriorityDelayAfterOneTimeout() {
        TestServer voter = Setup.of(PRIORITIES).server(5);

        voter.advanceToDeadline();

        assertThat(voter.core().role()).isEqualTo(RaftRole.PRE_CANDIDATE);
        assertThat(voter.core().nextDeadlineNanos() - voter.nowNanos())
                .isBetween(ELECTION_TIMEOUT, 2 * ELECTION_TIMEOUT);

        voter.receive(new Heartbeat(1, NodeId.of(1), NodeId.of(5), 1, 0));

        assertThat(voter.core().nextDeadlineNanos() - voter.nowNanos())
                .isBetween(3 * ELECTION_TIMEOUT, 4 * ELECTION_TIMEOUT);
    }

    @Test
    @DisplayName("a voter also votes for a candidate with a lower priority")
    void votesRegardlessOfPriority() {
        TestServer voter = Setup.of(PRIORITIES).server(1);

        voter.receive(new RequestVote(5, NodeId.of(5), NodeId.of(1), LogPosition.ZERO));

        assertThat(voter.core().votedFor()).contains(NodeId.of(5));
    }

    // --- PreVote ---

    @Test
    @DisplayName("PreVote can be switched off and on while a server runs")
    void switchesPreVote() {
        TestServer server = Setup.cluster(3).server(2);
        server.handle(new Input.PreVoteSwitched(false));
        server.advanceToDeadline();
        assertThat(server.core().role()).isEqualTo(RaftRole.CANDIDATE);
        server.sync();
        server.takeSent();

        server.handle(new Input.PreVoteSwitched(true));
        server.advanceToDeadline();

        assertThat(server.core().role()).isEqualTo(RaftRole.PRE_CANDIDATE);
        assertThat(server.takeSent(PreVote.class)).hasSize(2);
    }
}
