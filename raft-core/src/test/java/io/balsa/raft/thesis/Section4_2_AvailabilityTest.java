package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ELECTION_TIMEOUT;
import static io.balsa.raft.internal.core.Setup.ONE;
import static io.balsa.raft.internal.core.Setup.THREE;
import static io.balsa.raft.internal.core.Setup.TWO;
import static io.balsa.raft.internal.core.Setup.acknowledge;
import static io.balsa.raft.internal.core.Setup.append;
import static io.balsa.raft.internal.core.Setup.run;
import static io.balsa.raft.thesis.Actions.begin;
import static io.balsa.raft.thesis.Actions.change;
import static io.balsa.raft.thesis.Actions.coreEvents;
import static io.balsa.raft.thesis.Actions.id;
import static io.balsa.raft.thesis.Actions.leaderWithLearner;
import static io.balsa.raft.thesis.Actions.learners;
import static io.balsa.raft.thesis.Actions.member;
import static io.balsa.raft.thesis.Actions.membershipEntry;
import static io.balsa.raft.thesis.Actions.ofVoters;
import static io.balsa.raft.thesis.Actions.replyToHeartbeat;
import static io.balsa.raft.thesis.Actions.syncAndAcknowledge;
import static io.balsa.raft.thesis.Actions.voters;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.ReadRequest;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Section 4.2: availability while servers are added and removed. */
@DisplayName("Section4_2_AvailabilityTest: Section 4.2: a change of one server")
class Section4_2_AvailabilityTest {

    // --- 4.2.1 ---

    @Test
    @DisplayName("lets a new server catch up before it votes")
    void newServersCatchUpFirst() {
        TestServer leader = leaderWithLearner();

        change(leader, begin().addVoter(member(5)));
        syncAndAcknowledge(leader, 2, 3);
        assertThat(voters(leader)).containsExactly(1L, 2L, 3L);
        assertThat(learners(leader)).containsExactly(4L, 5L);
        replyToHeartbeat(leader, 5, /* round= */ 1, /* storeId= */ 0);
        acknowledge(leader, 5, leader.core().lastIndex());

        assertThat(voters(leader)).containsExactly(1L, 2L, 3L, 5L);
    }

    @Test
    @DisplayName(
            "promotes a server whose last catch-up round took less than an election timeout, even if it still lags")
    void promotesAfterAShortRound() {
        TestServer leader = leaderWithLearner();
        change(leader, begin().addVoter(member(5)));
        syncAndAcknowledge(leader, 2, 3);
        long roundEndIndex = leader.core().lastIndex();
        Setup.propose(leader, "x");
        leader.sync();

        acknowledge(leader, 5, roundEndIndex);
        assertThat(voters(leader)).as("the first round was short").contains(5L);
    }

    @Test
    @DisplayName("does not promote a server whose last catch-up round took longer than an election timeout")
    void doesNotPromoteAfterALongRound() {
        TestServer leader = leaderWithLearner();
        change(leader, begin().addVoter(member(5)));
        syncAndAcknowledge(leader, 2, 3);
        long roundEndIndex = leader.core().lastIndex();
        Setup.propose(leader, "x");
        leader.sync();
        for (int i = 0; i < 4; i++) {
            leader.advanceTime(ELECTION_TIMEOUT / 2);
            replyToHeartbeat(leader, 2, /* round= */ 1, /* storeId= */ 0);
        }

        acknowledge(leader, 5, roundEndIndex);

        assertThat(voters(leader)).doesNotContain(5L);
    }

    // --- 4.2.2 ---

    @Test
    @DisplayName("lets a removed leader lead, without counting itself, until the change is committed")
    void aLeavingLeaderDoesNotCountItself() {
        TestServer leader = leaderWithLearner();
        change(leader, begin().remove(id(1)));
        leader.sync();
        long index = leader.core().lastIndex();

        acknowledge(leader, 2, index);
        assertThat(leader.core().commitIndex()).isLessThan(index);
        assertThat(leader.core().role()).isEqualTo(RaftRole.LEADER);
        acknowledge(leader, 3, index);

        assertThat(leader.core().commitIndex()).isEqualTo(index);
        assertThat(leader.core().role()).isEqualTo(RaftRole.LEARNER);
    }

