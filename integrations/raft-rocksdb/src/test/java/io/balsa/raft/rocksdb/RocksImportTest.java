package io.balsa.raft.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.SnapshotFiles;
import io.balsa.raft.fixtures.Directories;
import io.balsa.raft.storage.FileManifest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.BuiltinComparator;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactionStyle;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.HashSkipListMemTableConfig;
import org.rocksdb.Options;
import org.rocksdb.PlainTableConfig;
import org.rocksdb.RemoveEmptyValueCompactionFilter;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;
import org.rocksdb.StringAppendOperator;
import org.rocksdb.Transaction;
import org.rocksdb.TransactionDB;
import org.rocksdb.TransactionDBOptions;
import org.rocksdb.TtlDB;
import org.rocksdb.TxnDBWritePolicy;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

@Tag("long")
final class RocksImportTest {

    @TempDir
    private Path directory;

    private RocksCommands commands = (batch, command) -> new byte[0];
    private Path source;
    private Path backup;

    @AutoClose
    private Options options;

    @BeforeEach
    void createOptions() {
        RocksDB.loadLibrary();
        source = directory.resolve("source");
        backup = directory.resolve("backup");
        options = new Options().setCreateIfMissing(true).setCompressionType(CompressionType.NO_COMPRESSION);
    }

    @Test
    void carriesFilesLogMergesAndRangeDeletesAndLeavesTheSourceUntouched() throws Exception {
        try (StringAppendOperator append = new StringAppendOperator('+');
                RocksDB db = open(options.setMergeOperator(append).setEnableBlobFiles(true))) {
            put(db, "a", "b", "c", "d");
            flush(db);
            db.merge(bytes("a"), bytes("more"));
            db.deleteRange(bytes("b"), bytes("d"));
            db.createColumnFamily(new ColumnFamilyDescriptor(bytes("empty"))).close();
            put(db, "", "e");
        }
        Map<Path, String> before = Directories.fingerprints(source);

        assertThat(imported()).containsExactly("=", "a=a+more", "d=d", "e=e");

        assertThat(Directories.fingerprints(source)).isEqualTo(before);
    }

    @Test
    void refusesPlainTables() throws Exception {
        try (RocksDB db = open(options.useFixedLengthPrefixExtractor(1).setTableFormatConfig(new PlainTableConfig()))) {
            put(db, "a");
        }

        assertRefused("plain or cuckoo tables");
    }

    @Test
    void carriesEveryPrefix() throws Exception {
        options.useFixedLengthPrefixExtractor(1).setAllowConcurrentMemtableWrite(false);
        options.setMemTableConfig(new HashSkipListMemTableConfig());
        try (RocksDB db = open(options)) {
            put(db, "a1", "c1");
            flush(db);
            put(db, "b1", "c2");
            flush(db);
            put(db, "d1");
        }

        assertThat(imported()).containsExactly("a1=a1", "b1=b1", "c1=c1", "c2=c2", "d1=d1");
    }

    @Test
    void readsAWriteAheadLogInAnotherDirectoryAndRefusesToDoWithoutIt() throws Exception {
        Path logs = directory.resolve("logs");
        try (RocksDB db = open(options.setWalDir(logs.toString()))) {
            put(db, "a");
        }

        Path moved = Files.move(logs, directory.resolve("moved"));
        assertRefused("write-ahead log is in " + logs);

        Files.createDirectory(logs);
        assertRefused(logs + ", which holds none");

        Files.delete(logs);
        Files.move(moved, logs);
        assertThat(imported()).containsExactly("a=a");
    }

    @Test
    void anEmptyLogFileStandsForALogThatIsNotNeeded() throws Exception {
        Path logs = directory.resolve("logs");
        try (RocksDB db = open(options.setWalDir(logs.toString()))) {
            put(db, "a");
            flush(db);
        }
        Files.move(logs, directory.resolve("moved"));
        Files.createDirectory(logs);
        assertRefused("create the empty file " + source.resolve("000000.log"));

        Files.createFile(source.resolve("000000.log"));

        assertThat(imported()).containsExactly("a=a");
    }

    @Test
    void refusesKeysInAnotherColumnFamily() throws Exception {
        try (RocksDB db = open(options);
                ColumnFamilyHandle orders = db.createColumnFamily(new ColumnFamilyDescriptor(bytes("orders")))) {
            db.put(orders, bytes("a"), bytes("a"));
        }

        assertRefused("[orders] also hold keys");
    }

