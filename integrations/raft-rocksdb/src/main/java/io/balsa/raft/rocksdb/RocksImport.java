package io.balsa.raft.rocksdb;

import io.balsa.raft.RecordChanges;
import io.balsa.raft.imports.DatabaseImport;
import io.balsa.raft.internal.shared.io.Cleanup;
import io.balsa.raft.storage.SnapshotFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Imports an existing RocksDB directory for a {@link RocksStateMachine}. It copies what an iterator sees, so the write-ahead log,
 * range deletes and merges take effect, and every block's checksum is verified.
 *
 * <p><b>Refused</b> are a checksum mismatch, a missing file, a lock of another process, plain or cuckoo tables, the write-prepared
 * transactions of a {@code TransactionDB}, keys in other column families, a comparator other than that of {@link RocksCommands#configure},
 * keys with timestamps, wide columns and a {@code TtlDB}. To find wide columns, the import may compact a private copy of the source.
 * Meanwhile it reports no progress and cannot be cancelled. It runs no compaction filter and expires nothing.
 *
 * <p><b>The write-ahead log</b> may be in a separate {@code wal_dir}. If that holds no log, the source is refused, because the volume may
 * not be mounted. A checkpoint needs no log, so create the empty file {@code 000000.log} in its directory.
 *
 * <p><b>A {@code TtlDB}</b> is recognized by its {@code OPTIONS} files, of which RocksDB keeps only the last two. If another tool has
 * opened it twice as a plain database, the import accepts it, and each imported value ends with a four-byte timestamp.
 *
 * <p><b>Merge operators.</b> RocksDB stores only a description of the operator, which it cannot always read back. Set the source's operator
 * in {@code configure}, such as {@code data.setMergeOperator(new StringAppendOperator(", "))}. It must match the description; RocksDB
 * before version 7 may not have recorded the parameters, and only the name is compared then. If none is set, the import rebuilds the
 * operator from the description. With another operator, or one that it cannot rebuild exactly, it refuses at the first merge. For an
 * operator written in C++, let the source's program force a compaction of every level, which leaves no merges.
 */
public final class RocksImport {

    private static final int BATCH_BYTES = 1 << 20;
    private static final int ENTRY_OVERHEAD_BYTES = 64;
    private static final RecordChanges NO_RECORDS = new RecordChanges(false, List.of(), Map.of());

    private RocksImport() {}

    /**
     * An import of a database that no program has open. Does no I/O. The import refuses a database that is corrupt, has keys
     * outside the default column family, or needs a comparator or a merge operator that it cannot reproduce exactly.
     *
     * @param commands the new cluster's; only its {@link RocksCommands#configure} is called. It tunes the copy, and gives the
     *     source's comparator and merge operator
     */
    public static DatabaseImport of(Path directory, RocksCommands commands) {
        return new DatabaseImport(new Source(directory.toAbsolutePath(), Objects.requireNonNull(commands, "commands")));
    }

    private record Source(Path path, RocksCommands commands) implements DatabaseImport.Source {

        @Override
        public List<Path> files() throws IOException {
            return ForeignDatabase.files(path);
        }

        @Override
        public List<SnapshotFile> copyTo(Path directory, DatabaseImport.Progress progress) throws IOException {
            NativeLibrary.load();
            progress.report(DatabaseImport.Stage.COPYING, 0);
            Path checkpoint = directory.resolve("checkpoint");
            ForeignDatabase source = new ForeignDatabase(path);
            try (source) {
                source.open(commands, directory.resolve("probe"));
                try (OpenDatabase copy = new OpenDatabase(directory.resolve("live"), commands)) {
                    copyEntries(source, copy, progress);
                    copy.checkpoint(checkpoint);
                }
            } catch (RocksDBException e) {
                throw new IOException(source.explain(e), e);
            }
            Cleanup.delete(directory.resolve("live"));
            progress.report(DatabaseImport.Stage.COPYING, 100);
            return new RocksCapture(checkpoint, Optional.empty()).files();
        }

        private static void copyEntries(ForeignDatabase source, OpenDatabase copy, DatabaseImport.Progress progress)
                throws IOException, RocksDBException {
            long estimate = Math.max(1, source.estimatedKeys());
            long keys = 0;
            try (RocksIterator entries = source.entries()) {
                while (entries.isValid()) {
                    keys += copyBatch(entries, copy);
                    progress.report(DatabaseImport.Stage.COPYING, (int) Math.min(99, 100 * keys / estimate));
                }
                entries.status();
            }
        }

        private static int copyBatch(RocksIterator entries, OpenDatabase copy) throws RocksDBException {
            int keys = 0;
            try (ScopedBatch batch = copy.open(ScopedBatch.Access.WRITE)) {
                for (long bytes = 0; bytes < BATCH_BYTES && entries.isValid(); entries.next()) {
                    byte[] key = entries.key();
                    byte[] value = entries.value();
                    batch.put(key, value);
                    bytes += (long) key.length + value.length + ENTRY_OVERHEAD_BYTES;
                    keys++;
                }
            }
            copy.commit(NO_RECORDS);
            return keys;
        }

        @Override
        public String toString() {
            return "RocksDB database " + path;
        }
    }
}
