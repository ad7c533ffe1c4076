package io.balsa.raft.examples.coordination;

import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.coordination.Hold;
import io.balsa.raft.coordination.Lease;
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
            // The lease renews itself. If this process dies, the lease expires, which deletes the key and releases the
            // lock.
            Lease lease = coordinator.lease(Duration.ofSeconds(5)).join();
            String pid = Long.toString(ProcessHandle.current().pid());
            coordinator.put(REGISTRY + name, pid, lease).join();

            Hold hold = coordinator.lock(ELECTION, lease, name).join();
            // A real leader would work here while hold.isValid(), and send hold.token() with each write.
            hold.lost().join();
        }
    }
}
