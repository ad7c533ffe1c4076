package io.balsa.raft.storage.file.shared;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.shared.io.EarlyCompaction;
import io.balsa.raft.internal.shared.io.StagedCreation;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.Scrub;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StorageFullException;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.directory.IdentityFile;
import io.balsa.raft.storage.file.directory.OpenRequest;
import io.balsa.raft.storage.file.snapshot.Snapshots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** One group's view of a shared store. It holds a file or buffer of its own only while a snapshot is open. */
public final class GroupStorage implements Storage, StagedCreation, EarlyCompaction, Snapshots.Owner {

    private static final long REPORT_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Opened(GroupIndex index, Snapshots snapshots, long firstSnapshotBytes) {}

    private record CorruptSnapshot(long generation, String finding) {}

    private final SharedStore store;
    private final int id;
    private final AtomicBoolean closed = new AtomicBoolean();
    private OpenRequest request = OpenRequest.NONE;
    private volatile BooleanSupplier mayCompactEarly = () -> false;
    private volatile @Nullable Opened opened;
    private volatile @Nullable CorruptSnapshot corruptSnapshot;

    public GroupStorage(SharedStore store, int id) {
        this.store = store;
        this.id = id;
    }

    @Override
    public boolean stage(NodeIdentity identity, Membership initialMembership) {
        return store.stage(id, new IdentityFile(identity, initialMembership));
    }

    @Override
    public StoredState open(NodeIdentity identity, Membership initialMembership) {
        IdentityFile requested = new IdentityFile(
                Objects.requireNonNull(identity, "identity"), Objects.requireNonNull(initialMembership, "founding"));
        if (opened != null) {
            throw new IllegalStateException("a view of a group can be opened only once; ask for a new one");
        }
        store.context.latch().check();
        if (store.openGroups.putIfAbsent(id, this) != null) {
            throw new StorageException(this + " is in use; close its node first");
        }
        try {
            GroupIndex index = store.indexes.get(id);
            if (index == null) {
                store.prepare(id, requested);
                index = store.create(id, requested, LogPosition.ZERO);
            }
            Disk directory = store.directories.of(id);
            store.catalog.entry(id).identityFile().requireOwner(directory, identity);
            GroupOpening opening = new GroupOpening(store, index, directory, request);
            StoredState state = opening.recover(); // also commits a creation
            store.commits.reserve(store.catalog.size());
            opened = new Opened(
                    index,
                    new Snapshots(
                            directory,
                            state.identity(),
                            store.context.settings().snapshotsToKeep(),
                            opening.published(),
                            this),
                    state.snapshot().map(SnapshotInfo::sizeBytes).orElse(0L));
            recordSyncedSnapshot(state.snapshot().map(SnapshotInfo::index).orElse(0L));
            state.snapshot().ifPresent(_ -> store.groupsWithSnapshots.add(id));
            index.corrupt().ifPresent(_ -> store.possiblyCorruptGroups.add(id));
            return state;
        } catch (IOException e) {
            throw store.failure("open group " + id, e);
        } finally {
            if (opened == null) {
                store.openGroups.remove(id);
            }
        }
    }

    @Override
    public boolean replaceInitialMembership(Membership membership) {
        Objects.requireNonNull(membership, "membership");
        Opened group = requireOpen();
        if (group.index.lastIndex() > 0
                || group.snapshots.newest().isPresent()
                || store.catalog.entry(id).promised().index() > 0) {
            return false;
        }
        store.catalog.replaceInitialMembership(id, membership);
        return true;
    }

    @Override
    public void deferSnapshotVerification(long appliedIndex) {
        request = new OpenRequest(appliedIndex, request.discardedStore());
    }

    @Override
    public void discardOnOpen(long storeId) {
        request = new OpenRequest(request.resumeIndex(), OptionalLong.of(storeId));
    }

    @Override
    public void writeHardState(HardState hardState) {
        Objects.requireNonNull(hardState, "hardState");
        GroupIndex index = requireOpen().index;
        if (!hardState.equals(store.catalog.entry(id).hardState())) {
            store.writer.requireCatalogVersion(index.update(entry -> entry.withHardState(hardState)));
        }
    }

