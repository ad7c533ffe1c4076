package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ELECTION_TIMEOUT;
import static io.balsa.raft.internal.core.Setup.HEARTBEAT;
import static io.balsa.raft.thesis.Actions.begin;
import static io.balsa.raft.thesis.Actions.id;
import static io.balsa.raft.thesis.Actions.learners;
import static io.balsa.raft.thesis.Actions.member;
import static io.balsa.raft.thesis.Actions.replyToHeartbeat;
import static io.balsa.raft.thesis.Actions.syncAndAcknowledge;
import static io.balsa.raft.thesis.Actions.voters;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.TimeoutNow;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/**
 * Withdrawing, overtaking and repeating membership changes. A change <em>overtakes</em> an earlier one if it is made
 * while the earlier one still waits for its learner to catch up. Requests are numbered from 1, in the order they are
 * made.
 */
@DisplayName("RepeatedChangeTest: A membership change")
class RepeatedChangeTest {

    private static final MembershipChange ADD = begin().addVoter(member(4));
    private static final MembershipChange REPLACE = begin().remove(id(3)).addVoter(member(4));

    private TestServer leader = Setup.cluster(3).log(1, 1).leader(1);
    private long requests;

    private void change(MembershipChange change) {
        Actions.passingQuorumCheck(leader, () -> leader.handle(new Input.ChangeRequested(++requests, change)));
    }

    private void changeRepeatably(MembershipChange change) {
        leader.handle(new Input.ChangeRequested(++requests, change, /* repeatable= */ true));
    }

    /** Leaves a change waiting for node 4, which is a committed learner. */
    private void startAndAwaitLearner(MembershipChange change) {
        change(change);
        syncAndAcknowledge(leader, 2, 3);
    }

    /** These followers reply to the next heartbeats. */
    private void replyToNextHeartbeat(long... followers) {
        long round = Actions.nextRound(leader);
        for (long follower : followers) {
            replyToHeartbeat(leader, follower, round, /* storeId= */ 0);
        }
    }

    /** These followers acknowledge everything, until the leader appends no more. */
    private void acknowledgeUntilIdle(long... followers) {
        for (long last = -1; last != leader.core().lastIndex(); ) {
            last = leader.core().lastIndex();
            long round = leader.core().heartbeatRound();
            syncAndAcknowledge(leader, followers);
            if (leader.core().heartbeatRound() > round && leader.core().lastIndex() == last) {
                Actions.confirmLatestRound(leader, followers); // the quorum check of a removal
            }
        }
    }

    private List<String> outcomes() {
        List<String> outcomes = new ArrayList<>();
        for (CoreEvent coreEvent : leader.takeCoreEvents()) {
            if (coreEvent instanceof CoreEvent.ChangeDone done) {
                outcomes.add(done.request() + " done");
            } else if (coreEvent instanceof CoreEvent.ChangeRefused refused) {
                outcomes.add(refused.request() + " " + refused.reason());
            } else if (coreEvent instanceof CoreEvent.ChangeUnknown unknown) {
                outcomes.add(unknown.request() + " unknown");
            }
        }
        return outcomes;
    }

    private void deposeLeader() {
        leader.receive(new Heartbeat(leader.core().currentTerm() + 1, id(2), id(1), 0, 1));
    }

    @Test
    @DisplayName("waits for a new leader's no-op, but not for another caller's change")
    void waitsForTheNoOp() {
        leader = Setup.cluster(3).newlyElected(1);

        change(begin().addLearner(member(4)));
        change(begin().addLearner(member(5)));
        acknowledgeUntilIdle(2, 3);

        assertThat(outcomes()).containsExactly("2 CHANGE_IN_PROGRESS", "1 done");
    }

    @Test
    @DisplayName("waits for the entry in which the leader records store ids")
    void waitsForTheStoreIds() {
        reportStores();
        assertThat(leader.core().membershipIndex()).isGreaterThan(leader.core().commitIndex());

        change(begin().addLearner(member(4)));
        acknowledgeUntilIdle(2, 3);

        assertThat(outcomes()).containsExactly("1 done");
    }

