package io.balsa.raft.remote.server;

import io.balsa.raft.RaftNode;
import io.balsa.raft.remote.admin.AddressBook;
import io.balsa.raft.remote.admin.AdminApi;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.Request;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.http.Route;
import io.balsa.raft.remote.live.ServerPage;
import io.balsa.raft.remote.routing.PageResponses;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;

/** The routes of the read-only live page. A node is watched only while a browser shows it. Thread-safe. */
public final class LiveApi implements AutoCloseable {

    private final IntFunction<RaftNode> nodes;
    private final AddressBook addresses;
    private final Set<ServerPage> open = ConcurrentHashMap.newKeySet();
    private boolean closed;

    /**
     * Creates the API.
     *
     * @param nodes finds a group's node, or throws {@link HttpProblem}
     */
    public LiveApi(IntFunction<RaftNode> nodes, AddressBook addresses) {
        this.nodes = nodes;
        this.addresses = addresses;
    }

    /** The routes to mount. Scripts and styles hold no data and are requested without a group, so they are public. */
    public List<Route> routes() {
        return List.of(
                Route.of("GET", "/ui", Set.of(), LiveApi::addSlash),
                Route.of("GET", ServerPage.PATH, AdminApi.INSPECT, this::groupPage),
                Route.of("GET", ServerPage.PATH + "stream", AdminApi.INSPECT, request -> stream(request.group())),
                Route.of(
                        "GET",
                        ServerPage.PATH + "*",
                        Set.of(),
                        request -> PageResponses.file(request.path().substring(ServerPage.PATH.length()))));
    }

    /** For a multi-group host: mounted before {@link #routes}, it shows an overview unless the request names a group. */
    public Route overview() {
        return new Route(
                "GET",
                ServerPage.PATH,
                AdminApi.INSPECT,
                0,
                request ->
                        request.parameter("group").isPresent() ? groupPage(request) : PageResponses.file("host.html"),
                Route.Scope.ANY_GROUPS);
    }

    private Response groupPage(Request request) throws IOException {
        request.caller().require(AdminApi.INSPECT, request.group());
        var _ = nodes.apply(request.group()); // the page of a missing group would reconnect forever
        return PageResponses.file("");
    }

    private static Response addSlash(Request request) {
        String query = request.parameter("group").isPresent() ? "?group=" + request.group() : "";
        return Response.error(307, "the page is at ui/").with("Location", "ui/" + query);
    }

    private synchronized Response stream(int group) {
        if (closed) {
            return Response.error(503, "this server is stopping");
        }
        if (open.size() >= PageResponses.MOST_BROWSERS) {
            return PageResponses.tooManyBrowsers();
        }
        RaftNode node = nodes.apply(group);
        ServerPage page = ServerPage.start(node, group, addresses);
        open.add(page);
        // A host replaces a replica that it restarts. When the stream ends, the browser reconnects to the new one.
        CompletableFuture<Void> terminated = node.terminated();
        if (!terminated.isDone()) {
            var _ = terminated.whenCompleteAsync((_, _) -> end(page), Thread::startVirtualThread);
        }
        return page.stream().open(() -> {
            terminated.cancel(false);
            end(page);
        });
    }

    private void end(ServerPage page) {
        if (open.remove(page)) {
            page.close();
        }
    }

    /** Ends all streams. */
    @Override
    public synchronized void close() {
        closed = true;
        open.forEach(this::end);
    }
}
