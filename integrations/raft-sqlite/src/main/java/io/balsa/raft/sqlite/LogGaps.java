package io.balsa.raft.sqlite;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Makes a gap between concurrent queries when the write-ahead log has grown long. SQLite starts the log over only after a checkpoint that no
 * query overlaps, and even one client that repeats a scan leaves no room for that (ADR 201). Thread-safe.
 */
final class LogGaps {

    /** Well above the size that the file keeps when the log starts over. */
    static final long MIN_LIMIT_BYTES = 2L * WriteConnection.RETAINED_WAL_BYTES;

    private final File log;
    private volatile long limitBytes = MIN_LIMIT_BYTES; // written under this object's lock

    LogGaps(Path database) {
        log = new File(realPath(database) + "-wal");
    }

    /** SQLite keeps the log beside the target of a link. */
    private static Path realPath(Path database) {
        try {
            return database.toRealPath();
        } catch (IOException _) {
            return database; // the queries report a missing file
        }
    }

    /**
     * Called before each query. If the log is too long, one caller runs the gap, and the others wait for it. The next gap is due only when the
     * file has doubled or shrunk, because an outside reader or an endless query makes gaps useless.
     */
    void beforeQuery(Runnable gap) {
        long bytes = log.length();
        if (bytes > limitBytes || limitAfter(bytes) < limitBytes) {
            adjust(gap);
        }
    }

    private synchronized void adjust(Runnable gap) {
        long bytes = log.length();
        if (bytes > limitBytes) {
            gap.run();
            limitBytes = limitAfter(Math.max(bytes, log.length()));
        } else {
            limitBytes = Math.min(limitBytes, limitAfter(bytes));
        }
    }

    private static long limitAfter(long bytes) {
        return Math.max(MIN_LIMIT_BYTES, 2 * bytes);
    }
}
