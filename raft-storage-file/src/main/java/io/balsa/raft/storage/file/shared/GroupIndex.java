package io.balsa.raft.storage.file.shared;

import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The locations of one group's live entries in the shared log. The index exists as long as the group is stored, even
 * while it is closed. Thread-safe; no method does I/O. The group's epoch changes only under this lock, together with
 * the runs.
 */
public final class GroupIndex {

    /** A live run, and the label for a copy of it. */
    record RunToMove(WalRun run, WalLabel label) {}

    private final int id;
    private final Catalog catalog;
    private final WalSegments segments;
    private final Set<Integer> possiblyCorruptGroups;
    private final WalRuns runs = new WalRuns();
    private int epoch;
    private LogPosition base;
    private long liveBytes;
    private long movedBytes; // copied by the collector since the last compaction
    private long lastOffset = -1;
    private long catalogVersion;
    private @Nullable WalRun latestCorruptRun; // the corrupt run with the highest index

    GroupIndex(int id, Catalog catalog, WalSegments segments, Set<Integer> possiblyCorruptGroups, ReplayedLog log) {
        this.id = id;
        this.catalog = catalog;
        this.segments = segments;
        this.possiblyCorruptGroups = possiblyCorruptGroups;
        epoch = catalog.entry(id).epoch();
        base = log.base();
        log.runs().forEach(this::append);
    }

    int id() {
        return id;
    }

    synchronized ReplayedLog log() {
        return new ReplayedLog(base, List.copyOf(runs));
    }

    /** The label with which to append this run, which must continue the log or replace its end. */
    synchronized WalLabel labelOf(EntryRun run) {
        if (run.firstIndex() > lastIndex() + 1) {
            throw new IllegalArgumentException("the log ends at " + lastIndex() + ", so " + run + " would leave a gap");
        }
        if (run.firstIndex() <= base.index()) {
            throw new IllegalArgumentException(
                    "the log begins after " + base.index() + ", so " + run + " is in the compacted prefix");
        }
        return WalLabel.of(id, epoch, run);
    }

    synchronized long baseIndex() {
        return base.index();
    }

    synchronized long lastIndex() {
        return runs.isEmpty() ? base.index() : runs.getLast().last();
    }

    synchronized long liveBytes() {
        return liveBytes;
    }

    /**
     * The offset of the group's last record. The group's writes are durable once that record and
     * {@link #catalogVersion} are.
     */
    synchronized long lastOffset() {
        return lastOffset;
    }

    synchronized long catalogVersion() {
        return catalogVersion;
    }

    /** Changes the catalog entry and returns the version to commit. A new epoch drops all runs. */
    synchronized long update(UnaryOperator<CatalogEntry> change) {

        catalogVersion = catalog.update(id, change);
        if (catalog.entry(id).epoch() != epoch) {
            epoch = catalog.entry(id).epoch();
            drop(0, runs.size());
            runs.trimToSize();
            base = catalog.entry(id).base();
        }
        return catalogVersion;
    }

    synchronized void append(WalRun run) {
        if (!runs.isEmpty() && run.first() <= lastIndex()) {
            int slot = slotOf(run.first());
            WalRun overlapped = runs.get(slot);
            if (overlapped.first() < run.first() && run.first() > base.index() + 1) {
                runs.set(slot++, overlapped.before(run.first()));
            }
            drop(slot, runs.size());
        }
        runs.add(run);
        adjustLiveBytes(run, 1);
        lastOffset = Math.max(lastOffset, run.offset());
    }

    /**
     * Drops the run that holds this entry, and all later runs. Records in the catalog where the log ended before. No
     * log record is needed, because recovery drops the same runs: it stops at the corrupt record, or at the gap that
     * the collector leaves in its place. The next append then truncates the runs durably.
     */
    synchronized void truncateCorrupt(long index) {
        LogPosition last = runs.getLast().lastPosition();
        update(entry -> entry.withPromisedAtLeast(last));
        drop(slotOf(index), runs.size());
    }

    /** Whether the log has this entry, or begins at or after it. */
    synchronized boolean has(LogPosition entry) {
        if (entry.index() <= base.index()) {
            return entry.index() < base.index() || entry.equals(base);
        }
        return find(entry.index()).filter(run -> run.term() == entry.term()).isPresent();
    }

