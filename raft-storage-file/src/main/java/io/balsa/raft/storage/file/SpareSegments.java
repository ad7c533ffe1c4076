package io.balsa.raft.storage.file;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Files of segments that the log has let go of, kept to be written over as its next ones: they have their place on the disk, so
 * nothing has to be filled with zeros before a sync is fast. They mean nothing to recovery, which deletes them, and are given
 * up when there is no other room. Safe for use by several threads.
 */
final class SpareSegments {

    /** A snapshot comes about once in a segment, so one would do if all came in time. */
    private static final int MOST = 2;

    /** Aside, a segment of this name would be taken for that of a store which is being made. */
    private static final String NEVER_KEPT = FileNames.segment(0);

    private final Disk disk;
    private final long segmentBytes;
    private final Deque<String> spares = new ArrayDeque<>();
    private long excludedThrough = -1;

    SpareSegments(Disk disk, long segmentBytes) {
        this.disk = disk;
        this.segmentBytes = segmentBytes;
    }

    /**
     * Takes the name from a segment, as if it were deleted, and keeps the file.
     *
     * @return false if there are enough, or the file is not as large as a segment becomes; nothing was done
     */
    synchronized boolean keep(String segment) throws IOException {
        if (spares.size() == MOST
                || segment.equals(NEVER_KEPT)
                || FileNames.baseOf(segment) <= excludedThrough
                || !Preallocation.isWhole(sizeOf(segment), segmentBytes)) {
            return false;
        }
        disk.rename(segment, segment + FileNames.NEW);
        spares.add(segment + FileNames.NEW);
        return true;
    }

    /** Never keeps this segment or an earlier one: a write to part of a bad block would fail. */
    synchronized void exclude(String segment) {
        excludedThrough = Math.max(excludedThrough, FileNames.baseOf(segment));
    }

    private long sizeOf(String segment) throws IOException {
        try (DiskFile file = disk.open(segment)) {
            return file.size();
        }
    }

    /**
     * Makes one of them the file, aside, that is to become this segment. The name that it had is gone for good when this returns:
     * if that came back after a crash, with what is going to be written, it would look like a damaged segment.
     *
     * @return false if there is none
     */
    synchronized boolean moveTo(String segment) throws IOException {
        String spare = spares.poll();
        if (spare == null) {
            return false;
        }
        disk.rename(spare, segment + FileNames.NEW);
        disk.syncDirectory();
        return true;
    }

    /**
     * Deletes one of them.
     *
     * @return whether there was one
     */
    synchronized boolean giveUp() throws IOException {
        String spare = spares.poll();
        if (spare == null) {
            return false;
        }
        disk.delete(spare);
        return true;
    }

    /** Deletes all of them. */
    synchronized void giveUpAll() throws IOException {
        while (!spares.isEmpty()) {
            giveUp();
        }
    }
}
