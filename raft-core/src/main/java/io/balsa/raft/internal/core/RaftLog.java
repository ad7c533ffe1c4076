package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StoredState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The core's view of the log: the term of every index, a cache of recent entries, the memberships, and the committed
 * and durable indexes.
 */
final class RaftLog {

    private final TermTable terms;
    private final RecentEntries recent;
    private final MembershipHistory memberships;
    private final PendingValues writes = new PendingValues(); // the last index written, by Ready number
    private long recoveredCommitIndex; // of the snapshot from which the server started; 0 if a commit record covers it
    private List<EntryRun> unwritten = List.of();
    private Optional<SnapshotInfo> snapshot;
    private long restorableIndex; // the index of the latest snapshot taken or installed here
    private Optional<SnapshotInfo> pendingInstall = Optional.empty(); // to be installed with the next Ready
    private long installReadyNumber; // the Ready that installs a snapshot, until it is durable; otherwise 0
    private long pendingCompactIndex; // to compact to with the next Ready; 0 if none
    private long durableIndex;
    private long commitIndex;
    private long deliveredIndex; // the commit index that was last passed to the state machine
    private LogPosition repairTarget; // where the log ended before the loss; ZERO unless under repair
    private Optional<LogPosition> unwrittenRepair = Optional.empty();
    private LogPosition lostApplied = LogPosition.ZERO; // see awaitApplied; ZERO once the log has caught up
    private SortedMap<NodeId, Long> initialStores = Collections.emptySortedMap();

    RaftLog(StoredState stored, long recentBytes) {
        this(stored, recentBytes, Integer.MAX_VALUE);
    }

    RaftLog(StoredState stored, long recentBytes, int oversizedBytes) {
        terms = new TermTable(stored.base(), stored.last(), stored.termStarts());
        recent = new RecentEntries(recentBytes, oversizedBytes);
        memberships = new MembershipHistory(stored);
        durableIndex = stored.last().index();
        snapshot = stored.snapshot();
        repairTarget = stored.promised();
        // "commitIndex … initialized to 0" (figure 3.1), but entries covered by a snapshot are known to be committed.
        commitIndex = snapshot.map(SnapshotInfo::index).orElse(0L);
        recoveredCommitIndex = commitIndex;
        restorableIndex = commitIndex;
        deliveredIndex = commitIndex;
        endRepairIfCaughtUp();
    }

    // --- queries ---

    long baseIndex() {
        return terms.baseIndex();
    }

    long lastIndex() {
        return terms.lastIndex();
    }

    LogPosition last() {
        return terms.lastPosition();
    }

    /** The highest index that is durable on this server. */
    long durableIndex() {
        return durableIndex;
    }

    long commitIndex() {
        return commitIndex;
    }

    /**
     * Whether acknowledged entries were lost and have not been replaced yet. A leader resends every entry
     * that is committed or that it counts as stored here, so the repair is complete once the log is as up-to-date as it
     * was before (section 3.6.1).
     */
    boolean isUnderRepair() {
        return !repairTarget.equals(LogPosition.ZERO) || lostApplied.index() > 0;
    }

    /**
     * Keeps the log under repair until it is as up-to-date as an entry that the server's database has applied (ADR 153). This is not
     * stored, so it does not count as a repair target: a leader that shows the loss still begins a stored repair.
     */
    void awaitApplied(LogPosition applied) {
        lostApplied = applied;
        endRepairIfCaughtUp();
    }

    /** Whether the log is under repair for an applied entry that it has regained. */
    boolean awaitsAppliedNeedlessly() {
        return lostApplied.index() > 0 && last().isAtLeastAsUpToDateAs(lostApplied);
    }

    /** Whether the extent of the loss is unknown, so that any entry up to the repair target's term may be missing. */
    boolean isLossUnbounded() {
        return repairTarget.index() == Long.MAX_VALUE;
    }

    /** Begins a repair of unknown extent in the position's term, unless a repair already goes as far as the position. */
    void beginRepair(LogPosition lost) {
        if (!repairCovers(lost.index(), lost.term())) {
            repairTarget = new LogPosition(Long.MAX_VALUE, lost.term());
            unwrittenRepair = Optional.of(repairTarget);
        }
    }

    /** Whether the current repair goes as far as an index that was acknowledged in this term. */
    boolean repairCovers(long index, long term) {
        return isLossUnbounded() ? term <= repairTarget.term() : index <= repairTarget.index();
    }

    /** Ends a repair of unknown extent: see {@link RepairBound}. */
    void finishRepair() {
        repairTarget = LogPosition.ZERO;
        unwrittenRepair = Optional.of(repairTarget);
    }

    boolean hasUnwrittenRepair() {
        return unwrittenRepair.isPresent();
    }

