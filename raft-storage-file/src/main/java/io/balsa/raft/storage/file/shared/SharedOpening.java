package io.balsa.raft.storage.file.shared;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.directory.CommitFile;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.directory.FileStamp;
import io.balsa.raft.storage.file.directory.FileWatch;
import io.balsa.raft.storage.file.directory.IdentityFile;
import io.balsa.raft.storage.file.directory.NewFile;
import io.balsa.raft.storage.file.directory.Settings;
import io.balsa.raft.storage.file.directory.SharedNames;
import io.balsa.raft.storage.file.directory.StoreDirectory;
import io.balsa.raft.storage.file.io.BadBlocks;
import io.balsa.raft.storage.file.io.Closing;
import io.balsa.raft.storage.file.io.Corruption;
import io.balsa.raft.storage.file.io.Obsolete;
import io.balsa.raft.storage.file.snapshot.SnapshotRecovery;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Creates or recovers a shared store. It reads everything and decides on repairs before it changes anything. */
public final class SharedOpening {

    private static final int COPY_BYTES = 64 * 1024;

    private final StoreContext context;
    private final Disk disk;
    private final List<String> files;
    private final CatalogImage image;
    private final WalReplay replay;
    private final Catalog catalog;
    private final CommitFile commits;
    private final WalSegments segments;
    private final GroupDirectories directories;
    private final List<CorruptionException> lostCommits = new ArrayList<>();

    private SharedOpening(StoreContext context) throws IOException {
        this.context = context;
        disk = context.disk();
        files = disk.list();
        image = CatalogImage.read(disk, context.host(), files);
        replay = WalReplay.of(disk, context.host().storeId(), image, files);
        if (replay.needsNewerCatalog()) {
            throw CatalogImage.lost(disk);
        }
        catalog = new Catalog(context, image);
        commits = new CommitFile(disk, context.host().storeId());
        segments = new WalSegments(disk, context.host().storeId());
        directories = new GroupDirectories(disk, files, context.latch());
    }

    public static SharedStore open(Disk disk, Settings settings, NodeIdentity requested) throws IOException {
        return open(disk, settings, requested, FileNames.IDENTITY);
    }

    /**
     * Like {@link #open}, but if this call creates the store, it names the identity file {@link FileNames#RESTORING}.
     */
    public static SharedStore openToRestore(Disk disk, Settings settings, NodeIdentity requested) throws IOException {
        return open(disk, settings, requested, FileNames.RESTORING);
    }

    private static SharedStore open(Disk disk, Settings settings, NodeIdentity requested, String newIdentityFile)
            throws IOException {
        Deque<Closeable> open = new ArrayDeque<>();
        try {
            disk.createDirectory();
            open.push(StoreDirectory.lock(disk));
            List<String> files = disk.list();
            String identityFile = files.contains(FileNames.IDENTITY) ? FileNames.IDENTITY : newIdentityFile;
            if (!files.contains(identityFile)) {
                create(
                        new StoreContext(disk, requested, settings, new FailureLatch(disk), new FileWatch(disk)),
                        identityFile);
            }
            NodeIdentity host = readIdentity(disk, identityFile);
            IdentityFile.requireOwner(disk, host, requested);
            StoreContext context = new StoreContext(disk, host, settings, new FailureLatch(disk), new FileWatch(disk));
            context.watch().watch(FileNames.LOCK);
            context.watch().expectIdentityIn(identityFile);
            SharedOpening opening = new SharedOpening(context);
            open.push(opening.catalog);
            open.push(opening.commits);
            open.push(opening.segments);
            return opening.recover(open.getLast());
        } catch (IOException | RuntimeException | Error e) {
            Closing.after(e, () -> Closing.all(open));
            throw e;
        }
    }

    /**
     * Creates the store. The identity file is written first, under its temporary name. That name marks the other files
     * as leftovers if a crash interrupts the creation.
     */
    private static void create(StoreContext context, String identityFile) throws IOException {
        Disk disk = context.disk();
        List<String> files = disk.list();
        List<String> leftovers = files.contains(FileNames.IDENTITY + FileNames.TEMPORARY)
                ? files.stream().filter(SharedNames::isStored).toList()
                : List.of();
        StoreDirectory.requireIdentity(
                disk, files.stream().filter(name -> !leftovers.contains(name)).toList());
        for (String name : leftovers) {
            disk.delete(name);
        }
        CommitFile.deleteLeftover(disk);
        disk.syncDirectory();
        StoreDirectory.deleteTemporaryFiles(disk);
        ByteBuffer identity =
                FileStamp.begin(FileStamp.IDENTITY_MAGIC, FileStamp.BYTES, context.host(), FileStamp.SHARED_FORMAT);
        NewFile.prepare(disk, FileNames.IDENTITY, FileStamp.seal(identity), 0).close();
        disk.syncDirectory();
        WalSpace.createSegment(disk, 0, context.settings().segmentBytes());
        try (Catalog catalog = new Catalog(context, CatalogImage.empty())) {
            catalog.rewrite();
        }
        disk.rename(FileNames.IDENTITY + FileNames.TEMPORARY, identityFile);
    }

