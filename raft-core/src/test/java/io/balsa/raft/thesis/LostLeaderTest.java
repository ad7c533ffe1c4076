package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ELECTION_TIMEOUT;
import static io.balsa.raft.internal.core.Setup.ONE;
import static io.balsa.raft.internal.core.Setup.THREE;
import static io.balsa.raft.internal.core.Setup.TWO;
import static io.balsa.raft.internal.core.Setup.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * The cases in which a server need not wait for an election timeout, because there seems to be no live leader to
 * disrupt (ADR 33). A leader is <em>gone</em> when the transport reports its process as dead.
 */
@DisplayName("LostLeaderTest: Beyond the dissertation: early elections when the leader is gone")
class LostLeaderTest {

    private static final long SOON = ELECTION_TIMEOUT / 4;

    private static Setup cluster() {
        return Setup.cluster(3).log(1, 1);
    }

    /** Server 2, which has just heard from server 1, the leader of term 1. */
    private static TestServer follower(Setup setup) {
        TestServer server = setup.server(2);
        server.advanceTime(ELECTION_TIMEOUT / 2);
        server.receive(new Heartbeat(1, ONE, TWO, 0, 1));
        server.takeSent();
        return server;
    }

    private static TestServer followerOfADeadLeader(Setup setup) {
        TestServer server = follower(setup);
        server.handle(new Input.PeerGone(ONE));
        return server;
    }

    private static PreVoteReply refusal(NodeId from) {
        return new PreVoteReply(1, from, TWO, 1, /* granted= */ false);
    }

    // --- the leader's process is gone ---

    @Test
    @DisplayName("a follower whose leader is gone soon starts a pre-vote, without raising its term")
    void startsAPreVoteSoon() {
        TestServer server = followerOfADeadLeader(cluster());

        server.advanceTime(SOON);

        assertThat(server.takeSent())
                .containsExactly(new PreVote(1, TWO, ONE, at(2, 1)), new PreVote(1, TWO, THREE, at(2, 1)));
        assertThat(server.core().currentTerm()).isEqualTo(1);
    }

    @Test
    @DisplayName("the pre-vote is delayed at random, so that followers that notice the loss together do not collide")
    void delaysThePreVoteAtRandom() {
        Set<Long> deadlines = new TreeSet<>();

        for (long id = 2; id <= 9; id++) {
            TestServer server = Setup.cluster(9).server(id);
            server.receive(new Heartbeat(1, ONE, server.self(), 0, 1));
            server.handle(new Input.PeerGone(ONE));
            deadlines.add(server.core().nextDeadlineNanos());
        }

        assertThat(deadlines).hasSize(8).allMatch(deadline -> deadline < SOON);
    }

    @Test
    @DisplayName("the pre-vote runs even with PreVote disabled, because the leader may be alive")
    void preVotesEvenIfPreVoteIsOff() {
        TestServer server = followerOfADeadLeader(cluster().withoutPreVote());

        server.advanceTime(SOON);

        assertThat(server.core().currentTerm()).isEqualTo(1);
        assertThat(server.takeSent(PreVote.class)).hasSize(2);
    }

    @Test
    @DisplayName("a follower whose leader is gone grants a pre-vote immediately")
    void grantsAPreVote() {
        TestServer server = followerOfADeadLeader(cluster());

        server.receive(new PreVote(1, THREE, TWO, at(2, 1)));
        server.receive(new RequestVote(2, THREE, TWO, at(2, 1)));
        server.sync();

        assertThat(server.takeSent())
                .containsExactly(
                        new PreVoteReply(1, TWO, THREE, 1, /* granted= */ true),
                        new RequestVoteReply(2, TWO, THREE, /* granted= */ true));
    }

    @Test
    @DisplayName("a follower that still hears from the leader rejects the pre-vote")
    void oneVotersEvidenceIsNotEnough() {
        TestServer suspecting = followerOfADeadLeader(cluster());
        TestServer other = cluster().server(3);
        other.receive(new Heartbeat(1, ONE, THREE, 0, 1));
        other.takeSent();
        suspecting.advanceTime(SOON);

        suspecting.takeSent(PreVote.class).stream()
                .filter(request -> request.to().equals(THREE))
                .forEach(other::receive);
        List<PreVoteReply> replies = other.takeSent(PreVoteReply.class);
        replies.forEach(suspecting::receive);
        suspecting.receive(refusal(ONE));

        assertThat(replies).singleElement().matches(reply -> !reply.granted());
        assertThat(suspecting.core().role()).isEqualTo(RaftRole.FOLLOWER);
        assertThat(suspecting.core().currentTerm()).isEqualTo(1);
    }

    @Test
    @DisplayName("a server that a majority rejected retries soon, because the others may notice the loss later")
    void retriesThePreVote() {
        TestServer server = followerOfADeadLeader(cluster());
        server.advanceTime(SOON);
        server.receive(refusal(ONE));
        server.receive(refusal(THREE));
        server.takeSent();

        server.advanceTime(SOON);

        assertThat(server.takeSent(PreVote.class)).hasSize(2);
    }

