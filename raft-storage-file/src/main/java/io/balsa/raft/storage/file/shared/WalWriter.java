package io.balsa.raft.storage.file.shared;

import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.StorageFullException;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.directory.HeaderChecksum;
import io.balsa.raft.storage.file.directory.Preallocation;
import io.balsa.raft.storage.file.directory.SharedNames;
import io.balsa.raft.storage.file.io.Closing;
import io.balsa.raft.storage.file.io.DiskFullException;
import io.balsa.raft.storage.file.io.IoStep;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Appends all groups' records to the shared log through one buffer. The log thread appends; a thread that reopens a
 * group may sync. The single-threaded simulator may call this class again from within a sync, so the state must be
 * consistent before each sync.
 */
final class WalWriter implements Closeable {

    private static final int MAX_SUMMARY_LABELS = 1024;
    private static final int STAGING_BYTES = 1024 * 1024;
    private static final byte[] PADDING = new byte[WalHeader.ALIGNMENT];
    private static final String WRITE = "write the log";

    private final StoreContext context;
    private final int segmentBytes;
    private final Catalog catalog;
    private final WalSegments segments;
    private final WalSpace space;
    private final ByteBuffer staging;
    private final Preallocation preallocation;
    private final HeaderChecksum headerChecksum;
    private final ByteBuffer headerBytes = ByteBuffer.allocate(WalHeader.BYTES);
    private final List<WalLabel> unsummarized;
    private final AtomicLong requiredCatalogVersion = new AtomicLong();
    private DiskFile file;
    private long writePosition;
    private long allocated;
    private long appendedBytes;
    private long lastRunOffset;
    private volatile WalMark end;
    private volatile long synced;

    WalWriter(StoreContext context, Catalog catalog, WalSegments segments, WalMark end, List<WalLabel> unsummarized)
            throws IOException {
        this.context = context;
        this.catalog = catalog;
        this.segments = segments;
        this.end = end;
        this.unsummarized = new ArrayList<>(unsummarized);
        segmentBytes = context.settings().segmentBytes();
        space = new WalSpace(context.disk(), segmentBytes, segments);
        staging = ByteBuffer.allocateDirect(Math.min(STAGING_BYTES, segmentBytes));
        preallocation = new Preallocation(segmentBytes);
        headerChecksum = new HeaderChecksum(context.host().storeId());
        synced = end.offset();
        file = openActive();
    }

    private DiskFile openActive() throws IOException {
        String name = SharedNames.segment(end.segment());
        DiskFile active = context.disk().open(name);
        try {
            context.watch().watch(name);
            allocated = active.size();
            writePosition = end.position();
            return active;
        } catch (IOException | RuntimeException | Error e) {
            Closing.after(e, active);
            throw e;
        }
    }

    /**
     * Requires this catalog version to be durable before any later record is written, and before the next sync returns.
     */
    void requireCatalogVersion(long catalogVersion) {
        requiredCatalogVersion.accumulateAndGet(catalogVersion, Math::max);
    }

    /**
     * Appends a run. If {@code run} is empty, appends a record without a body, which marks the run as lost.
     *
     * @throws StorageFullException if the disk is full; nothing was appended
     */
    synchronized WalRun append(WalLabel label, Optional<EntryRun> run) {
        assert label.hasEntries() : "only the writer may append " + label;
        int length = run.isPresent() ? run.get().sizeBytes() : 0;
        context.latch().run(WRITE, () -> {
            allocate(label, run, length);
            assert sizeNeededFor(length) <= allocated
                    : "the segment should have space for " + label + ", its summary and its end";
            lastRunOffset = end.offset();
            if (run.isPresent()) {
                stage(label, run.get().encoded(), run.get().checksum());
                segments.onStaged(lastRunOffset, run.get());
            } else {
                stage(label, ByteBuffer.allocate(0), 0);
            }
            unsummarized.add(label);
            if (unsummarized.size() >= MAX_SUMMARY_LABELS) {
                summarize();
            }
        });
        WalRun appended = WalRun.of(label, lastRunOffset, length);
        appendedBytes += label.kind() == WalLabel.RUN ? appended.diskBytes() : 0;
        return appended;
    }

