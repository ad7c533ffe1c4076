package io.balsa.raft.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.testkit.junit.RaftCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Clients that reach two nodes only through a TCP load balancer. */
@Timeout(60)
@Tag("long")
class LoadBalancerTest {

    private static final int FOLLOWER = 0;
    private static final int LEADER = 1;

    @RegisterExtension
    final RaftCluster<Account> cluster =
            Account.cluster(2, Account::new).config(config -> config.transferOnClose(false));

    private final Resources resources = new Resources();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Integer> ports = new ArrayList<>();
    private final List<RaftNode> nodes = new ArrayList<>();
    private ServerSocket balancer;
    private String address;

    @BeforeEach
    void listen() throws IOException {
        balancer = resources.own(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
        address = "127.0.0.1:" + balancer.getLocalPort();
    }

    @AfterEach
    void stop() throws Exception {
        resources.close();
        threads.shutdownNow();
    }

    @Test
    void aClientReconnectsUntilItGetsTheLeader() throws Exception {
        startEndpoints(this::unreachable);
        balance(connection -> connection < 4 ? FOLLOWER : LEADER);

        assertThat(client(20).typed(Account.PROTOCOL).propose(5L).get()).isEqualTo(5);
    }

    @Test
    void soItDoesWhenAllNodesAdvertiseTheBalancer() throws Exception {
        startEndpoints(node -> address);
        balance(connection -> connection < 4 ? FOLLOWER : LEADER);

        assertThat(client(20).typed(Account.PROTOCOL).propose(5L).get()).isEqualTo(5);
    }

    @Test
    void aClientThatNeverGetsTheLeaderNamesTheSetting() {
        startEndpoints(this::unreachable);
        balance(connection -> FOLLOWER);

        assertThatThrownBy(client(2).typed(Account.PROTOCOL).propose(5L)::get).hasMessageContaining("forwardProposals");
    }

    @Test
    void withThatSettingAFollowerServesEverything() throws Exception {
        forwardProposals();
        startEndpoints(this::unreachable);
        balance(connection -> FOLLOWER);
        var account = client(20).typed(Account.PROTOCOL);

        assertThat(account.propose(5L).get()).isEqualTo(5);
        assertThat(account.read(ReadPolicy.LINEARIZABLE, "total").get()).isEqualTo(5);
        assertThat(account.read(ReadPolicy.LEASE, "total").get()).isEqualTo(5);
    }

    @Test
    void aNodeWithoutALeaderGivesUpItsConnections() {
        forwardProposals();
        startEndpoints(node -> address);
        AtomicInteger connections = new AtomicInteger();
        balance(connection -> {
            connections.incrementAndGet();
            return FOLLOWER;
        });
        nodes.get(LEADER).close();
        await().until(() -> nodes.get(FOLLOWER).status().leader().isEmpty());

        var read = client(20).typed(Account.PROTOCOL).read(ReadPolicy.LINEARIZABLE, "total");

        await().until(() -> connections.get() > 5);
        assertThat(read).isNotDone();
    }

    /** A port that is bound but refuses connections. */
    private String unreachable(int node) {
        try {
            Socket socket = resources.own(new Socket());
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            return "127.0.0.1:" + socket.getLocalPort();
        } catch (IOException e) {
            throw new AssertionError("no port for node " + node, e);
        }
    }

    private void forwardProposals() {
        cluster.config(config -> config.forwardProposals(true));
        List.of(1, 2).forEach(cluster::restart);
    }

    private void startEndpoints(IntFunction<String> advertised) {
        nodes.add(cluster.node(cluster.followers().get(0)));
        nodes.add(cluster.node(cluster.leader()));
        for (RaftNode node : nodes) {
            RaftEndpoint endpoint = resources.own(RaftEndpoint.builder(node)
                    .advertise(advertised.apply(ports.size()))
                    .start());
            ports.add(endpoint.port().orElseThrow());
        }
        await().until(() -> nodes.get(FOLLOWER).clientAddresses().known().size() == 2);
    }

    private void balance(IntUnaryOperator nodeOfConnection) {
        var _ = threads.submit(() -> {
            for (int connection = 0; !balancer.isClosed(); connection++) {
                Socket near = resources.own(balancer.accept());
                int port = ports.get(nodeOfConnection.applyAsInt(connection));
                Socket far = resources.own(new Socket(InetAddress.getLoopbackAddress(), port));
                relay(near, far);
                relay(far, near);
            }
            return null;
        });
    }

    private void relay(Socket from, Socket to) {
        var _ = threads.submit(() -> {
            try (to) {
                return from.getInputStream().transferTo(to.getOutputStream());
            }
        });
    }

    private RaftClient client(int timeoutSeconds) {
        return resources.own(RaftClient.builder()
                .cluster(Account.CLUSTER)
                .seeds(address)
                .timeout(Duration.ofSeconds(timeoutSeconds))
                .build());
    }
}
