package io.balsa.raft.storage;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A storage that forwards every call to another. Extend it to wrap a storage, and override only the methods that you change. Unlike a
 * hand-written wrapper, it also forwards the optional methods that later releases add. It has no state, so {@link Storage}'s rules for
 * threads and errors apply unchanged.
 *
 * <p>Snapshot sinks and sources are returned as they are. A wrapper that transforms their bytes implements {@link SnapshotSink} and
 * {@link SnapshotSource} itself and keeps their default methods, because forwarding {@code writeFiles} or {@code link} would bypass the
 * transformation.
 *
 * <p>If such a wrapper reports the checksum of the encrypted bytes, all nodes must encrypt a snapshot to the same bytes, because the
 * receiver's storage verifies that checksum. A backup then holds plain bytes with the checksum of the encrypted ones, so
 * {@code AdminClient} and {@code balsa} reject it. Take backups with {@link io.balsa.raft.SnapshotAdmin#backup}, and restore them through
 * the wrapper.
 */
public abstract class ForwardingStorage implements Storage {

    private final Storage delegate;

    /** Wraps a storage, which {@link #close} closes. */
    protected ForwardingStorage(Storage delegate) {
        this.delegate = Objects.requireNonNull(delegate, "delegate");
    }

    @Override
    public StoredState open(NodeIdentity identity, Membership initialMembership) {
        return delegate.open(identity, initialMembership);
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
    public long usableBytes() {
        return delegate.usableBytes();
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
}
