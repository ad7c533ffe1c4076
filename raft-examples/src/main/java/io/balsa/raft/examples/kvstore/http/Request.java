package io.balsa.raft.examples.kvstore.http;

import io.balsa.raft.remote.http.Caller;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.http.Right;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One HTTP request, from its headers to its response. It starts on the event loop, which must not block, and moves to a
 * worker thread for slow work. One thread at a time owns it.
 */
final class Request {

    private static final Logger log = LoggerFactory.getLogger("io.balsa.raft.examples.kvstore.KvHttpServer");

    /** Work that ends in {@link #reply}, {@link #onWorker}, {@link #await} or an {@link HttpProblem}. */
    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }

    private final Connection connection;
    private final Capacity capacity;
    private final HttpRequest head;
    private final RequestBody body;
    private final NettyExchange exchange;
    private @Nullable Step first;
    private int slots;
    private int jsonBytes;

    Request(Connection connection, HttpRequest head) {
        this.connection = connection;
        this.capacity = connection.capacity;
        this.head = head;
        body = new RequestBody(capacity);
        exchange = new NettyExchange(connection, head, body, this::release);
    }

    /** Receives the headers or a part of the body. Returns whether the request is ready to {@link #start}. */
    boolean receive(HttpObject part, KvApi api) {
        if (part.decoderResult().isFailure()) {
            refuse(new HttpProblem(
                    400,
                    "the request is malformed: " + part.decoderResult().cause().getMessage()));
        } else if (part instanceof HttpRequest && !hasKnownEncoding()) {
            refuse(new HttpProblem(501, "the only supported Transfer-Encoding is chunked"));
        } else if (!accept(part, api)) {
            exchange.drainAfterResponse();
        } else {
            if (part instanceof LastHttpContent) {
                return true;
            }
            if (!body.hasDiscardedEnough()) {
                return false;
            }
        }
        exchange.closeAfterResponse();
        return true;
    }

    private boolean hasKnownEncoding() {
        return !head.headers().contains(HttpHeaderNames.TRANSFER_ENCODING)
                || String.join(",", head.headers().getAll(HttpHeaderNames.TRANSFER_ENCODING))
                        .equalsIgnoreCase("chunked");
    }

    /**
     * Returns false for a refusal that must not wait for the body. That is the case if the body is too long, or if the
     * client waits for 100 Continue before it sends the body.
     */
    private boolean accept(HttpObject part, KvApi api) {
        try {
            if (part instanceof HttpContent content) {
                body.append(content.content());
                return true;
            }
            first = api.admit(this);
            inviteBody();
            return true;
        } catch (RuntimeException e) {
            refuse(e);
            if (part instanceof HttpContent) {
                return true;
            }
            // A caller may run on any JDK. JDK 17's client hangs if a response with a body replaces 100 Continue.
            if (head.headers().get(HttpHeaderNames.USER_AGENT, "").startsWith("Java-http-client/")) {
                inviteBody();
            } else if (HttpUtil.is100ContinueExpected(head)) {
                return false;
            }
            return !(e instanceof HttpProblem problem && problem.status() == 413);
        }
    }

    private void inviteBody() {
        if (HttpUtil.is100ContinueExpected(head)) {
            var _ = connection.channel.writeAndFlush(
                    new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
        }
    }

    private void refuse(RuntimeException reason) {
        body.release();
        first = () -> {
            throw reason;
        };
    }

    void start() {
        run(() -> {
            capacity.admit();
            slots = 1;
            Objects.requireNonNull(first).run();
        });
    }

    private void run(Step step) {
        try {
            step.run();
        } catch (HttpProblem problem) {
            reply(problem.response());
        } catch (IOException | RuntimeException e) {
            log.error("Request failed unexpectedly", e);
            reply(Response.error(500, "internal error; see the server's log"));
        } catch (Error e) {
            abort();
            log.error("Request aborted", e); // rethrowing would skip the other tasks in this batch
        }
    }

    String method() {
        return exchange.method();
    }

    URI target() {
        return exchange.target();
    }

    NettyExchange exchange() {
        return exchange;
    }

    /**
     * Authenticates the caller. Throws an {@link HttpProblem} with status 401 or 403 unless it has one of these rights.
     */
    Caller require(Set<Right> anyOf) {
        Caller caller = connection.access.authenticate(exchange);
        caller.require(anyOf, 0);
        return caller;
    }

    /** Asks for the body to be collected before the first step runs. */
    void acceptBody(int maxBytes) {
        body.accept(head, maxBytes);
    }

    byte[] body() {
        return body.bytes();
    }

    /**
     * Reserves memory to convert this many bytes from or to JSON, until the response is sent. Replaces an earlier
     * reservation. Above {@link JsonBudget#EXEMPT_BYTES}, the call may block and then throw an {@link HttpProblem} with
     * status 503.
     */
    void reserveForJson(long bytes) {
        capacity.json.release(jsonBytes);
        jsonBytes = 0; // the next line may throw
        jsonBytes = capacity.json.reserve(bytes);
    }

    /** Continues on a thread that may block. */
    void onWorker(Step step) {
        try {
            capacity.workers.execute(() -> run(step));
        } catch (RejectedExecutionException stopped) {
            abort();
        }
    }

    /**
     * Runs the next step on this thread once the future is done. After the time limit the future is cancelled, which
     * frees its slot in the node. A worker thread blocks while it waits, so the pool's size bounds the number of large
     * results in memory.
     */
    void await(CompletableFuture<?> future, Duration limit, Step next) {
        EventLoop loop = connection.channel.eventLoop();
        if (loop.inEventLoop()) {
            Future<?> timer = loop.schedule(() -> future.cancel(false), limit.toNanos(), TimeUnit.NANOSECONDS);
            var _ = future.whenComplete((result, failure) -> loop.execute(() -> {
                timer.cancel(false);
                run(next);
            }));
            return;
        }
        try {
            future.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // The next step reads the outcome from the future.
        }
        future.cancel(false);
        run(next);
    }

    void reply(Response response) {
        boolean blocks = response.length() < 0 || response.length() > NettyExchange.CHUNK_BYTES;
        if (blocks && connection.channel.eventLoop().inEventLoop()) {
            onWorker(() -> reply(response));
            return;
        }
        try {
            response.sendTo(exchange);
        } catch (IOException | RuntimeException e) {
            release();
            connection.fail(e);
        }
    }

    private void abort() {
        release();
        connection.close();
    }

    /** Releases the request's memory reservations and its queue slot. Idempotent. */
    synchronized void release() {
        body.release();
        capacity.json.release(jsonBytes);
        jsonBytes = 0;
        capacity.requests.release(slots);
        slots = 0;
    }
}