    /** The bytes that groups have appended since the previous call. */
    synchronized long takeAppendedBytes() {
        long bytes = appendedBytes;
        appendedBytes = 0;
        return bytes;
    }

    private void allocate(WalLabel label, Optional<EntryRun> run, int length) throws IOException {
        try {
            ensureCapacity(label.kind(), length);
            if (space.isLarge(length)) {
                space.onLargeRecordAllocated();
            }
        } catch (DiskFullException e) {
            if (space.isLarge(length)) {
                space.onLargeRecordRefused();
            }
            if (label.kind() != WalLabel.RUN
                    || run.filter(Preallocation::mayUseElectionReserve).isEmpty()) {
                throw e;
            }
            space.growForElection(file, sizeNeededFor(length));
            allocated = file.size();
        }
    }

    private void ensureCapacity(int kind, int length) throws IOException {
        if (kind == WalLabel.RUN) {
            space.requireNotReleasedForCollector();
        }
        if (end.position() > 0 && sizeNeededFor(length) > segmentBytes) {
            continueInNextSegment(kind);
        }
        if (sizeNeededFor(length) > allocated) {
            space.allocate(kind, () -> grow(sizeNeededFor(length)));
        }
    }

    private void continueInNextSegment(int kind) throws IOException {
        trimUnusedSpace();
        space.allocate(kind, () -> space.createSegment(end.segment() + 1));
        seal();
    }

    /** Gives back the space of a record that was larger than a segment, and that a crash has torn. */
    private void trimUnusedSpace() throws IOException {
        long needed = sizeNeededFor(0);
        if (Preallocation.exceedsSegment(allocated, Math.max(needed, segmentBytes))) {
            file.truncate(needed);
            allocated = needed;
        }
    }

    /**
     * Ends an active segment that is larger than usual if space is short. The collector frees only sealed segments, and on a full disk
     * no command arrives that would end this one.
     */
    void endOversizedSegment() {
        if (space.isShort()) {
            locked(() -> {
                try {
                    if (Preallocation.exceedsSegment(allocated, segmentBytes)) {
                        continueInNextSegment(WalLabel.RUN);
                    }
                } catch (DiskFullException _) {
                    // The collector's next step tries again.
                }
            });
        }
    }

    /**
     * The segment size needed for a record with a body of this length. It includes a summary and the end record, so
     * that sealing and closing need no more space.
     */
    private long sizeNeededFor(int length) {
        return end.position()
                + WalHeader.recordBytes(length)
                + 2L * WalHeader.BYTES
                + (unsummarized.size() + 1L) * WalLabel.BYTES;
    }

    private void grow(long needed) throws IOException {
        long size = preallocation.nextSize(allocated, needed);
        try {
            file.preallocate(size);
            allocated = size;
        } catch (IOException e) {
            if (!context.disk().isFull(e)) {
                throw e;
            }
            file.truncate(allocated);
            throw new DiskFullException(e);
        }
    }

    /**
     * Ends the active segment. The next segment's file must already be durable. The end record is synced before
     * anything is written to that file.
     */
    private void seal() throws IOException {
        summarize();
        WalMark last = end;
        stage(WalLabel.of(WalLabel.END), ByteBuffer.allocate(0), 0);
        force();
        assert staging.position() == 0 && synced >= WalMark.offsetOf(last.segment() + 1)
                : "segment " + last.segment() + " should be durable before the next one is used";
        context.watch().check();
        context.watch().forget(SharedNames.segment(last.segment()));
        long unusedBytes = Math.max(0, allocated - last.position());
        file.close();
        file = openActive();
        segments.seal(new WalSegments.Sealed(last.segment(), last.position(), unusedBytes, end));
    }

    private void summarize() throws IOException {
        if (!unsummarized.isEmpty()) {
            ByteBuffer body = ByteBuffer.allocate(unsummarized.size() * WalLabel.BYTES);
            unsummarized.forEach(label -> label.encode(body));
            unsummarized.clear();
            body.flip();
            stage(WalLabel.of(WalLabel.SUMMARY), body, WalHeader.checksum(0, body));
        }
    }

