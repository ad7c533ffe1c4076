package io.balsa.raft.benchmarks.transport;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;

/**
 * Sends fixed-size messages and counts acknowledgements. Like an agent, it fills its window, flushes once and parks.
 * Not thread-safe.
 */
final class MessageLoad implements AutoCloseable {

    private static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ByteBuffer message;
    private final AtomicLong acknowledged = new AtomicLong();
    private final Doorbell bell = new Doorbell(this::hasCome);
    private final MessagePath path;
    private long sent;
    private long awaited; // the number of the message whose acknowledgement we wait for

    MessageLoad(TransportSubject subject, int payloadBytes) throws IOException {
        message = ByteBuffer.allocate(payloadBytes);
        path = subject.open(() -> {
            acknowledged.incrementAndGet();
            bell.ring();
        });
    }

    /** Sends one message at a time, and returns the round-trip times in nanoseconds. */
    Histogram pingPong(int seconds) {
        Histogram nanos = new Histogram(LONGEST_NANOS, 3);
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        for (long start = System.nanoTime(); start - end < 0; ) {
            send(1);
            awaitAcknowledgementOf(sent);
            long now = System.nanoTime();
            nanos.recordValue(Math.min(now - start, LONGEST_NANOS));
            start = now;
        }
        return nanos;
    }

    /**
     * Sends as fast as possible, with up to {@code window} messages unacknowledged. Returns the number of
     * acknowledgements.
     */
    long pipeline(int window, int seconds) {
        long before = acknowledged.get();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (System.nanoTime() - end < 0) {
            send(acknowledged.get() + window - sent);
            awaitAcknowledgementOf(sent - window + 1);
        }
        return acknowledged.get() - before;
    }

    private void send(long count) {
        for (long i = 0; i < count; i++) {
            path.send(message);
        }
        path.flush();
        sent += count;
    }

    private void awaitAcknowledgementOf(long number) {
        awaited = number;
        if (hasCome()) {
            return;
        }
        long begin = System.nanoTime();
        while (!hasCome()) {
            if (System.nanoTime() - begin > LONGEST_NANOS) {
                throw new IllegalStateException("a message was lost");
            }
            bell.await(LONGEST_NANOS);
        }
    }

    private boolean hasCome() {
        return acknowledged.get() >= awaited;
    }

    @Override
    public void close() {
        path.close();
    }
}