    @Test
    void refusesAnotherKeyOrder() throws Exception {
        try (RocksDB db = open(options.setComparator(BuiltinComparator.REVERSE_BYTEWISE_COMPARATOR))) {
            put(db, "a", "b");
        }

        assertRefused("ReverseBytewiseComparator");
    }

    @Test
    void refusesMergesWithoutTheirOperator() throws Exception {
        try (StringAppendOperator append = new StringAppendOperator();
                RocksDB db = open(options.setMergeOperator(append))) {
            put(db, "a");
            db.merge(bytes("b"), bytes("more"));
            put(db, "c");
        }
        editOptions("merge_operator=.*", "merge_operator=Custom");

        assertRefused("its merge operator is Custom");
    }

    static Stream<String> delimiters() {
        return Stream.of("", " ", "\n", "\r", "\t", ", ", ";", "{", "}", "{a}", "\\", "#", "\0", "\u00e9");
    }

    @ParameterizedTest
    @MethodSource("delimiters")
    void appliesMergesWithTheConfiguredOperator(String delimiter) throws Exception {
        String expected = mergeWith(delimiter);
        configure(data -> {
            try (StringAppendOperator append = appender(delimiter)) {
                data.setMergeOperator(append);
            }
        });

        assertThat(imported()).containsExactly("list=" + expected);
    }

    @ParameterizedTest
    @MethodSource("delimiters")
    void appliesMergesExactlyOrRefusesIfNoOperatorIsConfigured(String delimiter) throws Exception {
        String expected = mergeWith(delimiter);

        if (List.of("}", "#", "\0", "\u00e9").contains(delimiter)) {
            assertThat(imported()).containsExactly("list=" + expected);
        } else {
            assertRefused("cannot be rebuilt from its OPTIONS file; set the same one in RocksCommands.configure");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ", ", "\0"})
    void refusesAConfiguredOperatorThatDiffersFromTheSources(String delimiter) throws Exception {
        mergeWith(delimiter);
        configure(data -> data.setMergeOperatorName("stringappend"));

        assertRefused("but RocksCommands.configure sets {id=StringAppendOperator;delimiter=,;}");
    }

    @Test
    void needsTheOperatorOfAVersionThatRecordedNoDelimiter() throws Exception {
        String expected = mergeWith("+");
        editOptions("merge_operator=.*", "merge_operator=StringAppendOperator");
        editOptions("rocksdb_version=.*", "rocksdb_version=6.11.4");
        assertRefused("cannot be rebuilt");

        configure(data -> data.setMergeOperator(appender("+")));

        assertThat(imported()).containsExactly("list=" + expected);
    }

    @Test
    void needsNoOperatorOnceTheMergesAreCompacted() throws Exception {
        String expected = mergeWith(" ");
        try (RocksDB db = open(options);
                CompactRangeOptions all = new CompactRangeOptions()
                        .setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForce)) {
            db.compactRange(db.getDefaultColumnFamily(), null, null, all);
        }

