package io.balsa.raft.examples.kvstore.state;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The leader's source of command timestamps. If a former leader's timestamps are ahead of the local clock, time
 * advances from the latest of them at the normal rate. Thread-safe.
 */
public final class LogClock {

    private final LongSupplier logMillis;
    private final LongSupplier wallMillis;
    private final LongSupplier monotonicMillis;
    private final AtomicLong logLead = new AtomicLong(Long.MIN_VALUE); // log time minus monotonic time

    /** Creates a clock. {@code logMillis} supplies the log's latest timestamp. */
    public LogClock(LongSupplier logMillis) {
        this(logMillis, System::currentTimeMillis, () -> System.nanoTime() / 1_000_000);
    }

    /** For tests: also takes the wall clock and the monotonic clock. */
    public LogClock(LongSupplier logMillis, LongSupplier wallMillis, LongSupplier monotonicMillis) {
        this.logMillis = logMillis;
        this.wallMillis = wallMillis;
        this.monotonicMillis = monotonicMillis;
    }

    /** Returns the current time in milliseconds since 1970. */
    public long now() {
        long monotonic = monotonicMillis.getAsLong();
        long lead = logLead.accumulateAndGet(logMillis.getAsLong() - monotonic, Math::max);
        return Math.max(wallMillis.getAsLong(), monotonic + lead);
    }
}
