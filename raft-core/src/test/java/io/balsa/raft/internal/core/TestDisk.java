package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StoredState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** A naive in-memory storage for tests. The <em>prefix hash</em> of an index is a hash of the log up to it. */
public final class TestDisk {

    private LogPosition base;
    private long basePrefixHash;
    private final List<LogEntry> entries = new ArrayList<>();
    private final List<Long> prefixHashes = new ArrayList<>();
    private final List<LogEntry> memberships = new ArrayList<>();
    private final SortedMap<Long, Long> snapshotPrefixHashes = new TreeMap<>(); // by index
    private HardState hardState = HardState.INITIAL;
    private Optional<SnapshotInfo> snapshot = Optional.empty();
    private long storeId;
    private Optional<LogPosition> repairTarget = Optional.empty(); // the last entry before corruption

    /** A disk whose log begins after {@code base}. */
    public TestDisk(LogPosition base) {
        this.base = base;
        basePrefixHash = base.hashCode();
    }

    /** A disk with the same content. */
    public TestDisk copy() {
        TestDisk copy = new TestDisk(base);
        copy.basePrefixHash = basePrefixHash;
        copy.entries.addAll(entries);
        copy.prefixHashes.addAll(prefixHashes);
        copy.memberships.addAll(memberships);
        copy.snapshotPrefixHashes.putAll(snapshotPrefixHashes);
        copy.hardState = hardState;
        copy.snapshot = snapshot;
        copy.storeId = storeId;
        copy.repairTarget = repairTarget;
        return copy;
    }

    /** Replaces term and vote. */
    public void write(HardState next) {
        hardState = next;
    }

    /** Sets the store id. The default of 0 means unknown. */
    public void storeId(long id) {
        storeId = id;
    }

    public long storeId() {
        return storeId;
    }

    /**
     * Adds a snapshot, which is durable at once. {@code prefixHash} is the prefix hash of the entries that it covers.
     */
    public void add(SnapshotInfo added, long prefixHash) {
        snapshotPrefixHashes.put(added.index(), prefixHash);
        if (snapshot.isEmpty() || snapshot.get().index() < added.index()) {
            snapshot = Optional.of(added);
        }
    }

    /** The newest snapshot. */
    public Optional<SnapshotInfo> snapshot() {
        return snapshot;
    }

    /** The prefix hash of the log that a snapshot covers. */
    public long prefixHashOf(SnapshotInfo stored) {
        return snapshotPrefixHashes.getOrDefault(
                stored.index(), (long) stored.last().hashCode());
    }

    /** Replaces the log up to the snapshot's last entry. */
    public void install(SnapshotInfo installed) {
        if (contains(installed.last())) {
            compactTo(installed.index());
        } else if (installed.index() > base.index()) {
            entries.clear();
            prefixHashes.clear();
            memberships.clear();
            base = installed.last();
            basePrefixHash = prefixHashOf(installed);
        }
    }

    private boolean contains(LogPosition position) {
        return position.index() >= base.index()
                && position.index() <= lastIndex()
                && termAt(position.index()) == position.term();
    }

    /** Drops the entries up to this index. */
    public void compactTo(long index) {
        if (index <= base.index()) {
            return;
        }
        int count = Math.toIntExact(index - base.index());
        basePrefixHash = prefixHashAt(index);
        base = new LogPosition(index, termAt(index));
        entries.subList(0, count).clear();
        prefixHashes.subList(0, count).clear();
        memberships.removeIf(entry -> entry.index() <= index);
    }

    private long termAt(long index) {
        return index == base.index() ? base.term() : entry(index).term();
    }

