package io.balsa.raft.core;

/** Counts the unacknowledged messages and bytes sent to one follower (section 10.2.2). */
final class Inflight {

    private final PendingValues sent = new PendingValues(); // each message's size, by its last index
    private long bytes;

    boolean isFull(SendWindow window) {
        return sent.size() >= window.maxMessages() || bytes >= window.maxBytes();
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

    /** Releases the messages that the follower has acknowledged up to this index. */
    void freeUpTo(long index) {
        while (sent.hasUpTo(index)) {
            bytes -= sent.remove();
        }
    }

    void clear() {
        sent.clear();
        bytes = 0;
    }
}
