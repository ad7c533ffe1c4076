package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.LocalCluster.applied;
import static io.balsa.raft.internal.node.LocalCluster.get;
import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.event.ElectionEvent;
import io.balsa.raft.event.EventLevel;
import io.balsa.raft.event.EventLogger;
import io.balsa.raft.event.EventType;
import io.balsa.raft.event.LogEvent;
import io.balsa.raft.event.MemberEvent;
import io.balsa.raft.event.NodeEvent;
import io.balsa.raft.event.RaftEvent;
import io.balsa.raft.event.RoleEvent;
import io.balsa.raft.event.SnapshotEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@DisplayName("NodeEventsTest: The events of a cluster")
@Timeout(120)
class NodeEventsTest {

    /** Without PreVote, so that a partitioned server really campaigns. */
    private static final RaftConfig CONFIG = RaftConfig.builder()
            .electionTimeout(Duration.ofMillis(300))
            .heartbeatInterval(Duration.ofMillis(50))
            .silenceThreshold(Duration.ofMillis(700))
            .preVote(false)
            .snapshots(
                    SnapshotConfig.builder().everyEntries(20).trailingEntries(0).build())
            .build();

    private final Queue<RaftEvent> events = new ConcurrentLinkedQueue<>();

    private final EventLogger recorder = new EventLogger() {
        @Override
        public EventLevel level() {
            return EventLevel.DEBUG;
        }

        @Override
        public void log(RaftEvent event) {
            events.add(event);
        }
    };

    private Set<EventType> seen() {
        Set<EventType> types = EnumSet.noneOf(EventType.class);
        events.forEach(event -> types.add(event.type()));
        return types;
    }

    private <T extends RaftEvent> List<T> of(int node, Class<T> type) {
        return events.stream()
                .filter(event -> event.nodeId().value() == node && type.isInstance(event))
                .map(type::cast)
                .toList();
    }

    private void awaitAll(EventType... types) {
        await().untilAsserted(() -> assertThat(seen()).contains(types));
    }

    @Test
    @DisplayName(
            "cover every event type in a run with elections, snapshots, membership changes, partitions and a failure")
    @Tag("long")
    void tellOfALife() throws Exception {
        try (LocalCluster cluster =
                new LocalCluster(3).config(CONFIG).events(recorder).startAll()) {
            int leader = cluster.awaitServingLeader();
            for (int i = 0; i < 30; i++) {
                applied(cluster.node(leader), "c" + i);
            }
            awaitAll(EventType.SNAPSHOT_CREATING, EventType.SNAPSHOT_CREATED, EventType.MESSAGE_SENT);

            joinAndLeave(cluster);
            cutOffAFollower(cluster);
            cluster.node(leader).events().emitCustom("performance_analysis", Map.of("operation", "bulk load"));
            awaitAll(EventType.CUSTOM);
        }
        failANode();
        joinByItself();

        assertThat(seen()).containsExactlyInAnyOrder(EventType.values());
    }

    /** The log that a new server would need is gone, so it gets a snapshot. */
    private void joinAndLeave(LocalCluster cluster) throws Exception {
        try (RaftNode joiner =
                cluster.builder(4, new LocalCluster.Journal()).join().build()) {
            joiner.start();
            await().until(() -> succeeds(() ->
                    get(cluster.node(cluster.awaitServingLeader()).membership().addLearner(4, "local:4"))));
            awaitAll(EventType.SNAPSHOT_STARTED, EventType.SNAPSHOT_COMPLETED, EventType.SNAPSHOT_APPLIED);
            await().until(() -> succeeds(() ->
                    get(cluster.node(cluster.awaitServingLeader()).membership().remove(4))));
            awaitAll(EventType.MEMBER_ADDED, EventType.MEMBER_REMOVED);
        }
    }

    private void joinByItself() {
        List<RaftNode> nodes = new ArrayList<>();
        try (LocalCluster cluster = new LocalCluster(3).config(CONFIG).events(recorder)) {
            try {
                for (int id = 1; id <= 4; id++) {
                    nodes.add(cluster.builder(id, new LocalCluster.Journal())
                            .selfManaged("local:" + id, MembershipPolicy.voters(3))
                            .build());
                    nodes.get(id - 1).start();
                }
                awaitAll(EventType.MEMBER_DECISION);
            } finally {
                nodes.forEach(RaftNode::close);
            }
        }
        assertThat(events)
                .filteredOn(MemberEvent.Decided.class::isInstance)
                .map(RaftEvent::fields)
                .contains(Map.of("member_id", 4L, "address", "local:4", "action", "add", "reason", "it asked to join"));
    }

