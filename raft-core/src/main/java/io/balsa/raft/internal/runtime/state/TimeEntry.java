package io.balsa.raft.internal.runtime.state;

import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.nio.ByteBuffer;

/**
 * The payload of a time entry, which is a {@link EntryKind#SESSION} entry. Log time is the sum of these entries.
 *
 * <pre>
 *   u8   version, 3
 *   i64  the milliseconds since the previous time entry of this term, or since the term's leader began to count
 * </pre>
 */
public final class TimeEntry {

    private static final byte VERSION = 3;
    private static final int BYTES = 1 + Long.BYTES;

    private TimeEntry() {}

    public static byte[] encode(long elapsedMillis) {
        return ByteBuffer.allocate(BYTES).put(VERSION).putLong(elapsedMillis).array();
    }

    public static boolean isAt(EntryRun run, long index) {
        if (run.kind() != EntryKind.SESSION || run.payloadBytes(index) != BYTES) {
            return false;
        }
        ByteBuffer payload = run.payload(index);
        return payload.get(payload.position()) == VERSION;
    }

    /** The interval that the time entry at this index holds. */
    public static long elapsedMillis(EntryRun run, long index) {
        ByteBuffer payload = run.payload(index);
        return payload.getLong(payload.position() + 1);
    }
}
