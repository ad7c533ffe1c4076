package io.balsa.raft.examples.tutorial;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import java.nio.file.Path;
import java.time.Duration;

/** One server. Its arguments are its id, and the ports of all servers in the order of their ids. */
final class StockServer {

    public static void main(String[] args) {
        int id = Integer.parseInt(args[0]);
        RaftNode.Builder builder = RaftNode.builder()
                .cluster("stock")
                .id(id)
                .stateMachine(new Stock())
                .storage(FileStorage.open(Path.of("data-" + id)))
                .transport(
                        HttpTransport.builder().listen("127.0.0.1:" + args[id]).build())
                .config(RaftConfig.builder()
                        .forwardProposals(true)
                        .maxQueueDelay(Duration.ofSeconds(1))
                        .build());
        for (int member = 1; member < args.length; member++) {
            builder.member(member, "http://127.0.0.1:" + args[member]);
        }
        try (RaftNode node = builder.build()) {
            node.start();
            System.out.println("Server " + id + " started. Waiting for the others to elect a leader.");
            node.awaitLeader().join();
            try (RaftEndpoint endpoint =
                    RaftEndpoint.builder(node).listen("127.0.0.1:0").start()) {
                System.out.println("Ready. Serving " + endpoint.uri());
                node.terminated().join();
            }
        }
    }
}
