package io.balsa.raft.internal.shared.session;

import java.nio.ByteBuffer;

/**
 * The result of applying a SESSION entry, which is returned to its proposer. It is the same on every server. All
 * numbers are big-endian:
 *
 * <pre>
 *   0  u8   version of this format, {@value #VERSION}
 *   1  u8   kind: 1 opened, 2 kept alive, 3 closed, 4 executed, 5 repeated, 6 result dropped, 7 refused, 8 failed
 *
 *  opened:               2  u64  session
 *  executed, repeated:   2  u64  index     10  u64  term     18  …  the result
 *  result dropped:       2  u64  index     10  u64  term
 *  refused:              2  u8   reason ({@link SessionRefusal})
 *  failed:               2  u16  code
 * </pre>
 */
public sealed interface SessionAnswer {

    /** Version of the format. */
    int VERSION = 1;

    /** Encodes the reply. */
    byte[] encode();

    /**
     * A session was opened.
     *
     * @param session its id
     */
    record Opened(long session) implements SessionAnswer {

        static final byte KIND = 1;

        @Override
        public byte[] encode() {
            return begin(KIND, Long.BYTES).putLong(session).array();
        }
    }

    /** The session was renewed. */
    record KeptAlive() implements SessionAnswer {

        static final byte KIND = 2;

        @Override
        public byte[] encode() {
            return begin(KIND, 0).array();
        }
    }

    /** The session has ended. */
    record Closed() implements SessionAnswer {

        static final byte KIND = 3;

        @Override
        public byte[] encode() {
            return begin(KIND, 0).array();
        }
    }

    /**
     * The command was applied, by this entry or by an earlier one.
     *
     * @param index the index of the entry that applied it
     * @param term the term of that entry
     * @param repeated whether this entry was a retry, and so did not run the command
     * @param result the state machine's result; must not be modified
     */
    @SuppressWarnings("ArrayRecordComponent") // answers are compared as bytes, if at all
    record Executed(long index, long term, boolean repeated, byte[] result) implements SessionAnswer {

        static final byte KIND = 4;
        static final byte KIND_REPEATED = 5;

        @Override
        public byte[] encode() {
            return begin(repeated ? KIND_REPEATED : KIND, 2 * Long.BYTES + result.length)
                    .putLong(index)
                    .putLong(term)
                    .put(result)
                    .array();
        }
    }

    /**
     * An earlier entry applied the command, but its result was discarded because unacknowledged results exceeded the
     * session's or the table's byte limit.
     *
     * @param index the index of the entry that applied it
     * @param term the term of that entry
     */
    record ResultDropped(long index, long term) implements SessionAnswer {

        static final byte KIND = 6;

        @Override
        public byte[] encode() {
            return begin(KIND, 2 * Long.BYTES).putLong(index).putLong(term).array();
        }
    }

    /** The state machine failed the command, in this entry or an earlier one. The proposer gets a refusal instead. */
    record Failed(int code) implements SessionAnswer {
        static final byte KIND = 8;

        @Override
        public byte[] encode() {
            return begin(KIND, Character.BYTES).putChar((char) code).array();
        }
    }

    /** The request was refused. */
    record Refused(SessionRefusal reason) implements SessionAnswer {

        static final byte KIND = 7;

        @Override
        public byte[] encode() {
            return begin(KIND, 1).put((byte) reason.code()).array();
        }
    }

    /**
     * Decodes the output of {@link #encode}.
     *
     * @throws IllegalArgumentException if the bytes are malformed or have an unknown version
     */
    static SessionAnswer decode(byte[] bytes) {
        if (bytes.length < 2 || bytes[0] != VERSION) {
            throw new IllegalArgumentException("not a session reply, or of an unknown version: " + bytes.length
                    + " bytes" + (bytes.length == 0 ? "" : " that begin with " + bytes[0]));
        }
        ByteBuffer in = ByteBuffer.wrap(bytes, 2, bytes.length - 2);
        byte kind = bytes[1];
        boolean hasResult = kind == Executed.KIND || kind == Executed.KIND_REPEATED;
        int fixed = fixedBytesOf(kind);
        if (in.remaining() < fixed || (in.remaining() > fixed && !hasResult)) {
            throw new IllegalArgumentException("a session reply of kind " + kind + " has " + bytes.length + " bytes");
        }
        return switch (kind) {
            case Opened.KIND -> new Opened(in.getLong());
            case KeptAlive.KIND -> new KeptAlive();
            case Closed.KIND -> new Closed();
            case Failed.KIND -> new Failed(in.getChar());
            case ResultDropped.KIND -> new ResultDropped(in.getLong(), in.getLong());
            case Refused.KIND -> new Refused(SessionRefusal.ofCode(in.get()));
            default -> {
                long index = in.getLong();
                long term = in.getLong();
                byte[] result = new byte[in.remaining()];
                in.get(result);
                yield new Executed(index, term, kind == Executed.KIND_REPEATED, result);
            }
        };
    }

    private static int fixedBytesOf(byte kind) {
        return switch (kind) {
            case KeptAlive.KIND, Closed.KIND -> 0;
            case Opened.KIND -> Long.BYTES;
            case Executed.KIND, Executed.KIND_REPEATED, ResultDropped.KIND -> 2 * Long.BYTES;
            case Refused.KIND -> 1;
            case Failed.KIND -> Character.BYTES;
            default -> throw new IllegalArgumentException("unknown session reply kind " + kind);
        };
    }

    private static ByteBuffer begin(byte kind, int bytes) {
        return ByteBuffer.allocate(2 + bytes).put((byte) VERSION).put(kind);
    }
}
