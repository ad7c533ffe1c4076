package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ELECTION_TIMEOUT;
import static io.balsa.raft.internal.core.Setup.ONE;
import static io.balsa.raft.internal.core.Setup.THREE;
import static io.balsa.raft.internal.core.Setup.TWO;
import static io.balsa.raft.internal.core.Setup.append;
import static io.balsa.raft.internal.core.Setup.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestDisk;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.storage.LogPosition;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Leader election, without PreVote, which has a section of its own. */
@DisplayName("Section3_4_ElectionTest: Section 3.4: in an election")
class Section3_4_ElectionTest {

    private static RequestVoteReply vote(long term, NodeId from, NodeId to) {
        return new RequestVoteReply(term, from, to, /* granted= */ true);
    }

    @Test
    @DisplayName("a follower that times out increments its term, votes for itself and requests votes from all others")
    void beginsAnElection() {
        TestServer server = Setup.cluster(3).log(1, 2).withoutPreVote().server(2);

        server.advanceToDeadline();
        server.sync();

        assertThat(server.core().role()).isEqualTo(RaftRole.CANDIDATE);
        assertThat(server.durable().hardState().votedFor()).contains(TWO);
        assertThat(server.takeSent())
                .containsExactly(new RequestVote(3, TWO, ONE, at(2, 2)), new RequestVote(3, TWO, THREE, at(2, 2)));
    }

    @Test
    @DisplayName("timeouts are chosen randomly from a fixed interval")
    void drawsTimeouts() {
        Set<Long> timeouts = new TreeSet<>();

        for (int seed = 0; seed < 200; seed++) {
            timeouts.add(new RaftCore(
                            TWO,
                            Setup.cluster(3).settings(),
                            new TestDisk(LogPosition.ZERO)
                                    .stored(
                                            TWO,
                                            Setup.cluster(3).server(2).core().membership()),
                            new Random(seed),
                            0)
                    .nextDeadlineNanos());
        }

        assertThat(timeouts).hasSizeGreaterThan(190);
        assertThat(timeouts).allMatch(timeout -> timeout >= ELECTION_TIMEOUT && timeout < 2 * ELECTION_TIMEOUT);
    }

    @Test
    @DisplayName("a server remains a follower as long as it receives heartbeats")
    void heartbeatsPreventAnElection() {
        TestServer server = Setup.cluster(3).server(2);

        for (int i = 0; i < 50; i++) {
            server.advanceTime(ELECTION_TIMEOUT - 1);
            server.receive(new Heartbeat(1, ONE, TWO, 0, i));
        }

        assertThat(server.takeSent(PreVote.class)).isEmpty();
    }

    @Test
    @DisplayName("a rejected AppendEntries also resets the election timer")
    void refusedEntriesPreventAnElection() {
        TestServer server = Setup.cluster(3).server(2);

        for (int i = 0; i < 50; i++) {
            server.advanceTime(ELECTION_TIMEOUT - 1);
            server.receive(append(1, at(9 + i, 1), 0));
        }

        assertThat(server.takeSent(PreVote.class)).isEmpty();
    }

    @Test
    @DisplayName("granting a vote resets the election timer")
    void grantingAVoteResetsTheTimer() {
        TestServer server = Setup.cluster(3).server(2);

        server.advanceTime(ELECTION_TIMEOUT - 1);
        server.receive(new RequestVote(2, ONE, TWO, LogPosition.ZERO));

        assertThat(server.core().nextDeadlineNanos() - server.nowNanos()).isGreaterThanOrEqualTo(ELECTION_TIMEOUT);
    }

    @Test
    @DisplayName("refusing a vote does not reset the election timer")
    void refusingAVoteKeepsTheTimer() {
        TestServer server = Setup.cluster(3).log(1).server(2);
        long deadline = server.core().nextDeadlineNanos();

        server.advanceTime(ELECTION_TIMEOUT - 1);
        server.receive(new RequestVote(2, ONE, TWO, LogPosition.ZERO));

        assertThat(server.core().nextDeadlineNanos()).isEqualTo(deadline);
    }

