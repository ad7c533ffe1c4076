package io.balsa.raft.examples.scores;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Command;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.examples.Page;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import io.balsa.raft.transport.http.Tls;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Holds a copy of each example, so that the build compiles it. They have fixed addresses, so no test runs them. */
@DisplayName("JavadocExamplesTest: The Javadoc of the main types")
@Tag("long")
class JavadocExamplesTest {

    @Test
    @DisplayName("opens with an example that compiles")
    void examplesCompile() throws IOException {
        String compiled = Page.source("test", "scores/JavadocExamplesTest.java").replace("@Override", "");

        assertThat(Page.words(compiled))
                .contains(firstExample("raft-core", "StateMachine"))
                .contains(firstExample("raft-core", "RaftNode"))
                .contains(firstExample("raft-core", "RaftHost"))
                .contains(firstExample("raft-transport-http", "transport/http/HttpTransport"));
    }

    private static String firstExample(String module, String type) throws IOException {
        String source = Files.readString(Path.of("..", module, "src/main/java/io/balsa/raft", type + ".java"));
        return Page.words(source.split("<pre>\\{@code|}</pre>", 3)[1].replaceAll("(?m)^ \\*", ""));
    }

    static final class Counter implements StateMachine {
        long count;

        @Override
        public byte[] apply(Command command) {
            count++;
            return ByteBuffer.allocate(Long.BYTES).putLong(count).array();
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            long captured = count; // now, because the writer runs during later commands
            return Optional.of(out -> new DataOutputStream(out).writeLong(captured));
        }

        @Override
        public void restore(InputStream in) throws IOException {
            count = new DataInputStream(in).readLong();
        }
    }

    static long node(byte[] command) {
        Counter counter = new Counter();
        try (RaftNode node = RaftNode.builder()
                .cluster("counters")
                .id(1)
                .member(1, "http://127.0.0.1:7001") // once for each initial voter
                .stateMachine(counter)
                .storage(FileStorage.open(Path.of("data")))
                .transport(HttpTransport.builder().listen("127.0.0.1:7001").build())
                .build()) {
            node.start();
            node.awaitLeader().join();
            node.propose(command).join();
            return node.read(ReadPolicy.LINEARIZABLE, () -> counter.count).join();
        }
    }

    static void host(byte[] command) {
        try (RaftHost host = RaftHost.builder()
                .cluster("counters")
                .id(1)
                .stateMachines(group -> new Counter())
                .storage(SharedFileStorage.open(Path.of("data")))
                .transport(HttpTransport.builder().listen("127.0.0.1:7001").build())
                .build()) {
            host.start(); // reopens the stored groups
            if (!host.groups().contains(7)) {
                host.create(7, List.of(Member.of(1, "http://127.0.0.1:7001"))).join();
            }
            RaftNode replica = host.group(7);
            replica.awaitLeader().join();
            replica.propose(command).join();
        }
    }

    static HttpTransport transport() {
        HttpTransport transport = HttpTransport.builder()
                .listen("10.0.0.1:7001")
                .tls(Tls.pem(Path.of("n1.pem"), Path.of("n1.key"), Path.of("authority.pem")))
                .build();
        return transport;
    }
}
