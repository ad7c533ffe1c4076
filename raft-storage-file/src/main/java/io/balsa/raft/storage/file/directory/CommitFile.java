package io.balsa.raft.storage.file.directory;

import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.io.BadBlocks;
import io.balsa.raft.storage.file.io.DiskFullException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain CommitRecord commit records} of a directory's groups, in {@linkplain CommitPage pages}. A changed page overwrites the
 * older of its two copies, so a torn write leaves the newer one, and a full disk does not matter. A page without an intact copy is empty.
 *
 * <p>Thread-safe, and independent of the log's locks and files. {@link #get} and {@link #put} never wait for the disk. The
 * single-threaded simulator may start a second sync during the first, so a version counts only once it is durable.
 */
public final class CommitFile implements Closeable {

    /** The group under which a single-group store keeps its record. */
    public static final int ONLY_GROUP = 0;

    private final Disk disk;
    private final HeaderChecksum checksum;
    private final List<CommitPage> pages = new ArrayList<>();
    private final Map<Integer, CommitPage> pageOfGroup = new HashMap<>();
    private final Object ioLock = new Object(); // guards the fields below; acquire it before this object's lock
    private @Nullable DiskFile file;
    private boolean isNameDurable;
    private volatile long reservedBytes;

    /** Reads the records of the store with this id. Writes nothing, and leaves no file open. */
    public CommitFile(Disk disk, long storeId) throws IOException {
        this.disk = disk;
        checksum = new HeaderChecksum(storeId);
        if (exists(disk)) {
            try (DiskFile stored = disk.open(FileNames.COMMITS)) {
                for (long at = 0; at < stored.size(); ) {
                    CommitPage page = addPage();
                    for (int copy = 0; copy < 2; copy++, at += CommitPage.BYTES) {
                        page.recover(BadBlocks.read(stored, ByteBuffer.allocate(CommitPage.BYTES), at), at, checksum);
                    }
                    page.groups().forEach(group -> pageOfGroup.put(group, page));
                }
            }
        }
    }

    private static boolean exists(Disk disk) throws IOException {
        return disk.list().contains(FileNames.COMMITS);
    }

    /** Deletes the file that an earlier store has left in the directory. */
    public static void deleteLeftover(Disk disk) throws IOException {
        if (exists(disk)) {
            disk.delete(FileNames.COMMITS);
        }
    }

    private CommitPage addPage() {
        CommitPage page = new CommitPage(pages.size());
        pages.add(page);
        return page;
    }

    /**
     * Prepares for writing, before any other use. It rewrites and syncs the copies that were read: after a crash of the process or a
     * failed sync they may be only in the page cache, and the next write replaces the other copy.
     */
    public void open(int groups) throws IOException {
        reserve(groups);
        try {
            write(pages.stream()
                    .filter(page -> page.durableVersion() > 0)
                    .map(page -> page.encode(page.durableVersion(), checksum))
                    .toList());
        } catch (DiskFullException _) {
            file().force(); // a full copy-on-write file system refuses even an overwrite
        }
    }

    /** Allocates the pages for this many groups. If the disk is full, a later call or write allocates them. */
    public void reserve(int groups) throws IOException {
        long bytes = (groups / CommitPage.MAX_RECORDS + 1L) * 2 * CommitPage.BYTES;
        if (bytes > reservedBytes) {
            synchronized (ioLock) {
                try {
                    file().preallocate(bytes);
                    reservedBytes = bytes;
                } catch (IOException e) {
                    if (!disk.isFull(e)) {
                        throw e;
                    }
                }
            }
        }
    }

    /** The group's latest record, durable or not, if it was written under this store id. */
    public synchronized CommitRecord get(int group, long storeId) {
        CommitPage page = pageOfGroup.get(group);
        return page == null ? CommitRecord.NONE : page.get(group, storeId);
    }

    /** Replaces a record in memory. A group keeps its slot for good, like its tombstone in the catalog. */
    public synchronized void put(int group, long storeId, CommitRecord record) {
        if (!record.equals(get(group, storeId))) {
            pageOfGroup.computeIfAbsent(group, _ -> pageWithFreeSlot()).put(group, storeId, record);
        }
    }

    private CommitPage pageWithFreeSlot() {
        return pages.stream()
                .filter(page -> page.count() < CommitPage.MAX_RECORDS)
                .findFirst()
                .orElseGet(this::addPage);
    }

    /** Makes a group's record durable, or throws {@link DiskFullException} and can be repeated. */
    public void sync(int group) throws IOException {
        syncPages(page -> page.equals(pageOfGroup.get(group)));
    }

    /** Makes all records durable. Does no I/O if none has changed. */
    public void syncUnlessFull() throws IOException {
        try {
            syncPages(_ -> true);
        } catch (DiskFullException _) {
            // The pages stay dirty for the next call.
        }
    }

    private void syncPages(Predicate<CommitPage> wanted) throws IOException {
        synchronized (ioLock) {
            for (List<CommitPage.Copy> next = nextCopies(wanted); !next.isEmpty(); next = nextCopies(wanted)) {
                write(next);
            }
        }
    }

    private synchronized List<CommitPage.Copy> nextCopies(Predicate<CommitPage> wanted) {
        return pages.stream()
                .filter(page -> page.isDirty() && wanted.test(page))
                .map(page -> page.encode(page.durableVersion() + 1, checksum))
                .toList();
    }

    private void write(List<CommitPage.Copy> copies) throws IOException {
        if (copies.isEmpty()) {
            return;
        }
        try {
            for (CommitPage.Copy copy : copies) {
                file().preallocate(copy.position()); // a hole would need disk space later
                file().writeAll(copy.bytes(), copy.position());
            }
        } catch (IOException e) {
            throw disk.isFull(e) ? new DiskFullException(e) : e;
        }
        file().force();
        if (!isNameDurable) {
            disk.syncDirectory();
            isNameDurable = true;
        }
        synchronized (this) {
            copies.forEach(copy -> copy.page().onSynced(copy.version()));
        }
    }

    private DiskFile file() throws IOException {
        if (file == null) {
            isNameDurable = exists(disk); // every opening of a store syncs its directory
            file = isNameDurable ? disk.open(FileNames.COMMITS) : disk.create(FileNames.COMMITS);
        }
        return file;
    }

    /** Closes the file. Writes nothing. */
    @Override
    public void close() throws IOException {
        synchronized (ioLock) {
            if (file != null) {
                file.close();
            }
        }
    }
}
