package io.balsa.raft.concurrency;

import io.balsa.raft.LeadershipListener;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.event.EventLevel;
import io.balsa.raft.event.EventLogger;
import io.balsa.raft.event.RaftEvent;
import io.balsa.raft.storage.HostStorage;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.transport.LocalNetwork;
import io.balsa.raft.transport.Transport;
import io.balsa.raft.transport.http.HttpTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Builds the hosts and nodes of one round, on real files and with every part counted. Thread-safe. */
final class Servers implements AutoCloseable {
    static final int HOSTS = 3;

    private static final int SEGMENT_BYTES = 256 << 10;

    private final Path directory;
    private final Resources resources;
    private final Chaos chaos;
    private final RaftConfig config;
    private final LocalNetwork network;
    private final List<HttpTransport> sockets = new ArrayList<>();
    private final List<Member> members = new ArrayList<>();

    /** Every fourth seed uses HTTP. */
    Servers(long seed, Path directory, Resources resources) {
        this.directory = directory;
        this.resources = resources;
        SplittableRandom random = new SplittableRandom(seed);
        chaos = resources.chaos;
        network = new LocalNetwork(seed);
        config = RaftConfig.builder()
                .electionTimeout(Duration.ofMillis(50))
                .heartbeatInterval(Duration.ofMillis(10))
                // Without stalls, a close that needs its timeout fails the test.
                .closeTimeout(chaos.stalls() ? Duration.ofMillis(1) : Resources.PATIENCE.multipliedBy(4))
                .transferOnClose(random.nextBoolean())
                .forwardProposals(random.nextBoolean())
                .snapshots(SnapshotConfig.builder()
                        .everyEntries(10)
                        .trailingEntries(0)
                        .build())
                .build();
        for (int id = 1; id <= HOSTS; id++) {
            members.add(Member.of(id, seed % 4 == 0 ? listen() : "host-" + id));
        }
    }

    private String listen() {
        HttpTransport transport = http();
        sockets.add(transport);
        transport.bind();
        return transport.address();
    }

    static HttpTransport http() {
        return HttpTransport.builder().listen("127.0.0.1:0").plainHttp().build();
    }

    /** Whether the hosts use HTTP. Each host can then be built only once, because another process may take its port. */
    boolean usesSockets() {
        return !sockets.isEmpty();
    }

    List<Member> members() {
        return members;
    }

    RaftHost host(int index) {
        HostStorage storage = SharedFileStorage.builder(new NioDisk(directory.resolve("host-" + index)))
                .segmentBytes(SEGMENT_BYTES)
                .build();
        Transport transport = usesSockets() ? sockets.get(index) : network.transport();
        RaftHost host = RaftHost.builder()
                .cluster("stress")
                .id(index + 1L)
                .config(config)
                .storage(resources.track(HostStorage.class, storage))
                .transport(resources.track(Transport.class, transport))
                .consensusThreads(index + 1)
                .applyThreads(index + 1)
                .maxSnapshots(1)
                .dedicatedApplyThread(group -> group % 3 == 0)
                .groups((group, replica) -> configure(replica, group))
                .groups((group, replica) -> chaos.failOneIn(30))
                .onOpen((node, group) -> observe(node))
                .onOpen((node, group) -> chaos.failOneIn(20))
                .onDelete(group -> chaos.failOneIn(10))
                .build();
        resources.watch(host);
        return host;
    }

    /** A cluster of one node. Two nodes with the same number share a directory. */
    RaftNode node(int number) {
        Storage storage = FileStorage.builder(new NioDisk(directory.resolve("node-" + number)))
                .segmentBytes(SEGMENT_BYTES)
                .build();
        long id = 10L + number;
        RaftNode.Builder builder = RaftNode.builder()
                .cluster("single")
                .id(id)
                .member(id, usesSockets() ? members.get(0).address() : "node-" + id) // never dialled
                .config(config)
                .storage(resources.track(Storage.class, storage))
                .transport(resources.track(Transport.class, usesSockets() ? http() : network.transport()));
        configure(builder, number);
        RaftNode node = builder.build();
        observe(node);
        return node;
    }

    private void configure(RaftNode.Builder node, int number) {
        node.stateMachine(number % 2 == 0 ? new CountedMachine(resources) : new CountedMachine.Durable(resources));
        node.events(new CountedLogger(resources.open("EventLogger")));
    }

    private void observe(RaftNode node) {
        resources.expect("node termination", node.terminated());
        node.onLeadership(new LeadershipListener() {
            private Runnable release;

            @Override
            public void leadershipGained(long term) {
                release = resources.open("leadership");
            }

            @Override
            public void leadershipLost(long term) {
                release.run();
            }
        });
    }

    @Override
    public void close() {
        network.close();
    }

    private record CountedLogger(Runnable release) implements EventLogger {
        @Override
        public EventLevel level() {
            return EventLevel.INFO;
        }

        @Override
        public void log(RaftEvent event) {}

        @Override
        public void close() {
            release.run();
        }
    }
}
