package io.balsa.raft.remote.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour;
import io.balsa.raft.remote.client.ScriptedEndpoints.WatchRoute;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Watches of an endpoint that lacks their route or is full, on virtual time. */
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

    @ParameterizedTest
    @EnumSource(names = {"ENDPOINT_FULL", "NODE_FULL"})
    void aWatchBeyondALimitBacksOffAndPollsOnceMoreBeforeItsWaitEnds(WatchRoute route) {
        endpoints.watchRoute = route;
        var watch = watch(Duration.ofSeconds(62));
        endpoints.pass(61_800);
        int polls = endpoints.receivers.size();

        endpoints.finish(watch);

        assertThat(polls).isBetween(20, 28);
        assertThat(endpoints.receivers).hasSizeGreaterThan(polls);
        assertThat(endpoints.watchRequests).isLessThanOrEqualTo(22);
    }

    @Test
    void aCallerThatRepeatsShortWaitsBacksOffTooUntilAnAnswerChanges() {
        endpoints.watchRoute = WatchRoute.ENDPOINT_FULL;
        pollsOfAShortWait();

        int whileQuiet = pollsOfAShortWait();
        endpoints.finish(client.awaitChange(0, new byte[0], new byte[0], Duration.ZERO, Completion.ON_EXECUTOR));
        int afterAChange = pollsOfAShortWait();

        assertThat(whileQuiet).isEqualTo(2);
        assertThat(afterAChange).isGreaterThan(4);
    }

    private int pollsOfAShortWait() {
        int before = endpoints.receivers.size();
        endpoints.finish(watch(Duration.ofSeconds(3)));
        return endpoints.receivers.size() - before;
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
