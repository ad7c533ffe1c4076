package io.balsa.raft.coordination;

import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One call of {@link Coordinator#lock}, from joining the queue until the servers confirm that it has left. It runs on the serial
 * executor of its lease, and has one exchange at a time.
 *
 * <p>However it ends, it sends a release until that is acknowledged or the lease ends. Otherwise a request whose outcome is unknown
 * could block the lock for as long as the lease renews itself.
 */
final class LockRequest {

    private static final long FIRST_REPLY_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long WITHDRAWAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** An endpoint may hold a reply back for 50 ms for the sake of its follow-up, which could prolong a shorter wait. */
    private static final long MIN_FOLLOWED_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Lease lease;
    private final Connection connection;
    private final String name;
    private final String value;
    private final long waitNanos;
    private final Runnable onQueued;
    private final CompletableFuture<Hold> acquired = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CompletableFuture<Void> left = new CompletableFuture<>();

    private long number;
    private long exchangeCount;
    private CompletableFuture<?> exchange = CompletableFuture.completedFuture(null);

    private LockRequest(Lease lease, String name, String value, long waitNanos, Runnable onQueued) {
        this.waitNanos = waitNanos;
        this.onQueued = onQueued;
        this.lease = lease;
        this.name = name;
        this.value = value;
        connection = lease.connection();
    }

    /**
     * Joins the queue. Cancelling the future leaves it.
     *
     * @param onQueued runs whenever the servers report that another request holds the lock
     */
    static CompletableFuture<Hold> start(Lease lease, String name, String value, Runnable onQueued) {
        LockRequest request = new LockRequest(lease, name, value, Exchange.FOREVER, onQueued);
        lease.serial().execute(request::begin);
        return request.acquired;
    }

    /**
     * Joins the queue, and leaves it with an empty result after the wait. Even the shortest wait gives the servers time to reply.
     *
     * <p>A request that is leaving can make a free lock look held. A timed request therefore starts after its lease's earlier requests
     * have left, and returns an empty result after it has left too.
     */
    static CompletableFuture<Optional<Hold>> startTimed(Lease lease, String name, String value, long waitNanos) {
        Environment environment = lease.connection().environment();
        CompletableFuture<Optional<Hold>> result = new CompletableFuture<>();
        CompletableFuture<Void> queued = new CompletableFuture<>();
        LockRequest request = new LockRequest(lease, name, value, waitNanos, () -> queued.complete(null));
        Runnable giveUp = () -> result.complete(Optional.empty());
        Environment.Timer wait = environment.schedule(waitNanos, () -> Futures.cancelAfter(queued, request.acquired));
        long limitNanos = Math.min(waitNanos, Long.MAX_VALUE - WITHDRAWAL_NANOS) + WITHDRAWAL_NANOS;
        Environment.Timer silence = environment.schedule(Math.max(limitNanos, FIRST_REPLY_NANOS), giveUp);
        Futures.whenDone(request.acquired, (hold, failure) -> {
            if (request.acquired.isCancelled()) {
                Futures.whenDone(request.left, (_, _) -> giveUp.run());
            } else if (failure != null) {
                result.completeExceptionally(failure);
            } else if (!result.complete(Optional.of(hold))) {
                hold.close();
            }
        });
        Futures.whenDone(result, (_, _) -> {
            wait.cancel();
            silence.cancel();
        });
        Futures.cancelAfter(result, request.acquired);
        lease.serial().execute(request::beginAfterReleases);
        return result;
    }

    private void beginAfterReleases() {
        if (acquired.isDone()) {
            return;
        }
        Optional<LockRequest> leaving = lease.requests()
                .filter(other -> other.name.equals(name) && other.ended.isDone())
                .findFirst();
        if (leaving.isEmpty()) {
            begin();
        } else {
            Futures.whenDone(
                    CompletableFuture.anyOf(leaving.get().left, acquired),
                    (_, _) -> lease.serial().execute(this::beginAfterReleases));
        }
    }

    private void begin() {
        Status admission = lease.add(this);
        if (admission != Status.OK) {
            acquired.completeExceptionally(admission.failure());
            return;
        }
        Futures.whenDone(acquired, (_, failure) -> {
            if (failure != null) {
                release();
            }
        });
        acquire();
    }

    private void acquire() {
        number = lease.nextRequestNumber();
        Operation.Acquire acquire = new Operation.Acquire(lease.id(), number, name, value);
        if (waitNanos < MIN_FOLLOWED_WAIT_NANOS) {
            await(connection.propose(acquire, Exchange.Kind.IDEMPOTENT, Exchange.FOREVER), this::onStatus);
        } else {
            Query status = new Query.RequestStatus(lease.id(), number);
            await(connection.proposeAndFollow(acquire, status, Status.QUEUED), this::onFollowed);
        }
    }

    /**
     * Takes only the grant from a follow-up, and leaves everything else to a linearizable watch. A stale grant is as safe as a delayed
     * one: the lock stays with this request until it is released or the lease ends, and the lease's validity ends first.
     */
    private void onFollowed(Connection.Followed followed) {
        Reply first = followed.reply();
        if (first.status() != Status.QUEUED || !lease.isValid()) {
            onStatus(first);
            return;
        }
        Reply grant = new Reply(Status.HELD, first.number());
        await(
                followed.answer(),
                answer -> onStatus(Arrays.equals(answer.orElse(null), grant.encode()) ? grant : first));
        onQueued.run();
    }

    private void onStatus(Reply reply) {
        if (reply.status() == Status.LEASE_ENDED || !lease.isValid()) {
            lease.end();
            return;
        }
        switch (reply.status()) {
            case HELD -> acquired.complete(new Hold(lease, this, reply.number()));
            case QUEUED -> {
                Query status = new Query.RequestStatus(lease.id(), number);
                CompletableFuture<byte[]> change = connection.awaitChange(status, reply.encode(), Exchange.FOREVER);
                await(Futures.map(change, Reply::decode), this::onStatus);
                onQueued.run();
            }
            case NOT_QUEUED -> acquire(); // a later request of this lease was applied first
            default -> acquired.completeExceptionally(reply.status().failure());
        }
    }

    /** Makes this the current exchange. Its outcome is ignored once another has replaced it. */
    private <T> void await(CompletableFuture<T> next, Consumer<T> onReply) {
        exchange = next;
        long own = ++exchangeCount;
        Futures.whenDone(
                next,
                (reply, failure) -> lease.serial().execute(() -> {
                    if (own != exchangeCount || left.isDone()) {
                        return;
                    }
                    if (failure == null) {
                        onReply.accept(reply);
                    } else {
                        acquired.completeExceptionally(failure);
                    }
                }));
    }

    /** Leaves the queue, or gives up the lock. Any thread may call it. */
    void release() {
        lease.serial().execute(this::leave);
    }

    private void leave() {
        if (!ended.complete(null)) {
            return;
        }
        exchange.cancel(false);
        Operation.Release release = new Operation.Release(lease.id(), number);
        await(connection.propose(release, Exchange.Kind.INSISTENT, Exchange.FOREVER), _ -> {
            lease.remove(this);
            left.complete(null);
        });
    }

    void onLeaseEnded() {
        ended.complete(null);
        left.complete(null);
        exchange.cancel(false);
        acquired.completeExceptionally(Status.LEASE_ENDED.failure());
    }

    /** Completes when this process gives up the request. */
    CompletableFuture<Void> ended() {
        return ended;
    }

    /** Completes when there is nothing more to tell the servers. */
    CompletableFuture<Void> left() {
        return left;
    }
}
