package io.balsa.raft.internal.core;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The unacknowledged chunks of one snapshot transfer, and the size of the next (ADR 132). Up to eight chunks are in flight.
 * They grow until their round trip is about twice that of the idle link, which fills the link and keeps its queue short. A follower
 * that has announced no window gets one chunk of the full size at a time.
 */
final class ChunkWindow {

    static final int MAX_CHUNKS = 8;

    private static final int MIN_CHUNK_BYTES = 8 << 10;
    private static final int FIRST_CHUNK_BYTES = 64 << 10;

    /** A delay that does not count as a queue, because disks and schedulers cause it too. */
    private static final long JITTER_NANOS = 50_000_000;

    /** After a loss, the window regains one chunk for this many acknowledged ones. */
    private static final int RECOVERY_CHUNKS = 16;

    private record Sent(long end, int bytes, long nanos) {}

    private final CoreOptions options;
    private final Deque<Sent> sent = new ArrayDeque<>(MAX_CHUNKS);
    private long windowBytes; // what both sides allow; 0 until the follower announces its limit
    private int credit = MAX_CHUNKS * RECOVERY_CHUNKS;
    private long chunkBytes = FIRST_CHUNK_BYTES;
    private long idleRoundTripNanos;

    ChunkWindow(CoreOptions options) {
        this.options = options;
    }

    void onAnnounced(long followerBytes) {
        windowBytes = Math.min(followerBytes, options.snapshotWindowBytes());
    }

    private boolean isAnnounced() {
        return windowBytes >= MAX_CHUNKS;
    }

    int chunks() {
        return sent.size();
    }

    boolean isFull() {
        return sent.size() >= (isAnnounced() ? credit / RECOVERY_CHUNKS : 1);
    }

    int nextChunkBytes() {
        long wanted = isAnnounced() ? Math.min(chunkBytes, windowBytes / MAX_CHUNKS) : Long.MAX_VALUE;
        return (int) Math.min(wanted, options.chunkBytes());
    }

    void onFirstReply(long roundTripNanos) {
        idleRoundTripNanos = roundTripNanos;
    }

    void onSent(long end, int bytes, long nowNanos) {
        sent.add(new Sent(end, bytes, nowNanos));
        assert sent.size() <= MAX_CHUNKS : "the window must bound the chunks in flight";
    }

    void onAcknowledged(long offset, long nowNanos) {
        while (!sent.isEmpty() && sent.element().end <= offset) {
            Sent chunk = sent.remove();
            if (chunk.end == offset) { // the follower may have skipped the others before they arrived
                credit = Math.min(credit + 1, MAX_CHUNKS * RECOVERY_CHUNKS);
                resize(chunk.bytes, Math.max(1, nowNanos - chunk.nanos));
            }
        }
    }

    private void resize(int bytes, long roundTripNanos) {
        // A delay that even the smallest chunks meet is not theirs. Yielding to it would starve the transfer.
        if (roundTripNanos < idleRoundTripNanos || bytes <= MIN_CHUNK_BYTES) {
            idleRoundTripNanos = roundTripNanos;
        }
        double factor = (2.0 * idleRoundTripNanos + JITTER_NANOS) / roundTripNanos;
        long fitting = Math.max(MIN_CHUNK_BYTES, (long) (bytes * Math.clamp(factor, 0.5, 3)));
        chunkBytes = factor >= 1 ? Math.max(chunkBytes, fitting) : Math.min(chunkBytes, fitting);
    }

    /** The follower already had everything in flight, and may also have what comes next. */
    void onSkipped() {
        chunkBytes = Math.min(chunkBytes, FIRST_CHUNK_BYTES);
    }

    /** Halves the window, because a queue may have overflowed, or the transport may not keep chunks in order. */
    void onLost() {
        sent.clear();
        credit = Math.max(RECOVERY_CHUNKS, credit / 2);
    }
}
