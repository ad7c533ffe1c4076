package io.balsa.raft.examples.production;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.examples.HttpListener;
import io.balsa.raft.micrometer.RaftMeterBinder;
import io.balsa.raft.text.Endpoint;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.json.JsonMapper;

/** The HTTP API: {@code POST /numbers}, {@code GET /health}, {@code GET /metrics}, and {@code POST /bootstrap} for the operator. */
final class HttpApi implements AutoCloseable {

    private static final int SHUTDOWN_GRACE_SECONDS = 5;

    /** Generous, because {@code maxQueueDelay} does not limit the time that a request waits for a thread. */
    private static final int THREADS = 256;

    private record Answer(int status, String text) {}

    /** Computes the response to a request. */
    private interface Handler {
        Answer answer() throws InterruptedException, ExecutionException;
    }

    private final RaftNode node;
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final RaftMeterBinder meters;
    private final JsonMapper json = new JsonMapper();
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    private final HttpListener listener;

    private HttpApi(RaftNode node, HttpListener listener) {
        this.node = node;
        this.listener = listener;
        this.meters = new RaftMeterBinder(node);
        meters.bindTo(registry);
    }

    /** Binds {@code HOST:PORT}. Requests are served only after {@link #start}. */
    static HttpApi bind(RaftNode node, String address) throws IOException {
        Endpoint endpoint = Endpoint.parse(address);
        if (endpoint.isHttps()) {
            throw new IllegalArgumentException("clients are served plain HTTP, not at " + address);
        }
        HttpApi api = new HttpApi(node, HttpListener.bind(HttpServer.create(), endpoint));
        api.listener.server().createContext("/numbers", handler("POST", api::number));
        api.listener.server().createContext("/health", handler("GET", api::health));
        api.listener.server().createContext("/metrics", handler("GET", api::metrics));
        api.listener.server().createContext("/bootstrap", handler("POST", api::bootstrap));
        api.listener.server().setExecutor(api.threads);
        return api;
    }

    void start() {
        listener.start();
    }

    /**
     * Issues the next number. After 503, as when the leader is overloaded, the client can safely retry. After 504 a
     * number may have been used, so a retry can leave a gap.
     */
    private Answer number() throws InterruptedException, ExecutionException {
        return await(node.propose(new byte[0])
                .thenApply(applied -> new Answer(201, Long.toString(Numbers.decode(applied.result())))));
    }

    /** Starts a new cluster, and changes nothing if the cluster exists. */
    private Answer bootstrap() throws InterruptedException, ExecutionException {
        return await(node.membership().bootstrap().thenApply(history -> new Answer(200, "the cluster exists")));
    }

    private static Answer await(Future<Answer> answer) throws InterruptedException, ExecutionException {
        try {
            return answer.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RaftException failure) {
                return new Answer(
                        failure.outcome() == Outcome.NOT_APPLIED ? 503 : 504, String.valueOf(failure.getMessage()));
            }
            throw e;
        }
    }

    /** Status 503 makes a load balancer choose another server. */
    private Answer health() {
        RaftHealth health = node.health();
        return new Answer(health.ready() ? 200 : 503, json.writeValueAsString(health));
    }

    private Answer metrics() {
        meters.refresh();
        return new Answer(200, registry.scrape());
    }

    private static HttpHandler handler(String method, Handler handler) {
        return exchange -> {
            try (exchange) {
                send(exchange, answer(exchange, method, handler));
            } catch (ExecutionException e) {
                throw new IOException(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        };
    }

    private static Answer answer(HttpExchange exchange, String method, Handler handler)
            throws InterruptedException, ExecutionException {
        if (exchange.getRequestURI().toString().startsWith("//")) {
            return new Answer(404, "no such route"); // the JDK drops the first segment of such a path; a proxy does not
        }
        if (!exchange.getRequestMethod().equals(method)) {
            return new Answer(405, method + " only");
        }
        boolean writes = method.equals("POST");
        if (writes && exchange.getRequestHeaders().containsKey("Origin")) {
            return new Answer(403, "web pages may not write"); // this service has no page, so every origin is foreign
        }
        if (writes && exchange.getRequestURI().getRawQuery() != null) {
            return new Answer(400, "this request takes no parameters");
        }
        return handler.answer();
    }

    private static void send(HttpExchange exchange, Answer answer) throws IOException {
        byte[] bytes = answer.text.getBytes(UTF_8);
        if (answer.status == 503) {
            exchange.getResponseHeaders().set("Retry-After", "1");
        }
        exchange.sendResponseHeaders(answer.status, bytes.length);
        exchange.getResponseBody().write(bytes);
    }

    /** Refuses new requests, and gives those in progress a few seconds to finish. */
    @Override
    public void close() {
        threads.shutdown();
        try {
            if (!threads.awaitTermination(SHUTDOWN_GRACE_SECONDS, TimeUnit.SECONDS)) {
                threads.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        listener.close();
    }
}