    @Test
    @DisplayName("makes a removed leader announce the commit, and send TimeoutNow to a follower")
    void aRemovedLeaderTransfersLeadership() {
        TestServer leader = leaderWithLearner();
        change(leader, begin().remove(id(1)));
        leader.takeSent();
        leader.takeCoreEvents();

        syncAndAcknowledge(leader, 2, 3);

        List<Message> sent = leader.takeSent();
        assertThat(sent).filteredOn(Heartbeat.class::isInstance).hasSize(3);
        assertThat(sent).filteredOn(TimeoutNow.class::isInstance).hasSize(1);
        assertThat(coreEvents(leader, CoreEvent.ChangeDone.class)).hasSize(1);
    }

    @Test
    @DisplayName("keeps a removed leader from campaigning afterwards")
    void aRemovedLeaderIsSilent() {
        TestServer leader = leaderWithLearner();
        change(leader, begin().remove(id(1)));
        syncAndAcknowledge(leader, 2, 3);
        leader.takeSent();

        leader.advanceDeadlines(10);

        assertThat(leader.takeSent()).isEmpty();
    }

    @Test
    @DisplayName("lets the removed server campaign until the change is committed")
    void campaignsUntilItsRemovalIsCommitted() {
        TestServer server = Setup.cluster(3).server(2);
        server.receive(append(1, LogPosition.ZERO, 0, membershipEntry(1, 1, ofVoters(1, 3))));
        server.sync();
        server.takeSent();

        server.advanceToDeadline();

        assertThat(server.takeSent(PreVote.class)).extracting(PreVote::to).containsExactly(ONE, THREE);
    }

    @Test
    @DisplayName("lets the demoted server campaign, even if it no longer knows that its promotion was committed")
    void aDemotedServerCampaignsAfterARestart() {
        TestServer server =
                Setup.of(Setup.membership(Set.of(1L), Set.of(), Set.of(2L))).server(2);
        Membership demoted = Setup.membership(Set.of(1L), Set.of(), Set.of(2L));
        server.receive(
                new AppendEntries(1, ONE, TWO, LogPosition.ZERO, List.of(membershipEntry(1, 1, ofVoters(1, 2))), 1));
        server.receive(append(1, new LogPosition(1, 1), 1, membershipEntry(2, 1, demoted)));
        server.sync();
        server.restartWithSeed(1);
        assertThat(server.core().commitIndex()).isZero();

        server.advanceToDeadline();

        assertThat(server.takeSent(PreVote.class)).extracting(PreVote::to).containsExactly(ONE);
    }

    @Test
    @DisplayName("can be completed by the removed server, which does not count itself")
    void isCompletedByTheRemovedServer() {
        TestServer server = Setup.cluster(3).server(2);
        server.receive(append(1, LogPosition.ZERO, 0, membershipEntry(1, 1, ofVoters(1, 3))));
        server.sync();
        server.advanceToDeadline();
        server.receive(new PreVoteReply(1, ONE, TWO, 1, /* granted= */ true));
        assertThat(server.core().role())
                .as("one of two voters; its own vote does not count")
                .isEqualTo(RaftRole.PRE_CANDIDATE);
        server.receive(new PreVoteReply(1, THREE, TWO, 1, /* granted= */ true));
        server.sync();
        server.receive(new RequestVoteReply(2, ONE, TWO, /* granted= */ true));
        server.receive(new RequestVoteReply(2, THREE, TWO, /* granted= */ true));
        assertThat(server.core().role()).isEqualTo(RaftRole.LEADER);

        syncAndAcknowledge(server, 1, 3);

        assertThat(server.core().commitIndex()).isEqualTo(2);
        assertThat(server.core().role()).isEqualTo(RaftRole.LEARNER);
    }

    // --- 4.2.3 ---

    @Test
    @DisplayName("is sent to the removed server before replication to it stops")
    void notifiesTheRemovedServer() {
        TestServer leader = leaderWithLearner();
        change(leader, begin().remove(id(3)));
        syncAndAcknowledge(leader, 2);
        leader.takeSent();

        leader.advanceTime(ELECTION_TIMEOUT / 2);
        assertThat(leader.takeSent(Heartbeat.class)).extracting(Heartbeat::to).contains(THREE);
        for (int i = 0; i < 6; i++) {
            replyToHeartbeat(leader, 2, /* round= */ 1, /* storeId= */ 0);
            leader.advanceTime(ELECTION_TIMEOUT / 2);
        }
        leader.takeSent();
        replyToHeartbeat(leader, 2, /* round= */ 1, /* storeId= */ 0);
        leader.advanceTime(ELECTION_TIMEOUT / 2);

        assertThat(leader.takeSent(Heartbeat.class)).extracting(Heartbeat::to).doesNotContain(THREE);
    }

