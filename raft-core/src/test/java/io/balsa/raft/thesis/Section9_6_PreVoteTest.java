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
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.storage.LogPosition;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** PreVote, leader stickiness (section 4.2.3) and CheckQuorum (section 6.2). */
@DisplayName("Section9_6_PreVoteTest: Section 9.6, 4.2.3, 6.2")
class Section9_6_PreVoteTest {

    private static TestServer preCandidate() {
        TestServer server = Setup.cluster(3).log(1, 1).server(2);
        server.advanceToDeadline();
        return server;
    }

    private static TestServer followerOf(NodeId leader) {
        TestServer server = Setup.cluster(3).log(1, 1).server(2);
        server.receive(new Heartbeat(1, leader, TWO, 0, 1));
        server.takeSent();
        return server;
    }

    // --- 9.6 ---

    @Test
    @DisplayName("a server runs a pre-vote before it increments its term, and persists nothing for it")
    void preVotesBeforeIncrementingItsTerm() {
        TestServer server = preCandidate();

        assertThat(server.core().role()).isEqualTo(RaftRole.PRE_CANDIDATE);
        assertThat(server.core().currentTerm()).isEqualTo(1);
        assertThat(server.hasPendingWrites()).isFalse();
        assertThat(server.takeSent())
                .containsExactly(new PreVote(1, TWO, ONE, at(2, 1)), new PreVote(1, TWO, THREE, at(2, 1)));
    }

    @Test
    @DisplayName("a server increments its term when a majority would vote for it")
    void becomesACandidate() {
        TestServer server = preCandidate();

        server.receive(new PreVoteReply(1, ONE, TWO, 1, /* granted= */ true));

        assertThat(server.core().role()).isEqualTo(RaftRole.CANDIDATE);
        assertThat(server.core().currentTerm()).isEqualTo(2);
    }

    @Test
    @DisplayName("a server whose pre-vote a majority refuses becomes a follower again")
    void staysAFollower() {
        TestServer server = preCandidate();

        server.receive(new PreVoteReply(1, ONE, TWO, 1, /* granted= */ false));
        server.receive(new PreVoteReply(1, THREE, TWO, 1, /* granted= */ false));

        assertThat(server.core().role()).isEqualTo(RaftRole.FOLLOWER);
        assertThat(server.core().currentTerm()).isEqualTo(1);
    }

    @Test
    @DisplayName("a server repeats a pre-vote that gets no reply")
    void asksAgain() {
        TestServer server = preCandidate();
        server.takeSent();

        server.advanceToDeadline();

        assertThat(server.takeSent(PreVote.class)).hasSize(2);
        assertThat(server.core().currentTerm()).isEqualTo(1);
    }

    @Test
    @DisplayName("a reply to a pre-vote of an earlier term does not count")
    void ignoresAReplyOfAnEarlierTerm() {
        TestServer server = preCandidate();
        server.receive(new RequestVoteReply(5, ONE, TWO, /* granted= */ false));
        server.advanceToDeadline();

        server.receive(new PreVoteReply(1, ONE, TWO, 1, /* granted= */ true));

        assertThat(server.core().currentTerm()).isEqualTo(5);
        assertThat(server.core().role()).isEqualTo(RaftRole.PRE_CANDIDATE);
    }

    @ParameterizedTest(name = "term {0}, last {1}/{2}: {3}")
    @DisplayName("a server grants a pre-vote if the candidate's log is up-to-date and its term is not stale")
    @CsvSource({"3, 2, 2, true", "4, 2, 2, true", "2, 2, 2, false", "3, 1, 2, false", "9, 9, 1, false"})
    void grantsAPreVoteByTermAndLog(long term, long index, long lastTerm, boolean granted) {
        TestServer voter = Setup.cluster(3).log(1, 2).currentTerm(3).server(2);

        voter.receive(new PreVote(term, ONE, TWO, at(index, lastTerm)));

        assertThat(voter.takeSent()).containsExactly(new PreVoteReply(3, TWO, ONE, term, granted));
    }

    @Test
    @DisplayName("a pre-vote does not change the receiver's term or vote")
    void keepsItsTermAndVote() {
        TestServer voter = Setup.cluster(3).currentTerm(3).server(2);

        voter.receive(new PreVote(9, ONE, TWO, LogPosition.ZERO));
        voter.receive(new PreVote(9, THREE, TWO, LogPosition.ZERO));

        assertThat(voter.takeSent(PreVoteReply.class)).allMatch(PreVoteReply::granted);
        assertThat(voter.core().currentTerm()).isEqualTo(3);
        assertThat(voter.core().votedFor()).isEmpty();
    }

    @Test
    @DisplayName("a server adopts the later term in a pre-vote rejection")
    void learnsALaterTerm() {
        TestServer server = preCandidate();

        server.receive(new PreVoteReply(6, ONE, TWO, 1, /* granted= */ false));

        assertThat(server.core().currentTerm()).isEqualTo(6);
        assertThat(server.core().role()).isEqualTo(RaftRole.FOLLOWER);
    }

