package io.balsa.raft.storage.file.snapshot;

import io.balsa.raft.storage.FileManifest;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.file.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Receives the files that follow a manifest in a snapshot's stream. It skips content that is already on disk and
 * intact, so its position can advance beyond the bytes that were sent.
 */
final class FileSetReceiver implements DraftWriter {

    /**
     * Limits how much existing content one write verifies and skips, so that this node replies regularly. Otherwise the
     * leader would see no progress, and would compact the entries that this node needs next.
     */
    static final long MAX_SKIP_BYTES = 64L << 20;

    private final Disk disk;
    private final FilePool pool;
    private final SnapshotInfo info;
    private final Iterator<FileManifest.Entry> entries;
    private final Set<String> present;
    private long fileStart;
    private @Nullable IncomingFile current;

    FileSetReceiver(Disk disk, FilePool pool, SnapshotInfo info, FileManifest manifest) throws IOException {
        this.disk = disk;
        this.pool = pool;
        this.info = info;
        entries =
                manifest.entries().stream().filter(entry -> entry.length() > 0).iterator();
        present = new HashSet<>(disk.list());
        fileStart = manifest.encode().limit();
    }

    @Override
    public long position() {
        return fileStart + (current == null ? 0 : current.offset());
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        ByteBuffer chunk = bytes.slice();
        bytes.position(bytes.limit());
        long start = position();
        long budget = MAX_SKIP_BYTES + chunk.limit();
        for (IncomingFile file = nextIncomplete(); file != null; file = nextIncomplete()) {
            long at = position() - start;
            if (file.needsBytes() && at >= 0 && at < chunk.limit()) {
                file.append(chunk.slice((int) at, (int) Math.min(file.missingBytes(), chunk.limit() - at)));
            } else if (!file.needsBytes() && budget > 0) {
                budget -= file.reuseBlock();
            } else {
                return;
            }
        }
    }

    private @Nullable IncomingFile nextIncomplete() throws IOException {
        if (current != null && current.missingBytes() == 0) {
            current.finish();
            fileStart = position();
            current = null;
        }
        if (current == null && entries.hasNext()) {
            current = new IncomingFile(disk, pool, entries.next(), present);
        }
        return current;
    }

    @Override
    public boolean isComplete() {
        return fileStart == info.sizeBytes();
    }

    @Override
    public SnapshotInfo finish() throws IOException {
        pool.sync();
        return info;
    }

    @Override
    public void close() throws IOException {
        if (current != null) {
            current.close();
        }
    }
}
