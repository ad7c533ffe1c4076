package io.balsa.raft.coordination;

import io.balsa.raft.NodeStoppedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A key, watch or candidacy that recovers by itself, from {@link Coordinator#register}, {@link Coordinator#follow},
 * {@link Coordinator#followHolder} or {@link Coordinator#campaign}. Thread-safe.
 *
 * <p>It waits for a node or cluster that has not started yet, and starts again after every failure, with pauses of up to two seconds.
 * A failure is logged, and shows in {@link Coordinator#health} until the registration has recovered. Only closing the registration or
 * its coordinator ends it.
 */
public final class Registration implements AutoCloseable {

    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final String WAITING = "it waits for the cluster";

    private final Connection connection;
    private final Environment environment;
    private final String subject;
    private final Consumer<Attempt> recipe;
    private final Serial serial = new Serial();
    private final Runnable onClose = this::close;
    private volatile boolean closed;
    private volatile @Nullable Attempt attempt;
    private volatile String cause = WAITING;

    // Used only by tasks of the serial executor:
    private Environment.Timer timer = Environment.Timer.NONE;
    private long pauseNanos = FIRST_PAUSE_NANOS;
    private long nextWarningNanos;
    private boolean hasWarned;

    private Registration(Connection connection, String subject, Consumer<Attempt> recipe) {
        this.connection = connection;
        this.subject = subject;
        this.recipe = recipe;
        environment = connection.environment();
        nextWarningNanos = environment.nanoTime();
    }

    /**
     * Starts the first attempt.
     *
     * @param subject names the registration in messages, such as {@code registration of key "a"}
     * @param recipe starts the requests of one attempt
     */
    static Registration start(Connection connection, String subject, Consumer<Attempt> recipe) {
        Registration registration = new Registration(connection, subject, recipe);
        CoordinationException refusal = connection.admit(registration.onClose);
        if (refusal != null) {
            throw refusal;
        }
        registration.serial.execute(registration::begin);
        return registration;
    }

    /**
     * Whether the registration is in effect, as far as this process knows. A key is then written with a valid lease, a watch has
     * delivered an answer and has had contact within the timeout, and a candidate holds its lock or waits in the lock's queue. To find
     * out whether a candidate leads, use its {@link Hold}.
     */
    public boolean isActive() {
        Attempt current = attempt;
        return !closed && current != null && !current.ended.isDone() && current.isActive.getAsBoolean();
    }

    /**
     * Ends the registration, without waiting for the servers. Its key is deleted, or its hold ends. A call of its listener that has
     * begun may still be running.
     */
    @Override
    public void close() {
        closed = true;
        connection.dismiss(onClose);
        endAttempt(); // on this thread, so that a hold is invalid when this method returns
        serial.execute(() -> {
            timer.cancel();
            endAttempt();
            connection.health().remove(this);
        });
    }

    private void endAttempt() {
        Attempt current = attempt;
        if (current != null) {
            current.end(null);
        }
    }

    String problem() {
        return "the " + subject + " is not active: " + cause;
    }

    private void begin() {
        if (closed) {
            return;
        }
        connection.health().add(this);
        Attempt next = new Attempt();
        attempt = next;
        long startNanos = environment.nanoTime();
        next.run(() -> recipe.accept(next));
        Futures.whenDone(next.ended, (_, failure) -> serial.execute(() -> onEnded(startNanos, failure)));
    }

    private void onEnded(long startNanos, @Nullable Throwable failure) {
        if (closed) {
            return;
        }
        if (failure != null) {
            onFailure(failure);
        }
        boolean wasBrief = environment.nanoTime() - startNanos < MAX_PAUSE_NANOS;
        pauseNanos = wasBrief ? Math.min(2 * pauseNanos, MAX_PAUSE_NANOS) : FIRST_PAUSE_NANOS;
        long delayNanos = pauseNanos / 2 + environment.randomId() % (pauseNanos / 2);
        timer = environment.schedule(delayNanos, () -> serial.execute(this::begin));
    }

    /** A stopped node is not worth a warning at first, because applications register before they start their node. */
    private void onFailure(Throwable failure) {
        cause = failure.toString();
        long overdueNanos = environment.nanoTime() - nextWarningNanos;
        if (overdueNanos >= (failure instanceof NodeStoppedException ? WARNING_INTERVAL_NANOS : 0)) {
            nextWarningNanos = environment.nanoTime() + WARNING_INTERVAL_NANOS;
            hasWarned = true;
            environment.warn("The " + subject + " has failed, and is retried until it is closed", failure);
        }
    }

    private void onActive() {
        if (hasWarned) {
            hasWarned = false;
            environment.info("The " + subject + " is active again");
        }
    }

    /** One try of a recipe, which lasts until a step fails or the registration closes. Thread-safe. */
    final class Attempt {

        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private volatile BooleanSupplier isActive = () -> false;
        private volatile CompletableFuture<?> step = ended;

        private Attempt() {
            atEnd(() -> step.cancel(false));
        }

        /** Waits for a request, which is cancelled if the attempt ends first. An attempt has one such step at a time. */
        <T> void await(CompletableFuture<T> request, Consumer<T> onValue) {
            step = request;
            if (ended.isDone()) {
                request.cancel(false);
            }
            Futures.whenDone(request, (value, failure) -> {
                if (failure == null) {
                    serial.execute(() -> run(() -> onValue.accept(value)));
                } else {
                    end(failure);
                }
            });
        }

        void after(long delayNanos, Runnable action) {
            CompletableFuture<Void> due = new CompletableFuture<>();
            Environment.Timer pause = environment.schedule(delayNanos, () -> due.complete(null));
            Futures.whenDone(due, (_, _) -> pause.cancel());
            await(due, _ -> action.run());
        }

        /** Runs an action unless the attempt has ended. If the action throws, the attempt fails. */
        void run(Runnable action) {
            try {
                if (!closed && !ended.isDone()) {
                    action.run();
                }
            } catch (Throwable e) { // also an Error of the application's listener
                end(e);
            }
        }

        void activeWhile(BooleanSupplier condition) {
            activeWhile(condition, WAITING);
        }

        /** Health shows the reason while the condition is false. */
        void activeWhile(BooleanSupplier condition, String reason) {
            cause = reason;
            isActive = condition;
            serial.execute(Registration.this::onActive);
        }

        /** Like {@link #activeWhile}, but an inactive attempt stays inactive. */
        void staysActiveWhile(BooleanSupplier condition, String reason) {
            cause = reason;
            if (isActive.getAsBoolean()) {
                isActive = condition;
            }
        }

        void inactive(String reason) {
            cause = reason;
            isActive = () -> false;
        }

        private void atEnd(Runnable action) {
            Futures.whenDone(ended, (_, _) -> action.run());
        }

        private void end(@Nullable Throwable failure) {
            if (failure == null) {
                ended.complete(null);
            } else {
                ended.completeExceptionally(failure);
            }
        }

        /** Takes a lease that is revoked when the attempt ends. The loss of the lease fails the attempt. */
        void withLease(CompletableFuture<Lease> grant, Consumer<Lease> onLease) {
            Futures.whenDone(grant, (lease, failure) -> {
                if (failure == null) {
                    atEnd(lease::closeIfValid);
                    Futures.whenDone(
                            lease.ended(),
                            (_, _) -> end(new CoordinationException(
                                    CoordinationException.Reason.LEASE_ENDED,
                                    "its lease was lost, and is being replaced")));
                }
            });
            await(grant, onLease);
        }
    }
}
