package io.balsa.raft.internal.core;

/** Counts the unacknowledged messages and bytes sent to one follower (section 10.2.2). */
final class Inflight {

    private final PendingValues sent = new PendingValues(); // each message's size, by its last index
    private long bytes;
    private long fullUntilIndex; // 0 unless the last message has filled the window

    boolean isFull(SendWindow window) {
        return sent.size() >= window.maxMessages() || bytes >= window.maxBytes() || fullUntilIndex != 0;
    }

    boolean isEmpty() {
        return sent.isEmpty();
    }

    int messages() {
        return sent.size();
    }

    void add(long lastIndex, long size) {
        sent.add(lastIndex, size);
        bytes += size;
    }

    /** Makes the window full until this index is acknowledged. */
    void fill(long lastIndex) {
        fullUntilIndex = lastIndex;
    }

    /** Releases the messages that the follower has acknowledged up to this index. */
    void freeUpTo(long index) {
        fullUntilIndex = index >= fullUntilIndex ? 0 : fullUntilIndex;
        while (sent.hasUpTo(index)) {
            bytes -= sent.remove();
        }
    }

    void clear() {
        sent.clear();
        bytes = 0;
        fullUntilIndex = 0;
    }
}
