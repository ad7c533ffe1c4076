package io.balsa.raft.internal.host;

import static io.balsa.raft.internal.host.Hosts.THREE;
import static io.balsa.raft.internal.host.Hosts.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.LeadershipListener;
import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.event.EventLevel;
import io.balsa.raft.event.EventLogger;
import io.balsa.raft.event.RaftEvent;
import io.balsa.raft.internal.node.GatedDatabase;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.storage.HostStorage;
import io.balsa.raft.transport.Transport;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** However a replica is stopped, its listeners return first, and its database, budget, threads and files are released. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
final class HostStoppingTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /** The ways to stop group 0. */
    enum Stop {
        CLOSE_HOST,
        CLOSE_REPLICA,
        RESTART,
        DESTROY;

        CompletableFuture<?> begin(RaftHost host) {
            return switch (this) {
                case CLOSE_HOST -> inBackground(host::close);
                case CLOSE_REPLICA -> inBackground(host.group(0)::close);
                case RESTART -> host.restart(0);
                case DESTROY -> host.destroy(0);
            };
        }

        private static CompletableFuture<?> inBackground(Runnable close) {
            return CompletableFuture.runAsync(close, task -> new Thread(task).start());
        }
    }

    private final GatedHosts cluster = new GatedHosts();
    private final Hosts hosts = cluster.hosts;

    @AfterEach
    void close() {
        cluster.close();
        eventually(() -> assertThat(GatedHosts.threads("")).isEmpty());
    }

    @ParameterizedTest
    @EnumSource
    void aRestoreIsCancelledAndItsDatabaseClosed(Stop stop) {
        cluster.store(1 << 20);
        RaftHost host = cluster.start(1, group -> cluster.gated("restore"));
        cluster.awaitCall(0, "restore");
        var calls = cluster.calls(0);
        RaftNode node = hosts.leader(0);

        var stopped = stop.begin(host);
        eventually(() -> assertThat(host.status().stopped()).isOne());
        if (stop == Stop.CLOSE_HOST) {
            eventually(() -> assertThat(GatedHosts.threads("apply")).isEmpty());
        }
        assertThat(host.destroy(1)).failsWithin(PATIENCE); // requests run in order, so the first has halted the replica
        cluster.gate.complete(null);

        assertThat(stopped).succeedsWithin(PATIENCE);
        assertThat(node.terminated()).succeedsWithin(PATIENCE);
        assertThat(calls).containsExactly("restore", "close");
    }

    @ParameterizedTest
    @EnumSource
    void theReplicaLeadsUntilItsListenerHasReturned(Stop stop) {
        hosts.config.transferOnClose(true).closeTimeout(Duration.ofMinutes(1));
        hosts.startThree(1);
        RaftNode leader = hosts.leader(0);
        Job job = new Job(leader);

        var stopped = stop.begin(hosts.host(hosts.leaderId(0)));
        job.stopping.join();

        await().during(Duration.ofMillis(100)).until(() -> leader.status().isLeader() && !stopped.isDone());
        cluster.gate.complete(null);
        assertThat(stopped).succeedsWithin(PATIENCE);
    }

    @ParameterizedTest
    @EnumSource
    void aListenerThatHangsDelaysOnlyUntilTheTimeout(Stop stop) {
        hosts.config.closeTimeout(Duration.ofMillis(200));
        RaftHost host = hosts.start(1);
        Job job = new Job(host.create(0, THREE.subList(0, 1)).join());

        assertThat(stop.begin(host)).succeedsWithin(PATIENCE);

        assertThat(job.stopping).succeedsWithin(PATIENCE);
    }

    @Test
    void aThreadThatOutlastsTheCloseReleasesDatabaseAndStorageWhenItReturns() {
        cluster.store(1);
        hosts.config.closeTimeout(Duration.ofMillis(100));
        RaftHost host = cluster.start(1, group -> cluster.gated("restore"));
        HostStorage storage = hosts.stores.get(1L);
        cluster.awaitCall(0, "restore");
        host.close();
        assertThatThrownBy(() -> storage.open(host.identity())).hasMessageContaining("in use");

        cluster.gate.complete(null);

        cluster.awaitCall(0, "close");
        eventually(() -> assertThatCode(() -> storage.open(host.identity())).doesNotThrowAnyException());
    }

    @Test
    void aReplicaWhoseOpeningOutlastsTheCloseIsClosedAfterwards() {
        CompletableFuture<RaftNode> opening = new CompletableFuture<>();
        hosts.config.closeTimeout(Duration.ofMillis(1));
        hosts.settings = builder -> builder.dedicatedApplyThread(group -> true).onOpen((node, group) -> {
            opening.complete(node);
            cluster.gate.join();
        });
        RaftHost host = hosts.start(1);
        CompletableFuture<RaftNode> created = host.create(0, THREE.subList(0, 1));
        RaftNode replica = opening.join();
        host.close();
        assertThatThrownBy(() -> created.getNow(null)).hasCauseInstanceOf(NodeStoppedException.class);

        cluster.gate.complete(null);

        assertThat(replica.terminated()).succeedsWithin(PATIENCE);
    }

    @Test
    void aHostWhoseStartOutlastsTheCloseIsClosedAfterwards() {
        cluster.store(1, 1);
        hosts.config.closeTimeout(Duration.ofMillis(50));
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        cluster.settings = builder -> builder.onOpen((node, group) -> {
            if (group == 1) {
                blocked.complete(null);
                cluster.gate.join();
            }
        });
        var started = Stop.inBackground(() -> cluster.start(1, group -> new GatedDatabase(1)));
        blocked.join();
        RaftHost host = hosts.host(1);

        host.close();

        cluster.awaitCall(0, "close");
        assertThat(host.terminated()).isNotDone();
        cluster.gate.complete(null);
        assertThatThrownBy(started::join).hasCauseInstanceOf(NodeStoppedException.class);
        assertThat(host.terminated()).isCompleted();
        cluster.awaitCall(1, "close");
    }

    @Test
    void closingAReplicaThatIsBeingRestartedWaitsForItsThreads() {
        cluster.store(1);
        hosts.config.closeTimeout(Duration.ofMinutes(1));
        RaftHost host = cluster.start(1, group -> cluster.gated("restore"));
        cluster.awaitCall(0, "restore");
        var calls = cluster.calls(0);
        RaftNode node = host.group(0);
        var restarted = host.restart(0);
        eventually(() -> assertThat(host.status().stopped()).isOne());

        var closed = Stop.inBackground(node::close);

        await().during(Duration.ofMillis(100)).until(() -> !closed.isDone());
        cluster.gate.complete(null);
        assertThat(closed).succeedsWithin(PATIENCE);
        assertThat(calls).endsWith("close");
        assertThat(restarted).succeedsWithin(PATIENCE);
    }

    @Test
    void aConsensusCycleThatOutlastsTheCloseLeavesNoAddressInTheHost() throws ReflectiveOperationException {
        RaftHost host = hosts.start(1);
        RaftNode replica = host.create(0, THREE).join();
        Field parts = replica.getClass().getDeclaredField("parts");
        parts.setAccessible(true);
        Transport transport = ((NodeParts) parts.get(replica)).transport();
        replica.close();

        transport.advertise("outdated:1");
        transport.members(List.of(Member.of(2, "outdated:2")));

        assertThat(host.create(1, THREE)).succeedsWithin(PATIENCE);
    }

    @Test
    void aFailedAssertionWhileOpeningStopsOnlyItsGroup() {
        cluster.store(1, 1);
        cluster.settings = builder -> builder.onOpen((node, group) -> {
            if (group == 0) {
                throw new AssertionError("a bug in the hook");
            }
        });

        RaftHost host = cluster.start(1, group -> new GatedDatabase(1));

        assertThatThrownBy(() -> host.group(0)).hasMessageContaining("a bug in the hook");
        assertThat(hosts.leader(1).propose(new byte[1])).succeedsWithin(PATIENCE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"setup", "build", "hook"})
    void aReplicaThatFailsBeforeItsStartClosesItsLogger(String step) {
        CountedLogger logger = new CountedLogger(new AtomicInteger());
        hosts.settings = builder -> builder.groups((group, replica) -> {
                    replica.events(logger);
                    if (step.equals("setup")) {
                        throw new IllegalStateException(step);
                    }
                    if (step.equals("build")) {
                        replica.selfManaged("address", MembershipPolicy.voters(3));
                    }
                })
                .onOpen((node, group) -> {
                    throw new IllegalStateException(step);
                });

        assertThat(hosts.start(1).create(0, THREE)).failsWithin(PATIENCE);

        eventually(() -> assertThat(logger.closes()).hasValue(1));
    }

    @Test
    void aStoppedLeaderWithABlockedWriterIsReplacedBeforeItIsClosed() {
        hosts.config.closeTimeout(Duration.ofMinutes(1));
        THREE.forEach(member -> cluster.start(member.id().value(), group -> cluster.gated("write")));
        hosts.running.values().forEach(host -> host.create(0, THREE).join());
        var snapshot = cluster.snapshot(0);
        eventually(() -> assertThat(cluster.gate.getNumberOfDependents()).isPositive());
        RaftNode blocked = hosts.leader(0);
        RaftHost host = hosts.host(hosts.leaderId(0));

        var destroyed = host.destroy(0);

        eventually(() -> assertThat(hosts.leader(0)).isNotSameAs(blocked));
        hosts.awaitQuiescence();
        cluster.gate.complete(null);
        assertThat(destroyed).succeedsWithin(PATIENCE);
        assertThat(snapshot).isCompletedExceptionally();
    }

    @Test
    void aBlockedReplicaReturnsItsBudgetAtTheTimeoutAndItsThreadLater() {
        hosts.config.closeTimeout(Duration.ofMillis(100));
        hosts.settings = builder -> builder.dedicatedApplyThread(group -> true);
        RaftHost host = hosts.start(1);
        host.create(0, THREE.subList(0, 1)).join();
        var blocked = hosts.leader(0).propose(new byte[] {Hosts.BLOCK});
        eventually(() -> assertThat(host.health().has(RaftHealth.Kind.STALLED)).isTrue());
        var queued = host.group(0).propose(new byte[10_000]);

        assertThatThrownBy(host.destroy(0)::join).hasMessageContaining("blocked");

        assertThat(host.status().pendingBytes()).isZero();
        assertThat(List.of(blocked, queued)).allMatch(CompletableFuture::isCompletedExceptionally);
        hosts.unblocked.countDown();
        eventually(() -> assertThat(GatedHosts.threads("apply-group")).isEmpty());
        eventually(() -> assertThat(host.destroy(0)).succeedsWithin(PATIENCE));
    }

    @Test
    void aDestroyedCandidateGivesUpItsElectionTurnOrItsWait() {
        hosts.settings = builder -> builder.maxElections(1);
        RaftHost host = hosts.start(1);
        List.of(0, 1, 2).forEach(group -> host.create(group, THREE).join());
        eventually(() -> assertThat(host.status().waitingElections()).isEqualTo(2));

        host.groups().forEach(group -> host.destroy(group).join());

        assertThat(host.status().waitingElections()).isZero();
    }

    private record CountedLogger(AtomicInteger closes) implements EventLogger {
        @Override
        public EventLevel level() {
            return EventLevel.INFO;
        }

        @Override
        public void log(RaftEvent event) {}

        @Override
        public void close() {
            closes.incrementAndGet();
        }
    }

    /** A leader-only job that stops when the gate opens. */
    private final class Job implements LeadershipListener {

        private final CompletableFuture<Void> started = new CompletableFuture<>();
        private final CompletableFuture<Void> stopping = new CompletableFuture<>();

        Job(RaftNode leader) {
            leader.onLeadership(this);
            started.join();
        }

        @Override
        public void leadershipGained(long term) {
            started.complete(null);
        }

        @Override
        public void leadershipLost(long term) {
            stopping.complete(null);
            cluster.gate.join();
        }
    }
}
