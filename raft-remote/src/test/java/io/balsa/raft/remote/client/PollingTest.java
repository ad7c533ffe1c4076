package io.balsa.raft.remote.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour;
import io.balsa.raft.runtime.request.Completion;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Watches of an endpoint that lacks their route, on virtual time. */
class PollingTest {

    private final ScriptedEndpoints endpoints = new ScriptedEndpoints(Behaviour.PROMPT);
    private final ClientCore client = endpoints.client(1000);

    @Test
    void aWatchPollsBeyondTheTimeoutAndTriesTheRouteAgain() {
        var watch = watch(Duration.ofSeconds(30));

        endpoints.finish(watch);

        assertThat(watch.join()).asString().isEqualTo("0");
        assertThat(endpoints.nowMillis()).isBetween(30_000L, 30_100L);
        assertThat(endpoints.receivers).hasSizeBetween(200, 300);
        assertThat(endpoints.watchRequests).isEqualTo(3);
    }

    @Test
    void closingFailsAWatchBetweenItsPolls() {
        var watch = watch(Duration.ofSeconds(30));
        endpoints.pass(50);

        endpoints.finish(client.close());

        assertThatThrownBy(watch::join).hasCauseInstanceOf(NodeStoppedException.class);
    }

    @Test
    void aWatchThatNoNodeAnswersTimesOut() {
        var watch = watch(Duration.ofHours(1));
        endpoints.pass(50);

        endpoints.behaviours[0] = Behaviour.SILENT;
        endpoints.finish(watch);

        assertThatThrownBy(watch::join).hasMessageContaining("timed out");
        assertThat(endpoints.nowMillis()).isLessThan(4400);
    }

    private CompletableFuture<byte[]> watch(Duration maxWait) {
        return client.awaitChange(0, new byte[0], "0".getBytes(UTF_8), maxWait, Completion.ON_EXECUTOR);
    }
}
