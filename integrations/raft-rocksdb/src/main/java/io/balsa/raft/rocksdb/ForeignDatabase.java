package io.balsa.raft.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.ConfigOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.OptionsUtil;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SkipListMemTableConfig;
import org.rocksdb.WALRecoveryMode;

/** Another application's database, opened read-only. Its recorded options describe only its files. Not thread-safe. */
final class ForeignDatabase implements AutoCloseable {

    private static final int MAX_OPEN_FILES = 256;

    private final Path directory;
    private final DBOptions options = new DBOptions();
    private final ReadOptions reads = new ReadOptions().setFillCache(false).setTotalOrderSeek(true);
    private final List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
    private final List<ColumnFamilyHandle> families = new ArrayList<>();
    private Optional<String> withoutOperator = Optional.empty();
    private @Nullable FileChannel lock;
    private @Nullable RocksDB db;

    ForeignDatabase(Path directory) {
        this.directory = directory;
    }

    /** The files that a write would change. */
    static List<Path> files(Path directory) throws IOException {
        if (!Files.isRegularFile(directory.resolve("CURRENT"))) {
            throw new IOException("it is not the directory of a RocksDB database, which has a file named CURRENT");
        }
        return list(directory, "CURRENT|MANIFEST-\\d+|\\d+\\.(sst|ldb|blob|log)");
    }

