package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.testkit.junit.RaftCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RealNodesTest {

    private static final Duration LONG = Duration.ofMinutes(1);

    @RegisterExtension
    final RaftCluster<CoordinationStateMachine> cluster = RaftCluster.of(3, CoordinationStateMachine::new)
            .config(config -> config.forwardProposals(true).electionTimeout(Timeouts.ABOVE_PAUSES));

    @Test
    void worksOnFollowers() {
        List<Long> followers = cluster.followers();

        registerAndElect(
                Coordinator.of(cluster.node(followers.get(0))), Coordinator.of(cluster.node(followers.get(1))));
    }

    @Test
    void worksOnAGroupOfAHostAndThroughARemoteGroup() {
        try (Nodes nodes = new Nodes("shop")) {
            RaftHost host = nodes.start(nodes.hostBuilder(1).stateMachines(group -> new CoordinationStateMachine()));
            RaftNode group = host.create(7, Membership.ofVoters(List.of(Member.of(1, "local:1"))))
                    .join();
            try (RaftEndpoint endpoint =
                            RaftEndpoint.builder(host).listen("127.0.0.1:0").start();
                    RaftClient client = RaftClient.of("shop", endpoint.uri().toString())) {

                registerAndElect(Coordinator.of(group), Coordinator.of(client.group(7)));
                registerAndElect(Coordinator.of(client.group(7)), Coordinator.of(group));
            }
        }
    }

    /** Both register and stand for election. The first wins and closes, and the second sees it go and takes over. */
    private static void registerAndElect(Coordinator first, Coordinator second) {
        try (first;
                second) {
            AtomicReference<List<String>> seen = new AtomicReference<>();
            CompletableFuture<Void> watch = second.watch(
                    "api/", list -> seen.set(list.stream().map(KeyValue::value).toList()));
            Lease firstLease = first.lease(LONG).join();
            Lease secondLease = second.lease(LONG).join();
            first.put("api/1", "a", firstLease).join();
            assertThat(second.compareAndSet("api/2", 0, "b", secondLease).join())
                    .isPresent();
            Hold leader = first.lock("leader", firstLease, "a").join();
            CompletableFuture<Hold> successor = second.lock("leader", secondLease, "b");
            await().until(() -> List.of("a", "b").equals(seen.get()));
            assertThat(second.holder("leader").join()).contains(new Holder("a", leader.token()));

            first.close();

            assertThat(successor.join().token()).isGreaterThan(leader.token());
            await().until(() -> List.of("b").equals(seen.get()));
            assertThat(watch).isNotDone();
        }
    }

    @Test
    @Tag("long")
    void aPartitionedHolderHearsOfItsLossBeforeTheNextAcquires() {
        long isolated = cluster.leader();
        try (Coordinator holder = Coordinator.of(cluster.node(isolated));
                Coordinator waiter =
                        Coordinator.of(cluster.node(cluster.followers().get(0)))) {
            Lease lease = holder.lease(Timeouts.ABOVE_PAUSES).join();
            holder.put("key", "", lease).join();
            CompletableFuture<Void> lost = holder.lock("lock", lease, "").join().lost();
            CompletableFuture<Boolean> lostBefore =
                    waiter.lock("lock", waiter.lease(LONG).join(), "").thenApply(hold -> lost.isDone());

            cluster.partition(isolated);

            assertThat(lostBefore.join()).isTrue();
            assertThat(waiter.get("key").join()).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void aHoldAndItsQueueSurviveARestartFromSnapshots() {
        try (Coordinator coordinator = Coordinator.of(cluster)) {
            Lease lease = coordinator.lease(LONG).join();
            Hold hold = coordinator.lock("lock", lease, "a").join();
            CompletableFuture<Hold> next = coordinator.lock("lock", lease, "b");
            coordinator.put("key", "", lease).join();
            for (long id : cluster.followers()) {
                cluster.inspect(id, machine -> "caught up");
                cluster.node(id).snapshots().trigger().join();
                cluster.restart(id);
            }
            cluster.node(cluster.leader()).transferLeadership().join();

            hold.release().join();

            assertThat(next.join().token()).isGreaterThan(hold.token());
            assertThat(coordinator.get("key").join()).isPresent();
        }
    }

    @Tag("long")
    @Test
    void threadsThatLockAndTimeOutNeverOverlapAndLeaveTheLockFree() {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (Coordinator coordinator = Coordinator.of(cluster.node(cluster.leader()))) {
            Lease shared = coordinator.lease(LONG).join();
            List<Long> tokens = Collections.synchronizedList(new ArrayList<>());
            AtomicInteger holders = new AtomicInteger();
            Runnable contender = () -> {
                for (int i = 0; i < 50; i++) {
                    coordinator
                            .lock("lock", shared, "")
                            .orTimeout(20L * i, TimeUnit.MICROSECONDS)
                            .thenAccept(Hold::close)
                            .exceptionally(timeout -> null)
                            .join();
                    try (Hold hold = coordinator.lock("lock", shared, "").join()) {
                        assertThat(holders.incrementAndGet()).isEqualTo(1);
                        tokens.add(hold.token());
                        holders.decrementAndGet();
                    }
                }
            };

            IntStream.range(0, 6)
                    .mapToObj(i -> CompletableFuture.runAsync(contender, threads))
                    .toList()
                    .forEach(CompletableFuture::join);

            assertThat(tokens).hasSize(300).isSorted().doesNotHaveDuplicates();
            await().until(() -> coordinator.holder("lock").join().isEmpty());
            assertThat(shared.isValid()).isTrue();
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void blockedCallbacksDelayNeitherRequestsNorTheNewsOfALoss() {
        Semaphore gate = new Semaphore(0);
        AtomicInteger blocked = new AtomicInteger();
        List<CompletableFuture<Void>> watches = new CopyOnWriteArrayList<>();
        try (Coordinator coordinator = Coordinator.of(cluster.node(cluster.leader()))) {
            for (int i = 0; i < 40; i++) {
                watches.add(coordinator.watch("", list -> {
                    blocked.incrementAndGet();
                    gate.acquireUninterruptibly();
                }));
            }
            await().until(() -> blocked.get() == 40);
            Lease lease = coordinator.lease(LONG).join();
            CompletableFuture<Void> lost =
                    coordinator.lock("lock", lease, "").join().lost();

            lease.close();

            assertThat(lost).succeedsWithin(LONG);
            assertThat(watches).noneMatch(CompletableFuture::isDone);
        } finally {
            gate.release(40);
        }
    }

    @Test
    @Tag("soak")
    void aHundredThousandLeasesExpireTogetherWithoutAnElection() {
        RaftNode leader = cluster.node(cluster.leader());
        long term = leader.status().term();
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        for (long first = 1; first <= 100_000; first += 500) {
            List<CompletableFuture<Applied>> batch = new ArrayList<>();
            // On a slow machine, the last leases are granted after the common end and expire later.
            long timeToLive = Math.max(5000, (endNanos - System.nanoTime()) / 1_000_000);
            for (long id = first; id < first + 500; id++) {
                batch.add(leader.propose(new Operation.Grant(id, timeToLive).encode()));
                batch.add(leader.propose(new Operation.Put("key/" + id, "", id, 0).encode()));
            }
            assertThat(batch)
                    .allMatch(command -> Reply.decode(command.join().result()).matched());
        }

        try (Coordinator coordinator = Coordinator.of(leader)) {
            Lease bystander = coordinator.lease(Timeouts.ABOVE_PAUSES).join();
            await().atMost(LONG)
                    .ignoreException(CoordinationException.class)
                    .until(() -> keysOf(leader).isEmpty());

            assertThat(bystander.isValid()).isTrue();
            assertThat(cluster.nodes()).allMatch(node -> node.status().term() == term);
        }
    }

    private static List<KeyValue> keysOf(RaftNode node) {
        return Listing.decode(node.query(ReadPolicy.LINEARIZABLE, new Query.Scan("key/").encode())
                .join());
    }
}
