package io.balsa.raft.storage.file.snapshot;

import io.balsa.raft.storage.DamagedSnapshotException;
import io.balsa.raft.storage.FileManifest;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.directory.FileNames;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Set;

/**
 * One non-empty file of a file set that is being received. Blocks that are already on disk are reused; the sender
 * supplies the rest. Not thread-safe.
 */
final class IncomingFile implements Closeable {

    private enum Source {
        POOL,
        EARLIER_TRANSFER,
        SENDER
    }

    private final Disk disk;
    private final FilePool pool;
    private final FileManifest.Entry entry;
    private final String name;
    private final Set<String> present;
    private final FileManifest.Hasher hasher = new FileManifest.Hasher();
    private final ByteBuffer block;
    private Source source = Source.POOL;
    private DiskFile file;
    private PoolOutput out;
    private long offset;

    /**
     * Starts receiving the file. {@code present} holds the names of the directory's files, and {@link #finish} adds to
     * it.
     */
    IncomingFile(Disk disk, FilePool pool, FileManifest.Entry entry, Set<String> present) throws IOException {
        this.disk = disk;
        this.pool = pool;
        this.entry = entry;
        this.present = present;
        name = FileNames.poolFile(entry);
        block = ByteBuffer.allocate(entry.blockBytesAt(0));
        file = present.contains(name) ? disk.open(name) : openPartialFile();
        out = new PoolOutput(file);
    }

    private DiskFile openPartialFile() throws IOException {
        String part = name + FileNames.PART;
        source = present.remove(part) ? Source.EARLIER_TRANSFER : Source.SENDER;
        return source == Source.SENDER ? disk.create(part) : disk.open(part);
    }

    long offset() {
        return offset;
    }

    long missingBytes() {
        return entry.length() - offset;
    }

    boolean needsBytes() {
        return source == Source.SENDER;
    }

    /**
     * Tries to take the next block from disk, and returns the bytes read. If the pool's copy is corrupt, the file is
     * received again from its start.
     */
    int reuseBlock() throws IOException {
        boolean intact = FilePool.readBlock(file, entry, offset, block);
        if (source == Source.EARLIER_TRANSFER) {
            if (intact) {
                append(block); // rewrite it: after a failed sync it may be only in the page cache
            } else {
                source = Source.SENDER;
            }
        } else if (intact && file.size() == entry.length()) {
            offset += block.remaining();
        } else {
            file.close();
            pool.setAside(name, offset);
            file = openPartialFile();
            out = new PoolOutput(file);
            offset = 0;
        }
        return block.remaining();
    }

    void append(ByteBuffer bytes) throws IOException {
        hasher.update(bytes);
        out.append(bytes);
        offset += bytes.remaining();
    }

    /** Verifies the complete file and moves it into the pool. */
    void finish() throws IOException {
        if (source != Source.POOL) {
            if (!hasher.finish(entry.name()).equals(entry)) {
                throw new DamagedSnapshotException("file " + entry.name() + " does not match its checksums");
            }
            file.truncate(entry.length());
            file.force();
            pool.add(name + FileNames.PART, entry);
            present.add(name);
        }
        close();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
