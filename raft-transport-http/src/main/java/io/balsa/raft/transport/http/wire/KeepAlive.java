package io.balsa.raft.transport.http.wire;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * What a server says on each of its streams a few times in a silence timeout: that it lives, and which streams of the
 * receiver it has heard lately. That is the one proof that a stream reaches its end, for HTTP itself tells nothing before the
 * body has ended.
 *
 * @param sentNanos by the clock of the sender; means nothing to anybody else, who only repeats it
 * @param acks the streams that lead to the sender
 */
public record KeepAlive(long sentNanos, List<Ack> acks) {

    /**
     * A stream that has been heard.
     *
     * @param session which one
     * @param echoNanos what the last keep-alive on it said in {@link KeepAlive#sentNanos}; 0 if there was none
     * @param heldNanos how long ago that one came, so that the round trip can be told from the time between two of them
     */
    public record Ack(long session, long echoNanos, long heldNanos) {}

    private static final int BYTES_EACH = 3 * Long.BYTES;

    public ByteBuffer encode() {
        ByteBuffer out = ByteBuffer.allocate(Long.BYTES + BYTES_EACH * acks.size());
        out.putLong(sentNanos);
        for (Ack stream : acks) {
            out.putLong(stream.session).putLong(stream.echoNanos).putLong(stream.heldNanos);
        }
        return out.flip();
    }

    /**
     * Reads what was written by {@link #encode}.
     *
     * @throws FrameException if it was not
     */
    public static KeepAlive decode(ByteBuffer payload) throws FrameException {
        ByteBuffer in = payload.duplicate();
        if (in.remaining() % BYTES_EACH != Long.BYTES) {
            throw new FrameException("malformed keep-alive of " + in.remaining() + " bytes");
        }
        long sentNanos = in.getLong();
        List<Ack> acks = new ArrayList<>(in.remaining() / BYTES_EACH);
        while (in.hasRemaining()) {
            acks.add(new Ack(in.getLong(), in.getLong(), in.getLong()));
        }
        return new KeepAlive(sentNanos, acks);
    }
}
