package io.balsa.raft.remote.protocol;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.text.Endpoint;
import java.net.URI;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address at which clients reach a server: an {@link Endpoint}, and the path that the server's API is mounted at.
 *
 * @param path empty, or with a leading slash and no trailing one
 * @param impliesPort whether the scheme stood for the port
 */
public record EndpointAddress(Endpoint server, String path, boolean impliesPort) {

    private static final Pattern PARTS = Pattern.compile("(?s)(?<server>(?:\\w+://)?+[^/]*+)(?<path>[^?#]*?)/?");

    /**
     * Parses {@code host:port} or a URL, or throws {@link IllegalArgumentException} if it has a user or no client could connect to it.
     * The exception never holds a password.
     */
    public static EndpointAddress parse(String text) {
        try {
            return parseVerbosely(text);
        } catch (IllegalArgumentException e) {
            throw text.contains("@")
                    ? new IllegalArgumentException("'***" + text.substring(text.lastIndexOf('@'))
                            + "' is not an address: expected host:port or http[s]://host[:port][/path], without a user")
                    : e;
        }
    }

    private static EndpointAddress parseVerbosely(String text) {
        Matcher parts = PARTS.matcher(text.strip());
        if (text.length() > Member.MAX_ADDRESS_LENGTH
                || !parts.matches()
                || parts.group("server").contains("@")) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not an address: expected host:port or http[s]://host[:port][/path]");
        }
        String server = parts.group("server");
        Endpoint parsed = Endpoint.parseUrl(server);
        if (parsed.port() == 0) {
            throw new IllegalArgumentException("'" + text + "' is not an address to connect to: its port is 0");
        }
        EndpointAddress address = new EndpointAddress(parsed, parts.group("path"), !server.matches(".*:\\d+"));
        if (address.toUri(/* tls= */ true).toASCIIString().length() > Member.MAX_ADDRESS_LENGTH) {
            throw new IllegalArgumentException("'" + text + "' is not an address: it is too long");
        }
        return address;
    }

    /**
     * The URL with an explicit port, so that the spellings of one address give equal URLs.
     *
     * @param tls whether an address without a scheme means HTTPS
     */
    public URI toUri(boolean tls) {
        boolean https = server.isHttps() || (tls && server.scheme() == Endpoint.Scheme.NONE);
        return URI.create((https ? "https://" : "http://") + server.toUri().getRawAuthority() + path);
    }

    /** Like {@link #toUri}, but an implied port stays implied, as it is in the {@code Host} header of a request. */
    public URI toAdvertisedUri(boolean tls) {
        URI uri = toUri(tls);
        return impliesPort ? URI.create(uri.getScheme() + "://" + uri.getHost() + path) : uri;
    }
}
