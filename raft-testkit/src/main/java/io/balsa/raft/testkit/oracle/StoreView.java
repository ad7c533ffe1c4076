package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The durable contents of a server's store: term and vote, the votes of earlier terms, the log and the newest snapshot.
 * A wiped server restarts with a new, empty store.
 *
 * <p>A store that lost entries to corruption still counts towards their quorums, because its server stays out of
 * elections. The server may vote again only after a leader has restored the committed entries.
 *
 * <p>A snapshot counts as soon as it is durable, even before the log is reset to follow it, because opening the store
 * completes that step.
 */
final class StoreView {

    final NodeId server;
    final long id;
    final LogMirror log;
    boolean isWitness;
    private final CommittedLog committedLog;
    private final Map<Long, NodeId> votes = new HashMap<>(); // by term; never iterated
    private HardState state = HardState.INITIAL;
    private Optional<SnapshotInfo> snapshot = Optional.empty();
    private long compactableIndex; // the storage may compact up to this index
    private long acknowledgedIndex; // the last index acknowledged to a leader
    private long acknowledgedHash;
    // the end of the log before the corruption, which the store remembers
    private LogPosition promisedEnd = LogPosition.ZERO;
    // the logs held before a corruption or a rollback, until the repair ends
    private final List<LogMirror> logsBeforeLoss = new ArrayList<>();
    private boolean underRepair;

    /** Creates an empty store with this initial membership. */
    StoreView(NodeId server, long id, CommittedLog committedLog, LoggedMemberships.Entry initial) {
        this.server = server;
        this.id = id;
        this.committedLog = committedLog;
        log = new LogMirror(committedLog, initial);
    }

    HardState state() {
        return state;
    }

    long term() {
        return state.currentTerm();
    }

    // --- contents ---

    /** The newest snapshot. */
    Optional<SnapshotInfo> snapshot() {
        return snapshot;
    }

    /** Where the newest snapshot ends; 0 if there is none. */
    long snapshotIndex() {
        return snapshot.isPresent() ? snapshot.get().index() : 0;
    }

    /** Whether the log survives a restart. It is dropped if it ends before the snapshot or conflicts with it. */
    private boolean isLogKept() {
        return snapshot.isEmpty() || log.matchesCommittedUpTo(snapshotIndex());
    }

    long last() {
        return isLogKept() ? log.last() : snapshotIndex();
    }

    /** The last index that its log may no longer have. */
    long droppedIndex() {
        return isLogKept() ? compactableIndex : snapshotIndex();
    }

    long lastTerm() {
        return isLogKept() ? log.lastTerm() : committedLog.termAt(snapshotIndex());
    }

    /** The hash of all entries up to this index, which is not above the last one. */
    long hashAt(long index) {
        return index <= snapshotIndex() ? committedLog.hashAt(index) : log.hashAt(index);
    }

    boolean holds(long index, long hash) {
        return index <= last() && hashAt(index) == hash;
    }

    /**
     * Whether this store prevents the election of a leader without this entry: it holds the entry, or lost it and is
     * under repair.
     */
    boolean countsFor(long index, long hash) {
        return holds(index, hash)
                || (!logsBeforeLoss.isEmpty() && logsBeforeLoss.stream().anyMatch(log -> log.has(index, hash)));
    }

    /**
     * Like {@link #holds}, but also true for an entry in a log that a new snapshot supersedes. The core may not have
     * seen that snapshot yet.
     */
    boolean isWritten(long index, long hash) {
        return holds(index, hash) || log.has(index, hash);
    }

    boolean votedFor(NodeId candidate, long inTerm) {
        return candidate.equals(votes.get(inTerm));
    }

    // --- losses ---

    /** Records that corruption destroyed the entries after the current end of the log. */
    void onCorrupted(LogPosition formerEnd, LogMirror formerLog) {
        remember(formerLog);
        beginRepair(formerEnd);
    }

    /** Records a return to an earlier image. The store has forgotten its later votes, and does not know what it has lost. */
    void onRolledBack() {
        remember(log);
        state = HardState.INITIAL;
        votes.clear();
        promisedEnd = LogPosition.ZERO;
        underRepair = false;
    }

    private void remember(LogMirror formerLog) {
        LogMirror copy = new LogMirror(
                committedLog,
                new LoggedMemberships.Entry(0, formerLog.memberships().latest().membership()));
        copy.copyFrom(formerLog);
        logsBeforeLoss.add(copy);
    }

    void beginRepair(LogPosition target) {
        promisedEnd = target;
        underRepair = true;
    }

    boolean hasUnnoticedLoss() {
        return !underRepair && !logsBeforeLoss.isEmpty();
    }

    /** Whether it has lost entries that are not yet restored. */
    boolean isUnderRepair() {
        return underRepair;
    }

