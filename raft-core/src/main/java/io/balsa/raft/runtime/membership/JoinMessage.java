package io.balsa.raft.runtime.membership;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.message.HashReply;
import io.balsa.raft.message.MalformedMessageException;
import io.balsa.raft.message.MessageCodec;
import io.balsa.raft.runtime.history.Stamp;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * What self-managed nodes tell each other outside the Raft protocol, in frames of a reserved group. Other nodes ignore that group, but
 * first decode every frame, so a {@link HashReply} serves as the envelope. Later releases may append fields, which this one ignores.
 */
public sealed interface JoinMessage {

    /** The reserved group. */
    int GROUP = -101;

    /** The kind of a {@link Greeting}, in the envelope's incarnation. */
    long GREETING = 1;

    /** The kind of an {@link Answer}. */
    long ANSWER = 2;

    /**
     * Asks whether the receiver has data. A follower relays a request to join to its leader.
     *
     * @param incarnation random for each start of the sender
     * @param sentNanos by the sender's clock
     * @param joins whether the sender asks to become a member, in case it is none
     * @param initialHash the {@link BootstrapSurvey#initialHash} of the sender
     * @param commitIndex of the sender
     */
    record Greeting(
            Member sender,
            long incarnation,
            long sentNanos,
            boolean joins,
            long initialHash,
            long commitIndex,
            Stamp stamp)
            implements JoinMessage {}

    /**
     * The reply to a greeting, whose incarnation and time it repeats.
     *
     * @param historyId a history that is known to be committed: that of the data or, from an empty node, the greeter's; otherwise 0
     * @param refusal why the sender of the greeting cannot join or, if there is no data, bootstrap; empty if nothing is known against it
     * @param confirms whether a leader answers, and has the sender of the greeting in a committed membership
     * @param last the end of the answering node's log
     */
    record Answer(
            long incarnation,
            long sentNanos,
            boolean hasData,
            long historyId,
            String refusal,
            boolean confirms,
            LogPosition last)
            implements JoinMessage {}

    default Frame toFrame(NodeId from, NodeId to) {
        byte[] content = this instanceof Greeting greeting ? encode(greeting) : encode((Answer) this);
        HashReply envelope = new HashReply(0, from, to, this instanceof Greeting ? GREETING : ANSWER, content);
        return new Frame(GROUP, Lane.URGENT, MessageCodec.encode(envelope));
    }

    private static byte[] encode(Greeting greeting) {
        byte[] start = encode(
                greeting.incarnation,
                greeting.sentNanos,
                greeting.joins,
                greeting.sender.id().value(),
                greeting.sender.address());
        ByteBuffer stamp = greeting.stamp.encode();
        return ByteBuffer.allocate(start.length + 2 * Long.BYTES + stamp.remaining())
                .put(start)
                .putLong(greeting.initialHash)
                .putLong(greeting.commitIndex)
                .put(stamp)
                .array();
    }

    private static byte[] encode(Answer answer) {
        byte[] start = encode(answer.incarnation, answer.sentNanos, answer.hasData, answer.historyId, answer.refusal);
        return ByteBuffer.allocate(start.length + 1 + 2 * Long.BYTES)
                .put(start)
                .put((byte) (answer.confirms ? 1 : 0))
                .putLong(answer.last.index())
                .putLong(answer.last.term())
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

    /**
     * The message in the envelope; empty if its kind is of a later release.
     *
     * @throws MalformedMessageException if it is invalid
     */
    static Optional<JoinMessage> of(HashReply envelope) {
        long kind = envelope.incarnation();
        if (kind != GREETING && kind != ANSWER) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(envelope.span());
        try {
            long incarnation = in.getLong();
            long sentNanos = in.getLong();
            boolean flag = in.get() != 0;
            long id = in.getLong();
            String text = readText(in);
            if (kind == ANSWER) {
                return Optional.of(new Answer(
                        incarnation,
                        sentNanos,
                        flag,
                        id,
                        text,
                        in.get() != 0,
                        new LogPosition(in.getLong(), in.getLong())));
            }
            long initialHash = in.getLong();
            long commitIndex = in.getLong();
            if (MessageCodec.stampBytes(in) == 0) {
                throw new IllegalArgumentException("a greeting without a stamp");
            }
            return Optional.of(new Greeting(
                    Member.of(id, text), incarnation, sentNanos, flag, initialHash, commitIndex, Stamp.of(in)));
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new MalformedMessageException("invalid join message of " + envelope.span().length + " bytes", e);
        }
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