    public static NodeIdentity readIdentity(Disk disk) throws IOException {
        return readIdentity(disk, FileNames.IDENTITY);
    }

    private static NodeIdentity readIdentity(Disk disk, String name) throws IOException {
        try (DiskFile file = disk.open(name)) {
            ByteBuffer block = file.readAll(ByteBuffer.allocate(FileStamp.BYTES + 1), 0);
            if (FileStamp.isIntact(block, FileStamp.IDENTITY_MAGIC)
                    && FileStamp.formatOf(block) == FileStamp.SHARED_FORMAT) {
                return FileStamp.identityOf(block);
            }
        } catch (IllegalArgumentException e) {
            throw Corruption.undecodable(disk, name, 0, e);
        }
        throw new StorageException("the store in " + disk + " holds the single group of "
                + IdentityFile.read(disk).identity()
                + "; open it with FileStorage, or export a snapshot and import that into a host's directory");
    }

    private SharedStore recover(Closeable lock) throws IOException {
        Map<Integer, ReplayedLog> logs = new TreeMap<>();
        for (int group : catalog.groups(CatalogEntry::isLive)) {
            logs.put(group, recoverLog(catalog.entry(group)));
        }
        boolean discardsLog = replay.unattributedCorruption().isPresent();
        disk.syncDirectory();
        for (String name : files) {
            if (SharedNames.isTemporary(name)) {
                Obsolete.delete(disk, name);
            }
        }
        rewrite(image.file(), 0, Long.MAX_VALUE);
        WalMark end = discardsLog ? startNewLog() : repairTail();
        catalog.onLogSynced(end);
        catalog.rewrite();
        removeSegmentsBefore(discardsLog ? end.segment() : image.start().segment());
        commits.open(catalog.size());
        WalWriter writer =
                new WalWriter(context, catalog, segments, end, discardsLog ? List.of() : replay.unsummarized());
        SharedStore store = new SharedStore(context, catalog, commits, segments, writer, directories, lock);
        logs.forEach(store::addIndex);
        replay.corruption().keySet().forEach(store.collector::onCorruptSegment);
        Stream.concat(replay.corruption().values().stream(), replay.unattributedCorruption().stream())
                .forEach(corruption -> store.report(corruption.finding()));
        lostCommits.forEach(corruption -> store.report(corruption.finding()));
        return store;
    }

    /**
     * Returns the usable part of a group's log. If entries were lost, also records the log's former end in the catalog.
     */
    private ReplayedLog recoverLog(CatalogEntry group) throws IOException {
        ReplayedLog replayed = replay.logOf(group);
        long storeId = group.identityFile().identity().storeId();
        LogPosition committed = commits.get(group.id(), storeId).committed();
        if (replay.unattributedCorruption().isEmpty()
                && replayed.firstCorruptOrMissing().isEmpty()
                && replayed.last().isAtLeastAsUpToDateAs(committed)) {
            return replayed;
        }
        SnapshotRecovery snapshots = directories.findSnapshots(group, 0);
        Optional<SnapshotInfo> snapshot = snapshots.newest();
        // A repair starts only if there are other voters, but the entry that names them may be among those lost.
        boolean repairing = Stream.concat(Stream.of(replayed.last()), snapshot.map(SnapshotInfo::last).stream())
                .noneMatch(last -> last.isAtLeastAsUpToDateAs(group.promised()));
        boolean repairable = context.settings().repairFromPeers()
                && (repairing || !replayed.isSoleVoter(segments, group.identityFile(), snapshots.newestHeader()));
        if (replay.unattributedCorruption().isPresent()) {
            long term =
                    Math.max(group.hardState().currentTerm(), replayed.last().term());
            if (term > 0 && !repairable) {
                throw replay.unattributedCorruption().get();
            }
            LogPosition promised = term == 0 ? LogPosition.ZERO : new LogPosition(Long.MAX_VALUE, term);
            catalog.update(
                    group.id(), entry -> entry.withPromisedAtLeast(promised).restartedAfter(LogPosition.ZERO));
            return new ReplayedLog(LogPosition.ZERO, List.of());
        }
        ReplayedLog log = replayed.compactedBy(snapshot);
        if (snapshot.isPresent()) {
            directories.of(group.id()).syncDirectory(); // the new base relies on the snapshot
        }
        if (log.firstCorruptOrMissing().isPresent() && !group.promised().isAtLeastAsUpToDateAs(log.last())) {
            if (!repairable) {
                throw log.firstCorruptOrMissing().get().corruption(disk, group.id());
            }
            catalog.update(group.id(), entry -> entry.withPromisedAtLeast(log.last()));
        }
        Optional<CorruptionException> lostCommit = replay.lostCommit(group, log.last(), committed, snapshot);
        if (lostCommit.isPresent()) {
            long term = group.hardState().currentTerm();
            if (!repairable || committed.term() > term) {
                throw lostCommit.get();
            }
            lostCommits.add(lostCommit.get());
            // The lost write may have gone beyond the commit, so the former end is unknown.
            catalog.update(group.id(), entry -> entry.withPromisedAtLeast(new LogPosition(Long.MAX_VALUE, term)));
        }
        catalog.update(group.id(), entry -> entry.withBase(log.base()));
        return log.intactPrefix();
    }

