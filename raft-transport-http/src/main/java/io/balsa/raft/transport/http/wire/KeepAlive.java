package io.balsa.raft.transport.http.wire;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A message sent on each stream several times per silence timeout. It shows that the sender is alive, and acknowledges
 * the streams that the sender receives from the peer. HTTP itself confirms nothing until a request's body has ended.
 *
 * @param sentNanos the sender's clock; the peer only echoes it
 */
public record KeepAlive(long sentNanos, List<Ack> acks) {

    /**
     * Acknowledges the stream of one session.
     *
     * @param echoNanos the {@link KeepAlive#sentNanos} of the last keep-alive on that stream; 0 if there was none
     * @param heldNanos how long ago that keep-alive arrived; the peer subtracts this to get the round-trip time
     */
    public record Ack(long session, long echoNanos, long heldNanos) {}

    private static final int ACK_BYTES = 3 * Long.BYTES;

    public ByteBuffer encode() {
        ByteBuffer out = ByteBuffer.allocate(Long.BYTES + ACK_BYTES * acks.size());
        out.putLong(sentNanos);
        for (Ack ack : acks) {
            out.putLong(ack.session).putLong(ack.echoNanos).putLong(ack.heldNanos);
        }
        return out.flip();
    }

    /** Decodes the output of {@link #encode}, and throws for anything else. */
    public static KeepAlive decode(ByteBuffer payload) throws FrameException {
        ByteBuffer in = payload.duplicate();
        if (in.remaining() % ACK_BYTES != Long.BYTES) {
            throw new FrameException("malformed keep-alive of " + in.remaining() + " bytes");
        }
        long sentNanos = in.getLong();
        List<Ack> acks = new ArrayList<>(in.remaining() / ACK_BYTES);
        while (in.hasRemaining()) {
            acks.add(new Ack(in.getLong(), in.getLong(), in.getLong()));
        }
        return new KeepAlive(sentNanos, acks);
    }
}
