package io.balsa.raft.transport.http.wire;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import java.util.Optional;
import java.util.function.Function;

/**
 * What a server says of itself before it opens a stream, in the headers of a request without a body: an answer without a
 * body is one packet, while one with a body would wait 40 ms for an acknowledgement (Nagle).
 *
 * @param sender who wants to send
 * @param protocols what it speaks
 * @param receiver who it believes to talk to
 * @param kind which stream it wants to open
 * @param incarnation drawn when the sender's process began: two that differ are two processes
 * @param session of which stream it wants to know whether it is still heard, instead of opening one
 * @param address where the sender says it is reached, not validated; empty if it does not know or is an older release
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

    /** In an answer: who answers. */
    public static final String NODE = "raft-node";

    /** In a refusal: why, in one sentence. */
    public static final String REASON = "raft-reason";

    public static final int ACCEPTED = 204;
    public static final int MALFORMED = 400;

    /** Not 401, for then the client would look for a password. */
    public static final int FORBIDDEN = 403;

    public static final int WRONG_PEER = 409;
    public static final int WRONG_PROTOCOL = 426;
    public static final int UNAVAILABLE = 503;

    private static final int HEXADECIMAL = 16;

    /** No header of ours is longer; what is gets no parser to chew on. */
    private static final int MAX_HEADER_LENGTH = 256;

    /**
     * Reads a hello from the headers of a request.
     *
     * @param header the value of a header, if it is there
     * @throws IllegalArgumentException in one sentence that repeats nothing the peer has written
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
                header.apply(SESSION).map(ignored -> read(header, SESSION, Hello::parseHex)),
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
        } catch (IllegalArgumentException e) {
            throw new MalformedHeaderException("the header '" + name + "' is malformed");
        }
    }

    /** Says which header is wrong, and keeps the sentence when one is read within another. */
    private static final class MalformedHeaderException extends IllegalArgumentException {

        private static final long serialVersionUID = 1L;

        MalformedHeaderException(String message) {
            super(message);
        }
    }
}
