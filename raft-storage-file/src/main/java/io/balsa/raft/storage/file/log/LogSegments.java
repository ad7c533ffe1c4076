package io.balsa.raft.storage.file.log;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.directory.FileWatch;
import io.balsa.raft.storage.file.io.Obsolete;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** The log's segment files. The last is the active one, to which records are appended. Not thread-safe. */
final class LogSegments {

    private final Disk disk;
    private final LogReader reader;
    private final RunIndex index;
    private final List<SegmentHeader> segments;
    private final SpareSegments spares;
    private final FileWatch watch;
    private final Deque<String> obsolete = new ArrayDeque<>(); // compacted, but still on disk; oldest first
    private boolean hasUnsyncedRemoval;

    LogSegments(
            Disk disk,
            LogReader reader,
            RunIndex index,
            List<SegmentHeader> segments,
            SpareSegments spares,
            FileWatch watch)
            throws IOException {
        this.disk = disk;
        this.reader = reader;
        this.index = index;
        this.segments = new ArrayList<>(segments);
        this.spares = spares;
        this.watch = watch;
        watch.watch(activeName());
    }

    SpareSegments spares() {
        return spares;
    }

    /** Makes this segment the active one. */
    void add(SegmentHeader segment) throws IOException {
        watch.forget(activeName());
        segments.add(segment);
        reader.addSegment(segment.base());
        watch.watch(activeName());
    }

    private String activeName() {
        return FileNames.segment(segments.getLast().base());
    }

    /**
     * Removes the oldest segments whose entries all lie at or below this index, but never the active one. Readers lose
     * access to a segment before its file is deleted or reused.
     */
    void compact(long upTo) throws IOException {
        int firstKept = 0;
        for (int i = 1; i < segments.size(); i++) {
            if (segments.get(i).previousEntry().index() <= upTo) {
                firstKept = i;
            }
        }
        if (firstKept == 0) {
            removeObsolete();
            return;
        }
        long base = segments.get(firstKept).base();
        index.dropBefore(base);
        reader.dropSegmentsBefore(base);
        List<SegmentHeader> old = segments.subList(0, firstKept);
        for (SegmentHeader segment : old) {
            obsolete.add(FileNames.segment(segment.base()));
        }
        old.clear();
        removeObsolete();
    }

    /**
     * Deletes or recycles the compacted segments, up to the first that cannot be removed yet. Each removal is made durable before the
     * next, so that a crash leaves no gap.
     */
    void removeObsolete() throws IOException {
        while (!obsolete.isEmpty()) {
            if (hasUnsyncedRemoval) {
                disk.syncDirectory();
            }
            hasUnsyncedRemoval = spares.keep(obsolete.element()) || Obsolete.delete(disk, obsolete.element());
            if (!hasUnsyncedRemoval) {
                return;
            }
            obsolete.remove();
        }
    }
}
