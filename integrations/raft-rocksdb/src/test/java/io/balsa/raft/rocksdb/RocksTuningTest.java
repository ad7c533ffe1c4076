package io.balsa.raft.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.RecordChanges;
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
        List<DbPath> paths = List.of(new DbPath(Path.of("elsewhere"), 1));
        return Stream.of(
                new Tuned(
                        "setCompactionFilter,",
                        (db, data) -> data.setCompactionFilter(new RemoveEmptyValueCompactionFilter())),
                new Tuned("setCompactionFilterFactory", (db, data) -> data.setCompactionFilterFactory(new Filters())),
                new Tuned("setCompactionStyle(FIFO)", (db, data) -> data.setCompactionStyle(CompactionStyle.FIFO)),
                new Tuned("setDbPaths", (db, data) -> db.setDbPaths(paths)),
                new Tuned("setCfPaths", (db, data) -> data.setCfPaths(paths)),
                new Tuned("setEnv", (db, data) -> db.setEnv(new RocksMemEnv(Env.getDefault()))),
                new Tuned(
                        "setComparator",
                        (db, data) -> data.setComparator(BuiltinComparator.REVERSE_BYTEWISE_COMPARATOR)),
                new Tuned(
                        "setComparator",
                        (db, data) -> data.setComparator(new ReverseBytewiseComparator(new ComparatorOptions()))),
                new Tuned(
                        "setTableFormatConfig(PlainTable)",
                        (db, data) -> data.setTableFormatConfig(new PlainTableConfig())));
    }

    @ParameterizedTest
    @MethodSource("refused")
    void anOptionThatAsksForOtherDataIsRefusedByNameBeforeAnythingIsCreated(Tuned commands) {
        try (RocksStateMachine machine = new RocksStateMachine(directory, commands)) {
            assertThatThrownBy(() -> open(machine)).hasMessageContaining(commands.name());
        }

        assertThat(directory.resolve("live")).doesNotExist();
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
            machine.commit(new RecordChanges(false, List.of(), Map.of(1L, new byte[16 << 10]))); // too large to hold
            assertFindsKeys(machine);
            machine.flush();
            assertFindsKeys(machine);
        }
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