    /** See {@link Ready.Metadata#repair}. */
    Optional<LogPosition> takeRepair() {
        Optional<LogPosition> taken = unwrittenRepair;
        unwrittenRepair = Optional.empty();
        return taken;
    }

    private void endRepairIfCaughtUp() {
        if (last().isAtLeastAsUpToDateAs(repairTarget)) {
            repairTarget = LogPosition.ZERO;
        }
        if (awaitsAppliedNeedlessly()) {
            lostApplied = LogPosition.ZERO;
        }
    }

    boolean contains(LogPosition position) {
        return terms.contains(position);
    }

    boolean covers(long index) {
        return terms.covers(index);
    }

    long termAt(long index) {
        return terms.termAt(index);
    }

    LogPosition positionAt(long index) {
        return new LogPosition(index, terms.termAt(index));
    }

    LogPosition lastPositionWithin(long index, long term) {
        return terms.lastPositionWithin(index, term);
    }

    /** The membership in effect, committed or not (section 4.1). */
    Membership membership() {
        return memberships.latest();
    }

    long membershipIndex() {
        return memberships.latestIndex();
    }

    /** The store that counts as this member's; 0 if the log names none, so that any store counts. */
    long storeOf(NodeId id) {
        return storeIn(membership(), membershipIndex(), id);
    }

    /**
     * The store of a member of the membership at this index. The first entry supplies the stores of the initial
     * membership, unless its leader had other initial voters than this server.
     */
    long storeIn(Membership membership, long index, NodeId id) {
        return index == 0 && initialStores.keySet().equals(membership.voters())
                ? initialStores.getOrDefault(id, 0L)
                : membership.storeOf(id);
    }

    SortedMap<NodeId, Long> initialStores() {
        return initialStores;
    }

    void setInitialStores(SortedMap<NodeId, Long> stores) {
        initialStores = stores;
    }

    /** The latest membership at or below this index. Memberships from before the last compaction are not retained. */
    MembershipHistory.IndexedMembership membershipAsOf(long index) {
        return memberships.asOf(index);
    }

    /**
     * Whether {@code id} is known to be, or to have been, a member. After a restart, members from before the snapshot
     * are unknown, except for the initial ones.
     */
    boolean wasMember(NodeId id) {
        return memberships.wasMember(id);
    }

    List<Membership> retainedMemberships() {
        return memberships.retained();
    }

    /**
     * Whether {@code id} is the only voter in every retained membership, so that no other server can have been the
     * leader.
     */
    boolean neverHadAnotherVoter(NodeId id) {
        return memberships.neverHadAnotherVoter(id);
    }

    /** The newest stored snapshot, which is the one sent to followers. */
    Optional<SnapshotInfo> snapshot() {
        return snapshot;
    }

    /** The index of the latest snapshot that the state machine has reached. The log may be compacted up to it. */
    long restorableIndex() {
        return restorableIndex;
    }

    /**
     * Whether entries that wait for the disk have grown the cache to twice its limit. They cannot be evicted, so the
     * log must refuse more.
     */
    boolean isDiskFarBehind() {
        return !canCache(0);
    }

    /** Whether the disk would not be far behind after this many more bytes. */
    boolean canCache(long bytes) {
        return (recent.bytes() + bytes) / 2 <= recent.maxBytes();
    }

    /** Whether entries that wait for the disk have grown the cache beyond its limit. */
    boolean isDiskBehind() {
        return (recent.bytes() > recent.maxBytes() && durableIndex() < lastIndex()) || awaitsOversizedWrites();
    }

    boolean awaitsOversizedWrites() {
        return recent.hasTwoOversizedAfter(durableIndex());
    }

    /** Whether entries of this kind are the application's, for which a full disk has no reserve. */
    static boolean isCommand(EntryKind kind) {
        return kind == EntryKind.COMMAND || kind == EntryKind.SESSION;
    }

    /** Whether the runs contain commands that the log lacks. A log that has a run's last entry has the whole run. */
    boolean wouldAppendCommands(List<EntryRun> runs) {
        return runs.stream()
                .anyMatch(
                        run -> isCommand(run.kind()) && run.lastIndex() > baseIndex() && !contains(run.lastPosition()));
    }

    // --- updates ---

    /** Adds entries right after the last one. */
    void append(EntryRun run) {
        if (run.firstIndex() == 1) {
            initialStores = Collections.emptySortedMap();
        }
        terms.append(run.firstIndex(), run.lastPosition());
        recent.append(run);
        memberships.append(run);
        unwritten = Lists.with(unwritten, run);
        endRepairIfCaughtUp();
    }

