package io.balsa.raft.storage.file.log;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.directory.FileWatch;
import io.balsa.raft.storage.file.io.Closing;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/** The log of an open store. One thread writes; any thread may read. */
public final class StoredLog implements Closeable {

    private final RunIndex index;
    private final LogReader reader;
    private final LogSegments segments;
    private final LogWriter writer;
    private LogPosition base; // as of opening or the last restart of the log; compaction does not update it

    private StoredLog(RecoveredLog log, LogReader reader, LogSegments segments, LogWriter writer) {
        this.index = log.index();
        this.reader = reader;
        this.segments = segments;
        this.writer = writer;
        this.base = log.summary().base();
    }

    /** Opens the recovered log for appending. */
    static StoredLog open(Disk disk, NodeIdentity identity, long segmentBytes, RecoveredLog log, FileWatch watch)
            throws IOException {
        LogReader reader = new LogReader(disk, identity, log.segments());
        SpareSegments spares = new SpareSegments(disk, segmentBytes);
        LogSegments segments = new LogSegments(disk, reader, log.index(), log.segments(), spares, watch);
        return new StoredLog(log, reader, segments, new LogWriter(disk, identity, segmentBytes, log, segments));
    }

    /** Releases some space for a snapshot, and returns whether there was any. */
    boolean releaseForSnapshot() throws IOException {
        return writer.releaseForSnapshot();
    }

    /** Keeps a corrupt segment's file from being reused. */
    void onCorruptSegment(String name) {
        segments.spares().exclude(name);
    }

    /** The index of the last entry, or the base index if the log is empty. */
    public long lastIndex() {
        return index.lastIndex();
    }

    /** The index up to which a snapshot has replaced the log. No entry can be written at or below it. */
    public long baseIndex() {
        return base.index();
    }

    /** Log offset up to which the log is durable. */
    long synced() {
        return writer.synced();
    }

    void append(EntryRun run, long hardStateVersion) throws IOException {
        writer.append(run, hardStateVersion);
    }

    boolean hasRoom(long hardStateVersion) throws IOException {
        segments.removeObsolete();
        return writer.hasRoom(hardStateVersion);
    }

    long spareBytes() {
        return segments.spares().bytes();
    }

    public void sync() throws IOException {
        writer.sync();
    }

    public List<EntryRun> read(long from, long to, int maxBytes) throws IOException {
        try {
            return reader.read(index.find(from, to, maxBytes), maxBytes);
        } catch (CorruptionException e) {
            onCorruptSegment(e.file());
            throw e;
        }
    }

    /** The base offsets of all segments except the active one, in order. */
    List<Long> finishedSegments() {
        return reader.finishedSegments();
    }

    boolean hasSegment(long segment) {
        return reader.hasSegment(segment);
    }

    /**
     * The index of the last entry in this segment or an earlier one. A snapshot up to that index makes the segment
     * obsolete.
     */
    long lastIndexOf(long segment) {
        return reader.segmentAfter(segment).map(index::lastIndexBefore).orElse(0L);
    }

    /** Whether the log contains this entry, or contained it before compaction. */
    boolean has(LogPosition position) throws IOException {
        if (position.index() <= base.index()) {
            return position.index() < base.index() || position.equals(base);
        }
        if (position.index() < index.firstIndex()) {
            return true; // compacted since the store was opened, and so committed
        }
        return position.index() <= index.lastIndex() && termAt(position.index()) == position.term();
    }

    private long termAt(long entry) throws IOException {
        return read(entry, entry, 1).getFirst().term();
    }

    /**
     * Replaces the log up to the last entry of a durable snapshot. If the log contains that entry, later entries stay.
     * Otherwise the whole log is dropped, durably.
     */
    void install(LogPosition snapshot, long hardStateVersion) throws IOException {
        if (!has(snapshot)) {
            writer.restartAfter(snapshot, hardStateVersion);
            base = snapshot;
        }
        compact(snapshot.index());
    }

    /** Removes the segments whose entries all lie at or below this index, which a durable snapshot covers. */
    public void compact(long upTo) throws IOException {
        segments.compact(upTo);
    }

    /** Durably records a clean shutdown. */
    void markClosed(long hardStateVersion) throws IOException {
        writer.markClosed(hardStateVersion);
    }

    @Override
    public void close() throws IOException {
        Closing.all(List.of(writer, reader));
    }
}
