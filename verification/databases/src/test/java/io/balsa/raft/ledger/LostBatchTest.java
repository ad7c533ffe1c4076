package io.balsa.raft.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.fixtures.Directories;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.SharedFileStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One server's log loses its last batches without a trace, while its database keeps them. */
final class LostBatchTest {

    private static final int VICTIM = 1;
    private static final int GROUP = 7;

    enum Kind {
        NODE,
        HOST
    }

    private record Server(RaftNode node, Runnable stop) {}

    @TempDir
    private Path root;

    @AutoClose
    private final Nodes nodes = new Nodes("lost");

    private final Map<Integer, Server> servers = new TreeMap<>();
    private final Map<Integer, StateMachine> machines = new ConcurrentHashMap<>();

    @ParameterizedTest
    @CsvSource({"SQLITE, NODE, 3", "ROCKSDB, NODE, 3", "SQLITE, HOST, 3", "ROCKSDB, HOST, 3", "SQLITE, NODE, 2"})
    void theServerCatchesUp(RowStore engine, Kind kind, int voters) throws IOException {
        for (int id = 1; id <= voters; id++) {
            start(id, engine, kind, voters);
        }
        write(0, engine);
        servers.remove(VICTIM).stop().run();
        copy(log(VICTIM), root.resolve("image"));
        start(VICTIM, engine, kind, voters);
        write(1, engine);
        servers.remove(VICTIM).stop().run();
        Directories.delete(log(VICTIM));
        copy(root.resolve("image"), log(VICTIM));
        // The other voters restart too, so that no leader remembers what the victim has acknowledged.
        for (int id = 2; id <= voters; id++) {
            servers.remove(id).stop().run();
            start(id, engine, kind, voters);
        }

        start(VICTIM, engine, kind, voters);

        assertThat(write(2, engine)).hasSize(3 * RowStore.BLOCK_ROWS);
        await().until(() -> !servers.get(VICTIM).node().health().has(RaftHealth.Kind.CANNOT_VOTE));
    }

    private Path log(int id) {
        return root.resolve(id + "/raft");
    }

    private void start(int id, RowStore engine, Kind kind, int voters) {
        StateMachine machine = engine.machine(root.resolve(id + "/database"));
        machines.put(id, machine);
        NioDisk disk = new NioDisk(log(id));
        if (kind == Kind.NODE) {
            RaftNode node = nodes.start(nodes.builder(id, voters)
                    .stateMachine(machine)
                    .storage(FileStorage.builder(disk).segmentBytes(64 << 10).build()));
            servers.put(id, new Server(node, node::close));
            return;
        }
        RaftHost host = nodes.start(nodes.hostBuilder(id)
                .stateMachines(group -> machine)
                .storage(SharedFileStorage.builder(disk).segmentBytes(64 << 10).build()));
        List<Member> members = IntStream.rangeClosed(1, voters)
                .mapToObj(member -> Member.of(member, "local:" + member))
                .toList();
        RaftNode node = host.groups().isEmpty() ? host.create(GROUP, members).join() : host.group(GROUP);
        servers.put(id, new Server(node, host::close));
    }

    /** Writes a block, and returns the victim's rows once it has applied that. The command is idempotent. */
    private Map<Integer, Integer> write(int block, RowStore engine) {
        byte[] command = ByteBuffer.allocate(8).putInt(block).putInt(1).array();
        List<RaftNode> replicas = servers.values().stream().map(Server::node).toList();
        retry(() -> Nodes.leaderAmong(replicas).propose(command).get(10, TimeUnit.SECONDS));
        return retry(() -> servers.get(VICTIM)
                .node()
                .read(ReadPolicy.LINEARIZABLE, () -> engine.rows(machines.get(VICTIM)))
                .get(10, TimeUnit.SECONDS));
    }

    private static <T> T retry(Callable<T> attempt) {
        return await().pollInSameThread()
                .ignoreExceptionsInstanceOf(Exception.class)
                .until(attempt, result -> true);
    }

    private static void copy(Path from, Path to) throws IOException {
        for (Path file : Directories.filesBelow(from)) {
            Path target = to.resolve(from.relativize(file));
            Files.createDirectories(target.getParent());
            Files.copy(file, target);
        }
    }
}
