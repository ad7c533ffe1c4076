package io.balsa.raft.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Command;
import io.balsa.raft.FileCapture;
import io.balsa.raft.RecordChanges;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Runs a random program on an untuned RocksDB and on two replicas, each with its own tunings, batches, snapshots, installs and
 * restarts. It uses only released API, so it also runs on the jars of a baseline.
 */
@Tag("long")
final class RocksDifferentialTest {

    private static final int ROUNDS = 40;

    @TempDir
    private Path directory;

    private final List<Long> log = new ArrayList<>();
    private final List<String> results = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void replicasMatchThePlainDatabase(long seed) throws Exception {
        Random random = new Random(seed);
        RocksDB.loadLibrary();
        try (Options untuned = new Options().setCreateIfMissing(true);
                RocksDB db = RocksDB.open(untuned, directory.resolve("plain").toString());
                Replica one = new Replica(directory.resolve("one"), random);
                Replica two = new Replica(directory.resolve("two"), random)) {
            RocksBatch plain = new RandomProgram.Plain(db);
            for (int round = 0; round < ROUNDS; round++) {
                for (int left = 1 + random.nextInt(20); left > 0; left--) {
                    log.add(random.nextLong());
                    results.add(RandomProgram.command(plain, log.get(log.size() - 1))
                            .toString());
                }
                one.round(plain, two);
                two.round(plain, one);
            }
        }
    }

    @Tag("soak")
    @ParameterizedTest
    @MethodSource("randomSeeds")
    void replicasMatchThePlainDatabaseOnRandomSeeds(long seed) throws Exception {
        replicasMatchThePlainDatabase(seed);
    }

    static LongStream randomSeeds() {
        return new Random().longs(Integer.getInteger("differential.seeds", 100));
    }

    /** Drives the adapter as a node does. Its only record holds the applied index. */
    private final class Replica implements RocksCommands, AutoCloseable {

        private final Path home;
        private final Random random;
        private RocksStateMachine machine;
        private long tuningSeed;
        private List<String> tuning = List.of();
        private int applied;

        Replica(Path home, Random random) {
            this.home = home;
            this.random = random;
            start();
        }

        @Override
        public void configure(DBOptions database, ColumnFamilyOptions data) {
            tuning = RandomTuning.apply(tuningSeed, database, data);
        }

        @Override
        public byte[] apply(RocksBatch batch, Command command) throws RocksDBException {
            return RandomProgram.command(batch, command.buffer().getLong())
                    .toString()
                    .getBytes(UTF_8);
        }

        void round(RocksView plain, Replica peer) throws IOException, RocksDBException {
            switch (random.nextInt(16)) {
                case 0 -> restart();
                case 1 -> install(peer.snapshot(), peer.applied);
                case 2, 3 -> snapshot();
                case 4 -> machine.flush();
                default -> {}
            }
            while (applied < log.size()) {
                applyBatch();
            }
            long query = random.nextLong();
            assertThat(machine.<List<String>>query(view -> RandomProgram.query(view, query)))
                    .as("a query after %d commands with %s", applied, tuning)
                    .isEqualTo(RandomProgram.query(plain, query));
            assertThat(machine.query(RandomProgram::contents))
                    .as("the contents after %d commands with %s", applied, tuning)
                    .isEqualTo(RandomProgram.contents(plain));
        }

        private void applyBatch() {
            for (int left = 1 + random.nextInt(8); left > 0 && applied < log.size(); left--) {
                assertThat(new String(applyNext(), UTF_8))
                        .as("the result of command %d with %s", applied + 1, tuning)
                        .isEqualTo(results.get(applied));
                applied++;
            }
            machine.commit(new RecordChanges(false, List.of(), position()));
        }

        private byte[] applyNext() {
            return machine.apply(
                    new Command(applied + 1L, 1, ByteBuffer.allocate(Long.BYTES).putLong(0, log.get(applied))));
        }

        private Map<Long, byte[]> position() {
            return Map.of(1L, ByteBuffer.allocate(Integer.BYTES).putInt(applied).array());
        }

        private byte[] snapshot() throws IOException {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            try (FileCapture capture = machine.capture()) {
                capture.writeTo(out);
            }
            return out.toByteArray();
        }

        private void install(byte[] snapshot, int index) throws IOException {
            machine.restore(new ByteArrayInputStream(snapshot));
            applied = index;
            machine.commit(new RecordChanges(true, List.of(), position()));
        }

        /** With {@code setAvoidFlushDuringShutdown} it loses what a crash would. */
        private void restart() {
            if (applied < log.size()) {
                applyNext(); // never committed
            }
            machine.close();
            start();
        }

        /** Draws tunings until RocksDB accepts one. */
        private void start() {
            for (int attempt = 1; ; attempt++) {
                tuningSeed = random.nextLong();
                applied = 0;
                machine = new RocksStateMachine(home, this);
                try {
                    machine.open(
                            (key, value) -> applied = ByteBuffer.wrap(value).getInt());
                    return;
                } catch (IllegalStateException e) {
                    machine.close();
                    if (attempt == 100 || !isInvalidCombination(e.getCause())) {
                        throw new AssertionError("cannot open with " + tuning, e);
                    }
                }
            }
        }

        private static boolean isInvalidCombination(Throwable cause) {
            return cause instanceof RocksDBException rocks
                    && rocks.getStatus() != null
                    && List.of(Status.Code.InvalidArgument, Status.Code.NotSupported)
                            .contains(rocks.getStatus().getCode());
        }

        @Override
        public void close() {
            machine.close();
        }
    }
}
