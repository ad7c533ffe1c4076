package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ELECTION_TIMEOUT;
import static io.balsa.raft.internal.core.Setup.acknowledge;
import static io.balsa.raft.thesis.Actions.begin;
import static io.balsa.raft.thesis.Actions.change;
import static io.balsa.raft.thesis.Actions.id;
import static io.balsa.raft.thesis.Actions.leaderWithLearner;
import static io.balsa.raft.thesis.Actions.learners;
import static io.balsa.raft.thesis.Actions.member;
import static io.balsa.raft.thesis.Actions.refusal;
import static io.balsa.raft.thesis.Actions.replyToHeartbeat;
import static io.balsa.raft.thesis.Actions.syncAndAcknowledge;
import static io.balsa.raft.thesis.Actions.transfer;
import static io.balsa.raft.thesis.Actions.transferToAnyVoter;
import static io.balsa.raft.thesis.Actions.voters;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** One test for each reason for which the core refuses an operator's request. A refusal appends nothing. */
@DisplayName("ChangeRefusalTest: An operator's request is refused")
class ChangeRefusalTest {

    private static void assertRefused(TestServer server, Consumer<TestServer> request, ChangeRefusal reason) {
        long last = server.core().lastIndex();
        Membership before = server.core().membership();
        server.takeCoreEvents();

        request.accept(server);

        assertThat(refusal(server)).contains(reason);
        assertThat(server.core().lastIndex()).as("last index").isEqualTo(last);
        assertThat(server.core().membership()).isEqualTo(before);
    }

    /** Requests the change, and lets two election timeouts pass in which a follower replies only to heartbeats. */
    private static void changeWithoutCommits(TestServer leader, MembershipChange change) {
        leader.sync();
        change(leader, change);
        for (long waited = 0; waited < 2 * ELECTION_TIMEOUT; waited += Setup.HEARTBEAT) {
            replyToHeartbeat(leader, 2, Actions.nextRound(leader), /* storeId= */ 0);
        }
    }

    private static void assertRefused(MembershipChange change, ChangeRefusal reason) {
        assertRefused(leaderWithLearner(), server -> change(server, change), reason);
    }

    @Test
    @DisplayName("by a server that is not the leader")
    void notLeader() {
        assertRefused(
                Setup.cluster(3).server(2),
                server -> change(server, begin().addLearner(member(4))),
                ChangeRefusal.NOT_LEADER);
        assertRefused(Setup.cluster(3).server(2), server -> transfer(server, 2), ChangeRefusal.NOT_LEADER);
    }

    @Test
    @DisplayName("by a leader that commits nothing in its term for two election timeouts")
    void notReady() {
        assertRefused(
                Setup.cluster(3).newlyElected(1),
                server -> changeWithoutCommits(server, begin().addLearner(member(4))),
                ChangeRefusal.NOT_READY);
    }

    @Test
    @DisplayName("at once by a new leader, if waiting would not help")
    void invalidAtANewLeader() {
        assertRefused(
                Setup.cluster(3).newlyElected(1),
                server -> change(server, begin().promote(id(9))),
                ChangeRefusal.NOT_READY);
    }

    @Test
    @DisplayName("while another change is in progress")
    void changeInProgress() {
        TestServer leader = leaderWithLearner();
        change(leader, begin().demote(id(3)));

        assertRefused(
                leader, server -> change(server, begin().addLearner(member(5))), ChangeRefusal.CHANGE_IN_PROGRESS);
        assertRefused(leader, server -> transfer(server, 2), ChangeRefusal.CHANGE_IN_PROGRESS);
    }

    @Test
    @DisplayName("while the same change waits for its new server")
    void changeInProgressWhileCatchingUp() {
        TestServer leader = leaderWithLearner();
        change(leader, begin().addVoter(member(5)));
        syncAndAcknowledge(leader, 2, 3);

        assertRefused(leader, server -> change(server, begin().addVoter(member(5))), ChangeRefusal.CHANGE_IN_PROGRESS);
    }

    @Test
    @DisplayName("while an earlier leader's joint membership is in effect")
    void changeInProgressOfAnEarlierLeader() {
        TestServer leader = Setup.of(Setup.membership(Set.of(1L, 2L, 3L), Set.of(3L, 4L, 5L), Set.of()))
                .newlyElected(1);

        assertRefused(leader, server -> change(server, begin().demote(id(3))), ChangeRefusal.CHANGE_IN_PROGRESS);
    }