    private void stage(WalLabel label, ByteBuffer body, int checksum) throws IOException {
        assert Thread.holdsLock(this) : "the caller must hold the writer's monitor";
        int length = body.remaining();
        if (WalHeader.recordBytes(length) > staging.remaining()) {
            flush();
        }
        assert writePosition + staging.position() == end.position()
                : "the next record should be staged for " + end + ", not for position "
                        + (writePosition + staging.position());
        assert end.position() % WalHeader.ALIGNMENT == 0 : end + " should be aligned";
        long version = Math.max(requiredCatalogVersion.get(), catalog.durableVersion());
        WalHeader header = new WalHeader(end, synced, version, length, checksum, label);
        ByteBuffer encoded = header.encode(headerBytes, headerChecksum);
        staging.put(encoded);
        while (body.remaining() > staging.remaining()) {
            int part = staging.remaining();
            staging.put(body.slice(body.position(), part));
            body.position(body.position() + part);
            flush();
        }
        staging.put(body);
        int padding = (int) (WalHeader.aligned(length) - length);
        if (padding > staging.remaining()) {
            flush();
        }
        staging.put(PADDING, 0, padding);
        end = header.next(encoded);
    }

    private void flush() throws IOException {
        while (requiredCatalogVersion.get() > catalog.durableVersion()) {
            catalog.commit(requiredCatalogVersion.get());
        }
        if (staging.position() > 0) {
            file.writeAll(staging.flip(), writePosition);
            writePosition += staging.limit();
            staging.clear();
        }
        segments.onFlushed();
    }

    /** Makes all records, and the catalog changes that they require, durable. */
    void sync() {
        if (synced < end.offset() || requiredCatalogVersion.get() > catalog.durableVersion()) {
            locked(this::force);
        }
        context.latch().check();
    }

    boolean isSynced(long offset) {
        return offset < synced;
    }

    private void force() throws IOException {
        assert Thread.holdsLock(this) : "the caller must hold the writer's monitor";
        assert synced <= end.offset() : "the log ends at " + end + ", so it cannot be durable up to " + synced;
        flush();
        WalMark target = end;
        if (synced >= target.offset()) {
            return;
        }
        try {
            file.force();
        } catch (IOException e) {
            if (WalMark.segmentOf(synced) <= target.segment()) { // otherwise a nested call has sealed the segment
                throw e;
            }
        }
        context.latch().check();
        if (synced < target.offset()) {
            if (WalMark.segmentOf(synced) == target.segment()) {
                preallocation.onSync(target.offset() - synced);
            }
            synced = target.offset();
            catalog.onLogSynced(target);
        }
    }

    boolean hasRoom() {
        if (!space.isSpaceChecked()) {
            locked(space::checkSpace);
        }
        return !space.isFull();
    }

    void onSpaceNeeded() {
        space.onLargeRecordRefused();
    }

    boolean isShortOfSpace() {
        return space.isShort();
    }

    boolean isLarge(WalRun run) {
        return space.isLarge(run.length());
    }

    void allowSpaceCheck() {
        space.allowSpaceCheck();
    }

    /** Releases some space for a snapshot, and returns whether there was any. */
    boolean releaseForSnapshot() {
        boolean[] released = {false};
        locked(() -> released[0] = space.releaseForSnapshot());
        return released[0];
    }

    /** Removes a segment that lies before the durable start of the log. */
    void retire(WalSegments.Sealed segment) {
        assert segment.number() < end.segment()
                : "segment " + segment.number() + " should lie before the active one, " + end.segment();
        locked(() -> {
            segments.retire(segment.number());
            space.recycle(segment);
        });
    }

    /** Releases the reserves, writes the last summary and syncs, before a clean close. */
    void finish() {
        locked(() -> {
            space.releaseAll();
            summarize();
            force();
        });
    }

    private synchronized void locked(IoStep step) {
        context.latch().run(WRITE, step);
    }

    @Override
    public synchronized void close() throws IOException {
        file.close();
    }
}
