package io.balsa.raft.storage.file.snapshot;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.FileManifest;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.io.Obsolete;
import java.io.Closeable;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The snapshots of an open store or group. Thread-safe, but the sinks that it returns are not. */
public final class Snapshots implements Closeable {

    public static final Comparator<LogPosition> OLDEST_FIRST =
            Comparator.comparingLong(LogPosition::index).thenComparingLong(LogPosition::term);

    /** The store that contains the snapshots. */
    public interface Owner {

        /** Releases some of the disk space that the store has reserved, and returns false if there is none left. */
        boolean freeSpace() throws IOException;

        /**
         * Upgrades the store's format, so that releases without file sets refuse it. Durable at the next sync of the
         * snapshots' directory.
         */
        void allowFileSets() throws IOException;
    }

    private final Disk disk;
    private final Disk draftDisk;
    private final NodeIdentity identity;
    private final int snapshotsToKeep;
    private final Owner owner;
    private final FilePool pool;
    private final NavigableSet<LogPosition> published = new TreeSet<>(OLDEST_FIRST);
    private final NavigableSet<LogPosition> surplus = new TreeSet<>(OLDEST_FIRST); // not yet deleted
    private @Nullable SnapshotDraft draft;
    private boolean closed;
    private long generation;
    private long publishedBytes;
    private boolean hasPoolFiles;
    private boolean foundCorrupt; // whether corruption was found since the last snapshot was published
    private volatile @Nullable IOException directoryFailure;

    /**
     * Manages the snapshots in this directory.
     *
     * @param snapshotsToKeep how many of the newest to keep
     * @param published the existing snapshots
     */
    public Snapshots(
            Disk disk, NodeIdentity identity, int snapshotsToKeep, Collection<LogPosition> published, Owner owner) {
        this.disk = disk;
        this.draftDisk = new DiskWithReserve(disk, () -> owner.freeSpace() || deleteOldestForSpace());
        this.identity = identity;
        this.snapshotsToKeep = snapshotsToKeep;
        this.owner = owner;
        this.pool = new FilePool(disk, owner::allowFileSets, this::syncDirectory);
        this.published.addAll(published);
    }

    /** The last index that the newest snapshot covers; 0 if there is none. */
    public synchronized long coveredIndex() {
        return published.isEmpty() ? 0 : published.last().index();
    }

    public synchronized Optional<LogPosition> newest() {
        return published.isEmpty() ? Optional.empty() : Optional.of(published.last());
    }

    /**
     * A counter that increases whenever a snapshot is published. The position alone would not show that, because a
     * snapshot may replace one at the same position.
     */
    public synchronized long generation() {
        return generation;
    }

    /** The size of the snapshot that was published last; empty if none was since the store was opened. */
    public synchronized OptionalLong publishedBytes() {
        return generation == 0 ? OptionalLong.empty() : OptionalLong.of(publishedBytes);
    }

    public synchronized boolean has(LogPosition last) {
        return published.contains(last);
    }

    /** Begins a local snapshot. First deletes an earlier draft that a failure left behind, and a partial snapshot that is obsolete. */
    public synchronized SnapshotSink begin(SnapshotInfo unfinished) throws IOException {
        requireNoDraft();
        String file = FileNames.LOCAL_SNAPSHOT;
        for (String found : list()) {
            if (found.equals(file)) {
                disk.delete(file);
            } else if (FileNames.isPartialSnapshot(found)
                    && FileNames.lastOf(FileNames.stripSuffix(FileNames.PART, found))
                                    .index()
                            <= unfinished.index()) {
                Obsolete.delete(disk, found);
            }
        }
        SnapshotWriter writer = create(file, new SnapshotHeader(identity, unfinished));
        draft = new SnapshotDraft(this, file, unfinished, /* fromLeader= */ false, writer);
        return draft;
    }

    private List<String> list() throws IOException {
        List<String> files = disk.list();
        hasPoolFiles = files.stream().anyMatch(FileNames::isPooled);
        return files;
    }

    /** Fills a local draft with a durable file set. Takes no lock, because hashing may take minutes. */
    SnapshotInfo writeFiles(
            String file, SnapshotInfo unfinished, List<SnapshotFile> files, SnapshotFile.Progress progress)
            throws IOException {
        FileManifest manifest = new FileSetWriter(draftDisk, pool, progress).write(files);
        SnapshotInfo info = manifest.describe(unfinished); // adds the size and checksum
        ManifestFile.write(draftDisk, file, new SnapshotHeader(identity, info), manifest);
        return info;
    }

    /** Begins receiving this snapshot, or resumes its transfer. */
    public synchronized SnapshotSink receive(SnapshotInfo announced) throws IOException {
        requireNoDraft();
        String file = FileNames.snapshot(announced.last()) + FileNames.PART;
        SnapshotHeader header = new SnapshotHeader(identity, announced);
        @Nullable DraftWriter writer = null;
        for (String found : list()) {
            if (found.equals(file)) {
                writer = IncomingSnapshot.resume(draftDisk, pool, file, header).orElse(null);
            }
            if (FileNames.isPartialSnapshot(found) && (writer == null || !found.equals(file))) {
                Obsolete.delete(disk, found);
            }
        }
        if (writer == null) {
            writer = new IncomingSnapshot(draftDisk, pool, file, header, create(file, header));
        }
        draft = new SnapshotDraft(this, file, announced, /* fromLeader= */ true, writer);
        return draft;
    }