    @Test
    @DisplayName("a heartbeat from a leader that was reported gone cancels the early pre-vote")
    void aHeartbeatRestoresTheLeader() {
        TestServer server = followerOfADeadLeader(cluster());

        server.receive(new Heartbeat(1, ONE, TWO, 0, 2));
        server.takeSent();
        server.receive(new PreVote(1, THREE, TWO, at(2, 1)));
        server.advanceTime(ELECTION_TIMEOUT - 1);

        assertThat(server.takeSent()).containsExactly(new PreVoteReply(1, TWO, THREE, 1, /* granted= */ false));
    }

    @Test
    @DisplayName("a report that another follower is gone starts no pre-vote")
    void ignoresAReportAboutAFollower() {
        TestServer server = follower(cluster());

        server.handle(new Input.PeerGone(THREE));
        server.receive(new PreVote(1, THREE, TWO, at(2, 1)));
        server.advanceTime(ELECTION_TIMEOUT - 1);

        assertThat(server.takeSent()).containsExactly(new PreVoteReply(1, TWO, THREE, 1, /* granted= */ false));
    }

    @Test
    @DisplayName("a report that the leader of an earlier term is gone starts no pre-vote")
    void ignoresAReportAboutAnEarlierLeader() {
        TestServer server = followerOfADeadLeader(cluster());

        server.receive(new Heartbeat(2, THREE, TWO, 0, 1));
        server.takeSent();
        server.handle(new Input.PeerGone(ONE));
        server.receive(new PreVote(2, ONE, TWO, at(2, 1)));
        server.advanceTime(ELECTION_TIMEOUT - 1);

        assertThat(server.takeSent()).containsExactly(new PreVoteReply(2, TWO, ONE, 2, /* granted= */ false));
    }

    @Test
    @DisplayName("a server that learns of an election waits a normal election timeout for its outcome")
    void waitsForTheOutcomeOfAnElection() {
        TestServer server = follower(cluster());
        long deadline = server.core().nextDeadlineNanos();
        server.handle(new Input.PeerGone(ONE));

        server.receive(new RequestVote(2, THREE, TWO, at(1, 1))); // a candidate whose log is behind

        assertThat(server.core().currentTerm()).isEqualTo(2);
        assertThat(server.core().nextDeadlineNanos()).isEqualTo(deadline);
    }

    @Test
    @DisplayName("a learner whose leader is gone starts no election, and does not obstruct one")
    void aLearnerStartsNoElection() {
        TestServer learner = Setup.of(Setup.membership(Set.of(1L, 3L), Set.of(), Set.of(2L)))
                .log(1, 1)
                .server(2);
        learner.receive(new Heartbeat(1, ONE, TWO, 0, 1));
        learner.takeSent();

        learner.handle(new Input.PeerGone(ONE));
        learner.advanceTime(ELECTION_TIMEOUT - 1);
        learner.receive(new PreVote(1, THREE, TWO, at(2, 1)));

        assertThat(learner.takeSent()).containsExactly(new PreVoteReply(1, TWO, THREE, 1, /* granted= */ true));
        assertThat(learner.core().leader()).contains(ONE);
    }

    // --- leases ---

    @Test
    @DisplayName("a follower honours the leader's lease and refuses votes, even though the leader is gone")
    void honoursTheLeaseOfAGoneLeader() {
        TestServer server = followerOfADeadLeader(cluster().leases(ELECTION_TIMEOUT / 2));

        server.advanceTime(ELECTION_TIMEOUT - 1);
        server.receive(new PreVote(1, THREE, TWO, at(2, 1)));
        server.receive(new RequestVote(2, THREE, TWO, at(2, 1)));

        assertThat(server.takeSent()).containsExactly(new PreVoteReply(1, TWO, THREE, 1, /* granted= */ false));
        assertThat(server.core().currentTerm()).isEqualTo(1);
    }

    @Test
    @DisplayName("a follower starts its pre-vote as soon as the lease has expired")
    void preVotesAfterTheLease() {
        TestServer server = followerOfADeadLeader(cluster().leases(ELECTION_TIMEOUT / 2));

        server.advanceTime(ELECTION_TIMEOUT + SOON);

        assertThat(server.takeSent(PreVote.class)).hasSize(2);
    }

    // --- the server has just started ---

    @Test
    @DisplayName("a server that has just started soon starts a pre-vote")
    void preVotesAfterAStart() {
        TestServer server = cluster().withoutPreVote().server(2);

        server.handle(new Input.Started());
        server.advanceTime(SOON);

        assertThat(server.takeSent())
                .containsExactly(new PreVote(1, TWO, ONE, at(2, 1)), new PreVote(1, TWO, THREE, at(2, 1)));
        assertThat(server.core().currentTerm()).isEqualTo(1);
    }

