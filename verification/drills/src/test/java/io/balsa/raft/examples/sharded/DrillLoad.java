package io.balsa.raft.examples.sharded;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.remote.RaftClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/** Writes the keys 0, 1, 2 and so on to every group, one at a time, and measures the longest wait for an acknowledgement. */
final class DrillLoad implements AutoCloseable {

    private static final long PAUSE_MILLIS = 250;

    private final RaftClient client;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AtomicIntegerArray acknowledged;
    private final AtomicLongArray sentNanos; // 0 between two writes
    private final AtomicLong longestNanos = new AtomicLong();
    private final List<String> failures = new CopyOnWriteArrayList<>();

    DrillLoad(RaftClient client, int groups) {
        this.client = client;
        acknowledged = new AtomicIntegerArray(groups);
        sentNanos = new AtomicLongArray(groups);
        for (int group = 0; group < groups; group++) {
            writeAfter(group, group * PAUSE_MILLIS / groups);
        }
    }

    private void writeAfter(int group, long millis) {
        if (!timer.isShutdown()) {
            var _ = timer.schedule(() -> write(group), millis, TimeUnit.MILLISECONDS);
        }
    }

    private void write(int group) {
        sentNanos.compareAndSet(group, 0, System.nanoTime());
        String command = acknowledged.get(group) + "=" + group;
        var _ = client.group(group).propose(command.getBytes(UTF_8)).whenComplete((applied, failure) -> {
            if (failure == null) {
                longestNanos.accumulateAndGet(System.nanoTime() - sentNanos.getAndSet(group, 0), Math::max);
                acknowledged.incrementAndGet(group);
            } else {
                failures.add("group " + group + ": " + failure);
            }
            writeAfter(group, PAUSE_MILLIS);
        });
    }

    /** How many keys of the group have been acknowledged. */
    int acknowledged(int group) {
        return acknowledged.get(group);
    }

    /** Returns the longest wait since the last call, including the writes that are still pending. */
    Duration takeLongestWait() {
        long longest = longestNanos.getAndSet(0);
        for (int group = 0; group < sentNanos.length(); group++) {
            long sent = sentNanos.get(group);
            longest = Math.max(longest, sent == 0 ? 0 : System.nanoTime() - sent);
        }
        return Duration.ofNanos(longest);
    }

    List<String> failures() {
        return List.copyOf(failures);
    }

    @Override
    public void close() {
        timer.shutdownNow();
        client.close();
    }
}