    /** Appends a run, replacing the entries from its first index on. */
    public void write(EntryRun run) {
        if (run.firstIndex() <= base.index() || run.firstIndex() > lastIndex() + 1) {
            throw new AssertionError(run + " does not continue the log, which ends at " + lastIndex());
        }
        while (lastIndex() >= run.firstIndex()) {
            entries.remove(entries.size() - 1);
            prefixHashes.remove(prefixHashes.size() - 1);
        }
        memberships.removeIf(entry -> entry.index() >= run.firstIndex());
        for (LogEntry entry : run.entries()) {
            long before = prefixHashes.isEmpty() ? basePrefixHash : prefixHashes.get(prefixHashes.size() - 1);
            entries.add(entry);
            prefixHashes.add(before * 1_000_003 + entry.hashCode());
            if (entry.kind() == EntryKind.MEMBERSHIP) {
                memberships.add(entry);
            }
        }
    }

    /** Loses the entries from this index on to corruption, and records where the log ended. */
    public void corruptFrom(long fromIndex) {
        LogPosition last = last();
        repairTarget = Optional.of(repairTarget
                .filter(before -> before.isAtLeastAsUpToDateAs(last))
                .orElse(last));
        while (lastIndex() >= fromIndex) {
            entries.remove(entries.size() - 1);
            prefixHashes.remove(prefixHashes.size() - 1);
        }
        memberships.removeIf(entry -> entry.index() >= fromIndex);
    }

    /** Like {@link #corruptFrom}, but without a record of where the log ended. */
    public void corruptWithUnknownEnd(long fromIndex) {
        corruptFrom(fromIndex);
        repairTarget = Optional.of(new LogPosition(Long.MAX_VALUE, hardState.currentTerm()));
    }

    void repairTo(LogPosition target) {
        repairTarget = Optional.of(target);
    }

    private LogPosition last() {
        return entries.isEmpty() ? base : entries.get(entries.size() - 1).position();
    }

    /** Term and vote. */
    public HardState hardState() {
        return hardState;
    }

    /** The index before the first entry. */
    public long baseIndex() {
        return base.index();
    }

    /** Where the log ends. */
    public long lastIndex() {
        return base.index() + entries.size();
    }

    /** The entry at this index. */
    public LogEntry entry(long index) {
        return entries.get(Math.toIntExact(index - base.index() - 1));
    }

    /** The prefix hash of this index. */
    public long prefixHashAt(long index) {
        return index == base.index() ? basePrefixHash : prefixHashes.get(Math.toIntExact(index - base.index() - 1));
    }

    /** The terms of all entries. */
    public List<Long> terms() {
        return entries.stream().map(LogEntry::term).toList();
    }

    /** Reads runs up to a size limit, but at least one entry; returns no runs if the entries were compacted. */
    public List<EntryRun> read(long from, long to, long maxBytes) {
        List<EntryRun> runs = new ArrayList<>();
        long bytes = 0;
        long end = from > base.index() ? Math.min(to, lastIndex()) : 0;
        for (long index = from; index <= end && (runs.isEmpty() || bytes < maxBytes); index++) {
            EntryRun run = EntryRun.of(entry(index));
            bytes += run.sizeBytes();
            runs.add(run);
        }
        return runs;
    }

    /** The state that opening this storage recovers. */
    public StoredState stored(NodeId self, Membership initialMembership) {
        // A crash may have come between storing a snapshot and installing it.
        snapshot.filter(newest -> newest.index() > base.index() && !contains(newest.last()))
                .ifPresent(this::install);
        List<LogPosition> starts = new ArrayList<>();
        long term = 0;
        for (LogEntry entry : entries) {
            if (entry.term() > term) {
                starts.add(entry.position());
                term = entry.term();
            }
        }
        LogPosition last = last();
        repairTarget = repairTarget.filter(before -> !last.isAtLeastAsUpToDateAs(before));
        Optional<SnapshotInfo> newest = snapshot;
        if (newest.isEmpty() && base.index() > 0) {
            newest = Optional.of(new SnapshotInfo(
                    base, /* membershipIndex= */ 0, initialMembership, /* sizeBytes= */ 0, /* checksum= */ 0));
        }
        return new StoredState(
                new NodeIdentity("test", self, storeId),
                initialMembership,
                hardState,
                base,
                last,
                starts,
                memberships,
                newest,
                repairTarget.orElse(last));
    }
}
