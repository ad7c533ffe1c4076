package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ELECTION_TIMEOUT;
import static io.balsa.raft.internal.core.Setup.acknowledge;
import static io.balsa.raft.internal.core.Setup.propose;
import static io.balsa.raft.thesis.Actions.acknowledgeWhileRestoring;
import static io.balsa.raft.thesis.Actions.change;
import static io.balsa.raft.thesis.Actions.confirmLatestRound;
import static io.balsa.raft.thesis.Actions.id;
import static io.balsa.raft.thesis.Actions.member;
import static io.balsa.raft.thesis.Actions.refusal;
import static io.balsa.raft.thesis.Actions.replyToHeartbeat;
import static io.balsa.raft.thesis.Actions.syncAndAcknowledge;
import static io.balsa.raft.thesis.Actions.transfer;
import static io.balsa.raft.thesis.Actions.transferToAnyVoter;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.TimeoutNow;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leadership transfer skips voters that are not ready. Node 2 has the highest priority. */
class SuccessorChoiceTest {

    private final TestServer leader = Setup.of(
                    Membership.ofVoters(List.of(member(1), member(2).withPriority(2), member(3))))
            .leader(1);

    @Test
    void aSilentTargetPausesNoCommands() {
        transfer(leader, 2);

        assertRefusedWithoutPause(() -> {}, ChangeRefusal.TRANSFER_TIMED_OUT);
    }

    @Test
    void aReplyToAnEarlierHeartbeatDoesNotQualifyTheTarget() {
        long earlier = leader.core().heartbeatRound();
        transfer(leader, 2);

        assertRefusedWithoutPause(
                () -> replyToHeartbeat(leader, 2, earlier, /* storeId= */ 0), ChangeRefusal.TRANSFER_TIMED_OUT);
    }

    @Test
    void aLaggingTargetPausesNoCommands() {
        propose(leader, "x");
        transfer(leader, 2);

        assertRefusedWithoutPause(() -> confirmLatestRound(leader, 2), ChangeRefusal.LAGS);
    }

    @ParameterizedTest
    @CsvSource({"DRAINING, NO_SUCCESSOR", "BEHIND, LAGS", "RESTORING, LAGS", "UNABLE, NO_SUCCESSOR"})
    void aTargetThatIsNotReadyPausesNoCommands(Readiness readiness, ChangeRefusal reason) {
        transfer(leader, 2);

        assertRefusedWithoutPause(() -> replyWithReadiness(2, readiness), reason);
    }

    @Test
    void aTargetThatBecomesReadyInTimeTakesOver() {
        transfer(leader, 2);
        replyWithReadiness(2, Readiness.BEHIND);

        leader.advanceTime(Setup.HEARTBEAT);
        confirmLatestRound(leader, 2);

        assertThat(timeoutNowTargets()).containsExactly(2L);
    }

    @Test
    void commandsPauseOnlyOnceTheTargetHasTheLogAsOfTheRequest() {
        propose(leader, "x");
        long atRequest = leader.core().lastIndex();
        transfer(leader, 2);
        confirmLatestRound(leader, 2);
        assertThat(acceptsCommand()).isTrue();

        acknowledge(leader, 2, atRequest);
        assertThat(acceptsCommand()).isFalse();
        assertThat(timeoutNowTargets()).isEmpty();
        acknowledge(leader, 2, leader.core().lastIndex());

        assertThat(timeoutNowTargets()).containsExactly(2L);
    }

    @ParameterizedTest
    @CsvSource({"DRAINING", "BEHIND", "RESTORING", "UNABLE"})
    void aTransferWithoutATargetSkipsAVoterThatIsNotReady(Readiness readiness) {
        transferToAnyVoter(leader);

        replyWithReadiness(2, readiness);
        confirmLatestRound(leader, 3);

        assertThat(timeoutNowTargets()).containsExactly(3L);
    }

    @Test
    void aPreferredVoterThatIsSilentIsAwaitedOnlyBriefly() {
        transferToAnyVoter(leader);
        confirmLatestRound(leader, 3);
        assertThat(timeoutNowTargets()).isEmpty();

        leader.advanceTime(ELECTION_TIMEOUT / 4);

        assertThat(timeoutNowTargets()).containsExactly(3L);
    }

    @Test
    void aDrainingVoterIsTheLastResort() {
        transferToAnyVoter(leader);

        replyWithReadiness(2, Readiness.BEHIND);
        replyWithReadiness(3, Readiness.DRAINING);

        assertThat(timeoutNowTargets()).containsExactly(3L);
    }

