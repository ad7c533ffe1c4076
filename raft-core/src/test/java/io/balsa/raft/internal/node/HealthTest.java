package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.ONE;
import static io.balsa.raft.internal.node.SteppedNode.THREE;
import static io.balsa.raft.internal.node.SteppedNode.TWO;
import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.MemberStatus;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.event.EventLevel;
import io.balsa.raft.event.EventType;
import io.balsa.raft.event.RaftEvent;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.storage.LogPosition;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** An agent is blocked by stepping the consensus agent and the clock from inside the application's code. */
@DisplayName("HealthTest: Status and health")
class HealthTest {

    @AutoClose
    private final SteppedNode stepped = new SteppedNode(3).start().lead();

    private final RaftNode node = stepped.node;
    private final List<RaftEvent> events = new CopyOnWriteArrayList<>();
    private final List<RaftHealth> seen = new ArrayList<>();
    private final List<NodeId> asked = new ArrayList<>();
    private List<NodeId> responsive = List.of(TWO);

    /** Only the consensus agent runs, and only the responsive nodes reply. */
    private void block(int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            stepped.pause(Duration.ofMillis(100));
            for (Message message : stepped.transport.takeSent()) {
                if (message instanceof Heartbeat beat && responsive.contains(beat.to())) {
                    stepped.transport.receive(new HeartbeatReply(beat.term(), beat.to(), ONE, beat.round()));
                } else if (message instanceof TimeoutNow) {
                    asked.add(message.to());
                }
            }
            stepped.agents.step("consensus");
        }
        seen.add(node.health());
    }

    private void commit(int commands) {
        for (int i = 0; i < commands; i++) {
            var _ = stepped.propose("a");
        }
        stepped.agents.runAll();
        stepped.acknowledge();
    }

    @Test
    @DisplayName("shows at once on the leader that a voter has lost its disk")
    void wipedVoter() {
        long term = stepped.status().term();
        for (NodeId peer : List.of(TWO, THREE)) {
            stepped.receive(new HeartbeatReply(term, peer, ONE, 1, peer.value(), 0));
        }
        stepped.acknowledge(); // commits the entry with the first store, so that the second can follow
        stepped.advance(Duration.ofMillis(100));
        assertThat(node.health().problems()).isEmpty();

        stepped.receive(new HeartbeatReply(term, THREE, ONE, 2, 99, 0));

        assertThat(node.health().has(RaftHealth.Kind.CANNOT_VOTE)).isTrue();
    }

    @Test
    @DisplayName(
            "is not ready until a started follower has what was committed without it, but stays ready over later gaps")
    void catchingUp() {
        try (SteppedNode follower = new SteppedNode(3).start()) {
            follower.receive(SteppedNode.append(1, TWO, LogPosition.ZERO, 2, "a"));
            seen.add(follower.node.health());
            follower.receive(SteppedNode.append(1, TWO, new LogPosition(1, 1), 2, "b"));
            seen.add(follower.node.health());
            follower.receive(SteppedNode.append(1, TWO, new LogPosition(8, 1), 8, "after a lost frame"));
            seen.add(follower.node.health());
        }

        assertThat(seen).extracting(RaftHealth::ready).containsExactly(false, true, true);
        assertThat(seen.get(0).problems())
                .extracting(RaftHealth.Problem::kind)
                .containsExactly(
                        RaftHealth.Kind.BOOTSTRAP_INCOMPLETE, RaftHealth.Kind.BEHIND); // no entry names a store
    }

    private List<NodeId> transferTargets() {
        List<NodeId> targets = asked.stream().distinct().toList();
        asked.clear();
        return targets;
    }

    private void assertResigned() {
        assertThat(node.status().isLeader()).isFalse();
        assertThat(node.status().leader()).isEmpty();
        assertThat(node.members()).extracting(MemberStatus::role).containsOnly(RaftRole.FOLLOWER);
    }

    private void assertStoppedBy(String cause) {
        assertResigned();
        assertThat(node.health().live()).isFalse();
        assertThat(node.health().problems().get(0).sentence()).contains(cause);
        assertThat(failureOf(node.terminated())).hasMessageContaining(cause);
    }

    @Test
    @DisplayName("of a failed leader name no leader, and events say so once")
    void failed() {
        node.events().subscribe(EventLevel.INFO, 100, events::add);
        stepped.recorder.before = () -> {
            throw new InternalError("database full");
        };

        commit(1);

        assertStoppedBy("database full");
        node.close();
        assertThat(events)
                .extracting(RaftEvent::type)
                .containsOnlyOnce(EventType.STATE_CHANGED)
                .containsSequence(EventType.STATE_CHANGED, EventType.LEADER_CHANGED, EventType.ERROR);
    }

    @Test
    @DisplayName("of a closed leader name no leader")
    void closed() {
        node.events().subscribe(EventLevel.INFO, 100, events::add);

        node.close();

        assertResigned();
        assertThat(events).extracting(RaftEvent::type).contains(EventType.STATE_CHANGED, EventType.LEADER_CHANGED);
    }

    @Test
    @DisplayName("report a deleted store on an idle node")
    void deletedStore() {
        stepped.storage.deleted = true;
        stepped.pause(Duration.ofSeconds(1));
        assertThat(stepped.agents.nanosToDeadline("load")).isZero();

        stepped.agents.step("load");

        assertStoppedBy("the directory was deleted");
    }

    @Test
    @DisplayName("report a dead transport")
    void deadTransport() {
        stepped.transport.failure = Optional.of("the selector died");

        stepped.advance(Duration.ofMillis(100));

        assertStoppedBy("the selector died");
    }

    @Test
    @DisplayName("report a blocked apply thread until it resumes, and the leader transfers leadership")
    void blockedApply() {
        node.events().subscribe(EventLevel.WARN, 100, events::add);
        stepped.recorder.before = () -> {
            block(4);
            block(2);
        };

        commit(1);

        assertThat(seen).extracting(RaftHealth::ready).containsExactly(true, false);
        assertThat(seen.get(1).has(RaftHealth.Kind.STALLED)).isTrue();
        assertThat(transferTargets()).containsExactly(TWO);
        assertThat(node.health().ready()).isTrue();
        node.close();
        assertThat(events)
                .filteredOn(event -> "apply".equals(event.fields().get("context")))
                .hasSize(1);
    }

    @Test
    @DisplayName(
            "report no stall for an idle node or a long batch that progresses, during which a leader stays ready, but yields to a faster voter")
    void slowApply() {
        stepped.recorder.before = () -> block(3);

        commit(3);
        block(6);

        assertThat(seen).noneMatch(health -> health.has(RaftHealth.Kind.STALLED));
        assertThat(seen).extracting(RaftHealth::ready).containsOnly(true);
        assertThat(transferTargets()).containsExactly(TWO);
    }

    @Test
    @DisplayName("let a stalled former leader redirect proposals without its apply thread")
    void redirects() {
        CompletableFuture<Throwable> refusal = node.read(ReadPolicy.LOCAL, () -> {
            block(6);
            stepped.transport.receive(new Heartbeat(stepped.status().term() + 1, TWO, ONE, 0, 1));
            stepped.agents.step("consensus");
            return failureOf(stepped.propose("a"));
        });

        stepped.agents.runAll();

        assertThat(refusal).isCompletedWithValueMatching(NotLeaderException.class::isInstance);
    }

    @Test
    @DisplayName("report a consensus thread that is overdue")
    void blockedConsensus() {
        stepped.pause(Duration.ofSeconds(6));

        assertThat(node.health().ready()).isFalse();
        assertThat(node.health().problems())
                .anyMatch(problem -> problem.sentence().startsWith("the consensus thread"));
    }

    @Test
    @DisplayName("report a blocked export, during which the node still serves")
    void blockedExport() {
        stepped.recorder.takesSnapshots = true;

        var _ = node.snapshots()
                .trigger()
                .thenCompose(taken -> node.snapshots().export(new ByteArrayOutputStream() {
                    @Override
                    public void flush() {
                        block(6);
                    }
                }));
        stepped.agents.runAll();

        assertThat(seen).singleElement().matches(health -> health.ready() && health.has(RaftHealth.Kind.STALLED));
        assertThat(transferTargets()).isEmpty();
    }

    @Test
    @DisplayName("make a stalled leader try the fittest voter first in each stall, then the others")
    void successors() {
        responsive = List.of(TWO, THREE);
        var prioritized = node.membership()
                .setPriority(1, 9)
                .thenCompose(done -> node.membership().setPriority(3, 5));
        for (int i = 0; i < 4; i++) {
            commit(0);
        }
        assertThat(prioritized).isCompleted();
        stepped.receive(new AppendEntriesAccepted(
                stepped.status().term(), THREE, ONE, stepped.status().lastIndex()));

        for (int stall = 0; stall < 2; stall++) {
            var targets = node.read(ReadPolicy.LOCAL, () -> {
                block(17);
                return transferTargets();
            });
            stepped.agents.runAll();
            block(1);

            assertThat(targets).isCompletedWithValue(List.of(THREE, TWO));
        }
    }

    @Test
    void aLeaderIsNotReadyWhileItsReadsWaitForAQuorum() {
        RaftConfig config = SteppedNode.config().build();
        try (SteppedCluster slow = new SteppedCluster(3, config)) {
            long id = slow.awaitLeader();
            RaftNode leader = slow.node(id);
            slow.advance(Duration.ofSeconds(1));
            slow.loses = HeartbeatReply.class::isInstance;

            CompletableFuture<Long> read = leader.readIndex();
            for (long millis = -500; millis < config.silenceThreshold().toMillis(); millis += 100) {
                assertThat(slow.propose(id, "keeps the quorum")).isCompleted();
                slow.advance(Duration.ofMillis(100));
            }

            assertThat(read).isNotDone();
            assertThat(leader.health().has(RaftHealth.Kind.BEHIND)).isTrue();
            assertThat(leader.health().ready()).isFalse();

            slow.loses = message -> false;
            slow.advance(Duration.ofSeconds(1));
            assertThat(leader.health().ready()).isTrue();
        }
    }
}
