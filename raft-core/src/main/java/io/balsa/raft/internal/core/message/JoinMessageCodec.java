package io.balsa.raft.internal.core.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.storage.LogPosition;
import java.nio.ByteBuffer;

/** Encodes the content of a {@link JoinMessage}. Later releases may append fields, which this codec ignores. */
final class JoinMessageCodec {

    private JoinMessageCodec() {}

    static byte[] encode(Greeting greeting) {
        byte[] start = encode(
                greeting.incarnation(),
                greeting.sentNanos(),
                greeting.joins(),
                greeting.sender().id().value(),
                greeting.sender().address());
        ByteBuffer stamp = greeting.stamp().duplicate();
        return ByteBuffer.allocate(start.length + 4 * Long.BYTES + stamp.remaining())
                .put(start)
                .putLong(greeting.initialHash())
                .putLong(greeting.commitIndex())
                .put(stamp)
                .putLong(greeting.heard().index())
                .putLong(greeting.heard().term())
                .array();
    }

    static byte[] encode(GreetingReply reply) {
        byte[] start =
                encode(reply.incarnation(), reply.sentNanos(), reply.hasData(), reply.historyId(), reply.refusal());
        return ByteBuffer.allocate(start.length + 1 + 2 * Long.BYTES)
                .put(start)
                .put((byte) (reply.confirms() ? 1 : 0))
                .putLong(reply.last().index())
                .putLong(reply.last().term())
                .array();
    }

    /** The fields with which both kinds begin. */
    private static byte[] encode(long incarnation, long sentNanos, boolean flag, long id, String text) {
        byte[] bytes = text.getBytes(UTF_8);
        return ByteBuffer.allocate(3 * Long.BYTES + 1 + Integer.BYTES + bytes.length)
                .putLong(incarnation)
                .putLong(sentNanos)
                .put((byte) (flag ? 1 : 0))
                .putLong(id)
                .putInt(bytes.length)
                .put(bytes)
                .array();
    }

    static Greeting decodeGreeting(ByteBuffer in) {
        long incarnation = in.getLong();
        long sentNanos = in.getLong();
        boolean joins = in.get() != 0;
        Member sender = Member.of(in.getLong(), readText(in));
        long initialHash = in.getLong();
        long commitIndex = in.getLong();
        int stampBytes = MessageCodec.stampBytes(in);
        if (stampBytes == 0) {
            throw new IllegalArgumentException("a greeting without a stamp");
        }
        ByteBuffer stamp = in.slice(in.position(), stampBytes);
        in.position(in.position() + stampBytes);
        LogPosition heard = MessageCodec.position(in);
        return new Greeting(sender, incarnation, sentNanos, joins, initialHash, commitIndex, stamp, heard);
    }

    static GreetingReply decodeReply(ByteBuffer in) {
        return new GreetingReply(
                in.getLong(),
                in.getLong(),
                in.get() != 0,
                in.getLong(),
                readText(in),
                in.get() != 0,
                MessageCodec.position(in));
    }

    private static String readText(ByteBuffer in) {
        int length = in.getInt();
        if (length < 0 || length > Math.min(in.remaining(), Short.MAX_VALUE)) {
            throw new IllegalArgumentException("a text of " + length + " bytes");
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return new String(bytes, UTF_8);
    }
}
