package io.balsa.raft.testkit.sweep;

import io.balsa.raft.testkit.cluster.LibraryRun;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.world.RunResult;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Runs consecutive seeds on several threads. The result does not depend on the number of threads, because runs are
 * independent and are summed in seed order.
 */
public final class Sweep {

    /** Executes the run of a seed; called by several threads. */
    @FunctionalInterface
    public interface Engine {

        RunResult run(long seed);
    }

    /** Observes a sweep. */
    public interface Listener {

        /** Called for each finished run, in seed order, on any thread but never concurrently. */
        default void onRun(RunResult result) {}

        /** Called for a failed run after {@link #onRun}, or instead of it if the run has no result. */
        default void onFailure(Failure failure) {}

        /** Called with the totals so far, a few times a second, on the thread that started the sweep. */
        default void onProgress(SweepResult soFar) {}

        /** Called before a {@link FloorSweep} runs this many further seeds. */
        default void onFurtherSeeds(SweepResult soFar, long count) {}
    }

    /**
     * The seeds to run.
     *
     * @param from the first seed
     * @param count the number of consecutive seeds
     * @param threads the number of parallel runs
     * @param stopAtFirst whether to stop at the first failing seed
     * @param timeLimitNanos the time after which no new run starts
     */
    public record Request(long from, long count, int threads, boolean stopAtFirst, long timeLimitNanos) {

        /** Runs all seeds, without a time limit. */
        public Request(long from, long count, int threads) {
            this(from, count, threads, false, Long.MAX_VALUE);
        }

        /** Requires at least one seed and one thread. */
        public Request {
            if (count < 1 || threads < 1) {
                throw new IllegalArgumentException(
                        "seeds and threads must be positive, but are " + count + " and " + threads);
            }
            if (timeLimitNanos < 1) {
                throw new IllegalArgumentException("the time limit must be positive");
            }
        }
    }

    private static final long DETERMINISM_CHECK_INTERVAL = 100;
    private static final long PROGRESS_MILLIS = 250;

    private final Request request;
    private final Engine engine;
    private final Listener listener;
    private final SweepTotals totals;
    private final AtomicLong nextPosition = new AtomicLong();
    private final AtomicReference<Throwable> abortCause = new AtomicReference<>();
    private final ThreadMXBean threadBean = ManagementFactory.getThreadMXBean();
    private volatile long startNanos;

    /** Creates a sweep with the built-in register workload. */
    public Sweep(Request request, Listener listener) {
        this(request, seed -> new LibraryRun(seed).run(), listener);
    }

    /** Creates a sweep that runs on this engine. */
    public Sweep(Request request, Engine engine, Listener listener) {
        this.request = request;
        this.engine = engine;
        this.listener = listener;
        totals = new SweepTotals(request, listener);
    }

    /** Runs the seeds, and returns when all are done or the sweep stops early. */
    public SweepResult run() {
        startNanos = System.nanoTime();
        CountDownLatch done = new CountDownLatch(request.threads());
        for (int i = 1; i <= request.threads(); i++) {
            Thread worker = new Thread(() -> work(done), "sweep-" + i);
            worker.setDaemon(true);
            worker.start();
        }
        try {
            while (!done.await(PROGRESS_MILLIS, TimeUnit.MILLISECONDS)) {
                listener.onProgress(totals.result(System.nanoTime() - startNanos));
            }
        } catch (InterruptedException e) {
            abortCause.compareAndSet(null, e);
            Thread.currentThread().interrupt();
        }
        Throwable failure = abortCause.get();
        if (failure != null) {
            throw new IllegalStateException("the sweep aborted: " + failure, failure);
        }
        return totals.result(System.nanoTime() - startNanos);
    }

    private void work(CountDownLatch done) {
        try {
            long before = threadBean.getCurrentThreadCpuTime();
            while (!shouldStop()) {
                // A worker that takes a position must report its outcome, because all later outcomes wait for it.
                long next = nextPosition.getAndIncrement();
                if (next >= request.count()) {
                    return;
                }
                totals.add(next, outcome(request.from() + next));
                long now = threadBean.getCurrentThreadCpuTime();
                totals.addCpu(now - before);
                before = now;
            }
        } catch (RuntimeException | Error e) { // the JVM or the sweep failed; outcome() handles a run's failures
            abortCause.compareAndSet(null, e);
        } finally {
            done.countDown();
        }
    }

    private boolean shouldStop() {
        return totals.shouldStop()
                || abortCause.get() != null
                || System.nanoTime() - startNanos >= request.timeLimitNanos();
    }

    private SweepTotals.Outcome outcome(long seed) {
        RunResult result;
        try {
            result = engine.run(seed);
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            return SweepTotals.Outcome.thrown(
                    new Failure(Plan.of(seed), 0, 0, new Violation("A1", "uncaught exception in the run: " + e, e)));
        }
        Optional<Failure> failure = result.violation().map(found -> failure(result, found));
        if (failure.isEmpty() && isRunTwice(seed)) {
            RunResult again = engine.run(seed);
            if (again.hash() != result.hash() || again.events() != result.events()) {
                failure = Optional.of(failure(result, new Violation("A2", describeMismatch(result, again))));
            }
        }
        return new SweepTotals.Outcome(Optional.of(result), failure);
    }

    private static Failure failure(RunResult result, Violation violation) {
        return new Failure(result.plan(), result.events(), result.simulatedNanos(), violation);
    }

    private static String describeMismatch(RunResult one, RunResult other) {
        return String.format(
                Locale.ROOT,
                "two runs of the same seed differ: hash %016x after %d events, and %016x after %d",
                one.hash(),
                one.events(),
                other.hash(),
                other.events());
    }

    /** Whether the seed is run twice to check determinism: the first seed, and one in a hundred of the others. */
    private boolean isRunTwice(long seed) {
        return seed == request.from() || Math.floorMod(seed, DETERMINISM_CHECK_INTERVAL) == 0;
    }
}