    @Test
    @DisplayName("a follower with a live leader rejects a pre-vote")
    void refusesWhileItHearsALeader() {
        TestServer voter = followerOf(ONE);

        voter.advanceTime(ELECTION_TIMEOUT - 1);
        voter.receive(new PreVote(1, THREE, TWO, at(9, 1)));

        assertThat(voter.takeSent()).containsExactly(new PreVoteReply(1, TWO, THREE, 1, /* granted= */ false));
    }

    @Test
    @DisplayName("a server that has not heard from a leader for the minimum election timeout grants a pre-vote")
    void grantsWhenTheLeaderIsSilent() {
        TestServer voter = followerOf(ONE);

        voter.advanceTime(ELECTION_TIMEOUT);
        voter.takeSent();
        voter.receive(new PreVote(1, THREE, TWO, at(9, 1)));

        assertThat(voter.takeSent()).containsExactly(new PreVoteReply(1, TWO, THREE, 1, /* granted= */ true));
    }

    @Test
    @DisplayName("a leader rejects a pre-vote")
    void aLeaderRefuses() {
        TestServer leader = Setup.cluster(3).leader(1);

        leader.receive(new PreVote(8, THREE, ONE, at(9, 8)));

        assertThat(leader.takeSent(PreVoteReply.class)).noneMatch(PreVoteReply::granted);
        assertThat(leader.core().role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    @DisplayName("a server abandons its pre-vote when it hears from its leader again")
    void returnsToItsLeader() {
        TestServer server = preCandidate();

        server.receive(append(1, at(2, 1), 0));

        assertThat(server.core().role()).isEqualTo(RaftRole.FOLLOWER);
        assertThat(server.core().leader()).contains(ONE);
    }

    // --- 4.2.3 ---

    @Test
    @DisplayName("a follower with a live leader does not update its term or grant its vote to a candidate")
    void ignoresADisruptiveCandidate() {
        TestServer voter = followerOf(ONE);

        voter.receive(new RequestVote(7, THREE, TWO, at(9, 6)));

        assertThat(voter.core().currentTerm()).isEqualTo(1);
        assertThat(voter.takeSent()).isEmpty();
    }

    @Test
    @DisplayName("a server that has not heard from a leader for an election timeout handles RequestVote")
    void votesOnceTheLeaderIsSilent() {
        TestServer voter = followerOf(ONE);

        voter.advanceTime(ELECTION_TIMEOUT);
        voter.receive(new RequestVote(7, THREE, TWO, at(9, 6)));
        voter.sync();

        assertThat(voter.takeSent(RequestVoteReply.class))
                .containsExactly(new RequestVoteReply(7, TWO, THREE, /* granted= */ true));
    }

    @Test
    @DisplayName("a leader is not deposed by RequestVote")
    void aLeaderIgnoresCandidates() {
        TestServer leader = Setup.cluster(3).leader(1);

        leader.receive(new RequestVote(7, THREE, ONE, at(9, 6)));

        assertThat(leader.core().role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    @DisplayName("a candidate has no live leader, so it votes for a rival in a later term")
    void aCandidateVotesInALaterTerm() {
        TestServer candidate = Setup.cluster(3).candidate(2);

        candidate.receive(new RequestVote(7, THREE, TWO, at(9, 6)));

        assertThat(candidate.core().currentTerm()).isEqualTo(7);
        assertThat(candidate.core().votedFor()).contains(THREE);
    }

    // --- 6.2 ---

    @Test
    @DisplayName("a leader steps down after an election timeout without replies from a majority")
    void aLeaderWithoutRepliesStepsDown() {
        TestServer leader = Setup.cluster(3).leader(1);

        leader.advanceTime(ELECTION_TIMEOUT);

        assertThat(leader.core().role()).isEqualTo(RaftRole.FOLLOWER);
        assertThat(leader.core().currentTerm()).isEqualTo(2);
    }

    @Test
    @DisplayName("a leader keeps leading while a majority replies")
    void aLeaderNeedsOnlyAMajority() {
        TestServer leader = Setup.cluster(3).leader(1);

        for (int i = 0; i < 20; i++) {
            leader.advanceTime(ELECTION_TIMEOUT - 1);
            leader.receive(new HeartbeatReply(2, TWO, ONE, 1));
        }

        assertThat(leader.core().role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    @DisplayName("a leader's next deadline is its quorum check, unless a heartbeat is due first")
    void setsItsDeadline() {
        TestServer leader = Setup.cluster(3).leader(1);

        for (int i = 0; i < 20 && leader.core().role() == RaftRole.LEADER; i++) {
            leader.advanceToDeadline();
        }

        assertThat(leader.core().role()).isEqualTo(RaftRole.FOLLOWER);
        assertThat(leader.nowNanos()).isLessThanOrEqualTo(3 * ELECTION_TIMEOUT);
    }

    @Test
    @DisplayName("a leader without CheckQuorum keeps leading without replies")
    void staysWithoutCheckQuorum() {
        TestServer leader = Setup.cluster(3).withoutCheckQuorum().leader(1);

        leader.advanceTime(50 * ELECTION_TIMEOUT);

        assertThat(leader.core().role()).isEqualTo(RaftRole.LEADER);
    }
}
