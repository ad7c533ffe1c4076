package io.balsa.raft.remote;

import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.internal.shared.support.ContextLoader;
import io.balsa.raft.internal.shared.support.SessionQueues;
import io.balsa.raft.internal.shared.version.LibraryVersions;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.client.ClientCore;
import io.balsa.raft.remote.client.ClientSettings;
import io.balsa.raft.remote.client.HttpEnvironment;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.EndpointAddress;
import io.balsa.raft.transport.http.Tls;
import io.balsa.raft.transport.http.credential.Placeholder;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.TypedClient;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;

/**
 * A client of a cluster's {@link RaftEndpoint}s. From any one seed it discovers the others, finds each group's leader
 * and follows membership changes. Thread-safe; share one, because all its requests share connections and batches.
 *
 * <pre>{@code
 * try (RaftClient client = RaftClient.of("shop", "127.0.0.1:8001")) {
 *     Applied applied = client.group(0).propose(command).join();
 * }
 * }</pre>
 *
 * <p>Futures complete one at a time on a thread of the client, where callbacks must not block, or on the builder's callback executor.
 * Neither kind of callback delays a coordinator that shares the client.
 *
 * <p>A request with wrong credentials, a wrong cluster name or an unknown group fails once every known endpoint has rejected it, or at the
 * timeout if one is down. A group that any endpoint has shown is no longer reported as unknown. Once the client has reached its cluster, a
 * proxy's 404 or redirect and the reply of another cluster count as an outage, and the message of the timeout names that reply (ADR 196). A
 * 401, a 403 or a refused certificate never does. The client never follows an {@code https} endpoint to an {@code http} one.
 *
 * <p>The client holds back reads so that at most about 12 MiB of a group's answers are in flight. That limit does not cover answers that
 * wait for a slow callback.
 */
public final class RaftClient implements AutoCloseable {

    private static final long CLOSE_SECONDS = 5;

    private final ContextLoader loader = ContextLoader.current();
    private final HttpEnvironment environment;
    private final ClientCore core;
    private final Optional<Executor> callbackExecutor;
    private final AdminClient.Builder admin = AdminClient.builder();

    private RaftClient(ClientSettings settings, Builder builder) {
        JacksonAnnotations.reportIfTooOld();
        builder.token.ifPresent(admin::token);
        builder.tls.ifPresent(admin::tls);
        if (builder.plaintext) {
            admin.plaintext();
        }
        admin.cluster(settings.cluster()).timeout(builder.timeout);
        callbackExecutor = builder.callbackExecutor.map(loader::on);
        environment = new HttpEnvironment(settings, builder.tls, builder.token, builder.permittedAddresses());
        core = new ClientCore(settings, environment);
    }

    /** A builder, which needs the cluster's name and a seed. */
    public static Builder builder() {
        return new Builder();
    }

    /** A client with default settings and no credentials. */
    public static RaftClient of(String cluster, String... seeds) {
        return builder().cluster(cluster).seeds(seeds).build();
    }

    /** The group with this id. A single {@link RaftNode} is group 0. */
    public RemoteGroup group(int id) {
        if (id < 0) {
            throw new IllegalArgumentException("a group id must not be negative, but is " + id);
        }
        return new RemoteGroup(this, core, id, Completion.ON_EXECUTOR);
    }

    /** A typed client of group 0. For another, use {@code protocol.client(client.group(id))}. */
    public <C, R, Q, A> TypedClient<C, R, Q, A> typed(Protocol<C, R, Q, A> protocol) {
        return protocol.client(group(0));
    }

    /** The seeds and the endpoints discovered so far. */
    public List<URI> endpoints() {
        return core.endpoints();
    }

    ContextLoader loader() {
        return loader;
    }

    SessionQueues sessionQueues() {
        return environment.sessionQueues();
    }

    synchronized AdminClient admin(int group) {
        return admin.servers(endpoints()).group(group).build();
    }

