package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.RaftNode;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.testkit.junit.RaftCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Lock handovers between remote clients. The first leader's endpoint counts its requests, apart from probes. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
class RemoteHandoverTest {

    /** So long that no renewal falls into a test. */
    private static final Duration LONG = Duration.ofMinutes(10);

    private record Cost(long requests, long entries, long linearizableReads) {}

    private record Client(Coordinator coordinator, Lease lease) {
        CompletableFuture<Hold> lock() {
            return coordinator.lock("lock", lease, "");
        }
    }

    /** The leader may log the time with each heartbeat, so they are too rare to add an entry to every handover. */
    @RegisterExtension
    final RaftCluster<CoordinationStateMachine> cluster = RaftCluster.of(3, CoordinationStateMachine::new)
            .config(config -> config.electionTimeout(Timeouts.ABOVE_PAUSES).heartbeatInterval(Duration.ofSeconds(1)));

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final AtomicInteger requests = new AtomicInteger();
    private RaftNode leader;
    private String address;

    @BeforeEach
    void startEndpoints() throws IOException {
        leader = cluster.node(cluster.leader());
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        address = "http://127.0.0.1:" + server.getAddress().getPort();
        RaftEndpoint endpoint = RaftEndpoint.builder(leader).advertise(address).mount();
        int probeBytes = new Batch(leader.identity().cluster(), 0, 0, List.of()).encode().length;
        server.createContext("/", exchange -> {
            if (Integer.parseInt(exchange.getRequestHeaders().getFirst("Content-Length")) > probeBytes) {
                requests.incrementAndGet();
            }
            endpoint.handler().handle(exchange);
        });
        ExecutorService threads = Executors.newCachedThreadPool();
        server.setExecutor(threads);
        server.start();
        resources.push(threads::shutdownNow);
        resources.push(() -> server.stop(0));
        resources.push(endpoint);
        cluster.followers()
                .forEach(id ->
                        resources.push(RaftEndpoint.builder(cluster.node(id)).start()));
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    /** A pause of the machine can outlast a follow-up, and the handover then costs a watch. The test therefore tries again. */
    @Test
    void aHandoverCostsTwoRequestsTwoEntriesAndNoLinearizableRead() {
        Client first = connect();
        Client second = connect();

        soon().untilAsserted(() -> {
            Hold hold = first.lock().join();
            Cost before = total();
            CompletableFuture<Hold> waiter = queue(second);
            hold.release().join();
            Hold next = waiter.join();
            Cost after = total();
            next.release().join();

            assertThat(after).isEqualTo(new Cost(before.requests + 2, before.entries + 2, before.linearizableReads));
        });
    }

    @Test
    void aWaitThatOutlastsItsFollowUpContinuesAsAWatch() {
        Hold hold = connect().lock().join();
        long readsBefore = total().linearizableReads;
        CompletableFuture<Hold> waiter = queue(connect());
        soon().until(() -> total().linearizableReads > readsBefore);

        hold.close();

        assertThat(waiter.join().token()).isGreaterThan(hold.token());
    }

    @Test
    void aWaiterAtAPartitionedLeaderLearnsOfItsGrantFromTheNextLeader() {
        Hold hold = connect().lock().join();
        CompletableFuture<Hold> waiter = queue(connect());

        cluster.partition(leader.identity().node().value());
        hold.close();

        assertThat(waiter.join().token()).isGreaterThan(hold.token());
    }

    /** Returns once the leader holds the waiter's follow-up or watch. */
    private CompletableFuture<Hold> queue(Client client) {
        CompletableFuture<Hold> waiter = client.lock();
        soon().until(() -> leader.metrics().queues().reads() > 0);
        return waiter;
    }

    private Client connect() {
        RaftClient client = RaftClient.of(leader.identity().cluster(), address);
        resources.push(client);
        soon().until(() -> client.endpoints().size() == 3);
        Coordinator coordinator = Coordinator.of(client.group(0));
        resources.push(coordinator);
        return new Client(coordinator, coordinator.lease(LONG).join());
    }

    private Cost total() {
        return new Cost(
                requests.get(),
                leader.status().commitIndex(),
                leader.metrics().reads().linearizable());
    }

    private static ConditionFactory soon() {
        return await().pollInterval(Duration.ofMillis(2));
    }
}
