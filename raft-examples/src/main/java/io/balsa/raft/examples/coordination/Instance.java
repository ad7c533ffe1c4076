package io.balsa.raft.examples.coordination;

import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.remote.RaftClient;
import java.time.Duration;

/** One instance of a service, which registers and stands for election. Its arguments are a server's URL and its own name. */
final class Instance {

    static final String CLUSTER = "coordination";
    static final String REGISTRY = "services/billing/";
    static final String ELECTION = "billing";

    public static void main(String[] args) {
        String name = args[1];
        try (RaftClient client = RaftClient.of(CLUSTER, args[0]);
                Coordinator coordinator = Coordinator.of(client.group(0))) {
            // If this process dies, its key and its hold end after this time. After an outage, both recover.
            Duration timeToLive = Duration.ofSeconds(5);
            ProcessHandle self = ProcessHandle.current();
            coordinator.register(REGISTRY + name, Long.toString(self.pid()), timeToLive);
            coordinator.campaign(ELECTION, name, timeToLive, hold -> {
                // A real leader would work here while hold.isValid(), and send hold.token() with each write.
            });
            self.parent().orElseThrow().onExit().join();
        }
    }
}
