package io.balsa.raft.internal.core.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.storage.LogPosition;
import java.nio.ByteBuffer;

/** Encodes the content of a {@link JoinMessage}. Later releases may append fields, which this codec ignores. */
final class JoinMessageCodec {

    private JoinMessageCodec() {}

    static byte[] encode(JoinProbe joinProbe) {
        byte[] start = encode(
                joinProbe.incarnation(),
                joinProbe.sentNanos(),
                joinProbe.joins(),
                joinProbe.sender().id().value(),
                joinProbe.sender().address());
        ByteBuffer header = joinProbe.header().duplicate();
        return ByteBuffer.allocate(start.length + 4 * Long.BYTES + header.remaining())
                .put(start)
                .putLong(joinProbe.initialHash())
                .putLong(joinProbe.commitIndex())
                .put(header)
                .putLong(joinProbe.heard().index())
                .putLong(joinProbe.heard().term())
                .array();
    }

    static byte[] encode(JoinProbeReply reply) {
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

    static JoinProbe decodeJoinProbe(ByteBuffer in) {
        long incarnation = in.getLong();
        long sentNanos = in.getLong();
        boolean joins = in.get() != 0;
        Member sender = Member.of(in.getLong(), readText(in));
        long initialHash = in.getLong();
        long commitIndex = in.getLong();
        int headerBytes = MessageCodec.headerBytes(in);
        if (headerBytes == 0) {
            throw new IllegalArgumentException("a join probe without a header");
        }
        ByteBuffer header = in.slice(in.position(), headerBytes);
        in.position(in.position() + headerBytes);
        LogPosition heard = MessageCodec.position(in);
        return new JoinProbe(sender, incarnation, sentNanos, joins, initialHash, commitIndex, header, heard);
    }

    static JoinProbeReply decodeReply(ByteBuffer in) {
        return new JoinProbeReply(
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
