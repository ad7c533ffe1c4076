package io.balsa.raft.testkit.disk;

import java.io.IOException;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/** The start offsets of a {@link SimulatedFile}'s unreadable blocks. A repair survives a crash only once it is synced. */
final class SimulatedBadBlocks {

    private static final int BLOCK_BYTES = 4096;

    private final NavigableSet<Long> current = new TreeSet<>();
    private final Set<Long> durable = new TreeSet<>();

    void add(long offset) {
        current.add(startOf(offset));
        durable.add(startOf(offset));
    }

    /** Returns how many of these bytes precede the first bad block; throws if the first byte is in one. */
    int readableBytes(long position, int length) throws IOException {
        Long bad = current.ceiling(startOf(position));
        if (bad == null || length == 0) {
            return length;
        }
        if (bad <= position) {
            throw failure();
        }
        return (int) Math.min(length, bad - position);
    }

    /** Repairs the bad blocks that a write covers completely. Throws if it covers only part of one. */
    void overwrite(long position, int length, long fileSize) throws IOException {
        if (current.isEmpty() || length == 0) {
            return;
        }
        Set<Long> hit = current.subSet(startOf(position), position + length);
        for (long start : hit) {
            if (start < position || position + length < Math.min(start + BLOCK_BYTES, fileSize)) {
                throw failure();
            }
        }
        hit.clear();
    }

    void truncate(long size) {
        current.tailSet(size).clear();
    }

    void onSync() {
        durable.retainAll(current);
    }

    void onCrash() {
        current.addAll(durable);
    }

    private static long startOf(long position) {
        return position / BLOCK_BYTES * BLOCK_BYTES;
    }

    private static IOException failure() {
        return new IOException("Input/output error");
    }
}
