package io.balsa.raft.storage.file.shared;

import io.balsa.raft.internal.shared.io.Cleanup;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.directory.SharedNames;
import io.balsa.raft.storage.file.io.DiskFullException;
import io.balsa.raft.storage.file.io.FileNameInErrorsDisk;
import io.balsa.raft.storage.file.io.Obsolete;
import io.balsa.raft.storage.file.io.PrefixedDisk;
import io.balsa.raft.storage.file.snapshot.SnapshotRecovery;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The groups' snapshot directories. A group has none until its first snapshot. Thread-safe. */
final class GroupDirectories {

    private final Disk disk;
    private final FailureLatch latch;
    private final Set<String> existing = ConcurrentHashMap.newKeySet();

    GroupDirectories(Disk disk, List<String> files, FailureLatch latch) {
        this.latch = latch;
        this.disk = disk;
        existing.addAll(SharedNames.directories(files));
    }

    long usableBytes() {
        return disk.usableBytes();
    }

    Disk of(int group) {
        Disk directory = disk.directory(SharedNames.directory(group));
        if (directory instanceof FileNameInErrorsDisk named && named.disk() instanceof PrefixedDisk prefixed) {
            // An emulated subdirectory syncs the shared directory, so a failed sync must fail every group.
            return new PrefixedDisk(disk, prefixed.prefix(), latch::fail);
        }
        return directory;
    }

    boolean exists(int group) {
        return existing.contains(SharedNames.directory(group));
    }

    List<String> list(int group) throws IOException {
        return exists(group) ? of(group).list() : List.of();
    }

    /**
     * Creates the group's directory. This syncs the store's directory, so the caller must treat a failure like a failed
     * sync of the log.
     */
    void create(int group) throws IOException {
        if (!exists(group)) {
            try {
                of(group).createDirectory();
            } catch (IOException e) {
                // If the directory exists, the sync failed. That must not count as a full disk, because a retried sync
                // could falsely succeed.
                throw disk.isFull(e) && !disk.list().contains(SharedNames.directory(group))
                        ? new DiskFullException(e)
                        : e;
            }
            existing.add(SharedNames.directory(group));
        }
    }

    /** After a failure, checks whether the directory was deleted, so that the next snapshot creates it again. */
    void recheck(int group, IOException failure) {
        try {
            if (!SharedNames.directories(disk.list()).contains(SharedNames.directory(group))) {
                existing.remove(SharedNames.directory(group));
            }
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    SnapshotRecovery findSnapshots(CatalogEntry group, long resumeIndex) throws IOException {
        SnapshotRecovery snapshots =
                new SnapshotRecovery(of(group.id()), group.identityFile().identity());
        snapshots.find(list(group.id()), resumeIndex);
        return snapshots;
    }

    /** Durably deletes the group's files, and throws if one remains: a new replica of the group must not find it. */
    void delete(int group) throws IOException {
        if (!tryDelete(group)) {
            throw new IOException("cannot delete " + list(group) + " in " + of(group)
                    + "; check their permissions, and close the programs that use them");
        }
    }

    /** Like {@link #delete}, but returns false if a file remains. */
    boolean tryDelete(int group) throws IOException {
        if (exists(group)) {
            Disk directory = of(group);
            for (String name : directory.list()) {
                if (!Obsolete.delete(directory, name)) {
                    return false;
                }
            }
            directory.syncDirectory();
            existing.remove(SharedNames.directory(group));
            Cleanup.attempt(directory.toString(), directory::deleteDirectory);
        }
        return true;
    }
}
