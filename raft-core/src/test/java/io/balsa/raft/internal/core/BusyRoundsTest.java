package io.balsa.raft.internal.core;

import static io.balsa.raft.internal.core.Setup.ELECTION_TIMEOUT;
import static io.balsa.raft.internal.core.Setup.ONE;
import static io.balsa.raft.internal.core.Setup.THREE;
import static io.balsa.raft.internal.core.Setup.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.storage.LogPosition;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a leader on a crowded host sends its heartbeats. Times are in ticks, of which an election timeout has 20. */
class BusyRoundsTest {

    private static final long TICK = ELECTION_TIMEOUT / 20;
    private static final List<NodeId> BOTH = List.of(TWO, THREE);

    private final Setup setup = Setup.cluster(3).withStoreIds();
    private TestServer leader;
    private Readiness readiness = Readiness.READY;
    private boolean reportsLoss;
    private boolean losesHeartbeats;

    /** Returns just after a round. */
    private void start() {
        leader = setup.leader(1);
        leader.handle(new Input.Crowded(true));
        leader.handle(new Input.SkippedRoundsAllowed(true));
        leader.advanceToDeadline();
        replyToHeartbeats();
    }

    /** Proposes a command in each tick, and returns the ticks in which rounds were sent. */
    private List<Integer> rounds(int ticks, int busyTicks, List<NodeId> acknowledging) {
        List<Integer> rounds = new ArrayList<>();
        for (int tick = 1; tick <= ticks; tick++) {
            leader.advanceTime(TICK);
            if (replyToHeartbeats()) {
                rounds.add(tick);
            }
            if (tick <= busyTicks) {
                Setup.propose(leader, "x");
                leader.sync();
                acknowledging.forEach(this::acknowledge);
            }
        }
        return rounds;
    }

    private void acknowledge(NodeId follower) {
        RaftCore core = leader.core();
        leader.receive(new AppendEntriesAccepted(
                core.currentTerm(), follower, ONE, core.lastIndex(), Setup.storeOf(follower.value())));
    }

    private boolean replyToHeartbeats() {
        List<Heartbeat> sent = leader.takeSent(Heartbeat.class);
        for (Heartbeat heartbeat : losesHeartbeats ? List.<Heartbeat>of() : sent) {
            NodeId from = heartbeat.to();
            HeartbeatReply reply =
                    new HeartbeatReply(heartbeat.term(), from, ONE, heartbeat.round(), Setup.storeOf(from.value()), 0);
            leader.handle(new Input.Received(reply, readiness));
            if (reportsLoss) {
                LogPosition last = Setup.at(leader.core().lastIndex(), heartbeat.term());
                leader.receive(new AppendEntriesRejected(
                        heartbeat.term(), from, ONE, AppendEntriesRejected.NO_REQUEST, last, /* lost= */ true));
            }
        }
        return !sent.isEmpty();
    }

    private void assertSendsEveryRound() {
        assertThat(rounds(24, 24, BOTH)).containsExactly(8, 16, 24);
    }

    @Test
    void aBusyLeaderSendsOneRoundInTwoElectionTimeouts() {
        start();

        assertThat(rounds(80, 80, BOTH)).containsExactly(40, 80);
    }

    @Test
    void aShortSilenceThresholdShortensTheGap() {
        setup.silence(2 * ELECTION_TIMEOUT);
        start();

        assertThat(rounds(32, 32, BOTH)).containsExactly(16, 32);
    }

    @Test
    void aRoundFollowsTheLastCommandWithinOneInterval() {
        start();

        assertThat(rounds(30, 13, BOTH)).containsExactly(21, 29);
    }

    @Test
    void roundsReturnWhenOneFollowerStopsAcknowledging() {
        start();
        assertThat(rounds(10, 10, BOTH)).isEmpty();

        assertThat(rounds(20, 20, List.of(TWO))).containsExactly(12, 20);
    }

    @Test
    void leasesKeepEveryRound() {
        setup.leases(ELECTION_TIMEOUT / 2);
        start();

        assertSendsEveryRound();
    }

    @Test
    void aFollowerThatIsNotReadyKeepsEveryRound() {
        readiness = Readiness.UNABLE;
        start();

        assertSendsEveryRound();
    }

    @Test
    void aRepairKeepsEveryRound() {
        reportsLoss = true;
        start();

        assertSendsEveryRound();
    }

    @Test
    void aLostRoundIsRepeatedOnTime() {
        losesHeartbeats = true;
        start();

        assertSendsEveryRound();
    }

    @Test
    void theRuntimeCanForbidSkipping() {
        start();
        leader.handle(new Input.SkippedRoundsAllowed(false));

        assertSendsEveryRound();
    }
}
