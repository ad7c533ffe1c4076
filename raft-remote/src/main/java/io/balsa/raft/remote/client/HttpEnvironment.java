package io.balsa.raft.remote.client;

import io.balsa.raft.internal.shared.support.ClientDeadline;
import io.balsa.raft.internal.shared.support.ContextLoader;
import io.balsa.raft.internal.shared.support.SessionQueues;
import io.balsa.raft.remote.io.HeapBufferPool;
import io.balsa.raft.remote.io.JettyThreads;
import io.balsa.raft.remote.io.OutOfMemoryLog;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Reply;
import io.balsa.raft.remote.protocol.ReplyDecoder;
import io.balsa.raft.remote.protocol.WatchBatch;
import io.balsa.raft.remote.protocol.Withdrawal;
import io.balsa.raft.remote.routing.Router;
import java.io.EOFException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import org.eclipse.jetty.client.ByteBufferRequestContent;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.client.Response;
import org.eclipse.jetty.client.Result;
import org.eclipse.jetty.client.transport.HttpClientTransportOverHTTP;
import org.eclipse.jetty.http.HttpCookieStore;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** The real environment: daemon threads, the system clock and HTTP/1.1 connections shared by all groups. */
public final class HttpEnvironment implements Environment, AutoCloseable {

    public static final String TOKEN_EXPOSED =
            "the token would be sent unencrypted; use TLS or choose plaintext explicitly";

    private static final Pattern MILLIS = Pattern.compile("[0-9]{1,18}");
    private static final int MAX_ERROR_BYTES = 4096;
    private static final int MAX_RESOURCES = 256;

    private final ContextLoader loader = ContextLoader.current();
    private final HttpClient http = new HttpClient(new HttpClientTransportOverHTTP(new DirectConnector()));
    private final Map<String, Resource> resources = new ConcurrentHashMap<>();
    private final OutOfMemoryLog outOfMemory = new OutOfMemoryLog();
    private final ScheduledThreadPoolExecutor executor;
    /**
     * Runs the callbacks. Its thread starts with the first callback. A queued callback still counts against its quota, which bounds the
     * queue.
     */
    private final ExecutorService callbacks = Executors.newSingleThreadExecutor(this::newCallbackThread);

    private final Optional<String> token;
    private final Predicate<URI> permitted;
    private final long requestNanos;
    private final byte[] emptyBatch;
    private final SessionQueues sessionQueues = new SessionQueues(Duration.ZERO, System::nanoTime);
    private volatile @Nullable Thread thread;
    private volatile @Nullable Thread callbackThread;
    private final AtomicReference<@Nullable Thread> borrowedThread = new AtomicReference<>();

    public HttpEnvironment(
            ClientSettings settings, Optional<SSLContext> tls, Optional<String> token, Predicate<URI> permitted) {
        this.permitted = permitted;
        this.token = token;
        requestNanos = settings.timeoutNanos();
        emptyBatch = new Batch(settings.cluster(), 0, 0, List.of()).encode();
        executor = new ScheduledThreadPoolExecutor(1, this::newThread, new ThreadPoolExecutor.DiscardPolicy());
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        QueuedThreadPool threads = new JettyThreads("raft-client-io", 16);
        threads.setDaemon(true);
        http.setExecutor(threads);
        http.setByteBufferPool(new HeapBufferPool());
        http.setScheduler(new ScheduledExecutorScheduler("raft-client-timer", true));
        SslContextFactory.Client factory = new SslContextFactory.Client();
        tls.ifPresent(factory::setSslContext);
        http.setSslContextFactory(factory);
        http.setHttpCookieStore(new HttpCookieStore.Empty());
        http.setMaxConnectionsPerDestination(
                Link.MAX_BATCHES + Link.SPARE_BATCHES + WatchRequests.MAX_REQUESTS + 2); // a probe and a withdrawal
        http.setConnectTimeout(TimeUnit.NANOSECONDS.toMillis(settings.attemptNanos()));
        http.setIdleTimeout(20_000); // below the endpoint's timeout, so no batch meets a closing connection
        http.setDestinationIdleTimeout(60_000);
        LifeCycle.start(http);
        http.getProtocolHandlers().clear(); // they would resend after a redirect or an authentication challenge
        http.getContentDecoderFactories().clear();
    }

