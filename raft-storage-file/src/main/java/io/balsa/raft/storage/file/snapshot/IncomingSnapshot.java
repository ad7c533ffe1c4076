package io.balsa.raft.storage.file.snapshot;

import io.balsa.raft.storage.DamagedSnapshotException;
import io.balsa.raft.storage.FileManifest;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A snapshot that arrives as a stream, from a leader or an export. Its first bytes decide whether it is stored as one
 * file or as a file set; a manifest is held in memory until it is complete.
 */
final class IncomingSnapshot implements DraftWriter {

    private final Disk disk;
    private final FilePool pool;
    private final String name;
    private final SnapshotHeader header;
    private DraftWriter writer;
    private ByteBuffer head; // the stream's first bytes; empty once the kind of snapshot is decided

    /** Wraps {@code writer}, which writes to the file called {@code name} and may already hold part of the stream. */
    IncomingSnapshot(Disk disk, FilePool pool, String name, SnapshotHeader header, SnapshotWriter writer) {
        this.disk = disk;
        this.pool = pool;
        this.name = name;
        this.header = header;
        this.writer = writer;
        boolean undecided = writer.position() == 0 && header.info().sizeBytes() >= FileManifest.PREFIX_BYTES;
        head = ByteBuffer.allocate(undecided ? FileManifest.PREFIX_BYTES : 0);
    }

    /** Resumes the transfer in this file; empty if the file is corrupt or belongs to another snapshot. */
    static Optional<DraftWriter> resume(Disk disk, FilePool pool, String name, SnapshotHeader header)
            throws IOException {
        Optional<SnapshotWriter> stream = SnapshotWriter.resume(disk, name, header);
        if (stream.isPresent()) {
            return Optional.of(new IncomingSnapshot(disk, pool, name, header, stream.get()));
        }
        Optional<FileManifest> manifest;
        try (DiskFile file = disk.open(name)) {
            manifest = ManifestFile.read(file, header.asFileSet());
        }
        return manifest.isEmpty()
                ? Optional.empty()
                : Optional.of(receiveFiles(disk, pool, name, header, manifest.get()));
    }

    private static DraftWriter receiveFiles(
            Disk disk, FilePool pool, String name, SnapshotHeader header, FileManifest manifest) throws IOException {
        pool.prepare();
        ManifestFile.write(disk, name, header, manifest);
        pool.sync();
        pool.collect(disk.list(), 0); // the manifest shows which files of an abandoned transfer are still needed
        return new FileSetReceiver(disk, pool, header.info(), manifest);
    }

    @Override
    public long position() {
        return head.position() + writer.position();
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        while (head.hasRemaining() && bytes.hasRemaining()) {
            head.put(bytes.get());
            if (!head.hasRemaining()) {
                selectWriter();
            }
        }
        writer.write(bytes);
    }

    private void selectWriter() throws IOException {
        byte[] bytes = head.array();
        head = ByteBuffer.allocate(0);
        if (!FileManifest.isFileSet(bytes)) {
            writer.write(ByteBuffer.wrap(bytes));
            return;
        }
        FileManifest manifest;
        try {
            int size = FileManifest.encodedBytes(bytes);
            if (size > header.info().sizeBytes()) {
                throw new DamagedSnapshotException("the manifest is longer than the announced size");
            }
            if (size > bytes.length) {
                head = ByteBuffer.allocate(size).put(bytes);
                return;
            }
            manifest = FileManifest.read(new ByteArrayInputStream(bytes));
        } catch (IOException invalid) {
            throw new DamagedSnapshotException(String.valueOf(invalid.getMessage()));
        }
        // describe() computes the size and checksum that the manifest implies.
        if (!manifest.describe(header.info()).equals(header.info())) {
            throw new DamagedSnapshotException("the manifest does not match the announced size and checksum");
        }
        writer.close();
        writer = receiveFiles(disk, pool, name, header, manifest);
    }

    @Override
    public boolean isComplete() {
        return writer.isComplete();
    }

    @Override
    public SnapshotInfo finish() throws IOException {
        return writer.finish();
    }

    @Override
    public void close() throws IOException {
        writer.close();
    }
}
