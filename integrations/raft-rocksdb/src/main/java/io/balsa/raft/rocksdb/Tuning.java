package io.balsa.raft.rocksdb;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.AbstractComparator;
import org.rocksdb.BuiltinComparator;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactionStyle;
import org.rocksdb.DBOptions;
import org.rocksdb.DbPath;
import org.rocksdb.Env;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.RocksMemEnv;
import org.rocksdb.SkipListMemTableConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The options of one open database: the application's tuning, without anything that could change a result (ADR 92). An option
 * that only affects speed or the place of files is reset; one that changes or drops data is refused. Once configured, any
 * thread may use {@link #reads} and {@link #seek}.
 */
final class Tuning implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.raft");

    private static final int RETAINED_INFO_LOGS = 4;
    private static final int MAX_INFO_LOG_BYTES = 16 << 20;
    private static final int MAX_MANIFEST_BYTES = 4 << 20; // each checkpoint copies the manifest

    private final DBOptions database = new DBOptions()
            .setKeepLogFileNum(RETAINED_INFO_LOGS)
            .setMaxLogFileSize(MAX_INFO_LOG_BYTES)
            .setMaxManifestFileSize(MAX_MANIFEST_BYTES);
    private final DataOptions data = new DataOptions();
    private final ReadOptions reads = new ReadOptions();

    DBOptions database() {
        return database;
    }

    /** The family of the data, then that of the library's records. */
    List<ColumnFamilyDescriptor> families(ColumnFamilyOptions records) {
        return List.of(
                new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, data),
                new ColumnFamilyDescriptor("balsa_records".getBytes(StandardCharsets.UTF_8), records));
    }

    /** What every read of the data must use. */
    ReadOptions reads() {
        return reads;
    }

    /** Takes the application's options for the database in this directory, which it does not touch. */
    void configure(RocksCommands commands, Path directory) throws RocksDBException {
        commands.configure(database, data);
        List<String> refused = refusedOptions(directory);
        if (!refused.isEmpty()) {
            throw new RocksDBException(
                    "replicas could differ; remove from RocksCommands.configure: " + String.join("; ", refused));
        }
        warnOfFormats(directory);
        List<String> reset = resetOptions();
        reset.addAll(resetPlaces(directory));
        if (database.unorderedWrite()
                && commands instanceof RocksService<?, ?, ?, ?> service
                && service.readsConcurrently()) {
            reset.add("setUnorderedWrite"); // a snapshot could show a part of a command
            database.setUnorderedWrite(false);
        }
        if (!reset.isEmpty()) {
            LOG.warn("RocksDB database {} runs without {}; remove them from RocksCommands.configure", directory, reset);
        }
        database.setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                .setErrorIfExists(false)
                .setAtomicFlush(true)
                .setParanoidChecks(true);
        // Otherwise a prefix filter or hash index skips the files that lack the prefix of a scan's first key.
        reads.setTotalOrderSeek(hasBlockBasedTables());
        if (!canSeek()) {
            data.setMaxSequentialSkipInIterations(Long.MAX_VALUE); // an iterator would seek past a key's old versions
        }
    }

    /** Moves a new iterator to the first key that is not before this one. */
    void seek(RocksIterator iterator, byte[] first) {
        if (canSeek() || !data.bytewise) {
            iterator.seek(first);
            return;
        }
        iterator.seekToFirst();
        while (iterator.isValid() && Arrays.compareUnsigned(iterator.key(), first) < 0) {
            iterator.next();
        }
    }

    /** A seek in plain tables skips the files that lack the key's prefix. */
    private boolean canSeek() {
        return !data.prefixed || hasBlockBasedTables();
    }

    private boolean hasBlockBasedTables() {
        return data.tableFactoryName().equals("BlockBasedTable");
    }

    private List<String> refusedOptions(Path directory) {
        List<String> refused = new ArrayList<>();
        if (data.compactionFilter() != null) {
            refused.add("setCompactionFilter, which changes data whenever a node compacts");
        }
        if (data.compactionFilterFactory() != null) {
            refused.add("setCompactionFilterFactory, which changes data whenever a node compacts");
        }
        if (data.compactionStyle() == CompactionStyle.FIFO) {
            refused.add("setCompactionStyle(FIFO), which drops data by the size and age of a node's files");
        }
        // The files of an existing database can be read only with the comparator and table format that wrote them.
        if (!canSeek() && !data.bytewise && !Files.exists(directory.resolve("CURRENT"))) {
            refused.add("setComparator, with which plain tables with a prefix extractor cannot be scanned");
        }
        return refused;
    }

    /** Whether keys are equal only if their bytes are. */
    boolean isBytewise() {
        return data.bytewise;
    }

    private void warnOfFormats(Path directory) {
        if (!data.bytewise && !canSeek()) {
            LOG.warn("Scans of RocksDB database {} may differ between nodes; avoid them", directory);
        } else if (!data.bytewise) {
            LOG.warn(
                    "RocksDB database {} scans in the order of its comparator, which every node must share", directory);
        } else if (!canSeek()) {
            LOG.warn(
                    "Each scan of RocksDB database {} starts at the first key, because plain tables cannot seek across prefixes; use block-based tables",
                    directory);
        }
    }

    /** Snapshots hold only the files in the database's directory, but an earlier release may have put some elsewhere. */
    private List<String> resetPlaces(Path directory) {
        List<String> reset = new ArrayList<>();
        if (database.getEnv() instanceof RocksMemEnv) {
            reset.add("setEnv");
            database.setEnv(Env.getDefault());
        }
        List<DbPath> databasePaths = database.dbPaths();
        List<DbPath> dataPaths = data.cfPaths();
        if (databasePaths.isEmpty() && dataPaths.isEmpty()) {
            return reset;
        }
        database.setDbPaths(List.of());
        data.setCfPaths(List.of());
        if (hasAllFiles(directory)) {
            reset.add(databasePaths.isEmpty() ? "setCfPaths" : "setDbPaths");
        } else {
            database.setDbPaths(databasePaths);
            data.setCfPaths(dataPaths);
            LOG.warn(
                    "RocksDB database {} has files in the paths of setDbPaths or setCfPaths, so its snapshots fail; stop the node and move their .sst files into it",
                    directory);
        }
        return reset;
    }

    private boolean hasAllFiles(Path directory) {
        if (!Files.exists(directory.resolve("CURRENT"))) {
            return true;
        }
        try (DBOptions strict = new DBOptions();
                ColumnFamilyOptions records = new ColumnFamilyOptions()) {
            RocksDB.openReadOnly(strict, directory.toString(), families(records), new ArrayList<>())
                    .close();
            return true;
        } catch (RocksDBException _) {
            return false; // the open that follows reports any other cause
        }
    }

    private List<String> resetOptions() {
        List<String> reset = new ArrayList<>();
        if (!data.memTableFactoryName().equals("SkipListFactory")) { // hash tables lose keys shorter than the prefix
            reset.add("setMemTableConfig");
            data.setMemTableConfig(new SkipListMemTableConfig());
        }
        if (data.inplaceUpdateSupport()) { // iterators see later writes
            reset.add("setInplaceUpdateSupport");
            data.setInplaceUpdateSupport(false);
        }
        if (data.minTombstonesForRangeConversion() != 0) { // queries write to the memtable
            reset.add("setMinTombstonesForRangeConversion");
            data.setMinTombstonesForRangeConversion(0);
        }
        if (data.experimentalMempurgeThreshold() != 0) { // replaces flushes, which stand in for the write-ahead log
            reset.add("setExperimentalMempurgeThreshold");
            data.setExperimentalMempurgeThreshold(0);
        }
        if (database.bestEffortsRecovery()) { // opens an older state if a file is missing
            reset.add("setBestEffortsRecovery");
            database.setBestEffortsRecovery(false);
        }
        if (!database.walDir().isEmpty()) { // replays and deletes whatever logs are there
            reset.add("setWalDir");
            database.setWalDir("");
        }
        if (database.recycleLogFileNum() != 0) { // fails every write that skips the write-ahead log
            reset.add("setRecycleLogFileNum");
            database.setRecycleLogFileNum(0);
        }
        if (database.allowMmapWrites() && !database.allowFAllocate()) { // the first flush crashes the JVM
            reset.add("setAllowMmapWrites");
            database.setAllowMmapWrites(false);
        }
        if (database.persistStatsToDisk()) { // adds a column family, and fails to open while compaction lags
            reset.add("setPersistStatsToDisk");
            database.setPersistStatsToDisk(false);
        }
        return reset;
    }

    @Override
    public void close() {
        reads.close();
        data.close();
        database.close();
    }

    /** Records the comparator and the prefix extractor, for which the driver has no getters. */
    private static final class DataOptions extends ColumnFamilyOptions {

        private boolean bytewise = true;
        private boolean prefixed;

        @Override
        public ColumnFamilyOptions useFixedLengthPrefixExtractor(int length) {
            prefixed = true;
            return super.useFixedLengthPrefixExtractor(length);
        }

        @Override
        public ColumnFamilyOptions useCappedPrefixExtractor(int length) {
            prefixed = true;
            return super.useCappedPrefixExtractor(length);
        }

        @Override
        public ColumnFamilyOptions setComparator(BuiltinComparator comparator) {
            bytewise = comparator == BuiltinComparator.BYTEWISE_COMPARATOR;
            return super.setComparator(comparator);
        }

        @Override
        public ColumnFamilyOptions setComparator(AbstractComparator comparator) {
            bytewise = false;
            return super.setComparator(comparator);
        }
    }
}