    @Test
    @DisplayName("during a leadership transfer")
    void transferInProgress() {
        TestServer leader = leaderWithLearner();
        transfer(leader, 2);

        assertRefused(leader, server -> change(server, begin().demote(id(3))), ChangeRefusal.TRANSFER_IN_PROGRESS);
        assertRefused(leader, server -> transfer(server, 3), ChangeRefusal.TRANSFER_IN_PROGRESS);
    }

    @Test
    @DisplayName("if the membership is not the one that was expected")
    void membershipHasChanged() {
        assertRefused(begin().demote(id(3)).onlyIfAt(1), ChangeRefusal.MEMBERSHIP_HAS_CHANGED);

        TestServer leader = leaderWithLearner();
        change(leader, begin().demote(id(3)).onlyIfAt(0));
        assertThat(refusal(leader)).isEmpty();
    }

    @Test
    @DisplayName("if it adds an existing member")
    void alreadyAMember() {
        assertRefused(begin().addVoter(member(3)), ChangeRefusal.ALREADY_A_MEMBER);
        assertRefused(begin().addLearner(member(4)), ChangeRefusal.ALREADY_A_MEMBER);
        assertRefused(begin().addLearner(member(5)).addVoter(member(5)), ChangeRefusal.ALREADY_A_MEMBER);
        assertRefused(begin().remove(id(3)).addVoter(member(3)), ChangeRefusal.ALREADY_A_MEMBER);
    }

    @Test
    @DisplayName("if it names a non-member")
    void notAMember() {
        assertRefused(begin().promote(id(9)), ChangeRefusal.NOT_A_MEMBER);
        assertRefused(begin().demote(id(9)), ChangeRefusal.NOT_A_MEMBER);
        assertRefused(begin().remove(id(9)), ChangeRefusal.NOT_A_MEMBER);
        assertRefused(begin().alter(member(9)), ChangeRefusal.NOT_A_MEMBER);
        assertRefused(begin().remove(id(3)).demote(id(3)), ChangeRefusal.NOT_A_MEMBER);
        assertRefused(leaderWithLearner(), server -> transfer(server, 9), ChangeRefusal.NOT_A_MEMBER);
    }

    @Test
    @DisplayName("if it promotes a voter")
    void alreadyAVoter() {
        assertRefused(begin().promote(id(3)), ChangeRefusal.ALREADY_A_VOTER);
    }

    @Test
    @DisplayName("if it demotes a learner, or transfers leadership to one")
    void notAVoter() {
        assertRefused(begin().demote(id(4)), ChangeRefusal.NOT_A_VOTER);
        assertRefused(leaderWithLearner(), server -> transfer(server, 4), ChangeRefusal.NOT_A_VOTER);
    }

    @Test
    @DisplayName("if it uses the address of another member")
    void addressInUse() {
        assertRefused(begin().addLearner(Member.of(5, "n3")), ChangeRefusal.ADDRESS_IN_USE);
        assertRefused(begin().alter(Member.of(4, "n3")), ChangeRefusal.ADDRESS_IN_USE);
    }

    @Test
    @DisplayName("only for a new address conflict, and not for an address that is already shared")
    void keepsASharedAddress() {
        TestServer leader = Setup.cluster(1).catchUp(ELECTION_TIMEOUT).leader(1);
        // This change times out after adding server 2 as a learner, before server 1 moves. Both then have address n1.
        change(leader, begin().alter(Member.of(1, "new")).addVoter(Member.of(2, "n1")));
        syncAndAcknowledge(leader);
        leader.advanceTime(ELECTION_TIMEOUT);
        assertThat(refusal(leader)).contains(ChangeRefusal.CATCH_UP_TIMED_OUT);

        change(leader, begin().alter(member(1).withPriority(3)));

        assertThat(refusal(leader)).isEmpty();
        assertThat(leader.core().membership().priorityOf(id(1))).isEqualTo(3);
    }

    @Test
    @DisplayName("if it leaves no voter")
    void lastVoter() {
        assertRefused(begin().remove(id(1)).remove(id(2)).remove(id(3)), ChangeRefusal.LAST_VOTER);
        assertRefused(begin().demote(id(1)).remove(id(2)).demote(id(3)), ChangeRefusal.LAST_VOTER);
    }

