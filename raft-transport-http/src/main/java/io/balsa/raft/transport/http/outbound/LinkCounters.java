package io.balsa.raft.transport.http.outbound;

import io.balsa.raft.transport.http.LinkStatus.Drops;
import io.balsa.raft.transport.http.LinkStatus.Traffic;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** The counters of the link to one peer. Thread-safe and lock-free. */
final class LinkCounters {

    private static final int ROUND_TRIP_WEIGHT = 8;

    private final LongAdder connections = new LongAdder();
    private final LongAdder sentFrames = new LongAdder();
    private final LongAdder sentBytes = new LongAdder();
    private final LongAdder receivedFrames = new LongAdder();
    private final LongAdder receivedBytes = new LongAdder();
    private final LongAdder droppedQueueFull = new LongAdder();
    private final LongAdder droppedNoLink = new LongAdder();
    private final LongAdder droppedLinkLost = new LongAdder();
    private final LongAdder droppedTooLarge = new LongAdder();
    private final AtomicLong roundTripNanos = new AtomicLong();

    void onConnected() {
        connections.increment();
    }

    void onSent(int frames, int bytes) {
        sentFrames.add(frames);
        sentBytes.add(bytes);
    }

    void onReceived(int frames, long bytes) {
        receivedFrames.add(frames);
        receivedBytes.add(bytes);
    }

    /** Adds a sample to the round-trip time, an exponential moving average as in TCP. */
    void onRoundTrip(long nanos) {
        roundTripNanos.updateAndGet(before -> before == 0 ? nanos : before + (nanos - before) / ROUND_TRIP_WEIGHT);
    }

    void onDroppedQueueFull() {
        droppedQueueFull.increment();
    }

    void onDroppedNoLink() {
        droppedNoLink.increment();
    }

    void onDroppedLinkLost(int frames) {
        droppedLinkLost.add(frames);
    }

    void onDroppedTooLarge() {
        droppedTooLarge.increment();
    }

    long connections() {
        return connections.sum();
    }

    Optional<Duration> roundTrip() {
        long nanos = roundTripNanos.get();
        return nanos == 0 ? Optional.empty() : Optional.of(Duration.ofNanos(nanos));
    }

    Traffic sent() {
        return new Traffic(sentFrames.sum(), sentBytes.sum());
    }

    Traffic received() {
        return new Traffic(receivedFrames.sum(), receivedBytes.sum());
    }

    Drops dropped() {
        return new Drops(droppedQueueFull.sum(), droppedNoLink.sum(), droppedLinkLost.sum(), droppedTooLarge.sum());
    }
}
