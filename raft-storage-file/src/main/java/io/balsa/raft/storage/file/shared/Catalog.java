package io.balsa.raft.storage.file.shared;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.storage.file.directory.Preallocation;
import io.balsa.raft.storage.file.io.DiskFullException;
import io.balsa.raft.storage.file.io.IoStep;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The groups' terms, votes, log bases and tombstones. They are kept outside the shared log, so that its corruption
 * cannot erase them. Thread-safe. Changes are buffered in memory, and a commit makes them durable together as a new
 * version. Only a commit waits for the disk.
 */
public final class Catalog implements Closeable {

    private final long storeId;
    private final long slackBytes;
    private final FailureLatch latch;
    private final CatalogFiles files; // also the lock for I/O; acquire it before this object's lock
    private final Map<Integer, CatalogEntry> entries;
    private final SortedSet<Integer> changed = new TreeSet<>();
    private final Set<Integer> newReplicas = new TreeSet<>(); // changed entries that must be written in full
    private final SortedSet<Integer> deleting = new ConcurrentSkipListSet<>();
    private long nextVersion;
    private long imageBytes; // an upper bound on the size of all entries
    private int reservedBytes; // for the group that is being added
    private long stableCapacity; // the files' capacity, readable without the I/O lock; 0 while they are being replaced
    private WalMark logStart;
    private volatile WalMark logSynced;
    private volatile long durableVersion;

    /** Creates the catalog from a recovered image. The caller must call {@link #rewrite} before the first commit. */
    Catalog(StoreContext context, CatalogImage image) {
        storeId = context.host().storeId();
        slackBytes = Preallocation.initialSegmentBytes(context.settings().segmentBytes()) / 4;
        latch = context.latch();
        files = new CatalogFiles(context.disk(), context.watch(), image.file());
        entries = new ConcurrentHashMap<>(image.entries());
        durableVersion = image.version();
        nextVersion = image.version() + 1;
        logStart = image.start();
        logSynced = image.synced();
        deleting.addAll(groups(entry -> entry.state() == CatalogEntry.State.DELETING));
    }

    public Optional<CatalogEntry> find(int group) {
        return Optional.ofNullable(entries.get(group));
    }

    public CatalogEntry entry(int group) {
        CatalogEntry entry = entries.get(group);
        return entry == null ? CatalogEntry.absent(group) : entry;
    }

    public SortedSet<Integer> groups(Predicate<CatalogEntry> filter) {
        return entries.values().stream()
                .filter(filter)
                .map(CatalogEntry::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    public SortedSet<Integer> unfinishedDeletions() {
        return deleting.stream().collect(Collectors.toCollection(TreeSet::new));
    }

    /** The number of groups, including deleted ones. */
    int size() {
        return entries.size();
    }

    long durableVersion() {
        return durableVersion;
    }

    /** Changes an entry in memory, and returns the version to commit. */
    synchronized long update(int group, UnaryOperator<CatalogEntry> change) {
        CatalogEntry before = entry(group);
        CatalogEntry after = change.apply(before);
        if (after.isLive() && !before.isLive()) {
            newReplicas.add(group);
            reservedBytes = 0;
            imageBytes += after.encode().length;
        }
        entries.put(group, after);
        changed.add(group);
        if (after.state() == CatalogEntry.State.DELETING) {
            deleting.add(group);
        } else {
            deleting.remove(group);
        }
        return nextVersion;
    }

    synchronized void startLogAt(WalMark mark) {
        logStart = mark;
    }

    void onLogSynced(WalMark mark) {
        logSynced = mark;
    }

    /** Grows the files before a group is added, so that its later changes need no more disk space. */
    void reserve(CatalogEntry entry) {
        int bytes = bytesToReserve(entry);
        write(() -> {
            setReservedBytes(0);
            growFor(entry.id(), bytes);
            setReservedBytes(bytes);
        });
    }

    /** Like {@link #reserve}, but returns false instead of growing the files. It never waits for a commit. */
    synchronized boolean tryReserve(CatalogEntry entry) {
        int bytes = bytesToReserve(entry);
        if (imageBytes + bytes > stableCapacity) {
            return false;
        }
        reservedBytes = bytes;
        return true;
    }

    private static int bytesToReserve(CatalogEntry entry) {
        return entry.encode().length + WalHeader.ALIGNMENT;
    }

    private synchronized void setReservedBytes(int bytes) {
        reservedBytes = bytes;
    }

    /** Durably replaces a group's initial membership. Changes nothing if a full disk has no space for a larger one. */
    void replaceInitialMembership(int group, Membership membership) {
        int growth = membership.encode().length
                - entry(group).identityFile().initialMembership().encode().length;
        write(() -> {
            if (growth > 0) {
                growFor(group, growth + WalHeader.ALIGNMENT);
            }
            planReplacement(group, membership, Math.max(0, growth));
        });
    }

    private synchronized void planReplacement(int group, Membership membership, int growth) {
        update(group, entry -> entry.withInitialMembership(membership));
        newReplicas.add(group);
        imageBytes += growth;
        planChanges();
    }

    private void growFor(int group, int bytes) throws IOException {
        if (!hasCapacityFor(bytes)) {
            planImage(bytes);
            files.runPlannedSteps();
        }
        if (!hasCapacityFor(bytes)) {
            throw new DiskFullException(new IOException("it cannot grow for group " + group));
        }
    }

    private synchronized boolean hasCapacityFor(int bytes) {
        return imageBytes + reservedBytes + bytes <= files.capacity();
    }

    /** Blocks until this version is durable in both copies. */
    void commit(long version) {
        if (version > durableVersion) {
            write(() -> {
                if (version > durableVersion) {
                    planChanges();
                }
            });
        }
    }

    /** Makes all changes durable, along with the log's start and its synced position. */
    void commitAll() {
        write(this::planChanges);
    }

    /** Like {@link #commitAll}, but writes both copies afresh instead of appending to them. */
    void rewrite() {
        write(() -> planImage(0));
    }

    /** Calls {@code plan}, which queues I/O steps without running them, and then runs the queued steps. */
    private void write(IoStep plan) {
        synchronized (files) {
            latch.run("write the catalog", () -> {
                files.runPlannedSteps();
                plan.run();
                files.runPlannedSteps();
            });
            latch.check();
        }
    }

    private synchronized void planChanges() {
        ByteBuffer batch = encode(
                changed.stream()
                        .map(id -> newReplicas.contains(id)
                                ? entry(id).encode()
                                : entry(id).encodeChange()),
                files.position());
        if (files.position() + (long) batch.limit() > files.capacity()) {
            planImage(0);
        } else {
            files.planAppend(batch);
            endVersion();
        }
    }

    private synchronized void planImage(int extraBytes) {
        ByteBuffer image = encode(new TreeMap<>(entries).values().stream().map(CatalogEntry::encode), 0);
        imageBytes = image.limit();
        files.planReplace(image, 2 * (imageBytes + reservedBytes + extraBytes) + slackBytes);
        stableCapacity = 0;
        files.plan(this::recordCapacity);
        endVersion();
    }

    private synchronized void recordCapacity() {
        stableCapacity = files.capacity();
    }

    private ByteBuffer encode(Stream<byte[]> encoded, int position) {
        return new CatalogImage.Batch(nextVersion, logStart, logSynced, encoded.toList()).encode(storeId, position);
    }

    private void endVersion() {
        long version = nextVersion++;
        changed.clear();
        newReplicas.clear();
        files.plan(() -> durableVersion = version);
    }

    @Override
    public void close() throws IOException {
        synchronized (files) {
            files.close();
        }
    }
}
