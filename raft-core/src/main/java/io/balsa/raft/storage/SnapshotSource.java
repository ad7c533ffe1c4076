package io.balsa.raft.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** A snapshot open for reading. It stays readable until closed, even if superseded and deleted. Not thread-safe. */
public interface SnapshotSource extends AutoCloseable {

    /** The snapshot's metadata. */
    SnapshotInfo info();

    /**
     * Reads from a position until the buffer is full or the snapshot ends.
     *
     * @return the number of bytes read; 0 at the end
     * @throws StorageException if the bytes are unreadable or corrupt; corrupt bytes are never returned
     */
    int read(long position, ByteBuffer into);

    /**
     * Whether the checksum in {@link #info} is the CRC32C of the bytes that {@code reader} returns. To declare this, implement the method
     * as {@code return reader == this}. The node then refuses a snapshot whose bytes do not match. Otherwise it only warns, because the
     * storage may have encrypted the bytes or defined its own checksum.
     *
     * <p>The file storages verify each block themselves, even behind a wrapper, and the node always verifies the files of a file set.
     *
     * @param reader the source that the node reads. It differs from this one behind a wrapper, so a wrapper that changes the bytes does
     *     not inherit the declaration by forwarding the call
     * @return false by default
     */
    default boolean checksumCovers(SnapshotSource reader) {
        return false;
    }

    /**
     * Makes {@code target} a hard link to the named file of a file-set snapshot, without verifying the file.
     *
     * @return whether the link was made; if not, as by default, the caller must copy the file from the stream
     * @throws IOException on failure
     */
    default boolean link(String name, Path target) throws IOException {
        return false;
    }

    @Override
    void close();
}
