package io.balsa.raft.transport.http.wire;

import io.balsa.raft.text.Endpoint;
import java.net.IDN;
import java.net.InetSocketAddress;
import java.net.URI;

/**
 * An address to listen at or to dial.
 *
 * @param host a name or an IP literal; an IPv6 literal is in brackets
 * @param port up to 65535; 0 listens on any free port
 */
public record Address(String host, int port) {

    /** Parses an address to listen at; throws {@link IllegalArgumentException} if it is malformed. */
    public static Address parse(String text) {
        return of(Endpoint.parse(text));
    }

    /**
     * Parses an address to dial. The result's {@link #toString} is ASCII.
     *
     * @param tls whether the transport that dials uses TLS
     * @throws IllegalArgumentException if that transport cannot dial the address
     */
    public static Address ofPeer(String text, boolean tls) {
        Endpoint parsed = Endpoint.parse(text);
        if (parsed.isHttps() && !tls) {
            throw new IllegalArgumentException(text + " uses https, but this server has no TLS");
        }
        if (parsed.port() == 0) {
            throw new IllegalArgumentException("'" + text + "' cannot be used: port 0 is only for listening");
        }
        try {
            var _ = parsed.toUri(); // throws if no URI can hold the host
            Address address = of(parsed);
            // A TLS server name has no trailing dot (RFC 6066, section 3), and the JDK's client does not remove it.
            return tls ? new Address(address.host.replaceFirst("\\.$", ""), address.port) : address;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("'" + text + "' cannot be used: " + e.getMessage(), e);
        }
    }

    private static Address of(Endpoint endpoint) {
        String host = endpoint.host();
        return new Address(host.contains(":") ? "[" + host + "]" : IDN.toASCII(host), endpoint.port());
    }

    public Address withPort(int other) {
        return new Address(host, other);
    }

    /** Resolves the host on every call, subject to the JVM's DNS cache. */
    public InetSocketAddress resolved() {
        String bare = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
        return new InetSocketAddress(bare, port);
    }

    /** The URI of a request to this address. The path must begin with a slash. */
    public URI uri(boolean secured, String pathAndQuery) {
        return URI.create((secured ? "https://" : "http://") + this + pathAndQuery);
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