    @Test
    @DisplayName(
            "with PreVote disabled, a started server repeats the pre-vote until its normal timeout starts an election")
    void campaignsAtItsNormalTimeout() {
        TestServer server = cluster().withoutPreVote().server(2);
        long deadline = server.core().nextDeadlineNanos();
        server.handle(new Input.Started());

        int preVoteRounds = 0;
        while (server.core().currentTerm() == 1) {
            server.advanceToDeadline();
            preVoteRounds += server.takeSent(PreVote.class).size() / 2;
        }

        assertThat(server.nowNanos()).isEqualTo(deadline);
        assertThat(preVoteRounds).isBetween(4, 32);
    }

    @Test
    @DisplayName("with leases enabled, a started server first waits for any earlier lease to expire")
    void waitsForLeasesAfterItsStart() {
        TestServer server = cluster().leases(ELECTION_TIMEOUT / 2).server(2);

        server.handle(new Input.Started());
        server.advanceTime(ELECTION_TIMEOUT - 1);
        server.receive(new PreVote(1, THREE, TWO, at(2, 1)));
        List<PreVoteReply> repliesDuringTheLease = server.takeSent(PreVoteReply.class);
        server.advanceTime(SOON);

        assertThat(repliesDuringTheLease).containsExactly(new PreVoteReply(1, TWO, THREE, 1, /* granted= */ false));
        assertThat(server.takeSent(PreVote.class)).hasSize(2);
    }

    @Test
    @DisplayName("a learner that has just started sends no pre-vote")
    void learnersSendNoPreVote() {
        TestServer learner =
                Setup.of(Setup.membership(Set.of(1L, 3L), Set.of(), Set.of(2L))).server(2);

        learner.handle(new Input.Started());
        learner.advanceTime(4 * ELECTION_TIMEOUT);

        assertThat(learner.takeSent()).isEmpty();
    }

    // --- the votes were split ---

    /** Server 2, after both other servers have refused to vote for it in term 2. */
    private static TestServer defeated(Setup setup) {
        TestServer server = setup.server(2);
        server.handle(new Input.Started());
        server.advanceTime(SOON);
        server.receive(new PreVoteReply(1, THREE, TWO, 1, /* granted= */ true));
        server.sync();
        refuseVotes(server);
        return server;
    }

    private static void refuseVotes(TestServer server) {
        long term = server.core().currentTerm();
        server.receive(new RequestVoteReply(term, ONE, TWO, /* granted= */ false));
        server.receive(new RequestVoteReply(term, THREE, TWO, /* granted= */ false));
        server.takeSent();
    }

    @Test
    @DisplayName("a candidate that a majority rejected soon starts a pre-vote, without raising its term")
    void preVotesAfterADefeat() {
        TestServer server = defeated(cluster());

        server.advanceTime(SOON);

        assertThat(server.takeSent(PreVote.class)).hasSize(2);
        assertThat(server.core().currentTerm()).isEqualTo(2);
    }

    /** Server 2, which asks for votes in term 2, because the leader is gone and server 3 granted its pre-vote. */
    private static TestServer candidateAfterADeadLeader() {
        TestServer server = followerOfADeadLeader(cluster());
        server.advanceTime(SOON);
        server.receive(new PreVoteReply(1, THREE, TWO, 1, /* granted= */ true));
        server.sync();
        server.takeSent();
        return server;
    }

    @Test
    @DisplayName("a vote counts as split once all servers but the lost leader have rejected the candidate")
    void detectsASplitVoteWithoutTheLostLeader() {
        TestServer server = candidateAfterADeadLeader();

        server.receive(new RequestVoteReply(2, THREE, TWO, /* granted= */ false));
        server.advanceTime(SOON);

        assertThat(server.takeSent(PreVote.class)).hasSize(2);
        assertThat(server.core().currentTerm()).isEqualTo(2);
    }

    @Test
    @DisplayName("the vote of a leader that was wrongly presumed gone counts like any other")
    void countsTheVoteOfALeaderPresumedGone() {
        TestServer server = candidateAfterADeadLeader();

        server.receive(new RequestVoteReply(2, ONE, TWO, /* granted= */ true));

        assertThat(server.core().role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    @DisplayName("a defeated candidate stops its pre-votes when it hears from the winner")
    void followsTheWinner() {
        TestServer server = defeated(cluster());

        server.receive(new Heartbeat(2, THREE, TWO, 0, 1));
        server.takeSent();
        server.advanceTime(ELECTION_TIMEOUT - 1);

        assertThat(server.takeSent()).isEmpty();
    }

    @Test
    @DisplayName("a candidate backs off after each defeat, up to an election timeout, so that split votes end")
    void pausesLongerAfterEachDefeat() {
        TestServer server = defeated(cluster());

        long pause = 0;
        for (int defeats = 1; defeats <= 5; defeats++) {
            pause = server.core().nextDeadlineNanos() - server.nowNanos();
            server.advanceToDeadline();
            server.receive(new PreVoteReply(
                    server.core().currentTerm(), THREE, TWO, server.core().currentTerm(), /* granted= */ true));
            server.sync();
            refuseVotes(server);
        }

        assertThat(server.core().currentTerm()).isEqualTo(7);
        assertThat(pause).isGreaterThanOrEqualTo(ELECTION_TIMEOUT);
    }
}
