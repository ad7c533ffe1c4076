package io.balsa.raft.testkit.cluster;

import io.balsa.raft.testkit.ClientProcess;
import io.balsa.raft.testkit.ClientRun;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.workload.UserFault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Runs a user's own clients beside the built-in ones. */
final class UserClients implements ClientRun {

    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(60);

    private final ClusterRun run;
    private final Consumer<ClientRun> setup;
    private final Draws random;
    private final List<Supplier<CompletableFuture<?>>> checks = new ArrayList<>();
    private int processes;
    private long lastFaultNanos; // the end of the latest pause or partition, or the arrival of the latest late message
    private boolean faultsEnded;
    private boolean ended;

    UserClients(ClusterRun run, Consumer<ClientRun> setup) {
        this.run = run;
        this.setup = setup;
        random = Draws.stream(run.plan().seed(), "user clients");
    }

    void start() {
        schedule(Duration.ZERO, () -> setup.accept(this));
    }

    /** Ends the clients' faults, runs the user's checks against the recovered cluster, and ends all processes. */
    void finish() {
        faultsEnded = true;
        run.advance(lastFaultNanos - trueNanos());
        for (int i = 0; i < checks.size(); i++) { // a check may add another
            await(checks.get(i));
        }
        ended = true;
    }

    private void await(Supplier<CompletableFuture<?>> check) {
        CompletableFuture<@Nullable Throwable> outcome = new CompletableFuture<>();
        schedule(Duration.ZERO, () -> {
            var _ = check.get().handle((_, failure) -> outcome.complete(failure));
        });
        if (!run.advanceUntil(outcome::isDone, CHECK_TIMEOUT.toNanos())) {
            throw UserFault.ofClient(
                    "a check after the faults did not complete within " + CHECK_TIMEOUT.toSeconds() + " s", null);
        }
        Throwable failure = outcome.join();
        if (failure != null) {
            throw UserFault.ofClient("a check after the faults failed with " + failure, failure);
        }
    }

    /** Whether processes may still pause, and their messages may be late or lost. */
    boolean injectsFaults() {
        return !faultsEnded;
    }

    void onFaultUntil(long nanos) {
        lastFaultNanos = Math.max(lastFaultNanos, nanos);
    }

    /** Runs the user's code, and records what it throws. */
    void execute(Runnable task) {
        try {
            if (!ended) {
                task.run();
            }
        } catch (Exception | AssertionError | StackOverflowError | LinkageError e) {
            report(UserFault.ofClient("a client threw " + e, e));
        }
    }

    private void report(Violation violation) {
        run.workload().ledger().runRecordingViolation(() -> {
            throw violation;
        });
    }

    /** Converts a user's delay, which may be too long for the virtual clock. */
    static long nanosOf(Duration delay) {
        Duration beyondAnyRun = Duration.ofDays(365);
        return delay.isNegative() ? 0 : (delay.compareTo(beyondAnyRun) > 0 ? beyondAnyRun : delay).toNanos();
    }

    @Override
    public ClientProcess startProcess() {
        return new UserProcess(run, this, "client process " + ++processes);
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public long trueNanos() {
        return run.world().nowNanos();
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        Objects.requireNonNull(task, "task");
        run.world().in(nanosOf(delay), () -> execute(task));
    }

    @Override
    public void fail(String message) {
        report(UserFault.ofClient(message, new AssertionError(message)));
    }

    @Override
    public void log(String line) {
        run.world().log("clients", () -> line);
    }

    @Override
    public void afterFaults(Supplier<CompletableFuture<?>> check) {
        checks.add(Objects.requireNonNull(check, "check"));
    }
}
