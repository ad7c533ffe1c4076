package io.balsa.raft.rocksdb;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.AbstractComparator;
import org.rocksdb.BuiltinComparator;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactionStyle;
import org.rocksdb.DBOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksMemEnv;
import org.rocksdb.SkipListMemTableConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The options of one open database: the application's tuning, without anything that could change a result (ADR 92). An option
 * that only affects speed when it works is reset; one that asks for different data is refused. Not thread-safe.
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

    ColumnFamilyOptions data() {
        return data;
    }

    /** What every read of the data must use. */
    ReadOptions reads() {
        return reads;
    }

    /** Takes the application's options for the database in this directory, which it does not touch. */
    void configure(RocksCommands commands, Path directory) throws RocksDBException {
        commands.configure(database, data);
        List<String> refused = refusedOptions();
        List<String> formats = refusedFormats();
        // The files of an existing database can be read only with the comparator and table format that wrote them.
        if (!Files.exists(directory.resolve("CURRENT"))) {
            refused.addAll(formats);
        } else if (!formats.isEmpty()) {
            LOG.warn("Scans of RocksDB database {} may differ between nodes; avoid them: {}", directory, formats);
        }
        if (!refused.isEmpty()) {
            throw new RocksDBException(
                    "replicas could differ; remove from RocksCommands.configure: " + String.join("; ", refused));
        }
        List<String> reset = resetOptions();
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
    }

    private List<String> refusedOptions() {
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
        if (!database.dbPaths().isEmpty()) {
            refused.add("setDbPaths, which puts files where snapshots miss them");
        }
        if (!data.cfPaths().isEmpty()) {
            refused.add("setCfPaths, which puts files where snapshots miss them");
        }
        if (database.getEnv() instanceof RocksMemEnv) {
            refused.add("setEnv(RocksMemEnv), which puts files where snapshots miss them");
        }
        return refused;
    }

    private List<String> refusedFormats() {
        List<String> refused = new ArrayList<>();
        if (!data.bytewise) {
            refused.add("setComparator, which orders written keys differently from those in the open batch");
        }
        if (!hasBlockBasedTables()) {
            refused.add("setTableFormatConfig(" + data.tableFactoryName() + "), which cannot scan across prefixes");
        }
        return refused;
    }

    private boolean hasBlockBasedTables() {
        return data.tableFactoryName().equals("BlockBasedTable");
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

    /** Records the comparator, for which the driver has no getter. */
    private static final class DataOptions extends ColumnFamilyOptions {

        private boolean bytewise = true;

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