    @Override
    public void beginRepair(LogPosition promised) {
        store.writer.requireCatalogVersion(requireOpen().index.update(entry -> entry.withPromisedAtLeast(promised)));
    }

    @Override
    public void finishRepair() {
        store.writer.requireCatalogVersion(requireOpen().index.update(entry -> entry.withPromised(LogPosition.ZERO)));
    }

    @Override
    public CommitRecord commitRecord() {
        requireOpen();
        return store.commits.get(id, store.storeIdOf(id));
    }

    @Override
    public void writeCommitRecord(CommitRecord record) {
        requireOpen();
        store.commits.put(id, store.storeIdOf(id), record);
        if (record.contradictedEnd().index() > 0) {
            store.context.latch().run("write the commit records", () -> store.commits.sync(id));
        }
    }

    @Override
    public void append(EntryRun run) {
        GroupIndex index = requireOpen().index;
        index.append(store.writer.append(index.labelOf(run), Optional.of(run)));
    }

    @Override
    public boolean hasRoom() {
        requireOpen();
        return store.writer.hasRoom();
    }

    @Override
    public long usableBytes() {
        return store.directories.usableBytes();
    }

    /** Checks only that the group is open. The host checks the files, once for all groups. */
    @Override
    public void checkIntact() {
        requireOpen();
    }

    @Override
    public void sync() {
        requireOpen();
        store.writer.sync();
    }

    @Override
    public List<EntryRun> read(long from, long to, int maxBytes) {
        while (true) {
            GroupIndex index = requireOpen().index;
            List<WalRun> wanted = index.find(from, to, maxBytes);
            List<EntryRun> runs = new ArrayList<>(wanted.size());
            for (WalRun run : wanted) {
                Optional<EntryRun> whole = store.read(run);
                if (whole.isPresent()) {
                    runs.add(whole.get().slice(Math.max(from, run.first()), Math.min(to, run.last())));
                } else if (index.markCorrupt(run)) {
                    throw run.corruption(store.context.disk(), id);
                }
            }
            if (runs.size() == wanted.size()) { // otherwise a segment was collected meanwhile
                return runs;
            }
        }
    }

    @Override
    public SnapshotSink beginSnapshot(LogPosition last, long membershipIndex, Membership membership) {
        SnapshotInfo unfinished = new SnapshotInfo(last, membershipIndex, membership, 0, 0);
        try {
            return writableSnapshots().begin(unfinished);
        } catch (IOException e) {
            store.directories.recheck(id, e);
            throw store.failure("create a snapshot of group " + id, e);
        }
    }

    @Override
    public SnapshotSink receiveSnapshot(SnapshotInfo announced) {
        Objects.requireNonNull(announced, "announced");
        try {
            return writableSnapshots().receive(announced);
        } catch (IOException e) {
            store.directories.recheck(id, e);
            throw store.failure("receive a snapshot of group " + id, e);
        }
    }

    private Snapshots writableSnapshots() {
        Snapshots snapshots = requireOpen().snapshots;
        while (!store.directories.exists(id)) {
            try {
                store.context.latch().run("create a snapshot directory", () -> store.directories.create(id));
            } catch (StorageFullException e) {
                if (!freeSpace()) {
                    throw e;
                }
            }
        }
        store.groupsWithSnapshots.add(id);
        return snapshots;
    }

    @Override
    public Optional<SnapshotSource> openSnapshot(LogPosition last) {
        Objects.requireNonNull(last, "last");
        try {
            return requireOpen().snapshots.open(last);
        } catch (IOException e) {
            throw store.failure("open a snapshot of group " + id, e);
        }
    }

