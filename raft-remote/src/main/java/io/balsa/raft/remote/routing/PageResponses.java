package io.balsa.raft.remote.routing;

import io.balsa.raft.remote.http.Response;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.Set;

/** The responses of the live page that depend on no node. */
public final class PageResponses {

    /** How many browsers can watch at once. */
    public static final int MOST_BROWSERS = 16;

    private static final String DIRECTORY = "/io/balsa/raft/remote/live/";

    /** Nothing is fetched from elsewhere, nothing runs that did not come from here, and no other page can frame this one. */
    private static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
                    + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private static final Set<String> FILES = Set.of(
            "index.html",
            "host.html",
            "style.css",
            "icon.svg",
            "page.js",
            "stream.js",
            "host.js",
            "cluster.js",
            "diagram.js",
            "logs.js",
            "charts.js",
            "events.js");

    private PageResponses() {}

    /** A file of the page. The empty name stands for the page itself. */
    public static Response file(String requested) throws IOException {
        String name = requested.isEmpty() ? "index.html" : requested;
        if (!FILES.contains(name)) {
            return Response.error(404, "there is no such page");
        }
        String type = switch (name.substring(name.indexOf('.'))) {
            case ".html" -> "text/html; charset=utf-8";
            case ".css" -> "text/css; charset=utf-8";
            case ".svg" -> "image/svg+xml";
            default -> "text/javascript; charset=utf-8";
        };
        try (InputStream file =
                Objects.requireNonNull(PageResponses.class.getResourceAsStream(DIRECTORY + name), name)) {
            return Response.of(200, type, file.readAllBytes())
                    .with("Content-Security-Policy", POLICY)
                    .with("Referrer-Policy", "no-referrer")
                    .with("Cache-Control", "no-cache");
        }
    }

    /** The refusal of a browser beyond {@link #MOST_BROWSERS}. */
    public static Response tooManyBrowsers() {
        return Response.error(503, "at most " + MOST_BROWSERS + " browsers can watch")
                .with("Retry-After", "5");
    }
}
