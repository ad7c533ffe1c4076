package io.balsa.raft.storage;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory {@link Storage} for tests and experiments. The vote is lost when the process exits, so the server must
 * never be started again under the same id.
 *
 * <p>Within a process, a server can restart on the same store: {@link #close} keeps the contents. {@link #loseUnsynced}
 * simulates a machine crash. Everything that {@link #open} has recovered counts as synced.
 *
 * <p>Memory use is unbounded without snapshots. The two newest snapshots are kept. Committed snapshots and received
 * chunks are durable at once.
 *
 * <p>Thread-safe. In addition to the {@link Storage} contract, methods throw {@link IllegalStateException} unless the
 * store is open. {@link IllegalArgumentException} is thrown by {@link #append} for a run that does not fit the log, and
 * by {@link #compact} for entries that no snapshot covers.
 */
public final class MemoryStorage implements Storage {

    private final MemorySnapshots snapshots = new MemorySnapshots();
    private final List<Consumer<MemoryLog>> unsynced = new ArrayList<>();
    private MemoryLog synced = new MemoryLog();
    private MemoryLog written = new MemoryLog();
    private HardState writtenHardState = HardState.INITIAL;
    private HardState syncedHardState = HardState.INITIAL;
    private @Nullable NodeIdentity owner;
    private @Nullable Membership initialMembership;
    private OptionalLong storeToDiscard = OptionalLong.empty();
    private LogPosition repairTarget = LogPosition.ZERO; // where the log ended before it lost entries; otherwise ZERO
    private CommitRecord commitRecord = CommitRecord.NONE;
    private boolean isOpen;

    /** Creates an empty store. The first {@link #open} sets its owner. */
    public MemoryStorage() {}

    @Override
    public synchronized StoredState open(NodeIdentity identity, Membership initialMembership) {
        Objects.requireNonNull(identity, "identity");
        Objects.requireNonNull(initialMembership, "founding");
        if (isOpen) {
            throw new StorageException("This store is in use by " + owner + "; close that server before " + identity
                    + " is started on it, or give each server a store of its own.");
        }
        NodeIdentity storedOwner = owner == null ? identity : owner;
        Membership storedMembership = this.initialMembership == null ? initialMembership : this.initialMembership;
        if (!storedOwner.cluster().equals(identity.cluster())
                || !storedOwner.node().equals(identity.node())) {
            throw new StorageException(
                    "This store belongs to node " + storedOwner.node().value() + " of cluster '"
                            + storedOwner.cluster() + "', not to node "
                            + identity.node().value() + " of cluster '"
                            + identity.cluster() + "'; give each server a store of its own.");
        }
        owner = storedOwner;
        this.initialMembership = storedMembership;
        isOpen = true;
        snapshots.newest().ifPresent(this::finishInstalling);
        sync();
        if (written.last().isAtLeastAsUpToDateAs(repairTarget)) {
            repairTarget = LogPosition.ZERO;
        }
        if (storeToDiscard.equals(OptionalLong.of(storedOwner.storeId()))) {
            snapshots.newest().ifPresent(newest -> discardUnlessOnlyVoter(newest, storedOwner));
        }
        storeToDiscard = OptionalLong.empty();
        return new StoredState(
                storedOwner,
                storedMembership,
                writtenHardState,
                written.base(),
                written.last(),
                written.termStarts(),
                written.memberships(),
                snapshots.newest(),
                lastAcknowledged());
    }

    @Override
    public synchronized void discardOnOpen(long storeId) {
        storeToDiscard = OptionalLong.of(storeId);
    }

    @Override
    public synchronized boolean replaceInitialMembership(Membership membership) {
        requireOpen();
        Objects.requireNonNull(membership, "membership");
        if (lastAcknowledged().index() > 0 || snapshots.newest().isPresent()) {
            return false;
        }
        initialMembership = membership;
        return true;
    }

    private void discardUnlessOnlyVoter(SnapshotInfo newest, NodeIdentity self) {
        List<LogEntry> logged = written.memberships();
        Membership membership = logged.isEmpty()
                ? newest.membership()
                : Membership.decode(logged.getLast().data());
        if (!membership.voters().stream().allMatch(self.node()::equals)) {
            repairTarget = lastAcknowledged();
            written = new MemoryLog();
            synced = new MemoryLog();
            snapshots.clear();
        }
    }

    private LogPosition lastAcknowledged() {
        return repairTarget.equals(LogPosition.ZERO) ? written.last() : repairTarget;
    }

    private void finishInstalling(SnapshotInfo newest) {
        if (!written.has(newest.last())) {
            change(log -> log.install(newest.last()));
            if (newest.last().term() > writtenHardState.currentTerm()) {
                writtenHardState = new HardState(newest.last().term(), Optional.empty());
            }
        }
    }

    @Override
    public synchronized void beginRepair(LogPosition promised) {
        requireOpen();
        if (promised.isAtLeastAsUpToDateAs(repairTarget)) {
            repairTarget = promised;
        }
    }

    @Override
    public synchronized void finishRepair() {
        requireOpen();
        repairTarget = LogPosition.ZERO;
    }

    @Override
    public synchronized CommitRecord commitRecord() {
        requireOpen();
        return commitRecord;
    }

    @Override
    public synchronized void writeCommitRecord(CommitRecord record) {
        requireOpen();
        commitRecord = Objects.requireNonNull(record, "record");
    }

    @Override
    public synchronized void writeHardState(HardState hardState) {
        requireOpen();
        writtenHardState = Objects.requireNonNull(hardState, "hardState");
    }

    @Override
    public synchronized void append(EntryRun run) {
        requireOpen();
        Objects.requireNonNull(run, "run");
        change(log -> log.append(run));
    }

    /** Applies a change to the written log now, and to the synced log at the next sync. */
    private void change(Consumer<MemoryLog> change) {
        change.accept(written);
        unsynced.add(change);
    }

    @Override
    public synchronized void sync() {
        requireOpen();
        for (Consumer<MemoryLog> change : unsynced) {
            change.accept(synced);
        }
        unsynced.clear();
        syncedHardState = writtenHardState;
    }

    @Override
    public synchronized List<EntryRun> read(long from, long to, int maxBytes) {
        requireOpen();
        return written.read(from, to, maxBytes);
    }

    @Override
    public synchronized SnapshotSink beginSnapshot(LogPosition last, long membershipIndex, Membership membership) {
        requireOpen();
        return snapshots.begin(last, membershipIndex, membership);
    }

    @Override
    public synchronized SnapshotSink receiveSnapshot(SnapshotInfo announced) {
        requireOpen();
        return snapshots.receive(Objects.requireNonNull(announced, "announced"));
    }

    @Override
    public synchronized Optional<SnapshotSource> openSnapshot(LogPosition last) {
        requireOpen();
        return snapshots.open(Objects.requireNonNull(last, "last"));
    }

    @Override
    public synchronized void installSnapshot(SnapshotInfo snapshot) {
        requireOpen();
        if (!snapshots.has(snapshot.last())) {
            throw new IllegalArgumentException("there is no " + snapshot + " to install");
        }
        change(log -> log.install(snapshot.last()));
    }

    @Override
    public synchronized void compact(long index) {
        requireOpen();
        long covered = snapshots.newest().map(SnapshotInfo::index).orElse(0L);
        if (index > covered || index > written.last().index()) {
            throw new IllegalArgumentException("entries up to " + index + " are still needed: the log ends at "
                    + written.last() + ", and snapshots cover it up to " + covered);
        }
        change(log -> log.compact(index));
    }

    @Override
    public synchronized void close() {
        isOpen = false;
        snapshots.release();
    }

    /**
     * Simulates a machine crash: reverts to the last {@link #sync} or {@link #open} and releases the store. Call it
     * only after the server has stopped using the store.
     */
    public synchronized void loseUnsynced() {
        unsynced.clear();
        written = synced.copy();
        writtenHardState = syncedHardState;
        close();
    }

    synchronized Optional<Membership> initialMembership() {
        return Optional.ofNullable(initialMembership);
    }

    /** The store that replaces this one when its group is deleted: it keeps only the term and vote. */
    synchronized MemoryStorage tombstone() {
        if (isOpen || owner == null) {
            throw new IllegalStateException("only a stored group that is closed can be deleted");
        }
        MemoryStorage empty = new MemoryStorage();
        empty.writtenHardState = writtenHardState;
        empty.syncedHardState = writtenHardState;
        return empty;
    }

    private void requireOpen() {
        if (!isOpen) {
            throw new IllegalStateException("the store is not open");
        }
    }
}
