package io.balsa.raft.remote.http;

import java.io.IOException;
import java.util.Set;

/**
 * An operation of an endpoint.
 *
 * @param method the HTTP method; a GET route also serves HEAD
 * @param path an exact path, or a prefix followed by {@code *}
 * @param rights the caller needs one of these for the request's group; if empty, the route is public
 * @param maxBodyBytes a longer body is refused with status 413
 * @param handler produces the response
 * @param scope which groups a request concerns
 */
public record Route(String method, String path, Set<Right> rights, int maxBodyBytes, Handler handler, Scope scope) {

    private static final int DEFAULT_BODY_BYTES = 64 << 10;

    /** Handles requests concurrently, each on its own thread. */
    @FunctionalInterface
    public interface Handler {

        /** May block, and may throw {@link HttpProblem}. */
        Response handle(Request request) throws IOException, InterruptedException;
    }

    /** Which groups a request concerns. */
    public enum Scope {
        /** The one in its {@code group} parameter. */
        ONE_GROUP,
        /** Any number of them; the handler must check {@link Caller#may} for each. */
        ANY_GROUPS
    }

    public Route {
        rights = Set.copyOf(rights);
    }

    /** A route for one group. */
    public Route(String method, String path, Set<Right> rights, int maxBodyBytes, Handler handler) {
        this(method, path, rights, maxBodyBytes, handler, Scope.ONE_GROUP);
    }

    /** A route that needs this right and accepts 64 KiB. */
    public static Route of(String method, String path, Right right, Handler handler) {
        return of(method, path, Set.of(right), handler);
    }

    /** A route that needs one of these rights and accepts 64 KiB. */
    public static Route of(String method, String path, Set<Right> rights, Handler handler) {
        return new Route(method, path, rights, rights.isEmpty() ? 0 : DEFAULT_BODY_BYTES, handler);
    }

    /** Whether this route covers a path. */
    public boolean matches(String requested) {
        return path.endsWith("*") ? requested.regionMatches(0, path, 0, path.length() - 1) : path.equals(requested);
    }
}
