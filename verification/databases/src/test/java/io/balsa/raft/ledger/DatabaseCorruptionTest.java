package io.balsa.raft.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.StateMachine;
import io.balsa.raft.fixtures.Directories;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Corrupts the files of one node of a real cluster. The other nodes must not notice, and the node must recover by itself. */
final class DatabaseCorruptionTest {

    private static final int VICTIM = 1;
    private static final int HEALTHY = 2;
    private static final int LAGGING = 3;
    private static final int PAGE_BYTES = 4096;

    /** Large, so that snapshots let the storage delete the start of the log. */
    private static final int COMMAND_BYTES = 16 << 10;

    private enum Damage {
        ZEROS,
        GARBAGE,
        TRUNCATION,
        DELETION
    }

    @TempDir
    private Path root;

    @AutoClose
    private final Nodes nodes = new Nodes("corruption")
            .config(config -> config.snapshots(SnapshotConfig.builder()
                    .trailingEntries(0)
                    .chunkBytes(32 << 10)
                    .build()));

    private final Map<Integer, StateMachine> machines = new TreeMap<>();
    private final Map<Integer, Integer> expected = new TreeMap<>();
    private RowStore engine;
    private Random random;
    private int size = 3;
    private int version;

    static Stream<Arguments> manySeeds() {
        long from = Long.getLong("corruption.from", 100);
        return Stream.iterate(from, seed -> seed + 1)
                .limit(Integer.getInteger("corruption.seeds", 10))
                .flatMap(seed -> Stream.of(RowStore.values()).map(store -> Arguments.of(store, seed)));
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(RowStore.class)
    void eachFileIsCorruptedInTurn(RowStore store) throws IOException {
        eachFileIsCorruptedWithManySeeds(store, 1);
    }

    @ParameterizedTest
    @MethodSource("manySeeds")
    @Tag("soak")
    void eachFileIsCorruptedWithManySeeds(RowStore store, long seed) throws IOException {
        startCluster(store, seed);
        for (String file : engine.files()) {
            for (int leader : List.of(VICTIM, HEALTHY)) {
                corruptThenCatchUp(file, leader);
            }
        }
    }

    private void corruptThenCatchUp(String pattern, int leader) throws IOException {
        makeLeader(leader);
        write(3);
        snapshot(VICTIM);
        nodes.stop(LAGGING);
        write(3);
        String situation =
                corrupt(pattern, Damage.values()[random.nextInt(Damage.values().length)]) + ", leader " + leader;

        write(1);
        snapshot(HEALTHY);
        snapshot(VICTIM);
        makeLeader(leader);
        start(LAGGING);

        requireRecovery(situation);
        nodes.stop(VICTIM); // the node may have served the rows from its cache
        start(VICTIM);
        requireRecovery(situation + ", after a restart");
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(RowStore.class)
    void aFileThatIsCorruptedWhileTheNodeIsDownIsRebuilt(RowStore store) throws IOException {
        startCluster(store, 2);
        snapshot(VICTIM);
        write(3);
        nodes.stop(VICTIM);
        overwrite(newest(engine.firstFile()), 0, new byte[PAGE_BYTES]);

        start(VICTIM);

        requireRecovery("the first page is zeroed");
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(RowStore.class)
    void aSoleMemberWithoutASnapshotRebuildsFromItsLog(RowStore store) throws IOException {
        size = 1;
        startCluster(store, 3);
        nodes.stop(VICTIM);
        Path file = newest(engine.dataFile());
        overwrite(file, Files.size(file) / 2 / PAGE_BYTES * PAGE_BYTES, new byte[PAGE_BYTES]);
        start(VICTIM);

        write(20);

        requireRecovery("a page of data is zeroed");
    }

    private void startCluster(RowStore store, long seed) {
        engine = store;
        random = new Random(seed);
        for (int id = 1; id <= size; id++) {
            start(id);
        }
        write(20);
    }

    private void start(int id) {
        machines.put(id, engine.machine(root.resolve(id + "/database")));
        nodes.start(nodes.builder(id, size)
                .stateMachine(machines.get(id))
                .storage(FileStorage.builder(new NioDisk(root.resolve(id + "/raft")))
                        .segmentBytes(64 << 10)
                        .scrubBytesPerSecond(64 << 20)
                        .build()));
    }

    /** A command is idempotent, so one with an unknown outcome is simply repeated. */
    private void write(int commands) {
        for (int i = 0; i < commands; i++) {
            int block = expected.size() < 20 * RowStore.BLOCK_ROWS
                    ? expected.size() / RowStore.BLOCK_ROWS
                    : random.nextInt(20);
            byte[] command = ByteBuffer.allocate(COMMAND_BYTES)
                    .putInt(block)
                    .putInt(++version)
                    .array();
            retry("a write", () -> nodes.leader().propose(command).get(10, TimeUnit.SECONDS));
            for (int row = 0; row < RowStore.BLOCK_ROWS; row++) {
                expected.put(block * RowStore.BLOCK_ROWS + row, version);
            }
        }
    }

    private void makeLeader(int id) {
        retry(
                "a transfer",
                () -> nodes.get(id).status().isLeader()
                        ? id
                        : nodes.leader().transferLeadership(id).get(10, TimeUnit.SECONDS));
    }

    private void snapshot(int id) {
        RaftNode node = nodes.get(id);
        retry(
                "a snapshot",
                () -> node.snapshots()
                        .covering(node.readIndex().get(10, TimeUnit.SECONDS))
                        .get(10, TimeUnit.SECONDS));
    }

    private void requireRecovery(String situation) {
        machines.forEach((id, machine) -> {
            RaftNode node = nodes.get(id);
            Map<Integer, Integer> rows = retry(
                    situation + ": a read on " + id,
                    () -> node.read(ReadPolicy.LINEARIZABLE, () -> engine.rows(machine))
                            .get(10, TimeUnit.SECONDS));
            assertThat(rows).as("%s: the rows of %d", situation, id).isEqualTo(expected);
        });
        nodes.all()
                .forEach(node -> await(situation)
                        .pollInSameThread()
                        .untilAsserted(
                                () -> assertThat(node.health().problems()).isEmpty()));
    }

    /** Fails at once if any node has stopped. */
    private <T> T retry(String what, Callable<T> attempt) {
        return await(what)
                .pollInSameThread()
                .failFast(() -> nodes.all()
                        .forEach(node -> assertThat(node.health().live())
                                .as("%s: %s", what, node.health())
                                .isTrue()))
                .ignoreExceptionsInstanceOf(Exception.class)
                .until(attempt, result -> true);
    }

    private String corrupt(String pattern, Damage drawn) throws IOException {
        List<Path> files = matching(pattern);
        Path file = files.get(random.nextInt(files.size()));
        // Truncating a memory-mapped file would kill the process, like a hardware memory error.
        Damage damage = drawn == Damage.TRUNCATION && pattern.endsWith("-shm") ? Damage.ZEROS : drawn;
        long length = Files.size(file);
        long offset = random.nextLong(length / PAGE_BYTES + 1) * PAGE_BYTES % Math.max(1, length);
        byte[] bytes = new byte[(int) Math.min(PAGE_BYTES, length - offset)];
        if (damage == Damage.GARBAGE) {
            random.nextBytes(bytes);
        }
        switch (damage) {
            case ZEROS, GARBAGE -> overwrite(file, offset, bytes);
            case TRUNCATION -> {
                try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
                    open.setLength(offset);
                }
            }
            case DELETION -> Files.delete(file);
        }
        return damage + " at " + offset + " of " + length + " in " + root.relativize(file);
    }

    private Path newest(String pattern) throws IOException {
        List<Path> files = matching(pattern);
        return files.get(files.size() - 1);
    }

    private List<Path> matching(String pattern) throws IOException {
        Path path = root.resolve(Integer.toString(VICTIM)).resolve(pattern.substring(0, pattern.lastIndexOf('/')));
        String name = pattern.substring(pattern.lastIndexOf('/') + 1);
        List<Path> found = Directories.list(path, file -> file.matches(name));
        assertThat(found).as(pattern).isNotEmpty();
        return found;
    }

    private static void overwrite(Path file, long offset, byte[] bytes) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.seek(offset);
            open.write(bytes);
        }
    }
}