        assertThat(imported()).containsExactly("list=" + expected);
    }

    /** Leaves merges in a table file and in the write-ahead log, and returns what the source reads. */
    private String mergeWith(String delimiter) throws RocksDBException {
        try (StringAppendOperator append = appender(delimiter);
                RocksDB db = open(options.setMergeOperator(append))) {
            db.merge(bytes("list"), bytes("1"));
            flush(db);
            db.merge(bytes("list"), bytes("23"));
            db.merge(bytes("list"), bytes("4"));
            return new String(db.get(bytes("list")), UTF_8);
        }
    }

    /** Only the other constructor can make a zero byte. */
    private static StringAppendOperator appender(String delimiter) {
        return delimiter.equals("\0") ? new StringAppendOperator('\0') : new StringAppendOperator(delimiter);
    }

    private void configure(Consumer<ColumnFamilyOptions> tuning) {
        commands = new RocksTuningTest.Tuned("", (database, data) -> tuning.accept(data));
    }

    private void editOptions(String pattern, String replacement) throws IOException {
        for (Path file : Directories.fingerprints(source).keySet()) {
            if (file.toString().contains("OPTIONS")) {
                Files.writeString(file, Files.readString(file).replaceAll(pattern, replacement));
            }
        }
    }

    @Test
    void carriesAnotherKeyOrderIfItIsConfigured() throws Exception {
        try (RocksDB db = open(options.setComparator(BuiltinComparator.REVERSE_BYTEWISE_COMPARATOR))) {
            put(db, "a", "b");
            flush(db);
        }
        configure(data -> data.setComparator(BuiltinComparator.REVERSE_BYTEWISE_COMPARATOR));

        assertThat(imported("z")).containsExactly("b=b", "a=a");
    }

    @Test
    void refusesToCopyIntoAnotherKeyOrder() throws Exception {
        try (RocksDB db = open(options)) {
            put(db, "a", "b");
        }
        configure(data -> data.setComparator(BuiltinComparator.REVERSE_BYTEWISE_COMPARATOR));

        assertRefused("does not match existing comparator");
    }

    @Test
    void refusesKeysWithTimestamps() throws Exception {
        Properties timestamps = new Properties();
        timestamps.put("comparator", "leveldb.BytewiseComparator.u64ts");
        try (ColumnFamilyOptions data = ColumnFamilyOptions.getColumnFamilyOptionsFromProps(timestamps);
                DBOptions database = new DBOptions(options);
                Options both = new Options(database, data)) {
            open(both).close();
        }

        assertRefused("user-defined timestamps");
    }

    @Test
    void runsNoCompactionFilterAndExpiresNothing() throws Exception {
        try (RemoveEmptyValueCompactionFilter filter = new RemoveEmptyValueCompactionFilter();
                RocksDB db = open(options.setCompactionFilter(filter).setCompactionStyle(CompactionStyle.FIFO))) {
            put(db, "", "a");
            flush(db);
        }
        editOptions("max_table_files_size=\\d+", "max_table_files_size=1");

        assertThat(imported()).containsExactly("=", "a=a");
    }

    enum Place {
        TABLE,
        LOG,
        BESIDE_BLOBS,
        BESIDE_A_MERGE,
        UNDER_A_MERGE,
        BESIDE_A_RANGE_DELETE,
        BESIDE_AN_OLD_VERSION
    }

    @ParameterizedTest
    @EnumSource
    void refusesWideColumnsAndLeavesTheSourceUntouched(Place place) throws Exception {
        try (StringAppendOperator append = new StringAppendOperator('+');
                RocksDB db = open(options.setMergeOperator(append).setEnableBlobFiles(place == Place.BESIDE_BLOBS))) {
            put(db, "a");
            db.delete(bytes("b"));
            Snapshot pinned = db.getSnapshot();
            putEntity(db);
            switch (place) {
                case BESIDE_A_MERGE -> db.merge(bytes("a"), bytes("more"));
                case UNDER_A_MERGE -> db.merge(bytes("k"), bytes("more"));
                case BESIDE_A_RANGE_DELETE -> db.deleteRange(bytes("c"), bytes("d"));
                case BESIDE_AN_OLD_VERSION -> put(db, "a");
                default -> {}
            }
            if (place != Place.LOG) {
                flush(db);
            }
            db.releaseSnapshot(pinned);
        }
        Map<Path, String> before = Directories.fingerprints(source);

        assertRefused("wide-column entities");

        assertThat(Directories.fingerprints(source)).isEqualTo(before);
    }

    @ParameterizedTest
    @EnumSource(names = {"LEVEL", "UNIVERSAL", "FIFO"})
    void carriesAValueThatReplacedAnEntity(CompactionStyle style) throws Exception {
        try (RocksDB db = open(options.setCompactionStyle(style).setEnableBlobFiles(true))) {
            put(db, "a", "b");
            putEntity(db);
            flush(db);
            db.compactRange();
            db.deleteRange(bytes("b"), bytes("c"));
            put(db, "k");
        }

        assertThat(imported()).containsExactly("a=a", "k=k");
    }

    /** The driver has no method for it. */
    private static void putEntity(RocksDB db) throws RocksDBException {
        byte[] header = {0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0}; // sequence number and count
        byte[] entity = {0x16, 1, 'k', 9, 1, 2, 0, 1, 1, 'c', 1, 'x', 'y'}; // the columns "" = x and c = y
        try (WriteOptions writes = new WriteOptions();
                WriteBatch batch = new WriteBatch(
                        ByteBuffer.allocate(25).put(header).put(entity).array())) {
            db.write(writes, batch);
        }
        assertThat(db.get(bytes("k"))).isEqualTo(bytes("x"));
    }

    @Test
    void carriesTheLatestOfSeveralVersionsInOneFile() throws Exception {
        try (RocksDB db = open(options)) {
            db.put(bytes("a"), bytes("old"));
            Snapshot pinned = db.getSnapshot();
            put(db, "a");
            flush(db);
            db.releaseSnapshot(pinned);
        }

        assertThat(imported()).containsExactly("a=a");
    }

    @ParameterizedTest
    @EnumSource(TxnDBWritePolicy.class)
    void neverCarriesAnUncommittedTransaction(TxnDBWritePolicy policy) throws Exception {
        try (TransactionDBOptions rules = new TransactionDBOptions().setWritePolicy(policy);
                TransactionDB db = TransactionDB.open(options, rules, source.toString());
                WriteOptions writes = new WriteOptions();
                Transaction pending = db.beginTransaction(writes)) {
            put(db, "a");
            pending.setName("pending");
            pending.put(bytes("a"), bytes("uncommitted"));
            pending.prepare();
            flush(db);
        }

        if (policy == TxnDBWritePolicy.WRITE_COMMITTED) {
            assertThat(imported()).containsExactly("a=a");
        } else {
            assertRefused("txn");
        }
    }

    @Test
    void refusesExpiryTimesInValues() throws Exception {
        try (TtlDB db = TtlDB.open(options, source.toString(), 1000, false)) {
            put(db, "a");
        }

        assertRefused("TtlDB");

        try (Options plain = new Options()) {
            open(plain).close();
        }
        assertRefused("was a TtlDB");
    }

    @ParameterizedTest
    @ValueSource(strings = {".sst", ".log"})
    void refusesACorruptFile(String suffix) throws Exception {
        try (RocksDB db = open(options)) {
            put(db, "a", "b", "c");
            flush(db);
            put(db, "d", "e", "f");
        }
        Path file = Directories.fingerprints(source).keySet().stream()
                .filter(path -> path.toString().endsWith(suffix))
                .findFirst()
                .orElseThrow();
        byte[] content = Files.readAllBytes(file);
        content[10] ^= 1;
        Files.write(file, content);

        assertRefused("checksum mismatch");
    }

    @Test
    void refusesADirectoryWithoutADatabase() throws IOException {
        Files.createDirectory(source);

        assertRefused("not the directory of a RocksDB database");
    }

    private RocksDB open(Options chosen) throws RocksDBException {
        return RocksDB.open(chosen, source.toString());
    }

    private void assertRefused(String reason) {
        assertThatThrownBy(this::imported)
                .isInstanceOf(IOException.class)
                .hasMessageContaining("cannot import RocksDB database " + source)
                .hasMessageContaining(reason);
        assertThat(directory).isDirectoryNotContaining("glob:**/backup*");
    }

    private List<String> imported() throws IOException {
        return imported("");
    }

    private List<String> imported(String first) throws IOException {
        RocksImport.of(source, commands).writeBackup("shop", backup);
        try (InputStream in = Files.newInputStream(backup);
                RocksStateMachine machine = new RocksStateMachine(directory.resolve("replica"), commands)) {
            assertThat(ExportedSnapshot.read(in).cluster()).isEqualTo("shop");
            List<FileManifest.Entry> files = FileManifest.read(in).entries();
            in.skipNBytes(files.get(0).length()); // the library's
            machine.open((key, value) -> {});
            machine.restore(new SnapshotFiles(files.subList(1, files.size()), in, SnapshotFiles.Linker.NONE));
            return machine.query(view -> {
                List<String> entries = new ArrayList<>();
                view.scan(
                        bytes(first),
                        (key, value) -> entries.add(new String(key, UTF_8) + "=" + new String(value, UTF_8)));
                return entries;
            });
        }
    }

    private static void put(RocksDB db, String... keys) throws RocksDBException {
        for (String key : keys) {
            db.put(bytes(key), bytes(key));
        }
    }

    private static void flush(RocksDB db) throws RocksDBException {
        try (FlushOptions flush = new FlushOptions()) {
            db.flush(flush);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
