package io.balsa.raft.internal.core.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.LogPosition;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Maps the messages that have no kind of their own on the wire to the frames that carry them, and back. Earlier releases decode
 * every frame and warn about an unknown kind, so these messages borrow the encoding of an older one. No other class knows that.
 *
 * <table>
 *   <caption>Borrowed encodings</caption>
 *   <tr><th>message</th><th>encoded as</th><th>recognized by</th></tr>
 *   <tr><td>RemovalInquiry</td><td>PreVote</td><td>a term from 2^60, below 2^61</td></tr>
 *   <tr><td>RemovalReply</td><td>PreVoteReply</td><td>a request term in the same range</td></tr>
 *   <tr><td>LevelProbe</td><td>PreVote</td><td>a term from 2^61</td></tr>
 *   <tr><td>LevelReply</td><td>PreVoteReply</td><td>a request term from 2^61; granted, or without a header</td></tr>
 *   <tr><td>LeaderProbe, LeaderReply</td><td>LevelProbe, LevelReply</td><td>two reserved nonces</td></tr>
 *   <tr><td>an operator's RequestVote</td><td>that of a transfer</td><td>an empty log</td></tr>
 *   <tr><td>HistoryRefusal</td><td>PreVoteReply</td><td>a request term from 2^61; refused, with a header</td></tr>
 *   <tr><td>VersionReport</td><td>HashReply</td><td>the incarnation -2^63</td></tr>
 *   <tr><td>AddressAnnouncement, AddressLookup</td><td>HashReply</td><td>group -100</td></tr>
 *   <tr><td>JoinProbe, JoinProbeReply</td><td>HashReply</td><td>group -101</td></tr>
 * </table>
 *
 * <p>A pre-vote changes no state, and every release repeats its term in the reply. Its term can therefore serve as a nonce, far
 * above any real term. Earlier releases ignore the reserved groups. In those, the incarnation of the HashReply holds the kind of
 * its content. The only other reserved group is {@link #BUNDLE_GROUP}.
 */
public final class ReleasedEncodings {

    /** The group in which hosts exchange bundles of their groups' frames. */
    public static final int BUNDLE_GROUP = -1;

    /** The group of {@link AddressAnnouncement}s and {@link AddressLookup}s. */
    public static final int ADDRESS_GROUP = -100;

    /** The group of {@link JoinMessage}s. */
    public static final int JOIN_GROUP = -101;

    static final long FIRST_REMOVAL_NONCE = 1L << 60;
    static final long FIRST_LEVEL_NONCE = 1L << 61;

    private static final long ASKS_FOR_LEADER = FIRST_LEVEL_NONCE | 0x4C45_4144_4552_3FL;
    private static final long HAS_LEADER = ASKS_FOR_LEADER + 1;
    private static final long VERSIONS = Long.MIN_VALUE;
    private static final long ADDRESS = 1;
    private static final long ADDRESS_AND_QUESTION = 2;
    private static final long ADDRESS_LOOKUP = 3;
    private static final long JOIN_PROBE = 1;
    private static final long JOIN_PROBE_REPLY = 2;

    private ReleasedEncodings() {}

    /** A transfer needs a leader, so its candidate's log is never empty. */
    static RequestVote voteRequest(long term, NodeId from, NodeId to, LogPosition last, boolean requested) {
        RequestVote.Cause ifRequested = last.index() == 0 ? RequestVote.Cause.BOOTSTRAP : RequestVote.Cause.TRANSFER;
        return new RequestVote(term, from, to, last, requested ? ifRequested : RequestVote.Cause.TIMEOUT);
    }

    // --- in pre-votes ---

    static Message carrierOf(HistoryMessage message) {
        return switch (message) {
            case LeaderProbe _ -> carrierOf(new LevelProbe(message.from(), message.to(), ASKS_FOR_LEADER));
            case LeaderReply reply ->
                carrierOf(new LevelReply(reply.from(), reply.to(), reply.hasLeader() ? HAS_LEADER : ASKS_FOR_LEADER));
            case LevelProbe probe -> new PreVote(probe.nonce(), probe.from(), probe.to(), LogPosition.ZERO);
            case LevelReply reply -> new PreVoteReply(0, reply.from(), reply.to(), reply.nonce(), /* granted= */ true);
            default -> new PreVoteReply(0, message.from(), message.to(), LevelProbe.NO_SURVEY, /* granted= */ false);
        };
    }

    static PreVote carrierOf(RemovalInquiry inquiry) {
        return new PreVote(inquiry.nonce(), inquiry.from(), inquiry.to(), LogPosition.ZERO);
    }

    static PreVoteReply carrierOf(RemovalReply reply) {
        return new PreVoteReply(
                reply.term(), reply.from(), reply.to(), reply.nonce(), reply.wouldVote(), reply.removedAt());
    }

    /** The message that the pre-vote carries, or the pre-vote itself if its term is a real one. */
    static Message contentOf(PreVote carrier) {
        if (carrier.term() == ASKS_FOR_LEADER) {
            return new LeaderProbe(carrier.from(), carrier.to());
        } else if (carrier.term() >= FIRST_LEVEL_NONCE) {
            return new LevelProbe(carrier.from(), carrier.to(), carrier.term());
        }
        return carrier.term() >= FIRST_REMOVAL_NONCE
                ? new RemovalInquiry(carrier.from(), carrier.to(), carrier.term())
                : carrier;
    }

    /** A release without headers replies to a probe as to a real pre-vote, so its refusal is still a {@link LevelReply}. */
    static Message contentOf(PreVoteReply carrier, boolean withHeader) {
        long nonce = carrier.requestTerm();
        if (nonce == ASKS_FOR_LEADER || nonce == HAS_LEADER) {
            return new LeaderReply(carrier.from(), carrier.to(), nonce == HAS_LEADER);
        } else if (nonce >= FIRST_LEVEL_NONCE) {
            return withHeader && !carrier.granted()
                    ? new HistoryRefusal(carrier.from(), carrier.to())
                    : new LevelReply(carrier.from(), carrier.to(), nonce);
        }
        return nonce >= FIRST_REMOVAL_NONCE
                ? new RemovalReply(
                        carrier.term(), carrier.from(), carrier.to(), nonce, carrier.granted(), carrier.removedAt())
                : carrier;
    }

    // --- in a reply that no leader has asked for ---

    /** Earlier releases read the content as valid hashes from index 1 on, and then ignore them, because the incarnation is unknown. */
    static HashReply carrierOf(VersionReport report) {
        byte[] engine = report.engineVersion().getBytes(UTF_8);
        int words = 4 + (engine.length + Long.BYTES - 1) / Long.BYTES;
        ByteBuffer out = ByteBuffer.allocate(words * Long.BYTES).putLong(1);
        out.putLong(report.incarnation()).putLong(report.unknownInEpoch()).putInt(report.resultsVersion());
        out.putInt(engine.length).put(engine);
        return new HashReply(report.term(), report.from(), report.to(), VERSIONS, out.array());
    }

    static NodeMessage contentOf(HashReply carrier) {
        if (carrier.incarnation() != VERSIONS) {
            return carrier;
        }
        ByteBuffer in = ByteBuffer.wrap(carrier.span()).position(Long.BYTES);
        return new VersionReport(
                carrier.term(),
                carrier.from(),
                carrier.to(),
                in.getLong(),
                in.getLong(),
                in.getInt(),
                new String(NodeMessageCodec.bytes(in), UTF_8));
    }

    // --- in reserved groups ---

    /** The payload of a frame of {@link #ADDRESS_GROUP}. */
    public static List<ByteBuffer> encode(NodeId from, NodeId to, AddressAnnouncement message) {
        long kind = message.asksBack() ? ADDRESS_AND_QUESTION : ADDRESS;
        return MessageCodec.encode(
                new HashReply(0, from, to, kind, message.address().getBytes(UTF_8)));
    }

    /** The payload of a frame of {@link #ADDRESS_GROUP}. The node's id takes the place of the term. */
    public static List<ByteBuffer> encode(NodeId from, NodeId to, AddressLookup message) {
        return MessageCodec.encode(new HashReply(
                message.node().value(),
                from,
                to,
                ADDRESS_LOOKUP,
                message.address().getBytes(UTF_8)));
    }

    /** The payload of a frame of {@link #JOIN_GROUP}. */
    public static List<ByteBuffer> encode(NodeId from, NodeId to, JoinMessage message) {
        return MessageCodec.encode(
                message instanceof JoinProbe joinProbe
                        ? new HashReply(0, from, to, JOIN_PROBE, JoinMessageCodec.encode(joinProbe))
                        : new HashReply(
                                0, from, to, JOIN_PROBE_REPLY, JoinMessageCodec.encode((JoinProbeReply) message)));
    }

    /**
     * Decodes a frame of {@link #ADDRESS_GROUP}; empty if its kind is of a later release.
     *
     * @throws MalformedMessageException if the frame is invalid
     */
    public static Optional<AddressAnnouncement> decodeAnnouncement(ByteBuffer payload) {
        HashReply carrier = carrierIn(payload);
        long kind = carrier.incarnation();
        if (carrier.span().length > Member.MAX_ADDRESS_LENGTH) {
            throw new MalformedMessageException("a client address of " + carrier.span().length + " bytes");
        }
        return kind == ADDRESS || kind == ADDRESS_AND_QUESTION
                ? Optional.of(new AddressAnnouncement(new String(carrier.span(), UTF_8), kind == ADDRESS_AND_QUESTION))
                : Optional.empty();
    }

    /**
     * Decodes a frame of {@link #ADDRESS_GROUP}; empty if it is of another kind.
     *
     * @throws MalformedMessageException if the frame is invalid
     */
    public static Optional<AddressLookup> decodeLookup(ByteBuffer payload) {
        HashReply carrier = carrierIn(payload);
        if (carrier.incarnation() != ADDRESS_LOOKUP) {
            return Optional.empty();
        }
        if (carrier.term() < 1 || carrier.span().length > Member.MAX_ADDRESS_LENGTH) {
            throw new MalformedMessageException(
                    "a client address of " + carrier.span().length + " bytes for node " + carrier.term());
        }
        return Optional.of(new AddressLookup(NodeId.of(carrier.term()), new String(carrier.span(), UTF_8)));
    }

    /**
     * Decodes a frame of {@link #JOIN_GROUP}; empty if its kind is of a later release.
     *
     * @throws MalformedMessageException if the frame is invalid
     */
    public static Optional<JoinMessage> decodeJoinMessage(ByteBuffer payload) {
        HashReply carrier = carrierIn(payload);
        ByteBuffer content = ByteBuffer.wrap(carrier.span());
        try {
            if (carrier.incarnation() == JOIN_PROBE) {
                return Optional.of(JoinMessageCodec.decodeJoinProbe(content));
            }
            return carrier.incarnation() == JOIN_PROBE_REPLY
                    ? Optional.of(JoinMessageCodec.decodeReply(content))
                    : Optional.empty();
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new MalformedMessageException("invalid join message of " + carrier.span().length + " bytes", e);
        }
    }

    private static HashReply carrierIn(ByteBuffer payload) {
        Message message = MessageCodec.decode(payload);
        if (message instanceof HashReply carrier) {
            return carrier;
        }
        throw new MalformedMessageException("a " + message.getClass().getSimpleName() + " in a reserved group");
    }
}
