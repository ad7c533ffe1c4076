package io.balsa.raft.remote.waiting;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The waits that are in progress, each with its reason. It holds only what a blocked caller has open. Thread-safe. */
public final class Waits {

    private final Queue<Wait> open = new ConcurrentLinkedQueue<>();

    /** Begins a wait, which is listed once it has a reason, and until it is closed. */
    public Wait begin() {
        Wait wait = new Wait();
        open.add(wait);
        return wait;
    }

    /** The reasons of the waits that have lasted this long, in the order in which they began. */
    public List<String> lasting(Duration atLeast) {
        long nowNanos = System.nanoTime();
        return open.stream()
                .filter(wait -> Duration.ofNanos(nowNanos - wait.sinceNanos).compareTo(atLeast) >= 0)
                .map(wait -> wait.reason)
                .filter(reason -> !reason.isEmpty())
                .toList();
    }

    /** One wait. */
    public final class Wait implements AutoCloseable {

        private volatile long sinceNanos = System.nanoTime();
        private volatile String reason = "";

        private Wait() {}

        /** Replaces the reason, a clause such as "group 7 has no leader". An empty one hides the wait. */
        public void explain(String clause) {
            reason = clause;
        }

        /** Counts the wait from now, because the work has made progress. */
        public void restart() {
            sinceNanos = System.nanoTime();
        }

        @Override
        public void close() {
            open.remove(this);
        }
    }
}
