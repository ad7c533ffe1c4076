package io.balsa.raft.benchmarks.cluster;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Waits for the processes under test to reach a state. */
final class Polling {

    static final long TIMEOUT_SECONDS = 60;

    private Polling() {}

    /** Asks the processes once. */
    interface Poll<T> {
        Optional<T> poll() throws IOException;
    }

    interface Condition {
        boolean holds() throws IOException;
    }

    static void until(String goal, long intervalMillis, Condition condition) throws IOException, InterruptedException {
        await(goal, intervalMillis, () -> condition.holds() ? Optional.of(goal) : Optional.empty());
    }

    /** Returns the first result, or throws an {@link IOException} that names the goal. */
    static <T> T await(String goal, long intervalMillis, Poll<T> poll) throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (System.nanoTime() - start < TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS)) {
            Optional<T> result = poll.poll();
            if (result.isPresent()) {
                return result.get();
            }
            TimeUnit.MILLISECONDS.sleep(intervalMillis);
        }
        throw new IOException("waited " + TIMEOUT_SECONDS + " s for " + goal);
    }
}
