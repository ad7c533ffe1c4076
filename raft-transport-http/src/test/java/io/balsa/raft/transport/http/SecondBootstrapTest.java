package io.balsa.raft.transport.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.transport.http.wire.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs three initial members and a spare over HTTP. Five election timeouts are far shorter than the spare's reconnection. */
@DisplayName("SecondBootstrapTest: Initial members that all return empty do not bootstrap again")
@Timeout(120)
class SecondBootstrapTest {

    private static final List<Integer> INITIAL = List.of(1, 2, 3);
    private static final int SPARE = 4;

    @Test
    @Tag("long")
    void whileTheSpareWaitsToDialAgain() {
        try (Cluster cluster = new Cluster(Duration.ofSeconds(2))) {
            cluster.bootstrap("127.0.0.1");
            cluster.stopInitialMembers();

            cluster.start(INITIAL, "127.0.0.1", "127.0.0.1");

            cluster.requireNoBootstrap();
        }
    }

    /** Only Linux has a second loopback address by default. */
    @Test
    @Tag("soak")
    @EnabledOnOs(OS.LINUX)
    void whileTheSpareDialsACachedAddressThatNeverResponds(@TempDir Path directory) throws Exception {
        Launcher.java("-Djdk.net.hosts.file=" + directory.resolve("hosts"))
                .mainClass(MovedName.class)
                .run(directory)
                .succeeded();
    }

    /** Runs in a child JVM with its own hosts file. Its nodes share one cache, so the new ones call each other by another name. */
    static final class MovedName {

        public static void main(String[] args) throws IOException {
            Security.setProperty("networkaddress.cache.ttl", "10");
            Path hosts = Path.of(System.getProperty("jdk.net.hosts.file"));
            Files.writeString(hosts, "127.0.0.1 localhost old.test\n");
            List<ServerSocket> blackHoles = new ArrayList<>();
            try (Cluster cluster = new Cluster(Duration.ofMillis(100))) {
                cluster.bootstrap("old.test");
                cluster.stopInitialMembers();
                InetAddress cached = InetAddress.getAllByName("old.test")[0];
                for (int id : INITIAL) {
                    blackHoles.add(new ServerSocket(cluster.port(id), 1, cached));
                }
                Files.writeString(hosts, "127.0.0.1 localhost\n127.0.0.2 old.test new.test\n");

                cluster.start(INITIAL, "127.0.0.2", "new.test");

                cluster.requireNoBootstrap();
            } finally {
                for (ServerSocket blackHole : blackHoles) {
                    blackHole.close();
                }
            }
        }
    }

    private static final class Cluster implements AutoCloseable {

        private final Duration pause;
        private final SortedMap<Integer, Integer> ports = new TreeMap<>();
        private final Nodes nodes = new Nodes("test").config(config -> config.electionTimeout(Duration.ofMillis(150)));

        /** Every failed dial is followed by this pause. */
        Cluster(Duration pause) {
            this.pause = pause;
        }

        int port(int id) {
            return ports.getOrDefault(id, 0);
        }

        void bootstrap(String host) {
            start(List.of(1, 2, 3, SPARE), "127.0.0.1", host);
            await().until(() -> nodes.get(SPARE).status().membership().contains(NodeId.of(SPARE))
                    && nodes.get(SPARE).health().ready());
        }

        /** Starts these nodes empty, each on the port that it had before. */
        void start(List<Integer> ids, String listenHost, String host) {
            SortedMap<Integer, HttpTransport> transports = new TreeMap<>();
            for (int id : ids) {
                HttpTransport transport = Server.builder()
                        .listen(listenHost + ":" + port(id))
                        .reconnect(pause, pause)
                        .random(new LongestPause())
                        .build();
                transport.bind();
                ports.put(id, Address.parse(transport.address()).port());
                transports.put(id, transport);
            }
            transports.forEach((id, transport) -> nodes.add(builder(id, transport, host)));
            ids.forEach(id -> nodes.get(id).start());
        }

        private RaftNode.Builder builder(int id, HttpTransport transport, String host) {
            RaftNode.Builder builder = nodes.builder(id)
                    .transport(transport)
                    .selfManaged(host + ":" + port(id), MembershipPolicy.voters(3));
            INITIAL.forEach(member -> builder.member(member, host + ":" + port(member)));
            return builder;
        }

        void stopInitialMembers() {
            INITIAL.parallelStream().forEach(id -> nodes.get(id).close());
        }

        void requireNoBootstrap() {
            await().until(() -> INITIAL.stream()
                    .map(nodes::get)
                    .allMatch(node ->
                            node.status().lastIndex() > 0 || node.health().has(RaftHealth.Kind.CANNOT_VOTE)));
            assertThat(INITIAL)
                    .allSatisfy(id -> assertThat(nodes.get(id).status().lastIndex())
                            .as("the last index of node %d", id)
                            .isZero());
        }

        @Override
        public void close() {
            nodes.close();
        }
    }

    private static final class LongestPause implements RandomGenerator {

        @Override
        public long nextLong() {
            return Long.MAX_VALUE;
        }

        @Override
        public long nextLong(long bound) {
            return bound - 1;
        }
    }
}