    /**
     * Starts an empty log. It skips a segment number, so that a crash cannot leave an empty segment in place of a
     * missing one.
     */
    private WalMark startNewLog() throws IOException {
        int number = SharedNames.segments(files).stream().reduce(replay.end().segment(), Math::max) + 2;
        WalSpace.createSegment(disk, number, context.settings().segmentBytes());
        catalog.startLogAt(WalMark.startOf(number));
        return WalMark.startOf(number);
    }

    private WalMark repairTail() throws IOException {
        WalMark end = replay.end();
        for (int number = WalMark.segmentOf(replay.synced()); number <= end.segment(); number++) {
            rewrite(
                    SharedNames.segment(number),
                    Math.max(0, replay.synced() - WalMark.offsetOf(number)),
                    end.offset() - WalMark.offsetOf(number));
        }
        try (DiskFile file = disk.open(SharedNames.segment(end.segment()))) {
            for (long offset : replay.tornHeaders()) {
                if (WalMark.segmentOf(offset) == end.segment()) {
                    file.writeAll(ByteBuffer.allocate(WalHeader.BYTES), WalMark.positionOf(offset));
                }
            }
            if (replay.hasBadBlockAfterEnd()) { // writing to part of a bad block would fail
                long size = file.size();
                file.truncate(end.position() + WalHeader.BYTES);
                file.preallocate(size);
            }
            file.force();
        }
        for (int unused : SharedNames.segments(files).tailSet(end.segment(), false)) {
            disk.delete(SharedNames.segment(unused));
        }
        replay.sealed().forEach(segments::seal);
        return end;
    }

    /**
     * Rewrites and syncs a range of a file. After a failed sync, the page cache may hold data that is marked clean but
     * never reached the disk, so another sync alone would not write it.
     */
    private void rewrite(String name, long from, long to) throws IOException {
        try (DiskFile file = disk.open(name)) {
            long end = Math.min(to, file.size());
            BadBlocks bad = new BadBlocks();
            for (long at = from; at < end; at += COPY_BYTES) {
                int length = (int) Math.min(COPY_BYTES, end - at);
                bad.writeReadable(file, bad.readAll(file, ByteBuffer.allocate(length), at), at);
            }
            file.force();
        }
    }

    /**
     * Deletes the segments before the log's start. If a group is under repair and the former end of its log is unknown,
     * they are set aside under another name instead.
     */
    private void removeSegmentsBefore(int first) throws IOException {
        boolean repairing = !catalog.groups(group -> group.promised().index() == Long.MAX_VALUE
                        && !replay.logOf(group).last().isAtLeastAsUpToDateAs(group.promised()))
                .isEmpty();
        for (int number : SharedNames.segments(files).headSet(first)) {
            String name = SharedNames.segment(number);
            if (repairing) {
                disk.rename(name, name + FileNames.SET_ASIDE);
            } else {
                Obsolete.delete(disk, name);
            }
        }
        for (String name : files) {
            if (!repairing && FileNames.isSetAside(name)) {
                Obsolete.delete(disk, name);
            }
        }
    }
}
