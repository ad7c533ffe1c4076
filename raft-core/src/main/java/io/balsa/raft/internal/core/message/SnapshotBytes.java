package io.balsa.raft.internal.core.message;

import io.balsa.raft.storage.SnapshotInfo;
import java.nio.ByteBuffer;

/** Immutable snapshot data, which is opaque to the consensus core. */
public final class SnapshotBytes {

    /** No bytes. */
    public static final SnapshotBytes NONE = new SnapshotBytes(ByteBuffer.allocate(0));

    private final ByteBuffer bytes;

    private SnapshotBytes(ByteBuffer bytes) {
        this.bytes = bytes;
    }

    /** Wraps the buffer's remaining bytes, which must not be modified afterwards. */
    public static SnapshotBytes of(ByteBuffer bytes) {
        return new SnapshotBytes(bytes.slice().asReadOnlyBuffer());
    }

    /** The number of bytes. */
    public int size() {
        return bytes.remaining();
    }

    /** A read-only view with its own position and limit. */
    public ByteBuffer buffer() {
        return bytes.duplicate();
    }

    void requireChunkOf(SnapshotInfo snapshot, long offset) {
        if (offset < 0 || size() > InstallSnapshot.MAX_DATA_BYTES || offset > snapshot.sizeBytes() - size()) {
            throw new IllegalArgumentException(
                    size() + " bytes at " + offset + " are not a valid chunk of a " + snapshot);
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SnapshotBytes same && bytes.equals(same.bytes);
    }

    @Override
    public int hashCode() {
        return bytes.hashCode();
    }

    @Override
    public String toString() {
        return size() + " bytes";
    }
}
