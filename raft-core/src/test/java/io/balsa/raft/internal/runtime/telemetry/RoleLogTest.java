package io.balsa.raft.internal.runtime.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.internal.core.CoreEvent;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("RoleLogTest: The role log")
class RoleLogTest {

    private static final NodeId ONE = NodeId.of(1);
    private static final NodeId TWO = NodeId.of(2);

    @AutoClose
    private final CapturedLog lines = new CapturedLog();

    private final RoleLog log = new RoleLog(new NodeIdentity("log-test", ONE, 7), /* logsSilence= */ true);

    private void roleChanges(RaftRole role, long term, Optional<NodeId> leader) {
        log.onCoreEvent(new CoreEvent.RoleChanged(role, term, leader));
    }

    private List<String> at(Level level) {
        return lines.containing("cluster=log-test").stream() // other tests may log at the same time
                .filter(line -> line.startsWith(level + " "))
                .map(line -> line.substring(line.indexOf(' ') + 1))
                .toList();
    }

    @Test
    @DisplayName("records each change of role, leader or term")
    void leaders() {
        roleChanges(RaftRole.LEADER, 3, Optional.of(ONE));
        roleChanges(RaftRole.FOLLOWER, 4, Optional.of(TWO));
        roleChanges(RaftRole.LEARNER, 4, Optional.of(TWO));

        assertThat(at(Level.INFO))
                .containsExactly(
                        "node=1 cluster=log-test term=3 role=LEADER leader=1",
                        "node=1 cluster=log-test term=4 role=FOLLOWER leader=2",
                        "node=1 cluster=log-test term=4 role=LEARNER leader=2");
    }

    @Test
    @DisplayName("records a loss of leadership, even if no successor is known yet")
    void lostLeadership() {
        roleChanges(RaftRole.LEADER, 3, Optional.of(ONE));
        roleChanges(RaftRole.FOLLOWER, 4, Optional.empty());

        assertThat(at(Level.INFO))
                .hasSize(2)
                .last()
                .isEqualTo("node=1 cluster=log-test term=4 role=FOLLOWER leader=none");
    }

    @Test
    @DisplayName("omits the campaigns of a server without a leader, so failed elections do not fill the log")
    void elections() {
        for (long term = 1; term < 10; term++) {
            roleChanges(RaftRole.PRE_CANDIDATE, term, Optional.empty());
            roleChanges(RaftRole.CANDIDATE, term, Optional.empty());
            roleChanges(RaftRole.FOLLOWER, term + 1, Optional.empty());
        }

        assertThat(at(Level.INFO)).isEmpty();
    }

    @Test
    @DisplayName("records each membership with its log index")
    void memberships() {
        Membership membership = Membership.ofVoters(List.of(Member.of(1, "local:1"), Member.of(2, "local:2")));

        log.onCoreEvent(new CoreEvent.MembershipChanged(membership, 12));

        assertThat(at(Level.INFO))
                .hasSize(1)
                .first()
                .asString()
                .contains("index=12", "local:2", "voters=", "learners=");
    }

    @Test
    @DisplayName("warns when a peer is silent, and records when it responds again")
    void silence() {
        log.onCoreEvent(new CoreEvent.PeerSilence(TWO, true, TimeUnit.MILLISECONDS.toNanos(5001)));
        log.onCoreEvent(new CoreEvent.PeerSilence(TWO, false, 0));

        assertThat(at(Level.WARN)).containsExactly("node=1 cluster=log-test peer=2 suspected: silent for 5001 ms");
        assertThat(at(Level.INFO)).containsExactly("node=1 cluster=log-test peer=2 is responding again");
    }

    @Test
    @DisplayName("warns when a peer returns with a new store")
    void lostStore() {
        log.onCoreEvent(new CoreEvent.StoreLost(TWO, 0xabc, 0xdef));

        assertThat(at(Level.WARN))
                .containsExactly(
                        "node=1 cluster=log-test peer=2 has lost its store abc and came back with def: it has no"
                                + " vote until it has caught up");
    }
}
