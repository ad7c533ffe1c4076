package io.balsa.raft.compatibility.driver;

import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.RaftNode;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;

/** A self-managed node of {@link Counters}. The first three peers are the initial members. */
public final class SelfManagedServer implements Counters.Version {

    private static final int VOTERS = 3;

    private SelfManagedServer() {}

    /** Runs a {@link Server}, with its arguments. */
    public static void main(String[] args) throws IOException {
        Server.run(args, new SelfManagedServer());
    }

    /** An empty node listens for five timeouts, so they must expire. The test accepts further elections. */
    @Override
    public Duration electionTimeout() {
        return Duration.ofSeconds(1);
    }

    @Override
    public void addMembers(RaftNode.Builder node, int id, List<URI> peers) {
        Counters.Version.super.addMembers(node, id, peers.subList(0, VOTERS));
        node.selfManaged(peers.get(id - 1).toString(), MembershipPolicy.voters(VOTERS));
    }
}
