package io.balsa.raft.remote.routing;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.balsa.raft.internal.shared.support.ContextLoader;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.remote.http.Caller;
import io.balsa.raft.remote.http.Exchange;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.Limits;
import io.balsa.raft.remote.http.Request;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.remote.http.Route;
import io.balsa.raft.remote.io.OutOfMemoryLog;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.LargeCommands;
import io.balsa.raft.remote.protocol.TakesLargeBatches;
import io.balsa.raft.remote.protocol.WatchBatch;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.eclipse.jetty.util.UrlEncoded;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves routes, checking credentials and limits before it reads a body. Thread-safe. */
public final class Router implements HttpHandler {

    /** A response header that marks a refusal made before any handler ran. A proxy's error lacks it. */
    public static final String REFUSED = "Balsa-Refused";

    private static final Logger LOG = LoggerFactory.getLogger(Router.class);
    private static final Caller UNIDENTIFIED = new Caller(Caller.ANONYMOUS, Set.of(), (_, _, _) -> false);
    private static final long UPLOAD_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Bodies up to this size are bounded by the request slots alone, so admin calls pass while batches are refused. */
    private static final int UNCHARGED_BYTES = 4 << 10;

    private static final int READ_BYTES = 64 << 10;

    private record Entry(Route route, Semaphore slots, Semaphore bodyBytes, LongAdder overloads) {}

    private final ContextLoader loader = ContextLoader.current();
    private final List<Entry> entries;
    private final AccessControl access;
    private final Semaphore discardSlots;
    private final OutOfMemoryLog outOfMemory = new OutOfMemoryLog();
    private final LargeUploads largeUploads = new LargeUploads(System::nanoTime);

    /** A router in which the first matching route wins. Its handlers and its access control see the caller's context class loader. */
    public Router(List<Route> routes, AccessControl access, Limits limits) {
        Semaphore bodyBytes = new Semaphore(limits.maxBufferedBytes());
        Semaphore watchBytes = new Semaphore(limits.maxBufferedBytes()); // waiting requests must not lock out commands
        this.entries = routes.stream()
                .map(route -> new Entry(
                        route,
                        new Semaphore(limits.maxConcurrentRequests()),
                        route.path().equals(WatchBatch.PATH) ? watchBytes : bodyBytes,
                        new LongAdder()))
                .toList();
        this.access = access;
        this.discardSlots = new Semaphore(limits.maxConcurrentRequests());
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        serve(new JdkExchange(exchange));
        exchange.close(); // after an exception, the server aborts the connection instead
    }

    /** Serves one request, and blocks until the response is sent. After an exception, abort the connection. */
    public void serve(Exchange exchange) throws IOException {
        List<Runnable> releases = new ArrayList<>(2);
        ClassLoader outer = loader.enter();
        try {
            Response response = respond(exchange, releases).with("X-Content-Type-Options", "nosniff");
            (access.needsNewHandshake(exchange) ? response.with("Connection", "close") : response).sendTo(exchange);
        } catch (IOException | OutOfMemoryError e) {
            outOfMemory.report(e);
            throw e;
        } finally {
            ContextLoader.leave(outer);
            releases.forEach(Runnable::run);
        }
    }

    /** How many requests the {@link Limits} on concurrency and buffers have refused so far, on the routes that cover this path. */
    public long overloadedRequests(String path) {
        return entries.stream()
                .filter(entry -> entry.route.matches(path))
                .mapToLong(entry -> entry.overloads.sum())
                .sum();
    }

    private Response respond(Exchange exchange, List<Runnable> releases) throws IOException {
        try {
            Entry entry = find(exchange);
            Route route = entry.route;
            Caller caller = route.rights().isEmpty() ? UNIDENTIFIED : access.authenticate(exchange);
            Map<String, String> parameters = parameters(exchange.rawQuery());
            int group = (int) number("group", parameters.getOrDefault("group", "0"), Integer.MAX_VALUE);
            if (!route.rights().isEmpty()) {
                authorize(caller, route, group);
            }
            if (!route.method().equals("GET") && isCrossOrigin(exchange)) {
                throw new HttpProblem(403, "cross-origin requests are refused");
            }
            acquire(entry, entry.slots, 1, "too many concurrent requests", releases);
            byte[] body = read(exchange, entry, caller, releases);
            return invoke(route, new Request(exchange, caller, group, parameters, body));
        } catch (HttpProblem problem) {
            releases.forEach(Runnable::run);
            releases.clear();
            Response refusal = problem.response().with(REFUSED, "true");
            if (problem.status() != 408 && isUploading(exchange) && discardSlots.tryAcquire()) {
                releases.add(discardSlots::release);
                refusal = thenDiscardBody(refusal, exchange);
            }
            return problem.status() == 405 ? refusal.with("Allow", methods(exchange.path())) : refusal;
        }
    }

