package io.balsa.raft.storage.file;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.HostStorage;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.directory.IdentityFile;
import io.balsa.raft.storage.file.directory.Settings;
import io.balsa.raft.storage.file.io.FileNameInErrorsDisk;
import io.balsa.raft.storage.file.io.IoErrors;
import io.balsa.raft.storage.file.shared.CatalogEntry;
import io.balsa.raft.storage.file.shared.GroupStorage;
import io.balsa.raft.storage.file.shared.SharedOpening;
import io.balsa.raft.storage.file.shared.SharedStore;
import io.balsa.raft.storage.file.shared.StoreContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A {@link HostStorage} in a directory: one write-ahead log for all groups, a mirrored catalog of their terms and
 * votes, and a subdirectory for each group that has snapshots. It survives any process or machine crash if the disk
 * honours fsync.
 *
 * <p>Corruption and full disks are handled as {@link FileStorage} describes. Only the groups whose entries are corrupt
 * need repair. If those groups cannot be identified, every group needs repair. A failed write or sync of the log, the
 * catalog or the commit records fails every group.
 *
 * <p><b>Threads.</b> See {@link HostStorage}. Look-ups never wait for the disk.
 */
public final class SharedFileStorage implements HostStorage {

    private static final int DEFAULT_LIVE_SEGMENTS = 4;

    private final Disk disk;
    private final Settings settings;
    private final long maxLiveBytes;
    private final boolean hasExplicitLimit;
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile @Nullable SharedStore store;

    private SharedFileStorage(Builder builder) {
        disk = builder.disk;
        settings = builder.common.settings();
        maxLiveBytes = builder.maxLiveBytes.orElse((long) DEFAULT_LIVE_SEGMENTS * settings.segmentBytes());
        hasExplicitLimit = builder.maxLiveBytes.isPresent();
    }

    /** A storage in this directory, which is created if missing. Does no I/O until {@link #open(NodeIdentity)}. */
    public static SharedFileStorage open(Path directory) {
        return on(new NioDisk(directory));
    }

    /** A storage on this disk. Does no I/O until {@link #open(NodeIdentity)}. */
    public static SharedFileStorage on(Disk disk) {
        return builder(disk).build();
    }

    /** A builder for a storage on this disk with custom settings. */
    public static Builder builder(Disk disk) {
        return new Builder(disk);
    }

    @Override
    public NodeIdentity open(NodeIdentity host) {
        Objects.requireNonNull(host, "host");
        if (store != null) {
            throw new IllegalStateException("a SharedFileStorage can be opened only once; create a new one");
        }
        try {
            store = SharedOpening.open(new FileNameInErrorsDisk(disk), settings, host);
        } catch (IOException e) {
            throw new StorageException("the store in " + disk + " cannot be opened: " + IoErrors.reasonOf(e), e);
        }
        return opened().context.host();
    }

    @Override
    public SortedSet<Integer> groups() {
        return opened().catalog.groups(CatalogEntry::isLive);
    }

    @Override
    public Optional<Membership> initialMembership(int group) {
        return opened().catalog.entry(group).replica().map(IdentityFile::initialMembership);
    }

    @Override
    public Storage group(int group) {
        return new GroupStorage(usable(), requireGroupId(group));
    }

    static int requireGroupId(int group) {
        if (group < 0) {
            throw new IllegalArgumentException("the group id is " + group + ", but must not be negative");
        }
        return group;
    }

    @Override
    public boolean isDeleted(int group) {
        return opened().catalog.find(group).filter(entry -> !entry.isLive()).isPresent();
    }

    @Override
    public void delete(int group) {
        usable().delete(group);
    }

    @Override
    public SortedSet<Integer> unfinishedDeletions() {
        return opened().catalog.unfinishedDeletions();
    }

    @Override
    public void finishDeletion(int group) {
        usable().finishDeletion(group);
    }

    @Override
    public boolean collect() {
        return usable().collector.step();
    }