    private interface Request {
        void run() throws Exception;
    }

    private static boolean succeeds(Request request) throws Exception {
        try {
            request.run();
            return true;
        } catch (ExecutionException e) {
            return false; // refused for now, or the leader was lost
        }
    }

    /** The node campaigns in vain. When it returns, its log is behind, so it gets no votes. */
    private void cutOffAFollower(LocalCluster cluster) {
        await().until(() -> {
            int leader = cluster.awaitServingLeader();
            NodeId follower = NodeId.of(leader % 3 + 1);
            int lost = of((int) follower.value(), ElectionEvent.Lost.class).size();
            for (int other = 1; other <= 3; other++) {
                cluster.network().cut(NodeId.of(other), follower);
                cluster.network().cut(follower, NodeId.of(other));
            }
            await().until(() ->
                    of((int) follower.value(), ElectionEvent.Lost.class).size() > lost);
            applied(cluster.node(leader), "meanwhile");
            await().until(() -> seen().contains(EventType.WARNING));
            cluster.network().heal();
            cluster.awaitServingLeader();
            return seen().containsAll(List.of(EventType.VOTE_DENIED, EventType.MESSAGE_FAILED));
        });
    }

    private void failANode() throws Exception {
        try (LocalCluster alone = new LocalCluster(1).events(recorder);
                RaftNode node = alone.builder(1, command -> {
                            throw new IllegalStateException("this state machine fails");
                        })
                        .build()) {
            node.start();
            get(node.awaitLeader());
            var _ = node.propose(bytes("x"));
            awaitAll(EventType.ERROR);
        }
        awaitAll(EventType.NODE_STOPPED);
    }

    @Test
    @DisplayName("describe one server from start to stop, in order and with correct values")
    void areInOrder() throws Exception {
        try (LocalCluster cluster =
                new LocalCluster(1).config(CONFIG).events(recorder).startAll()) {
            cluster.awaitServingLeader();
            for (int i = 0; i < 150; i++) {
                applied(cluster.node(1), "c" + i);
            }
            await().until(() -> seen().contains(EventType.SNAPSHOT_CREATED));
        }

        List<RaftEvent> all = List.copyOf(events);
        assertThat(all.get(0)).isInstanceOf(NodeEvent.Starting.class);
        assertThat(all.get(all.size() - 1)).isInstanceOf(NodeEvent.Stopped.class);
        assertThat(all.stream().filter(RoleEvent.LeaderChanged.class::isInstance))
                .extracting(event -> ((RoleEvent.LeaderChanged) event).newLeader())
                .containsExactly(Optional.of(NodeId.of(1)), Optional.empty());
        assertThat(of(1, ElectionEvent.Won.class)).singleElement().satisfies(won -> {
            assertThat(won.voteCount()).isEqualTo(1);
            assertThat(won.term()).isEqualTo(1);
        });
        assertThat(of(1, RoleEvent.TermChanged.class)).singleElement().satisfies(term -> {
            assertThat(term.oldTerm()).isZero();
            assertThat(term.newTerm()).isEqualTo(1);
        });
        assertThat(of(1, LogEvent.Appended.class)).isNotEmpty().allSatisfy(appended -> {
            assertThat(appended.lastIndex() - appended.firstIndex() + 1).isEqualTo(appended.entryCount());
            assertThat(appended.duration()).isPositive();
        });
        long committed = of(1, LogEvent.Committed.class).stream()
                .mapToLong(LogEvent.Committed::entryCount)
                .sum();
        assertThat(committed).isGreaterThan(150);
        assertThat(of(1, LogEvent.Applied.class).stream()
                        .mapToLong(applied -> applied.lastIndex() - applied.firstIndex() + 1)
                        .sum())
                .isEqualTo(committed);
        assertThat(of(1, SnapshotEvent.Created.class)).isNotEmpty().allSatisfy(created -> {
            assertThat(created.sizeBytes()).isPositive();
            assertThat(created.index()).isPositive();
        });
        assertThat(of(1, MemberEvent.class)).isEmpty();
    }
}
