package io.balsa.raft.remote.admin;

import io.balsa.raft.RaftNode;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.Request;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.remote.http.Route;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * The routes below {@code /admin/}: the bootstrap, membership and its policy, leadership, feature levels, snapshots and digests.
 * Thread-safe.
 *
 * <p>200 means that the operation completed; 409 that it was refused; 307 and 503 that it had no effect; 504 that the
 * outcome is unknown. Changes, exports, the log and digests need {@link Right#ADMIN}; {@link Right#READ} suffices for the rest.
 */
public final class AdminApi implements Route.Handler {

    /** The longest request body. */
    public static final int MAX_BODY_BYTES = 16 << 10;

    /** Either right allows inspecting a node. */
    public static final Set<Right> INSPECT = Set.of(Right.READ, Right.ADMIN);

    private static final Duration DIGEST_LEASE = Duration.ofSeconds(30);

    private final IntFunction<RaftNode> nodes;
    private final AddressBook addresses;
    private final Downloads downloads;
    private final Digests digests = new Digests(DIGEST_LEASE);

    /**
     * Creates the API.
     *
     * @param nodes finds a group's node, or throws {@link HttpProblem}
     * @param staging holds each export until it is downloaded; empty for the JVM's temporary directory
     */
    public AdminApi(IntFunction<RaftNode> nodes, AddressBook addresses, Optional<Path> staging) {
        this.nodes = nodes;
        this.addresses = addresses;
        this.downloads = new Downloads(staging);
    }

    /** The routes to mount. */
    public List<Route> routes() {
        String path = AdminRoute.PREFIX + "*";
        return List.of(
                new Route("GET", path, INSPECT, MAX_BODY_BYTES, this),
                new Route("POST", path, Set.of(Right.ADMIN), MAX_BODY_BYTES, this),
                new Route("DELETE", path, Set.of(Right.ADMIN), MAX_BODY_BYTES, this));
    }

    /** Whether this method and path name an operation. */
    public static boolean supports(String method, String path) {
        if (path.equals(BootstrapCall.PATH)) {
            return method.equals("POST");
        }
        try {
            return AdminRoute.of(path).kind().knows(method);
        } catch (HttpProblem _) {
            return false;
        }
    }

    /** Checks the caller's rights and runs the request. Waits up to six minutes for each step, and an hour for an activation. */
    @Override
    public Response handle(Request request) throws IOException {
        return handle(request, request.path());
    }

    /** Handles a request that arrived at an alias of {@code path}. */
    public Response handle(Request request, String path) throws IOException {
        if (path.equals(BootstrapCall.PATH)) {
            return bootstrap(request);
        }
        AdminRoute route = AdminRoute.of(path);
        String method = request.exchange().method();
        if (!route.kind().knows(method)) {
            String methods = route.kind().methods();
            return Response.error(405, "allowed methods: " + methods).with("Allow", methods);
        }
        boolean changes = !method.equals("GET") || route.kind() == AdminRoute.Kind.EXPORT; // an export takes a snapshot
        boolean readsCommands = route.kind() == AdminRoute.Kind.LOG;
        request.caller().require(changes || readsCommands ? Set.of(Right.ADMIN) : INSPECT, request.group());
        if (changes) {
            OwnOrigin.refuseCrossOrigin(request.exchange());
        }
        allowOnly(route.kind().parameters(method), request);
        return new AdminCall(nodes.apply(request.group()), addresses, downloads, digests, request).run(route);
    }

    private Response bootstrap(Request request) throws IOException {
        if (!request.exchange().method().equals("POST")) {
            return Response.error(405, "allowed methods: POST").with("Allow", "POST");
        }
        request.caller().require(Set.of(Right.ADMIN), request.group());
        OwnOrigin.refuseCrossOrigin(request.exchange());
        allowOnly(List.of(), request);
        return new BootstrapCall(nodes.apply(request.group()), request).run();
    }

    /** Ignoring a misspelt parameter would make a conditional change unconditional. */
    private static void allowOnly(List<String> allowed, Request request) {
        for (String name : request.parameters().keySet()) {
            if (!allowed.contains(name) && !name.equals("group")) {
                String others = allowed.stream().map(other -> other + " and ").collect(Collectors.joining());
                throw new HttpProblem(
                        400, "unknown parameter '" + name + "'; this request takes only " + others + "group");
            }
        }
    }
}
