package io.balsa.raft.coordination;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The recipe of {@link Coordinator#campaign}. Each attempt takes a lease, and requests the lock again whenever a hold ends. A request
 * starts only after the listener's previous call has returned, so the lock never goes to a process that is still busy with a lost hold.
 */
final class Candidacy implements Consumer<Registration.Attempt> {

    /** A listener that resigns at once would otherwise fill the log with requests. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final String LISTENER_IS_BUSY = "its hold has ended, but its listener has not returned";

    private final Supplier<CompletableFuture<Lease>> leases;
    private final String name;
    private final String value;
    private final Consumer<? super Hold> listener;
    private volatile CompletableFuture<Void> returned = CompletableFuture.completedFuture(null);

    Candidacy(Supplier<CompletableFuture<Lease>> leases, String name, String value, Consumer<? super Hold> listener) {
        this.leases = leases;
        this.name = name;
        this.value = value;
        this.listener = listener;
    }

    @Override
    public void accept(Registration.Attempt attempt) {
        if (!returned.isDone()) {
            attempt.inactive(LISTENER_IS_BUSY);
        }
        attempt.await(returned.copy(), _ -> attempt.withLease(leases.get(), lease -> stand(attempt, lease)));
    }

    private void stand(Registration.Attempt attempt, Lease lease) {
        Runnable onQueued = () -> attempt.activeWhile(lease::isValid);
        attempt.await(LockRequest.start(lease, name, value, onQueued), hold -> lead(attempt, lease, hold));
    }

    private void lead(Registration.Attempt attempt, Lease lease, Hold hold) {
        CompletableFuture<Void> call = new CompletableFuture<>();
        returned = call;
        attempt.activeWhile(() -> call.isDone() ? lease.isValid() : hold.isValid(), LISTENER_IS_BUSY);
        lease.connection().dispatch(() -> {
            if (hold.isValid()) {
                attempt.run(() -> listener.accept(hold));
            }
            call.complete(null);
            // If the hold has ended because its lease was lost, the next request fails the attempt.
            attempt.await(hold.ended().copy(), _ -> attempt.after(PAUSE_NANOS, () -> stand(attempt, lease)));
        });
    }
}
