package io.balsa.raft.benchmarks.node;

import io.balsa.raft.benchmarks.coordination.Connection;
import io.balsa.raft.benchmarks.coordination.CoordinationLoads;
import io.balsa.raft.benchmarks.load.Load;
import io.balsa.raft.benchmarks.measure.SyncMeter;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** The main class of a process that holds remote clients of Balsa's coordination service or of ZooKeeper. */
public final class CoordinationProcess implements Server {

    private final CoordinationLoads loads;

    private CoordinationProcess(Subject subject, String address) {
        loads = subject == Subject.ZOOKEEPER
                ? CoordinationLoads.onPeer(() -> Peers.find().orElseThrow().connectToZooKeeper(address))
                : CoordinationLoads.onBalsa(() -> Connection.to(address));
    }

    /** Takes the subject and its leader's address, and runs until the parent ends it. */
    public static void main(String[] args) throws IOException, InterruptedException {
        NodeProcess.exitOnFailure();
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (Server clients = new CoordinationProcess(Subject.valueOf(args[0]), args[1])) {
            new Conversation(clients, new SyncMeter(Duration.ZERO)).hold(in, System.out);
        }
        System.exit(0);
    }

    @Override
    public boolean leads() {
        return true;
    }

    @Override
    public Load load(List<String> words) {
        return loads.create(words);
    }

    @Override
    public String reply(String[] words) {
        return loads.reply(words[0]);
    }

    @Override
    public void close() {
        loads.close();
    }
}