    synchronized void compact(long index) {
        if (index > base.index()) {
            int slot = slotOf(index);
            base = new LogPosition(index, runs.get(slot).term());
            drop(0, runs.get(slot).last() == index ? slot + 1 : slot);
            movedBytes = 0;
            runs.trimToSize();
        }
    }

    /**
     * Copies the base to the catalog. The log must be synced first. Otherwise, after a crash, recovery could find this
     * base followed by entries that had been overwritten.
     */
    synchronized void recordBase() {
        LogPosition current = base;
        if (!catalog.entry(id).base().equals(current)) {
            catalog.update(id, entry -> entry.withBase(current));
        }
    }

    synchronized Optional<WalRun> find(long index) {
        return index <= base.index() || index > lastIndex() ? Optional.empty() : Optional.of(runs.get(slotOf(index)));
    }

    /** The runs that hold these entries, looked up atomically. */
    synchronized List<WalRun> find(long from, long to, int maxBytes) {
        List<WalRun> found = new ArrayList<>();
        if (from < 1 || from > Math.min(to, lastIndex())) {
            return found;
        }
        if (from <= base.index()) {
            throw new StorageException("the log begins at entry " + (base.index() + 1) + ", so entry " + from
                    + " was compacted into a snapshot");
        }
        long bytes = 0;
        for (int slot = slotOf(from);
                slot < runs.size() && runs.get(slot).first() <= to && (bytes < maxBytes || found.isEmpty());
                slot++) {
            found.add(runs.get(slot));
            bytes += runs.get(slot).length();
        }
        return found;
    }

    /** The first run in this segment that holds {@code index} or a later entry. */
    synchronized Optional<RunToMove> nextIn(int segment, long index) {
        for (int slot = slotOf(index); slot < runs.size(); slot++) {
            WalRun run = runs.get(slot);
            if (run.segment() == segment) {
                return Optional.of(new RunToMove(run, run.movedLabel(id, epoch)));
            }
        }
        return Optional.empty();
    }

    /** Points the index at the collector's copy of a run, unless the group was deleted or its log dropped meanwhile. */
    synchronized void move(WalRun from, WalRun to) {
        if (isLive(from)) {
            runs.set(slotOf(from.first()), to);
            adjustLiveBytes(from, -1);
            adjustLiveBytes(to, 1);
            movedBytes += to.diskBytes();
        }
    }

    /**
     * Whether the collector has copied this log more than once since its last compaction, and more than this many bytes in total. If so,
     * the count starts again.
     */
    synchronized boolean takeMovedBytesAbove(long bytes) {
        boolean above = liveBytes > 0 && movedBytes > Math.max(liveBytes, bytes);
        movedBytes = above ? 0 : movedBytes;
        return above;
    }

    /**
     * Records that a run could not be read. Returns false if the run was moved or dropped meanwhile, which is not
     * corruption.
     */
    synchronized boolean markCorrupt(WalRun run) {
        boolean live = isLive(run);
        if (live && corrupt().filter(known -> known.first() > run.first()).isEmpty()) {
            latestCorruptRun = run;
            possiblyCorruptGroups.add(id);
        }
        return live;
    }

    synchronized Optional<WalRun> corrupt() {
        return Optional.ofNullable(latestCorruptRun).filter(this::isLive).map(run -> runs.get(slotOf(run.first())));
    }

    private boolean isLive(WalRun run) {
        return !runs.isEmpty() && runs.get(slotOf(run.first())).offset() == run.offset();
    }

    /** The position in {@code runs} of the last run that begins at or before this log index; 0 if there is none. */
    private int slotOf(long index) {
        int low = 0;
        int high = runs.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (runs.get(middle).first() <= index) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    private void drop(int from, int to) {
        List<WalRun> dropped = runs.subList(from, to);
        dropped.forEach(run -> adjustLiveBytes(run, -1));
        dropped.clear();
    }

    private void adjustLiveBytes(WalRun run, int sign) {
        liveBytes += sign * run.diskBytes();
        segments.addLiveBytes(run.segment(), sign * run.diskBytes());
    }
}
