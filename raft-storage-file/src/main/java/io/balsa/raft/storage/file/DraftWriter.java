package io.balsa.raft.storage.file;

import io.balsa.raft.storage.SnapshotInfo;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Puts the stream of an unpublished snapshot on disk. For one thread. */
interface DraftWriter extends Closeable {

    /** The stream offset of the next write. */
    long position();

    void write(ByteBuffer bytes) throws IOException;

    /** Whether the stream has the size and checksum that the header announced. */
    boolean isComplete();

    /** Makes everything durable, except the name of the draft. */
    SnapshotInfo finish() throws IOException;
}
