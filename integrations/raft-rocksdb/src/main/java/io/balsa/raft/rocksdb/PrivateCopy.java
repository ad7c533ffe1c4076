package io.balsa.raft.rocksdb;

import io.balsa.raft.internal.shared.io.Cleanup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A copy of another application's database that RocksDB may change. Table and blob files are symbolic links, because RocksDB never
 * writes to a live one. Closing deletes the directory.
 */
record PrivateCopy(Path directory) implements AutoCloseable {

    /** @param live the live files, as {@code getLiveFiles} names them */
    void fill(Path source, List<String> live, List<Path> logs) throws IOException {
        Files.createDirectories(directory);
        for (String file : live) {
            String name = file.substring(file.lastIndexOf('/') + 1);
            if (name.endsWith(".sst") && Files.notExists(source.resolve(name))) {
                link(source.resolve(name.replace(".sst", ".ldb")), name); // LevelDB's suffix
            } else if (name.endsWith(".sst") || name.endsWith(".blob")) {
                link(source.resolve(name), name);
            } else if (!name.startsWith("OPTIONS")) {
                copy(source.resolve(name), name);
            }
        }
        for (Path log : logs) {
            copy(log, String.valueOf(log.getFileName()));
        }
    }

    private void link(Path file, String name) throws IOException {
        try {
            Files.createSymbolicLink(directory.resolve(name), file.toAbsolutePath());
        } catch (IOException | UnsupportedOperationException _) {
            copy(file, name);
        }
    }

    // Copying by path would also copy a read-only mode.
    private void copy(Path file, String name) throws IOException {
        try (InputStream bytes = Files.newInputStream(file)) {
            Files.copy(bytes, directory.resolve(name));
        }
    }

    @Override
    public void close() throws IOException {
        Cleanup.delete(directory);
    }
}
