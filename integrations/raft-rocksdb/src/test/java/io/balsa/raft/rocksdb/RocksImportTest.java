package io.balsa.raft.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.SnapshotFiles;
import io.balsa.raft.storage.FileManifest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.BuiltinComparator;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompressionType;
import org.rocksdb.FlushOptions;
import org.rocksdb.HashSkipListMemTableConfig;
import org.rocksdb.Options;
import org.rocksdb.PlainTableConfig;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.StringAppendOperator;
import org.rocksdb.TtlDB;

final class RocksImportTest {

    private static final RocksCommands COMMANDS = (batch, command) -> new byte[0];

    @TempDir
    private Path directory;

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
        Map<Path, String> before = sourceFiles();

        assertThat(imported()).containsExactly("=", "a=a+more", "d=d", "e=e");

        assertThat(sourceFiles()).isEqualTo(before);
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

        Files.move(moved, logs);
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
        for (Path file : sourceFiles().keySet()) {
            if (file.toString().contains("OPTIONS")) {
                Files.writeString(
                        file, Files.readString(file).replaceAll("merge_operator=.*", "merge_operator=Custom"));
            }
        }

        assertRefused("merge_operator");
    }

    @Test
    void refusesExpiryTimesInValues() throws Exception {
        try (TtlDB db = TtlDB.open(options, source.toString(), 1000, false)) {
            put(db, "a");
        }

        assertRefused("TtlDB");
    }

    @ParameterizedTest
    @ValueSource(strings = {".sst", ".log"})
    void refusesACorruptFile(String suffix) throws Exception {
        try (RocksDB db = open(options)) {
            put(db, "a", "b", "c");
            flush(db);
            put(db, "d", "e", "f");
        }
        Path file = sourceFiles().keySet().stream()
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
        RocksImport.of(source, COMMANDS).writeBackup("shop", backup);
        try (InputStream in = Files.newInputStream(backup);
                RocksStateMachine machine = new RocksStateMachine(directory.resolve("replica"), COMMANDS)) {
            assertThat(ExportedSnapshot.read(in).cluster()).isEqualTo("shop");
            List<FileManifest.Entry> files = FileManifest.read(in).entries();
            in.skipNBytes(files.get(0).length()); // the library's
            machine.open((key, value) -> {});
            machine.restore(new SnapshotFiles(files.subList(1, files.size()), in, SnapshotFiles.Linker.NONE));
            return machine.query(view -> {
                List<String> entries = new ArrayList<>();
                view.scan(
                        new byte[0],
                        (key, value) -> entries.add(new String(key, UTF_8) + "=" + new String(value, UTF_8)));
                return entries;
            });
        }
    }

    private Map<Path, String> sourceFiles() throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.list(source)) {
            for (Path file : files.toList()) {
                contents.put(file, Files.getLastModifiedTime(file) + " " + Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return contents;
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
