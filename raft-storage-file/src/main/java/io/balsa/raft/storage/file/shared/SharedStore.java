package io.balsa.raft.storage.file.shared;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HostStorage;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.directory.CommitFile;
import io.balsa.raft.storage.file.directory.IdentityFile;
import io.balsa.raft.storage.file.io.Closing;
import io.balsa.raft.storage.file.io.IoErrors;
import io.balsa.raft.storage.file.snapshot.SnapshotImport;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.slf4j.LoggerFactory;

/** An open shared store: its files and the groups in them. {@link HostStorage} specifies which threads use it. */
public final class SharedStore implements Closeable {

    private static final int MAX_GROUPS_TO_COMPACT = 256;

    /** Few enough for the host to compact them all at once, because each is listed only once. */
    private static final int MAX_COPIED_GROUPS = 32;

    /** About the copying that costs as much as the smallest snapshot. */
    private static final long MIN_COPIED_BYTES = 64 * 1024;

    public final StoreContext context;
    public final Catalog catalog;
    public final CommitFile commits;
    final WalSegments segments;
    final WalWriter writer;
    final GroupDirectories directories;
    public final WalCollector collector;
    public final SharedScrubber scrubber;
    public final Map<Integer, GroupIndex> indexes = new ConcurrentSkipListMap<>();
    final Map<Integer, GroupStorage> openGroups = new ConcurrentSkipListMap<>();
    // Periodic work visits only these groups, so that its cost does not grow with the number of idle ones.
    final Set<Integer> possiblyCorruptGroups = new ConcurrentSkipListSet<>();
    final Set<Integer> groupsWithSnapshots = new ConcurrentSkipListSet<>();
    final Set<Integer> movedGroups = new ConcurrentSkipListSet<>();
    private final Closeable lock;

    SharedStore(
            StoreContext context,
            Catalog catalog,
            CommitFile commits,
            WalSegments segments,
            WalWriter writer,
            GroupDirectories directories,
            Closeable lock) {
        this.context = context;
        this.catalog = catalog;
        this.commits = commits;
        this.segments = segments;
        this.writer = writer;
        this.directories = directories;
        this.lock = lock;
        collector = new WalCollector(this);
        scrubber = new SharedScrubber(this);
    }

    GroupIndex addIndex(int group, ReplayedLog log) {
        GroupIndex index = new GroupIndex(group, catalog, segments, possiblyCorruptGroups, log);
        indexes.put(group, index);
        return index;
    }

    /** Checks that a group can be created, and removes files that an interrupted deletion or import left. */
    void prepare(int group, IdentityFile owner) throws IOException {
        NodeIdentity host = context.host();
        IdentityFile.requireOwner(
                context.disk(),
                host,
                new NodeIdentity(host.cluster(), owner.identity().node(), 0));
        directories.delete(group);
        catalog.reserve(catalog.entry(group).created(owner));
    }

    /** Adds an empty group if that needs no I/O, and returns whether it did. The next commit of the catalog makes the group durable. */
    boolean stage(int group, IdentityFile owner) {
        boolean prepared = !indexes.containsKey(group)
                && !directories.exists(group)
                && !context.latch().hasFailed()
                && owner.identity().node().equals(context.host().node())
                && catalog.tryReserve(catalog.entry(group).created(owner));
        if (prepared) {
            create(group, owner, LogPosition.ZERO);
        }
        return prepared;
    }

    /** Adds a prepared group whose log begins after {@code base}. It is durable once the index's catalog version is committed. */
    GroupIndex create(int group, IdentityFile owner, LogPosition base) {
        GroupIndex index = addIndex(group, new ReplayedLog(LogPosition.ZERO, List.of()));
        index.update(entry -> entry.created(owner).withBase(base).withTermAtLeast(base.term()));
        return index;
    }

    /** Durably adds a group that begins with this snapshot. */
    public void seed(int group, long storeId, SnapshotInfo snapshot, InputStream contents) throws IOException {
        NodeIdentity host = context.host();
        NodeIdentity replica = new NodeIdentity(NodeIdentity.groupName(host.cluster(), group), host.node(), storeId);
        IdentityFile owner = new IdentityFile(replica, snapshot.membership());
        prepare(group, owner);
        directories.create(group);
        new SnapshotImport(directories.of(group), replica, snapshot).publish(contents);
        catalog.commit(create(group, owner, snapshot.last()).catalogVersion());
    }

    public void delete(int group) {
        GroupIndex index = indexes.get(group);
        if (index == null || openGroups.containsKey(group)) {
            throw new IllegalStateException(
                    "group " + group + " cannot be deleted: it is " + (index == null ? "not stored" : "open"));
        }
        long storeId = storeIdOf(group);
        catalog.commit(index.update(entry -> entry.tombstone(CatalogEntry.State.DELETING)));
        commits.put(group, storeId, CommitRecord.NONE);
        indexes.remove(group);
        deleteFiles(group);
    }