    @Nested
    @DisplayName("that waits for its learner")
    class Waiting {

        @Test
        @DisplayName("does not alter the result of a request that was already in effect and only awaited confirmation")
        void overtakesAConfirmation() {
            startAndAwaitLearner(begin().addVoter(member(4)).alter(member(2).withPriority(1)));
            changeRepeatably(begin().alter(member(2)));

            acknowledgeUntilIdle(2, 3, 4);
            replyToNextHeartbeat(2, 3, 4);

            assertThat(Actions.coreEvents(leader, CoreEvent.ChangeDone.class))
                    .extracting(done ->
                            done.request() + ": priority " + done.membership().priorityOf(id(2)))
                    .containsExactly("1: priority 1", "2: priority 0");
        }

        @Test
        @DisplayName("sets a priority that was already in effect when it was requested, and has changed since")
        void setsAnOvertakenPriority() {
            startAndAwaitLearner(begin().addVoter(member(4)).alter(member(2)));
            change(begin().alter(member(2).withPriority(1)));
            acknowledgeUntilIdle(2, 3);

            acknowledgeUntilIdle(2, 3, 4);

            assertThat(Actions.coreEvents(leader, CoreEvent.ChangeDone.class))
                    .extracting(done ->
                            done.request() + ": priority " + done.membership().priorityOf(id(2)))
                    .containsExactly("2: priority 1", "1: priority 0");
        }

        @Test
        @DisplayName("is withdrawn if an earlier change moves a server from the address that it names")
        void withdrawnByAnEarlierMove() {
            startAndAwaitLearner(begin().addVoter(member(4)).alter(Member.of(2, "moved")));
            startAndAwaitLearner(begin().addVoter(member(5)).alter(member(2)));

            acknowledgeUntilIdle(2, 3, 4);
            acknowledgeUntilIdle(2, 3, 4, 5);

            assertThat(outcomes()).containsExactly("1 done", "2 SUPERSEDED");
        }

        @Test
        @DisplayName("demotes a learner whose vote the leader has restored since the request")
        void demotesARestoredVoter() {
            recordStores();
            replyToHeartbeat(leader, 3, Actions.nextRound(leader), /* storeId= */ 34);
            replyToNextHeartbeat(2);
            acknowledgeUntilIdle(2);
            assertThat(learners(leader)).containsExactly(3L);
            changeRepeatably(begin().addVoter(member(4)).demote(id(3)));
            acknowledgeUntilIdle(2, 3);
            replyToNextHeartbeat(2, 3);
            acknowledgeUntilIdle(2, 3);
            assertThat(voters(leader)).containsExactly(1L, 2L, 3L);

            acknowledgeUntilIdle(2, 3, 4);

            assertThat(outcomes()).containsExactly("1 done");
            assertThat(voters(leader)).containsExactly(1L, 2L, 4L);
        }

        @Test
        @DisplayName("is withdrawn by removing the learner")
        void withdrawnByRemoval() {
            startAndAwaitLearner(ADD);

            change(begin().remove(id(4)));
            acknowledgeUntilIdle(2, 3);

            assertThat(outcomes()).containsExactly("1 SUPERSEDED", "2 done");
            assertThat(learners(leader)).isEmpty();
        }

        @Test
        @DisplayName("is withdrawn by changing the learner's address, and the learner is not promoted")
        void withdrawnByANewAddress() {
            startAndAwaitLearner(REPLACE);

            change(begin().alter(Member.of(4, "corrected")));
            acknowledgeUntilIdle(2, 3, 4);

            assertThat(outcomes()).containsExactly("1 SUPERSEDED", "2 done");
            assertThat(voters(leader)).containsExactly(1L, 2L, 3L);
        }

