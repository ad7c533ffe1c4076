package io.balsa.raft.examples.kvstore.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import io.balsa.raft.examples.HttpListener;
import io.balsa.raft.remote.admin.AdminApi;
import io.balsa.raft.remote.admin.OwnOrigin;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.remote.http.Caller;
import io.balsa.raft.remote.http.Exchange;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.JdkExchange;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.text.Endpoint;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server in front of a {@link KvApi}.
 *
 * <p>A waiting request holds a thread, so the pool bounds the proposals in flight. Further requests queue, at most one
 * per connection, and are rejected on dequeue while the queue is too long. Request bytes are bounded too, and slow
 * senders are disconnected.
 */
public final class KvHttpServer implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger("io.balsa.raft.examples.kvstore.KvHttpServer");

    private static final int MAX_THREADS = 128;
    private static final int MAX_QUEUED = 1024;
    private static final Duration MAX_REQUEST_TIME = Duration.ofSeconds(30);
    private static final Duration HANDLERS_FINISH_WITHIN = Duration.ofSeconds(2);
    private static final int PIECE_BYTES = 32 << 10;
    private static final long MAX_DRAIN_BYTES = 64L << 20;
    private static final Duration MAX_DRAIN_TIME = Duration.ofSeconds(5);
    private static final int JSON_EXPANSION = 4;

    /** Ignoring one of these would make a conditional or partial write an unconditional, whole one. */
    private static final List<String> UNSUPPORTED_ON_WRITES =
            List.of("If-Match", "If-None-Match", "If-Unmodified-Since", "Content-Range");

    private final HttpListener listener;
    private final AccessControl access;
    private final RequestThreads pool;
    private final Semaphore room;
    private final JsonBudget jsonBudget;

    private KvHttpServer(HttpListener listener, AccessControl access, RequestThreads pool, int roomBytes) {
        this.listener = listener;
        this.access = access;
        this.pool = pool;
        this.room = new Semaphore(roomBytes);
        this.jsonBudget = new JsonBudget(roomBytes / JSON_EXPANSION);
    }

    /**
     * Takes the port, without answering yet.
     *
     * @throws IOException if the port is taken
     */
    public static KvHttpServer bind(Endpoint address, ClientSecurity security) throws IOException {
        return bind(
                address, security, MAX_REQUEST_TIME, Footprint.ofThisProcess().requestBytes());
    }

    /** For tests: a server that has less patience, and less room for bodies. */
    public static KvHttpServer bind(Endpoint address, ClientSecurity security, Duration requestLimit, int roomBytes)
            throws IOException {
        Optional<SSLContext> tls = security.tls();
        AccessControl access = security.access(address, tls);
        HttpServer server = tls.isPresent() ? HttpsServer.create() : HttpServer.create();
        tls.ifPresent(context -> ((HttpsServer) server).setHttpsConfigurator(JdkExchange.configurator(context)));
        HttpListener listener = HttpListener.bind(server, address);
        RequestThreads pool = new RequestThreads(MAX_THREADS, requestLimit);
        server.setExecutor(pool);
        return new KvHttpServer(listener, access, pool, roomBytes);
    }

    public int port() {
        return listener.server().getAddress().getPort();
    }

    /** Serves a page below this path, which ends with a slash, to callers who may inspect the node. */
    public void add(String path, HttpHandler page) {
        listener.server().createContext(path, http -> {
            Exchange exchange = new JdkExchange(http);
            try {
                access.authenticate(exchange).require(AdminApi.INSPECT, 0);
            } catch (HttpProblem problem) {
                problem.response().sendTo(exchange);
                return;
            }
            page.handle(http);
        });
    }

    /** Begins to answer. */
    public void start(KvApi api) {
        listener.server().createContext("/", exchange -> answer(api, exchange));
        listener.start();
    }

    /** Stops taking requests, lets those under way be answered, and ends all threads. */
    @Override
    public void close() {
        pool.shutdown();
        try {
            if (!pool.awaitTermination(HANDLERS_FINISH_WITHIN.toMillis(), TimeUnit.MILLISECONDS)) {
                pool.shutdownNow();
            }
        } catch (InterruptedException e) {
            pool.shutdownNow();
            Thread.currentThread().interrupt();
        }
        listener.close();
    }

    private void answer(KvApi api, HttpExchange exchange) throws IOException {
        try (exchange;
                Incoming request = new Incoming(exchange)) {
            send(request, replyTo(api, request));
        } catch (IOException e) {
            log.debug("Client disconnected: {}", e.toString());
            throw e; // only then does the JDK's server close the connection, too
        }
    }

    private static void checkHeaders(Exchange exchange) {
        if (exchange.method().equals("GET") || exchange.method().equals("HEAD")) {
            return;
        }
        OwnOrigin.refuseCrossOrigin(exchange);
        for (String header : UNSUPPORTED_ON_WRITES) {
            if (exchange.header(header).isPresent()) {
                throw new HttpProblem(400, "the header " + header + " is not supported on writes");
            }
        }
    }

    private Response replyTo(KvApi api, Request request) throws IOException {
        if (pool.getQueue().size() > MAX_QUEUED) {
            return Response.error(503, "this server's request queue is full");
        }
        try {
            checkHeaders(request.exchange());
            return api.handle(request);
        } catch (HttpProblem problem) {
            return problem.response();
        } catch (RuntimeException e) {
            log.error("Request failed unexpectedly", e);
            return Response.error(500, "internal error; see the server's log");
        }
    }

    private static void send(Incoming request, Response response) throws IOException {
        try (Response.Body body = response.body()) {
            request.madeProgress();
            Response chunked = new Response(
                            response.status(),
                            response.headers(),
                            response.length(),
                            out -> body.writeTo(inChunks(out, request)))
                    .with("X-Content-Type-Options", "nosniff"); // a value must not run as a script
            // A client that is still sending may never see the response, so the rest is read, within bounds.
            (drained(request.exchange().body()) ? chunked : chunked.with("Connection", "close"))
                    .sendTo(request.exchange());
        }
    }

    /** The JDK's server keeps a buffer of twice the largest write for each connection. */
    private static OutputStream inChunks(OutputStream target, Incoming request) {
        return new FilterOutputStream(target) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                for (int done = 0; done < length; done += PIECE_BYTES) {
                    target.write(bytes, offset + done, Math.min(PIECE_BYTES, length - done));
                    request.madeProgress();
                }
            }
        };
    }

    /** A request on its way; when it is closed, the room that its body took is free again. */
    private final class Incoming implements Request, AutoCloseable {

        private final HttpExchange exchange;
        private int taken;
        private int reserved;
        private boolean takesLong;

        Incoming(HttpExchange exchange) {
            this.exchange = exchange;
        }

        @Override
        public String method() {
            return exchange.getRequestMethod();
        }

        @Override
        public URI target() {
            return exchange.getRequestURI();
        }

        @Override
        public byte[] body(int maxBytes) throws IOException {
            int most = mostBytes(maxBytes);
            if (!room.tryAcquire(most)) {
                throw new HttpProblem(503, "too many request bytes are queued on this server");
            }
            taken += most;
            byte[] body = exchange.getRequestBody().readNBytes(most);
            if (body.length > maxBytes) {
                throw new HttpProblem(413, "the body is longer than " + maxBytes + " bytes");
            }
            return body;
        }

        /** As long as it says it is; one more than allowed is enough to know that it is too long. */
        private int mostBytes(int maxBytes) {
            String length = exchange.getRequestHeaders().getFirst("Content-Length");
            boolean told = length != null && length.matches("\\d{1,9}");
            if (told) {
                return Math.min(Integer.parseInt(length), maxBytes + 1);
            }
            boolean none = length == null && exchange.getRequestHeaders().getFirst("Transfer-Encoding") == null;
            return none ? 0 : maxBytes + 1;
        }

        @Override
        public void reserveForJson(long bytes) {
            jsonBudget.release(reserved);
            reserved = 0; // the next line may throw
            reserved = jsonBudget.reserve(bytes);
        }

        @Override
        public Exchange exchange() {
            return new JdkExchange(exchange);
        }

        @Override
        public Caller require(Set<Right> anyOf) {
            Caller caller = access.authenticate(exchange());
            caller.require(anyOf, 0);
            return caller;
        }

        @Override
        public void mayTakeLong() {
            takesLong = true;
            pool.suspendLimit();
        }

        void madeProgress() {
            if (takesLong) {
                pool.stillWorking();
            }
        }

        @Override
        public void close() {
            room.release(taken);
            jsonBudget.release(reserved);
        }
    }

    private static boolean drained(InputStream in) throws IOException {
        long giveUpAt = System.nanoTime() + MAX_DRAIN_TIME.toNanos();
        byte[] buffer = new byte[PIECE_BYTES];
        long total = 0;
        while (total < MAX_DRAIN_BYTES && System.nanoTime() - giveUpAt < 0) {
            int count = in.read(buffer);
            if (count < 0) {
                return true;
            }
            total += count;
        }
        return false;
    }
}