    /**
     * "If an existing entry conflicts with a new one (same index but different terms), delete the existing entry and all
     * that follow it. Append any new entries not already in the log" (figure 3.1).
     *
     * @return the lowest index that was deleted, or {@link Long#MAX_VALUE} if none was
     */
    long merge(List<EntryRun> runs) {
        long deletedFrom = Long.MAX_VALUE;
        for (EntryRun run : runs) {
            long first = firstMissing(run);
            if (first > run.lastIndex()) {
                continue;
            }
            if (first <= lastIndex()) {
                truncateFrom(first);
                deletedFrom = Math.min(deletedFrom, first);
            }
            append(run.slice(first, run.lastIndex()));
        }
        return deletedFrom;
    }

    /** The index of the run's first entry that the log lacks, or one past the run's end if it lacks none. */
    private long firstMissing(EntryRun run) {
        long overlapEnd = Math.min(run.lastIndex(), lastIndex());
        long index = Math.max(run.firstIndex(), baseIndex() + 1);
        // Terms never decrease along a log, so a match at both ends is a match throughout.
        if (index <= overlapEnd && termAt(index) == run.term() && termAt(overlapEnd) == run.term()) {
            return overlapEnd + 1;
        }
        while (index <= overlapEnd && termAt(index) == run.term()) {
            index++;
        }
        return index;
    }

    private void truncateFrom(long index) {
        if (index <= commitIndex) {
            throw SafetyViolation.contradiction(
                    "entry " + index + " is to be replaced but is committed up to " + commitIndex);
        }
        terms.truncateFrom(index);
        recent.truncateFrom(index);
        memberships.truncateFrom(index);
        unwritten = unwritten.stream()
                .filter(run -> run.firstIndex() < index)
                .map(run -> run.slice(run.firstIndex(), Math.min(run.lastIndex(), index - 1)))
                .toList();
        // Pending writes hold the truncated entries. Their completion must not mark the replacements as durable.
        durableIndex = Math.min(durableIndex, index - 1);
        writes.capValues(index - 1);
    }

    /** Raises the commit index to {@code index}; never lowers it. */
    void commitTo(long index) {
        assert index <= lastIndex() : "committed up to " + index + " but the log ends at " + lastIndex();
        commitIndex = Math.max(commitIndex, index);
    }

    /** Commits up to a recorded position, if the log contains it. The term in which it was committed is durable. */
    void recall(LogPosition committed) {
        if (committed.index() >= recoveredCommitIndex && contains(committed)) {
            commitTo(committed.index());
            recoveredCommitIndex = 0;
        }
    }

    /** The highest durable index that is known to have been committed in the current term or before; 0 if there is none. */
    long durableCommitIndex() {
        long index = Math.min(commitIndex, durableIndex);
        return commitIndex == recoveredCommitIndex || isInstalling() || index < baseIndex() ? 0 : index;
    }

    /**
     * Checks that a leader's entries match the committed ones where they overlap (section 3.6.3). A mismatch means that
     * there are two histories, and an acknowledgement would be false. Terms never decrease, so it is enough to check
     * both ends of each run.
     */
    void compareWithCommitted(LogPosition previous, List<EntryRun> runs) {
        firstConflict(previous, runs).ifPresent(this::compareWithCommitted);
    }

    private Optional<LogPosition> firstConflict(LogPosition previous, List<EntryRun> runs) {
        List<LogPosition> ends = new ArrayList<>(List.of(previous));
        for (EntryRun run : runs) {
            long first = Math.max(run.firstIndex(), baseIndex());
            long last = Math.min(run.lastIndex(), commitIndex);
            ends.add(new LogPosition(run.firstIndex(), run.term()));
            if (first <= last) {
                ends.add(new LogPosition(first, run.term()));
                ends.add(new LogPosition(last, run.term()));
            }
        }
        return ends.stream().filter(this::conflictsWithCommitted).findFirst();
    }

    /** Outside the committed entries that are still in the log, only the order of the terms can be checked. */
    private boolean conflictsWithCommitted(LogPosition sent) {
        if (sent.index() > commitIndex) {
            return sent.term() < termAt(commitIndex);
        }
        return covers(sent.index()) ? sent.term() != termAt(sent.index()) : sent.term() > termAt(baseIndex());
    }

    /**
     * Whether the request contradicts the recovered snapshot in a way that a deposed leader can. A snapshot can become
     * durable before the term in which its last entry was committed. After a crash the server may therefore follow a
     * leader of an earlier term, which lacks that entry (figure 3.7) and can never commit as far.
     */
    boolean isFromDeposedLeader(AppendEntries request) {
        return commitIndex == recoveredCommitIndex
                && request.leaderCommit() < commitIndex
                && request.term() > termAt(commitIndex)
                && firstConflict(request.previous(), request.runs()).isPresent();
    }