        @Test
        @DisplayName("is withdrawn by a request to keep the server a learner")
        void withdrawnByADemotion() {
            startAndAwaitLearner(ADD);

            changeRepeatably(begin().demote(id(4)));
            acknowledgeUntilIdle(2, 3, 4);
            replyToNextHeartbeat(2);

            assertThat(outcomes()).containsExactly("1 SUPERSEDED", "2 done");
            assertThat(learners(leader)).containsExactly(4L);
        }

        @Test
        @DisplayName("is withdrawn by a corrected request, so that one new server never replaces two voters")
        void withdrawnByACorrection() {
            startAndAwaitLearner(begin().remove(id(2)).addVoter(member(4)));

            changeRepeatably(REPLACE);
            acknowledgeUntilIdle(2, 3, 4);

            assertThat(outcomes()).containsExactly("1 SUPERSEDED", "2 done");
            assertThat(voters(leader)).containsExactly(1L, 2L, 4L);
        }

        @Test
        @DisplayName("is not withdrawn by a request that is refused")
        void isNotWithdrawnByARefusedRequest() {
            startAndAwaitLearner(ADD);

            changeRepeatably(begin().addVoter(Member.of(4, "elsewhere")));
            acknowledgeUntilIdle(2, 3, 4);

            assertThat(outcomes()).containsExactly("2 ALREADY_A_MEMBER", "1 done");
        }

        @Test
        @DisplayName("lets other changes overtake it, and does not undo them")
        void isOvertaken() {
            startAndAwaitLearner(ADD);

            change(begin().remove(id(3)).alter(member(4).withPriority(7)));
            acknowledgeUntilIdle(2);
            acknowledgeUntilIdle(2, 4);

            assertThat(outcomes()).containsExactly("2 done", "1 done");
            assertThat(voters(leader)).containsExactly(1L, 2L, 4L);
            assertThat(leader.core().membership().priorityOf(id(4))).isEqualTo(7);
        }

        @Test
        @DisplayName("lets the addition of another server overtake it")
        void isOvertakenByAnotherAddition() {
            startAndAwaitLearner(ADD);

            change(begin().addVoter(member(5)));
            acknowledgeUntilIdle(2, 3, 5);

            assertThat(outcomes()).containsExactly("2 done");
            assertThat(voters(leader)).containsExactly(1L, 2L, 3L, 5L);
        }

        @Test
        @DisplayName("continues if the voter that it replaces is removed first")
        void continuesAfterTheReplacedVoterIsRemoved() {
            startAndAwaitLearner(REPLACE);

            change(begin().remove(id(3)));
            acknowledgeUntilIdle(2);
            acknowledgeUntilIdle(2, 4);

            assertThat(outcomes()).containsExactly("2 done", "1 done");
            assertThat(voters(leader)).containsExactly(1L, 2L, 4L);
        }

        @Test
        @DisplayName("is superseded by a change that overtakes it, if it expects a certain membership index")
        void aConditionalChangeIsSuperseded() {
            startAndAwaitLearner(ADD.onlyIfAt(0));

            change(begin().remove(id(3)));
            acknowledgeUntilIdle(2, 4);

            assertThat(outcomes()).containsExactly("2 done", "1 SUPERSEDED");
        }

        @Test
        @DisplayName("lets the leadership be transferred, and then has an unknown outcome")
        void transfer() {
            startAndAwaitLearner(ADD);

            Actions.transfer(leader, 2);
            Actions.confirmLatestRound(leader, 2);
            assertThat(leader.takeSent(TimeoutNow.class)).hasSize(1);
            deposeLeader();

            assertThat(outcomes()).containsExactly("1 unknown");
        }

        @Test
        @DisplayName("does not block the demotion and promotion of a wiped voter")
        void doesNotBlockTheRecoveryOfAWipedVoter() {
            startAndAwaitLearner(ADD);
            recordStores();

            replyToHeartbeat(leader, 3, Actions.nextRound(leader), /* storeId= */ 99);
            leader.advanceTime(HEARTBEAT);
            assertThat(voters(leader)).containsExactly(1L, 2L);
            acknowledgeUntilIdle(2, 3);
            leader.advanceTime(HEARTBEAT);
            acknowledgeUntilIdle(2, 3);

            assertThat(voters(leader)).containsExactly(1L, 2L, 3L);
            assertThat(outcomes()).isEmpty();
        }
    }

