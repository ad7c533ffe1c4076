package io.balsa.raft.testkit.world;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.Scrub;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StoredState;
import java.util.List;
import java.util.Optional;

/** Passes every call to another storage. */
public abstract class ForwardingStorage implements Storage {

    /** Not final, because a subclass may get its storage only when it opens. */
    protected Storage delegate;

    public ForwardingStorage(Storage delegate) {
        this.delegate = delegate;
    }

    @Override
    public StoredState open(NodeIdentity identity, Membership initial) {
        return delegate.open(identity, initial);
    }

    @Override
    public void deferSnapshotVerification(long appliedIndex) {
        delegate.deferSnapshotVerification(appliedIndex);
    }

    @Override
    public void discardOnOpen(long storeId) {
        delegate.discardOnOpen(storeId);
    }

    @Override
    public boolean replaceInitialMembership(Membership membership) {
        return delegate.replaceInitialMembership(membership);
    }

    @Override
    public void writeHardState(HardState hardState) {
        delegate.writeHardState(hardState);
    }

    @Override
    public void finishRepair() {
        delegate.finishRepair();
    }

    @Override
    public void beginRepair(LogPosition promised) {
        delegate.beginRepair(promised);
    }

    @Override
    public CommitRecord commitRecord() {
        return delegate.commitRecord();
    }

    @Override
    public void writeCommitRecord(CommitRecord record) {
        delegate.writeCommitRecord(record);
    }

    @Override
    public void append(EntryRun run) {
        delegate.append(run);
    }

    @Override
    public boolean hasRoom() {
        return delegate.hasRoom();
    }

    @Override
    public void checkIntact() {
        delegate.checkIntact();
    }

    @Override
    public void sync() {
        delegate.sync();
    }

    @Override
    public List<EntryRun> read(long from, long to, int maxBytes) {
        return delegate.read(from, to, maxBytes);
    }

    @Override
    public SnapshotSink beginSnapshot(LogPosition last, long membershipIndex, Membership membership) {
        return delegate.beginSnapshot(last, membershipIndex, membership);
    }

    @Override
    public SnapshotSink receiveSnapshot(SnapshotInfo announced) {
        return delegate.receiveSnapshot(announced);
    }

    @Override
    public Optional<SnapshotSource> openSnapshot(LogPosition last) {
        return delegate.openSnapshot(last);
    }

    @Override
    public void installSnapshot(SnapshotInfo snapshot) {
        delegate.installSnapshot(snapshot);
    }

    @Override
    public void compact(long index) {
        delegate.compact(index);
    }

    @Override
    public Scrub scrub() {
        return delegate.scrub();
    }

    @Override
    public void close() {
        delegate.close();
    }

    /** Reads all entries of the log, given the state that {@link #open} has just returned. */
    public final List<EntryRun> entriesOf(StoredState found) {
        long first = found.base().index() + 1;
        long last = found.last().index();
        return last < first ? List.of() : read(first, last, Integer.MAX_VALUE);
    }
}
