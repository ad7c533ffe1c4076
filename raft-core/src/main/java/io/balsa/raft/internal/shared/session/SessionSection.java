package io.balsa.raft.internal.shared.session;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * A point-in-time copy of a session table, as stored in a snapshot. All numbers are big-endian:
 *
 * <pre>
 *   u8   version of this format: {@value #VERSION}, or {@value #BOUND_VERSION} if an id is bound to a history and so is no log index
 *   u32  number of sessions; for each, by ascending id:
 *     u64  id     u64  expiryEntries     u64  last used     u64  acknowledged up to
 *     u32  number of results; for each, by ascending number:
 *       u64  number     u64  index     u64  term     u64  fingerprint: length (u32), CRC32C (u32)
 *       u32  length of the result, or ffffffff if it was dropped; from library level 5, 8000cccc for a failure with code cccc
 *       …    the result
 * </pre>
 *
 * <p>Immutable, safe to share between threads.
 */
public final class SessionSection {

    /** Version of the format. */
    static final int VERSION = 1;

    private static final int BOUND_VERSION = 2;
    private static final int DROPPED = -1;
    private static final int FAILED = 0x8000_0000;

    // The sizes of the fixed parts, each of which ends with a u32 that says how much follows.
    public static final int HEAD_BYTES = 1 + Integer.BYTES;
    public static final int SESSION_BYTES = 4 * Long.BYTES + Integer.BYTES;
    public static final int RESULT_BYTES = 4 * Long.BYTES + Integer.BYTES;

    private final List<Session> sessions; // private copies

    SessionSection(List<Session> sessions) {
        this.sessions = sessions;
    }

    /** The number of bytes that {@link #writeTo} writes. The standard limits keep it well within an int. */
    public int sizeBytes() {
        long bytes = HEAD_BYTES;
        for (Session session : sessions) {
            bytes += SESSION_BYTES + (long) RESULT_BYTES * session.keptCount() + session.keptBytes();
        }
        return Math.toIntExact(bytes);
    }

    static long sizeBytes(int sessionCount, int keptCount, long keptBytes) {
        return HEAD_BYTES + (long) SESSION_BYTES * sessionCount + (long) RESULT_BYTES * keptCount + keptBytes;
    }

    /** Writes the section. The same state gives the same bytes on every server. */
    public void writeTo(DataOutput out) throws IOException {
        out.writeByte(versionOf(sessions));
        out.writeInt(sessions.size());
        for (Session session : sessions) {
            out.writeLong(session.id());
            out.writeLong(session.expiryEntries());
            out.writeLong(session.lastUsed());
            out.writeLong(session.acknowledgedUpTo());
            out.writeInt(session.keptCount());
            for (Map.Entry<Long, KeptResult> entry : session.kept()) {
                out.writeLong(entry.getKey());
                write(entry.getValue(), out);
            }
        }
    }

    private static int versionOf(List<Session> sessions) {
        return sessions.stream().anyMatch(session -> SessionScope.isBound(session.id())) ? BOUND_VERSION : VERSION;
    }

    private static void write(KeptResult kept, DataOutput out) throws IOException {
        out.writeLong(kept.index());
        out.writeLong(kept.term());
        out.writeLong(kept.fingerprint());
        int length = kept.dropped() ? DROPPED : kept.result().length;
        out.writeInt(kept.hasFailed() ? FAILED | kept.failureCode() : length);
        out.write(kept.result());
    }

    /** The number of sessions that follow the section's head. */
    public static int sessionsAfter(ByteBuffer head) throws IOException {
        checkVersion(Byte.toUnsignedInt(head.get(0)));
        return count(head.getInt(HEAD_BYTES - Integer.BYTES));
    }

    /** The number of results that follow a session's fixed part. */
    public static int resultsAfter(ByteBuffer session) throws IOException {
        return count(session.getInt(SESSION_BYTES - Integer.BYTES));
    }

    /** The number of bytes that follow a result's fixed part. */
    public static int bytesAfter(ByteBuffer result) throws IOException {
        int length = result.getInt(RESULT_BYTES - Integer.BYTES);
        return length == DROPPED || isFailure(length) ? 0 : count(length);
    }

    private static int count(int value) throws IOException {
        check(value >= 0, "the sessions have a negative count or length");
        return value;
    }

    private static boolean isFailure(int length) {
        return (length & ~Character.MAX_VALUE) == FAILED;
    }

    private static void checkVersion(int version) throws IOException {
        check(version == VERSION || version == BOUND_VERSION, "unknown session format version " + version);
    }

    /** Reads the sessions in ascending id order, and checks them against the limits. */
    static List<Session> readFrom(DataInput in, SessionLimits limits) throws IOException {
        int version = in.readUnsignedByte();
        checkVersion(version);
        int count = in.readInt();
        check(count >= 0 && count <= limits.maxSessions(), "there are " + count + " sessions");
        List<Session> sessions = new ArrayList<>(count);
        Set<Long> uses = new TreeSet<>();
        Budget budget = new Budget(limits);
        long lastId = 0;
        for (int i = 0; i < count; i++) {
            Session session = readSession(in, budget);
            check(session.id() > lastId, "session " + session.id() + " follows session " + lastId);
            check(uses.add(session.lastUsed()), "two sessions were used by entry " + session.lastUsed());
            lastId = session.id();
            sessions.add(session);
        }
        check(version == versionOf(sessions), "the session ids do not fit format version " + version);
        return sessions;
    }

    private static Session readSession(DataInput in, Budget budget) throws IOException {
        long id = in.readLong();
        long expiryEntries = in.readLong();
        long lastUsed = in.readLong();
        long acknowledgedUpTo = in.readLong();
        long opened = SessionScope.isBound(id) ? 1 : id; // a lower bound on the index that opened it
        check(
                id >= 1
                        && lastUsed >= opened
                        && acknowledgedUpTo >= 0
                        && expiryEntries >= 1
                        && expiryEntries <= SessionRequest.MAX_EXPIRY_ENTRIES,
                "session " + id + " is inconsistent");
        Session session = new Session(id, expiryEntries, lastUsed, acknowledgedUpTo);
        int count = in.readInt();
        budget.takeResults(count);
        long last = acknowledgedUpTo;
        for (int i = 0; i < count; i++) {
            long sequence = in.readLong();
            boolean follows = sequence > last && sequence - acknowledgedUpTo <= budget.limits.maxUnacknowledged();
            check(follows, "session " + id + " keeps result " + sequence + " after " + last);
            last = sequence;
            KeptResult kept = readResult(in, session, budget);
            check(kept.index() > opened && kept.index() <= lastUsed, "session " + id + " did not run " + kept.index());
            session.keep(sequence, kept);
        }
        return session;
    }

    private static KeptResult readResult(DataInput in, Session session, Budget budget) throws IOException {
        long index = in.readLong();
        long term = in.readLong();
        long fingerprint = in.readLong();
        int length = in.readInt();
        if (isFailure(length)) {
            return KeptResult.failure(index, term, fingerprint, length & Character.MAX_VALUE);
        }
        boolean dropped = length == DROPPED;
        if (!dropped) {
            check(
                    length >= 0 && length <= budget.limits.maxResultBytes() - session.keptBytes(),
                    "a result of session " + session.id() + " has " + length + " bytes");
            budget.takeBytes(length);
        }
        byte[] result = new byte[dropped ? 0 : length];
        in.readFully(result);
        return new KeptResult(index, term, fingerprint, dropped, result);
    }

    private static void check(boolean holds, String otherwise) throws IOException {
        if (!holds) {
            throw new IOException(otherwise);
        }
    }

    /** Tracks the limits that all sessions share, which are checked before memory is allocated. */
    private static final class Budget {

        private final SessionLimits limits;
        private int results;
        private long bytes;

        Budget(SessionLimits limits) {
            this.limits = limits;
        }

        void takeResults(int count) throws IOException {
            check(count >= 0 && count <= limits.maxUnacknowledgedInAll() - results, count + " results too many");
            results += count;
        }

        void takeBytes(int length) throws IOException {
            bytes += length;
            check(bytes <= limits.maxResultBytesInAll(), "results of " + bytes + " bytes are too many");
        }
    }
}
