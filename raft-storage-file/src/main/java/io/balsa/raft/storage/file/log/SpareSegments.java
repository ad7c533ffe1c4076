package io.balsa.raft.storage.file.log;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.directory.Preallocation;
import io.balsa.raft.storage.file.io.Obsolete;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Compacted segment files that are kept for reuse. Their blocks are already allocated, so syncs are fast without
 * zero-filling. They are deleted at startup and when the disk fills. Thread-safe.
 */
final class SpareSegments {

    /**
     * One spare is enough if the node takes one snapshot per segment. The second spare is used when a snapshot is late.
     */
    private static final int MAX_SPARES = 2;

    /**
     * The first segment is never kept: under its temporary name, it would look like part of an interrupted store
     * creation.
     */
    private static final String NEVER_KEPT = FileNames.segment(0);

    private record Spare(String name, long bytes) {}

    private final Disk disk;
    private final long segmentBytes;
    private final Queue<Spare> spares = new ConcurrentLinkedQueue<>(); // changed only under the lock
    private long excludedThrough = -1;

    SpareSegments(Disk disk, long segmentBytes) {
        this.disk = disk;
        this.segmentBytes = segmentBytes;
    }

    /**
     * Renames a segment to a temporary name and keeps it as a spare.
     *
     * @return false, with nothing changed, if there are enough spares or the file is unsuitable
     */
    synchronized boolean keep(String segment) {
        if (spares.size() == MAX_SPARES || segment.equals(NEVER_KEPT) || FileNames.baseOf(segment) <= excludedThrough) {
            return false;
        }
        long bytes = reusableBytes(segment);
        if (bytes == 0 || !Obsolete.recycle(disk, segment, segment + FileNames.TEMPORARY)) {
            return false;
        }
        spares.add(new Spare(segment + FileNames.TEMPORARY, bytes));
        return true;
    }

    /** The space that the spares take. Does not wait for the disk. */
    long bytes() {
        return spares.stream().mapToLong(Spare::bytes).sum();
    }

    /**
     * Excludes this corrupt segment and all earlier ones from reuse, because a write to part of a bad block would fail.
     */
    synchronized void exclude(String segment) {
        excludedThrough = Math.max(excludedThrough, FileNames.baseOf(segment));
    }

    /** The segment's size, or 0 if it cannot be reused. */
    private long reusableBytes(String segment) {
        try (DiskFile file = disk.open(segment)) {
            long bytes = file.size();
            return Preallocation.isReusableSize(bytes, segmentBytes) ? bytes : 0;
        } catch (IOException _) {
            return 0; // the segment is deleted instead
        }
    }

    /**
     * Renames a spare to this segment's temporary name, and syncs the directory. Without that sync, a crash could
     * restore the old name of an overwritten file, which would then look like a corrupt segment.
     *
     * @return false if no spare can be used now
     */
    synchronized boolean moveTo(String segment) throws IOException {
        if (spares.isEmpty() || !Obsolete.recycle(disk, spares.element().name, segment + FileNames.TEMPORARY)) {
            return false;
        }
        spares.remove();
        disk.syncDirectory();
        return true;
    }

    /** Deletes one spare, and returns whether it did. */
    synchronized boolean release() {
        return spares.stream()
                .filter(spare -> Obsolete.delete(disk, spare.name))
                .findFirst()
                .map(spares::remove)
                .orElse(false);
    }

    synchronized void releaseAll() {
        spares.removeIf(spare -> Obsolete.delete(disk, spare.name));
    }
}
