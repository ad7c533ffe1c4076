package io.balsa.raft.remote.admin;

import io.balsa.raft.remote.http.Exchange;
import io.balsa.raft.remote.http.HttpProblem;
import java.net.URI;
import java.util.regex.Pattern;

/** A same-origin check against cross-site request forgery. */
public final class OwnOrigin {

    /** Addresses, not names: the owner of a name can let it lead here, and his page would then be of our origin. */
    private static final Pattern ADDRESS = Pattern.compile("localhost|\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-fA-F:.]+]");

    private OwnOrigin() {}

    /** Throws an {@link HttpProblem} with status 403 if a browser sent the request for a page of another origin. */
    public static void refuseCrossOrigin(Exchange exchange) {
        if (isCrossOrigin(exchange)) {
            throw new HttpProblem(403, "a web page of another origin may not change this server");
        }
    }

    /**
     * Whether the request came from a page of this server, called by its address. Browsers say for each POST where it comes from; and a
     * body of this type they send nowhere else without asking there first.
     */
    public static boolean isOrigin(Exchange exchange) {
        return first(exchange, "Content-Type").startsWith("application/json") && originIsOwnAddress(exchange);
    }

    /**
     * Whether a browser sent the request for a page of another origin. Other clients send neither header. Browsers send
     * {@code Sec-Fetch-Site} only to HTTPS and loopback URLs; it stays right behind a proxy that rewrites {@code Host}.
     */
    private static boolean isCrossOrigin(Exchange exchange) {
        String site = first(exchange, "Sec-Fetch-Site");
        if (!site.isEmpty()) {
            return !site.equals("same-origin") && !site.equals("none");
        }
        return !first(exchange, "Origin").isEmpty() && !originIsOwnAddress(exchange);
    }

    private static boolean originIsOwnAddress(Exchange exchange) {
        String host = first(exchange, "Host");
        return first(exchange, "Origin").equals((exchange.isSecure() ? "https://" : "http://") + host)
                && isAddress(host);
    }

    private static boolean isAddress(String host) {
        try {
            return ADDRESS.matcher(String.valueOf(URI.create("http://" + host).getHost()))
                    .matches();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static String first(Exchange exchange, String header) {
        return exchange.header(header).orElse("");
    }
}
