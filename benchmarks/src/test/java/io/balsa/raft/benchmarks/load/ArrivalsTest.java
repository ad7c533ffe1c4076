package io.balsa.raft.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.benchmarks.load.Arrivals.Outcomes;
import io.balsa.raft.benchmarks.load.Arrivals.Phase;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("ArrivalsTest: Independent arrivals")
final class ArrivalsTest {

    @Test
    @DisplayName("have the mean rate of each phase")
    void rates() {
        Arrivals arrivals = Arrivals.poisson(1, new Phase(100, 20), new Phase(1000, 25));

        Outcomes instant = arrivals.outcomes(List.of(arrivals.toWord().replaceAll("\\d+", "0")));

        assertThat(instant.usefulPerSecond(0, 20)).isBetween(90.0, 110.0);
        assertThat(instant.usefulPerSecond(20, 25)).isBetween(900.0, 1100.0);
    }

    @Test
    @DisplayName("are useful if any process acknowledged them in time, and count when it did")
    void outcomes() {
        Arrivals arrivals = Arrivals.ofWord("0,1000000,2000000");

        Outcomes outcomes = arrivals.outcomes(List.of("1500000,3100000,3000000", "3000000,3000000,250000"));

        assertThat(outcomes.usefulPerSecond(0, 1)).isZero();
        assertThat(outcomes.usefulPerSecond(1, 5)).isEqualTo(0.5);
        assertThat(outcomes.millis(0.5, 0, 3)).isEqualTo(1500);
        assertThat(outcomes.lastSlowerThan(0.5)).isEqualTo(1);
    }

    @Test
    @DisplayName("count a quick refusal as a missed deadline")
    void refusal() {
        Arrivals arrivals = Arrivals.ofWord("0");

        String played = arrivals.play(
                System.currentTimeMillis(), () -> CompletableFuture.failedFuture(new IllegalStateException("busy")));

        assertThat(arrivals.outcomes(List.of(played)).millis(1, 0, 1)).isEqualTo(3000);
    }
}
