package io.balsa.raft.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A snapshot being written, invisible until {@link #commit}. Not thread-safe.
 *
 * <p>After a {@link StorageException} the sink can only be closed. The rest of the store is unaffected.
 */
public interface SnapshotSink extends AutoCloseable {

    /**
     * The offset of the next write. It starts above 0 when a transfer resumes. While a file set is received, a write
     * may move the offset past content that the storage already has. It may also move the offset back, if that content
     * turns out to be corrupt.
     */
    long position();

    /**
     * Appends bytes.
     *
     * @throws DamagedSnapshotException if they exceed the announced size; the snapshot is discarded
     * @throws StorageException on failure
     */
    void write(ByteBuffer bytes);

    /**
     * Writes a file set as the whole content of a local snapshot; only {@link #commit} or {@link #close} may follow.
     * The default writes the {@linkplain FileManifest manifest} and then the files, as one stream. A storage may link
     * the files instead, if the snapshot reads back as that same stream.
     *
     * @throws IOException if the files are unreadable or invalid, or {@code progress} cancels; the sink can then only
     *     be closed
     * @throws StorageException on failure
     */
    default void writeFiles(List<SnapshotFile> files, SnapshotFile.Progress progress) throws IOException {
        FileManifest.writeStream(files, this::write, progress);
    }

    /**
     * Makes the snapshot durable, then atomically visible.
     *
     * @return its metadata
     * @throws DamagedSnapshotException if a received snapshot does not match the announced size and checksum; it is
     *     discarded
     * @throws StorageException on failure
     */
    SnapshotInfo commit();

    /**
     * Releases the sink. A partly received snapshot is kept, so that {@link Storage#receiveSnapshot} can resume at or
     * shortly before its end. An uncommitted local snapshot is deleted. Does nothing after a commit or close.
     */
    @Override
    void close();
}