    private Thread newThread(Runnable task) {
        Thread created = loader.giveTo(new Thread(task, "raft-client"));
        created.setDaemon(true);
        thread = created;
        return created;
    }

    private Thread newCallbackThread(Runnable task) {
        Thread created = loader.giveTo(new Thread(task, "raft-client-callbacks"));
        created.setDaemon(true);
        callbackThread = created;
        return created;
    }

    /** The limits of the application's own sessions, with the {@code maxQueueDelay} of the endpoint that has last replied. */
    public SessionQueues sessionQueues() {
        return sessionQueues;
    }

    /** Whether the caller is a thread that closing waits for. */
    public boolean isClientThread() {
        Thread current = Thread.currentThread();
        return current.equals(thread) || current.equals(callbackThread) || current.equals(borrowedThread.get());
    }

    @Override
    public void runHere(Runnable task) {
        borrowedThread.set(Thread.currentThread());
        try {
            loader.run(task);
        } finally {
            borrowedThread.compareAndSet(Thread.currentThread(), null); // the next task may have begun
        }
    }

    @Override
    public void runCallback(Runnable callback) {
        callbacks.execute(callback);
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        var _ = executor.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public Runnable send(
            URI endpoint, byte[] batch, long timeoutNanos, Consumer<List<Reply>> onReplies, Consumer<Ending> onEnd) {
        return post(endpoint, batch, timeoutNanos, _ -> {}, new Attempt(Exchange.BATCH, onReplies, onEnd));
    }

    @Override
    public Runnable sendCommands(
            URI endpoint,
            byte[] batch,
            long timeoutNanos,
            ClientDeadline clientDeadline,
            Consumer<List<Reply>> onReplies,
            Consumer<Ending> onEnd) {
        Attempt attempt = new Attempt(Exchange.BATCH, onReplies, onEnd);
        return post(endpoint, batch, timeoutNanos, headers -> state(clientDeadline, headers), attempt);
    }

    private static void state(ClientDeadline clientDeadline, HttpFields.Mutable headers) {
        headers.add(Batch.PATIENCE_HEADER, TimeUnit.NANOSECONDS.toMillis(clientDeadline.leftNanos()))
                .add(Batch.WAITED_HEADER, TimeUnit.NANOSECONDS.toMillis(clientDeadline.waitedNanos()));
    }

    @Override
    public Queries sendQueries(
            URI endpoint,
            byte[] batch,
            long timeoutNanos,
            long queryTimeoutNanos,
            Optional<ClientDeadline> clientDeadline,
            Consumer<List<Reply>> onReplies,
            Consumer<Ending> onEnd) {
        Attempt attempt = new Attempt(Exchange.BATCH, onReplies, onEnd);
        Consumer<HttpFields.Mutable> stated = headers -> {
            headers.add(Batch.QUERY_TIMEOUT_HEADER, TimeUnit.NANOSECONDS.toMillis(queryTimeoutNanos));
            clientDeadline.ifPresent(ofCommands -> state(ofCommands, headers));
        };
        return new Queries(
                post(endpoint, batch, timeoutNanos, stated, attempt),
                items -> withdraw(endpoint, attempt, items, timeoutNanos));
    }

    /** Does nothing until the response has named the batch. */
    private void withdraw(URI endpoint, Attempt running, BitSet items, long timeoutNanos) {
        String id = running.batchId;
        if (id != null && !running.isWithdrawing) {
            running.isWithdrawing = true;
            String header = new Withdrawal(id, items).encode();
            Attempt attempt = new Attempt(Exchange.BATCH, _ -> {}, _ -> running.isWithdrawing = false);
            var _ = post(
                    endpoint, emptyBatch, timeoutNanos, headers -> headers.add(Withdrawal.HEADER, header), attempt);
        }
    }

    @Override
    public Runnable sendWatches(
            URI endpoint, byte[] watches, long timeoutNanos, Consumer<List<Reply>> onReplies, Consumer<Ending> onEnd) {
        return post(endpoint, watches, timeoutNanos, _ -> {}, new Attempt(Exchange.WATCH, onReplies, onEnd));
    }

    private Runnable post(
            URI endpoint, byte[] body, long timeoutNanos, Consumer<HttpFields.Mutable> ownHeaders, Attempt attempt) {
        if (!permitted.test(endpoint)) {
            attempt.onEnd.accept(new Ending(Ending.Kind.UNAUTHENTICATED, TOKEN_EXPOSED));
            return () -> {};
        }
        try {
            Resource resource = resourceAt(endpoint + attempt.exchange.path);
            Request request = http.newRequest(resource.uri)
                    .method("POST")
                    .headers(headers -> {
                        headers.add(resource.host);
                        ownHeaders.accept(headers);
                        token.ifPresent(value -> headers.put("Authorization", "Bearer " + value));
                    })
                    .body(new ByteBufferRequestContent(Batch.CONTENT_TYPE, ByteBuffer.wrap(body)))
                    .timeout(
                            timeoutNanos + requestNanos + TimeUnit.MILLISECONDS.toNanos(attempt.exchange.extraMillis),
                            TimeUnit.NANOSECONDS)
                    .idleTimeout(timeoutNanos, TimeUnit.NANOSECONDS)
                    .onRequestBegin(_ -> attempt.begun = true)
                    .onRequestSuccess(_ -> attempt.uploaded = true);
            request.send(attempt);
            return () -> {
                var _ = request.abort(new TimeoutException("the endpoint does not reply"));
            };
        } catch (IllegalArgumentException e) {
            attempt.onEnd.accept(new Ending(Ending.Kind.NOT_SENT, e.toString()));
            return () -> {};
        }
    }

    /** Jetty would parse the URL for each request, and build and parse it again for the Host header. */
    private Resource resourceAt(String url) {
        Resource resource = resources.get(url);
        if (resource == null) {
            URI uri = URI.create(url);
            String authority = http.newRequest(uri).getURI().getAuthority(); // without a default port
            resource = new Resource(uri, new HttpField(HttpHeader.HOST, authority));
            if (resources.size() >= MAX_RESOURCES) {
                resources.clear();
            }
            resources.put(url, resource);
        }
        return resource;
    }

    @Override
    public void close() {
        executor.shutdown();
        callbacks.shutdown();
        JettyThreads.stopNow(http);
    }

    private record Resource(URI uri, HttpField host) {}

    private enum Exchange {
        BATCH(Batch.PATH, 0, Batch.MAX_ITEMS + 1),
        /** Each item may also get the leader's address. */
        WATCH(WatchBatch.PATH, Batch.MAX_WAIT_MILLIS, 2 * Batch.MAX_ITEMS + 1);

        private final String path;
        private final int extraMillis;
        private final int maxReplies;

        Exchange(String path, int extraMillis, int maxReplies) {
            this.path = path;
            this.extraMillis = extraMillis;
            this.maxReplies = maxReplies;
        }
    }

    private final class Attempt implements Response.Listener {
        private final Exchange exchange;
        private final ReplyDecoder decoder = new ReplyDecoder();
        private final Consumer<List<Reply>> onReplies;
        private final Consumer<Ending> onEnd;
        private volatile boolean begun;
        private volatile boolean uploaded;
        private volatile int status;
        private volatile @Nullable String batchId;
        private volatile boolean isWithdrawing;
        private volatile ByteBuffer error = ByteBuffer.allocate(0);
        private int replyCount;
        private long listings;

        Attempt(Exchange exchange, Consumer<List<Reply>> onReplies, Consumer<Ending> onEnd) {
            this.exchange = exchange;
            this.onReplies = onReplies;
            this.onEnd = onEnd;
        }

        @Override
        public void onHeaders(Response response) {
            status = response.getStatus();
            if (!hasReplies(response)) {
                error = ByteBuffer.allocate(MAX_ERROR_BYTES);
            } else if (exchange == Exchange.BATCH) {
                batchId = response.getHeaders().get(Batch.ID_HEADER);
                String millis = response.getHeaders().get(Batch.MAX_QUEUE_DELAY_HEADER);
                boolean isStated = millis != null && MILLIS.matcher(millis).matches();
                sessionQueues.setMaxDelayNanos(isStated ? TimeUnit.MILLISECONDS.toNanos(Long.parseLong(millis)) : 0);
            }
        }

        private boolean hasReplies(Response response) {
            return status == 200
                    && String.valueOf(response.getHeaders().get("Content-Type")).startsWith(Batch.CONTENT_TYPE);
        }

        @Override
        public void onContent(Response response, ByteBuffer content) {
            if (!hasReplies(response)) {
                error.put(content.slice(content.position(), Math.min(content.remaining(), error.remaining())));
                return;
            }
            try {
                List<Reply> replies = decoder.accept(content);
                replies.removeIf(reply -> reply.status() == Reply.Status.DIRECTORY && ++listings > 1); // keep-alives
                replyCount += replies.size();
                if (replyCount > exchange.maxReplies) {
                    throw new IllegalArgumentException("the response has too many replies");
                }
                onReplies.accept(replies);
            } catch (IllegalArgumentException e) {
                var _ = response.abort(e);
            }
        }

        /** A refusal may come before the upload has ended. */
        @Override
        public void onSuccess(Response response) {
            if (!hasReplies(response) && !uploaded) {
                var _ = response.getRequest().abort(new EOFException("the request was refused"));
            }
        }

        @Override
        public void onComplete(Result result) {
            if (status != 0 && !hasReplies(result.getResponse())) {
                onEnd.accept(new Ending(kindOf(result.getResponse()), errorMessage()));
            } else if (result.isSucceeded()) {
                onEnd.accept(Ending.COMPLETE);
            } else if (isCertificateRejected(result.getFailure())) {
                onEnd.accept(new Ending(
                        Ending.Kind.UNAUTHENTICATED,
                        "the TLS handshake failed: " + result.getFailure().getMessage()));
            } else {
                String message = result.getFailure() instanceof EOFException
                        ? "the connection was closed"
                        : result.getFailure().toString();
                onEnd.accept(new Ending(begun ? Ending.Kind.BROKEN : Ending.Kind.NOT_SENT, message));
                outOfMemory.report(result.getFailure());
            }
        }

        /** A handshake also fails when the server dies, which is worth a retry. */
        private static boolean isCertificateRejected(Throwable failure) {
            return failure instanceof SSLHandshakeException
                    && (failure.getCause() instanceof CertificateException
                            || String.valueOf(failure.getMessage()).contains("fatal alert"));
        }

        /** A proxy may report a server error after it has forwarded the batch. A watch has no effect either way. */
        private Ending.Kind kindOf(Response response) {
            boolean isRefused =
                    response.getHeaders().contains(Router.REFUSED) || (status == 503 && exchange == Exchange.WATCH);
            return switch (status) {
                case 401 -> Ending.Kind.UNAUTHENTICATED;
                case 403 -> Ending.Kind.FORBIDDEN;
                case 413 -> Ending.Kind.TOO_LARGE;
                case 410 -> Ending.Kind.NOT_SENT;
                case 301, 302, 307, 308, 404 -> isRefused ? Ending.Kind.WRONG_SERVER : Ending.Kind.STAND_IN;
                case 400, 405, 421 -> Ending.Kind.WRONG_SERVER;
                default -> isRefused ? Ending.Kind.BUSY : Ending.Kind.BROKEN;
            };
        }

        private String errorMessage() {
            String fallback = "HTTP status " + status + " from a server that is not a Balsa endpoint";
            try {
                return JsonMapper.shared()
                        .readTree(error.array(), 0, error.position())
                        .path("error")
                        .stringValueOpt()
                        .map(message -> message + " (HTTP " + status + ")")
                        .orElse(fallback);
            } catch (JacksonException _) {
                return fallback;
            }
        }
    }
}
