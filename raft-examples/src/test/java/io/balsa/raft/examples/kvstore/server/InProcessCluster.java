package io.balsa.raft.examples.kvstore.server;

import io.balsa.raft.event.EventLogConfig;
import io.balsa.raft.examples.kvstore.Relay;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.examples.kvstore.http.ClientSecurity;
import io.balsa.raft.examples.kvstore.state.KvState;
import io.balsa.raft.examples.kvstore.state.KvStateMachine;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.text.Endpoint;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Three complete kvstore servers in this process. A test can cut their links and replace their parts. */
public final class InProcessCluster implements AutoCloseable {

    public static final int SIZE = 3;

    private final Path directory;
    private final List<URI> raft;
    private final List<URI> clients;
    private final List<Relay> relays = new ArrayList<>();
    private final TreeMap<Long, KvServer> running = new TreeMap<>();
    private final TreeMap<Long, URI> overrides = new TreeMap<>();

    public InProcessCluster(Path directory) throws IOException {
        this.directory = directory;
        List<URI> free = LocalCluster.freeAddresses(2 * SIZE);
        raft = free.subList(0, SIZE);
        clients = free.subList(SIZE, 2 * SIZE);
        for (URI address : raft) {
            relays.add(new Relay(address));
        }
    }

    public InProcessCluster startAll() throws Exception {
        for (long id = 1; id <= SIZE; id++) {
            start(id, "balsa", new KvStateMachine(), disk -> disk);
        }
        return this;
    }

    public void start(long id, String cluster, KvState state, UnaryOperator<Disk> disk) throws Exception {
        TreeMap<Long, URI> peers = new TreeMap<>();
        for (int i = 0; i < SIZE; i++) {
            peers.put(i + 1L, relays.get(i).address());
        }
        Path data = directory.resolve("data-" + id);
        ServerSettings settings = new ServerSettings(
                id,
                cluster,
                new Peers(peers, overrides),
                new ServerSettings.Startup(
                        StartMode.Manual.BOOTSTRAP, /* explicitBootstrap= */ false, /* automaticBootstrap= */ false),
                new ServerSettings.Ports(
                        hostPort(raft, id), hostPort(clients, id), new PeerSecurity(), new ClientSecurity()),
                data,
                new ServerSettings.Timing(
                        Timeouts.ABOVE_PAUSES, Duration.ofMillis(60), Duration.ZERO, Optional.empty()),
                new ServerSettings.SnapshotSettings(
                        OptionalLong.of(0), OptionalLong.of(0), OptionalLong.of(0), Optional.empty()),
                new ServerSettings.Serving(false, true, true),
                EventLogConfig.none());
        running.put(id, KvServer.start(settings, new KvServer.Parts(state, disk.apply(new NioDisk(data)))));
    }

    private static Endpoint hostPort(List<URI> addresses, long id) {
        return Endpoint.parse(addresses.get((int) id - 1).getAuthority());
    }

    public void stop(long id) {
        KvServer server = running.remove(id);
        if (server != null) {
            server.close();
        }
    }

    /**
     * Stops all servers and makes their stored addresses unreachable. They restart with overrides that bypass the
     * relays.
     */
    public void move() throws IOException {
        for (long id = 1; id <= SIZE; id++) {
            stop(id);
            relay(id).cut();
            overrides.put(id, raftAddress(id));
        }
    }

    public URI raftAddress(long id) {
        return raft.get((int) id - 1);
    }

    public Relay relay(long id) {
        return relays.get((int) id - 1);
    }

    public List<URI> clients() {
        return clients;
    }

    /** Returns the client addresses in the format of {@code --cluster}. */
    public String addresses() {
        return String.join(",", clients.stream().map(URI::toString).toList());
    }

    @Override
    public void close() throws IOException {
        for (Relay relay : relays) {
            relay.close();
        }
        new ArrayList<>(running.keySet()).forEach(this::stop);
    }
}
