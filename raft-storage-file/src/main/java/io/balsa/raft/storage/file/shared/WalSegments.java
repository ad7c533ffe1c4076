package io.balsa.raft.storage.file.shared;

import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.directory.SharedNames;
import io.balsa.raft.storage.file.io.BadBlocks;
import io.balsa.raft.storage.file.io.Closing;
import io.balsa.raft.storage.file.io.OpenFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The segments of the shared log. Tracks the live bytes of each, and reads runs through handles that the writer does
 * not use. Thread-safe.
 */
final class WalSegments implements Closeable {

    /**
     * A segment that is no longer written to, and the mark at which the next segment begins.
     *
     * @param unusedBytes the rest of the file, which the next record did not fit into
     */
    record Sealed(int number, long bytes, long unusedBytes, WalMark next) {}

    private final long storeId;
    private final NavigableMap<Integer, Sealed> sealed = new ConcurrentSkipListMap<>();
    private final Map<Integer, AtomicLong> liveBytes = new ConcurrentHashMap<>();
    private final Map<Long, EntryRun> staged = new ConcurrentHashMap<>();
    private final OpenFiles<Integer> handles;
    private final AtomicInteger corruptThrough = new AtomicInteger(-1);
    private int firstSegment;

    WalSegments(Disk disk, long storeId) {
        this.handles = new OpenFiles<>(disk, SharedNames::segment);
        this.storeId = storeId;
    }

    void seal(Sealed segment) {
        sealed.put(segment.number, segment);
    }

    /** The sealed segments, oldest first. */
    List<Sealed> sealed() {
        return List.copyOf(sealed.values());
    }

    boolean hasSealed() {
        return !sealed.isEmpty();
    }

    long largestSealedBytes() {
        return sealed.values().stream().mapToLong(Sealed::bytes).max().orElse(0);
    }

    boolean isSealed(int segment) {
        return sealed.containsKey(segment);
    }

    void onCorrupt(int segment) {
        corruptThrough.accumulateAndGet(segment, Math::max);
    }

    /** Whether the segment must not be reused, because a write to part of a bad block would fail. */
    boolean mayBeCorrupt(int segment) {
        return segment <= corruptThrough.get();
    }

    void addLiveBytes(int segment, long bytes) {
        liveBytes.computeIfAbsent(segment, _ -> new AtomicLong()).addAndGet(bytes);
    }

    long liveBytes(int segment) {
        AtomicLong bytes = liveBytes.get(segment);
        return bytes == null ? 0 : bytes.get();
    }

    long totalLiveBytes() {
        return liveBytes.values().stream().mapToLong(AtomicLong::get).sum();
    }

    /** Serves a run from memory until {@link #onFlushed}. */
    void onStaged(long offset, EntryRun run) {
        staged.put(offset, run);
    }

    void onFlushed() {
        staged.clear();
    }

    /**
     * All entries of a run's record, including truncated ones; empty if the record is corrupt or its segment was freed.
     */
    Optional<EntryRun> read(WalRun run) throws IOException {
        EntryRun unwritten = staged.get(run.offset());
        if (unwritten != null || run.length() == 0) {
            return Optional.ofNullable(unwritten);
        }
        ByteBuffer bytes = readRecord(run);
        Optional<EntryRun> whole = WalHeader.decode(bytes, run.offset(), storeId)
                .flatMap(header -> header.runOf(bytes.position(WalHeader.BYTES)));
        if (whole.isEmpty()) {
            onCorrupt(run.segment());
        }
        return whole;
    }

    private synchronized ByteBuffer readRecord(WalRun run) throws IOException {
        if (run.segment() < firstSegment) {
            return ByteBuffer.allocate(0);
        }
        try {
            ByteBuffer record = ByteBuffer.allocate(WalHeader.BYTES + run.length());
            return BadBlocks.read(handles.open(run.segment()), record, WalMark.positionOf(run.offset()));
        } catch (IOException e) {
            Closing.after(e, () -> handles.close(run.segment())); // an interrupt has closed the channel
            throw e;
        }
    }

    /** Closes and stops tracking the oldest segment. Waits for any read in progress. */
    synchronized void retire(int segment) throws IOException {
        firstSegment = segment + 1;
        sealed.remove(segment);
        liveBytes.remove(segment);
        handles.close(segment);
    }

    @Override
    public synchronized void close() throws IOException {
        firstSegment = Integer.MAX_VALUE;
        handles.close();
    }
}
