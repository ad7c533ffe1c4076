package io.balsa.raft.internal.feature.selfmanaged;

import static io.balsa.raft.internal.core.Setup.ELECTION_TIMEOUT;
import static io.balsa.raft.internal.core.Setup.HEARTBEAT;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A <em>spare</em> is a learner that the policy may promote; the observer reports it as {@code stable}. A learner stops
 * being a spare as soon as its leader can know that it is unhealthy.
 */
final class SpareHealthTest {

    private static final NodeId SPARE = NodeId.of(2);
    private static final long STORE = Setup.storeOf(2);

    private final TestServer leader =
            Setup.of(Setup.membership(Set.of(1L), Set.of(), Set.of(2L))).leader(1);
    private final Observer observer = new Observer(leader.core(), ELECTION_TIMEOUT);

    @BeforeEach
    void becomeSpare() {
        assertThat(isSpareAfterReplying(4 * ELECTION_TIMEOUT)).isTrue();
    }

    @Test
    void aDeadLearnerIsNoSpare() {
        leader.step(new Input.PeerGone(SPARE));

        assertThat(isSpare()).isFalse();
        assertThat(operatorCanPromote()).isFalse();
    }

    @Test
    void aSilenceOfThreeHeartbeatsDelaysThePromotionUntilTheNextReply() {
        leader.advanceTime(3 * HEARTBEAT);

        assertThat(isSpare()).isFalse();
        assertThat(isSpareAfterReplying(HEARTBEAT)).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"BEHIND", "UNABLE"})
    void aLearnerThatWasNotReadyMustQualifyAgain(Readiness readiness) {
        reply(STORE, readiness);

        assertThat(isSpare()).isFalse();
        assertThat(isSpareAfterReplying(ELECTION_TIMEOUT)).isFalse();
        assertThat(isSpareAfterReplying(3 * ELECTION_TIMEOUT)).isTrue();
    }

    @Test
    void anOperatorCannotPromoteALearnerThatIsUnable() {
        reply(STORE, Readiness.UNABLE);
        assertThat(operatorCanPromote()).isFalse();

        reply(STORE, Readiness.READY);
        assertThat(operatorCanPromote()).isTrue();
    }

    @Test
    void aLaggingLearnerIsNoSpare() {
        Setup.propose(leader, "x");

        assertThat(isSpareAfterReplying(3 * ELECTION_TIMEOUT)).isFalse();
    }

    @Test
    void aWipedLearnerIsNoSpare() {
        reply(STORE + 1, Readiness.READY);

        assertThat(isSpare()).isFalse();
    }

    @Test
    void aDivergedLearnerIsNoSpare() {
        assertThat(observer.observe(Set.of(SPARE), leader.nowNanos()).get(SPARE).stable())
                .isFalse();
    }

    private boolean isSpareAfterReplying(long nanos) {
        boolean spare = false;
        for (long passed = 0; passed < nanos; passed += HEARTBEAT) {
            reply(STORE, Readiness.READY);
            spare = isSpare();
        }
        return spare;
    }

    private void reply(long store, Readiness readiness) {
        leader.advanceTime(HEARTBEAT);
        long term = leader.core().currentTerm();
        leader.step(new Input.Received(
                new HeartbeatReply(term, SPARE, leader.self(), leader.core().heartbeatRound(), store, 0), readiness));
    }

    private boolean isSpare() {
        return observer.observe(Set.of(), leader.nowNanos()).get(SPARE).stable();
    }

    private boolean operatorCanPromote() {
        leader.step(new Input.ChangeRequested(1, MembershipChange.begin().promote(SPARE)));
        return leader.core().membership().isVoter(SPARE);
    }
}