    @Test
    @DisplayName("a candidate wins with votes of a majority of all servers")
    void winsWithAMajority() {
        TestServer server = Setup.cluster(5).candidate(2);

        server.receive(vote(2, ONE, TWO));
        RaftRole withTwoVotes = server.core().role();
        server.receive(vote(2, THREE, TWO));

        assertThat(withTwoVotes).isEqualTo(RaftRole.CANDIDATE);
        assertThat(server.core().role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    @DisplayName("a vote that is repeated counts once")
    void countsEachVoterOnce() {
        TestServer server = Setup.cluster(5).candidate(2);

        server.receive(vote(2, ONE, TWO));
        server.receive(vote(2, ONE, TWO));
        server.receive(vote(2, ONE, TWO));

        assertThat(server.core().role()).isEqualTo(RaftRole.CANDIDATE);
    }

    @Test
    @DisplayName("a vote of an earlier term does not count")
    void dropsAnOldVote() {
        TestServer server = Setup.cluster(3).withoutPreVote().candidate(2);
        server.advanceToDeadline();
        server.sync();

        server.receive(vote(2, ONE, TWO));

        assertThat(server.core().role()).isEqualTo(RaftRole.CANDIDATE);
        assertThat(server.core().currentTerm()).isEqualTo(3);
    }

    @Test
    @DisplayName("a granted pre-vote does not count as a vote")
    void aPreVoteDoesNotCountAsAVote() {
        TestServer server = Setup.cluster(3).candidate(2);

        server.receive(new PreVoteReply(2, ONE, TWO, 2, /* granted= */ true));

        assertThat(server.core().role()).isEqualTo(RaftRole.CANDIDATE);
    }

    @Test
    @DisplayName("a vote of a learner or of a non-member does not count")
    void countsOnlyVoters() {
        TestServer server = Setup.of(Setup.membership(Set.of(1L, 2L, 3L), Set.of(), Set.of(4L)))
                .candidate(2);

        server.receive(vote(2, NodeId.of(4), TWO));
        server.receive(vote(2, NodeId.of(5), TWO));

        assertThat(server.core().role()).isEqualTo(RaftRole.CANDIDATE);
    }

    @Test
    @DisplayName("a joint membership needs majorities of both configurations")
    void needsBothMajorities() {
        TestServer server = Setup.of(Setup.membership(Set.of(1L, 2L, 3L), Set.of(3L, 4L, 5L), Set.of()))
                .candidate(3);

        server.receive(vote(2, ONE, THREE));
        server.receive(vote(2, TWO, THREE));
        RaftRole withOneMajority = server.core().role();
        server.receive(vote(2, NodeId.of(5), THREE));

        assertThat(withOneMajority).isEqualTo(RaftRole.CANDIDATE);
        assertThat(server.core().role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    @DisplayName("each server votes for at most one candidate in a term, first come first served")
    void votesOnce() {
        TestServer server = Setup.cluster(3).server(2);

        server.receive(new RequestVote(2, ONE, TWO, LogPosition.ZERO));
        server.receive(new RequestVote(2, THREE, TWO, LogPosition.ZERO));
        server.sync();

        assertThat(server.takeSent())
                .containsExactly(
                        new RequestVoteReply(2, TWO, ONE, /* granted= */ true),
                        new RequestVoteReply(2, TWO, THREE, /* granted= */ false));
    }

    @Test
    @DisplayName("a candidate that repeats its request gets the vote again")
    void repeatsItsVote() {
        TestServer server = Setup.cluster(3).server(2);

        server.receive(new RequestVote(2, ONE, TWO, LogPosition.ZERO));
        server.receive(new RequestVote(2, ONE, TWO, LogPosition.ZERO));
        server.sync();

        assertThat(server.takeSent(RequestVoteReply.class)).hasSize(2).allMatch(RequestVoteReply::granted);
    }

    @Test
    @DisplayName("a candidate that hears from a leader of its own term follows it")
    void candidateFollowsALeaderOfItsTerm() {
        TestServer server = Setup.cluster(3).candidate(2);

        server.receive(append(2, at(0, 0), 0));

        assertThat(server.core().role()).isEqualTo(RaftRole.FOLLOWER);
        assertThat(server.core().leader()).contains(ONE);
        assertThat(server.core().votedFor()).contains(TWO);
    }

    @Test
    @DisplayName("a candidate ignores a leader of an earlier term")
    void candidateIgnoresALeaderOfAnEarlierTerm() {
        TestServer server = Setup.cluster(3).candidate(2);

        server.receive(append(1, at(0, 0), 0));

        assertThat(server.core().role()).isEqualTo(RaftRole.CANDIDATE);
    }

    @Test
    @DisplayName("a candidate times out when votes are split, and starts another election")
    void triesAgain() {
        TestServer server = Setup.cluster(3).withoutPreVote().candidate(2);

        server.advanceToDeadline();
        server.sync();

        assertThat(server.core().currentTerm()).isEqualTo(3);
        assertThat(server.takeSent(RequestVote.class))
                .extracting(RequestVote::term)
                .contains(3L);
    }

    @Test
    @DisplayName("a candidate resets its timer only for a rival with a more up-to-date log")
    void defersToAMoreUpToDateCandidate() {
        TestServer server = Setup.cluster(3).log(1).withoutPreVote().candidate(2);
        long deadline = server.core().nextDeadlineNanos();

        server.advanceTime(ELECTION_TIMEOUT - 1);
        server.receive(new RequestVote(2, ONE, TWO, at(1, 1)));
        long deadlineAfterEqualLog = server.core().nextDeadlineNanos();
        server.receive(new RequestVote(2, ONE, TWO, at(2, 1)));

        assertThat(deadlineAfterEqualLog).isEqualTo(deadline);
        assertThat(server.core().nextDeadlineNanos() - server.nowNanos()).isGreaterThanOrEqualTo(ELECTION_TIMEOUT);
        assertThat(server.core().role()).isEqualTo(RaftRole.CANDIDATE);
    }

    @Test
    @DisplayName("a candidate that a majority has refused becomes a follower")
    void losesAnElection() {
        TestServer server = Setup.cluster(3).candidate(2);

        server.receive(new RequestVoteReply(2, ONE, TWO, /* granted= */ false));
        RaftRole withOneRefusal = server.core().role();
        server.receive(new RequestVoteReply(2, THREE, TWO, /* granted= */ false));

        assertThat(withOneRefusal).isEqualTo(RaftRole.CANDIDATE);
        assertThat(server.core().role()).isEqualTo(RaftRole.FOLLOWER);
    }

    @Test
    @DisplayName("a granted vote counts even after a rejection from the same voter, since requests can be duplicated")
    void aGrantOverridesARefusal() {
        TestServer server = Setup.cluster(3).candidate(2);

        server.receive(new RequestVoteReply(2, ONE, TWO, /* granted= */ false));
        server.receive(vote(2, ONE, TWO));

        assertThat(server.core().role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    @DisplayName("rejecting a request from an earlier term does not count as a rejection in the current term")
    void aReplyToAStaleRequestIsNotARejection() {
        TestServer voter = Setup.cluster(3).currentTerm(2).server(1);
        voter.receive(new RequestVote(1, TWO, ONE, LogPosition.ZERO));
        voter.sync();
        List<Message> late = voter.takeSent();
        TestServer candidate = Setup.cluster(3).candidate(2);

        late.forEach(candidate::receive);
        candidate.receive(new RequestVoteReply(2, THREE, TWO, /* granted= */ false));

        assertThat(late)
                .singleElement()
                .satisfies(reply ->
                        assertThat(reply.term()).isEqualTo(candidate.core().currentTerm()));
        assertThat(candidate.core().role()).isEqualTo(RaftRole.CANDIDATE);
    }

    @Test
    @DisplayName("the winner sends heartbeats to all others at once")
    void theWinnerSendsHeartbeatsAtOnce() {
        TestServer server = Setup.cluster(3).candidate(2);
        server.takeSent();

        server.receive(vote(2, ONE, TWO));

        assertThat(server.takeSent(Heartbeat.class)).extracting(Heartbeat::to).containsExactly(ONE, THREE);
    }

    @Test
    @DisplayName("a leader sends heartbeats to all others in every heartbeat interval")
    void sendsPeriodicHeartbeats() {
        TestServer leader = Setup.cluster(3).leader(1);

        leader.advanceTime(Setup.HEARTBEAT);

        assertThat(leader.takeSent(Heartbeat.class)).extracting(Heartbeat::to).containsExactly(TWO, THREE);
    }

    @Test
    @DisplayName("a learner never campaigns")
    void learnersDoNotCampaign() {
        TestServer learner =
                Setup.of(Setup.membership(Set.of(1L), Set.of(), Set.of(2L))).server(2);

        learner.advanceTime(10 * ELECTION_TIMEOUT);

        assertThat(learner.core().role()).isEqualTo(RaftRole.LEARNER);
        assertThat(learner.takeSent()).isEmpty();
    }

    @Test
    @DisplayName("a single server elects itself without waiting, and commits alone")
    void leadsAlone() {
        TestServer server = Setup.cluster(1).log(1).server(1);

        server.advanceToDeadline();
        server.sync();
        server.handle(new Input.Proposed(1, List.of(new byte[] {1})));
        server.sync();

        assertThat(server.nowNanos()).isZero();
        assertThat(server.core().commitIndex()).isEqualTo(3);
    }
}
