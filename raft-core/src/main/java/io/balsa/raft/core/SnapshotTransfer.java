package io.balsa.raft.core;

import io.balsa.raft.storage.SnapshotInfo;

/**
 * The state of a snapshot transfer to one follower (figure 5.3). One chunk is in flight at a time, which bounds memory.
 * An empty first chunk asks how much the follower already has, so that an interrupted transfer can resume, even if
 * another leader began it.
 */
final class SnapshotTransfer {

    private final SnapshotInfo snapshot;
    private long offset; // the bytes that the follower has
    private boolean offsetKnown;
    private boolean awaitsChunk; // the storage is reading the chunk
    private long dueNanos; // when to send the next chunk, or resend the last
    private long lastProgressNanos;
    private long notBeforeNanos; // the rate limit allows no chunk before this time

    SnapshotTransfer(SnapshotInfo snapshot, long nowNanos) {
        this.snapshot = snapshot;
        this.dueNanos = nowNanos;
        this.notBeforeNanos = nowNanos;
        this.lastProgressNanos = nowNanos;
    }

    SnapshotInfo snapshot() {
        return snapshot;
    }

    /** The offset of the next chunk. */
    long offset() {
        return offset;
    }

    /** The length of the next chunk; 0 until the follower has reported its offset. */
    int nextLength(int chunkBytes) {
        return offsetKnown ? (int) Math.min(chunkBytes, snapshot.sizeBytes() - offset) : 0;
    }

    boolean isDue(long nowNanos) {
        return !awaitsChunk && nowNanos - dueNanos >= 0;
    }

    boolean awaitsChunk() {
        return awaitsChunk;
    }

    /** When the next chunk is due, unless one is being read. */
    long dueNanos() {
        return dueNanos;
    }

    /** When the follower last made progress. */
    long lastProgressNanos() {
        return lastProgressNanos;
    }

    void awaitChunk() {
        awaitsChunk = true;
    }

    /** Schedules a retry of a chunk that could not be read. */
    void chunkFailed(long retryNanos) {
        awaitsChunk = false;
        dueNanos = retryNanos;
    }

    /** Discards a loaded chunk whose offset is outdated, without delaying the next one. */
    void discardChunk() {
        awaitsChunk = false;
    }

    /**
     * Records a sent chunk.
     *
     * @param throttleNanos the time that its bytes take at the rate limit
     */
    void sent(long nowNanos, long throttleNanos, long resendAfterNanos) {
        awaitsChunk = false;
        notBeforeNanos = nowNanos + throttleNanos;
        dueNanos = nowNanos + Math.max(throttleNanos, resendAfterNanos);
    }

    /** Records how many bytes the follower reports having. */
    void onReceived(long bytes, long nowNanos) {
        if (bytes > offset) {
            lastProgressNanos = nowNanos;
        }
        boolean changed = !offsetKnown || bytes != offset; // false for a duplicate reply
        offsetKnown = true;
        offset = Math.min(bytes, snapshot.sizeBytes());
        if (changed && offset < snapshot.sizeBytes()) {
            dueNanos = notBeforeNanos;
        }
    }
}
