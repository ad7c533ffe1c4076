package io.balsa.raft.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.fixtures.RecordingSubscriber;
import io.balsa.raft.testkit.junit.RaftCluster;
import io.balsa.raft.typed.Codec;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Watches of three nodes. The leader is first, and clients reach it through a relay that can fall silent. */
@Timeout(60)
@Tag("long")
class WatchFailoverTest {

    private static final byte[] TOTAL = "total".getBytes(UTF_8);
    private static final Duration LONG = Duration.ofMinutes(1);

    @RegisterExtension
    final RaftCluster<Account> cluster =
            Account.cluster(3, Account::new).config(config -> config.transferOnClose(false));

    private final Resources resources = new Resources();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<RaftNode> nodes = new ArrayList<>();
    private final List<RaftEndpoint> endpoints = new ArrayList<>();
    private volatile boolean isSilent;

    @BeforeEach
    void start() throws IOException {
        nodes.add(cluster.node(cluster.leader()));
        cluster.followers().forEach(id -> nodes.add(cluster.node(id)));
        ServerSocket relay = resources.own(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
        endpoints.add(resources.own(RaftEndpoint.builder(nodes.get(0))
                .advertise("127.0.0.1:" + relay.getLocalPort())
                .start()));
        nodes.subList(1, 3)
                .forEach(node ->
                        endpoints.add(resources.own(RaftEndpoint.builder(node).start())));
        relay(relay, endpoints.get(0).port().orElseThrow());
        await().until(() ->
                nodes.stream().allMatch(node -> node.clientAddresses().known().size() == 3));
    }

    @AfterEach
    void stop() throws Exception {
        resources.close();
        threads.shutdownNow();
    }

    @Test
    void aSubscriberSeesRisingTotalsAcrossTheLossOfTheLeader() {
        var account = client(0).typed(Account.PROTOCOL);
        RecordingSubscriber<Long> totals = new RecordingSubscriber<>();
        account.watch("total").subscribe(totals);
        await().until(totals::subscription, Objects::nonNull).request(Long.MAX_VALUE);
        for (int i = 0; i < 10; i++) {
            account.propose(1L).join();
        }
        await().until(() -> totals.items().contains(10L) && holdsWatch(0));

        nodes.get(0).close();
        endpoints.get(0).close();
        for (int i = 0; i < 10; i++) {
            account.propose(1L).join();
        }

        await().until(() -> totals.items().contains(20L));
        assertThat(totals.items()).isSorted().doesNotHaveDuplicates();
        assertThat(totals.errors).isEmpty();
    }

    @Test
    void aWatchLeavesAnEndpointThatFallsSilent() throws Exception {
        var watch = client(0).group(0).awaitChange(TOTAL, total(0), LONG);
        await().until(() -> holdsWatch(0));

        isSilent = true;
        nodes.get(0).propose(total(5)).join();

        assertThat(watch.get()).isEqualTo(total(5));
    }

    @Test
    void aWatchLeavesAPartitionedNode() throws Exception {
        var watch = client(0).group(0).awaitChange(TOTAL, total(0), Duration.ofHours(1));
        await().until(() -> holdsWatch(0));

        cluster.partition(nodes.get(0).identity().node().value());
        await().until(() -> !nodes.get(0).status().isLeader());
        client(1).typed(Account.PROTOCOL).propose(5L).join();

        assertThat(watch.get()).isEqualTo(total(5));
    }

    @Test
    void laterWatchesMoveFromAFollowerToTheLeader() {
        RemoteGroup group = client(1).group(0);

        await().until(() -> {
            var watch = group.awaitChange(TOTAL, total(0), LONG);
            await().until(() -> holdsWatch(0) || holdsWatch(1));
            boolean atLeader = holdsWatch(0);
            watch.cancel(false);
            return atLeader;
        });
    }

    @Test
    void aFollowerServesWatchesWhileTheLeaderIsUnreachable() throws Exception {
        isSilent = true;
        RemoteGroup group = client(1).group(0);

        for (int i = 0; i < 3; i++) {
            var watch = group.awaitChange(TOTAL, total(i), LONG);
            await().until(() -> holdsWatch(1));
            nodes.get(0).propose(total(1)).join();

            assertThat(watch.get()).isEqualTo(total(i + 1));
        }
    }

    private boolean holdsWatch(int node) {
        return nodes.get(node).metrics().queues().reads() > 0;
    }

    /** A client that knows all endpoints, and starts at this one. */
    private RaftClient client(int seed) {
        RaftClient client = resources.own(RaftClient.builder()
                .cluster(Account.CLUSTER)
                .seeds(endpoints.get(seed).uri().toString())
                .attemptTimeout(Duration.ofMillis(800))
                .build());
        await().until(() -> client.endpoints().size() == 3);
        return client;
    }

    private void relay(ServerSocket relay, int port) {
        var _ = threads.submit(() -> {
            while (!relay.isClosed()) {
                Socket near = resources.own(relay.accept());
                Socket far = resources.own(new Socket(InetAddress.getLoopbackAddress(), port));
                copy(near, far);
                copy(far, near);
            }
            return null;
        });
    }

    private void copy(Socket from, Socket to) {
        var _ = threads.submit(() -> {
            try (to) {
                InputStream in = from.getInputStream();
                byte[] buffer = new byte[8192];
                for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                    to.getOutputStream().write(buffer, 0, isSilent ? 0 : count);
                }
                return null;
            }
        });
    }

    private static byte[] total(long amount) {
        return Codec.int64().encode(amount);
    }
}
