package io.balsa.raft.benchmarks.load;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * One client writes a key, and another watches it.
 *
 * <p>An operation's latency runs from the call that writes a value until the watcher's callback has that value. The next write waits
 * for both the callback and the acknowledgement, and then for a pause.
 */
public final class NotificationLoad implements Load {

    private static final long TIMEOUT_SECONDS = 5;

    private final CoordinationClient writer;
    private final CoordinationClient watcher;
    private final long pauseNanos;
    private final Workers workers = new Workers();
    private final Latencies latencies = new Latencies();
    private final Semaphore arrived = new Semaphore(0);

    // Guarded by this.
    private @Nullable String awaited;
    private long writtenNanos;

    public NotificationLoad(CoordinationClient writer, CoordinationClient watcher, Duration pause) {
        this.writer = writer;
        this.watcher = watcher;
        pauseNanos = pause.toNanos();
        workers.add(new Thread(this::run));
    }

    @Override
    public void start() {
        workers.start();
    }

    private void run() {
        Runnable endWatch = watcher.watch(this::onValue);
        try {
            while (!workers.isStopped()) {
                writer.write(nextValue());
                if (!arrived.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                    throw new IllegalStateException("a value did not reach the watcher in " + TIMEOUT_SECONDS + " s");
                }
                LockSupport.parkNanos(pauseNanos);
            }
        } catch (InterruptedException e) {
            workers.fail(e);
        } finally {
            endWatch.run();
        }
    }

    private synchronized String nextValue() {
        awaited = Values.numbered(System.nanoTime()); // differs from the values of earlier loads too
        writtenNanos = System.nanoTime();
        return awaited;
    }

    private synchronized void onValue(String value) {
        if (value.equals(awaited)) {
            latencies.record(System.nanoTime() - writtenNanos);
            awaited = null;
            arrived.release();
        }
    }

    @Override
    public void begin() {
        latencies.begin();
    }

    @Override
    public LoadResult end() {
        return latencies.end();
    }

    @Override
    public void stop() throws InterruptedException {
        workers.stop();
    }
}