    /** Checks one position against the committed log. */
    void compareWithCommitted(LogPosition sent) {
        if (conflictsWithCommitted(sent)) {
            LogPosition own = positionAt(Math.max(baseIndex(), Math.min(sent.index(), commitIndex)));
            throw SafetyViolation.contradiction("entry " + own + " is committed, and a leader has " + sent);
        }
    }

    // --- snapshots ---

    /** Records a snapshot of the local state machine. */
    void snapshotTaken(SnapshotInfo taken) {
        restorableIndex = Math.max(restorableIndex, taken.index());
        snapshotStored(taken);
    }

    /**
     * Records a stored snapshot as the newest, unless there is one at a higher index. This does not allow compaction:
     * if the snapshot came from another server, the local state machine may still need the entries.
     */
    void snapshotStored(SnapshotInfo stored) {
        if (snapshot.isEmpty() || stored.index() >= snapshot.get().index()) {
            snapshot = Optional.of(stored);
        }
    }

    /** Drops the entries up to this index, which a snapshot must cover. */
    void compactTo(long index) {
        assert index <= restorableIndex : "no snapshot covers " + index;
        if (index > baseIndex()) {
            terms.compactTo(index);
            memberships.compactTo(index);
            pendingCompactIndex = index;
        }
    }

    /**
     * "Discard the entire log" (figure 5.3). The log must not contain the snapshot's last entry. The snapshot is
     * already durable, so the storage completes the installation after a crash.
     */
    void install(SnapshotInfo received) {
        assert received.index() > commitIndex : received + " does not extend past the commit index " + commitIndex;
        assert !contains(received.last()) : received + " ends at an entry that the log already has";
        snapshot = Optional.of(received);
        restorableIndex = received.index();
        pendingInstall = snapshot;
        pendingCompactIndex = 0;
        terms.resetTo(received.last());
        recent.clear();
        memberships.resetTo(received);
        initialStores = Collections.emptySortedMap();
        unwritten = List.of();
        writes.capValues(received.index());
        durableIndex = received.index();
        commitIndex = received.index();
        deliveredIndex = commitIndex;
        endRepairIfCaughtUp();
    }

    /** Whether a snapshot installation is not yet durable. */
    boolean isInstalling() {
        return pendingInstall.isPresent() || installReadyNumber != 0;
    }

    /** The snapshot to be installed with the next Ready. */
    Optional<SnapshotInfo> takePendingInstall(long number) {
        Optional<SnapshotInfo> taken = pendingInstall;
        if (taken.isPresent()) {
            pendingInstall = Optional.empty();
            writes.add(number, taken.get().index());
            installReadyNumber = number;
        }
        return taken;
    }

    /** The index to compact the storage to with the next Ready; 0 if unchanged. */
    long takePendingCompaction() {
        long taken = pendingCompactIndex;
        pendingCompactIndex = 0;
        return taken;
    }

    // --- output to the storage and the state machine ---

    /** Whether the storage has anything to do. */
    boolean hasUnwritten() {
        return !unwritten.isEmpty() || pendingInstall.isPresent() || pendingCompactIndex > 0;
    }

    /** The entries to be written with the Ready of this number. */
    List<EntryRun> takeUnwritten(long number) {
        List<EntryRun> taken = unwritten;
        if (!taken.isEmpty()) {
            unwritten = List.of();
            writes.add(number, lastIndex());
        }
        return taken;
    }

    /** Records that the writes of all Readies up to this number are durable. */
    void onPersisted(long number) {
        while (writes.hasUpTo(number)) {
            durableIndex = Math.max(durableIndex, writes.remove());
        }
        installReadyNumber = number >= installReadyNumber ? 0 : installReadyNumber;
        recent.trim(durableIndex);
    }

    /** Shrinks the cache to this size, by entries up to the index that are durable and were handed to the state machine. */
    void evictCommitted(long index, long keptBytes) {
        recent.trim(Math.min(index, Math.min(durableIndex, deliveredIndex)), keptBytes);
    }

    boolean hasNewlyCommitted() {
        return commitIndex > deliveredIndex;
    }

    /** The cached runs with entries committed since the last call. Older entries may already have been evicted. */
    List<EntryRun> takeCommitted() {
        if (!hasNewlyCommitted()) {
            return List.of();
        }
        List<EntryRun> taken = recent.covering(deliveredIndex + 1, commitIndex);
        deliveredIndex = commitIndex;
        return taken;
    }

    /** Whether the entry at this index, and so all after it, is in memory. */
    boolean isCached(long index) {
        return recent.isCached(index);
    }

    /** Returns a range of {@linkplain #isCached cached} entries: see {@link RecentEntries#cachedRuns}. */
    List<EntryRun> cachedRuns(long index, long toIndex, long maxBytes) {
        return recent.cachedRuns(index, toIndex, maxBytes);
    }
}