    private static boolean isUploading(Exchange exchange) {
        return !exchange.header("Content-Length").orElse("0").equals("0")
                && exchange.header("Expect").isEmpty();
    }

    /** Closing a connection with unread bytes resets it, and a client that is still uploading then loses the refusal. */
    private static Response thenDiscardBody(Response refusal, Exchange exchange) {
        return new Response(refusal.status(), refusal.headers(), refusal.length(), out -> {
            refusal.body().writeTo(out);
            out.flush();
            InputStream in = exchange.body();
            byte[] buffer = new byte[8 << 10];
            long startNanos = System.nanoTime();
            while (in.read(buffer) >= 0) {
                if (System.nanoTime() - startNanos > UPLOAD_NANOS) {
                    throw new IOException("the body of a refused request does not end");
                }
            }
        });
    }

    private static void authorize(Caller caller, Route route, int group) {
        AccessControl.Rule rule = route.scope() == Route.Scope.ANY_GROUPS ? (_, _, _) -> true : caller.rule();
        new Caller(caller.name(), caller.rights(), rule).require(route.rights(), group);
    }

    private Entry find(Exchange exchange) {
        String path = exchange.path();
        String method = exchange.method().equals("HEAD") ? "GET" : exchange.method();
        for (Entry entry : entries) {
            if (entry.route.method().equals(method) && entry.route.matches(path)) {
                return entry;
            }
        }
        String allowed = methods(path);
        throw allowed.isEmpty()
                ? new HttpProblem(404, "no such route: " + path)
                : new HttpProblem(405, path + " accepts only " + allowed);
    }

    private String methods(String path) {
        return entries.stream()
                .map(Entry::route)
                .filter(route -> route.matches(path))
                .map(Route::method)
                .distinct()
                .collect(Collectors.joining(", "));
    }

    private static Map<String, String> parameters(String query) {
        Map<String, String> parameters = new LinkedHashMap<>();
        if (query.isEmpty()) {
            return parameters;
        }
        BiConsumer<String, String> add = (name, value) -> {
            if (parameters.put(name, value) != null) {
                throw new HttpProblem(400, "parameter '" + name + "' is given twice");
            }
        };
        try {
            UrlEncoded.decodeUtf8To(
                    query,
                    0,
                    query.length(),
                    add,
                    /* allowBadPercent= */ false,
                    /* allowBadUtf8= */ false,
                    /* allowTruncatedUtf8= */ false);
        } catch (IllegalArgumentException _) {
            throw new HttpProblem(400, "the query is not percent-encoded UTF-8");
        }
        return parameters;
    }

    private static long number(String name, String text, long max) {
        boolean digits = !text.isEmpty() && text.length() < 19;
        for (int i = 0; digits && i < text.length(); i++) {
            digits = text.charAt(i) >= '0' && text.charAt(i) <= '9';
        }
        if (!digits || Long.parseLong(text) > max) {
            throw new HttpProblem(400, name + " must be a number from 0 to " + max + ", not '" + text + "'");
        }
        return Long.parseLong(text);
    }

    /** Whether a browser sent the request for another origin's page, possibly with remembered credentials. */
    public static boolean isCrossOrigin(Exchange exchange) {
        String own = (exchange.isSecure() ? "https://" : "http://")
                + exchange.header("Host").orElse("");
        return exchange.header("Sec-Fetch-Site")
                .map(site -> !site.equals("same-origin") && !site.equals("none"))
                .orElseGet(() -> !exchange.header("Origin").orElse(own).equals(own));
    }

    private static void acquire(Entry entry, Semaphore budget, int amount, String shortage, List<Runnable> releases) {
        if (!budget.tryAcquire(amount)) {
            throw overloaded(entry, shortage);
        }
        releases.add(() -> budget.release(amount));
    }

    private static HttpProblem overloaded(Entry entry, String shortage) {
        entry.overloads.increment();
        return new HttpProblem(503, "the endpoint is overloaded: " + shortage);
    }

