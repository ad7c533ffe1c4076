package io.balsa.raft.rocksdb;

import io.balsa.raft.RecordChanges;
import io.balsa.raft.cleanup.Cleanup;
import io.balsa.raft.imports.DatabaseImport;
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
