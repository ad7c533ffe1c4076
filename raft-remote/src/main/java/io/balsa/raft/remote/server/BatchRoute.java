package io.balsa.raft.remote.server;

import io.balsa.raft.internal.shared.support.ClientDeadline;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.Limits;
import io.balsa.raft.remote.http.Request;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.remote.http.Route;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Reply;
import io.balsa.raft.remote.protocol.TakesLargeBatches;
import io.balsa.raft.remote.protocol.Withdrawal;
import io.balsa.raft.remote.routing.Router;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Admits batches over HTTP, and answers each with a {@link BatchStream}. */
public final class BatchRoute {

    private static final String CROWDED = "the endpoint is overloaded: too many requests of this group are pending";

    private BatchRoute() {}

    private record LargeHandler(Route.Handler handler, int maxLargeBytes, Dispatcher dispatcher)
            implements Route.Handler, TakesLargeBatches {

        @Override
        public Response handle(Request request) throws IOException, InterruptedException {
            return handler.handle(request);
        }

        @Override
        public List<Integer> groupIds() {
            return dispatcher.groupIds();
        }
    }

    /**
     * Creates the route.
     *
     * @param maxLargeBytes the limit for a batch that states its length, if that is above the ordinary one
     * @param maxQueueDelay the node's setting, which the clients' sessions obey too
     */
    public static Route of(Dispatcher dispatcher, Limits limits, int maxLargeBytes, Duration maxQueueDelay) {
        // Hundreds of threads that validate at once would starve the consensus thread.
        Semaphore cores = new Semaphore(Math.max(2, Runtime.getRuntime().availableProcessors() / 2), true);
        RouteShares shares = new RouteShares(limits);
        SlowBatches slow = new SlowBatches();
        String delayMillis = Long.toString(Math.max(1, maxQueueDelay.toMillis()));
        Route.Handler handler = request -> {
            Response response = handle(dispatcher, cores, shares, slow, request);
            return maxQueueDelay.isZero() ? response : response.with(Batch.MAX_QUEUE_DELAY_HEADER, delayMillis);
        };
        return new Route(
                "POST",
                Batch.PATH,
                Set.of(Right.READ, Right.WRITE),
                limits.maxRequestBytes(),
                maxLargeBytes > limits.maxRequestBytes()
                        ? new LargeHandler(handler, maxLargeBytes, dispatcher)
                        : handler,
                Route.Scope.ANY_GROUPS);
    }

    private static Response handle(
            Dispatcher dispatcher, Semaphore cores, RouteShares shares, SlowBatches slow, Request request)
            throws InterruptedException {
        long arrivalNanos = System.nanoTime();
        Batch batch;
        BatchStream stream;
        try {
            batch = decode(request, Batch::decode);
            request.header(Withdrawal.HEADER).ifPresent(slow::withdraw);
            long queryTimeoutNanos =
                    nanosOf(request, Batch.QUERY_TIMEOUT_HEADER).orElse(ClientDeadline.UNLIMITED_NANOS);
            RouteShares.Ticket ticket = shares.open(batch.items(), request.body().length);
            try {
                RunningBatch running = start(dispatcher, cores, batch, ticket, request);
                stream = new BatchStream(batch, running, ticket, arrivalNanos, queryTimeoutNanos);
            } catch (Throwable e) {
                ticket.close();
                throw e;
            }
        } catch (HttpProblem problem) {
            return problem.response().with(Router.REFUSED, "true");
        }
        Response response = respond(dispatcher, request, batch, stream);
        return stream.running.hasPendingReads() ? response.with(Batch.ID_HEADER, slow.add(stream.running)) : response;
    }

    /** Waits for the first replies. The response, or a failure, closes the running batch. */
    static Response respond(Dispatcher dispatcher, Request request, Batch batch, ReplyStream stream)
            throws InterruptedException {
        try {
            List<Reply> first = stream.next();
            Response response = stream.respond(first);
            return isMisrouted(dispatcher, request, batch, first) ? response.with("Connection", "close") : response;
        } catch (Throwable e) {
            stream.running.close();
            throw e;
        }
    }

    /** A probe needs no core, so that a busy endpoint does not look silent. */
    private static RunningBatch start(
            Dispatcher dispatcher, Semaphore cores, Batch batch, RouteShares.Ticket ticket, Request request)
            throws InterruptedException {
        if (batch.items().isEmpty()) {
            return dispatcher.start(batch, request.caller());
        }
        if (!cores.tryAcquire(batch.waitMillis(), TimeUnit.MILLISECONDS)) {
            throw new HttpProblem(503, "the endpoint is overloaded: too many commands await validation");
        }
        try {
            return dispatcher.start(batch, request.caller(), patienceOf(request), within(ticket, dispatcher));
        } finally {
            cores.release();
        }
    }

    private static Optional<ClientDeadline> patienceOf(Request request) {
        return nanosOf(request, Batch.PATIENCE_HEADER)
                .map(left -> new ClientDeadline(
                        left, nanosOf(request, Batch.WAITED_HEADER).orElse(ClientDeadline.UNLIMITED_NANOS)));
    }

    private static Optional<Long> nanosOf(Request request, String header) {
        try {
            return request.header(header)
                    .map(millis -> TimeUnit.MILLISECONDS.toNanos(Math.max(-1, Long.parseLong(millis))))
                    .map(nanos -> Math.min(nanos, ClientDeadline.UNLIMITED_NANOS));
        } catch (NumberFormatException _) {
            throw new HttpProblem(400, header + " must be a whole number of milliseconds");
        }
    }

    /** Submits the items that the ticket admits, and refuses the others. */
    static Dispatcher.Submitter within(RouteShares.Ticket ticket, Dispatcher dispatcher) {
        return (running, index, item, node, wakeups) -> {
            if (ticket.admits(item)) {
                dispatcher.submit(running, index, item, node, wakeups);
            } else {
                running.add(Reply.of(index, Reply.Status.BUSY, CROWDED));
            }
        };
    }

    /**
     * Whether a load balancer seems to have sent the whole batch to the wrong node. The node redirects it or
     * cannot serve it, and only a new connection gets the client another node.
     */
    private static boolean isMisrouted(Dispatcher dispatcher, Request request, Batch batch, List<Reply> replies) {
        int unserved = 0;
        for (Reply reply : replies) {
            if (reply.status() == Reply.Status.REDIRECT || reply.status() == Reply.Status.UNAVAILABLE) {
                unserved++;
            }
        }
        if (unserved == 0 || unserved < batch.items().size()) {
            return false;
        }
        String own = dispatcher.ownAddress().orElse("");
        return dispatcher.isShared(own)
                || !request.header("Host")
                        .orElse("")
                        .equalsIgnoreCase(URI.create(own).getAuthority());
    }

    static <T> T decode(Request request, Function<byte[], T> decoder) {
        try {
            return decoder.apply(request.body());
        } catch (IllegalArgumentException e) {
            throw new HttpProblem(400, String.valueOf(e.getMessage()));
        }
    }
}
