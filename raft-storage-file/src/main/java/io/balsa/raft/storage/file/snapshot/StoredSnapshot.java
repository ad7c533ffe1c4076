package io.balsa.raft.storage.file.snapshot;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.FileManifest;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.io.Closing;
import io.balsa.raft.storage.file.io.Corruption;
import io.balsa.raft.storage.file.io.IoErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** An open snapshot of either format. It returns only verified bytes. Not thread-safe. */
public abstract sealed class StoredSnapshot implements SnapshotSource permits SnapshotReader, FileSetReader {

    final Disk disk;
    private Consumer<CorruptionException> listener = _ -> {};

    StoredSnapshot(Disk disk) {
        this.disk = disk;
    }

    /**
     * Opens a snapshot and checks its header and, for a file set, the manifest and the length of each file.
     *
     * @throws CorruptionException if a check fails
     */
    public static StoredSnapshot open(Disk disk, String name, NodeIdentity identity) throws IOException {
        DiskFile file = disk.open(name);
        try {
            SnapshotHeader header = SnapshotHeader.read(file)
                    .orElseThrow(() -> Corruption.ofSnapshot(disk, name, 0, "the snapshot header is corrupt"));
            if (!header.identity().equals(identity)) {
                throw Corruption.ofSnapshot(
                        disk, name, 0, "the snapshot belongs to another store, " + header.identity());
            }
            if (!FileNames.snapshot(header.info().last()).equals(name)) {
                throw Corruption.ofSnapshot(disk, name, 0, "the snapshot header does not match the file name");
            }
            if (!header.isFileSet()) {
                return new SnapshotReader(disk, name, file, header);
            }
            FileManifest manifest = ManifestFile.read(file, header)
                    .orElseThrow(() ->
                            Corruption.ofSnapshot(disk, name, header.bytes(), "the snapshot's manifest is corrupt"));
            file.close();
            return FileSetReader.openFiles(disk, header.info(), manifest);
        } catch (IOException | RuntimeException | Error e) {
            Closing.after(e, file);
            throw e;
        }
    }

    /** Sets the listener for corruption that {@link #read} finds. */
    void onCorruption(Consumer<CorruptionException> next) {
        listener = next;
    }

    /** The verified bytes from a position within the stream to the end of its block; valid until the next call. */
    abstract ByteBuffer bytesAt(long position) throws IOException;

    abstract void closeFiles() throws IOException;

    /** Reads everything; throws {@link CorruptionException} at the first corrupt block. */
    void verify() throws IOException {
        verifyPrefix(Long.MAX_VALUE);
    }

    /** The length of the part that holds the library's own state, at most. */
    long libraryBytes() {
        return SnapshotRecovery.PREFIX_BYTES;
    }

    void verifyPrefix(long bytes) throws IOException {
        long position = 0;
        while (position < Math.min(bytes, info().sizeBytes())) {
            position += bytesAt(position).remaining();
        }
    }

    @Override
    public boolean checksumCovers(SnapshotSource reader) {
        return reader == this;
    }

    @Override
    public int read(long position, ByteBuffer into) {
        if (position < 0) {
            throw new IllegalArgumentException("negative snapshot position: " + position);
        }
        ByteBuffer out = into.slice();
        try {
            while (out.hasRemaining() && position + out.position() < info().sizeBytes()) {
                ByteBuffer bytes = bytesAt(position + out.position());
                out.put(bytes.slice(bytes.position(), Math.min(out.remaining(), bytes.remaining())));
            }
        } catch (CorruptionException e) {
            listener.accept(e);
            throw e;
        } catch (IOException e) {
            throw new StorageException("the " + info() + " in " + disk + " cannot be read: " + IoErrors.reasonOf(e), e);
        }
        into.position(into.position() + out.position());
        return out.position();
    }

    @Override
    public void close() {
        try {
            closeFiles();
        } catch (IOException e) {
            throw new StorageException(
                    "the " + info() + " in " + disk + " could not be closed: " + IoErrors.reasonOf(e), e);
        }
    }
}