    private byte[] read(Exchange exchange, Entry entry, Caller caller, List<Runnable> releases) throws IOException {
        int maxBytes = entry.route.maxBodyBytes();
        Optional<Long> declared =
                exchange.header("Content-Length").map(text -> number("Content-Length", text, Long.MAX_VALUE));
        boolean bodiless = Set.of("GET", "HEAD").contains(exchange.method())
                && exchange.header("Transfer-Encoding").isEmpty();
        long capacity = declared.orElse(bodiless ? 0L : maxBytes);
        if (capacity > maxBytes) {
            LargeUploads.Upload upload = admitLarge(entry, caller, capacity);
            releases.add(upload::close);
            return readLarge(exchange, upload, (int) capacity);
        }
        if (capacity == 0) {
            return new byte[0];
        }
        if (capacity > UNCHARGED_BYTES) {
            acquire(entry, entry.bodyBytes, (int) capacity, "too many request bytes are buffered", releases);
        }
        byte[] body = new byte[(int) capacity];
        InputStream in = exchange.body();
        long startNanos = System.nanoTime();
        long allowedNanos = declared.isPresent() ? uploadNanos(entry, capacity) : UPLOAD_NANOS;
        for (int length = 0; length < body.length; ) {
            int count = readSome(in, body, length, body.length - length);
            if (count < 0) {
                if (declared.isPresent()) {
                    throw tooShort();
                }
                return Arrays.copyOf(body, length);
            }
            if (System.nanoTime() - startNanos > allowedNanos) {
                throw tooSlow(allowedNanos);
            }
            length += count;
        }
        if (readSome(in, new byte[1], 0, 1) >= 0) {
            throw tooLarge(maxBytes);
        }
        return body;
    }

    private LargeUploads.Upload admitLarge(Entry entry, Caller caller, long bytes) {
        if (!(entry.route.handler() instanceof TakesLargeBatches handler)) {
            throw tooLarge(entry.route.maxBodyBytes());
        }
        if (bytes > handler.maxLargeBytes()) {
            throw tooLarge(handler.maxLargeBytes());
        }
        // Only the body names the groups, so a caller passes if it may write to any. A host may have none yet.
        List<Integer> groups = handler.groupIds();
        boolean mayWrite = caller.rights().contains(Right.WRITE)
                && (groups.isEmpty() || groups.stream().anyMatch(group -> caller.may(Right.WRITE, group)));
        if (!mayWrite) {
            throw new HttpProblem(
                    caller.name().equals(Caller.ANONYMOUS) ? 401 : 403,
                    "'" + caller.name() + "' lacks the write right, which a batch above " + entry.route.maxBodyBytes()
                            + " bytes needs");
        }
        return largeUploads
                .tryBegin((int) bytes, uploadNanos(bytes))
                .orElseThrow(() -> overloaded(entry, "another large command is in progress"));
    }

    private byte[] readLarge(Exchange exchange, LargeUploads.Upload upload, int bytes) throws IOException {
        InputStream in = exchange.body();
        byte[] buffer = new byte[READ_BYTES];
        for (int left = bytes; left > 0; ) {
            int count = readSome(in, buffer, 0, Math.min(left, buffer.length));
            if (count < 0) {
                throw tooShort();
            }
            if (!upload.append(buffer, count)) {
                throw tooSlow(uploadNanos(bytes));
            }
            left -= count;
        }
        if (readSome(in, buffer, 0, 1) >= 0) {
            throw new HttpProblem(400, "the body is longer than its Content-Length");
        }
        return upload.take();
    }

    private static long uploadNanos(Entry entry, long statedBytes) {
        return entry.route.path().equals(Batch.PATH) ? uploadNanos(statedBytes) : UPLOAD_NANOS;
    }

    private static long uploadNanos(long batchBytes) {
        return UPLOAD_NANOS + LargeCommands.extraUploadNanos(batchBytes);
    }

    private int readSome(InputStream in, byte[] buffer, int offset, int length) {
        try {
            return in.read(buffer, offset, length);
        } catch (IOException e) {
            outOfMemory.report(e);
            throw new HttpProblem(408, "the upload stalled or broke off");
        }
    }

    private static HttpProblem tooLarge(int maxBytes) {
        return new HttpProblem(413, "the body exceeds the limit of " + maxBytes + " bytes");
    }

    private static HttpProblem tooShort() {
        return new HttpProblem(400, "the body is shorter than its Content-Length");
    }

    private static HttpProblem tooSlow(long allowedNanos) {
        return new HttpProblem(
                408, "the body did not arrive within " + TimeUnit.NANOSECONDS.toSeconds(allowedNanos) + " seconds");
    }

    private static Response invoke(Route route, Request request) throws InterruptedIOException {
        try {
            return route.handler().handle(request);
        } catch (HttpProblem problem) {
            return problem.response();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the server is stopping");
        } catch (IOException | RuntimeException e) {
            LOG.error("{} {} failed", route.method(), route.path(), e);
            return Response.error(500, "the request failed; see the server's log");
        }
    }
}
