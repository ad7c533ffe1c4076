package io.balsa.raft.coordination;

import java.nio.ByteBuffer;

/**
 * The result of a command, or the status of a lock request.
 *
 * @param number the new revision of a key, the token of a lock request, the time left to a revoked lease, or 0
 */
record Reply(Status status, long number) {

    private static final int BYTES = 1 + Long.BYTES;

    static Reply of(Status status) {
        return new Reply(status, 0);
    }

    /** What every encoded reply with this status starts with. */
    static byte[] prefixOf(Status status) {
        return new byte[] {(byte) status.code()};
    }

    byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .put((byte) status.code())
                .putLong(number)
                .array();
    }

    static Reply decode(byte[] bytes) {
        if (bytes.length != BYTES) {
            throw foreign(new IllegalArgumentException("a reply has " + BYTES + " bytes, not " + bytes.length));
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            return new Reply(Status.of(in.get()), in.getLong());
        } catch (IllegalArgumentException e) {
            throw foreign(e);
        }
    }

    static IllegalStateException foreign(RuntimeException cause) {
        return new IllegalStateException(
                "cannot decode the reply; does the group run a CoordinationStateMachine?", cause);
    }

    /** Whether a write took effect; throws if it was refused. */
    boolean matched() {
        if (status != Status.OK && status != Status.MISMATCH) {
            throw status.failure();
        }
        return status == Status.OK;
    }
}
