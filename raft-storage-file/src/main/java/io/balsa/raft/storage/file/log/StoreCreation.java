package io.balsa.raft.storage.file.log;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.directory.CommitFile;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.directory.IdentityFile;
import io.balsa.raft.storage.file.directory.NewFile;
import io.balsa.raft.storage.file.directory.Preallocation;
import io.balsa.raft.storage.file.directory.StoreDirectory;
import io.balsa.raft.storage.file.snapshot.SnapshotImport;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Creates a single-group store atomically. All files are first written and synced under temporary names. Renaming the
 * identity file then commits the creation, and the other files are renamed after it. A crash before that rename leaves
 * no store; after a later crash, the next startup {@linkplain #finish finishes} the creation.
 */
public final class StoreCreation {

    private static final String FIRST_SEGMENT = FileNames.segment(0);

    private final Disk disk;

    public StoreCreation(Disk disk) {
        this.disk = disk;
    }

    /** Creates a store from an exported snapshot. The log begins after the snapshot. */
    public void seed(NodeIdentity identity, SnapshotInfo snapshot, InputStream contents, long segmentBytes)
            throws IOException {
        disk.createDirectory();
        Closeable lock = StoreDirectory.lock(disk);
        try {
            requireNoStore();
            StoreDirectory.deleteTemporaryFiles(disk);
            SnapshotImport imported = new SnapshotImport(disk, identity, snapshot);
            imported.prepare(contents);
            IdentityFile owner = new IdentityFile(identity, snapshot.membership());
            create(imported.isFileSet() ? owner.withFileSets() : owner, snapshot.last(), segmentBytes);
        } finally {
            lock.close();
        }
    }

    private void requireNoStore() throws IOException {
        StoreDirectory.requireNotRestoring(disk, disk.list());
        List<String> stored =
                disk.list().stream().filter(FileNames::isStored).sorted().toList();
        if (!stored.isEmpty()) {
            throw new StorageException("a store already exists in " + disk + " (" + stored
                    + "); restore the snapshot into an empty directory");
        }
    }

    /**
     * Creates a store whose log begins after {@code base} and whose current term is that of {@code base}. A snapshot
     * that covers {@code base} must already be prepared.
     */
    void create(IdentityFile identity, LogPosition base, long segmentBytes) throws IOException {
        CommitFile.deleteLeftover(disk);
        HardStateFile.prepare(disk, identity.identity(), new HardState(base.term(), Optional.empty()));
        SegmentHeader header = new SegmentHeader(identity.identity(), 0, base, 0);
        NewFile.prepare(disk, FIRST_SEGMENT, header.encode(), Preallocation.initialSegmentBytes(segmentBytes))
                .close();
        NewFile.prepare(disk, FileNames.IDENTITY, identity.encode(), 0).close();
        disk.syncDirectory();
        NewFile.publish(disk, FileNames.IDENTITY);
        finish(disk.list());
    }

    /**
     * Renames the files that still have temporary names. The rename of the identity file is made durable first, because
     * store files without an identity file count as corruption.
     */
    void finish(List<String> files) throws IOException {
        List<String> unpublished = unpublished(files);
        if (!unpublished.isEmpty()) {
            disk.syncDirectory();
        }
        for (String name : unpublished) {
            NewFile.publish(disk, name);
        }
        disk.syncDirectory();
    }

    /** The final names of the files that an interrupted creation left under temporary names. */
    public static List<String> unpublished(List<String> files) {
        Stream<String> snapshot = files.stream()
                .filter(name -> name.endsWith(FileNames.TEMPORARY))
                .map(name -> FileNames.stripSuffix(FileNames.TEMPORARY, name))
                .filter(FileNames::isSnapshot);
        return Stream.concat(snapshot, Stream.of(FileNames.HARD_STATE, FIRST_SEGMENT))
                .filter(name -> !files.contains(name) && files.contains(name + FileNames.TEMPORARY))
                .toList();
    }
}
