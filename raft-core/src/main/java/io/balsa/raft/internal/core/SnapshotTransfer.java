package io.balsa.raft.internal.core;

import io.balsa.raft.storage.SnapshotInfo;

/**
 * The state of a snapshot transfer to one follower (figure 5.3). An empty chunk, an <em>inquiry</em>, asks how much the follower
 * has. Each transfer begins with one, so that an interrupted transfer can resume, even if another leader began it.
 *
 * <p>A timeout cannot tell a slow link from a loss, so it only causes another inquiry. That travels behind the chunks. If its reply
 * shows that they have not arrived, they are lost, and only then are they sent again.
 */
final class SnapshotTransfer {

    /** How often the pause between inquiries doubles. */
    private static final int MAX_DOUBLINGS = 3;

    /** After this many unanswered inquiries, other groups' chunks are a likelier cause than a loss. */
    private static final int PROMPT_INQUIRIES = 2;

    private static final int MAX_REMEMBERED_INQUIRIES = 16;

    private final SnapshotInfo snapshot;
    private final ChunkWindow window;
    private final long timeoutNanos;
    private final long bytesPerSecond;
    private final PendingValues inquiries = new PendingValues(); // the unanswered ones, by the nextOffset of their time
    private long received; // the bytes that the follower has
    private long nextOffset;
    private boolean offsetKnown;
    private boolean awaitsChunk; // the storage is reading the next chunk
    private boolean overdue; // an inquiry was sent since the last progress
    private int doublings;
    private long inquiryDueNanos;
    private long lastProgressNanos;
    private long notBeforeNanos; // the rate limit, or a failed read, allows no chunk before this time

    SnapshotTransfer(SnapshotInfo snapshot, long nowNanos, CoreSettings settings) {
        this.snapshot = snapshot;
        this.window = new ChunkWindow(settings.options());
        this.timeoutNanos = settings.electionTimeoutNanos();
        this.bytesPerSecond = settings.options().snapshotBytesPerSecond();
        this.inquiryDueNanos = nowNanos;
        this.notBeforeNanos = nowNanos;
        this.lastProgressNanos = nowNanos;
    }

    SnapshotInfo snapshot() {
        return snapshot;
    }

    long received() {
        return received;
    }

    long nextOffset() {
        return nextOffset;
    }

    int nextLength() {
        return (int) Math.min(window.nextChunkBytes(), snapshot.sizeBytes() - nextOffset);
    }

    /** The chunks that are due, being read or unacknowledged. */
    int pendingChunks(long nowNanos) {
        return window.chunks() + (awaitsChunk || isChunkDue(nowNanos) ? 1 : 0);
    }

    /** When the follower last made progress. */
    long lastProgressNanos() {
        return lastProgressNanos;
    }

    /** The earlier of {@code deadlineNanos} and the time at which a chunk or an inquiry is due. */
    long earlierDeadline(long deadlineNanos) {
        long earliest = wantsChunk() && notBeforeNanos - deadlineNanos < 0 ? notBeforeNanos : deadlineNanos;
        return awaitsReply() && inquiryDueNanos - earliest < 0 ? inquiryDueNanos : earliest;
    }

    // --- chunks ---

    boolean isChunkDue(long nowNanos) {
        return wantsChunk() && nowNanos - notBeforeNanos >= 0;
    }

    private boolean wantsChunk() {
        return offsetKnown && !awaitsChunk && !window.isFull() && nextOffset < snapshot.sizeBytes();
    }

    boolean awaitsChunk() {
        return awaitsChunk;
    }

    void awaitChunk() {
        awaitsChunk = true;
    }

    /** Schedules a retry of a chunk that could not be read. */
    void chunkFailed(long nowNanos) {
        awaitsChunk = false;
        notBeforeNanos = nowNanos + timeoutNanos;
    }

    /** Discards a loaded chunk whose offset is outdated, without delaying the next one. */
    void discardChunk() {
        awaitsChunk = false;
    }

    void onChunkSent(int bytes, long nowNanos) {
        if (window.chunks() == 0) {
            restartTimer(nowNanos);
        }
        awaitsChunk = false;
        nextOffset += bytes;
        window.onSent(nextOffset, bytes, nowNanos);
        long throttleNanos = bytesPerSecond == 0 ? 0 : (long) (bytes * 1e9 / bytesPerSecond);
        // In a window, the time that the read took counts toward the pause. Otherwise the rate would stay below its
        // limit.
        long lateNanos = window.chunks() > 1 ? Math.min(throttleNanos, nowNanos - notBeforeNanos) : 0;
        notBeforeNanos = nowNanos + throttleNanos - lateNanos;
    }

    // --- inquiries ---

    boolean isInquiryDue(long nowNanos) {
        return awaitsReply() && nowNanos - inquiryDueNanos >= 0;
    }

    private boolean awaitsReply() {
        return !offsetKnown || window.chunks() > 0 || received == snapshot.sizeBytes();
    }

    void onInquirySent(long nowNanos) {
        overdue = true;
        if (window.chunks() > 0 || inquiries.size() >= PROMPT_INQUIRIES) {
            doublings = Math.min(doublings + 1, MAX_DOUBLINGS);
        }
        if (inquiries.size() < MAX_REMEMBERED_INQUIRIES) {
            inquiries.add(nextOffset, 0);
        }
        inquiryDueNanos = nowNanos + (timeoutNanos << doublings);
    }

    /** The link is down rather than slow: earlier inquiries will get no reply, and backing off would only delay the resumption. */
    void onInterrupted(long nowNanos) {
        inquiries.clear();
        stopBackingOff(nowNanos);
    }

    private void stopBackingOff(long nowNanos) {
        doublings = 0;
        inquiryDueNanos = nowNanos + Math.min(timeoutNanos, inquiryDueNanos - nowNanos);
    }

    private void restartTimer(long nowNanos) {
        overdue = false;
        doublings = 0;
        inquiryDueNanos = nowNanos + timeoutNanos;
    }

    // --- replies ---

    void onWindowAnnounced(long bytes) {
        window.onAnnounced(bytes);
    }

    /** Records how many bytes the follower reports having. */
    void onReceived(long reportedBytes, long nowNanos) {
        long bytes = Math.min(reportedBytes, snapshot.sizeBytes());
        if (!offsetKnown) {
            offsetKnown = true;
            window.onFirstReply(nowNanos - lastProgressNanos);
        }
        if (bytes > received) {
            advanceTo(bytes, nowNanos);
        } else if (bytes == received && inquiries.hasUpTo(bytes)) {
            inquiries.remove(); // it was sent before the chunks in flight, so it says nothing about them
            stopBackingOff(nowNanos);
        } else if (bytes < received || (overdue && window.chunks() > 0)) {
            received = bytes;
            nextOffset = bytes;
            window.onLost();
            inquiries.clear();
        }
    }

    private void advanceTo(long bytes, long nowNanos) {
        while (inquiries.hasUpTo(received)) {
            inquiries.remove(); // a later chunk has been answered, so this inquiry was dropped
        }
        received = bytes;
        lastProgressNanos = nowNanos;
        window.onAcknowledged(bytes, nowNanos);
        if (bytes > nextOffset) {
            nextOffset = bytes;
            window.onSkipped();
        }
        restartTimer(nowNanos);
    }
}
