package io.balsa.raft.benchmarks.coordination;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.benchmarks.load.Load;
import io.balsa.raft.benchmarks.load.LoadKind;
import io.balsa.raft.benchmarks.load.LoadResult;
import io.balsa.raft.benchmarks.load.Values;
import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.typed.ServiceChannel;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Grants leases that share one deadline, each with a key, and disconnects their holders. Another client writes at a fixed rate while
 * they expire.
 */
public final class MassExpiry {

    private static final String PREFIX = "leased/";
    private static final int WRITES_PER_SECOND = 1000;
    private static final int LEASES_PER_HOLDER = 1000;
    private static final int SAMPLES = 100;
    private static final long POLL_MILLIS = 5;

    /** How long before the deadline the measurement of the expiry begins. */
    private static final long MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** How long the writes are measured before that margin, for comparison. */
    private static final long BASELINE_MILLIS = 1000;

    /** Leaves time to start the writes. */
    private static final long MIN_TIME_TO_LIVE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A lease renews itself after a third of its time to live, which would move its deadline. */
    private static final double GRANTING_SHARE = 0.3;

    private final RaftNode node;
    private final int leases;
    private final long leaseNanos;

    /**
     * One expiry, in milliseconds.
     *
     * @param allGoneMillis the time from the deadline until a read finds no leased key
     * @param slowestWriteMillis the slowest write from just before the deadline until all leases are gone
     * @param slowestWriteBeforeMillis the slowest write in the preceding second
     */
    public record Result(
            double allGoneMillis, double slowestWriteMillis, double slowestWriteBeforeMillis, double grantingMillis) {

        public String toLine() {
            return LoadResult.Line.of(allGoneMillis, slowestWriteMillis, slowestWriteBeforeMillis, grantingMillis);
        }

        public static Result ofLine(String line) {
            double[] numbers = LoadResult.Line.numbers(line, 4);
            return new Result(numbers[0], numbers[1], numbers[2], numbers[3]);
        }

        /** The results, by their names in the report. */
        public Map<String, Double> values() {
            Map<String, Double> values = new LinkedHashMap<>();
            values.put("all gone ms", allGoneMillis);
            values.put("slowest write ms", slowestWriteMillis);
            values.put("slowest write before ms", slowestWriteBeforeMillis);
            values.put("granting ms", grantingMillis);
            return values;
        }
    }

    /** An expiry that is due {@code leaseTime} after {@link #run} starts. */
    public MassExpiry(RaftNode node, int leases, Duration leaseTime) {
        this.node = node;
        this.leases = leases;
        leaseNanos = leaseTime.toNanos();
    }

    /** Returns when all leases are gone. Throws an {@link AssertionError} if one ends early or does not end. */
    public Result run() throws InterruptedException {
        long start = System.nanoTime();
        long deadline = start + leaseNanos;
        for (int first = 0; first < leases; first += LEASES_PER_HOLDER) {
            grant(first, Math.min(LEASES_PER_HOLDER, leases - first), deadline);
        }
        double grantingMillis = (System.nanoTime() - start) / 1e6;
        try (Coordinator observer = Coordinator.of(node)) {
            Load writes = LoadKind.OPEN.create(WRITES_PER_SECOND, () -> observer.put("other", Values.numbered(0)));
            sleepUntil(deadline - MARGIN_NANOS - TimeUnit.MILLISECONDS.toNanos(BASELINE_MILLIS));
            writes.start();
            try {
                sleepUntil(deadline - MARGIN_NANOS);
                LoadResult before = writes.end();
                checkAlive(observer, deadline);
                awaitGone(observer, deadline);
                double goneMillis = (System.nanoTime() - deadline) / 1e6;
                return new Result(goneMillis, writes.end().max() / 1e3, before.max() / 1e3, grantingMillis);
            } finally {
                writes.stop();
            }
        }
    }

    /** Grants these leases to one holder, which then dies. */
    private void grant(int first, int count, long deadline) {
        long start = System.nanoTime();
        CuttableChannel channel = new CuttableChannel();
        try (Coordinator holder =
                Coordinator.builder().callbackExecutor(Runnable::run).build(channel)) {
            try {
                Futures.forEach(count, i -> grantOne(holder, PREFIX + (first + i), deadline));
            } finally {
                channel.cut = true; // or closing would revoke the leases
            }
            checkInTime(System.nanoTime() - start < GRANTING_SHARE * (deadline - start));
        }
    }

    private static CompletableFuture<?> grantOne(Coordinator holder, String key, long deadline) {
        long leftNanos = deadline - System.nanoTime();
        checkInTime(leftNanos > MIN_TIME_TO_LIVE_NANOS);
        return holder.lease(Duration.ofNanos(leftNanos)).thenCompose(lease -> holder.put(key, "10.0.0.1:8080", lease));
    }

    private static void checkInTime(boolean inTime) {
        if (!inTime) {
            throw new IllegalStateException("granting the leases took too long; raise --lease-time");
        }
    }

    private void checkAlive(Coordinator observer, long deadline) {
        boolean alive = exists(observer, 0) && exists(observer, leases - 1);
        if (!alive && System.nanoTime() - deadline < -MARGIN_NANOS / 2) {
            throw new AssertionError("a lease ended before its deadline");
        }
    }

    /** Polls single keys until few are left, because a long list would delay the writes. */
    private void awaitGone(Coordinator observer, long deadline) throws InterruptedException {
        sleepUntil(deadline);
        for (long sample = 1; sample <= SAMPLES; sample++) {
            while (exists(observer, (int) ((leases - 1) * sample / SAMPLES))) {
                pause(deadline);
            }
        }
        while (!Futures.await(observer.list(PREFIX)).isEmpty()) {
            pause(deadline);
        }
    }

    private static boolean exists(Coordinator observer, int number) {
        return Futures.await(observer.get(PREFIX + number)).isPresent();
    }

    private static void pause(long deadline) throws InterruptedException {
        if (System.nanoTime() - deadline > TimeUnit.SECONDS.toNanos(Futures.TIMEOUT_SECONDS)) {
            throw new AssertionError("leases remain " + Futures.TIMEOUT_SECONDS + " s after their deadline");
        }
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }

    private static void sleepUntil(long nanos) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(nanos - System.nanoTime());
    }

    /** Fails every request once it is cut, so that the servers see a client that has died. */
    private final class CuttableChannel implements ServiceChannel {

        private final IllegalStateException disconnected = new IllegalStateException("the holder is disconnected");
        private volatile boolean cut;

        @Override
        public CompletableFuture<Applied> propose(byte[] command) {
            return cut ? CompletableFuture.failedFuture(disconnected) : node.propose(command);
        }

        @Override
        public CompletableFuture<byte[]> read(ReadPolicy policy, byte[] query) {
            return cut ? CompletableFuture.failedFuture(disconnected) : node.query(policy, query);
        }

        @Override
        public CompletableFuture<byte[]> awaitChange(byte[] query, byte[] known, Duration maxWait) {
            return cut ? CompletableFuture.failedFuture(disconnected) : node.awaitChange(query, known, maxWait);
        }
    }
}
