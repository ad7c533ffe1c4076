package io.balsa.raft.rocksdb;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.CompactionOptionsUniversal;
import org.rocksdb.CompactionStyle;
import org.rocksdb.DBOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SkipListMemTableConfig;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;
import org.rocksdb.TableProperties;

/**
 * Detects wide-column entities. The Java driver shows only their default column, so the values that it reads from a table file are
 * shorter than the file's properties say. That test needs files without merges, range deletes, old versions and blobs, so it runs on
 * a {@link PrivateCopy}, whose write-ahead log is flushed and which is compacted if necessary.
 */
final class WideColumns {

    private WideColumns() {}

    /**
     * Whether the default family, which comes first, may have a live entity.
     *
     * @param source the options with which the original is open
     */
    static boolean areIn(PrivateCopy copy, DBOptions source, List<ColumnFamilyDescriptor> recorded)
            throws RocksDBException {
        List<ColumnFamilyDescriptor> descriptors = recorded.stream()
                .map(family -> new ColumnFamilyDescriptor(family.getName(), forCompaction(family.getOptions())))
                .toList();
        List<ColumnFamilyHandle> families = new ArrayList<>();
        try (DBOptions options = recoveringLike(source);
                Options tables = new Options(options, descriptors.getFirst().getOptions());
                RocksDB db = RocksDB.open(options, copy.directory().toString(), descriptors, families);
                CompactRangeOptions everything =
                        new CompactRangeOptions().setBottommostLevelCompaction(BottommostLevelCompaction.kForce)) {
            if (isPlain(db, tables)) {
                return false;
            }
            db.compactRange(families.getFirst(), null, null, everything);
            return !isPlain(db, tables);
        } finally {
            descriptors.forEach(descriptor -> descriptor.getOptions().close());
        }
    }

    /** New options, because the recorded ones could write outside the copy or leave the log unflushed. */
    private static DBOptions recoveringLike(DBOptions source) {
        return new DBOptions()
                .setAllow2pc(source.allow2pc())
                .setWalRecoveryMode(source.walRecoveryMode())
                .setMaxOpenFiles(source.maxOpenFiles())
                .setAvoidFlushDuringRecovery(false)
                .setAllowConcurrentMemtableWrite(false);
    }

    /** A universal compaction accepts any layout and expires nothing. This one also moves all blobs into the tables. */
    private static ColumnFamilyOptions forCompaction(ColumnFamilyOptions recorded) {
        try (CompactionOptionsUniversal rewriting = new CompactionOptionsUniversal().setAllowTrivialMove(false)) {
            return new ColumnFamilyOptions(recorded)
                    .setCompactionOptionsUniversal(rewriting)
                    .setMemTableConfig(new SkipListMemTableConfig())
                    .setCompactionStyle(CompactionStyle.UNIVERSAL)
                    .setDisableAutoCompactions(true)
                    .setEnableBlobFiles(false)
                    .setEnableBlobGarbageCollection(true)
                    .setBlobGarbageCollectionAgeCutoff(1);
        }
    }

    private static boolean isPlain(RocksDB db, Options options) throws RocksDBException {
        if (db.getLongProperty("rocksdb.num-blob-files") > 0) {
            return false;
        }
        for (LiveFileMetaData file : db.getLiveFilesMetaData()) {
            Path table = Path.of(file.path(), file.fileName());
            if (Arrays.equals(file.columnFamilyName(), RocksDB.DEFAULT_COLUMN_FAMILY) && !isPlain(table, options)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isPlain(Path table, Options options) throws RocksDBException {
        try (SstFileReader reader = new SstFileReader(options);
                ReadOptions reads = new ReadOptions().setFillCache(false).setTotalOrderSeek(true)) {
            reader.open(table.toString());
            TableProperties stored = reader.getTableProperties();
            if (stored.getNumMergeOperands() > 0 || stored.getNumRangeDeletions() > 0) {
                return false;
            }
            long values = 0;
            long valueBytes = 0;
            ByteBuffer nothing = ByteBuffer.allocate(0);
            try (SstFileReaderIterator entries = reader.newIterator(reads)) {
                for (entries.seekToFirst(); entries.isValid(); entries.next()) {
                    values++;
                    valueBytes += entries.value(nothing);
                }
                entries.status();
            }
            return values == stored.getNumEntries() - stored.getNumDeletions()
                    && valueBytes == stored.getRawValueSize();
        }
    }
}