    /** The promised end that the store must report if it is opened with this log. */
    LogPosition expectedPromisedEnd(LogMirror recoveredLog) {
        LogPosition currentEnd = recoveredLog.position();
        return currentEnd.isAtLeastAsUpToDateAs(promisedEnd) ? currentEnd : promisedEnd;
    }

    /**
     * Checks the end of a repair in which the server did not know how much it had lost. The oracle knows, and the
     * durable log must be as up-to-date as before the loss.
     */
    void finishRepair() {
        LogPosition last = new LogPosition(last(), lastTerm());
        for (LogMirror before : logsBeforeLoss) {
            if (!last.isAtLeastAsUpToDateAs(before.position())) {
                throw new Violation(
                        "D4",
                        server + " ends its repair at " + last + ", but its log had reached " + before.position());
            }
        }
        promisedEnd = LogPosition.ZERO;
        endRepairIfComplete();
    }

    private void endRepairIfComplete() {
        if (hasUnnoticedLoss()) {
            logsBeforeLoss.removeIf(
                    before -> new LogPosition(last(), lastTerm()).isAtLeastAsUpToDateAs(before.position()));
        }
        if (!underRepair || !new LogPosition(last(), lastTerm()).isAtLeastAsUpToDateAs(promisedEnd)) {
            return;
        }
        for (LogMirror before : logsBeforeLoss) {
            long common = Math.min(before.last(), committedLog.size());
            while (!before.matchesCommittedUpTo(common)) {
                common--;
            }
            if (!holds(common, committedLog.hashAt(common))) {
                throw new Violation(
                        "D4",
                        server + " considers itself repaired without all " + common
                                + " committed entries that it had before the corruption");
            }
        }
        logsBeforeLoss.clear();
        underRepair = false;
    }

    // --- writes ---

    /** Records a durable term and vote. */
    void write(HardState next) {
        if (next.currentTerm() < state.currentTerm()) {
            throw new Violation("D1", server + " goes back from " + state + " to " + next + " on its disk");
        }
        state = next;
        if (next.votedFor().isPresent()) {
            NodeId candidate = next.votedFor().get();
            NodeId other = votes.putIfAbsent(next.currentTerm(), candidate);
            if (other != null && !other.equals(candidate)) {
                throw new Violation(
                        "D2", server + " voted for " + other + " and " + candidate + " in term " + next.currentTerm());
            }
        }
    }

    /**
     * Records durable entries. If they overwrite acknowledged entries, the store no longer has to keep those entries.
     */
    void write(EntryRun run, long[] hashes) {
        log.append(run, hashes);
        forgetAcknowledged(run.firstIndex() - 1);
        endRepairIfComplete();
    }

    /** Records that a snapshot has durably replaced the log up to its last index. */
    void install(SnapshotInfo installed) {
        allowCompaction(installed.index());
        if (!log.matchesCommittedUpTo(installed.index())) {
            log.resetToSnapshot(installed.index(), LoggedMemberships.Entry.of(installed));
            forgetAcknowledged(installed.index());
            endRepairIfComplete();
        }
    }

    private void forgetAcknowledged(long from) {
        if (!log.has(acknowledgedIndex, acknowledgedHash)) {
            acknowledgedIndex = from;
            acknowledgedHash = log.hashAt(from);
        }
    }

    /** Records a durable snapshot. */
    void publish(SnapshotInfo published) {
        if (published.index() > snapshotIndex()) {
            snapshot = Optional.of(published);
        }
    }

    /** Allows compaction up to this index. */
    void allowCompaction(long index) {
        compactableIndex = Math.max(compactableIndex, index);
    }

    // --- acknowledgements and restarts ---

    void acknowledge(long index) {
        if (index > acknowledgedIndex && index <= last()) {
            acknowledgedIndex = index;
            acknowledgedHash = hashAt(index);
        }
    }

    boolean keepsAcknowledgedEntries(LogMirror recoveredLog) {
        return recoveredLog.has(acknowledgedIndex, acknowledgedHash);
    }

    boolean mayBeginAfter(long index) {
        return index <= compactableIndex;
    }

    /** Resets the view to the state found on opening. */
    void onReopened(HardState recoveredState, LogMirror recoveredLog, Optional<SnapshotInfo> recoveredSnapshot) {
        write(recoveredState);
        log.copyFrom(recoveredLog);
        snapshot = recoveredSnapshot;
        allowCompaction(recoveredLog.base());
        forgetAcknowledged(snapshotIndex());
        endRepairIfComplete();
        underRepair = !recoveredLog.position().isAtLeastAsUpToDateAs(promisedEnd);
        promisedEnd = underRepair ? promisedEnd : LogPosition.ZERO;
    }
}
