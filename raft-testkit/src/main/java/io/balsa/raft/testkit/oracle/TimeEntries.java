package io.balsa.raft.testkit.oracle;

import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.nio.ByteBuffer;

/** Reads and writes time entries without the library's code. A time entry is a version byte and an interval. */
public final class TimeEntries {

    private static final byte VERSION = 3;

    private TimeEntries() {}

    public static byte[] encode(long elapsedMillis) {
        return ByteBuffer.allocate(1 + Long.BYTES)
                .put(VERSION)
                .putLong(elapsedMillis)
                .array();
    }

    static boolean isTime(EntryKind kind, ByteBuffer payload) {
        return kind == EntryKind.SESSION && payload.hasRemaining() && payload.get(payload.position()) == VERSION;
    }

    static boolean isAt(EntryRun run, long index) {
        return run.kind() == EntryKind.SESSION && isTime(run.kind(), run.payload(index));
    }

    /** Whether this entry activates a feature level. Like a time entry, it is a session entry of a later version. */
    public static boolean isActivation(EntryRun run, long index) {
        return run.kind() == EntryKind.SESSION
                && SessionRequest.hasLaterVersion(run.payload(index))
                && !isAt(run, index);
    }

    static long elapsedMillis(ByteBuffer payload) {
        return payload.slice().getLong(1);
    }

    /** The log time after a time entry. It is never 0, which means that log time is not active. */
    static long timeAfter(long time, long elapsedMillis) {
        return Math.max(1, time + elapsedMillis);
    }
}
