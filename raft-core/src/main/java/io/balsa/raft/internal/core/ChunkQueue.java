package io.balsa.raft.internal.core;

import io.balsa.raft.internal.core.message.InstallSnapshot;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** The received snapshot chunks that wait for the storage, which takes one at a time. */
final class ChunkQueue {

    /** A leader's window, and as many inquiries. */
    private static final int MAX_WAITING = 2 * ChunkWindow.MAX_CHUNKS;

    private final Deque<InstallSnapshot> waiting = new ArrayDeque<>();
    private boolean storing;

    ChunkQueue(InstallSnapshot first) {
        waiting.add(first);
    }

    /** Queues the chunk, or drops it if the waiting ones would exceed {@code maxBytes}. */
    void offer(InstallSnapshot chunk, int maxBytes) {
        long bytes = chunk.data().size();
        for (InstallSnapshot earlier : waiting) {
            bytes += earlier.data().size();
        }
        if (maxBytes > 0 && bytes <= maxBytes && waiting.size() < MAX_WAITING) {
            waiting.add(chunk);
        }
    }

    boolean hasNext() {
        return !storing && !waiting.isEmpty();
    }

    Optional<InstallSnapshot> takeNext() {
        if (!hasNext()) {
            return Optional.empty();
        }
        storing = true;
        return Optional.of(waiting.remove());
    }

    void onStored() {
        storing = false;
    }
}
