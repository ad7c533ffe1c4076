package io.balsa.raft.storage.file.snapshot;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.DamagedSnapshotException;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.directory.NewFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** Writes an exported snapshot into the empty directory of a new store or group. */
public final class SnapshotImport {

    private static final int STEP_BYTES = 64 * 1024;

    private final Disk disk;
    private final NodeIdentity identity;
    private final SnapshotInfo snapshot;
    private final String file;
    private final FilePool pool;

    public SnapshotImport(Disk disk, NodeIdentity identity, SnapshotInfo snapshot) {
        this.disk = disk;
        this.identity = identity;
        this.snapshot = snapshot;
        this.file = FileNames.snapshot(snapshot.last()) + FileNames.TEMPORARY;
        this.pool = new FilePool(disk);
    }

    /** Writes the snapshot and durably gives it its final name. */
    public void publish(InputStream contents) throws IOException {
        prepare(contents);
        NewFile.publish(disk, FileNames.snapshot(snapshot.last()));
        disk.syncDirectory();
    }

    public boolean isFileSet() {
        return pool.isPrepared();
    }

    /** Writes and syncs the snapshot under its temporary name. */
    public void prepare(InputStream contents) throws IOException {
        boolean complete = false;
        String problem = "truncated or checksum mismatch";
        SnapshotHeader header = new SnapshotHeader(identity, snapshot);
        try (DraftWriter writer =
                new IncomingSnapshot(disk, pool, file, header, SnapshotWriter.create(disk, file, header))) {
            copy(contents, writer);
            complete = writer.isComplete();
            if (complete) {
                writer.finish();
            }
        } catch (DamagedSnapshotException e) {
            problem = String.valueOf(e.getMessage());
        }
        if (!complete) {
            disk.delete(file);
            pool.collect(disk.list(), 0);
            throw new DamagedSnapshotException(
                    "the contents do not match the " + snapshot + ": " + problem + "; export it again");
        }
    }

    /** Reads no more than the announced size, because other data may follow in the stream. */
    private void copy(InputStream contents, DraftWriter writer) throws IOException {
        byte[] buffer = new byte[STEP_BYTES];
        long read = 0;
        // The writer may skip content that it already has. If it moves back, stop: a stream cannot be rewound.
        while (read < snapshot.sizeBytes() && read <= writer.position()) {
            int length = contents.read(buffer, 0, (int) Math.min(STEP_BYTES, snapshot.sizeBytes() - read));
            if (length < 0) {
                return;
            }
            int skipped = (int) Math.min(length, writer.position() - read); // the writer already has these bytes
            writer.write(ByteBuffer.wrap(buffer, skipped, length - skipped));
            read += length;
        }
    }
}
