package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ELECTION_TIMEOUT;
import static io.balsa.raft.internal.core.Setup.HEARTBEAT;
import static io.balsa.raft.thesis.Actions.acknowledgeWhileRestoring;
import static io.balsa.raft.thesis.Actions.begin;
import static io.balsa.raft.thesis.Actions.change;
import static io.balsa.raft.thesis.Actions.confirmLatestRound;
import static io.balsa.raft.thesis.Actions.id;
import static io.balsa.raft.thesis.Actions.learners;
import static io.balsa.raft.thesis.Actions.member;
import static io.balsa.raft.thesis.Actions.refusal;
import static io.balsa.raft.thesis.Actions.syncAndAcknowledge;
import static io.balsa.raft.thesis.Actions.voters;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A learner whose log has caught up is promoted once it has restored its state (ADR 157). Node 4 is that learner. */
class RestoringLearnerTest {

    private static final long CATCH_UP = 10 * ELECTION_TIMEOUT;

    private TestServer leader = Setup.cluster(3).catchUp(CATCH_UP).leader(1);

    @ParameterizedTest
    @EnumSource(names = {"READY", "DRAINING", "BEHIND"})
    void aReplacementWaitsForTheRestoreButNotForLag(Readiness afterwards) {
        replaceByRestoringNode(3);
        restoreFor(3 * ELECTION_TIMEOUT, 2, 3);
        assertThat(learners(leader)).containsExactly(4L);

        leader.advanceTime(HEARTBEAT);
        reply(afterwards);

        assertThat(voters(leader)).containsExactly(1L, 2L, 4L);
    }

    @Test
    void aReplyThatMayBeOlderThanTheAcknowledgementDoesNotEndTheWait() {
        leader.advanceTime(HEARTBEAT);
        replaceByRestoringNode(3);

        reply(Readiness.READY);

        assertThat(learners(leader)).containsExactly(4L);
    }

    @Test
    void aPromotionWaitsAndIsNotRefused() {
        leader = Actions.leaderWithLearner();
        restoreFor(HEARTBEAT, 2, 3);
        change(leader, begin().promote(id(4)));
        assertThat(learners(leader)).containsExactly(4L);

        leader.advanceTime(HEARTBEAT);
        reply(Readiness.READY);

        assertThat(refusal(leader)).isEmpty();
        assertThat(voters(leader)).contains(4L);
    }

    @Test
    void aRestoreThatOutlastsTheCatchUpTimeoutFailsNoChange() {
        replaceByRestoringNode(3);
        restoreFor(CATCH_UP - HEARTBEAT, 2, 3);
        assertThat(learners(leader)).containsExactly(4L);

        restoreFor(HEARTBEAT, 2, 3);

        assertThat(refusal(leader)).isEmpty();
        assertThat(voters(leader)).containsExactly(1L, 2L, 4L);
    }

    @Test
    void theWaitEndsWhenTheReplacedVoterFallsSilent() {
        replaceByRestoringNode(3);

        restoreFor(ELECTION_TIMEOUT, 2);

        assertThat(voters(leader)).containsExactly(1L, 2L, 4L);
    }

    @Test
    void theWaitContinuesIfTheVoteWouldNotHelpToTolerateAFailure() {
        replaceByRestoringNode(3);

        restoreFor(2 * ELECTION_TIMEOUT, 3);

        assertThat(learners(leader)).containsExactly(4L);
    }

    @Test
    void theWaitContinuesIfTheVotersStillTolerateAFailure() {
        leader = Setup.of(Actions.ofVoters(1, 2, 3, 5, 6)).catchUp(CATCH_UP).leader(1);
        replaceByRestoringNode(3);
        syncAndAcknowledge(leader, 5, 6);

        restoreFor(2 * ELECTION_TIMEOUT, 2, 5, 6);

        assertThat(learners(leader)).containsExactly(4L);
    }

    @Test
    void theWaitContinuesIfEveryRemainingVoterRestores() {
        leader = Setup.of(Setup.membership(Set.of(1L), Set.of(), Set.of(2L, 3L, 4L)))
                .leader(1);
        MembershipChange move =
                begin().promote(id(2)).promote(id(3)).promote(id(4)).remove(id(1));
        for (long learner = 2; learner <= 4; learner++) {
            acknowledgeWhileRestoring(leader, learner);
        }

        change(leader, move);

        assertThat(refusal(leader)).isEmpty();
        assertThat(voters(leader)).containsExactly(1L);
    }

    private void replaceByRestoringNode(long old) {
        change(leader, begin().addVoter(member(4)).remove(id(old)));
        syncAndAcknowledge(leader, 2);
        acknowledgeWhileRestoring(leader, 4);
    }

    private void restoreFor(long nanos, long... repliers) {
        for (long passed = 0; passed < nanos; passed += HEARTBEAT) {
            leader.advanceTime(HEARTBEAT);
            confirmLatestRound(leader, repliers);
            reply(Readiness.RESTORING);
        }
    }

    private void reply(Readiness readiness) {
        HeartbeatReply reply = new HeartbeatReply(
                leader.core().currentTerm(), id(4), id(1), leader.core().heartbeatRound());
        leader.handle(new Input.Received(reply, readiness));
    }
}
