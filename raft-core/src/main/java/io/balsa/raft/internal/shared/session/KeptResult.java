package io.balsa.raft.internal.shared.session;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * A session's record of a command that is applied but not yet acknowledged. Immutable.
 *
 * @param index the index of the entry that applied the command
 * @param term the term of that entry
 * @param fingerprint distinguishes a retry from another command with the same sequence number
 * @param dropped whether the result was discarded to stay within the limits
 * @param result the state machine's result; empty if dropped or failed
 * @param failureCode the code with which the command failed, or {@link #SUCCEEDED}
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record KeptResult(long index, long term, long fingerprint, boolean dropped, byte[] result, int failureCode) {

    static final int SUCCEEDED = -1;

    // Given a read-only buffer, CRC32C would allocate such an array for each command.
    private static final ThreadLocal<byte[]> CHUNK = ThreadLocal.withInitial(() -> new byte[4096]);

    KeptResult(long index, long term, long fingerprint, boolean dropped, byte[] result) {
        this(index, term, fingerprint, dropped, result, SUCCEEDED);
    }

    static KeptResult failure(long index, long term, long fingerprint, int code) {
        return new KeptResult(index, term, fingerprint, false, new byte[0], code);
    }

    boolean hasFailed() {
        return failureCode != SUCCEEDED;
    }

    /** The command's length and CRC32C. This detects mistakes, not deliberate collisions. */
    static long fingerprintOf(ByteBuffer command) {
        CRC32C crc = new CRC32C();
        byte[] chunk = CHUNK.get();
        for (int left = command.remaining(); left > 0; left -= chunk.length) {
            int length = Math.min(left, chunk.length);
            command.get(command.limit() - left, chunk, 0, length);
            crc.update(chunk, 0, length);
        }
        return (long) command.remaining() << Integer.SIZE | crc.getValue();
    }

    /** A copy without the result's bytes. */
    KeptResult drop() {
        return new KeptResult(index, term, fingerprint, true, new byte[0]);
    }

    /** The reply to a retry of the command. */
    SessionAnswer answer() {
        if (hasFailed()) {
            return new SessionAnswer.Failed(failureCode);
        }
        return dropped
                ? new SessionAnswer.ResultDropped(index, term)
                : new SessionAnswer.Executed(index, term, true, result);
    }
}
