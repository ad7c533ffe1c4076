package io.balsa.raft.storage.file.log;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.io.BadBlocks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Cleans up the end of the log after a crash, before the first append: deletes unused segments, clears the torn tail
 * and makes the recovered records durable. After a clean close it changes nothing. It can be repeated after another
 * crash.
 */
final class TailCleanup {

    private static final int BLOCK_BYTES = 64 * 1024;

    private final Disk disk;
    private final RecoveredLog log;
    private long rewrittenBytes;
    private long cutBytes;

    TailCleanup(Disk disk, RecoveredLog log) {
        this.disk = disk;
        this.log = log;
    }

    void run() throws IOException {
        for (SegmentHeader unused : log.unused()) {
            disk.delete(FileNames.segment(unused.base()));
        }
        disk.syncDirectory();
        List<SegmentHeader> segments = log.segments();
        for (int i = 0; i + 1 < segments.size(); i++) {
            long end = segments.get(i + 1).base();
            if (log.synced() < end) {
                syncFinishedSegment(segments.get(i), end);
            }
        }
        cleanActive(log.active());
    }

    private void syncFinishedSegment(SegmentHeader segment, long end) throws IOException {
        try (DiskFile file = disk.open(FileNames.segment(segment.base()))) {
            rewrite(file, firstUnsynced(segment), end - segment.base());
            file.force();
        }
    }

    private void cleanActive(SegmentHeader segment) throws IOException {
        try (DiskFile file = disk.open(FileNames.segment(segment.base()))) {
            long end = log.end() - segment.base();
            boolean rewritten = rewrite(file, firstUnsynced(segment), end);
            boolean cleared = clear(file, end);
            if (rewritten || cleared) {
                file.force();
            }
        }
    }

    long rewrittenBytes() {
        return rewrittenBytes;
    }

    /** The length of the torn tail that was cleared. */
    long cutBytes() {
        return cutBytes;
    }

    private long firstUnsynced(SegmentHeader segment) {
        return Math.max(SegmentHeader.BYTES, log.synced() - segment.base());
    }

    /**
     * Rewrites recovered bytes that are not known to be durable. After a failed sync they may exist only in the page
     * cache, marked clean, where no later sync would write them.
     */
    private boolean rewrite(DiskFile file, long from, long to) throws IOException {
        for (long at = from; at < to; at += BLOCK_BYTES) {
            int length = (int) Math.min(BLOCK_BYTES, to - at);
            file.writeAll(file.readAll(ByteBuffer.allocate(length), at), at);
        }
        rewrittenBytes += Math.max(0, to - from);
        return from < to;
    }

    /** Zeroes the torn tail, so that a later recovery cannot mistake any of it for a record. */
    private boolean clear(DiskFile file, long from) throws IOException {
        long size = Math.min(file.size(), log.endOfTornTail() - log.active().base());
        int blockBytes = Math.clamp(size - from, 0, BLOCK_BYTES);
        ByteBuffer block = ByteBuffer.allocate(blockBytes);
        ByteBuffer zeros = ByteBuffer.allocate(blockBytes);
        BadBlocks bad = new BadBlocks();
        for (long at = from; at < size; at += blockBytes) {
            int length = (int) Math.min(blockBytes, size - at);
            ByteBuffer contents = bad.readAll(file, block.clear().limit(length), at);
            if (!bad.isEmpty()) { // a write to part of a bad block would fail
                cutBytes = size - from;
                file.truncate(from);
                break;
            }
            zeros.clear().limit(contents.limit());
            if (!contents.equals(zeros)) {
                cutBytes = at + lengthWithoutTrailingZeros(contents) - from;
                file.writeAll(zeros, at);
            }
        }
        return cutBytes > 0;
    }

    private static int lengthWithoutTrailingZeros(ByteBuffer contents) {
        int length = contents.limit();
        while (length > 0 && contents.get(length - 1) == 0) {
            length--;
        }
        return length;
    }
}
