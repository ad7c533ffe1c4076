package io.balsa.raft.storage.file.snapshot;

import io.balsa.raft.storage.FileManifest;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.io.BadBlocks;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** The snapshot file of a file set: a format 2 {@link SnapshotHeader}, then the manifest. */
final class ManifestFile {

    // More than any manifest needs, so that a corrupt file size cannot exhaust the memory.
    private static final int MAX_BYTES = 64 << 20;

    private ManifestFile() {}

    /** Replaces the contents of an unpublished snapshot file, and syncs them. */
    static void write(Disk disk, String name, SnapshotHeader header, FileManifest manifest) throws IOException {
        try (DiskFile file = disk.open(name)) {
            file.writeAll(header.asFileSet().encode(), 0);
            file.writeAll(manifest.encode(), header.bytes());
            file.force();
        }
    }

    /** The manifest; empty if there is none, it is corrupt, or it does not match the header. */
    static Optional<FileManifest> read(DiskFile file, SnapshotHeader header) throws IOException {
        if (!header.isFileSet()) {
            return Optional.empty();
        }
        int size = (int) Math.min(MAX_BYTES, file.size());
        ByteBuffer bytes = BadBlocks.read(file, ByteBuffer.allocate(size), header.bytes());
        try {
            // describe() computes the size and checksum that the manifest implies.
            return Optional.of(FileManifest.read(new ByteArrayInputStream(bytes.array(), 0, bytes.limit())))
                    .filter(manifest -> manifest.describe(header.info()).equals(header.info()));
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
