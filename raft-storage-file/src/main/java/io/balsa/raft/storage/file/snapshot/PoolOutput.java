package io.balsa.raft.storage.file.snapshot;

import io.balsa.raft.storage.file.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Writes a file sequentially, syncing periodically so that the final sync does not delay the log's syncs. Not
 * thread-safe.
 */
final class PoolOutput {

    private final DiskFile file;
    private long position;
    private long synced;

    PoolOutput(DiskFile file) {
        this.file = file;
    }

    void append(ByteBuffer bytes) throws IOException {
        file.writeAll(bytes.duplicate(), position);
        position += bytes.remaining();
        if (position - synced >= SnapshotWriter.FORCE_EVERY_BYTES) {
            file.force();
            synced = position;
        }
    }
}
