package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.coordination.CoordinationStateMachine;
import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.transport.LocalNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

@DisplayName("FencedLockTest: A lock of the registry")
@Timeout(120)
class FencedLockTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final LocalNetwork network = new LocalNetwork(1);
    private final HeldLocks heldLocks = new HeldLocks();
    private final List<RaftNode> nodes = new ArrayList<>();
    private final List<Coordinator> coordinators = new ArrayList<>();
    private final List<LockRegistryLeaderInitiator> initiators = new ArrayList<>();

    @AfterEach
    void stop() {
        network.heal();
        initiators.forEach(LockRegistryLeaderInitiator::stop);
        coordinators.forEach(Coordinator::close);
        nodes.forEach(RaftNode::close);
        network.close();
    }

    @Test
    @DisplayName("is reentrant, excludes other threads and processes, and leaves nothing behind")
    void isReentrant() throws Exception {
        start(1);
        CoordinatorLockRegistry registry = registry(0, PATIENCE);
        FencedLock lock = registry.obtain("a");
        FencedLock remote = registry(0, PATIENCE).obtain("a");
        acquire(lock);
        long token = lock.token();

        assertThat(registry.obtain("a").tryLock()).isTrue();
        lock.unlock();

        assertThat(lock.token()).isEqualTo(token);
        assertThat(remote.tryLock()).isFalse();
        assertThat(inThread(() -> lock.tryLock() || lock.isValid()).get()).isFalse();
        assertThatThrownBy(inThread(lock::token)::get).hasCauseInstanceOf(IllegalMonitorStateException.class);
        lock.unlock();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
        assertThat(tokenOf(remote)).isGreaterThan(token);
        assertThat(registry.namesInUse()).isZero();
    }

    @Test
    @DisplayName("leaves nothing behind after an interrupt, a timeout or an invalid name")
    void cleansUp() throws InterruptedException {
        start(1);
        FencedLock held = registry(0, PATIENCE).obtain("a");
        CoordinatorLockRegistry registry = registry(0, PATIENCE);
        acquire(held);

        assertThat(registry.obtain("a").tryLock(10, TimeUnit.MILLISECONDS)).isFalse();
        FutureTask<Boolean> waiter = inThread(() -> registry.obtain("a").tryLock(1, TimeUnit.DAYS));
        await().until(() -> registry.namesInUse() == 1);
        waiter.cancel(true);
        assertThatThrownBy(registry.obtain("")::lock).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> registry.obtain(7)).isInstanceOf(IllegalArgumentException.class);

        // The waiter must leave first. If the grant arrived before it woke, it would acquire the lock.
        await().until(() -> registry.namesInUse() == 0);
        held.unlock();
        await().until(() -> coordinators.get(0).holder("a").join().isEmpty());
    }

    @Test
    @DisplayName("is acquired and released by an interrupted thread, which stays interrupted")
    void keepsTheInterrupt() {
        start(1);
        Thread.currentThread().interrupt();

        long token = tokenOf(registry(0, PATIENCE).obtain("a"));

        assertThat(Thread.interrupted()).isTrue();
        assertThat(token).isPositive();
    }

    @Test
    @DisplayName("delays a shutdown while it is held, during which only its thread gets further locks")
    void delaysAShutdown() throws Exception {
        start(1);
        CoordinatorLockRegistry registry = registry(0, PATIENCE);
        FencedLock lock = registry.obtain("a");
        acquire(lock);
        FutureTask<Boolean> stopped = new FutureTask<>(() -> true);

        inThread(Executors.callable(() -> heldLocks.stop(stopped))).get();

        assertThatThrownBy(inThread(() -> tokenOf(registry.obtain("b")))::get).hasMessageContaining("shutting down");
        assertThat(tokenOf(registry.obtain("b"))).isGreaterThan(lock.token());
        assertThat(stopped.isDone()).isFalse();
        lock.unlock();
        assertThat(stopped.isDone()).isTrue();
    }

    @Test
    @DisplayName("stops waiting when its coordinator closes")
    void endsAtClose() throws InterruptedException {
        start(1);
        acquire(registry(0, PATIENCE).obtain("a"));
        CoordinatorLockRegistry registry = registry(0, PATIENCE);
        FutureTask<Long> waiter = inThread(() -> tokenOf(registry.obtain("a")));
        await().until(() -> registry.namesInUse() == 1);

        coordinators.get(1).close();

        assertThatThrownBy(waiter::get).hasMessageContaining("the coordinator is closed");
    }

    @Test
    @DisplayName("cannot be entered again once it is lost, while a waiter goes on with a new lease")
    @Tag("long")
    void isLost() throws Exception {
        start(3);
        FencedLock lock = registry(0, Timeouts.ABOVE_PAUSES).obtain("a");
        FencedLock remote = registry(0, Timeouts.ABOVE_PAUSES).obtain("a");
        long first = tokenOf(remote);
        acquire(lock);
        FutureTask<Long> waiter = inThread(() -> tokenOf(remote));

        isolate(0);
        await().until(() -> coordinators.stream().allMatch(each -> each.lostLeases() > 0));
        network.heal();

        assertThat(waiter.get()).isGreaterThan(lock.token());
        await().until(() -> coordinators.get(0).health().problems().isEmpty());
        assertThat(lock.isValid()).isFalse();
        assertThatThrownBy(lock::tryLock).hasMessageContaining("was lost");
        assertThatThrownBy(lock::lock).hasMessageContaining("was lost");
        assertThatThrownBy(lock::unlock).hasMessageContaining("was lost");
        assertThat(tokenOf(lock)).isGreaterThan(first);
    }

    @Test
    @DisplayName("lets LockRegistryLeaderInitiator fail over in a partition and back, never with two leaders")
    @Tag("soak")
    void electsOneLeader() {
        start(3);
        List<String> events = new CopyOnWriteArrayList<>();
        stand(0, events);
        awaitLeader(0, events);
        stand(1, events);

        for (int leader : List.of(0, 1, 0)) {
            isolate(leader);
            awaitLeader(1 - leader, events);
            network.heal();
            await().until(() -> coordinators.get(leader).health().problems().isEmpty());
        }

        assertThat(events).containsExactly("+0", "-0", "+1", "-1", "+0", "-0", "+1");
    }

    /** Uses the default heartbeat and time to live. */
    private void stand(int index, List<String> events) {
        LockRegistryLeaderInitiator initiator =
                new LockRegistryLeaderInitiator(registry(index, Duration.ofSeconds(10)));
        initiator.setApplicationEventPublisher(
                event -> events.add((event instanceof OnGrantedEvent ? "+" : "-") + index));
        initiators.add(initiator);
        initiator.start();
    }

    private static void awaitLeader(int index, List<String> events) {
        await().until(() -> String.join("", events).endsWith("+" + index));
    }

    private void isolate(int index) {
        NodeId isolated = nodes.get(index).status().identity().node();
        for (RaftNode node : nodes) {
            NodeId other = node.status().identity().node();
            if (!other.equals(isolated)) {
                network.cut(isolated, other);
                network.cut(other, isolated);
            }
        }
    }

    private void start(int size) {
        RaftConfig config = RaftConfig.builder()
                .forwardProposals(true)
                .electionTimeout(Timeouts.ABOVE_PAUSES)
                .heartbeatInterval(Duration.ofMillis(50))
                .build();
        for (int id = 1; id <= size; id++) {
            RaftNode.Builder builder = RaftNode.builder()
                    .cluster("locks")
                    .id(id)
                    .config(config)
                    .stateMachine(new CoordinationStateMachine())
                    .storage(new MemoryStorage())
                    .transport(network.transport());
            IntStream.rangeClosed(1, size).forEach(member -> builder.member(member, "node" + member));
            nodes.add(builder.build());
        }
        nodes.forEach(RaftNode::start);
    }

    /** The registry of another process. Its short timeout makes requests for a lease fail during a partition. */
    private CoordinatorLockRegistry registry(int index, Duration timeToLive) {
        Coordinator coordinator =
                Coordinator.builder().timeout(timeToLive.dividedBy(10)).build(nodes.get(index));
        coordinators.add(coordinator);
        return new CoordinatorLockRegistry(coordinator, timeToLive, heldLocks);
    }

    private static void acquire(Lock lock) throws InterruptedException {
        assertThat(lock.tryLock(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    private static long tokenOf(FencedLock lock) {
        lock.lock();
        try {
            return lock.token();
        } finally {
            lock.unlock();
        }
    }

    private static <T> FutureTask<T> inThread(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task, "lock-user").start();
        return task;
    }
}
