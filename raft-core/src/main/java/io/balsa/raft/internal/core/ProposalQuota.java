package io.balsa.raft.internal.core;

/** Bounds a leader's uncommitted bytes. The last append may exceed the limit, so that a command of any size fits. */
final class ProposalQuota {

    private final long maxBytes;
    private final PendingValues uncommitted = new PendingValues(); // each run's size, by its last index
    private long bytes;

    ProposalQuota(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    boolean isExhausted() {
        return bytes >= maxBytes;
    }

    void add(long lastIndex, long size) {
        uncommitted.add(lastIndex, size);
        bytes += size;
    }

    void freeUpTo(long commitIndex) {
        while (uncommitted.hasUpTo(commitIndex)) {
            bytes -= uncommitted.remove();
        }
    }
}