    @Test
    @DisplayName("does not depose the leader, even if the removed server replies with a later term")
    void theRemovedServerDoesNotDeposeTheLeader() {
        TestServer leader = leaderWithLearner();
        long term = leader.core().currentTerm();
        change(leader, begin().remove(id(3)));
        syncAndAcknowledge(leader, 2);

        leader.receive(new HeartbeatReply(term + 3, THREE, ONE, HeartbeatReply.STALE_TERM));
        leader.receive(
                new AppendEntriesRejected(term + 3, THREE, ONE, AppendEntriesRejected.STALE_TERM, LogPosition.ZERO));
        leader.receive(new ReadRequest(term + 3, THREE, ONE, 1));

        assertThat(leader.core().role()).isEqualTo(RaftRole.LEADER);
        assertThat(leader.core().currentTerm()).isEqualTo(term);
    }

    @Test
    @DisplayName("deposes the leader on a later term from a member, or from a server whose removal is uncommitted")
    void aMemberWithALaterTermDeposesTheLeader() {
        TestServer leader = leaderWithLearner();
        long term = leader.core().currentTerm();
        change(leader, begin().remove(id(3)));

        leader.receive(new HeartbeatReply(term + 3, THREE, ONE, HeartbeatReply.STALE_TERM));
        assertThat(leader.core().currentTerm()).isEqualTo(term + 3);
        leader.receive(new HeartbeatReply(term + 4, id(2), ONE, HeartbeatReply.STALE_TERM));
        assertThat(leader.core().currentTerm()).isEqualTo(term + 4);
    }

    @Test
    @DisplayName("does not keep a server from following a leader outside its membership")
    void followsALeaderOutsideItsMembership() {
        TestServer server = Setup.cluster(3).server(2);

        server.receive(new Heartbeat(5, id(9), id(2), 0, 1));

        assertThat(server.core().leader()).contains(id(9));
    }

    @Test
    @DisplayName("is reported to a removed server that campaigns, which then stops campaigning")
    void aRemovedPreCandidateStopsCampaigning() {
        TestServer removed = Setup.cluster(3).server(3);
        removed.advanceToDeadline();
        removed.takeSent();

        removed.receive(new PreVoteReply(1, ONE, THREE, 1, /* granted= */ false, /* removedAt= */ 7));
        removed.advanceDeadlines(10);

        assertThat(removed.takeSent()).isEmpty();
    }

    @Test
    @DisplayName("is reported to a removed server in the reply to its RequestVote, if PreVote is off")
    void aRemovedCandidateStopsCampaigning() {
        TestServer voter = Setup.of(ofVoters(1, 2)).server(2);
        voter.receive(
                new AppendEntries(1, ONE, TWO, LogPosition.ZERO, List.of(membershipEntry(1, 1, ofVoters(1, 2))), 1));
        voter.sync();
        voter.takeSent();
        TestServer removed = Setup.cluster(3).withoutPreVote().candidate(3);

        voter.receive(new RequestVote(removed.core().currentTerm(), THREE, TWO, LogPosition.ZERO));
        List<RequestVoteReply> replies = voter.takeSent(RequestVoteReply.class);
        replies.forEach(reply -> removed.receive(new RequestVoteReply(
                reply.term(), TWO, THREE, /* granted= */ false, reply.storeId(), reply.removedAt())));
        removed.takeSent();
        removed.advanceDeadlines(10);

        assertThat(voter.core().currentTerm()).isEqualTo(1);
        assertThat(replies)
                .singleElement()
                .satisfies(reply -> assertThat(reply.removedAt()).isEqualTo(1));
        assertThat(removed.takeSent()).isEmpty();
    }

    @Test
    @DisplayName("is reported to a removed server that has the entry but no longer knows that it is committed")
    void aRestartedRemovedServerStopsCampaigning() {
        TestServer removed = Setup.cluster(3).server(3);
        removed.receive(
                new AppendEntries(1, ONE, THREE, LogPosition.ZERO, List.of(membershipEntry(1, 1, ofVoters(1, 2))), 1));
        removed.sync();
        removed.restartWithSeed(1);
        removed.advanceToDeadline();
        assertThat(removed.takeSent(PreVote.class)).isNotEmpty();

        removed.receive(new PreVoteReply(1, ONE, THREE, 1, /* granted= */ false, /* removedAt= */ 1));
        removed.advanceDeadlines(10);

        assertThat(removed.takeSent()).isEmpty();
    }

