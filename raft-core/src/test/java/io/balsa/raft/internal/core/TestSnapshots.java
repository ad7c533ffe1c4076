package io.balsa.raft.internal.core;

import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.SnapshotBytes;
import io.balsa.raft.storage.SnapshotInfo;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Generates and checks snapshot contents. They begin with the log's prefix hash (see {@link TestDisk}). The other bytes
 * depend on that value, their offset and the snapshot's checksum, so that a misplaced chunk is detected.
 */
final class TestSnapshots {

    private @Nullable SnapshotInfo receiving;
    private byte[] bytes = {};
    private int received;

    /** The bytes of a snapshot of a log with this prefix hash. */
    static ByteBuffer bytes(SnapshotInfo snapshot, long prefixHash) {
        return bytes(snapshot, prefixHash, 0, Math.toIntExact(snapshot.sizeBytes()));
    }

    private static ByteBuffer bytes(SnapshotInfo snapshot, long prefixHash, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, snapshot.sizeBytes());
        byte[] bytes = new byte[length];
        for (int i = offset; i < offset + length; i++) {
            long salt = i < Long.BYTES ? 0 : (long) snapshot.checksum() * 31 + i / Long.BYTES;
            bytes[i - offset] = (byte) ((prefixHash + salt) >>> (8 * (i % Long.BYTES)));
        }
        return ByteBuffer.wrap(bytes);
    }

    /** Reads a chunk; empty if the disk no longer has that snapshot. */
    static Optional<SnapshotBytes> read(TestDisk disk, Load.Chunk chunk) {
        int offset = Math.toIntExact(chunk.offset());
        return disk.snapshot()
                .filter(chunk.snapshot()::equals)
                .map(snapshot -> bytes(snapshot, disk.prefixHashOf(snapshot), offset, chunk.length()))
                .map(SnapshotBytes::of);
    }

    /**
     * Stores a chunk if it is the next one.
     *
     * @return the bytes received so far
     */
    long store(InstallSnapshot chunk) {
        SnapshotInfo snapshot = chunk.snapshot();
        if (!snapshot.equals(receiving)) {
            receiving = snapshot;
            bytes = new byte[Math.toIntExact(snapshot.sizeBytes())];
            received = 0;
        }
        if (chunk.offset() == received) {
            ByteBuffer data = chunk.data().buffer();
            int length = data.remaining();
            data.get(bytes, received, length);
            received += length;
        }
        return received;
    }

    /** Verifies the received snapshot, discards it and returns its prefix hash. */
    long finish() {
        SnapshotInfo snapshot = Objects.requireNonNull(receiving);
        boolean tiny = bytes.length < Long.BYTES;
        long prefixHash = tiny
                ? snapshot.last().hashCode()
                : Long.reverseBytes(ByteBuffer.wrap(bytes).getLong());
        if (!tiny && !Arrays.equals(bytes, bytes(snapshot, prefixHash).array())) {
            throw new AssertionError(snapshot + " was assembled from the wrong chunks");
        }
        receiving = null;
        return prefixHash;
    }

    /** Discards a partial snapshot. */
    void forget() {
        receiving = null;
    }
}
