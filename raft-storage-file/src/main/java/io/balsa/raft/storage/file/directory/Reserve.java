package io.balsa.raft.storage.file.directory;

import io.balsa.raft.internal.shared.io.Cleanup;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.io.DiskFullException;
import io.balsa.raft.storage.file.io.Obsolete;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;

/**
 * A file of zeros that reserves disk space, to be released when the disk fills (ADR 84). Recovery ignores its contents.
 * Thread-safe.
 */
public final class Reserve {

    private static final long ABSENT = -1;
    private static final long SNAPSHOT_STEP_BYTES = 1024 * 1024;

    private final Disk disk;
    private final String name;
    private final long bytes;
    private long reservedBytes = ABSENT;

    /** A reserve that does not exist yet. */
    public Reserve(Disk disk, String name, long bytes) {
        this.name = name;
        this.disk = disk;
        this.bytes = bytes;
    }

    /**
     * The reserve for a new leader's first entries. The file is kept when the store closes, because another program
     * could take the space.
     */
    public static Reserve forElections(Disk disk, long bytes) throws IOException {
        Reserve reserve = new Reserve(disk, FileNames.ELECTION_RESERVE, bytes);
        if (disk.list().contains(reserve.name)) {
            try (DiskFile file = disk.open(reserve.name)) {
                reserve.reservedBytes = file.size();
            }
        }
        return reserve;
    }

    /**
     * Creates the file or grows it to its full size.
     *
     * @return false if the disk is too full; the file keeps its former size
     */
    public boolean ensure() throws IOException {
        return growTo(bytes);
    }

    /** Like {@link #ensure}, for a reserve that has this much more than its usual size. */
    public boolean ensureExtra(long extraBytes) throws IOException {
        return growTo(bytes + extraBytes);
    }

    /** Releases what the reserve has beyond its usual size and this much more. */
    public synchronized void limitExtra(long extraBytes) throws IOException {
        if (reservedBytes > bytes + extraBytes) {
            shrinkTo(bytes + extraBytes);
        }
    }

    private synchronized boolean growTo(long size) throws IOException {
        long before = reservedBytes;
        if (before >= size) {
            return true;
        }
        try (DiskFile file = before == ABSENT ? createOrAdopt() : disk.open(name)) {
            reservedBytes = size;
            file.preallocate(size);
            return true;
        } catch (IOException e) {
            if (!disk.isFull(e)) {
                throw e;
            }
            shrinkTo(before);
            return false;
        }
    }

    private DiskFile createOrAdopt() throws IOException {
        try {
            return disk.create(name);
        } catch (FileAlreadyExistsException _) {
            return disk.open(name); // it could not be deleted
        }
    }

    /** Deletes the file, and returns whether it existed. */
    public synchronized boolean release() throws IOException {
        return shrinkTo(0);
    }

    /** Releases part of the reserve for a snapshot. Returns false if the reserve was already used up. */
    public synchronized boolean releasePart() throws IOException {
        return shrinkTo(reservedBytes - SNAPSHOT_STEP_BYTES);
    }

    /**
     * Grows a segment to exactly this size, using the reserve's space. Only the missing amount is released at a time,
     * because another program may take any surplus.
     *
     * @throws DiskFullException if the reserve is used up; the segment has its former size
     */
    public synchronized void grow(DiskFile segment, long size) throws IOException {
        long before = segment.size();
        if (size <= before) {
            return;
        }
        while (true) { // each failure shrinks the reserve, until it is used up
            try {
                segment.preallocate(size);
                return;
            } catch (IOException e) {
                if (!disk.isFull(e)) {
                    throw e;
                }
                if (!shrinkTo(reservedBytes - (size - before))) {
                    segment.truncate(before);
                    throw new DiskFullException(e);
                }
            }
        }
    }

    private boolean shrinkTo(long size) throws IOException {
        if (reservedBytes == ABSENT) {
            return false;
        }
        if (size <= 0) {
            reservedBytes = ABSENT;
            return Obsolete.delete(disk, name)
                    || Cleanup.attempt("contents of " + name + " in " + disk, () -> truncate(0));
        }
        reservedBytes = size;
        truncate(size);
        return true;
    }

    private void truncate(long size) throws IOException {
        try (DiskFile file = disk.open(name)) {
            file.truncate(size);
        }
    }
}
