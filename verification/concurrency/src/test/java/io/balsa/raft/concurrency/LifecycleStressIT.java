package io.balsa.raft.concurrency;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.transport.http.HttpTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Failsafe runs this test, so that it counts the threads and descriptors of a JVM without Lincheck. */
@Tag("long")
class LifecycleStressIT {
    private static final long FROM = Long.getLong("threads.from", 1);
    private static final int ROUNDS = Integer.getInteger("threads.rounds", 4);

    /**
     * The operations and resources that must occur at least once. Otherwise a run that refuses everything would pass.
     */
    private static final Set<String> REQUIRED = Set.of(
            "create",
            "restart",
            "destroy",
            "propose",
            "read",
            "leadership",
            "DurableStateMachine",
            "SnapshotWriter",
            "SnapshotSink",
            "SnapshotSource");

    private final Map<String, Integer> totals = new ConcurrentHashMap<>();

    @Test
    void nothingIsLeftOpen(@TempDir Path directory) throws IOException, InterruptedException {
        try (HttpTransport first = Servers.http()) {
            first.bind(); // the JDK keeps a socket of its own from now on
        }

        // A loaded machine gets less done in a round, so it may need more of them.
        for (int round = 0;
                round < ROUNDS || (round < ROUNDS + 50 && !totals.keySet().containsAll(REQUIRED));
                round++) {
            run(FROM + round, directory.toRealPath().resolve("round-" + round));
        }

        System.out.println("Resources and successful requests: " + new TreeMap<>(totals));
        assertThat(totals.keySet()).containsAll(REQUIRED);
    }

    private void run(long seed, Path directory) throws InterruptedException {
        Resources resources = new Resources(directory, totals, Chaos.of(seed));
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> resources.onFault(failure));
        try {
            try (Servers servers = new Servers(seed, directory, resources)) {
                new Round(seed, resources, servers).run();
            }
            resources.assertAllClosed();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("seed " + seed + " (-Dthreads.from=" + seed + "): " + e.getMessage(), e);
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(null);
        }
    }
}
