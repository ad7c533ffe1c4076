package io.balsa.raft.examples.kvstore.http;

import io.balsa.raft.examples.kvstore.protocol.HttpUrls;
import io.balsa.raft.remote.admin.AdminApi;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.Right;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The parsed path of a client request.
 *
 * @param kind the resource
 * @param key the key in the path, or an empty string
 */
public record Route(Kind kind, String key) {

    /** The resources of the client API, with their HTTP methods. */
    enum Kind {
        STATS("GET"),
        HEALTH("GET"),
        LIVE("GET"),
        READY("GET"),
        METRICS("GET"),
        KEYS("GET"),
        SCAN("GET"),
        SIZE("GET"),
        STORE("GET"),
        BATCH("POST"),
        FLUSH("POST"),
        KEY("GET", "HEAD", "PUT", "DELETE"),
        CAS("POST"),
        INCREMENT("POST"),
        EXPIRE("POST"),
        TTL("GET");

        @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
        private final List<String> methods;

        Kind(String... methods) {
            this.methods = List.of(methods);
        }
    }

    private static final Map<String, Kind> PAGES = Map.ofEntries(
            Map.entry("/stats", Kind.STATS),
            Map.entry("/health", Kind.HEALTH),
            Map.entry("/health/live", Kind.LIVE),
            Map.entry("/health/ready", Kind.READY),
            Map.entry("/metrics", Kind.METRICS),
            Map.entry("/keys", Kind.KEYS),
            Map.entry("/scan", Kind.SCAN),
            Map.entry("/size", Kind.SIZE),
            Map.entry("/store", Kind.STORE),
            Map.entry("/batch", Kind.BATCH),
            Map.entry("/flush", Kind.FLUSH));

    /** Alternative paths that monitors and scripts may use. */
    private static final Map<String, String> ALIASES = Map.of(
            "/cluster/status", "/stats",
            "/cluster/members", "/admin/members",
            "/snapshot", "/admin/snapshot");

    private static final String KEYS = "/kv/";

    /** The path segments that may follow a key. */
    private static final Map<String, Kind> KEY_SUFFIXES =
            Map.of("cas", Kind.CAS, "increment", Kind.INCREMENT, "expire", Kind.EXPIRE, "ttl", Kind.TTL);

    /** Returns the allowed methods, separated by commas. */
    String methods() {
        return String.join(", ", kind.methods);
    }

    public boolean knows(String method) {
        return kind.methods.contains(method);
    }

    /** Returns the rights of which the caller needs one. The health probes need none. */
    Set<Right> rights(String method) {
        return switch (kind) {
            case LIVE, READY -> Set.of();
            case STATS, HEALTH, METRICS -> AdminApi.INSPECT;
            default -> Set.of(method.equals("GET") || method.equals("HEAD") ? Right.READ : Right.WRITE);
        };
    }

    /** Returns the target's path, with an alias replaced by the canonical path. */
    public static String pathOf(URI target) {
        String path = target.getRawPath() == null ? "" : target.getRawPath();
        return ALIASES.getOrDefault(path, path);
    }

    public static Route of(URI target) {
        String path = pathOf(target);
        Kind page = PAGES.get(path);
        if (page != null) {
            return new Route(page, "");
        }
        if (!path.startsWith(KEYS)) {
            throw new HttpProblem(
                    404,
                    "unknown route; use /kv/{key}, /kv/{key}/cas, increment, expire or ttl, /keys, /scan,"
                            + " /size, /store, /batch, /flush, /stats, /health, /metrics or /admin/");
        }
        String rest = path.substring(KEYS.length());
        int slash = rest.indexOf('/');
        String segment = slash < 0 ? rest : rest.substring(0, slash);
        Kind kind = slash < 0 ? Kind.KEY : KEY_SUFFIXES.get(rest.substring(slash + 1));
        if (kind == null) {
            throw new HttpProblem(400, "a '/' within a key must be written %2F");
        }
        try {
            return new Route(kind, HttpUrls.decodeKey(segment));
        } catch (IllegalArgumentException e) {
            throw new HttpProblem(400, String.valueOf(e.getMessage()));
        }
    }
}
