package io.balsa.raft.remote.protocol;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The result of a session request that {@linkplain Item#ASK asked} for the history id: a zero byte, the i64 id, then the
 * session's reply, which never starts with zero. An earlier endpoint, or one whose group has no id, sends that reply alone.
 */
@SuppressWarnings("ArrayRecordComponent") // results are never compared
public record ResultWithHistory(long history, byte[] result) {

    private static final byte MARK = 0;
    private static final int PREFIX_BYTES = 1 + Long.BYTES;

    public byte[] encode() {
        if (history == Item.UNBOUND) {
            return result;
        }
        return ByteBuffer.allocate(PREFIX_BYTES + result.length)
                .put(MARK)
                .putLong(history)
                .put(result)
                .array();
    }

    public static ResultWithHistory decode(byte[] payload) {
        if (payload.length < PREFIX_BYTES || payload[0] != MARK) {
            return new ResultWithHistory(Item.UNBOUND, payload);
        }
        return new ResultWithHistory(
                ByteBuffer.wrap(payload).getLong(1), Arrays.copyOfRange(payload, PREFIX_BYTES, payload.length));
    }
}
