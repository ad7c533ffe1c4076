package io.balsa.raft.thesis;

import static io.balsa.raft.core.Setup.ELECTION_TIMEOUT;
import static io.balsa.raft.core.Setup.acknowledge;
import static io.balsa.raft.core.Setup.propose;
import static io.balsa.raft.thesis.Operator.answer;
import static io.balsa.raft.thesis.Operator.change;
import static io.balsa.raft.thesis.Operator.commits;
import static io.balsa.raft.thesis.Operator.heard;
import static io.balsa.raft.thesis.Operator.id;
import static io.balsa.raft.thesis.Operator.member;
import static io.balsa.raft.thesis.Operator.refusal;
import static io.balsa.raft.thesis.Operator.transfer;
import static io.balsa.raft.thesis.Operator.transferToAnyVoter;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.core.Input;
import io.balsa.raft.core.Readiness;
import io.balsa.raft.core.Setup;
import io.balsa.raft.core.TestServer;
import io.balsa.raft.message.HeartbeatReply;
import io.balsa.raft.message.TimeoutNow;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Leadership goes only to a voter that can take it, and otherwise to the next one. Node 2 has the highest priority. */
class SuccessorChoiceTest {

    private final TestServer leader = Setup.of(
                    Membership.ofVoters(List.of(member(1), member(2).withPriority(2), member(3))))
            .leader(1);

    @Test
    void aSilentTargetCostsNoCommand() {
        transfer(leader, 2);

        assertRefusedWithoutPause(() -> {}, ChangeRefusal.TRANSFER_TIMED_OUT);
    }

    @Test
    void anAnswerToAnEarlierHeartbeatProvesNothing() {
        long earlier = leader.core().heartbeatRound();
        transfer(leader, 2);

        assertRefusedWithoutPause(() -> heard(leader, 2, earlier, 0), ChangeRefusal.TRANSFER_TIMED_OUT);
    }

    @Test
    void aTargetThatLacksEntriesCostsNoCommand() {
        propose(leader, "x");
        transfer(leader, 2);

        assertRefusedWithoutPause(() -> answer(leader, 2), ChangeRefusal.LAGS);
    }

    @ParameterizedTest
    @CsvSource({"DRAINING, NO_SUCCESSOR", "BEHIND, LAGS", "UNABLE, NO_SUCCESSOR"})
    void aTargetThatIsNotReadyCostsNoCommand(Readiness readiness, ChangeRefusal reason) {
        transfer(leader, 2);

        assertRefusedWithoutPause(() -> report(2, readiness), reason);
    }

    @Test
    void aTargetThatBecomesReadyInTimeTakesOver() {
        transfer(leader, 2);
        report(2, Readiness.BEHIND);

        leader.waits(Setup.HEARTBEAT);
        answer(leader, 2);

        assertThat(asked()).containsExactly(2L);
    }

    @Test
    void underLoadCommandsPauseOnlyUntilTheTargetHasTheRest() {
        propose(leader, "x");
        long atRequest = leader.core().lastIndex();
        transfer(leader, 2);
        answer(leader, 2);
        assertThat(acceptsCommand()).isTrue();

        acknowledge(leader, 2, atRequest);
        assertThat(acceptsCommand()).isFalse();
        assertThat(asked()).isEmpty();
        acknowledge(leader, 2, leader.core().lastIndex());

        assertThat(asked()).containsExactly(2L);
    }

    @ParameterizedTest
    @CsvSource({"DRAINING", "BEHIND", "UNABLE"})
    void withoutATargetTheNextVoterReplacesOneThatIsNotReady(Readiness readiness) {
        transferToAnyVoter(leader);

        report(2, readiness);
        answer(leader, 3);

        assertThat(asked()).containsExactly(3L);
    }

    @Test
    void aPreferredVoterThatIsSilentIsAwaitedOnlyBriefly() {
        transferToAnyVoter(leader);
        answer(leader, 3);
        assertThat(asked()).isEmpty();

        leader.waits(ELECTION_TIMEOUT / 4);

        assertThat(asked()).containsExactly(3L);
    }

    @Test
    void aDrainingVoterIsTheLastResort() {
        transferToAnyVoter(leader);

        report(2, Readiness.BEHIND);
        report(3, Readiness.DRAINING);

        assertThat(asked()).containsExactly(3L);
    }

    @Test
    void theNextVoterIsAskedIfTheFirstDoesNotTakeOver() {
        transferToAnyVoter(leader);
        answer(leader, 2);
        leader.waits(ELECTION_TIMEOUT / 2);
        answer(leader, 3);
        leader.waits(ELECTION_TIMEOUT / 2);
        assertThat(asked()).containsOnly(2L);

        answer(leader, 2, 3);

        assertThat(asked()).containsExactly(3L);
        assertThat(refusal(leader)).isEmpty();
    }

    @Test
    void thePauseEndsWhenTheTargetIsGone() {
        transfer(leader, 2);
        answer(leader, 2);

        leader.happens(new Input.PeerGone(id(2)));

        assertThat(refusal(leader)).contains(ChangeRefusal.NO_SUCCESSOR);
        assertThat(acceptsCommand()).isTrue();
    }

    @Test
    void aLeaderThatRemovesItselfUnderLoadHasASuccessorWithTheWholeLog() {
        report(2, Readiness.BEHIND);
        change(leader, MembershipChange.begin().remove(id(1)));
        assertThat(acceptsCommand()).isFalse();

        commits(leader, 2, 3);

        assertThat(asked()).containsExactly(3L);
    }

    @Test
    void aLeaderWithAFullDiskAsksOnlyVotersThatCanServe() {
        leader.happens(new Input.DiskSpaceChanged(false));

        for (int i = 0; i < 4; i++) {
            report(2, Readiness.BEHIND);
            answer(leader, 3);
            leader.waits(Setup.HEARTBEAT);
        }

        assertThat(asked()).containsOnly(3L);
    }

    /** Node 3 keeps the leader's quorum alive for an election timeout, while the target performs the given action. */
    private void assertRefusedWithoutPause(Runnable target, ChangeRefusal reason) {
        for (int i = 0; i < 4; i++) {
            target.run();
            answer(leader, 3);
            assertThat(acceptsCommand()).isTrue();
            leader.waits(ELECTION_TIMEOUT / 4);
        }
        assertThat(asked()).isEmpty();
        assertThat(refusal(leader)).contains(reason);
    }

    private void report(long follower, Readiness readiness) {
        HeartbeatReply reply = new HeartbeatReply(
                leader.core().currentTerm(), id(follower), id(1), leader.core().heartbeatRound());
        leader.happens(new Input.Received(reply, readiness));
    }

    private boolean acceptsCommand() {
        long before = leader.core().lastIndex();
        propose(leader, "x");
        leader.persists();
        return leader.core().lastIndex() > before;
    }

    private List<Long> asked() {
        return leader.takeSent(TimeoutNow.class).stream()
                .map(request -> request.to().value())
                .toList();
    }
}
