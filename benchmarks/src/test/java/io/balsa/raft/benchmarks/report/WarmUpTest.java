package io.balsa.raft.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("WarmUpTest: The JIT warm-up")
final class WarmUpTest {

    private double clockSeconds;
    private final WarmUp warmUp = new WarmUp(30, 2, () -> clockSeconds);

    private WarmUp.Load compiling(DoubleStream percents) {
        PrimitiveIterator.OfDouble next = percents.iterator();
        return seconds -> {
            clockSeconds += seconds;
            return Map.of(Rounds.JIT_PERCENT, next.nextDouble());
        };
    }

    @Test
    @DisplayName("ends after three quiet turns, not after one")
    void endsWhenQuiet() throws Exception {
        warmUp.run("balsa", List.of(compiling(DoubleStream.of(40, 1, 30, 2, 1, 2, 1))));

        assertThat(clockSeconds).isEqualTo(6 * 3);
    }

    private WarmUp.Load committing(DoubleStream rates) {
        PrimitiveIterator.OfDouble next = rates.iterator();
        return seconds -> {
            clockSeconds += seconds;
            return Map.of("commits/s", next.nextDouble(), Rounds.JIT_PERCENT, 0.0);
        };
    }

    @Test
    @DisplayName("goes on with an idle compiler until the rate has stopped rising")
    void waitsForTheRate() throws Exception {
        warmUp.run("balsa", List.of(committing(DoubleStream.of(10, 20, 30, 40, 40, 40, 40, 40, 40, 40))));

        assertThat(clockSeconds).isEqualTo(9 * 3);
    }

    @Test
    @DisplayName("notices a rise of one percent a turn once it has run for a while")
    void noticesASlowRise() throws Exception {
        DoubleStream rates = DoubleStream.concat(
                DoubleStream.iterate(5, rate -> rate + 5).limit(19), DoubleStream.iterate(100, rate -> rate * 1.01));

        new WarmUp(240, 2, () -> clockSeconds).run("balsa", List.of(committing(rates)));

        assertThat(clockSeconds).isEqualTo(240);
    }

    @Test
    @DisplayName("compares each load's rate only with its own")
    void comparesLikeWithLike() throws Exception {
        warmUp.run(
                "balsa",
                List.of(committing(DoubleStream.generate(() -> 1)), committing(DoubleStream.generate(() -> 100))));

        assertThat(clockSeconds).isEqualTo(8 * 3);
    }

    @Test
    @DisplayName("runs to the limit while the compiler works for any load")
    void endsAtTheLimit() throws Exception {
        warmUp.run(
                "balsa",
                List.of(compiling(DoubleStream.generate(() -> 0)), compiling(DoubleStream.generate(() -> 20))));

        assertThat(clockSeconds).isEqualTo(30);
    }

    @Test
    @DisplayName("runs to the limit where the compiler's time is unknown")
    void unknownShare() throws Exception {
        warmUp.run("balsa", List.of(compiling(DoubleStream.generate(() -> Double.NaN))));

        assertThat(clockSeconds).isEqualTo(30);
    }

    @Test
    @DisplayName("fails if a load keeps failing")
    void givesUp() {
        WarmUp.Load failing = seconds -> {
            throw new IllegalStateException("a request failed");
        };

        assertThatThrownBy(() -> warmUp.run("balsa", List.of(failing))).hasMessage("a request failed");
    }
}