    <T> CompletableFuture<T> deliver(CompletableFuture<T> request) {
        if (callbackExecutor.isEmpty()) {
            return request;
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        var _ = request.whenComplete((value, failure) -> {
            Runnable completion =
                    failure == null ? () -> result.complete(value) : () -> result.completeExceptionally(failure);
            try {
                callbackExecutor.get().execute(completion);
            } catch (RuntimeException _) {
                completion.run();
            }
        });
        var unusedToo = result.handle((_, _) -> request.cancel(false));
        return result;
    }

    /** Fails pending requests, tries for half a second to end the sessions, and stops the threads. Idempotent. */
    @Override
    public void close() {
        CompletableFuture<Void> ended = core.close();
        if (environment.isClientThread()) {
            var _ = ended.thenRun(environment::close);
            return;
        }
        try {
            ended.get(CLOSE_SECONDS, TimeUnit.SECONDS);
            environment.close();
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            var _ = ended.thenRun(environment::close); // finish once a blocked callback returns
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Builds a client. Invalid values throw {@link IllegalArgumentException}. Not thread-safe. */
    public static final class Builder {

        private static final Pattern LOOPBACK = Pattern.compile("(?i)localhost|127(\\.\\d{1,3}){3}|\\[::1]");

        private String cluster = "";
        private List<String> seeds = List.of();
        private Optional<SSLContext> tls = Optional.empty();
        private Optional<String> token = Optional.empty();
        private Optional<Executor> callbackExecutor = Optional.empty();
        private Duration timeout = Duration.ofSeconds(30);
        private Duration attemptTimeout = Duration.ofSeconds(3);
        private int maxPendingRequests = 16_384;
        private long maxPendingBytes = 32 << 20;
        private long sessionExpiryEntries = 1 << 24;
        private boolean plaintext;

        private Builder() {
            LibraryVersions.requireSame(Builder.class);
        }

        /** The cluster's name. An endpoint of another cluster rejects the client. Required. */
        public Builder cluster(String name) {
            cluster = Objects.requireNonNull(name, "name");
            return this;
        }

        /** One or more endpoints, as URLs or {@code host:port}. Required. */
        public Builder seeds(String... addresses) {
            return seeds(List.of(addresses));
        }

        /** See {@link #seeds(String...)}. */
        public Builder seeds(List<String> addresses) {
            seeds = List.copyOf(addresses);
            return this;
        }

        /**
         * Uses TLS with this context; see {@link ClientTls}. Without it, {@code https} seeds use the JVM's trust store.
         *
         * <p>After a renewal of the client's certificate, the context must not resume TLS sessions that used the old one.
         */
        public Builder tls(SSLContext context) {
            tls = Optional.of(context);
            return this;
        }

        /** Uses TLS with a client certificate. Throws {@link UncheckedIOException} if the files cannot be used. */
        public Builder tls(Tls certificates) {
            return tls(ClientTls.contextOf(certificates));
        }

        /** The bearer token to send. Trailing white space, such as the newline of a file, is ignored. */
        public Builder token(String value) {
            String word = value.stripTrailing();
            Placeholder.refuseAsToken(word);
            if (!word.matches("[!-~]+")) {
                throw new IllegalArgumentException(
                        "a token must consist of printable ASCII characters, without spaces");
            }
            token = Optional.of(word);
            return this;
        }

        /** Allows sending the token to other machines without TLS. */
        public Builder plaintext() {
            plaintext = true;
            return this;
        }

        /** The deadline of a request with all its retries; 1 ms to 365 days, 30 s by default. Checked every 20 ms. */
        public Builder timeout(Duration limit) {
            timeout = inRange("timeout", limit, Duration.ofMillis(1), Duration.ofDays(365));
            return this;
        }

        /**
         * How long to wait for one node before trying another; 10 ms to 60 s, 3 s by default. A query that has started is
         * awaited until the {@link #timeout}, and a silent node is left earlier if that timeout is short.
         * A command keeps waiting while its node is ready and applies some entry within each such time.
         * While a group commits too slowly even for that, the wait for its commands doubles, up to a third of the
         * {@link #timeout} and 60 s. Requests in the same batch share that wait. A command above 4 MiB gets a second more for each
         * further 2 MiB, and keeps waiting after that while its node is ready.
         *
         * <p>The time without a result counts across requests, so the client also moves if the timeout is shorter than this. If a node is
         * silent while another replies, the client moves after half of the timeout if that is sooner, but waits at least 750 ms.
         */
        public Builder attemptTimeout(Duration limit) {
            attemptTimeout =
                    inRange("attemptTimeout", limit, Duration.ofMillis(10), Duration.ofMillis(Batch.MAX_WAIT_MILLIS));
            return this;
        }

        /**
         * Beyond this many pending requests or bytes, new requests fail as overloaded. By default 16,384 and 32 MiB.
         * Watches are counted separately, against the same limits, and so are the requests of coordinators. A further quarter is
         * reserved for groups whose reads or commands take at most 1/64 of the limits, so that a stalled group refuses no other's.
         * A request above the limit on bytes fails as too large, so add the size of your largest command to that limit.
         */
        public Builder maxPending(int requests, long bytes) {
            maxPendingRequests = inRange("requests", requests, 1, Integer.MAX_VALUE);
            maxPendingBytes = inRange("bytes", bytes, 1L, 1L << 30);
            return this;
        }

        /** How many log entries an unused session survives; 2<sup>24</sup> by default. See {@link RaftSession}. */
        public Builder sessionExpiryEntries(long entries) {
            sessionExpiryEntries = inRange("sessionExpiryEntries", entries, 1L, 1L << 40);
            return this;
        }

        /** Completes futures on this executor, so that callbacks may block. */
        public Builder callbackExecutor(Executor executor) {
            callbackExecutor = Optional.of(executor);
            return this;
        }

        private static <T extends Comparable<T>> T inRange(String name, T value, T min, T max) {
            if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
                throw new IllegalArgumentException(name + " must be " + min + " to " + max + ", not " + value);
            }
            return value;
        }

        private Predicate<URI> permittedAddresses() {
            return token.isEmpty() || plaintext
                    ? _ -> true
                    : uri -> uri.getScheme().equals("https")
                            || LOOPBACK.matcher(uri.getHost()).matches();
        }

        /**
         * Builds the client, which connects in the background. The cluster need not be running.
         *
         * @throws IllegalStateException if the cluster's name or a seed is missing
         */
        public RaftClient build() {
            if (cluster.isBlank() || seeds.isEmpty()) {
                throw new IllegalStateException("a client needs the cluster's name and at least one seed");
            }
            List<URI> addresses = seeds.stream()
                    .map(seed -> EndpointAddress.parse(seed).toUri(tls.isPresent()))
                    .toList();
            for (URI address : addresses) {
                if (tls.isPresent() && !address.getScheme().equals("https")) {
                    throw new IllegalArgumentException("TLS is configured, but the seed " + address + " is not https");
                }
                if (!permittedAddresses().test(address)) {
                    throw new IllegalArgumentException(address + ": " + HttpEnvironment.TOKEN_EXPOSED);
                }
            }
            return new RaftClient(
                    new ClientSettings(
                            cluster,
                            addresses,
                            timeout.toNanos(),
                            attemptTimeout.toNanos(),
                            maxPendingRequests,
                            maxPendingBytes,
                            sessionExpiryEntries),
                    this);
        }
    }
}