    @Override
    public List<Integer> groupsToCompact() {
        List<Integer> largest = opened().groupsToCompact(maxLiveBytes);
        return largest.isEmpty() && !hasExplicitLimit ? opened().takeCopiedGroups() : largest;
    }

    @Override
    public void onSpaceNeeded() {
        SharedStore opened = store;
        if (opened != null) {
            opened.onSpaceNeeded();
        }
    }

    @Override
    public long scrub() {
        try {
            return usable().scrubber.step();
        } catch (IOException e) {
            throw opened().failure("verify the store", e);
        }
    }

    @Override
    public SortedSet<Integer> corruptGroups() {
        return opened().corruptGroups();
    }

    @Override
    public void checkIntact() {
        StoreContext context = opened().context;
        // The error message is "cannot <action> in <directory>: <reason>".
        context.latch()
                .run("find the open store, which was deleted, replaced or made unreadable,", context.watch()::check);
    }

    @Override
    public void syncCommitRecords() {
        SharedStore open = opened();
        open.context.latch().run("write the commit records", open.commits::syncUnlessFull);
    }

    /**
     * Closes all groups and releases the store. Unless the store has failed, this first syncs everything. Idempotent.
     *
     * @throws StorageException if that sync fails; the store is released anyway
     */
    @Override
    public void close() {
        SharedStore open = store;
        if (open != null && !closed.getAndSet(true)) {
            try {
                open.close();
            } catch (IOException e) {
                throw open.failure("close the store", e);
            }
        }
    }

    SharedStore usable() {
        SharedStore open = opened();
        open.context.latch().check();
        return open;
    }

    private SharedStore opened() {
        SharedStore open = store;
        if (open == null) {
            throw new IllegalStateException("the store in " + disk + " was not opened");
        }
        return open;
    }

    /** Builds a {@link SharedFileStorage}. Not thread-safe. */
    public static final class Builder {

        private final Disk disk;
        private final FileStorage.Builder common;
        private OptionalLong maxLiveBytes = OptionalLong.empty();

        private Builder(Disk disk) {
            this.disk = disk;
            common = FileStorage.builder(disk);
        }

        /**
         * Sets the size of a log segment, the unit of garbage collection.
         *
         * @param bytes 4 KiB to 1 GiB; default 64 MiB
         */
        public Builder segmentBytes(int bytes) {
            common.segmentBytes(bytes);
            return this;
        }

        /**
         * Sets how much log all groups together may retain before the host snapshots and compacts the groups that
         * retain the most. The log's files take about twice the retained bytes, plus four segments.
         *
         * <p>Unless this is set, the host also compacts an idle group whose entries the collector keeps copying.
         *
         * @param bytes positive; default four segments
         */
        public Builder maxLiveBytes(long bytes) {
            if (bytes < 1) {
                throw new IllegalArgumentException("maxLiveBytes is " + bytes + ", but must be positive");
            }
            maxLiveBytes = OptionalLong.of(bytes);
            return this;
        }

        /** Like {@link FileStorage.Builder#snapshotsToKeep}, for each group. */
        public Builder snapshotsToKeep(int count) {
            common.snapshotsToKeep(count);
            return this;
        }

        /**
         * Like {@link FileStorage.Builder#repairFromPeers}. If a corrupt log cannot be repaired, the whole store
         * refuses to open. If a corrupt snapshot cannot be repaired, only its group refuses to open.
         */
        public Builder repairFromPeers(boolean repair) {
            common.repairFromPeers(repair);
            return this;
        }

        /** Like {@link FileStorage.Builder#scrubBytesPerSecond}, for all groups together. */
        public Builder scrubBytesPerSecond(long bytes) {
            common.scrubBytesPerSecond(bytes);
            return this;
        }

        /** A storage with these settings. */
        public SharedFileStorage build() {
            return new SharedFileStorage(this);
        }
    }
}
