package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ELECTION_TIMEOUT;
import static io.balsa.raft.internal.core.Setup.HEARTBEAT;
import static io.balsa.raft.internal.core.Setup.ONE;
import static io.balsa.raft.internal.core.Setup.THREE;
import static io.balsa.raft.internal.core.Setup.TWO;
import static io.balsa.raft.internal.core.Setup.acknowledge;
import static io.balsa.raft.internal.core.Setup.append;
import static io.balsa.raft.internal.core.Setup.propose;
import static io.balsa.raft.internal.core.Setup.run;
import static io.balsa.raft.thesis.Actions.confirmLatestRound;
import static io.balsa.raft.thesis.Actions.coreEvents;
import static io.balsa.raft.thesis.Actions.member;
import static io.balsa.raft.thesis.Actions.refusal;
import static io.balsa.raft.thesis.Actions.replyToHeartbeat;
import static io.balsa.raft.thesis.Actions.transfer;
import static io.balsa.raft.thesis.Actions.transferToAnyVoter;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.storage.LogPosition;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Section 3.10: leadership transfer. */
@DisplayName("Section3_10_TransferTest: Section 3.10: leadership transfer")
class Section3_10_TransferTest {

    private static TestServer leader() {
        return Setup.cluster(3).log(1, 1).leader(1);
    }

    private static TestServer follower() {
        TestServer follower = Setup.cluster(3).server(2);
        follower.receive(append(1, LogPosition.ZERO, 0, run(1, 1, "x")));
        follower.sync();
        follower.takeSent();
        return follower;
    }

    private static List<TimeoutNow> timeoutNowSent(TestServer leader) {
        return leader.takeSent(TimeoutNow.class);
    }

    // --- the leader ---

    @Test
    @DisplayName("the leader sends TimeoutNow to an up-to-date target as soon as it replies")
    void sendsTimeoutNowAtOnce() {
        TestServer leader = leader();

        transfer(leader, 2);
        confirmLatestRound(leader, 2);

        assertThat(timeoutNowSent(leader)).containsExactly(new TimeoutNow(2, ONE, TWO));
    }

    @Test
    @DisplayName("the leader brings the target up to date first")
    void catchesTheTargetUp() {
        TestServer leader = leader();
        propose(leader, "x");

        transfer(leader, 2);
        confirmLatestRound(leader, 2);
        assertThat(timeoutNowSent(leader)).isEmpty();
        acknowledge(leader, 2, leader.core().lastIndex());

        assertThat(timeoutNowSent(leader)).hasSize(1);
    }

    @Test
    @DisplayName("the leader refuses proposals once the target has replied")
    void refusesProposalsOnceTheTargetReplies() {
        TestServer leader = leader();
        long last = leader.core().lastIndex();
        transfer(leader, 2);
        confirmLatestRound(leader, 2);
        leader.takeCoreEvents();

        propose(leader, "x");

        assertThat(leader.core().lastIndex()).isEqualTo(last);
        assertThat(coreEvents(leader, CoreEvent.ProposalsRefused.class))
                .extracting(CoreEvent.ProposalsRefused::reason)
                .containsExactly(CoreEvent.Refusal.TRANSFER_IN_PROGRESS);
    }

    @Test
    @DisplayName("the leader repeats TimeoutNow with each heartbeat, because a message may be lost")
    void repeatsTimeoutNow() {
        TestServer leader = leader();
        transfer(leader, 2);
        confirmLatestRound(leader, 2);
        leader.takeSent();

        leader.advanceTime(HEARTBEAT);

        assertThat(timeoutNowSent(leader)).hasSize(1);
    }

