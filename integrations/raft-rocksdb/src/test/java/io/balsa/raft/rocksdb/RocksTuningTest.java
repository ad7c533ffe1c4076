package io.balsa.raft.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.FileCapture;
import io.balsa.raft.RecordChanges;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.AbstractCompactionFilter;
import org.rocksdb.AbstractCompactionFilterFactory;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.BuiltinComparator;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactionStyle;
import org.rocksdb.ComparatorOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.DbPath;
import org.rocksdb.Env;
import org.rocksdb.HashSkipListMemTableConfig;
import org.rocksdb.IndexType;
import org.rocksdb.Options;
import org.rocksdb.PlainTableConfig;
import org.rocksdb.RemoveEmptyValueCompactionFilter;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksMemEnv;
import org.rocksdb.util.ReverseBytewiseComparator;

final class RocksTuningTest {

    private static final List<String> KEYS = List.of("2", "2024-12", "2026-01", "2027-01");

    @TempDir
    private Path directory;

    record Tuned(String name, BiConsumer<DBOptions, ColumnFamilyOptions> tuning) implements RocksCommands {

        @Override
        public void configure(DBOptions database, ColumnFamilyOptions data) {
            tuning.accept(database, data);
        }

        @Override
        public byte[] apply(RocksBatch batch, Command command) throws RocksDBException {
            batch.put(command.data(), command.data());
            return new byte[0];
        }

        @Override
        public String toString() {
            return name;
        }
    }

    @BeforeAll
    static void loadDriver() {
        RocksDB.loadLibrary();
    }

    static Stream<Tuned> refused() {
        return Stream.of(
                new Tuned(
                        "setCompactionFilter,",
                        (db, data) -> data.setCompactionFilter(new RemoveEmptyValueCompactionFilter())),
                new Tuned("setCompactionFilterFactory", (db, data) -> data.setCompactionFilterFactory(new Filters())),
                new Tuned("setCompactionStyle(FIFO)", (db, data) -> data.setCompactionStyle(CompactionStyle.FIFO)),
                new Tuned(
                        "setComparator",
                        (db, data) -> plainTables(data).setComparator(BuiltinComparator.REVERSE_BYTEWISE_COMPARATOR)));
    }

    private static ColumnFamilyOptions plainTables(ColumnFamilyOptions data) {
        return data.useCappedPrefixExtractor(4).setTableFormatConfig(new PlainTableConfig());
    }

    @ParameterizedTest
    @MethodSource("refused")
    void anOptionThatAsksForOtherDataIsRefusedByNameBeforeAnythingIsCreated(Tuned commands) {
        try (RocksStateMachine machine = new RocksStateMachine(directory, commands)) {
            assertThatThrownBy(() -> open(machine)).hasMessageContaining(commands.name());
        }

        assertThat(directory.resolve("live")).isEmptyDirectory();
    }

    static Stream<Tuned> neutralized() {
        return Stream.of(
                new Tuned(
                        "prefix filter",
                        (db, data) -> data.useFixedLengthPrefixExtractor(4)
                                .setTableFormatConfig(
                                        new BlockBasedTableConfig().setFilterPolicy(new BloomFilter(10)))),
                new Tuned(
                        "memtable filter",
                        (db, data) -> data.useCappedPrefixExtractor(4).setMemtablePrefixBloomSizeRatio(0.01)),
                new Tuned(
                        "hash index",
                        (db, data) -> data.useFixedLengthPrefixExtractor(4)
                                .setTableFormatConfig(new BlockBasedTableConfig().setIndexType(IndexType.kHashSearch))),
                new Tuned("hash memtable", (db, data) -> {
                    db.setAllowConcurrentMemtableWrite(false);
                    data.useFixedLengthPrefixExtractor(4).setMemTableConfig(new HashSkipListMemTableConfig());
                }),
                new Tuned("plain tables with prefixes", (db, data) -> plainTables(data)),
                new Tuned(
                        "plain tables in total order",
                        (db, data) -> data.setTableFormatConfig(new PlainTableConfig().setHashTableRatio(0))),
                new Tuned("files in memory", (db, data) -> db.setEnv(new RocksMemEnv(Env.getDefault()))),
                new Tuned("recycled logs", (db, data) -> db.setRecycleLogFileNum(2)),
                new Tuned(
                        "mapped writes",
                        (db, data) -> db.setAllowMmapWrites(true).setAllowFAllocate(false)));
    }

