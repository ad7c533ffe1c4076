package io.balsa.raft.coordination;

import io.balsa.raft.NotLeaderException;
import io.balsa.raft.OutcomeUnknownException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Proof that a client is alive, from {@link Coordinator#lease}. Its keys and locks end with it. Thread-safe.
 *
 * <p>It renews itself three times per time to live. If no renewal is acknowledged in time, the client gives it up first, by its
 * own clock, and the servers remove it later. With the default {@linkplain Coordinator.Builder#maxClockDrift drift}, a lease stays
 * valid for 90% of its time to live, less 20 ms, after the last acknowledged renewal was sent. It therefore survives an outage of
 * about half its time to live. The servers count only time during which the group has a leader.
 *
 * <p>A loss is final, and is logged with its cause. To go on, take a new lease, and write its keys and request its locks again.
 * A {@link Registration} does that by itself.
 */
public final class Lease implements AutoCloseable {

    private record Renewal(long sentNanos, CompletableFuture<Reply> reply) {}

    private static final int RENEWALS_PER_TIME_TO_LIVE = 3;
    private static final int MAX_RENEWALS_IN_FLIGHT = 3;
    private static final int RETRIES_PER_PERIOD = 8;
    private static final long MAX_RETRY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Connection connection;
    private final Environment environment;
    private final long id;
    private final Validity validity;
    private final long periodNanos;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CompletableFuture<Void> revoked = new CompletableFuture<>();
    private final AtomicBoolean isRevoking = new AtomicBoolean();
    private final Serial serial = new Serial();

    // Used only by tasks of the serial executor:
    private final Deque<Renewal> renewals = new ArrayDeque<>(MAX_RENEWALS_IN_FLIGHT);
    private final Set<LockRequest> requests = new LinkedHashSet<>();
    private Environment.Timer renewalTimer = Environment.Timer.NONE;
    private Environment.Timer expiryTimer = Environment.Timer.NONE;
    private long lastRequestNumber;
    private @Nullable Throwable renewalFailure; // of the last renewal that ended

    private Lease(Connection connection, Operation.Grant grant, Validity validity) {
        this.connection = connection;
        this.validity = validity;
        environment = connection.environment();
        id = grant.lease();
        long timeToLiveNanos = TimeUnit.MILLISECONDS.toNanos(grant.timeToLiveMillis());
        periodNanos = Math.min(timeToLiveNanos / RENEWALS_PER_TIME_TO_LIVE, validity.durationNanos() / 2);
    }

    /** Asks for a lease once. Each attempt has its own id, so the lease of an attempt whose reply is lost just expires. */
    static CompletableFuture<Lease> request(Connection connection, long timeToLiveMillis, double maxClockDrift) {
        Environment environment = connection.environment();
        Operation.Grant grant = new Operation.Grant(environment.randomId(), timeToLiveMillis);
        Validity validity = new Validity(environment, timeToLiveMillis, maxClockDrift, environment.nanoTime());
        return Futures.map(connection.proposeOnce(grant), reply -> {
            if (reply.status() == Status.LEASE_ID_TAKEN) {
                throw new OutcomeUnknownException("the lease's id is in use");
            } else if (reply.status() != Status.OK) {
                throw reply.status().failure();
            } else if (validity.remainingNanos() < validity.durationNanos() / 2) {
                throw new OutcomeUnknownException(
                        "the lease was granted too late to be renewed; use a longer time to live");
            }
            return new Lease(connection, grant, validity);
        });
    }

    /** Starts the renewals, once the lease has been granted. */
    void start() {
        if (!connection.adopt(this)) {
            close();
            return;
        }
        serial.execute(() -> {
            long ageNanos = validity.durationNanos() - validity.remainingNanos();
            scheduleRenewal(periodNanos - ageNanos);
            checkExpiry();
        });
    }

    /**
     * Whether the lease is certainly still alive on the servers. It reads the local clock and sends nothing. Once false, it stays
     * false. The process may pause right after the call: see {@link Hold} for what that means.
     */
    public boolean isValid() {
        return validity.remainingNanos() > 0;
    }

    /**
     * A new future that completes when the lease ends for any reason, including {@link #revoke} and {@link Coordinator#close}. Each
     * is kept until then, so poll with {@link #isValid} instead.
     */
    public CompletableFuture<Void> lost() {
        return connection.publish(ended);
    }

    /**
     * Ends the lease and its holds at once in this process, then asks the servers to delete its keys and release its locks. Further
     * calls return the same outcome.
     *
     * @return completes when the servers have done so. If it fails, the lease expires by itself
     */
    public CompletableFuture<Void> revoke() {
        return connection.publish(beginRevocation());
    }

    /** Like {@link #revoke}, without waiting for the servers. */
    @Override
    public void close() {
        var _ = beginRevocation();
    }

    /** Leaves a lost lease alone, because the time until it expires is its holder's time to stop. */
    void closeIfValid() {
        if (isValid()) {
            close();
        }
    }

    CompletableFuture<Void> beginRevocation() {
        validity.end();
        if (isRevoking.compareAndSet(false, true)) {
            serial.execute(this::sendRevocation);
        }
        return revoked;
    }

    private void sendRevocation() {
        end();
        CompletableFuture<Reply> request =
                connection.propose(new Operation.Revoke(id), Exchange.Kind.IDEMPOTENT, connection.timeoutNanos());
        Futures.cancelAfter(revoked, request);
        Futures.whenDone(request, (_, failure) -> {
            connection.forget(this); // only now, so that closing the coordinator waits for the reply
            if (failure == null) {
                revoked.complete(null);
            } else {
                revoked.completeExceptionally(failure);
            }
        });
    }

    private void scheduleRenewal(long delayNanos) {
        renewalTimer.cancel();
        renewalTimer = environment.schedule(delayNanos, () -> serial.execute(this::renew));
    }

    /** Sends a renewal without giving up the last ones, which may only be slow. */
    private void renew() {
        if (!isValid()) {
            return;
        }
        scheduleRenewal(periodNanos);
        if (renewals.size() == MAX_RENEWALS_IN_FLIGHT) {
            renewals.removeFirst().reply().cancel(false);
        }
        long sentNanos = environment.nanoTime();
        Renewal renewal = new Renewal(sentNanos, connection.proposeOnce(new Operation.Renew(id)));
        renewals.addLast(renewal);
        Futures.whenDone(
                renewal.reply(),
                (reply, failure) -> serial.execute(() -> {
                    if (renewals.contains(renewal)) {
                        renewalFailure = failure;
                    }
                    onRenewal(renewal, failure == null ? reply : null);
                }));
    }

    private void onRenewal(Renewal renewal, @Nullable Reply reply) {
        if (!renewals.remove(renewal)) {
            return;
        }
        if (reply == null) {
            scheduleRenewal(Math.min(periodNanos / RETRIES_PER_PERIOD, MAX_RETRY_DELAY_NANOS));
        } else if (reply.status() == Status.OK) {
            validity.extend(renewal.sentNanos());
        } else {
            end();
        }
    }

    private void checkExpiry() {
        long remainingNanos = validity.remainingNanos();
        if (remainingNanos > 0) {
            expiryTimer = environment.schedule(remainingNanos, () -> serial.execute(this::checkExpiry));
        } else {
            // No revocation follows: the time until the servers expire the lease is the holder's time to stop.
            end();
        }
    }

    // --- for the coordinator and the lock requests ---

    long id() {
        return id;
    }

    Connection connection() {
        return connection;
    }

    CompletableFuture<Void> ended() {
        return ended;
    }

    boolean isRevoking() {
        return isRevoking.get();
    }

    Serial serial() {
        return serial;
    }

    /** Ends the lease in this process. Runs on the serial executor, like the methods below. */
    void end() {
        boolean wasValid = isValid();
        validity.end();
        renewalTimer.cancel();
        expiryTimer.cancel();
        List<Renewal> abandoned = List.copyOf(renewals);
        renewals.clear();
        abandoned.forEach(renewal -> renewal.reply().cancel(false));
        List.copyOf(requests).forEach(LockRequest::onLeaseEnded);
        requests.clear();
        if (!isRevoking.get()) {
            connection.forget(this);
        }
        if (!ended.isDone() && !isRevoking.get()) {
            connection.health().onLeaseLost();
            environment.warn("Lease " + id + " is lost, with its keys and locks: " + causeOfLoss(wasValid), null);
        }
        ended.complete(null);
    }

    private String causeOfLoss(boolean wasValid) {
        if (wasValid) {
            return "the cluster does not know it, or an operator has revoked it";
        }
        return renewalFailure == null
                ? "no renewal was acknowledged in time, because the cluster was slow or unreachable, or this process paused"
                : "its renewal failed with " + renewalFailure + remedyFor(renewalFailure);
    }

    private static String remedyFor(Throwable failure) {
        return failure instanceof NotLeaderException refusal && refusal.leader().isPresent()
                ? " (" + Exchange.NEEDS_FORWARDING + ")"
                : "";
    }

    /** Registers a lock request, or returns why it is refused. */
    Status add(LockRequest request) {
        if (!isValid()) {
            return Status.LEASE_ENDED;
        } else if (requests.size() >= Limits.MAX_REQUESTS_PER_LEASE) {
            return Status.TOO_MANY_REQUESTS_OF_LEASE;
        }
        requests.add(request);
        return Status.OK;
    }

    Stream<LockRequest> requests() {
        return requests.stream();
    }

    void remove(LockRequest request) {
        requests.remove(request);
    }

    long nextRequestNumber() {
        return ++lastRequestNumber;
    }
}
