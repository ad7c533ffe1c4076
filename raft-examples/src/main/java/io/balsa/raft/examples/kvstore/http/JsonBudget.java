package io.balsa.raft.examples.kvstore.http;

import io.balsa.raft.remote.http.HttpProblem;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Bounds how many bytes of keys and values are converted from or to JSON at once, since conversion takes several times
 * their size. Thread-safe. A request holds one reservation at most, so waiting cannot deadlock.
 */
final class JsonBudget {

    /** Conversions up to this size need no reservation, because the number of request threads bounds their memory. */
    static final int EXEMPT_BYTES = 16 << 10;

    private static final Duration MAX_WAIT = Duration.ofSeconds(1);

    private final int totalBytes;
    private final Semaphore free;

    JsonBudget(int totalBytes) {
        this.totalBytes = totalBytes;
        this.free = new Semaphore(totalBytes, true);
    }

    /**
     * Waits briefly for capacity. A request that exceeds the whole budget runs alone.
     *
     * @return the amount to {@link #release}
     */
    int reserve(long bytes) {
        if (bytes <= EXEMPT_BYTES) {
            return 0;
        }
        int amount = (int) Math.min(bytes, totalBytes);
        try {
            if (free.tryAcquire(amount, MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
                return amount;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new HttpProblem(503, "too many large requests are in progress on this server");
    }

    void release(int amount) {
        free.release(amount);
    }
}
