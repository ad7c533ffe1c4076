package io.balsa.raft.coordination;

import java.util.concurrent.CompletableFuture;

/**
 * A lock that this client holds, from {@link Coordinator#lock}. It lasts until it is released or its lease ends. It belongs to no
 * thread, and is thread-safe.
 *
 * <p><b>Guarantee.</b> Two holds of one lock are never {@linkplain #isValid valid} at the same time, provided that the clocks of
 * clients and servers run at rates within {@link Coordinator.Builder#maxClockDrift} of each other. They need not show the same
 * time. A clock that stops while its machine is suspended breaks that condition.
 *
 * <p><b>Fencing.</b> A process can pause after it has checked {@link #isValid}, and its write can be delayed in the network, while
 * another client acquires the lock. Only fencing protects a resource from that: send the {@link #token} with each write, and let
 * the resource refuse any token below the highest that it has seen. Fencing does not depend on clocks.
 *
 * <p><b>Restores.</b> Restoring a backup or forcing a membership can lose holds, so stop all clients before. From library level 7,
 * tokens then skip ahead as terms do, so that a resource accepts the new holders and refuses the lost ones.
 */
public final class Hold implements AutoCloseable {

    private final Lease lease;
    private final LockRequest request;
    private final long token;
    private volatile boolean released;

    Hold(Lease lease, LockRequest request, long token) {
        this.lease = lease;
        this.request = request;
        this.token = token;
    }

    /**
     * The fencing token. It is positive, and greater than that of every earlier holder of the lock. It is the log index of the request
     * until the group is restored or forced, and then needs more than 32 bits.
     */
    public long token() {
        return token;
    }

    /** Whether the lock is certainly still held. It reads the local clock and sends nothing. Once false, it stays false. */
    public boolean isValid() {
        return !released && lease.isValid();
    }

    /**
     * A new future that completes when the hold ends for any reason, including {@link #release}. If the lease is lost, it completes
     * before another client can acquire the lock, unless this process is paused or its callback executor is busy. Each future is
     * kept until then, so poll with {@link #isValid} instead.
     */
    public CompletableFuture<Void> lost() {
        return lease.connection().publish(request.ended());
    }

    CompletableFuture<Void> ended() {
        return request.ended();
    }

    /**
     * Makes the hold invalid at once, then passes the lock to the next waiter. It is retried for as long as the lease lasts, even if
     * the future is cancelled. Further calls have no effect.
     *
     * @return completes when the servers have recorded the release, or when the lease has ended, which also frees the lock. It
     *     never fails
     */
    public CompletableFuture<Void> release() {
        close();
        return lease.connection().publish(request.left());
    }

    /** Like {@link #release}, without waiting for the servers. */
    @Override
    public void close() {
        released = true;
        request.release();
    }
}
