package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.LocalCluster.get;
import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Levels;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.SequenceReusedException;
import io.balsa.raft.SessionRetry;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.event.EventEmitter;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.shared.session.SessionLimits;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.transport.LocalNetwork;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two killed clients have filled the session table of a node at library level 2, which is then upgraded. */
final class KilledClientsTest {

    private static final SessionLimits LIMITS = new SessionLimits(10, 1, 2, 100, 100);
    private static final NodeId SELF = NodeId.of(1);

    private final MemoryStorage storage = new MemoryStorage();

    @AutoClose
    private RaftNode node;

    private long firstKilled;

    @BeforeEach
    void fillAndUpgrade() throws Exception {
        start(new SupportedLevels(2, 1, 1));
        RaftSession first = open();
        firstKilled = first.id();
        get(first.propose(bytes("a")));
        get(open().propose(bytes("b")));
        restartFromSnapshot();
    }

    @Test
    void healthNamesTheConditionAndTheRemedy() {
        assertThat(node.health().problems()).singleElement().satisfies(problem -> {
            assertThat(problem.kind()).isEqualTo(RaftHealth.Kind.SESSIONS_FULL);
            assertThat(problem.sentence()).contains("activate library level 3");
        });
        assertThatThrownBy(() -> get(open().propose(bytes("c")))).hasMessageContaining("too many unacknowledged");
    }

    @Test
    void levelThreeServesNewClients() throws Exception {
        get(node.features().activate(new Levels(3, 1)));

        assertThat(node.health().problems()).isEmpty();
        assertThat(get(open().propose(bytes("c"))).index()).isPositive();
    }

    @Test
    void aRetryOfAForgottenCommandHasAnUnknownOutcomeAndItsSessionGoesOn() throws Exception {
        get(node.features().activate(new Levels(3, 1)));
        get(open().propose(bytes("c")));
        restartFromSnapshot();

        RaftSession resumed = RaftSession.resume(
                node.sessions(), firstKilled, 2, new TreeMap<>(Map.of(1L, bytes("a"))), SessionRetry.never());

        assertThatThrownBy(() -> get(resumed.resolve(1)))
                .cause()
                .isInstanceOfSatisfying(
                        SequenceReusedException.class,
                        forgotten -> assertThat(forgotten.outcome()).isEqualTo(Outcome.UNKNOWN));
        assertThat(get(resumed.propose(bytes("d"))).result()).isEqualTo(bytes("4"));
    }

    private RaftSession open() throws Exception {
        return get(RaftSession.open(node.sessions(), 1_000, SessionRetry.never()));
    }

    private void restartFromSnapshot() throws Exception {
        get(node.snapshots().covering(get(node.readIndex())));
        node.close();
        start(SupportedLevels.DEFAULT);
    }

    private void start(SupportedLevels levels) throws Exception {
        RaftConfig config = RaftConfig.defaults();
        NodeParts parts = new NodeParts(
                "test",
                SELF,
                SteppedNode.voters(1),
                new LocalCluster.Journal(),
                storage,
                new LocalNetwork(1).transport(),
                config,
                Runnable::run,
                new EventEmitter(SELF),
                new NodeParts.Options(true, Map.of(), List.of(), false, LIMITS));
        node = new NodeRuntime(parts, NodeEnvironment.production(SELF, config.idleStrategy()), levels);
        node.start();
        get(node.awaitLeader());
        get(node.barrier());
    }
}
