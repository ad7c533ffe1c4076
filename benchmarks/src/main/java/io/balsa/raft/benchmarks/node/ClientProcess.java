package io.balsa.raft.benchmarks.node;

import io.balsa.raft.benchmarks.measure.SyncMeter;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RemoteGroup;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The main class of a process that proposes through a {@link RaftClient}. */
public final class ClientProcess implements Server {

    private final RaftClient client;
    private final RemoteGroup group;

    private ClientProcess(String seed, int maxPending, Duration timeout) {
        client = RaftClient.builder()
                .cluster("benchmark")
                .seeds(seed)
                .timeout(timeout)
                .maxPending(maxPending, 1 << 30)
                .build();
        group = client.group(0);
    }

    /** Takes an endpoint's address, the most commands outstanding and their timeout, and runs until the parent ends it. */
    public static void main(String[] args) throws IOException, InterruptedException {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (Server client = new ClientProcess(args[0], Integer.parseInt(args[1]), Duration.parse(args[2]))) {
            new Conversation(client, new SyncMeter(Duration.ZERO)).hold(in, System.out);
        }
    }

    @Override
    public boolean leads() {
        return true;
    }

    @Override
    public CompletableFuture<?> propose(byte[] command) {
        return group.propose(command);
    }

    @Override
    public void close() {
        client.close();
    }
}
