package io.balsa.raft.drills.verdict;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.RaftNode;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;

/** A node's process, which ends with its input. For each line, it runs a linearizable read, and prints the line and the answer. */
final class SequenceServer {
    static final String ANSWER = "read ";
    static final int LEARNER = 4;

    private SequenceServer() {}

    /** Takes the id, the build, the directory, four addresses for clients, and four for peers. */
    public static void main(String[] args) throws IOException {
        int id = Integer.parseInt(args[0]);
        RaftNode.Builder builder = RaftNode.builder()
                .cluster("sequence")
                .id(id)
                .stateMachine(new Sequence(Sequence.Build.valueOf(args[1])))
                .storage(FileStorage.open(Path.of(args[2])))
                .transport(HttpTransport.builder().listen(args[6 + id]).build());
        for (int voter = 1; voter < LEARNER; voter++) {
            builder.member(voter, "http://" + args[6 + voter]);
        }
        try (RaftNode node = (id == LEARNER ? builder.join() : builder).build()) {
            node.start();
            try (var _ = RaftEndpoint.builder(node).listen(args[2 + id]).admin().start()) {
                var client = Sequence.PROTOCOL.client(node);
                System.out.println("serving");
                new BufferedReader(new InputStreamReader(System.in, UTF_8))
                        .lines()
                        .forEach(line -> {
                            var _ = client.read(0L)
                                    .thenAccept(answer -> System.out.println(ANSWER + line + " " + answer));
                        });
            }
        }
    }
}
