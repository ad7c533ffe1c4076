package io.balsa.raft.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Command;
import io.balsa.raft.CommandValidator;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.fixtures.Ports;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.testkit.junit.RaftCluster;
import io.balsa.raft.transport.http.HttpTransport;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Adds up the first eight bytes of each command. A query is "total", or the number of bytes that its result should
 * have.
 */
final class Account implements StateMachine, QueryHandler, CommandValidator {

    static final String CLUSTER = "bank";
    static final Protocol<Long, Long, String, Long> PROTOCOL =
            new Protocol<>(Codec.int64(), Codec.int64(), Codec.utf8(), Codec.int64());

    private long total;

    /** A cluster in memory, whose leader stays in place on a busy machine. */
    static RaftCluster<Account> cluster(int size, Supplier<Account> accounts) {

        return RaftCluster.<Account>of(size, accounts)
                .customize(node -> node.cluster(CLUSTER))
                .config(config -> config.electionTimeout(Timeouts.ABOVE_PAUSES));
    }

    static RaftNode.Builder node(int id, Path directory, int port) {
        return RaftNode.builder()
                .cluster(CLUSTER)
                .id(id)
                .stateMachine(new Account())
                .storage(FileStorage.open(directory))
                .transport(HttpTransport.builder().listen("127.0.0.1:" + port).build());
    }

    static RaftNode startAlone(Path directory) throws IOException {
        int port = Ports.free(1).get(0);
        RaftNode node =
                node(1, directory, port).member(1, "http://127.0.0.1:" + port).build();
        node.start();
        node.awaitLeader().join();
        return node;
    }

    @Override
    public void validate(ByteBuffer command) {
        if (command.getLong() < 0) {
            throw new IllegalArgumentException("negative deposit");
        }
    }

    @Override
    public byte[] apply(Command command) {
        total += ByteBuffer.wrap(command.data()).getLong();
        return Codec.int64().encode(total);
    }

    @Override
    public byte[] query(byte[] query) {
        String text = new String(query, UTF_8);
        return text.equals("total") ? Codec.int64().encode(total) : new byte[Integer.parseInt(text)];
    }

    @Override
    public Optional<SnapshotWriter> snapshot() {
        byte[] bytes = Codec.int64().encode(total);
        return Optional.of(out -> out.write(bytes));
    }

    @Override
    public void restore(InputStream in) throws IOException {
        total = Codec.int64().decode(in.readAllBytes());
    }
}
