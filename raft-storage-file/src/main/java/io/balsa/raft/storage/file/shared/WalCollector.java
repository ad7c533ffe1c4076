package io.balsa.raft.storage.file.shared;

import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.StorageFullException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Frees the oldest segment by copying its live runs to the end of the log. Segments are freed strictly in order,
 * because a later one may hold the record that truncated an earlier one's entries. Runs on the log thread, so no append
 * comes between choosing a run and copying it.
 */
public final class WalCollector {

    private static final int STEP_BYTES = 1024 * 1024;

    /** The steps without copies after a large run did not fit. Each attempt reads the run and releases the reserves. */
    private static final int PAUSE_STEPS = 50;

    private final SharedStore store;
    private final Deque<GroupIndex> groupsToCopy = new ArrayDeque<>();
    private final AtomicInteger corruptThrough = new AtomicInteger(-1);
    private final AtomicBoolean catalogCorrupt = new AtomicBoolean();
    private long nextIndex;
    private int pausedSteps;

    WalCollector(SharedStore store) {
        this.store = store;
    }

    /**
     * Schedules the collection of this segment and all earlier ones. Copying their runs shows which groups have corrupt
     * entries. Any thread may call it.
     */
    void onCorruptSegment(int segment) {
        store.segments.onCorrupt(segment);
        corruptThrough.accumulateAndGet(segment, Math::max);
    }

    void onCorruptCatalog() {
        catalogCorrupt.set(true);
    }

    /** Does a bounded amount of collection, and returns whether the caller should call it again at once. */
    public boolean step() {
        store.writer.allowSpaceCheck();
        store.writer.endOversizedSegment();
        pausedSteps = Math.max(0, pausedSteps - 1);
        if (catalogCorrupt.getAndSet(false)) {
            store.catalog.rewrite();
        }
        int segmentBytes = store.context.settings().segmentBytes();
        long budget = Math.min(STEP_BYTES, segmentBytes / 4)
                + 2 * store.writer.takeAppendedBytes(); // collect faster than the groups append
        while (budget > 0 && isDue()) {
            WalSegments.Sealed oldest = store.segments.sealed().getFirst();
            if (store.segments.liveBytes(oldest.number()) == 0) {
                retire(oldest);
                budget -= segmentBytes / 4;
            } else if (pausedSteps > 0) {
                return false;
            } else {
                try {
                    budget -= copy(oldest.number(), Math.min(budget, STEP_BYTES));
                } catch (StorageFullException _) {
                    return false; // hasRoom reports the full disk to the groups
                }
            }
        }
        return isDue();
    }

    private boolean isDue() {
        List<WalSegments.Sealed> sealed = store.segments.sealed();
        if (sealed.isEmpty()) {
            return false;
        }
        int oldest = sealed.getFirst().number();
        long live = sealed.stream()
                .mapToLong(segment -> store.segments.liveBytes(segment.number()))
                .sum();
        long garbage = sealed.stream().mapToLong(WalSegments.Sealed::bytes).sum() - live;
        long unused = sealed.stream().mapToLong(WalSegments.Sealed::unusedBytes).sum();
        int segmentBytes = store.context.settings().segmentBytes();
        // The copies may leave as much space unused as the originals, so only real garbage justifies a collection.
        long maxGarbage = store.writer.isShortOfSpace() ? live / 8 : Math.max(live - unused, live / 2) + segmentBytes;
        return !groupsToCopy.isEmpty()
                || store.segments.liveBytes(oldest) == 0
                || oldest <= corruptThrough.get()
                || garbage > maxGarbage;
    }

    private long copy(int segment, long budget) {
        if (groupsToCopy.isEmpty()) {
            groupsToCopy.addAll(store.indexes.values());
            nextIndex = 0;
        }
        long copied = 0;
        while (copied < budget && !groupsToCopy.isEmpty()) {
            GroupIndex group = groupsToCopy.element();
            Optional<GroupIndex.RunToMove> next = group.nextIn(segment, nextIndex);
            if (next.isPresent()) {
                move(group, next.get().run(), next.get().label());
                store.movedGroups.add(group.id());
                nextIndex = next.get().run().first();
                copied += next.get().run().diskBytes();
            } else {
                groupsToCopy.remove();
                nextIndex = 0;
            }
        }
        return Math.max(copied, WalHeader.BYTES);
    }

    private void move(GroupIndex group, WalRun run, WalLabel label) {
        Optional<EntryRun> entries = store.read(run).map(whole -> whole.slice(run.first(), run.last()));
        pausedSteps = store.writer.isLarge(run) ? PAUSE_STEPS : 0;
        WalRun copy = store.writer.append(label, entries);
        pausedSteps = 0; // the run has fitted
        group.move(run, copy);
        if (entries.isEmpty()) {
            group.markCorrupt(copy);
        }
    }

    /**
     * Removes a segment. Everything that made its records obsolete becomes durable first: copies, truncations, bases
     * and tombstones.
     */
    private void retire(WalSegments.Sealed segment) {
        pausedSteps = 0;
        groupsToCopy.clear();
        store.writer.sync();
        store.indexes.values().forEach(GroupIndex::recordBase);
        store.catalog.startLogAt(segment.next());
        store.catalog.commitAll();
        store.writer.retire(segment);
    }
}
