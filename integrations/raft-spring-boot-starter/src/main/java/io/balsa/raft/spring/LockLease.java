package io.balsa.raft.spring;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.StateDivergedException;
import io.balsa.raft.coordination.CoordinationException;
import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.coordination.Hold;
import io.balsa.raft.coordination.Lease;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/** The lease of a registry's locks. The first lock takes it, and it is replaced after each loss until the coordinator closes. Thread-safe. */
final class LockLease {

    private static final long MIN_GRANT_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Coordinator coordinator;
    private final Duration timeToLive;

    /** The holder that operators see, {@code pid@host}. It is lazy, because resolving the host's name can be slow. */
    private final SingletonSupplier<String> process =
            SingletonSupplier.of(() -> ManagementFactory.getRuntimeMXBean().getName());

    private @Nullable CompletableFuture<Lease> grant;

    LockLease(Coordinator coordinator, Duration timeToLive) {
        this.coordinator = coordinator;
        this.timeToLive = timeToLive;
    }

    /** Like {@link Coordinator#tryLock}, but the wait goes on with the next lease if one is lost. */
    Optional<Hold> tryLock(String name, long waitNanos) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + waitNanos; // may overflow, which leaves differences correct
        do {
            try {
                long grantWaitNanos = Math.max(deadlineNanos - System.nanoTime(), MIN_GRANT_WAIT_NANOS);
                Lease lease = current().get(grantWaitNanos, TimeUnit.NANOSECONDS);
                return coordinator.tryLock(
                        name, lease, process.obtain(), Duration.ofNanos(deadlineNanos - System.nanoTime()));
            } catch (TimeoutException _) {
                return Optional.empty();
            } catch (ExecutionException e) {
                if (!isOutage(e.getCause())) {
                    throw e.getCause() instanceof RuntimeException cause ? cause : new CompletionException(e);
                }
            } catch (CoordinationException e) {
                if (e.reason() != CoordinationException.Reason.LEASE_ENDED) {
                    throw e;
                }
            }
        } while (deadlineNanos - System.nanoTime() > 0);
        return Optional.empty();
    }

    private synchronized CompletableFuture<Lease> current() {
        if (grant != null && !hasEnded(grant)) {
            return grant;
        }
        CompletableFuture<Lease> next = coordinator.lease(timeToLive);
        grant = next;
        // An idle registry replaces its lease too, or the coordinator's health would report the loss for ever.
        var _ = next.thenCompose(Lease::lost).whenComplete((_, failure) -> {
            if (failure == null || isOutage(failure.getCause())) {
                var unusedReplacement = current();
            }
        });
        return next;
    }

    private static boolean hasEnded(CompletableFuture<Lease> grant) {
        return grant.isDone()
                && (grant.isCompletedExceptionally() || !grant.join().isValid());
    }

    /** The coordinator retries these failures until its timeout, so asking again needs no pause. */
    private static boolean isOutage(@Nullable Throwable failure) {
        if (failure instanceof ProposalRefusedException refused) {
            return refused.reason().isRetryable();
        }
        return failure instanceof RaftException
                && !(failure instanceof NodeStoppedException || failure instanceof StateDivergedException);
    }
}
