package io.balsa.raft.imports;

import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.FileSnapshots;
import io.balsa.raft.Levels;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.node.InitialSnapshot;
import io.balsa.raft.storage.SnapshotFile;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Converts a database that Balsa did not create into a backup, from which {@code balsa restore} starts a new cluster. Stop the
 * database's application first. The database is only read, and memory use does not grow with its size. Not thread-safe.
 *
 * <pre>{@code
 * SqliteImport.of(Path.of("shop.db"), new Shop()).writeBackup("shop", Path.of("shop.backup"));
 * }</pre>
 */
public final class DatabaseImport {

    /** The steps of an import, in order. */
    public enum Stage {
        /** Reading the source into a working copy. */
        COPYING,
        /** Checking the copy. A source may skip this stage. */
        CHECKING,
        /** Writing the backup. */
        WRITING
    }

    /** Observes an import, on the importing thread. */
    @FunctionalInterface
    public interface Progress {

        /**
         * Called many times a second.
         *
         * @param percent an estimate for this stage, from 0 to 100
         * @throws IOException to cancel the import
         */
        void report(Stage stage, int percent) throws IOException;
    }

    /** An adapter's reader of one existing database. */
    public interface Source {

        /** The database's current files. The import fails if they change while it reads them. */
        List<Path> files() throws IOException;

        /**
         * Copies the database without changing it, in the form that the adapter's {@link FileSnapshots#restore} reads.
         *
         * @param directory empty, and deleted when the import ends
         * @return the snapshot's files, each with a {@link SnapshotFile#linkSource} or small
         * @throws IOException if the copy would lack any of the data
         */
        List<SnapshotFile> copyTo(Path directory, Progress progress) throws IOException;
    }

    private final Source source;
    private Levels levels = new Levels(Levels.LATEST_LIBRARY, 1);
    private Progress progress = new ProgressLog();

    /** An import from this source. Applications get one from their adapter. Does no I/O. */
    public DatabaseImport(Source source) {
        this.source = Objects.requireNonNull(source, "source");
    }

    /** Sets the application level that the data already has; 1 by default. The cluster starts at it, without a level change. */
    public DatabaseImport applicationLevel(int level) {
        levels = new Levels(Levels.LATEST_LIBRARY, level);
        return this;
    }

    /** Replaces the default observer, which logs each stage and every tenth of it. */
    public DatabaseImport progress(Progress progress) {
        this.progress = Objects.requireNonNull(progress, "progress");
        return this;
    }

    /**
     * Runs the import. The backup appears only when it is complete and durable. Until then the work is in a directory named like
     * the backup plus {@code -import}, which needs up to twice the database's size. After a crash, repeat the call.
     *
     * <p>A failure or an interrupt deletes that directory.
     *
     * @param cluster the name of the new cluster
     * @param backup a new file
     * @throws IOException if the backup exists, the database cannot be carried over whole, or the thread is interrupted
     * @throws IllegalArgumentException if the cluster's name is invalid
     */
    public ExportedSnapshot writeBackup(String cluster, Path backup) throws IOException {
        var _ = new NodeIdentity(cluster, NodeId.of(1), 1); // checks the name before the work
        try {
            Map<Path, String> before = versions();
            try (Workspace workspace = Workspace.claim(backup)) {
                List<SnapshotFile> files = source.copyTo(workspace.copy(), this::report);
                if (!versions().equals(before)) {
                    throw new IOException("it changed while it was read; stop its application first");
                }
                ExportedSnapshot written = write(cluster, files, workspace.draft());
                workspace.publish();
                return written;
            }
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException e) {
            throw new IOException(
                    "cannot import " + source + ": " + (e.getClass() == IOException.class ? e.getMessage() : e), e);
        }
    }

    private Map<Path, String> versions() throws IOException {
        Map<Path, String> versions = new TreeMap<>();
        for (Path file : source.files()) {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            versions.put(file, attributes.size() + " " + attributes.lastModifiedTime());
        }
        return versions;
    }

    private ExportedSnapshot write(String cluster, List<SnapshotFile> files, Path target) throws IOException {
        ExportedSnapshot written =
                InitialSnapshot.export(cluster, levels, files, target, percent -> report(Stage.WRITING, percent));
        report(Stage.WRITING, 100);
        return written;
    }

    private void report(Stage stage, int percent) throws IOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("the import of " + source + " was interrupted");
        }
        progress.report(stage, Math.clamp(percent, 0, 100));
    }
}
