package io.balsa.raft.remote.admin;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.remote.protocol.EndpointAddress;
import io.balsa.raft.text.Endpoint;
import io.balsa.raft.text.Lists;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/** Parses the addresses that operators type. Unless stated otherwise, a method throws IllegalArgumentException for an unusable one. */
public final class ServerUrls {

    private ServerUrls() {}

    /** Parses a server's client address, which may end in the path that its API is mounted at. A URL's {@code user@} is ignored. */
    public static URI parse(String text) {
        return EndpointAddress.parse(text.strip().replaceFirst("^(\\w+://)[^@/?#\\s]*@", "$1"))
                .toUri(/* tls= */ false);
    }

    /** Parses a list of {@linkplain #parse client addresses}. */
    public static List<URI> parseList(String text) {
        return Lists.parse(text).stream().map(ServerUrls::parse).toList();
    }

    /** A client address that a server has named; empty if it is unusable or leads from HTTPS to HTTP. */
    public static Optional<URI> discovered(String text, URI namedBy) {
        try {
            return Optional.of(parse(text))
                    .filter(address -> address.getScheme().equals("https")
                            || namedBy.getScheme().equals("http"));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** Parses an address of the HTTP transport, which needs an explicit port. */
    public static URI parsePeer(String text) {
        return parse(Endpoint.parse(text).toString());
    }

    /**
     * Checks and normalizes a new member's address if the cluster's members have HTTP URLs. Any other form belongs to
     * the transport and is kept as written.
     */
    public static String peerAddress(String text, Membership cluster) {
        boolean http = cluster.members().values().stream()
                .anyMatch(member -> member.address().matches("(?i)https?://.*"));
        return http ? parsePeer(text).toString() : text;
    }
}