    @Test
    @DisplayName("is reported to a removed server with a conflicting log, even if that log also removes it")
    void aRemovedServerWithAConflictingLogStopsCampaigning() {
        TestServer removed = Setup.cluster(3).server(3);
        removed.receive(new AppendEntries(
                1,
                ONE,
                THREE,
                LogPosition.ZERO,
                List.of(run(1, 1, "x", "y"), membershipEntry(3, 1, ofVoters(1, 2))),
                0));
        removed.sync();
        removed.advanceToDeadline();
        removed.takeSent();

        removed.receive(new PreVoteReply(1, ONE, THREE, 1, /* granted= */ false, /* removedAt= */ 2));
        removed.advanceDeadlines(10);

        assertThat(removed.takeSent()).isEmpty();
    }

    @Test
    @DisplayName("does not stop the campaign of a server that was added again, and whose second removal is uncommitted")
    void ignoresAReportOfAnEarlierRemoval() {
        TestServer server = Setup.cluster(3).server(3);
        EntryRun removed = membershipEntry(1, 1, ofVoters(1, 2, 4));
        EntryRun added = membershipEntry(2, 1, ofVoters(1, 2, 3, 4));
        EntryRun removedAgain = membershipEntry(3, 1, ofVoters(1, 2, 4));
        server.receive(new AppendEntries(1, ONE, THREE, LogPosition.ZERO, List.of(removed, added, removedAgain), 2));
        server.sync();
        server.advanceToDeadline();
        server.takeSent();

        server.receive(new PreVoteReply(1, ONE, THREE, 1, /* granted= */ false, /* removedAt= */ 1));

        assertThat(server.core().role()).isEqualTo(RaftRole.PRE_CANDIDATE);
    }

    @Test
    @DisplayName("does not stop the campaign of a server that is a voter in a later membership")
    void aLaterMembershipOverridesAReportOfRemoval() {
        TestServer server = Setup.cluster(3).server(3);
        server.receive(new AppendEntries(
                1,
                ONE,
                THREE,
                LogPosition.ZERO,
                List.of(run(1, 1, "x"), membershipEntry(2, 1, ofVoters(1, 2, 3, 4))),
                0));
        server.sync();
        server.advanceToDeadline();
        server.takeSent();

        server.receive(new PreVoteReply(1, ONE, THREE, 1, /* granted= */ false, /* removedAt= */ 1));

        assertThat(server.core().role()).isEqualTo(RaftRole.PRE_CANDIDATE);
    }

    @Test
    @DisplayName("lets a server that was reported as removed campaign again once a leader contacts it")
    void campaignsAgainOnceContacted() {
        TestServer removed = Setup.cluster(3).server(3);
        removed.advanceToDeadline();
        removed.receive(new PreVoteReply(1, ONE, THREE, 1, /* granted= */ false, /* removedAt= */ 7));
        removed.receive(new Heartbeat(1, ONE, THREE, 0, 1));
        removed.takeSent();

        removed.advanceToDeadline();

        assertThat(removed.takeSent(PreVote.class)).isNotEmpty();
    }

    @Test
    @DisplayName("does not make a voter reject a non-member's pre-vote, because its membership may be outdated")
    void grantsAPreVoteToANonMember() {
        TestServer voter = Setup.cluster(2).server(2);

        voter.receive(new PreVote(1, THREE, TWO, LogPosition.ZERO));

        assertThat(voter.takeSent())
                .containsExactly(new PreVoteReply(1, TWO, THREE, 1, /* granted= */ true, /* removedAt= */ 0));
    }

    @Test
    @DisplayName("does not let a learner campaign, or count its vote")
    void learnersAreSilent() {
        TestServer learner =
                Setup.of(Setup.membership(Set.of(1L, 2L), Set.of(), Set.of(3L))).server(3);
        TestServer candidate = Setup.of(learner.core().membership()).candidate(1);
        candidate.takeSent();

        learner.advanceTime(5 * ELECTION_TIMEOUT);
        candidate.receive(new RequestVoteReply(2, THREE, ONE, /* granted= */ true));

        assertThat(learner.takeSent()).isEmpty();
        assertThat(learner.core().role()).isEqualTo(RaftRole.LEARNER);
        assertThat(candidate.core().role()).isEqualTo(RaftRole.CANDIDATE);
        assertThat(candidate.takeSent(RequestVote.class)).isEmpty();
    }
}
