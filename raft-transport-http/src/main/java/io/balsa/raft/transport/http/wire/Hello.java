package io.balsa.raft.transport.http.wire;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import java.util.Optional;
import java.util.function.Function;

/**
 * The handshake that a node sends before it opens a stream. Request and response use only headers, so each is one
 * packet. A response with a body would wait 40 ms for a delayed TCP acknowledgement (Nagle's algorithm).
 *
 * @param receiver the node that the sender expects at this address
 * @param incarnation a random number that distinguishes the sender from another process with the same id
 * @param session present in a probe, which opens no stream, but asks whether this session's stream is still being
 *     received
 * @param address the sender's advertised address, not validated; empty if it has none
 */
public record Hello(
        NodeIdentity sender,
        ProtocolRange protocols,
        NodeId receiver,
        StreamKind kind,
        long incarnation,
        Optional<Long> session,
        Optional<String> address) {

    public static final String PATH = "/raft/v1/hello";
    public static final String STREAM_PATH = "/raft/v1/stream";
    public static final String CLUSTER = "raft-cluster";
    public static final String FROM = "raft-from";
    public static final String STORE = "raft-store";
    public static final String PROTOCOL = "raft-protocol";
    public static final String TO = "raft-to";
    public static final String STREAM = "raft-stream";
    public static final String INCARNATION = "raft-incarnation";
    public static final String SESSION = "raft-session";
    public static final String ADDRESS = "raft-address";

    /** Response header: the id of the responding node. */
    public static final String NODE = "raft-node";

    /** Response header: the size of the largest frame that the node receives. */
    public static final String MAX_FRAME = "raft-max-frame";

    /** Response header of a refusal: the reason, in one sentence. */
    public static final String REASON = "raft-reason";

    /** How a {@link #REASON} begins if the sender is known to run beside another process with its id. */
    public static final String DUPLICATE_ID = "two processes have the id";

    public static final int ACCEPTED = 204;
    public static final int MALFORMED = 400;

    /** Not 401, which the JDK's client would treat as a request for a password. */
    public static final int FORBIDDEN = 403;

    public static final int WRONG_PEER = 409;
    public static final int WRONG_PROTOCOL = 426;
    public static final int UNAVAILABLE = 503;

    private static final int HEXADECIMAL = 16;

    /** Longer values are rejected without being parsed; no valid one is that long. */
    private static final int MAX_HEADER_LENGTH = 256;

    /**
     * Parses a hello from request headers, which {@code header} looks up by name.
     *
     * @throws IllegalArgumentException with a one-sentence message that quotes nothing from the request
     */
    public static Hello read(Function<String, Optional<String>> header) {
        NodeIdentity sender = read(
                header,
                CLUSTER,
                cluster -> new NodeIdentity(
                        cluster, read(header, FROM, Hello::parseNode), read(header, STORE, Hello::parseHex)));
        return new Hello(
                sender,
                read(header, PROTOCOL, ProtocolRange::parse),
                read(header, TO, Hello::parseNode),
                read(header, STREAM, label -> StreamKind.labelled(label).orElseThrow(IllegalArgumentException::new)),
                read(header, INCARNATION, Hello::parseHex),
                header.apply(SESSION).map(_ -> read(header, SESSION, Hello::parseHex)),
                header.apply(ADDRESS).filter(address -> address.length() <= Member.MAX_ADDRESS_LENGTH));
    }

    public static NodeId parseNode(String text) {
        return NodeId.of(Long.parseLong(text));
    }

    public static String hex(long value) {
        return Long.toHexString(value);
    }

    public static long parseHex(String text) {
        return Long.parseUnsignedLong(text, HEXADECIMAL);
    }

    private static <T> T read(Function<String, Optional<String>> header, String name, Function<String, T> parser) {
        String value = header.apply(name)
                .orElseThrow(() -> new MalformedHeaderException("the header '" + name + "' is missing"));
        if (value.length() > MAX_HEADER_LENGTH) {
            throw new MalformedHeaderException("the header '" + name + "' is too long");
        }
        try {
            return parser.apply(value);
        } catch (MalformedHeaderException e) {
            throw e;
        } catch (IllegalArgumentException _) {
            throw new MalformedHeaderException("the header '" + name + "' is malformed");
        }
    }

    /**
     * An exception whose message names the faulty header. It has its own type, so that an enclosing {@code read} does
     * not replace the message.
     */
    private static final class MalformedHeaderException extends IllegalArgumentException {

        private static final long serialVersionUID = 1L;

        MalformedHeaderException(String message) {
            super(message);
        }
    }
}