    private void reportStores() {
        for (long waited = 0; waited <= 2 * ELECTION_TIMEOUT; waited += HEARTBEAT) {
            long round = Actions.nextRound(leader);
            replyToHeartbeat(leader, 2, round, /* storeId= */ 22);
            replyToHeartbeat(leader, 3, round, /* storeId= */ 33);
        }
    }

    private void recordStores() {
        reportStores();
        acknowledgeUntilIdle(2, 3);
        assertThat(leader.core().membership().storeOf(id(3))).isEqualTo(33);
    }

    @Nested
    @DisplayName("that is repeated")
    class Repeated {

        @Test
        @DisplayName("waits for the lagging learner of an earlier leader, and promotes it")
        void promotesTheLearnerOfAnEarlierLeader() {
            leader = Setup.of(Setup.membership(Set.of(1L, 2L, 3L), Set.of(), Set.of(4L)))
                    .log(1, 1)
                    .newlyElected(1);

            changeRepeatably(REPLACE);
            acknowledgeUntilIdle(2, 3);
            assertThat(learners(leader)).containsExactly(4L);
            acknowledgeUntilIdle(2, 4);

            assertThat(outcomes()).containsExactly("1 done");
            assertThat(voters(leader)).containsExactly(1L, 2L, 4L);
        }

        @Test
        @DisplayName("completes together with the waiting attempt, even one that removes the leader")
        void completesWithTheWaitingAttempt() {
            MembershipChange replaceLeader = begin().remove(id(1)).addVoter(member(4));
            startAndAwaitLearner(replaceLeader);

            changeRepeatably(replaceLeader);
            acknowledgeUntilIdle(2, 3, 4);

            assertThat(outcomes()).containsExactly("1 done", "2 done");
        }

        @Test
        @DisplayName("evicts its oldest attempt when too many are waiting")
        void evictsTheOldestAttempt() {
            startAndAwaitLearner(ADD);

            for (int i = 0; i < 9; i++) {
                changeRepeatably(ADD);
            }

            assertThat(outcomes()).containsExactly("1 unknown", "2 unknown");
        }

        @Test
        @DisplayName("waits for the joint membership of an earlier leader to end")
        void waitsForTheJointPhase() {
            leader = Setup.of(Setup.membership(Set.of(1L, 2L, 4L), Set.of(1L, 2L, 3L), Set.of()))
                    .newlyElected(1);

            changeRepeatably(REPLACE);
            acknowledgeUntilIdle(2, 4);
            replyToNextHeartbeat(2, 4);

            assertThat(outcomes()).containsExactly("1 done");
        }

        @Test
        @DisplayName("is refused if the change before it is not committed in two election timeouts")
        void deferralTimesOut() {
            change(begin().demote(id(3)));

            changeRepeatably(ADD);
            for (long waited = 0; waited < 2 * ELECTION_TIMEOUT; waited += HEARTBEAT) {
                replyToNextHeartbeat(2);
            }

            assertThat(outcomes()).containsExactly("2 CHANGE_IN_PROGRESS");
        }

        @Test
        @DisplayName("appends nothing if it is already in effect, and succeeds once a quorum confirms the leader")
        void isAlreadyInEffect() {
            long last = leader.core().lastIndex();

            changeRepeatably(begin().addVoter(member(3)));
            changeRepeatably(begin().alter(member(2)));
            changeRepeatably(begin().promote(id(1)));
            assertThat(outcomes()).isEmpty();
            replyToNextHeartbeat(3);

            assertThat(outcomes()).containsExactly("1 done", "2 done", "3 done");
            assertThat(leader.core().lastIndex()).isEqualTo(last);
        }

