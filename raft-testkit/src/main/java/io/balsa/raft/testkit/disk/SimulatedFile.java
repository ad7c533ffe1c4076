package io.balsa.raft.testkit.disk;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A file of a {@link SimulatedDisk}, independent of its names: its visible contents, its durable contents and the
 * unsynced changes between them.
 */
final class SimulatedFile {

    private final Contents visible = new Contents();
    private final Contents durable = new Contents();
    private final List<DiskChange> pending = new ArrayList<>(); // visible but not durable, in order
    private int writtenEnd; // the end of the durable data, excluding preallocated space
    private boolean hasDroppedWrites;
    private final SimulatedBadBlocks badBlocks = new SimulatedBadBlocks();

    int size() {
        return visible.size();
    }

    SimulatedBadBlocks badBlocks() {
        return badBlocks;
    }

    Contents durable() {
        return durable;
    }

    /** The length of the prefix in which a bit may flip. With {@code onlyWritten}, it excludes preallocated space. */
    int corruptibleBytes(boolean onlyWritten) {
        return onlyWritten ? Math.min(writtenEnd, durable.size()) : durable.size();
    }

    List<DiskChange> pending() {
        return pending;
    }

    /** Whether a crash would leave the visible contents unchanged. */
    boolean isDurable() {
        return pending.isEmpty() && !hasDroppedWrites;
    }

    int read(ByteBuffer into, int position, int maxBytes) {
        int length = Math.min(Math.min(into.remaining(), maxBytes), visible.size() - position);
        if (length <= 0) {
            return into.hasRemaining() ? -1 : 0;
        }
        into.put(visible.array(), position, length);
        return length;
    }

    /** Makes a change visible to readers. */
    void change(DiskChange change) {
        change.applyTo(visible, 0, change.length());
        pending.add(change);
    }

    /** Makes part of a change durable. */
    void persist(DiskChange change, int from, int to) {
        change.applyTo(durable, from, to);
        if (change.isWrite() && to > from) {
            writtenEnd = Math.max(writtenEnd, change.position() + to);
        }
    }

    /** Makes all pending changes durable, except those that a failed sync dropped. */
    void force() {
        for (DiskChange change : pending) {
            persist(change, 0, change.length());
        }
        pending.clear();
        badBlocks.onSync();
    }

    /** Handles a failed sync: the pending changes never become durable, but stay readable until the machine crashes. */
    void dropPending() {
        hasDroppedWrites |= !pending.isEmpty();
        pending.clear();
    }

    /** Handles a machine crash: the visible contents revert to the durable ones. */
    void revert() {
        pending.clear();
        hasDroppedWrites = false;
        badBlocks.onCrash();
        visible.copyFrom(durable);
    }

    SimulatedFile durableCopy() {
        SimulatedFile copy = new SimulatedFile();
        copy.durable.copyFrom(durable);
        copy.visible.copyFrom(durable);
        copy.writtenEnd = writtenEnd;
        return copy;
    }

    void flip(int position, int bit) {
        visible.flip(position, bit);
        durable.flip(position, bit);
    }
}
