package io.balsa.raft.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.benchmarks.measure.Machine;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("A round")
final class RoundsTest {

    private static final Setting SETTING = Setting.of("concurrency", 1);

    private final Rounds rounds = new Rounds(List.of("rate"), 3);

    private static Map<String, Double> measured(double rate, double coresOfOthers) {
        return Map.of("rate", rate, Machine.CORES_OF_OTHERS, coresOfOthers);
    }

    @Test
    @DisplayName("is repeated when other processes used the cores")
    void repeatsWhatIsDisturbed() throws Exception {
        Iterator<Map<String, Double>> tries =
                List.of(measured(1, 1.0), measured(2, 0.1)).iterator();

        rounds.add(1, "balsa", SETTING, tries::next);

        assertThat(rounds.measurements())
                .extracting(round -> round.value("rate"))
                .containsExactly(2.0);
    }

    @Test
    @DisplayName("counts as it was when it was disturbed least, if it always was")
    void takesTheLeastDisturbed() throws Exception {
        Iterator<Map<String, Double>> tries =
                List.of(measured(1, 1.0), measured(2, 0.5), measured(3, 0.9)).iterator();

        rounds.add(1, "balsa", SETTING, tries::next);

        assertThat(rounds.measurements())
                .extracting(round -> round.value("rate"))
                .containsExactly(2.0);
        assertThat(tries).isExhausted();
        assertThat(rounds.measurements().get(0).values()).containsEntry(Rounds.DISTURBED, 1.0);
    }

    @Test
    @DisplayName("records its failed tries")
    void countsFailures() throws Exception {
        AtomicInteger tries = new AtomicInteger();

        rounds.add(1, "balsa", SETTING, () -> {
            if (tries.incrementAndGet() < 3) {
                throw new IllegalStateException("a request failed");
            }
            return measured(1, 0);
        });

        assertThat(rounds.measurements().get(0).values())
                .containsEntry(Rounds.FAILED_TRIES, 2.0)
                .doesNotContainKey(Rounds.DISTURBED);
    }

    @Test
    @DisplayName("that fails each time ends the benchmark")
    void givesUp() {
        assertThatThrownBy(() -> rounds.add(1, "balsa", SETTING, () -> {
                    throw new IllegalStateException("a request failed");
                }))
                .hasMessage("a request failed");
        assertThat(rounds.measurements()).isEmpty();
    }

    @Test
    @DisplayName("with the number 0 is not counted")
    void warmsUp() throws Exception {
        rounds.add(0, "balsa", SETTING, () -> measured(1, 2.0));

        assertThat(rounds.measurements()).isEmpty();
    }
}
