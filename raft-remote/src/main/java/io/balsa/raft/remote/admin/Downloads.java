package io.balsa.raft.remote.admin;

import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.Response;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/** Stages exported snapshots on disk. An export blocks new snapshots, so it must not wait for a slow client. */
final class Downloads {

    private static final String PREFIX = "balsa-export-";

    private final Optional<Path> directory;

    /** Deletes what a crash left in the directory. The default, the JVM's temporary one, is shared and so is not swept. */
    Downloads(Optional<Path> directory) {
        this.directory = directory;
        directory.filter(Files::isDirectory).ifPresent(Downloads::deleteLeftovers);
    }

    private static void deleteLeftovers(Path directory) {
        try (DirectoryStream<Path> leftovers = Files.newDirectoryStream(directory, PREFIX + "*")) {
            for (Path leftover : leftovers) {
                if (Files.isDirectory(leftover, LinkOption.NOFOLLOW_LINKS)) {
                    new Download(leftover).close();
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete leftover files in " + directory, e);
        }
    }

    Download next() {
        try {
            return new Download(
                    directory.isPresent()
                            ? Files.createTempDirectory(Files.createDirectories(directory.get()), PREFIX)
                            : Files.createTempDirectory(PREFIX));
        } catch (IOException e) {
            throw new HttpProblem(503, "this server cannot stage the export: " + e);
        }
    }

    /** One export, in a directory that only this user can read. Closing it deletes the directory. */
    record Download(Path directory) implements Response.Body {

        Path file() {
            return directory.resolve("snapshot");
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            Files.copy(file(), out);
        }

        @Override
        public void close() throws IOException {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
                for (Path file : files) {
                    Files.deleteIfExists(file);
                }
            } catch (NoSuchFileException e) {
                return; // closed before
            }
            Files.deleteIfExists(directory);
        }
    }
}
