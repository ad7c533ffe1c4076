package io.balsa.raft.rocksdb;

import io.balsa.raft.FileCapture;
import io.balsa.raft.internal.shared.io.Cleanup;
import io.balsa.raft.storage.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A finished checkpoint, which no longer depends on the open database. A file is verified when the storage reads it, so a table that
 * an earlier snapshot has linked is not read again: the storage's own checksums cover that table.
 *
 * @param corruptCopy what is left of a database that was rebuilt; deleted now that there is a successor
 */
record RocksCapture(Path directory, Optional<Path> corruptCopy) implements FileCapture {

    static boolean isImmutable(String name) {
        return name.endsWith(".sst") || name.endsWith(".blob");
    }

    @Override
    public List<SnapshotFile> files() throws IOException {
        corruptCopy.ifPresent(Cleanup::tryDelete);
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().map(RocksCapture::verifiedWhenRead).toList();
        }
    }

    private static SnapshotFile verifiedWhenRead(Path file) {
        String name = String.valueOf(file.getFileName());
        SnapshotFile.Content content = () -> {
            RocksFiles.verify(file);
            return Files.newInputStream(file);
        };
        return isImmutable(name) ? SnapshotFile.immutable(file, content) : SnapshotFile.copied(name, content);
    }

    @Override
    public void close() {
        Cleanup.discard(directory);
    }
}
