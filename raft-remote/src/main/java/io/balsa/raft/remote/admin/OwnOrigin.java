package io.balsa.raft.remote.admin;

import io.balsa.raft.remote.http.Exchange;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.routing.Router;
import java.net.URI;
import java.util.regex.Pattern;

/** A same-origin check against cross-site request forgery. */
public final class OwnOrigin {

    /** Excludes DNS names: a name can be rebound to this server, which would give its pages this server's origin. */
    private static final Pattern ADDRESS = Pattern.compile("localhost|\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-fA-F:.]+]");

    private OwnOrigin() {}

    /** Throws an {@link HttpProblem} with status 403 if a browser sent the request for a page of another origin. */
    public static void refuseCrossOrigin(Exchange exchange) {
        if (isCrossOrigin(exchange)) {
            throw new HttpProblem(403, "a web page of another origin may not change this server");
        }
    }

    /**
     * Whether a page of this server, loaded by IP address or as localhost, sent the request. Browsers send {@code Origin} with every
     * POST, and send JSON to another origin only after a preflight request.
     */
    public static boolean isOrigin(Exchange exchange) {
        return first(exchange, "Content-Type").startsWith("application/json") && originIsOwnAddress(exchange);
    }

    /**
     * Whether a browser sent the request for a page of another origin. Other clients send neither header. Browsers send
     * {@code Sec-Fetch-Site} only to HTTPS and loopback URLs; it stays right behind a proxy that rewrites {@code Host}.
     * Without that header this check is stricter than the router's, because it cannot rely on credentials to stop DNS rebinding.
     */
    private static boolean isCrossOrigin(Exchange exchange) {
        return first(exchange, "Sec-Fetch-Site").isEmpty()
                ? !first(exchange, "Origin").isEmpty() && !originIsOwnAddress(exchange)
                : Router.isCrossOrigin(exchange);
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
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private static String first(Exchange exchange, String header) {
        return exchange.header(header).orElse("");
    }
}
