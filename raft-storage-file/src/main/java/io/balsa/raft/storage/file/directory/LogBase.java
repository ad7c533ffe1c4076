package io.balsa.raft.storage.file.directory;

import io.balsa.raft.storage.LogPosition;
import java.nio.ByteBuffer;

/** Decodes a stored position after which a log can begin: that of a segment, a catalog entry or a snapshot. */
public final class LogBase {

    private LogBase() {}

    /** Throws {@link IllegalArgumentException} if the index or term is negative, or the next index would overflow. */
    public static LogPosition decode(ByteBuffer in) {
        LogPosition base = new LogPosition(in.getLong(), in.getLong());
        if (base.index() == Long.MAX_VALUE) {
            throw new IllegalArgumentException("no log can begin after " + base);
        }
        return base;
    }
}
