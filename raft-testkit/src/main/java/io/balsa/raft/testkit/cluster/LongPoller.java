package io.balsa.raft.testkit.cluster;

import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.workload.RegisterWorkload;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Follows one register with {@code awaitChange}. Most of its waits outlast the run, so no renewal hides a missed change. It also
 * cancels calls, and sends queries that throw.
 */
final class LongPoller {

    private static final Duration LONGEST_WAIT = Duration.ofHours(1);

    private final ClusterRun run;
    private final Draws draws;
    private final String key;
    private final WatchConnection connection;
    private CompletableFuture<byte[]> call = new CompletableFuture<>();
    private boolean mayCancel = true;
    private boolean stopped;

    LongPoller(ClusterRun run, Draws draws, String key, WatchConnection connection) {
        this.run = run;
        this.draws = draws;
        this.key = key;
        this.connection = connection;
    }

    String key() {
        return key;
    }

    String value() {
        return connection.lastAnswer();
    }

    void poll() {
        if (stopped) {
            return;
        }
        Duration maxWait = draws.chance(0.7) ? LONGEST_WAIT : Duration.ofNanos(draws.logUniform(1, 2_000_000_000));
        String query = draws.chance(0.03) ? RegisterWorkload.THROWING_KEY : key;
        CompletableFuture<byte[]> sent =
                connection.awaitChange(WatchConnection.bytes(query), WatchConnection.bytes(value()), maxWait);
        call = sent;
        if (draws.chance(0.1)) {
            run.world().in(draws.logUniform(1_000, 1_000_000_000), () -> {
                if (mayCancel) {
                    sent.cancel(false);
                }
            });
        }
        var _ = sent.handle((_, failure) ->
                run.world().in(draws.logUniform(failure == null ? 1_000 : 50_000_000, 300_000_000), this::poll));
    }

    void stopCancelling() {
        mayCancel = false;
    }

    void stop() {
        stopped = true;
        call.cancel(false);
    }
}
