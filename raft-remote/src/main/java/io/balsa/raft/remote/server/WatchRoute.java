package io.balsa.raft.remote.server;

import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.Limits;
import io.balsa.raft.remote.http.Request;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.remote.http.Route;
import io.balsa.raft.remote.protocol.WatchBatch;
import io.balsa.raft.remote.routing.Router;
import java.util.Set;

/** Admits watch requests over HTTP, and answers each with a {@link WatchStream}. */
public final class WatchRoute {

    private WatchRoute() {}

    public static Route of(WatchDispatcher dispatcher, Limits limits) {
        return new Route(
                "POST",
                WatchBatch.PATH,
                Set.of(Right.READ),
                limits.maxRequestBytes(),
                request -> handle(dispatcher, request),
                Route.Scope.ANY_GROUPS);
    }

    private static Response handle(WatchDispatcher dispatcher, Request request) throws InterruptedException {
        long arrivalNanos = System.nanoTime();
        WatchBatch watches;
        RunningBatch running;
        try {
            watches = BatchRoute.decode(request, WatchBatch::decode);
            running = dispatcher.start(watches, request.caller());
        } catch (HttpProblem problem) {
            return problem.response().with(Router.REFUSED, "true");
        }
        return BatchRoute.respond(
                dispatcher.dispatcher(),
                request,
                watches.batch(),
                new WatchStream(dispatcher.groups(), watches.batch(), running, arrivalNanos));
    }
}