    @Override
    public void installSnapshot(SnapshotInfo snapshot) {
        Opened group = requireOpen();
        if (!group.snapshots.has(snapshot.last())) {
            throw new IllegalArgumentException("there is no " + snapshot + " to install");
        }
        if (group.index.has(snapshot.last())) {
            group.index.compact(snapshot.index());
        } else {
            store.writer.requireCatalogVersion(group.index.update(entry -> entry.restartedAfter(snapshot.last())));
        }
        recordSyncedSnapshot(snapshot.index());
    }

    @Override
    public void compact(long index) {
        Opened group = requireOpen();
        long covered = group.snapshots.coveredIndex();
        if (index > covered || index > group.index.lastIndex()) {
            throw new IllegalArgumentException("entries up to " + index + " are still needed: the log ends at "
                    + group.index.lastIndex() + ", and snapshots cover it up to " + covered);
        }
        group.index.compact(index);
        recordSyncedSnapshot(covered);
    }

    /**
     * Notes in the catalog that this snapshot's directory entry is durable, so that the next open need not sync the
     * directory. Does not commit the catalog.
     */
    private void recordSyncedSnapshot(long index) {
        if (index > store.catalog.entry(id).syncedSnapshot()) {
            store.catalog.update(id, entry -> entry.withSyncedSnapshot(index));
        }
    }

    @Override
    public Scrub scrub() {
        requireOpen();
        Optional<Scrub.Damage> corruption = corruption();
        return corruption.isEmpty() ? Scrub.NEVER : new Scrub(REPORT_PAUSE_NANOS, corruption);
    }

    Optional<Scrub.Damage> corruption() {
        Opened group = opened;
        if (group == null) {
            return Optional.empty();
        }
        Optional<WalRun> run = group.index.corrupt();
        if (run.isPresent()) {
            return Optional.of(new Scrub.Damage(
                    run.get().corruption(store.context.disk(), id).finding(),
                    run.get().last()));
        }
        CorruptSnapshot snapshot = corruptSnapshot;
        return snapshot != null && group.snapshots.generation() == snapshot.generation
                ? Optional.of(new Scrub.Damage(snapshot.finding, 0))
                : Optional.empty();
    }

    void onCorruptSnapshot(long generation, String finding) {
        corruptSnapshot = new CorruptSnapshot(generation, finding);
        store.possiblyCorruptGroups.add(id);
    }

    /** Clears an earlier finding, whose read error may have been transient. */
    void onIntactSnapshot() {
        corruptSnapshot = null;
    }

    long snapshotGeneration() {
        Opened group = opened;
        return group == null ? 0 : group.snapshots.generation();
    }

    @Override
    public void compactEarlyIf(BooleanSupplier harmless) {
        mayCompactEarly = harmless;
    }

    boolean mayCompactEarly() {
        return mayCompactEarly.getAsBoolean();
    }

    /** The size of the latest snapshot; 0 if there is none. */
    long snapshotBytes() {
        Opened group = opened;
        return group == null ? 0 : group.snapshots.publishedBytes().orElse(group.firstSnapshotBytes);
    }

    Optional<LogPosition> newestSnapshot() {
        return Optional.ofNullable(opened).flatMap(group -> group.snapshots.newest());
    }

    @Override
    public boolean freeSpace() {
        return store.writer.releaseForSnapshot();
    }

    @Override
    public void allowFileSets() {
        // Nothing to upgrade: every release that supports shared stores also supports file sets.
    }

    private Opened requireOpen() {
        store.context.latch().check();
        Opened group = opened;
        if (group == null) {
            throw new IllegalStateException(this + " was not opened");
        }
        if (closed.get()) {
            throw new StorageException(this + " is closed");
        }
        group.snapshots.requireUsable();
        return group;
    }

    @Override
    public void close() {
        Opened group = opened;
        if (group == null || closed.getAndSet(true)) {
            return;
        }
        try {
            recordSyncedSnapshot(group.snapshots.coveredIndex());
            group.snapshots.close();
        } catch (IOException e) {
            throw store.failure("close group " + id, e);
        } finally {
            store.groupsWithSnapshots.remove(id);
            store.openGroups.remove(id);
        }
    }

    @Override
    public String toString() {
        return "group " + id + " in " + store.context.disk();
    }
}