    @ParameterizedTest
    @MethodSource("neutralized")
    void readsFindTheSameKeysInTheBatchTheMemtableAndTheFiles(Tuned commands) {
        try (RocksStateMachine machine = new RocksStateMachine(directory, commands)) {
            open(machine);

            putKeys(machine);
            assertFindsKeys(machine);
            writeBatch(machine);
            assertFindsKeys(machine);
            machine.flush();
            assertFindsKeys(machine);
        }
    }

    @Test
    void aScanOfPlainTablesCrossesPrefixesDespiteManyVersionsOfAKey() {
        try (RocksStateMachine machine =
                new RocksStateMachine(directory, new Tuned("", (db, data) -> plainTables(data)))) {
            open(machine);
            putKeys(machine);
            machine.flush();
            machine.apply(new Command(1, 1, ByteBuffer.wrap(bytes("2028"))));
            machine.flush();

            for (int version = 0; version < 20; version++) {
                putKeys(machine);
                writeBatch(machine);
            }

            assertThat(scan(machine, "2025")).containsExactly("2026-01", "2027-01", "2028");
        }
    }

    static Stream<Tuned> reversed() {
        return Stream.of(
                new Tuned("built in", (db, data) -> data.setComparator(BuiltinComparator.REVERSE_BYTEWISE_COMPARATOR)),
                new Tuned(
                        "Java",
                        (db, data) -> data.setComparator(new ReverseBytewiseComparator(new ComparatorOptions()))));
    }

