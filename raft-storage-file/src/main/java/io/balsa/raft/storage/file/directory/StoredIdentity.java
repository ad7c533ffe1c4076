package io.balsa.raft.storage.file.directory;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.storage.file.Disk;
import java.io.IOException;

/**
 * The identity file of an open single-group store. Thread-safe: the log thread replaces the initial membership, and the
 * snapshot thread upgrades the format. Each rewrite keeps what the other has changed.
 */
public final class StoredIdentity {

    private final Disk disk;
    private IdentityFile current;

    public StoredIdentity(Disk disk, IdentityFile found) {
        this.disk = disk;
        this.current = found;
    }

    /** Atomically upgrades the stored format to the one with file sets; durable once the directory is synced. */
    public synchronized void allowFileSets() throws IOException {
        if (current.format() != FileStamp.FILE_SET_FORMAT) {
            rewrite(current.withFileSets());
        }
    }

    /** Atomically replaces the initial membership; durable when this returns. */
    public synchronized void replaceInitialMembership(Membership membership) throws IOException {
        rewrite(current.withInitialMembership(membership));
        disk.syncDirectory();
    }

    private void rewrite(IdentityFile next) throws IOException {
        NewFile.deleteLeftover(disk, FileNames.IDENTITY);
        NewFile.prepare(disk, FileNames.IDENTITY, next.encode(), 0).close();
        NewFile.publish(disk, FileNames.IDENTITY);
        current = next;
    }
}