    @Test
    @DisplayName("the leader abandons the transfer after an election timeout")
    void givesUp() {
        TestServer leader = leader();
        transfer(leader, 2);
        confirmLatestRound(leader, 2);
        leader.advanceTime(ELECTION_TIMEOUT / 2);
        replyToHeartbeat(leader, 3, /* round= */ 1, /* storeId= */ 0);
        leader.advanceTime(ELECTION_TIMEOUT / 2);
        assertThat(refusal(leader)).contains(ChangeRefusal.TRANSFER_TIMED_OUT);
        leader.takeSent();

        leader.advanceTime(HEARTBEAT);

        assertThat(timeoutNowSent(leader)).isEmpty();
        assertThat(leader.core().role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    @DisplayName("the leader's next deadline is the transfer's timeout")
    void setsItsDeadline() {
        TestServer leader = leader();
        long due = leader.nowNanos() + ELECTION_TIMEOUT;
        transfer(leader, 2);
        confirmLatestRound(leader, 2);

        for (int i = 0; i < 20 && leader.core().role() == RaftRole.LEADER; i++) {
            replyToHeartbeat(leader, 3, /* round= */ 1, /* storeId= */ 0);
            leader.advanceToDeadline();
            if (refusal(leader).isPresent()) {
                assertThat(leader.nowNanos()).isEqualTo(due);
                return;
            }
        }

        throw new AssertionError("the transfer never timed out");
    }

    @Test
    @DisplayName("a transfer succeeds once any other server is known to lead")
    void succeedsOnceAnotherServerLeads() {
        TestServer leader = leader();
        transfer(leader, 2);
        confirmLatestRound(leader, 2);
        leader.receive(new RequestVote(3, TWO, ONE, new LogPosition(3, 2), RequestVote.Cause.TRANSFER));
        assertThat(coreEvents(leader, CoreEvent.TransferDone.class)).isEmpty();

        leader.receive(new Heartbeat(4, THREE, ONE, 0, 1));

        assertThat(coreEvents(leader, CoreEvent.TransferDone.class))
                .containsExactly(new CoreEvent.TransferDone(Actions.REQUEST, THREE));
    }

    @Test
    @DisplayName("a transfer fails if no leader is known two election timeouts after the leader stepped down")
    void failsIfNoLeaderEmerges() {
        TestServer leader = leader();
        transfer(leader, 2);
        confirmLatestRound(leader, 2);
        leader.receive(new RequestVote(3, TWO, ONE, new LogPosition(3, 2), RequestVote.Cause.TRANSFER));
        leader.takeCoreEvents();

        leader.advanceTime(2 * ELECTION_TIMEOUT);

        assertThat(refusal(leader)).contains(ChangeRefusal.TRANSFER_TIMED_OUT);
    }

    @Test
    @DisplayName("without a target, the leader picks the voter with the highest priority, and then the longest log")
    void choosesByPriorityThenByLog() {
        Membership membership = Membership.ofVoters(List.of(
                member(1),
                member(2).withPriority(1),
                member(3).withPriority(2),
                member(4).withPriority(2)));
        TestServer leader = Setup.of(membership).leader(1);
        propose(leader, "x");
        acknowledge(leader, 2, leader.core().lastIndex());
        acknowledge(leader, 4, leader.core().lastIndex());

        transferToAnyVoter(leader);
        confirmLatestRound(leader, 2, 3, 4);

        assertThat(timeoutNowSent(leader)).extracting(TimeoutNow::to).containsExactly(NodeId.of(4));
    }

    @Test
    @DisplayName("without a target, the leader skips learners and voters that were silent for an election timeout")
    void skipsSilentServers() {
        TestServer leader = Setup.of(Setup.membership(Set.of(1L, 2L, 3L), Set.of(), Set.of(4L)))
                .leader(1);
        for (int i = 0; i < 4; i++) {
            leader.advanceTime(ELECTION_TIMEOUT / 4);
            replyToHeartbeat(leader, 3, /* round= */ 1, /* storeId= */ 0);
            replyToHeartbeat(leader, 4, /* round= */ 1, /* storeId= */ 0);
        }
        leader.takeSent();

        transferToAnyVoter(leader);
        confirmLatestRound(leader, 4, 3);

        assertThat(timeoutNowSent(leader)).extracting(TimeoutNow::to).containsExactly(THREE);
    }

    // --- the target ---

    @Test
    @DisplayName("the target starts an election immediately, without a pre-vote")
    void theTargetCampaignsAtOnce() {
        TestServer follower = follower();

        follower.receive(new TimeoutNow(1, ONE, TWO));
        assertThat(follower.takeSent(PreVote.class)).isEmpty();
        follower.sync();

        assertThat(follower.takeSent(RequestVote.class))
                .containsExactly(
                        new RequestVote(2, TWO, ONE, new LogPosition(1, 1), RequestVote.Cause.TRANSFER),
                        new RequestVote(2, TWO, THREE, new LogPosition(1, 1), RequestVote.Cause.TRANSFER));
    }

    @Test
    @DisplayName("a follower with a live leader votes for the transfer target")
    void overridesLeaderStickiness() {
        TestServer follower = follower();

        follower.receive(new RequestVote(2, THREE, TWO, new LogPosition(1, 1), RequestVote.Cause.TRANSFER));
        follower.sync();

        assertThat(follower.takeSent(RequestVoteReply.class)).hasSize(1).allMatch(RequestVoteReply::granted);
    }

    @Test
    @DisplayName("the target's next election is an ordinary one")
    void theNextElectionIsOrdinary() {
        TestServer follower = follower();
        follower.receive(new TimeoutNow(1, ONE, TWO));
        follower.sync();
        follower.takeSent();

        follower.advanceToDeadline();

        assertThat(follower.core().role()).isEqualTo(RaftRole.PRE_CANDIDATE);
    }

    @Test
    @DisplayName("TimeoutNow from a server that is not the leader is ignored")
    void ignoresTimeoutNowFromANonLeader() {
        TestServer follower = follower();

        follower.receive(new TimeoutNow(1, THREE, TWO));
        follower.receive(new TimeoutNow(0, ONE, TWO));

        assertThat(follower.core().role()).isEqualTo(RaftRole.FOLLOWER);
        assertThat(follower.core().currentTerm()).isEqualTo(1);
    }

    @Test
    @DisplayName("a learner ignores TimeoutNow, as does a server whose disk is stalled")
    void ineligibleServersIgnoreTimeoutNow() {
        TestServer learner =
                Setup.of(Setup.membership(Set.of(1L), Set.of(), Set.of(2L))).server(2);
        learner.receive(new Heartbeat(1, ONE, TWO, 0, 1));
        TestServer stalled = Setup.cluster(3).maxSync(50_000_000).server(2);
        stalled.receive(append(1, LogPosition.ZERO, 0, run(1, 1, "x")));
        stalled.advanceTime(50_000_000);

        learner.receive(new TimeoutNow(1, ONE, TWO));
        stalled.receive(new TimeoutNow(1, ONE, TWO));

        assertThat(learner.core().role()).isEqualTo(RaftRole.LEARNER);
        assertThat(stalled.core().role()).isEqualTo(RaftRole.FOLLOWER);
    }
}
