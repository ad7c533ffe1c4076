package io.balsa.raft.core;

import java.util.ArrayDeque;
import java.util.Deque;

/** Counts the unacknowledged messages and bytes sent to one follower (section 10.2.2). */
final class Inflight {

    private record Sent(long lastIndex, long bytes) {}

    private final Deque<Sent> sent = new ArrayDeque<>();
    private long bytes;

    boolean fills(SendWindow window) {
        return sent.size() >= window.maxMessages() || bytes >= window.maxBytes();
    }

    boolean isEmpty() {
        return sent.isEmpty();
    }

    int messages() {
        return sent.size();
    }

    void add(long lastIndex, long size) {
        sent.add(new Sent(lastIndex, size));
        bytes += size;
    }

    /** Releases the messages that the follower has acknowledged up to this index. */
    void freeUpTo(long index) {
        while (!sent.isEmpty() && sent.peek().lastIndex <= index) {
            bytes -= sent.remove().bytes;
        }
    }

    void clear() {
        sent.clear();
        bytes = 0;
    }
}