        @Test
        @DisplayName("is redirected by a leader that turns out to be deposed")
        void isRedirectedByADeposedLeader() {
            changeRepeatably(begin().addVoter(member(3)));

            deposeLeader();

            assertThat(outcomes()).containsExactly("1 NOT_LEADER");
        }

        @Test
        @DisplayName("does not succeed for a voter that lost its disk until it is a voter again")
        void waitsForAWipedVoter() {
            recordStores();

            changeRepeatably(begin().addVoter(member(3)));
            replyToNextHeartbeat(2);
            replyToHeartbeat(leader, 3, Actions.nextRound(leader), /* storeId= */ 99);
            replyToNextHeartbeat(2, 3);
            acknowledgeUntilIdle(2);
            assertThat(outcomes()).isEmpty();
            acknowledgeUntilIdle(2, 3);

            assertThat(outcomes()).containsExactly("1 done");
            assertThat(leader.core().membership().storeOf(id(3))).isEqualTo(99);
            assertThat(voters(leader)).contains(3L);
        }

        @Test
        @DisplayName("succeeds in removing a former member, but not a server that never was one")
        void removesAFormerMember() {
            change(begin().remove(id(3)));
            acknowledgeUntilIdle(2);

            changeRepeatably(begin().remove(id(3)));
            changeRepeatably(begin().remove(id(33)));
            replyToNextHeartbeat(2);

            assertThat(outcomes()).containsExactly("1 done", "3 NOT_A_MEMBER", "2 done");
        }

        @Test
        void doesNotReplaceAVoterThatAnotherServerHasReplaced() {
            repeatReplacementAfter(begin().remove(id(3)).addVoter(member(5)));

            assertThat(outcomes()).endsWith("3 NOT_A_MEMBER");
            assertThat(voters(leader)).containsExactly(1L, 2L, 5L);
        }

        @Test
        void doesNotReplaceAVoterThatWasReplacedInTwoSteps() {
            repeatReplacementAfter(begin().addVoter(member(5)), begin().remove(id(3)));

            assertThat(outcomes()).endsWith("4 NOT_A_MEMBER");
        }

        @Test
        void fillsTheSeatOfARemovedVoter() {
            repeatReplacementAfter(begin().remove(id(3)));

            assertThat(voters(leader)).containsExactly(1L, 2L, 4L);
        }

        @Test
        void fillsTheFourthSeatIfTheLogShowsNoFirstAttempt() {
            for (MembershipChange step : List.of(begin().addVoter(member(5)), begin().remove(id(3)))) {
                change(step);
                acknowledgeUntilIdle(2, 3, 5);
            }

            repeatReplacementAfter();

            assertThat(voters(leader)).containsExactly(1L, 2L, 4L, 5L);
        }

        private void repeatReplacementAfter(MembershipChange... others) {
            change(begin().addLearner(member(4)));
            acknowledgeUntilIdle(2, 3, 4);
            for (MembershipChange other : others) {
                change(other);
                acknowledgeUntilIdle(2, 3, 4, 5);
            }
            changeRepeatably(REPLACE);
            acknowledgeUntilIdle(2, 4, 5);
        }

        @Test
        @DisplayName("is refused in a state that no earlier attempt could have produced")
        void refusedInAnUnrelatedState() {
            change(begin().addLearner(member(4)));
            acknowledgeUntilIdle(2, 3, 4);

            changeRepeatably(begin().addVoter(Member.of(3, "elsewhere")));
            changeRepeatably(begin().addLearner(member(3)));
            changeRepeatably(begin().remove(id(2)).addVoter(member(3)));
            changeRepeatably(begin().remove(id(33)).addVoter(member(4)));
            changeRepeatably(begin().remove(id(33)).addVoter(member(5)));

            assertThat(outcomes())
                    .containsExactly(
                            "1 done",
                            "2 ALREADY_A_MEMBER",
                            "3 ALREADY_A_MEMBER",
                            "4 ALREADY_A_MEMBER",
                            "5 NOT_A_MEMBER",
                            "6 NOT_A_MEMBER");
        }
    }
}
