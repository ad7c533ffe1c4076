package io.balsa.raft.rocksdb;

import io.balsa.raft.FileCapture;
import io.balsa.raft.storage.SnapshotFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A finished checkpoint, which no longer depends on the open database. */
record RocksCapture(Path directory) implements FileCapture {

    static boolean isImmutable(String name) {
        return name.endsWith(".sst") || name.endsWith(".blob");
    }

    @Override
    public List<SnapshotFile> files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted()
                    .map(file ->
                            isImmutable(file.toString()) ? SnapshotFile.immutable(file) : SnapshotFile.copied(file))
                    .toList();
        }
    }

    @Override
    public void close() {
        try {
            RocksDirectory.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
