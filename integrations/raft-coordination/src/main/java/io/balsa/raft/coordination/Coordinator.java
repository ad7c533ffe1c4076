package io.balsa.raft.coordination;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.internal.shared.support.ContextLoader;
import io.balsa.raft.typed.ServiceChannel;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The client of a {@link CoordinationStateMachine}: leases, keys, watches, locks and elections. Thread-safe; only {@link #close}
 * and {@link #tryLock} block. This registers an instance of a service, and prints all instances whenever they change:
 *
 * <pre>{@code
 * Coordinator coordinator = Coordinator.of(client.group(0));
 * coordinator.register("services/api/" + id, address, Duration.ofSeconds(10));
 * coordinator.follow("services/api/", System.out::println);
 * }</pre>
 *
 * <p><b>Recovery.</b> The methods that return a {@link Registration} outlast any outage. They throw a {@link CoordinationException} if
 * the coordinator is closed or has too many pending requests. A {@link Lease}, a {@link Hold} and a {@link #watch(String) watch} end
 * in a long outage, and the application decides what follows.
 *
 * <p><b>Consistency.</b> All reads and writes are linearizable.
 *
 * <p><b>Failures.</b> An invalid argument throws {@link IllegalArgumentException} at once. A future fails with a
 * {@link CoordinationException}, or with the channel's exception once the {@linkplain Builder#timeout timeout} has passed or a retry
 * cannot help. Reads, leases and locks are retried whatever became of the last attempt. A write to a key is never applied twice, so
 * it is retried only while it certainly had no effect. Otherwise it fails with a {@link io.balsa.raft.RaftException} whose outcome is
 * {@link io.balsa.raft.Outcome#UNKNOWN UNKNOWN}, and may still be applied. With a local node that can happen at any leader change; a
 * remote group finds out the outcome through its session. A cancelled write may also be applied. If the group runs another state
 * machine, leases and writes fail before they are proposed; that check is skipped for a client without the right to read, and for a
 * local node whose state machine has no queries.
 *
 * <p><b>Bursts.</b> At most 512 writes and lock requests, or about 1 MiB of them, are in flight at a time, and as many reads.
 * Lists start at 8, and more are sent only while their answers are small. The other requests wait in the coordinator, so that they do
 * not hold up the renewals of its leases. That wait counts towards the timeout.
 *
 * <p><b>Threads.</b> Futures complete and watches signal on the {@linkplain Builder#callbackExecutor callback executor}. By default
 * a callback may block, and delays neither renewals nor the callbacks of other futures and watches.
 *
 * <table>
 *   <caption>Limits. Sizes count bytes of UTF-8.</caption>
 *   <tr><th>What<th>Limit
 *   <tr><td>key or lock name<td>1 to 512 bytes
 *   <tr><td>value<td>64 KiB
 *   <tr><td>keys, lock names and values of a group together<td>128 MiB
 *   <tr><td>keys<td>1,000,000 per group and 1,000 per lease
 *   <tr><td>leases<td>250,000 per group
 *   <tr><td>lock requests, holding or waiting<td>250,000 per group, 1,000 per lease and 1,000 per lock
 *   <tr><td>one list, read or watched<td>10,000 keys and 4 MiB
 *   <tr><td>pending requests and watches<td>65,536 per coordinator
 * </table>
 */
public final class Coordinator implements AutoCloseable {

    private static final long CLOSE_SECONDS = 5;

    private final Connection connection;
    private final double maxClockDrift;

    private Coordinator(Connection connection, double maxClockDrift) {
        this.connection = connection;
        this.maxClockDrift = maxClockDrift;
    }

    /** A coordinator with default settings; see {@link Builder#build(RaftNode)}. */
    public static Coordinator of(RaftNode node) {
        return builder().build(node);
    }

    /** A coordinator with default settings; see {@link Builder#build(ServiceChannel)}. */
    public static Coordinator of(ServiceChannel channel) {
        return builder().build(channel);
    }

    /** A builder with the default settings. */
    public static Builder builder() {
        return new Builder();
    }

    // --- work that recovers by itself ---

    /**
     * Keeps a key written for as long as this process runs. The key has a lease of its own, and is written again with a new lease after
     * an outage. A deleted key returns within about five seconds. If another write replaces its value, that value stays until it is
     * deleted or this registration takes a new lease. If another write stores the same value, the key returns to this lease.
     *
     * @param timeToLive how long the key outlives this process; see {@link #lease}
     */
    public Registration register(String key, String value, Duration timeToLive) {
        Text.KEY.check(key);
        Text.VALUE.check(value);
        long millis = timeToLiveMillis(timeToLive);
        return Registration.start(
                connection,
                "registration of key \"" + key + '"',
                attempt -> attempt.withLease(grant(millis), lease -> RegisteredKey.keep(attempt, lease, key, value)));
    }

    /**
     * Like {@link #watch(String, Consumer)}, but resumes after every failure. After an outage, the listener is called only if the list
     * has changed. If the listener throws, it gets the current list again after a pause.
     */
    public Registration follow(String prefix, Consumer<? super List<KeyValue>> listener) {
        return follow(new Query.Scan(prefix), Listing::decode, listener);
    }

    private <T> Registration follow(Query query, Function<byte[], T> decoder, Consumer<? super T> listener) {
        Objects.requireNonNull(listener, "listener");
        return Registration.start(
                connection,
                Watch.subjectOf(query),
                new ResumingWatch(connection, query, answer -> listener.accept(decoder.apply(answer))));
    }

    /** Watches the result of {@link #holder}, as {@link #follow} does for a list. */
    public Registration followHolder(String name, Consumer<? super Optional<Holder>> listener) {
        return follow(new Query.HolderOf(name), Coordinator::holderOf, listener);
    }

    /**
     * Stands for election: waits for a {@linkplain #lock lock} with a lease of its own, and requests the lock again whenever the hold
     * has ended. Close the hold to let the next candidate lead, and close the registration to withdraw.
     *
     * @param value what {@link #holder} shows to others; may be empty
     * @param timeToLive how long the hold outlives this process; see {@link #lease}
     * @param onElected gets each hold, which lasts beyond the call. It may block while {@link Hold#isValid} is true, and the candidate
     *     stands again only after it has returned. If it throws, the hold ends
     */
    public Registration campaign(String name, String value, Duration timeToLive, Consumer<? super Hold> onElected) {
        Text.LOCK_NAME.check(name);
        Text.VALUE.check(value);
        long millis = timeToLiveMillis(timeToLive);
        Candidacy candidacy =
                new Candidacy(() -> grant(millis), name, value, Objects.requireNonNull(onElected, "onElected"));
        return Registration.start(connection, "candidacy for lock \"" + name + '"', candidacy);
    }

    /**
     * The health of this coordinator's background work. It sends nothing. The coordinator is live until it is closed, and ready while
     * every {@link Registration} is active. The problems also include a failed {@link #watch(String) watch} and a lost {@link #lease},
     * until the application has replaced it.
     *
     * <p>A {@link #follow} also counts as inactive if its listener has not returned within the {@linkplain Builder#timeout timeout}.
     */
    public RaftHealth health() {
        return connection.isClosed()
                ? new RaftHealth(
                        false,
                        false,
                        List.of(new RaftHealth.Problem(RaftHealth.Kind.STOPPED, "the coordinator is closed")))
                : connection.health().report();
    }

    /** How many leases this coordinator has lost, those of its registrations included. A lease that it revoked does not count. */
    public long lostLeases() {
        return connection.health().lostLeases();
    }

    // --- leases ---

    /**
     * Takes a lease, which renews itself until it is revoked or lost.
     *
     * <p>A cluster that is too slow to commit even the renewals in time counts as an outage. A suspended machine whose clock stands still
     * trusts its lease for too long, so only a fencing token keeps out its writes.
     *
     * @param timeToLive how long the lease outlives its last renewal, 500 ms to 24 hours. Choose at least twice the longest pause or
     *     leader change that it should survive
     * @return the lease; or {@link CoordinationException.Reason#TIME_INACTIVE} from a cluster that has no log time yet
     */
    public CompletableFuture<Lease> lease(Duration timeToLive) {
        long millis = timeToLiveMillis(timeToLive);
        return connection.call(() -> tracked(grant(millis)), Lease::close);
    }

    private CompletableFuture<Lease> tracked(CompletableFuture<Lease> grant) {
        var _ = grant.thenAccept(connection.health()::track);
        return grant;
    }

    private static long timeToLiveMillis(Duration timeToLive) {
        return millisOf("the time to live", timeToLive, Limits.MIN_TIME_TO_LIVE_MILLIS, Limits.MAX_TIME_TO_LIVE_MILLIS);
    }

    /** Cancelling the result stops the retries. The attempt in flight goes on, so that a lease which it gets can be revoked. */
    private CompletableFuture<Lease> grant(long timeToLiveMillis) {
        CompletableFuture<Lease> started = new CompletableFuture<>();
        Supplier<CompletableFuture<Lease>> request = () -> started.isDone()
                ? CompletableFuture.failedFuture(new CancellationException())
                : Lease.request(connection, timeToLiveMillis, maxClockDrift);
        CompletableFuture<Lease> granted = Exchange.start(
                connection.environment(),
                Exchange.Kind.IDEMPOTENT,
                connection.timeoutNanos(),
                () -> connection.groupCheck().whenPassed(request));
        Futures.whenDone(granted, (lease, failure) -> {
            if (failure != null) {
                started.completeExceptionally(failure);
                return;
            }
            lease.start();
            if (!started.complete(lease)) { // cancelled; an open lease would renew itself for ever
                lease.close();
            }
        });
        return started;
    }

    // --- keys ---

    /** Reads a key. The result is empty if there is no such key. */
    public CompletableFuture<Optional<KeyValue>> get(String key) {
        return read(
                new Query.Get(key), answer -> Listing.decode(answer).stream().findFirst());
    }

    /**
     * Reads all keys that start with a prefix, at one moment.
     *
     * @param prefix may be empty
     * @return an unmodifiable list, in the order of {@link String#compareTo}
     */
    public CompletableFuture<List<KeyValue>> list(String prefix) {
        return read(new Query.Scan(prefix), Listing::decode);
    }

    /** Writes a key that stays until it is deleted, even if it had a lease before. The result is its new revision. */
    public CompletableFuture<Long> put(String key, String value) {
        return write(new Operation.Put(key, value, Operation.NO_LEASE, Operation.ANY_REVISION), Coordinator::revision);
    }

    /**
     * Writes a key that is deleted when the lease ends. The key leaves any lease that it had before.
     *
     * @param lease a lease of this coordinator
     * @return the key's new revision; or {@link CoordinationException.Reason#LEASE_ENDED}
     */
    public CompletableFuture<Long> put(String key, String value, Lease lease) {
        return write(
                new Operation.Put(key, value, own(lease).id(), Operation.ANY_REVISION), lease, Coordinator::revision);
    }

    /**
     * Like {@link #put(String, String)}, but only if the key has this revision.
     *
     * @param revision a {@link KeyValue#revision}, or 0 if the key must be absent
     * @return the new revision; empty if the key has another revision, and nothing was written
     */
    public CompletableFuture<OptionalLong> compareAndSet(String key, long revision, String value) {
        return write(
                new Operation.Put(key, value, Operation.NO_LEASE, expected(revision, 0)), Coordinator::revisionIfSet);
    }

    /** Like {@link #compareAndSet(String, long, String)}, for a key that is deleted when the lease ends. */
    public CompletableFuture<OptionalLong> compareAndSet(String key, long revision, String value, Lease lease) {
        Operation put = new Operation.Put(key, value, own(lease).id(), expected(revision, 0));
        return write(put, lease, Coordinator::revisionIfSet);
    }

    /** Deletes a key. The result is whether it existed. */
    public CompletableFuture<Boolean> delete(String key) {
        return write(new Operation.Delete(key, Operation.ANY_REVISION), Reply::matched);
    }

    /**
     * Deletes a key only if it has this revision.
     *
     * @param revision a {@link KeyValue#revision}
     * @return whether it was deleted
     */
    public CompletableFuture<Boolean> compareAndDelete(String key, long revision) {
        return write(new Operation.Delete(key, expected(revision, 1)), Reply::matched);
    }

    /**
     * Watches the result of {@link #list}. Each subscriber gets the current list, then a new one after each change while it has
     * demand. Lists never go back in time and the latest always arrives, but those in between may be skipped.
     *
     * <p>The subscriber gets an error if the cluster is unreachable for the {@linkplain Builder#timeout timeout}, if the list exceeds
     * its limit, or if the subscriber itself throws. It may then subscribe again. {@link #close} completes the subscription.
     */
    public Flow.Publisher<List<KeyValue>> watch(String prefix) {
        return Watch.publisher(connection, new Query.Scan(prefix), Listing::decode);
    }

    /**
     * Like {@link #watch(String)}, and passes each list to a listener, one call at a time.
     *
     * @return a future to cancel in order to stop. It fails if the watch ends with an error, and completes at {@link #close}
     */
    public CompletableFuture<Void> watch(String prefix, Consumer<? super List<KeyValue>> listener) {
        return ListenerSubscriber.subscribe(watch(prefix), listener);
    }

    // --- locks and elections ---

    /**
     * Acquires a lock. Requests get it in the order in which the cluster recorded them. Locks are not reentrant: a second request
     * waits behind the first, even with the same lease. Lock names are unrelated to keys. For an election, let each candidate
     * acquire the lock with its address as the value, and let others use {@link #watchHolder(String)}.
     *
     * <p>The request waits for as long as the lease lasts. To leave the queue, call {@link CompletableFuture#cancel cancel} or
     * {@link CompletableFuture#orTimeout orTimeout} on the returned future itself; if that succeeds, the lock is not left held. A
     * timed or interrupted {@code get}, or cancelling a dependent future, does not leave the queue. A thread that waits should
     * therefore call {@link #tryLock}.
     *
     * @param lease a lease of this coordinator, with which the request and the hold end
     * @param value what {@link #holder} shows to others; may be empty
     * @return the hold; or {@link CoordinationException.Reason#LEASE_ENDED}
     */
    public CompletableFuture<Hold> lock(String name, Lease lease, String value) {
        Text.LOCK_NAME.check(name);
        Text.VALUE.check(value);
        Lease owner = own(lease);
        return connection.call(() -> LockRequest.start(owner, name, value, () -> {}), Hold::close);
    }

    /**
     * Like {@link #lock}, but blocks for a limited time. Unless this method returns a hold, the request is withdrawn and the lock is
     * not left held. It does not use the callback executor, so a callback that may block can call it.
     *
     * @param wait how long to wait for other holders; zero or less takes only a lock without a holder. However short the wait is, the
     *     cluster has two seconds for its first reply. After the wait, it has half a second to confirm the withdrawal
     * @return the hold; empty if the wait has passed, also for lack of a reply
     * @throws InterruptedException if the thread is interrupted before or during the wait
     * @throws CoordinationException if the lease has ended, a limit is exceeded or the coordinator is closed
     * @throws io.balsa.raft.RaftException if the node or client has stopped
     */
    public Optional<Hold> tryLock(String name, Lease lease, String value, Duration wait) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        CompletableFuture<Optional<Hold>> request = beginTryLock(name, lease, value, wait);
        try {
            return request.get();
        } catch (InterruptedException e) {
            request.cancel(false);
            var _ = request.thenAccept(late -> late.ifPresent(Hold::close));
            throw e;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new CompletionException(e.getCause());
        }
    }

    /** The part of {@link #tryLock} that does not wait. */
    CompletableFuture<Optional<Hold>> beginTryLock(String name, Lease lease, String value, Duration wait) {
        Text.LOCK_NAME.check(name);
        Text.VALUE.check(value);
        Lease owner = own(lease);
        long waitNanos = Math.max(0, TimeUnit.NANOSECONDS.convert(wait));
        return connection.callForBlockedThread(
                () -> LockRequest.startTimed(owner, name, value, waitNanos), late -> late.ifPresent(Hold::close));
    }

    /** Reads the holder of a lock. The result is empty if the lock is free. */
    public CompletableFuture<Optional<Holder>> holder(String name) {
        return read(new Query.HolderOf(name), Coordinator::holderOf);
    }

    /** Watches the result of {@link #holder}, as {@link #watch(String)} does for a list. */
    public Flow.Publisher<Optional<Holder>> watchHolder(String name) {
        return Watch.publisher(connection, new Query.HolderOf(name), Coordinator::holderOf);
    }

    /** Watches the result of {@link #holder}, as {@link #watch(String, Consumer)} does for a list. */
    public CompletableFuture<Void> watchHolder(String name, Consumer<? super Optional<Holder>> listener) {
        return ListenerSubscriber.subscribe(watchHolder(name), listener);
    }

    /**
     * Fails pending requests, ends all watches and registrations, and revokes all leases, which ends their holds. It waits up to five
     * seconds for the revocations, even on an interrupted thread, which stays interrupted. A lease that remains expires by itself. The
     * node or client stays open, so close it afterwards.
     */
    @Override
    public void close() {
        List<CompletableFuture<Void>> revocations = beginClose();
        CompletableFuture.allOf(revocations.toArray(CompletableFuture<?>[]::new))
                .exceptionally(_ -> null)
                .completeOnTimeout(null, CLOSE_SECONDS, TimeUnit.SECONDS)
                .join();
        revocations.forEach(revocation -> revocation.completeExceptionally(Connection.closedFailure()));
    }

    /** The part of {@link #close} that does not wait. */
    List<CompletableFuture<Void>> beginClose() {
        return connection.close();
    }

    private <T> CompletableFuture<T> read(Query query, Function<byte[], T> decoder) {
        return connection.call(() -> connection.read(query, decoder), _ -> {});
    }

    private <T> CompletableFuture<T> write(Operation operation, Function<Reply, T> decoder) {
        return write(operation, null, decoder);
    }

    private <T> CompletableFuture<T> write(Operation operation, @Nullable Lease lease, Function<Reply, T> decoder) {
        return connection.callWrite(() -> {
            if (lease != null && !lease.isValid()) {
                throw Status.LEASE_ENDED.failure();
            }
            return Futures.map(
                    connection.propose(operation, Exchange.Kind.AT_MOST_ONCE, connection.timeoutNanos()), decoder);
        });
    }

    private Lease own(Lease lease) {
        if (!Objects.requireNonNull(lease, "lease").connection().equals(connection)) {
            throw new IllegalArgumentException("the lease belongs to another coordinator");
        }
        return lease;
    }

    private static long expected(long revision, long least) {
        if (revision < least) {
            throw new IllegalArgumentException("the revision must be at least " + least + ", but is " + revision);
        }
        return revision;
    }

    private static long millisOf(String name, Duration duration, long minMillis, long maxMillis) {
        Duration min = Duration.ofMillis(minMillis);
        Duration max = Duration.ofMillis(maxMillis);
        if (Objects.requireNonNull(duration, name).compareTo(min) < 0 || duration.compareTo(max) > 0) {
            throw new IllegalArgumentException(
                    name + " must be " + minMillis + " ms to " + max.toHours() + " hours, but is " + duration);
        }
        return duration.toMillis();
    }

    private static long revision(Reply reply) {
        return revisionIfSet(reply).orElseThrow(reply.status()::failure);
    }

    private static OptionalLong revisionIfSet(Reply reply) {
        return reply.matched() ? OptionalLong.of(reply.number()) : OptionalLong.empty();
    }

    private static Optional<Holder> holderOf(byte[] answer) {
        return Listing.decode(answer).stream().findFirst().map(entry -> new Holder(entry.value(), entry.revision()));
    }

    /** Builds a coordinator. Invalid values throw {@link IllegalArgumentException}. Not thread-safe. */
    public static final class Builder {

        private long timeoutMillis = 30_000;
        private double maxClockDrift = 0.1;
        private @Nullable Executor callbackExecutor;

        private Builder() {}

        /**
         * How long a request is retried, and how long a watch may be without contact. It does not limit the wait for a lock. Default
         * 30 seconds, range 1 ms to 24 hours.
         */
        public Builder timeout(Duration timeout) {
            timeoutMillis = millisOf("the timeout", timeout, 1, TimeUnit.DAYS.toMillis(1));
            return this;
        }

        /**
         * The fraction by which this client's clock may run slower than a server's. The client gives up a lease early by this
         * fraction of its time to live. Default 0.1, like {@link io.balsa.raft.RaftConfig#maxClockDrift}; range 0 to 0.5.
         */
        public Builder maxClockDrift(double maxClockDrift) {
            if (!(maxClockDrift >= 0 && maxClockDrift <= 0.5)) {
                throw new IllegalArgumentException("maxClockDrift must be 0 to 0.5, but is " + maxClockDrift);
            }
            this.maxClockDrift = maxClockDrift;
            return this;
        }

        /**
         * Where futures complete and watches signal. The default is a shared pool of daemon threads, which grows while callbacks
         * block; it also takes any task that this executor rejects. An executor that queues can delay {@link Hold#lost}, but never
         * {@link Hold#isValid}. With one that runs tasks directly, callbacks run on the library's threads and must not block.
         */
        public Builder callbackExecutor(Executor executor) {
            callbackExecutor = Objects.requireNonNull(executor, "executor");
            return this;
        }

        /**
         * A coordinator on a node in this process, or on a group of a host. Unless the node is the only one, it needs
         * {@link io.balsa.raft.RaftConfig#forwardProposals}: otherwise writes fail and leases are lost whenever another node leads.
         */
        public Coordinator build(RaftNode node) {
            Objects.requireNonNull(node, "node");
            return build(new LocalChannel(NodeAccess.of(node)));
        }

        /**
         * A coordinator on a remote group or another channel. The channel must not block, must support
         * {@link ServiceChannel#awaitChange}, and must apply each proposal at most once.
         */
        public Coordinator build(ServiceChannel channel) {
            return build(channel, new SystemEnvironment(ContextLoader.current()));
        }

        Coordinator build(ServiceChannel channel, Environment environment) {
            Executor callbacks = callbackExecutor == null
                    ? environment.callbacks()
                    : ContextLoader.current().on(callbackExecutor);
            long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
            return new Coordinator(
                    new Connection(Objects.requireNonNull(channel, "channel"), environment, callbacks, timeoutNanos),
                    maxClockDrift);
        }
    }
}
