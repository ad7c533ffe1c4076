package io.balsa.raft.coordination;

import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.coordination.CoordinationException.Reason;
import io.balsa.raft.typed.FollowUp;
import io.balsa.raft.typed.ServiceChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the parts of one coordinator share: the channel, the settings, and everything that closing must end. Thread-safe.
 *
 * <p>Internal futures complete on the threads of the channel and the timer, so they are never returned to the application.
 * {@link #call} and {@link #publish} return copies that complete on the callback executor.
 */
final class Connection {

    /** A command's reply, and the {@linkplain FollowUp#answer answer of its follow-up}. */
    record Followed(Reply reply, CompletableFuture<Optional<byte[]>> answer) {}

    static final int MAX_PENDING = 65_536;

    /** The lists in flight until small answers arrive. Any list may be 4 MiB, and its size is known only from its answer. */
    static final int INITIAL_LISTS = 8;

    private static final int MAX_INLINE_BYTES = 16 << 10;

    /** How long one request of a watch waits for a change. A partition is noticed when the next one fails. */
    private static final Duration WATCH_WAIT = Duration.ofSeconds(3);

    private final ServiceChannel channel;
    private final Environment environment;
    private final Executor callbacks;
    private final long timeoutNanos;
    private final GroupCheck groupCheck;
    private final Window writes;
    private final Window reads;
    private final Window lists;
    private final ClientHealth health = new ClientHealth();

    private final Set<Runnable> pending = new LinkedHashSet<>(); // each ends one request or watch
    private final Set<Lease> leases = new LinkedHashSet<>();
    private boolean closed;

    Connection(ServiceChannel channel, Environment environment, Executor callbacks, long timeoutNanos) {
        this.channel = WrappedChannel.directViewOf(channel);
        this.environment = environment;
        this.callbacks = callbacks;
        this.timeoutNanos = timeoutNanos;
        groupCheck = new GroupCheck(this.channel, environment, timeoutNanos);
        writes = new Window(environment, Window.MAX_REQUESTS);
        reads = new Window(environment, Window.MAX_REQUESTS);
        lists = new Window(environment, INITIAL_LISTS);
    }

    ClientHealth health() {
        return health;
    }

    GroupCheck groupCheck() {
        return groupCheck;
    }

    Environment environment() {
        return environment;
    }

    long timeoutNanos() {
        return timeoutNanos;
    }

    // --- towards the cluster ---

    /** The {@link #groupCheck} must have passed, as it has once there is a lease. */
    CompletableFuture<Reply> proposeOnce(Operation operation) {
        return Futures.map(
                Futures.start(() -> operation instanceof Operation.Renew
                        ? channel.proposeRenewal(operation.encode())
                        : channel.propose(operation.encode())),
                applied -> Reply.decode(applied.result()));
    }

    /**
     * Proposes an idempotent command until it has a reply. Each attempt has a follow-up that watches the query while its answer equals the
     * reply, if the reply has this status.
     */
    CompletableFuture<Followed> proposeAndFollow(Operation operation, Query query, Status status) {
        Supplier<CompletableFuture<Followed>> attempt = () -> {
            FollowUp followUp = new FollowUp(query.encode(), Reply.prefixOf(status));
            return Futures.map(
                    channel.proposeAndFollow(operation.encode(), followUp),
                    applied -> new Followed(Reply.decode(applied.result()), followUp.answer()));
        };
        return writes.submit(
                operation.encode().length,
                Exchange.FOREVER,
                nanos -> Exchange.start(environment, Exchange.Kind.IDEMPOTENT, nanos, attempt));
    }

    /** Revocations and releases do not wait for the window, because other clients wait for them. */
    CompletableFuture<Reply> propose(Operation operation, Exchange.Kind kind, long limitNanos) {
        LongFunction<CompletableFuture<Reply>> exchange = nanos ->
                Exchange.start(environment, kind, nanos, () -> groupCheck.whenPassed(() -> proposeOnce(operation)));
        return operation instanceof Operation.Revoke || operation instanceof Operation.Release
                ? exchange.apply(limitNanos)
                : writes.submit(operation.encode().length, limitNanos, exchange);
    }

    CompletableFuture<byte[]> read(Query query) {
        return read(query, answer -> answer);
    }

    /** A read keeps its place in the window until it is decoded, so that undecoded answers cannot pile up. */
    <T> CompletableFuture<T> read(Query query, Function<byte[], T> decoder) {
        Window window = query instanceof Query.Scan ? lists : reads;
        return window.submit(
                query.encode().length,
                timeoutNanos,
                nanos -> decode(
                        Exchange.start(environment, Exchange.Kind.READ, nanos, () -> readOnce(query)),
                        decoder,
                        window));
    }

    /** Decodes a large answer on another thread, because the channel's thread also applies or delivers the renewals. */
    private <T> CompletableFuture<T> decode(
            CompletableFuture<byte[]> request, Function<byte[], T> decoder, Window window) {
        CompletableFuture<byte[]> moved = new CompletableFuture<>();
        CompletableFuture<T> decoded = Futures.map(moved, decoder);
        Futures.cancelAfter(moved, request);
        Futures.whenDone(request, (answer, failure) -> {
            boolean isLarge = failure == null && answer.length > MAX_INLINE_BYTES;
            window.onAnswer(isLarge || failure != null);
            Executor executor = isLarge ? environment.callbacks() : Runnable::run;
            executor.execute(() -> complete(moved, answer, failure, _ -> {}));
        });
        return decoded;
    }

    /** Reads a small answer, without a timeout. */
    CompletableFuture<byte[]> readPatiently(Query query) {
        return reads.submit(
                query.encode().length,
                Exchange.FOREVER,
                nanos -> Exchange.start(environment, Exchange.Kind.READ, nanos, () -> readOnce(query)));
    }

    private CompletableFuture<byte[]> readOnce(Query query) {
        return channel.read(ReadPolicy.LINEARIZABLE, query.encode());
    }

    /** Returns a different answer as soon as there is one, or the same after a few seconds. */
    CompletableFuture<byte[]> awaitChange(Query query, byte[] known, long limitNanos) {
        long withWaitNanos = limitNanos == Exchange.FOREVER ? limitNanos : limitNanos + WATCH_WAIT.toNanos();
        return Exchange.start(environment, Exchange.Kind.READ, withWaitNanos, () -> awaitChangeOnce(query, known));
    }

    /**
     * Falls back to polling if the node refuses the watch as overloaded. Otherwise a waiter could be granted its lock without noticing, and
     * block the other waiters.
     */
    private CompletableFuture<byte[]> awaitChangeOnce(Query query, byte[] known) {
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        CompletableFuture<byte[]> watch = channel.awaitChange(query.encode(), known.clone(), WATCH_WAIT);
        Futures.cancelAfter(result, watch);
        Futures.whenDone(watch, (answer, failure) -> {
            if (failure instanceof ProposalRefusedException refused
                    && refused.reason() == ProposalRefusedException.Reason.OVERLOADED) {
                CompletableFuture<byte[]> read = Futures.start(() -> readOnce(query));
                Futures.cancelAfter(result, read);
                Futures.whenDone(
                        read,
                        (polled, unread) -> complete(
                                result,
                                polled,
                                unread != null || Arrays.equals(polled, known) ? refused : null,
                                _ -> {}));
            } else {
                complete(result, answer, failure, _ -> {});
            }
        });
        return result;
    }

    // --- towards the application ---

    /** Starts a request that has no effect if it is abandoned. */
    <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> request, Consumer<T> discard) {
        return call(request, discard, Connection::closedFailure, this::dispatch);
    }

    /** Starts a request whose result bypasses the callback executor, because the waiting thread may be that executor's only one. */
    <T> CompletableFuture<T> callForBlockedThread(Supplier<CompletableFuture<T>> request, Consumer<T> discard) {
        return call(request, discard, Connection::closedFailure, Runnable::run);
    }

    /** Starts a write, whose outcome is unknown if the coordinator closes first. */
    <T> CompletableFuture<T> callWrite(Supplier<CompletableFuture<T>> request) {
        return call(
                request,
                _ -> {},
                () -> new OutcomeUnknownException("the coordinator was closed before the reply arrived"),
                this::dispatch);
    }

    /** The value goes to {@code discard} if the application has cancelled its future, or the coordinator has closed. */
    private <T> CompletableFuture<T> call(
            Supplier<CompletableFuture<T>> request,
            Consumer<T> discard,
            Supplier<RuntimeException> failureAtClose,
            Executor completions) {
        CompletableFuture<T> outcome = new CompletableFuture<>();
        Runnable onClose = () -> outcome.completeExceptionally(failureAtClose.get());
        CoordinationException refusal = admit(onClose);
        if (refusal != null) {
            return CompletableFuture.failedFuture(refusal);
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        Futures.whenDone(outcome, (value, failure) -> {
            dismiss(onClose);
            completions.execute(() -> complete(result, value, failure, discard));
        });
        CompletableFuture<T> started = Futures.start(request);
        Futures.whenDone(started, (value, failure) -> complete(outcome, value, failure, discard));
        Futures.cancelAfter(outcome, started);
        Futures.cancelAfter(result, outcome);
        return result;
    }

    /** A copy of an internal future for the application. Completing the copy does not affect the original. */
    <T> CompletableFuture<T> publish(CompletableFuture<T> internal) {
        if (internal.isDone()) {
            return Futures.map(internal, value -> value);
        }
        CompletableFuture<T> copy = new CompletableFuture<>();
        Futures.whenDone(internal, (value, failure) -> dispatch(() -> complete(copy, value, failure, _ -> {})));
        return copy;
    }

    static <T> void complete(CompletableFuture<T> future, T value, @Nullable Throwable failure, Consumer<T> discard) {
        if (failure != null) {
            future.completeExceptionally(failure);
        } else if (!future.complete(value)) {
            discard.accept(value);
        }
    }

    /** Runs application code. */
    void dispatch(Runnable callback) {
        try {
            callbacks.execute(callback);
        } catch (RuntimeException _) { // a lost callback could be the news of a lost lock
            environment.callbacks().execute(callback);
        }
    }

    // --- closing ---

    /** Registers a request or watch by the task that ends it at close, or returns why it is refused. */
    synchronized @Nullable CoordinationException admit(Runnable onClose) {
        if (closed) {
            return closedFailure();
        } else if (pending.size() >= MAX_PENDING) {
            return new CoordinationException(
                    Reason.LIMIT_EXCEEDED,
                    "a coordinator has at most " + MAX_PENDING + " pending requests and watches");
        }
        pending.add(onClose);
        return null;
    }

    synchronized boolean isClosed() {
        return closed;
    }

    synchronized void dismiss(Runnable onClose) {
        pending.remove(onClose);
    }

    /** Registers a lease, unless the coordinator has closed. */
    synchronized boolean adopt(Lease lease) {
        return !closed && leases.add(lease);
    }

    synchronized void forget(Lease lease) {
        leases.remove(lease);
    }

    /** Ends all requests, watches and leases, and returns the revocations. */
    List<CompletableFuture<Void>> close() {
        List<Runnable> requests;
        List<Lease> open;
        synchronized (this) {
            closed = true;
            requests = List.copyOf(pending);
            open = List.copyOf(leases);
        }
        writes.close();
        reads.close();
        lists.close();
        requests.forEach(Runnable::run);
        return open.stream().map(Lease::beginRevocation).toList();
    }

    static CoordinationException closedFailure() {
        return new CoordinationException(Reason.CLOSED, "the coordinator is closed");
    }
}
