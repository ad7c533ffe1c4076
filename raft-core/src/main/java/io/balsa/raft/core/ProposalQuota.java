package io.balsa.raft.core;

import java.util.ArrayDeque;
import java.util.Deque;

/** Bounds a leader's uncommitted bytes. The last append may exceed the limit, so that a command of any size fits. */
final class ProposalQuota {

    private record Appended(long lastIndex, long bytes) {}

    private final long maxBytes;
    private final Deque<Appended> uncommitted = new ArrayDeque<>();
    private long bytes;

    ProposalQuota(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    boolean isExhausted() {
        return bytes >= maxBytes;
    }

    void add(long lastIndex, long size) {
        uncommitted.add(new Appended(lastIndex, size));
        bytes += size;
    }

    void freeUpTo(long commitIndex) {
        while (!uncommitted.isEmpty() && uncommitted.peek().lastIndex <= commitIndex) {
            bytes -= uncommitted.remove().bytes;
        }
    }
}