    long storeIdOf(int group) {
        return catalog.entry(group).identityFile().identity().storeId();
    }

    public void finishDeletion(int group) {
        if (catalog.entry(group).state() == CatalogEntry.State.DELETING && deleteFiles(group)) {
            catalog.commit(catalog.update(group, entry -> entry.tombstone(CatalogEntry.State.DELETED)));
        }
    }

    /** If this returns false, the deletion stays unfinished, and the host resumes it when it starts. */
    private boolean deleteFiles(int group) {
        try {
            return directories.tryDelete(group);
        } catch (IOException e) {
            throw failure("delete the snapshots of group " + group, e);
        }
    }

    Optional<EntryRun> read(WalRun run) {
        try {
            return segments.read(run);
        } catch (IOException e) {
            throw failure("read the log", e);
        }
    }

    /** The exception for a failure that leaves the store usable. */
    public StorageException failure(String action, IOException cause) {
        return new StorageException(
                "cannot " + action + " in " + context.disk() + ": " + IoErrors.reasonOf(cause), cause);
    }

    /** Logs corruption here rather than through a group, because the corrupt data may belong to no open group. */
    void report(String finding) {
        LoggerFactory.getLogger("io.balsa.raft")
                .warn(
                        "node={} cluster={} is repairing corruption in {}: {}; check the disk",
                        context.host().node().value(),
                        context.host().cluster(),
                        context.disk(),
                        finding);
    }

    public SortedSet<Integer> corruptGroups() {
        SortedSet<Integer> groups = new TreeSet<>();
        for (int id : List.copyOf(possiblyCorruptGroups)) {
            possiblyCorruptGroups.remove(id); // before the check, so that a concurrent finding is kept
            GroupStorage storage = openGroups.get(id);
            if (storage != null && storage.corruption().isPresent()) {
                groups.add(id);
            }
        }
        possiblyCorruptGroups.addAll(groups);
        return groups;
    }

    /**
     * The open groups with the most live bytes, if the live bytes of all open groups together exceed the limit. Closed
     * groups cannot compact, so they do not count.
     */
    public List<Integer> groupsToCompact(long maxLiveBytes) {
        long limit = writer.isShortOfSpace()
                ? Math.min(maxLiveBytes, context.settings().segmentBytes() / 2)
                : maxLiveBytes;
        if (segments.totalLiveBytes() <= limit) {
            return List.of();
        }
        List<Map.Entry<Integer, Long>> sizes = indexes.values().stream()
                .filter(index -> openGroups.containsKey(index.id()))
                .map(index -> Map.entry(index.id(), index.liveBytes()))
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .toList();
        long live = sizes.stream().mapToLong(Map.Entry::getValue).sum();
        // List every group of at least half the mean size, so that a few that cannot compact do not block the rest.
        return sizes.stream()
                .filter(size -> live > limit && 2 * size.getValue() >= live / sizes.size())
                .limit(MAX_GROUPS_TO_COMPACT)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Makes {@link #groupsToCompact} answer for a while as on a full disk. */
    public void onSpaceNeeded() {
        writer.onSpaceNeeded();
    }

    /**
     * Some of the open groups whose entries the collector keeps copying, at a higher cost than that of a snapshot. A group whose compaction
     * fails is listed again only after as much copying.
     */
    public List<Integer> takeCopiedGroups() {
        List<Integer> copied = new ArrayList<>();
        for (Iterator<Integer> ids = movedGroups.iterator(); ids.hasNext() && copied.size() < MAX_COPIED_GROUPS; ) {
            int id = ids.next();
            ids.remove();
            GroupStorage storage = openGroups.get(id);
            GroupIndex index = indexes.get(id);
            if (storage != null
                    && index != null
                    && storage.mayCompactEarly()
                    && index.takeMovedBytesAbove(Math.max(MIN_COPIED_BYTES, storage.snapshotBytes()))) {
                copied.add(id);
            }
        }
        return copied;
    }

    /** Closes the store. Recording the end of the log in the catalog makes all later corruption detectable. */
    @Override
    public void close() throws IOException {
        try (lock;
                catalog;
                commits;
                segments;
                writer;
                scrubber) {
            Closing.all(openGroups.values().stream()
                    .<Closeable>map(storage -> storage::close)
                    .toList());
            if (!context.latch().hasFailed()) {
                writer.finish();
                indexes.values().forEach(GroupIndex::recordBase);
                catalog.commitAll();
                commits.syncUnlessFull();
            }
        } finally {
            context.latch().fail(new StorageException("it is closed"));
        }
    }
}