    @Test
    void theNextVoterIsAskedIfTheFirstDoesNotTakeOver() {
        transferToAnyVoter(leader);
        confirmLatestRound(leader, 2);
        leader.advanceTime(ELECTION_TIMEOUT / 2);
        confirmLatestRound(leader, 3);
        leader.advanceTime(ELECTION_TIMEOUT / 2);
        assertThat(timeoutNowTargets()).containsOnly(2L);

        confirmLatestRound(leader, 2, 3);

        assertThat(timeoutNowTargets()).containsExactly(3L);
        assertThat(refusal(leader)).isEmpty();
    }

    @Test
    void commandsResumeWhenTheTargetDies() {
        transfer(leader, 2);
        confirmLatestRound(leader, 2);

        leader.handle(new Input.PeerGone(id(2)));

        assertThat(refusal(leader)).contains(ChangeRefusal.NO_SUCCESSOR);
        assertThat(acceptsCommand()).isTrue();
    }

    @Test
    void aLeaderThatRemovesItselfUnderLoadHasASuccessorWithTheWholeLog() {
        change(leader, MembershipChange.begin().remove(id(1)));
        replyWithReadiness(2, Readiness.BEHIND);
        assertThat(acceptsCommand()).isFalse();

        syncAndAcknowledge(leader, 2, 3);

        assertThat(timeoutNowTargets()).containsExactly(3L);
    }

    @Test
    void aTargetThatAcknowledgesWhileItRestoresIsNotChosenForItsEarlierReply() {
        propose(leader, "x");
        transfer(leader, 2);
        confirmLatestRound(leader, 2);

        acknowledgeWhileRestoring(leader, 2);

        assertThat(timeoutNowTargets()).isEmpty();
        assertThat(acceptsCommand()).isTrue();
    }

    @Test
    void aRemovedLeaderPrefersAVoterThatLagsToOneThatRestores() {
        change(leader, MembershipChange.begin().remove(id(1)));
        replyWithReadiness(3, Readiness.BEHIND);
        syncAndAcknowledge(leader, 3);

        acknowledgeWhileRestoring(leader, 2);

        assertThat(timeoutNowTargets()).containsExactly(3L);
    }

    @Test
    void aRemovedLeaderFallsBackToAVoterThatRestores() {
        change(leader, MembershipChange.begin().remove(id(1)));
        leader.sync();

        acknowledgeWhileRestoring(leader, 2);
        acknowledgeWhileRestoring(leader, 3);

        assertThat(timeoutNowTargets()).containsExactly(2L);
    }

    @Test
    void aLeaderWithAFullDiskAsksOnlyVotersThatCanServe() {
        leader.handle(new Input.DiskSpaceChanged(false));

        for (int i = 0; i < 4; i++) {
            replyWithReadiness(2, Readiness.BEHIND);
            confirmLatestRound(leader, 3);
            leader.advanceTime(Setup.HEARTBEAT);
        }

        assertThat(timeoutNowTargets()).containsOnly(3L);
    }

    /**
     * Runs for an election timeout, during which the leader must keep accepting commands, and checks that the transfer
     * is then refused. Node 3 keeps replying, so that the leader keeps its quorum.
     */
    private void assertRefusedWithoutPause(Runnable targetReply, ChangeRefusal reason) {
        for (int i = 0; i < 4; i++) {
            targetReply.run();
            confirmLatestRound(leader, 3);
            assertThat(acceptsCommand()).isTrue();
            leader.advanceTime(ELECTION_TIMEOUT / 4);
        }
        assertThat(timeoutNowTargets()).isEmpty();
        assertThat(refusal(leader)).contains(reason);
    }

    private void replyWithReadiness(long follower, Readiness readiness) {
        HeartbeatReply reply = new HeartbeatReply(
                leader.core().currentTerm(), id(follower), id(1), leader.core().heartbeatRound());
        leader.handle(new Input.Received(reply, readiness));
    }

    private boolean acceptsCommand() {
        long before = leader.core().lastIndex();
        propose(leader, "x");
        leader.sync();
        return leader.core().lastIndex() > before;
    }

    private List<Long> timeoutNowTargets() {
        return leader.takeSent(TimeoutNow.class).stream()
                .map(request -> request.to().value())
                .toList();
    }
}
