package io.balsa.raft.examples.sharded;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHost;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import java.nio.file.Path;

/** A host process with the default settings, except for slower timers. It creates no groups, and closes on SIGTERM. */
final class DrillHost {

    /** The drill bounds waits in election timeouts. Slower timers keep a busy machine's pauses from counting against that bound. */
    static final int SLOWDOWN = 3;

    static final RaftConfig CONFIG = RaftConfig.builder()
            .electionTimeout(RaftConfig.defaults().electionTimeout().multipliedBy(SLOWDOWN))
            .heartbeatInterval(RaftConfig.defaults().heartbeatInterval().multipliedBy(SLOWDOWN))
            .build();

    private DrillHost() {}

    /** Takes the id, the directory, the peer address, the client address and the highest application level. */
    public static void main(String[] args) {
        HttpTransport transport = HttpTransport.builder().listen(args[2]).build();
        RaftHost host = RaftHost.builder()
                .cluster(ShardServer.CLUSTER)
                .id(Long.parseLong(args[0]))
                .storage(SharedFileStorage.open(Path.of(args[1])))
                .transport(transport)
                .config(CONFIG)
                .groups((group, replica) ->
                        replica.stateMachine(new Shard()).applicationLevels(1, Integer.parseInt(args[4])))
                .build();
        host.start();
        RaftEndpoint endpoint = RaftEndpoint.builder(host)
                .listen(args[3])
                .admin()
                .links(transport::links)
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            host.close();
            endpoint.close();
        }));
        host.terminated().join();
    }
}