    @Test
    @DisplayName("if it exceeds the member limit, even only during the joint phase")
    void tooManyMembers() {
        Membership full = Setup.membership(
                Set.of(1L),
                Set.of(),
                LongStream.rangeClosed(2, Membership.MAX_MEMBERS).boxed().collect(Collectors.toSet()));
        TestServer leader = Setup.of(full).leader(1);

        assertRefused(
                leader, server -> change(server, begin().addLearner(member(5_000))), ChangeRefusal.TOO_MANY_MEMBERS);
        assertRefused(
                leader,
                server -> change(server, begin().remove(id(9)).addVoter(member(5_000))),
                ChangeRefusal.TOO_MANY_MEMBERS);
        assertRefused(
                leader,
                server -> change(server, begin().remove(id(1)).promote(id(9)).addLearner(member(5_000))),
                ChangeRefusal.TOO_MANY_MEMBERS);
    }

    @Test
    @DisplayName("if it changes nothing")
    void nothingToChange() {
        assertRefused(begin(), ChangeRefusal.NOTHING_TO_CHANGE);
        assertRefused(begin().demote(id(3)).promote(id(3)), ChangeRefusal.NOTHING_TO_CHANGE);
        assertRefused(begin().alter(member(3)), ChangeRefusal.NOTHING_TO_CHANGE);
    }

    @Test
    @DisplayName("if it promotes a learner that lacks much of the log")
    void lags() {
        TestServer leader = Setup.of(Setup.membership(Set.of(1L), Set.of(), Set.of(4L)))
                .log(1, 1)
                .newlyElected(1);

        assertRefused(leader, server -> change(server, begin().promote(id(4))), ChangeRefusal.LAGS);
    }

    @Test
    @DisplayName("if it promotes a learner that has been silent")
    void lagsByBeingSilent() {
        TestServer leader = leaderWithLearner();
        for (int i = 0; i < 5; i++) {
            leader.advanceTime(ELECTION_TIMEOUT / 4);
            replyToHeartbeat(leader, 2, /* round= */ 1, /* storeId= */ 0);
        }

        assertRefused(leader, server -> change(server, begin().promote(id(4))), ChangeRefusal.LAGS);
    }

    @Test
    @DisplayName("if a new voter does not catch up in time; that server stays a learner")
    void catchUpTimedOut() {
        TestServer leader = Setup.cluster(1).catchUp(3 * ELECTION_TIMEOUT).leader(1);
        change(leader, begin().addVoter(member(2)));
        syncAndAcknowledge(leader);
        leader.advanceTime(3 * ELECTION_TIMEOUT - 1);
        assertThat(refusal(leader)).isEmpty();

        assertRefused(leader, server -> server.advanceTime(1), ChangeRefusal.CATCH_UP_TIMED_OUT);

        assertThat(voters(leader)).containsExactly(1L);
        assertThat(learners(leader)).containsExactly(2L);
    }

    @Test
    @DisplayName("if it transfers leadership to the leader")
    void alreadyLeads() {
        assertRefused(leaderWithLearner(), server -> transfer(server, 1), ChangeRefusal.ALREADY_LEADS);
    }

    @Test
    @DisplayName("if it transfers leadership and no server is eligible")
    void noSuccessor() {
        assertRefused(Setup.cluster(1).leader(1), Actions::transferToAnyVoter, ChangeRefusal.NO_SUCCESSOR);

        TestServer leader = Setup.cluster(3).withoutCheckQuorum().leader(1);
        leader.advanceTime(ELECTION_TIMEOUT);
        assertRefused(leader, server -> transferToAnyVoter(server), ChangeRefusal.NO_SUCCESSOR);
    }

    @Test
    @DisplayName("if the transfer target does not take over in time; the leader then accepts proposals again")
    void transferTimedOut() {
        TestServer leader = leaderWithLearner();
        transfer(leader, 2);
        leader.advanceTime(ELECTION_TIMEOUT / 2);
        acknowledge(leader, 3, leader.core().lastIndex());
        replyToHeartbeat(leader, 3, /* round= */ 1, /* storeId= */ 0);

        assertRefused(leader, server -> server.advanceTime(ELECTION_TIMEOUT / 2), ChangeRefusal.TRANSFER_TIMED_OUT);

        long last = leader.core().lastIndex();
        Setup.propose(leader, "x");
        assertThat(leader.core().lastIndex()).isEqualTo(last + 1);
    }
}