    @ParameterizedTest
    @MethodSource("reversed")
    void aScanHasTheComparatorsOrderWhereverTheKeysAre(Tuned commands) {
        try (RocksStateMachine machine = new RocksStateMachine(directory, commands)) {
            open(machine);

            putKeys(machine);
            assertThat(scan(machine, "2027")).containsExactly("2026-01", "2024-12", "2");
            writeBatch(machine);
            machine.apply(new Command(1, 1, ByteBuffer.wrap(bytes("2025"))));
            assertThat(scan(machine, "2027")).containsExactly("2026-01", "2025", "2024-12", "2");
            machine.flush();
            assertThat(scan(machine, "2027")).containsExactly("2026-01", "2025", "2024-12", "2");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNewDatabaseIgnoresOtherPathsSoThatItsSnapshotsAreComplete(boolean ofFamily) throws IOException {
        List<DbPath> paths = List.of(new DbPath(directory.resolve("elsewhere"), 1 << 30));
        Tuned commands =
                new Tuned("", ofFamily ? (db, data) -> data.setCfPaths(paths) : (db, data) -> db.setDbPaths(paths));

        try (RocksStateMachine machine = new RocksStateMachine(directory.resolve("replica"), commands)) {
            open(machine);
            putKeys(machine);
            restoreOwnSnapshot(machine);
            assertFindsKeys(machine);
        }

        assertThat(directory.resolve("elsewhere")).doesNotExist();
    }

    private static void restoreOwnSnapshot(RocksStateMachine machine) throws IOException {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        try (FileCapture capture = machine.capture()) {
            capture.writeTo(snapshot);
        }
        machine.restore(new ByteArrayInputStream(snapshot.toByteArray()));
    }

    private static void writeBatch(RocksStateMachine machine) {
        machine.commit(new RecordChanges(false, List.of(), Map.of(1L, new byte[16 << 10]))); // too large to hold
    }

    private static List<String> scan(RocksStateMachine machine, String first) {
        return machine.query(view -> {
            List<String> keys = new ArrayList<>();
            view.scan(bytes(first), (key, value) -> keys.add(new String(key, UTF_8)));
            return keys;
        });
    }

    @Test
    void anotherDatabasesWriteAheadLogIsNeitherReplayedNorDeleted() throws IOException, RocksDBException {
        Path logs = directory.resolve("logs");
        try (Options options = new Options().setCreateIfMissing(true).setWalDir(logs.toString());
                RocksDB other = RocksDB.open(options, directory.resolve("other").toString())) {
            other.put(bytes("2025"), bytes("foreign"));
        }
        String[] before = logs.toFile().list();

        Tuned commands = new Tuned("", (db, data) -> db.setWalDir(logs.toString()));
        try (RocksStateMachine machine = new RocksStateMachine(directory.resolve("replica"), commands)) {
            open(machine);
            putKeys(machine);
            assertFindsKeys(machine);
        }

        assertThat(logs.toFile().list()).isNotEmpty().containsExactly(before);
    }

    @Test
    void aMissingTableFileIsAnErrorDespiteBestEffortsRecovery() throws IOException {
        Tuned commands = new Tuned("", (db, data) -> db.setBestEffortsRecovery(true));
        try (RocksStateMachine machine = new RocksStateMachine(directory, commands)) {
            open(machine);
            putKeys(machine);
            machine.commit(new RecordChanges(true, List.of(), Map.of()));
        }
        try (Stream<Path> files = Files.list(directory.resolve("live"))) {
            Files.delete(files.filter(file -> file.toString().endsWith(".sst"))
                    .findFirst()
                    .orElseThrow());
        }

        try (RocksStateMachine machine = new RocksStateMachine(directory, commands)) {
            assertThatThrownBy(() -> open(machine)).hasMessageContaining(".sst");
        }
    }

    @Test
    void anExistingDatabaseKeepsItsComparator() throws IOException, RocksDBException {
        Files.createFile(directory.resolve("balsa-rocksdb.lock"));
        try (Options options = new Options()
                        .setCreateIfMissing(true)
                        .setComparator(BuiltinComparator.REVERSE_BYTEWISE_COMPARATOR);
                RocksDB released =
                        RocksDB.open(options, directory.resolve("live").toString())) {
            released.put(bytes("key"), bytes("value"));
        }

        Tuned commands = new Tuned("", (db, data) -> data.setComparator(BuiltinComparator.REVERSE_BYTEWISE_COMPARATOR));
        try (RocksStateMachine machine = new RocksStateMachine(directory, commands)) {
            open(machine);

            assertThat(machine.<byte[]>query(view -> view.get(bytes("key")).orElseThrow()))
                    .isEqualTo(bytes("value"));
        }
    }

    private static void open(RocksStateMachine machine) {
        machine.open((key, value) -> {});
    }

    private static void putKeys(RocksStateMachine machine) {
        KEYS.forEach(key -> machine.apply(new Command(1, 1, ByteBuffer.wrap(bytes(key)))));
    }

    private static void assertFindsKeys(RocksStateMachine machine) {
        List<String> found = machine.query(view -> {
            List<String> keys = new ArrayList<>();
            view.get(bytes("2")).ifPresent(value -> keys.add("2"));
            view.scan(bytes("2025"), (key, value) -> keys.add(new String(key, UTF_8)));
            return keys;
        });
        assertThat(found).containsExactly("2", "2026-01", "2027-01");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private static final class Filters extends AbstractCompactionFilterFactory<RemoveEmptyValueCompactionFilter> {

        @Override
        public RemoveEmptyValueCompactionFilter createCompactionFilter(AbstractCompactionFilter.Context context) {
            return new RemoveEmptyValueCompactionFilter();
        }

        @Override
        public String name() {
            return "filters";
        }
    }
}
