package io.balsa.raft.remote.protocol;

import io.balsa.raft.cluster.Member;
import java.net.URI;
import java.net.URISyntaxException;

/** Parses endpoint addresses. */
public final class EndpointAddress {

    private EndpointAddress() {}

    /** Turns {@code host:port} or a URL into a URL without a trailing slash, or throws {@link IllegalArgumentException}. */
    public static URI parse(String address, String defaultScheme) {
        String text = address.strip();
        boolean hasScheme = text.contains("://");
        try {
            URI uri = new URI((hasScheme ? text : defaultScheme + "://" + text).replaceFirst("/$", ""));
            if (("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))
                    && uri.getHost() != null
                    && uri.getPort() <= 65_535
                    && (hasScheme || uri.getPort() >= 0)
                    && uri.getUserInfo() == null
                    && uri.getQuery() == null
                    && uri.getFragment() == null
                    && uri.toASCIIString().length() <= Member.MAX_ADDRESS_LENGTH) {
                return uri;
            }
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(complaint(address), e);
        }
        throw new IllegalArgumentException(complaint(address));
    }

    private static String complaint(String address) {
        return "'" + address + "' is not an endpoint address; expected host:port or http[s]://host[:port][/path]";
    }
}
