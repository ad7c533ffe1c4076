package io.balsa.raft.internal.shared.session;

import java.nio.ByteBuffer;

/**
 * A client's request, as the payload of a SESSION entry. All numbers are big-endian:
 *
 * <pre>
 *   0  u8   version of this format, {@value #VERSION}
 *   1  u8   kind: 1 open, 2 keep alive, 3 close, 4 command
 *
 *  open:        2  u64  expiryEntries
 *  keep alive:  2  u64  session     10  u64  acknowledgedUpTo
 *  close:       2  u64  session
 *  command:     2  u64  session     10  u64  sequence     18  u64  acknowledgedUpTo     26  …  the command
 * </pre>
 *
 * <p>Immutable, provided that a command's bytes are not modified.
 */
public sealed interface SessionRequest {

    /** Version of the format. */
    int VERSION = 1;

    /** The offset of the command within an encoded {@link Command}. */
    int COMMAND_AT = 26;

    /** The highest allowed expiry, in entries. It exceeds any practical need, and cannot overflow an index. */
    long MAX_EXPIRY_ENTRIES = 1L << 40;

    /** The request as the payload of an entry. */
    byte[] encode();

    /**
     * Opens a session, whose id derives from the index of this entry.
     *
     * @param expiryEntries the session expires after more than this many entries without use
     */
    record Open(long expiryEntries) implements SessionRequest {

        static final byte KIND = 1;

        public Open {
            if (expiryEntries < 1 || expiryEntries > MAX_EXPIRY_ENTRIES) {
                throw new IllegalArgumentException("a session expires after 1 to " + MAX_EXPIRY_ENTRIES
                        + " entries without use, not " + expiryEntries);
            }
        }

        @Override
        public byte[] encode() {
            return begin(KIND, Long.BYTES).putLong(expiryEntries).array();
        }
    }

    /**
     * Renews a session, so that it does not expire.
     *
     * @param session the session id
     * @param acknowledgedUpTo the client will not retry commands up to this sequence number
     */
    record KeepAlive(long session, long acknowledgedUpTo) implements SessionRequest {

        static final byte KIND = 2;

        public KeepAlive {
            checkId(session);
            checkAcknowledged(acknowledgedUpTo);
        }

        @Override
        public byte[] encode() {
            return begin(KIND, 2 * Long.BYTES)
                    .putLong(session)
                    .putLong(acknowledgedUpTo)
                    .array();
        }
    }

    /**
     * Ends a session.
     *
     * @param session its id
     */
    record Close(long session) implements SessionRequest {

        static final byte KIND = 3;

        public Close {
            checkId(session);
        }

        @Override
        public byte[] encode() {
            return begin(KIND, Long.BYTES).putLong(session).array();
        }
    }

    /**
     * A command for the state machine.
     *
     * @param session the session id
     * @param sequence the command's sequence number in the session, from 1
     * @param acknowledgedUpTo the client will not retry commands up to this sequence number; less than {@code sequence}
     * @param command the bytes from position to limit; the buffer's position and limit are never changed
     */
    record Command(long session, long sequence, long acknowledgedUpTo, ByteBuffer command) implements SessionRequest {

        static final byte KIND = 4;

        public Command {
            checkId(session);
            checkAcknowledged(acknowledgedUpTo);
            if (sequence <= acknowledgedUpTo) {
                throw new IllegalArgumentException(
                        "command " + sequence + " is sent although it is acknowledged up to " + acknowledgedUpTo);
            }
        }

        @Override
        public byte[] encode() {
            return begin(KIND, COMMAND_AT - 2 + command.remaining())
                    .putLong(session)
                    .putLong(sequence)
                    .putLong(acknowledgedUpTo)
                    .put(COMMAND_AT, command, command.position(), command.remaining())
                    .array();
        }
    }

    /**
     * Decodes the bytes from the position to the limit of a big-endian buffer. The buffer is not modified, and a decoded
     * command shares its contents.
     *
     * @throws IllegalArgumentException if the bytes are malformed or have an unknown version
     */
    static SessionRequest decode(ByteBuffer in) {
        int at = in.position();
        if (in.remaining() < 2) {
            throw new IllegalArgumentException("not a session request: " + in.remaining() + " bytes");
        }
        if (in.get(at) != VERSION) {
            throw new IllegalArgumentException("unknown session request version " + in.get(at));
        }
        byte kind = in.get(at + 1);
        return switch (kind) {
            case Open.KIND -> {
                checkLength(in, 2 + Long.BYTES);
                yield new Open(in.getLong(at + 2));
            }
            case KeepAlive.KIND -> {
                checkLength(in, 2 + 2 * Long.BYTES);
                yield new KeepAlive(in.getLong(at + 2), in.getLong(at + 10));
            }
            case Close.KIND -> {
                checkLength(in, 2 + Long.BYTES);
                yield new Close(in.getLong(at + 2));
            }
            case Command.KIND -> {
                if (in.remaining() < COMMAND_AT) {
                    throw new IllegalArgumentException("truncated session command");
                }
                ByteBuffer command = in.slice(at + COMMAND_AT, in.remaining() - COMMAND_AT);
                yield new Command(in.getLong(at + 2), in.getLong(at + 10), in.getLong(at + 18), command);
            }
            default -> throw new IllegalArgumentException("unknown session request kind " + kind);
        };
    }

    /**
     * Whether the payload has a later version than client requests have, as an activation of feature levels does.
     */
    static boolean hasLaterVersion(ByteBuffer payload) {
        return payload.hasRemaining() && payload.get(payload.position()) > VERSION;
    }

    /** Whether the payload is an {@link Open} request. */
    static boolean isOpen(byte[] payload) {
        return payload.length > 1 && payload[0] == VERSION && payload[1] == Open.KIND;
    }

    /** Whether the payload is a {@link Command} request. */
    static boolean isCommand(byte[] payload) {
        return payload.length > 1 && payload[0] == VERSION && payload[1] == Command.KIND;
    }

    private static ByteBuffer begin(byte kind, int bytes) {
        return ByteBuffer.allocate(2 + bytes).put((byte) VERSION).put(kind);
    }

    private static void checkLength(ByteBuffer in, int expected) {
        if (in.remaining() != expected) {
            throw new IllegalArgumentException(
                    in.remaining() < expected
                            ? "a session request is truncated"
                            : "a session request has " + (in.remaining() - expected) + " trailing bytes");
        }
    }

    private static void checkId(long session) {
        if (session < 1) {
            throw new IllegalArgumentException("the id of a session must be positive, not " + session);
        }
    }

    private static void checkAcknowledged(long acknowledgedUpTo) {
        if (acknowledgedUpTo < 0) {
            throw new IllegalArgumentException("invalid acknowledged sequence number " + acknowledgedUpTo);
        }
    }
}
