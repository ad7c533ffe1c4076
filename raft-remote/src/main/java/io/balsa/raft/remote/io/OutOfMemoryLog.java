package io.balsa.raft.remote.io;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs an {@link OutOfMemoryError} that would pass for a lost connection. Clients retry, so it logs at most one in ten seconds. Create it in
 * advance: a class whose initializer runs out of memory never loads again. Thread-safe.
 */
public final class OutOfMemoryLog {

    private static final Logger LOG = LoggerFactory.getLogger(OutOfMemoryLog.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int MAX_CAUSES = 16; // causes may form a cycle

    private final AtomicLong nextNanos = new AtomicLong(System.nanoTime());

    /** Does nothing unless the failure or one of its causes is an {@link OutOfMemoryError}. */
    public void report(Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; cause != null && i < MAX_CAUSES; i++, cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError && isDue()) {
                LOG.error(
                        "A request failed with {}; raise -XX:MaxDirectMemorySize if the error names direct memory, or else -Xmx",
                        cause.toString(),
                        cause);
            }
        }
    }

    private boolean isDue() {
        long next = nextNanos.get();
        long now = System.nanoTime();
        return now - next >= 0 && nextNanos.compareAndSet(next, now + INTERVAL_NANOS);
    }
}
