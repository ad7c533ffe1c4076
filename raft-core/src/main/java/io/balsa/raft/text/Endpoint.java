package io.balsa.raft.text;

import java.net.IDN;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A network address: {@code host:7001}, {@code [::1]:7001}, {@code http://host:7001} or {@code https://host:7001/}.
 * Parsing never resolves a name.
 *
 * @param scheme the scheme that was written, if any
 * @param host a name or an IP literal, as written but without brackets
 * @param port 0 to 65535; 0 is only useful for listening
 */
public record Endpoint(Scheme scheme, String host, int port) {

    /** The scheme of an address. */
    public enum Scheme {
        /** No scheme was written. */
        NONE,
        /** {@code http://}. */
        HTTP,
        /** {@code https://}. */
        HTTPS
    }

    private static final int MAX_PORT = 65_535;
    private static final Pattern ADDRESS = Pattern.compile("(?:(?<scheme>(?i:https?))://(?<user>[^@/?#\\s]*@)?)?"
            + "(?:\\[(?<bracketed>[^\\]]+)]|(?<host>[^:/\\[]+))(?::0*(?<port>\\d{1,9}))?/?");
    private static final Pattern NAME = Pattern.compile("[\\p{L}\\w][\\p{L}\\w.-]*");
    private static final Pattern DOTTED_QUAD = Pattern.compile("\\d+\\.\\d+\\.\\d+\\.[\\d.]+");
    private static final Pattern IPV6 = Pattern.compile("([\\p{XDigit}:.]+)(%[\\w.-]+|)");
    private static final Pattern LEADING_ZEROS = Pattern.compile("\\b0+(?=\\d)");
    private static final Pattern WILDCARD = Pattern.compile("0+(?:[.:]0+)*+");

    /** The groups of a host name the same few addresses. */
    private static final AtomicReferenceArray<@Nullable Spelling> RECENT = new AtomicReferenceArray<>(61);

    private record Spelling(String text, String canonical) {}

    /**
     * Validates host and port.
     *
     * @throws IllegalArgumentException if either is invalid
     */
    public Endpoint {
        Objects.requireNonNull(scheme, "scheme");
        if (!isHost(host)) {
            throw new IllegalArgumentException("'" + host + "' is not a host name or IP address");
        }
        if (port < 0 || port > MAX_PORT) {
            throw new IllegalArgumentException("the port must be 0 to " + MAX_PORT + ", not " + port);
        }
    }

    /**
     * Parses an address with an explicit port. The scheme is optional and case-insensitive.
     *
     * @throws IllegalArgumentException if the text is not such an address, or has a user, path or query
     */
    public static Endpoint parse(String text) {
        Matcher address = ADDRESS.matcher(text.strip());
        if (!address.matches() || address.group("port") == null || address.group("user") != null) {
            throw malformed(text);
        }
        return of(address, text);
    }

    /**
     * Parses the base URL of an HTTP server. Unlike {@link #parse}, this lets a scheme imply port 80 or 443, and ignores
     * {@code user@} as the JDK's HTTP client does.
     *
     * @throws IllegalArgumentException if the text is not such a URL, or has a path or query
     */
    public static Endpoint parseUrl(String text) {
        Matcher address = ADDRESS.matcher(text.strip());
        if (!address.matches() || (address.group("port") == null && address.group("scheme") == null)) {
            throw malformed(text);
        }
        return of(address, text);
    }

    /** Like {@link #parse}, but empty for any other text, such as an address of a custom transport. */
    public static Optional<Endpoint> tryParse(String text) {
        try {
            return Optional.of(parse(text));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /**
     * Returns a text that is equal for all spellings of one host and port, whatever their scheme. Two names of one machine stay
     * different. Text that is not an address is returned as it is.
     */
    public static String canonical(String text) {
        int slot = Math.floorMod(text.hashCode(), RECENT.length());
        Spelling known = RECENT.get(slot);
        if (known == null || !known.text.equals(text)) {
            Optional<String> canonical = tryParse(text).map(address -> address.canonicalHost() + ":" + address.port);
            if (canonical.isEmpty()) {
                return text;
            }
            known = new Spelling(text, canonical.get());
            RECENT.set(slot, known);
        }
        return known.canonical;
    }

    /** Whether two texts have the same {@linkplain #canonical canonical form}. */
    public static boolean isSame(String one, String other) {
        return one.equals(other) || canonical(one).equals(canonical(other));
    }

    /** Whether the host stands for all interfaces, as {@code 0.0.0.0} and {@code [::]} do. */
    public boolean isWildcard() {
        return WILDCARD.matcher(canonicalHost()).matches();
    }

    /** Whether the address was written with {@code https://}. */
    public boolean isHttps() {
        return scheme == Scheme.HTTPS;
    }

    /** Returns {@code host:port}, with an IPv6 literal in brackets. */
    public String authority() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    /** Returns this address with another port. */
    public Endpoint withPort(int other) {
        return new Endpoint(scheme, host, other);
    }

    /** Resolves the host, which may block. The result is unresolved if the host is unknown. */
    public InetSocketAddress toSocketAddress() {
        return new InetSocketAddress(host, port);
    }

    /**
     * Returns a URI without a path. The scheme defaults to {@code http}, and an international name is converted to ASCII.
     *
     * @throws IllegalArgumentException if {@link URI} does not support the host, such as a name with an underscore
     */
    public URI toUri() {
        String ascii = host.contains(":") ? authority() : IDN.toASCII(host) + ":" + port;
        if (!isUriAuthority(ascii)) {
            throw new IllegalArgumentException("the JDK's HTTP client cannot connect to the host '" + host
                    + "'; use a full IP address, or a name of ASCII letters, digits and hyphens without underscores");
        }
        return URI.create((isHttps() ? "https://" : "http://") + ascii);
    }

    @Override
    public String toString() {
        return scheme == Scheme.NONE ? authority() : scheme.name().toLowerCase(Locale.ROOT) + "://" + authority();
    }

    private String canonicalHost() {
        Matcher literal = IPV6.matcher(host);
        try {
            if (host.contains(":") && literal.matches()) { // the JDK never looks up a host in brackets
                return InetAddress.getByName("[" + literal.group(1) + "]").getHostAddress() + literal.group(2);
            }
            return DOTTED_QUAD.matcher(host).matches()
                    ? LEADING_ZEROS.matcher(host).replaceAll("")
                    : IDN.toASCII(host).toLowerCase(Locale.ROOT);
        } catch (UnknownHostException _) {
            return host; // no transport can dial it
        }
    }

    private static Endpoint of(Matcher address, String text) {
        String written = address.group("scheme");
        Scheme scheme = written == null ? Scheme.NONE : Scheme.valueOf(written.toUpperCase(Locale.ROOT));
        String host = address.group(address.group("host") == null ? "bracketed" : "host");
        String port = Objects.requireNonNullElse(address.group("port"), scheme == Scheme.HTTPS ? "443" : "80");
        try {
            return new Endpoint(scheme, host, Integer.parseInt(port));
        } catch (IllegalArgumentException e) {
            throw text.contains("@")
                    ? malformed(text) // the supposed host may be part of a password
                    : new IllegalArgumentException("'" + text + "' is not an address: " + e.getMessage(), e);
        }
    }

    private static IllegalArgumentException malformed(String text) {
        return new IllegalArgumentException("'" + text.replaceFirst("(?s)^.*@", "***@")
                + "' is not an address: expected host:port, [IPv6]:port, http://host:port or https://host:port");
    }

    private static boolean isHost(String host) {
        if (host.contains(":")) {
            Matcher literal = IPV6.matcher(host);
            return literal.matches() && isUriAuthority("[" + literal.group(1) + "]");
        }
        if (DOTTED_QUAD.matcher(host).matches()) {
            return isUriAuthority(host);
        }
        return NAME.matcher(host).matches()
                && !host.contains("..")
                && !toAscii(host).isEmpty();
    }

    private static String toAscii(String name) {
        try {
            return IDN.toASCII(name);
        } catch (RuntimeException e) { // a very long label gets no more specific exception
            throw new IllegalArgumentException("'" + name + "' is not a host name: " + e.getMessage(), e);
        }
    }

    private static boolean isUriAuthority(String authority) {
        try {
            return new URI("http://" + authority).getHost() != null;
        } catch (URISyntaxException _) {
            return false;
        }
    }
}