    private SnapshotWriter create(String file, SnapshotHeader header) throws IOException {
        try {
            return SnapshotWriter.create(draftDisk, file, header);
        } catch (IOException e) {
            freeSpaceAfter(e);
            throw e;
        }
    }

    /**
     * Deletes the oldest snapshot to free space, unless it is the only one, or is needed because the newest may be
     * corrupt.
     */
    private synchronized boolean deleteOldestForSpace() {
        if (closed || foundCorrupt || published.size() < 2) {
            return false;
        }
        surplus.add(published.pollFirst());
        return deleteSurplus();
    }

    /**
     * If a full disk caused this failure, releases some space, so that the next snapshot can succeed. This snapshot is
     * lost, because an operation such as a sync cannot be retried.
     */
    void freeSpaceAfter(IOException failure) {
        if (disk.isFull(failure)) {
            try {
                owner.freeSpace();
            } catch (IOException e) {
                failure.addSuppressed(e);
            }
        }
    }

    private void requireNoDraft() {
        requireOpen();
        if (draft != null) {
            throw new IllegalStateException("another snapshot is being written");
        }
    }

    synchronized void requireOpen() {
        if (closed) {
            throw new StorageException("the store in " + disk + " is closed");
        }
    }

    /** Allows the next draft, now that this one is committed or closed. */
    synchronized void onDraftEnded(SnapshotDraft ended) {
        if (draft == ended) {
            draft = null;
        }
    }

    /** Deletes the file of a draft. */
    synchronized void delete(String file) throws IOException {
        requireOpen();
        Obsolete.delete(disk, file);
        collectPoolFiles();
    }

    /** Durably gives a synced draft its final name, then deletes the surplus snapshots. */
    synchronized void publish(String file, SnapshotInfo info) throws IOException {
        // A reader that finds a pool file corrupt sets it aside. That needs this lock, so this check stays true.
        pool.requireFilesOf(file);
        disk.rename(file, FileNames.snapshot(info.last()));
        syncDirectory();
        published.add(info.last());
        foundCorrupt = false;
        generation++;
        publishedBytes = info.sizeBytes();
        deleteSurplus();
        collectPoolFiles();
    }

    private void syncDirectory() throws IOException {
        requireNoFailedDirectorySync();
        try {
            disk.syncDirectory();
        } catch (IOException e) {
            directoryFailure = e;
            throw e;
        }
    }

    private void collectPoolFiles() {
        try {
            if (hasPoolFiles || pool.isPrepared()) { // a prepared pool may have gained files since the last listing
                pool.collect(disk.list(), coveredIndex());
            }
        } catch (IOException _) {
            // An unused pool file does no harm, and the next snapshot or startup deletes it.
        }
    }

    /** Returns whether it deleted any snapshot. */
    private boolean deleteSurplus() {
        surplus.removeAll(published); // a position can be published again
        while (published.size() > snapshotsToKeep) {
            surplus.add(published.pollFirst());
        }
        return surplus.removeIf(last -> Obsolete.delete(disk, FileNames.snapshot(last)));
    }

    /**
     * Whether no directory sync has failed. After a failure, a later sync may falsely succeed, so the log must not rely
     * on a snapshot's name being durable.
     */
    public boolean isDirectoryDurable() {
        return directoryFailure == null;
    }

    /** Throws if a directory sync has failed. The store checks this in every call, so that its node stops. */
    public void requireUsable() {
        try {
            requireNoFailedDirectorySync();
        } catch (IOException e) {
            throw new StorageException("the store in " + disk + " can no longer be used: " + e.getMessage(), e);
        }
    }

    private void requireNoFailedDirectorySync() throws IOException {
        IOException failed = directoryFailure;
        if (failed != null) {
            throw new IOException("directory sync failed for a new snapshot: " + failed.getMessage(), failed);
        }
    }

    /** Opens a snapshot, if it exists. It stays readable after it is deleted. */
    public synchronized Optional<SnapshotSource> open(LogPosition last) throws IOException {
        requireOpen();
        if (!published.contains(last)) {
            return Optional.empty();
        }
        try {
            StoredSnapshot snapshot = StoredSnapshot.open(disk, FileNames.snapshot(last), identity);
            snapshot.onCorruption(this::recordCorruption);
            return Optional.of(snapshot);
        } catch (CorruptionException e) {
            recordCorruption(e);
            throw e;
        }
    }

    /**
     * Records on disk that corruption was found. The next startup might otherwise verify only the snapshot's first
     * blocks, and miss the corruption.
     */
    private synchronized void recordCorruption(CorruptionException corruption) {
        if (closed) {
            return;
        }
        foundCorrupt = true;
        try {
            if (FileNames.isPoolFile(corruption.file())) {
                pool.setAside(corruption.file(), corruption.offset());
            } else if (corruption.offset() >= SnapshotRecovery.PREFIX_BYTES
                    && !disk.list().contains(FileNames.VERIFY)) {
                disk.create(FileNames.VERIFY).close();
            }
        } catch (IOException e) {
            corruption.addSuppressed(e);
        }
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        SnapshotDraft abandoned = draft;
        draft = null;
        if (abandoned != null) {
            abandoned.abandon();
        }
    }
}
