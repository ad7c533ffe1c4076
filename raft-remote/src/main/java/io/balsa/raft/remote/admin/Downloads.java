package io.balsa.raft.remote.admin;

import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.Response;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stages exported snapshots on disk. An export blocks new snapshots, so it must not wait for a slow client. Processes may share
 * the staging directory: each export holds a file lock, and one whose lock is free was left by a crash.
 */
final class Downloads {

    private static final Logger LOG = LoggerFactory.getLogger(AdminApi.class);
    private static final String PREFIX = "balsa-export-";
    private static final String LOCK = "lock";

    /** This process must not probe its own locks: on POSIX, closing any channel to a file releases them. */
    private static final String OWN_PREFIX = PREFIX + UUID.randomUUID() + "-";

    private final Path directory;

    /** Deletes what crashes left in the directory, by default the JVM's temporary one. */
    Downloads(Optional<Path> directory) {
        this.directory = directory.orElseGet(() -> Path.of(System.getProperty("java.io.tmpdir")));
        if (Files.isDirectory(this.directory)) {
            deleteLeftovers();
        }
    }

    private void deleteLeftovers() {
        try (DirectoryStream<Path> exports = Files.newDirectoryStream(directory, PREFIX + "*")) {
            for (Path export : exports) {
                if (!export.getFileName().toString().startsWith(OWN_PREFIX)) {
                    deleteIfAbandoned(export);
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            LOG.warn("Cannot delete leftover exports in {}: {}; delete {}* by hand", directory, e.toString(), PREFIX);
        }
    }

    private void deleteIfAbandoned(Path export) throws IOException {
        try {
            if (Files.isDirectory(export, LinkOption.NOFOLLOW_LINKS) && belongsToThisUser(export)) {
                try (FileChannel lock = FileChannel.open(export.resolve(LOCK), StandardOpenOption.WRITE)) {
                    if (lock.tryLock() != null) {
                        new Download(export, lock).close();
                    }
                }
            }
        } catch (NoSuchFileException | OverlappingFileLockException _) {
            // The export is being created or deleted right now.
        }
    }

    /** Compares with a new file, because a container's user may have no name. */
    private boolean belongsToThisUser(Path export) throws IOException {
        Path own = Files.createTempFile(directory, OWN_PREFIX, "");
        try {
            return Files.getOwner(own).equals(Files.getOwner(export, LinkOption.NOFOLLOW_LINKS));
        } finally {
            Files.delete(own);
        }
    }

    Download next() {
        try {
            Path parent = Files.isDirectory(directory) ? directory : Files.createDirectories(directory);
            return lock(Files.createTempDirectory(parent, OWN_PREFIX));
        } catch (IOException e) {
            throw new HttpProblem(
                    503,
                    "this server cannot stage the export: " + e + "; its user needs write access and free space in "
                            + directory);
        }
    }

    /** The lock file gets its name only once it is locked. */
    private static Download lock(Path export) throws IOException {
        Path unnamed = export.resolve(LOCK + ".new");
        Download download = new Download(
                export, FileChannel.open(unnamed, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE));
        try {
            download.lock.lock();
            Files.move(unnamed, export.resolve(LOCK));
            return download;
        } catch (IOException e) {
            download.close();
            throw e;
        }
    }

    /** One export, in a directory that only this user can read. Closing it deletes the directory. */
    record Download(Path directory, FileChannel lock) implements Response.Body {

        Path file() {
            return directory.resolve("snapshot");
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            Files.copy(file(), out);
        }

        @Override
        public void close() throws IOException {
            try (lock;
                    DirectoryStream<Path> files = Files.newDirectoryStream(directory, file -> !file.endsWith(LOCK))) {
                for (Path file : files) {
                    Files.deleteIfExists(file);
                }
            } catch (NoSuchFileException _) {
                return; // closed before
            }
            Files.deleteIfExists(directory.resolve(LOCK));
            Files.deleteIfExists(directory);
        }
    }
}