    private static List<Path> list(Path directory, String names) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> String.valueOf(file.getFileName()).matches(names))
                    .toList();
        }
    }

    /**
     * Opens it, unless {@link #entries} would miss or misread data.
     *
     * @param scratch a new directory, which is deleted again
     */
    void open(RocksCommands commands, Path scratch) throws IOException, RocksDBException {
        lockOutWriters();
        OptionsFile recorded = loadOptions();
        options.setWalDir(logDirectory().toString())
                .setMaxOpenFiles(MAX_OPEN_FILES)
                .setParanoidChecks(true)
                .setBestEffortsRecovery(false)
                .setOpenFilesAsync(false)
                // The default would drop everything after a corrupt record without an error.
                .setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords);
        // A hash memtable would lose those keys of the write-ahead log that are shorter than the prefix.
        ColumnFamilyOptions data = descriptors.getFirst().getOptions().setMemTableConfig(new SkipListMemTableConfig());
        withoutOperator = SourceSemantics.apply(data, recorded, commands, scratch);
        db = RocksDB.openReadOnly(options, directory.toString(), descriptors, families);
        requireOneFamily();
        requirePlainValues(scratch);
    }

    /** The message of a failure to open or read it, with the remedy for a merge that it could not apply. */
    String explain(RocksDBException failure) {
        String message = String.valueOf(failure.getMessage());
        return withoutOperator
                .filter(_ -> message.contains("merge_operator"))
                .map(reason -> "it has merges, and " + reason + " (" + message + ")")
                .orElse(message);
    }

    private void lockOutWriters() throws IOException {
        Path file = directory.resolve("LOCK");
        if (Files.exists(file)) {
            lock = FileChannel.open(file);
            try {
                if (lock.tryLock(0, Long.MAX_VALUE, true) == null) {
                    throw new IOException("another process has it open; stop that process, or import a checkpoint");
                }
            } catch (OverlappingFileLockException e) {
                throw new IOException("another import in this process is reading it", e);
            }
        }
    }

    private OptionsFile loadOptions() throws IOException, RocksDBException {
        List<Path> history = list(directory, "OPTIONS-\\d+");
        if (history.isEmpty()) {
            throw new IOException(
                    "it has no OPTIONS file; let its own program open it once, which writes one. Opening it"
                            + " with other options would hide a wal_dir, a merge operator or the expiry times of a TtlDB, and"
                            + " the import would lose or change values");
        }
        OptionsFile recorded = OptionsFile.of(directory);
        if (recorded.hasOtherTablesThanBlockBased()) {
            throw new IOException(
                    "it has plain or cuckoo tables; copy its keys into a database with block-based tables");
        }
        if (recorded.belongsToTtlDatabase()) {
            throw new IOException("it is a TtlDB, whose values end with an expiry time that replicas cannot honour");
        }
        for (Path older : history) {
            if (OptionsFile.read(older).belongsToTtlDatabase()) {
                throw new IOException("it was a TtlDB before it was last opened, so its values may end with an expiry"
                        + " time; if they do not, remove " + older);
            }
        }
        try (ConfigOptions lenient = new ConfigOptions().setIgnoreUnknownOptions(true)) {
            OptionsUtil.loadOptionsFromFile(lenient, recorded.path().toString(), options, descriptors);
        }
        return recorded;
    }

    /** A copied or moved database still names its old directory for the write-ahead log. */
    private Path logDirectory() throws IOException {
        Path recorded = options.walDir().isEmpty() ? directory : Path.of(options.walDir());
        boolean elsewhere = hasLogs(recorded) && !Files.isSameFile(recorded, directory);
        if (elsewhere && hasLogs(directory)) {
            throw new IOException("both it and its wal_dir, " + recorded
                    + ", hold write-ahead logs; import it where only its own are visible");
        }
        if (!hasLogs(directory) && !Files.isDirectory(recorded)) {
            throw new IOException("its write-ahead log is in " + recorded + ", which does not exist");
        }
        // RocksDB always leaves a log, so an empty wal_dir may be a volume that is not mounted.
        if (!hasLogs(directory) && !hasLogs(recorded) && !Files.isSameFile(recorded, directory)) {
            throw new IOException("its write-ahead log is in " + recorded + ", which holds none; put the log back. A"
                    + " checkpoint needs no log: create the empty file " + directory.resolve("000000.log"));
        }
        return elsewhere ? recorded : directory;
    }

    private static boolean hasLogs(Path directory) throws IOException {
        return Files.isDirectory(directory) && !list(directory, "\\d+\\.log").isEmpty();
    }

    private void requireOneFamily() throws IOException, RocksDBException {
        List<String> others = new ArrayList<>();
        for (ColumnFamilyHandle family : families.subList(1, families.size())) {
            try (RocksIterator keys = db().newIterator(family, reads)) {
                keys.seekToFirst();
                keys.status();
                if (keys.isValid()) {
                    others.add(new String(family.getName(), UTF_8));
                }
            }
        }
        if (others.contains("balsa_records")) {
            throw new IOException("it belongs to a Balsa node; take a backup of its cluster instead");
        }
        if (!others.isEmpty()) {
            throw new IOException("the adapter has one column family, but " + others
                    + " also hold keys; move those into the default family, for example under a prefix");
        }
    }

    private void requirePlainValues(Path scratch) throws IOException, RocksDBException {
        try (PrivateCopy copy = new PrivateCopy(scratch)) {
            copy.fill(directory, db().getLiveFiles(false).files, list(logDirectory(), "\\d+\\.log"));
            if (WideColumns.areIn(copy, options, descriptors)) {
                throw new IOException("it has wide-column entities, of which RocksDB's Java driver reads only the"
                        + " default column; rewrite them as plain values");
            }
        }
    }

    long estimatedKeys() throws RocksDBException {
        return db().getLongProperty("rocksdb.estimate-num-keys");
    }

    /** An iterator at the first entry, which the caller closes. */
    RocksIterator entries() throws RocksDBException {
        RocksIterator entries = db().newIterator(reads);
        entries.seekToFirst();
        return entries;
    }

    private RocksDB db() throws RocksDBException {
        if (db == null) {
            throw new RocksDBException("the source is not open");
        }
        return db;
    }

    @Override
    public void close() throws IOException {
        families.forEach(ColumnFamilyHandle::close);
        if (db != null) {
            db.close();
        }
        descriptors.forEach(descriptor -> descriptor.getOptions().close());
        reads.close();
        options.close();
        if (lock != null) {
            lock.close();
        }
    }
}
