package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ELECTION_TIMEOUT;
import static io.balsa.raft.internal.core.Setup.HEARTBEAT;
import static io.balsa.raft.internal.core.Setup.ONE;
import static io.balsa.raft.internal.core.Setup.THREE;
import static io.balsa.raft.internal.core.Setup.TWO;
import static io.balsa.raft.internal.core.Setup.propose;
import static io.balsa.raft.thesis.Actions.coreEvents;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader whose followers report that their disks cannot store commands (ADR 187). */
final class FullFollowersTest {

    private final TestServer leader = Setup.cluster(3).leader(1);

    /** The followers reply to the next heartbeat, in the order of their ids. The remaining ones are silent. */
    private void report(Readiness... reports) {
        leader.takeSent();
        leader.advanceTime(HEARTBEAT);
        Heartbeat heartbeat = leader.takeSent(Heartbeat.class).get(0);
        for (int i = 0; i < reports.length; i++) {
            var reply = new HeartbeatReply(heartbeat.term(), NodeId.of(2L + i), ONE, heartbeat.round());
            leader.handle(new Input.Received(reply, reports[i]));
        }
    }

    private boolean acceptsCommand() {
        long lastIndex = leader.core().lastIndex();
        propose(leader, "x");
        boolean appended = leader.core().lastIndex() > lastIndex;
        assertThat(coreEvents(leader, CoreEvent.ProposalsRefused.class))
                .extracting(CoreEvent.ProposalsRefused::reason)
                .isEqualTo(appended ? List.of() : List.of(CoreEvent.Refusal.DISK_FULL));
        return appended;
    }

    @ParameterizedTest
    @CsvSource({
        "DISK_FULL, DISK_FULL, false",
        "DISK_FULL, READY, true",
        "DISK_FULL, UNABLE, true",
        "DISK_FULL, DISK_STALLED, true",
        "UNABLE, UNABLE, true"
    })
    void refusesCommandsOnlyIfNoQuorumHasSpace(Readiness second, Readiness third, boolean accepts) {
        report(second, third);

        assertThat(acceptsCommand()).isEqualTo(accepts);
    }

    @Test
    void acceptsCommandsAgainOnceAFollowerHasSpace() {
        report(Readiness.DISK_FULL, Readiness.DISK_FULL);
        report(Readiness.DISK_FULL, Readiness.READY);

        assertThat(acceptsCommand()).isTrue();
    }

    @Test
    void anIdleGroupStaysAwakeUntilItsLeaderLearnsThatAFollowerHasSpace() {
        for (long waited = 0; waited < 2 * ELECTION_TIMEOUT; waited += HEARTBEAT) {
            report(Readiness.READY, Readiness.READY); // the leader waits this long for store ids
        }
        assertThat(leader.core().canQuiesce(Set.of(TWO, THREE))).isTrue();

        report(Readiness.READY, Readiness.DISK_FULL);
        assertThat(leader.core().canQuiesce(Set.of(TWO, THREE))).isFalse();
        assertThat(leader.core().canQuiesce(Set.of(TWO))).isTrue(); // the full follower's host is down

        report(Readiness.READY, Readiness.READY);
        assertThat(leader.core().canQuiesce(Set.of(TWO, THREE))).isTrue();
    }

    @Test
    void aSilentFollowerCountsAsHavingSpace() {
        report(Readiness.DISK_FULL, Readiness.DISK_FULL);
        for (long waited = 0; waited < ELECTION_TIMEOUT; waited += HEARTBEAT) {
            assertThat(acceptsCommand()).isFalse();
            report(Readiness.DISK_FULL);
        }

        assertThat(acceptsCommand()).isTrue();
    }

    @Test
    void aFollowerReportsItsFullDiskWithoutWaitingForAHeartbeat() {
        TestServer follower = Setup.cluster(3).server(2);
        follower.receive(new Heartbeat(1, ONE, TWO, /* leaderCommit= */ 0, /* round= */ 7));
        follower.sync();
        List<HeartbeatReply> first = follower.takeSent(HeartbeatReply.class);

        follower.handle(new Input.DiskSpaceChanged(false));

        assertThat(follower.takeSent(HeartbeatReply.class)).hasSize(1).isEqualTo(first);
    }

    @ParameterizedTest
    @CsvSource({
        "READY, READY, true",
        "DISK_FULL, READY, true",
        "DISK_FULL, UNABLE, true",
        "DISK_FULL, DISK_FULL, false",
        "DISK_FULL, DISK_STALLED, false"
    })
    void aLargeEntryExcusesAStallOnlyWhileAFollowerCouldStoreIt(Readiness second, Readiness third, boolean excused) {
        propose(leader, "x".repeat(1 << 20));
        leader.sync();

        for (long waited = 0; waited < 3 * ELECTION_TIMEOUT; waited += HEARTBEAT) {
            report(second, third);
        }

        assertThat(leader.core().commitStallNanos())
                .matches(nanos -> excused ? nanos == 0 : nanos > 2 * ELECTION_TIMEOUT);
    }
}
