package io.balsa.raft.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.RecordChanges;
import io.balsa.raft.RecordSink;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatchWithIndex;
import org.rocksdb.WriteOptions;

/**
 * The native handles of one open database. The data is in the default column family and the library's records are in a second
 * one; atomic flushes keep both at the same batch. Not thread-safe.
 */
final class OpenDatabase implements AutoCloseable {

    private static final int RETAINED_INFO_LOGS = 4;
    private static final int MAX_INFO_LOG_BYTES = 16 << 20;
    private static final int MAX_MANIFEST_BYTES = 4 << 20; // each checkpoint copies the manifest

    static {
        RocksDB.loadLibrary();
    }

    private final DBOptions options = new DBOptions()
            .setKeepLogFileNum(RETAINED_INFO_LOGS)
            .setMaxLogFileSize(MAX_INFO_LOG_BYTES)
            .setMaxManifestFileSize(MAX_MANIFEST_BYTES);
    private final ColumnFamilyOptions dataOptions = new ColumnFamilyOptions();
    private final ColumnFamilyOptions recordOptions = new ColumnFamilyOptions();
    private final WriteOptions writeOptions = new WriteOptions().setDisableWAL(true);
    private final ReadOptions readOptions = new ReadOptions();
    private final WriteBatchWithIndex batch = new WriteBatchWithIndex(true);
    private final List<ColumnFamilyHandle> families = new ArrayList<>();
    private final RocksDB db;
    private final ColumnFamilyHandle records;

    OpenDatabase(Path directory, RocksCommands commands) throws RocksDBException {
        List<ColumnFamilyDescriptor> descriptors = List.of(
                new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, dataOptions),
                new ColumnFamilyDescriptor("balsa_records".getBytes(UTF_8), recordOptions));
        try {
            commands.configure(options, dataOptions);
            options.setCreateIfMissing(true)
                    .setCreateMissingColumnFamilies(true)
                    .setAtomicFlush(true)
                    .setParanoidChecks(true);
            db = RocksDB.open(options, directory.toString(), descriptors, families);
        } catch (RocksDBException | RuntimeException e) {
            releaseHandles();
            throw e;
        }
        records = families.get(1);
    }

    ScopedBatch forReading() {
        return new ScopedBatch(db, batch, readOptions, ScopedBatch.Access.READ);
    }

    ScopedBatch forWriting() {
        return new ScopedBatch(db, batch, readOptions, ScopedBatch.Access.WRITE);
    }

    void reportRecords(RecordSink sink) throws RocksDBException {
        try (RocksIterator iterator = db.newIterator(records)) {
            for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
                sink.accept(ByteBuffer.wrap(iterator.key()).getLong(), iterator.value());
            }
            iterator.status();
        }
    }

    /** Changes that replace all records are also flushed, so that a crash does not undo a restore. */
    void commit(RecordChanges changes) throws RocksDBException {
        List<Long> removals = new ArrayList<>(changes.removals());
        if (changes.replacesAll()) {
            reportRecords((key, value) -> removals.add(key));
        }
        for (long key : removals) {
            batch.delete(records, encode(key));
        }
        for (Map.Entry<Long, byte[]> record : changes.puts().entrySet()) {
            batch.put(records, encode(record.getKey()), record.getValue());
        }
        db.write(writeOptions, batch);
        batch.clear();
        if (changes.replacesAll()) {
            flush();
        }
    }

    private static byte[] encode(long key) {
        return ByteBuffer.allocate(Long.BYTES).putLong(key).array();
    }

    void checkpoint(Path target) throws RocksDBException {
        flush(); // the checkpoint's own flush may first wait for compactions
        try (Checkpoint checkpoint = Checkpoint.create(db)) {
            checkpoint.createCheckpoint(target.toString());
        }
    }

    private void flush() throws RocksDBException {
        try (FlushOptions flush = new FlushOptions()) {
            db.flush(flush.setWaitForFlush(true).setAllowWriteStall(true), families);
        }
    }

    /** Discards the batch. RocksDB flushes the committed ones; if that fails, the node replays them. */
    @Override
    public void close() {
        families.forEach(ColumnFamilyHandle::close);
        db.close();
        releaseHandles();
    }

    private void releaseHandles() {
        batch.close();
        readOptions.close();
        writeOptions.close();
        recordOptions.close();
        dataOptions.close();
        options.close();
    }
}
