package io.balsa.raft.storage.file.snapshot;

import io.balsa.raft.storage.SnapshotInfo;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Writes the stream of an unpublished snapshot to disk. Not thread-safe. */
interface DraftWriter extends Closeable {

    /** The stream offset of the next write. */
    long position();

    void write(ByteBuffer bytes) throws IOException;

    /** Whether the stream has the size and checksum that the header announced. */
    boolean isComplete();

    /** Makes everything durable, except the name of the draft. */
    SnapshotInfo finish() throws IOException;
}
