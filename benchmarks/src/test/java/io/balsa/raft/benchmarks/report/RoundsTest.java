package io.balsa.raft.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.benchmarks.measure.Calibration;
import io.balsa.raft.benchmarks.measure.Machine;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisplayName("RoundsTest: A round")
final class RoundsTest {

    private static final Setting SETTING = Setting.of("concurrency", 1);
    private static final Calibration FAST = new Calibration(20, 100);

    private final Rounds rounds = new Rounds(List.of("rate"), 3);

    private static Rounds calibrated(int maxTries, Calibration... readings) {
        return new Rounds(List.of("rate"), maxTries, List.of(readings).iterator()::next);
    }

    /** Has its own readings of the kernel, so that those of the real machine are not used. */
    private static Map<String, Double> quiet(double rate) {
        return Map.of(
                "rate",
                rate,
                Machine.CORES_OF_OTHERS,
                0.0,
                Machine.CORES_OF_KERNEL,
                0.0,
                Machine.CORES_WITHHELD,
                0.0,
                Machine.CORES_THROTTLED,
                0.0);
    }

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
    @DisplayName("keeps its least disturbed try if every try was disturbed")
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

    @ParameterizedTest(name = "{0} {1}")
    @DisplayName("is repeated when the kernel reports that CPU time went elsewhere")
    @CsvSource({
        Machine.CORES_OF_IDLE_SUBJECTS + ", 0.5, background work used 0.50 cores",
        Machine.CORES_WITHHELD + ", 0.5, the hypervisor withheld 0.50 cores",
        Machine.CORES_THROTTLED + ", 0.1, a CPU quota withheld 0.10 cores"
    })
    void repeatsWhenWithheld(String reading, double cores, String evidence) throws Exception {
        Iterator<Map<String, Double>> tries =
                List.of(Map.of("rate", 1.0, reading, cores), quiet(2)).iterator();

        rounds.add(1, "balsa", SETTING, tries::next);

        assertThat(rounds.measurements().get(0).value("rate")).isEqualTo(2);
        assertThat(rounds.measurements().get(0).disturbances()).containsExactly(evidence);
    }

    @ParameterizedTest(name = "{2}")
    @DisplayName("is repeated when only a calibration shows that the machine became slow")
    @CsvSource({
        "40, 100, the CPU calibration took 2.00 times the run's best",
        "20, 500, the sync calibration took 5.00 times the run's best"
    })
    void repeatsWhenSlow(double cpuMillis, double syncMicros, String evidence) throws Exception {
        Rounds calibrated = calibrated(2, FAST, new Calibration(cpuMillis, syncMicros), FAST, FAST);

        calibrated.add(1, "balsa", SETTING, List.of(quiet(1), quiet(2)).iterator()::next);

        Measurement round = calibrated.measurements().get(0);
        assertThat(round.values())
                .containsEntry("rate", 2.0)
                .containsEntry(Rounds.CPU_CALIBRATION, 20.0)
                .doesNotContainKey(Rounds.DISTURBED);
        assertThat(round.disturbances()).containsExactly(evidence);
    }

    @Test
    @DisplayName("counts on a quiet virtual machine, with a shared core and some steal time")
    void toleratesUsualNoise() throws Exception {
        Rounds calibrated = calibrated(1, FAST, new Calibration(30, 220));

        calibrated.add(
                1,
                "balsa",
                SETTING,
                () -> Map.of(
                        Machine.CORES_OF_KERNEL,
                        0.0,
                        Machine.CORES_OF_OTHERS,
                        0.1,
                        Machine.CORES_OF_IDLE_SUBJECTS,
                        0.15,
                        Machine.CORES_WITHHELD,
                        0.08,
                        Machine.CORES_THROTTLED,
                        Double.NaN));

        assertThat(calibrated.measurements().get(0).values()).doesNotContainKey(Rounds.DISTURBED);
    }

    @Test
    @DisplayName("is marked, and repeated at the end, when a later calibration shows that the machine had been slow")
    void judgesAgainstTheWholeRun() throws Exception {
        Calibration slow = new Calibration(50, 100);
        Rounds calibrated = calibrated(2, slow, slow, FAST, FAST, FAST, FAST);
        calibrated.add(1, "null", SETTING, List.of(quiet(1), quiet(3)).iterator()::next);
        calibrated.add(1, "balsa", SETTING, () -> quiet(2));
        Measurement before = calibrated.measurements().get(0);

        calibrated.repeatDisturbed();

        assertThat(before.values()).containsEntry(Rounds.DISTURBED, 1.0);
        assertThat(calibrated.measurements())
                .extracting(round -> round.value("rate"))
                .containsExactly(3.0, 2.0);
        assertThat(calibrated.measurements().get(0).values()).doesNotContainKey(Rounds.DISTURBED);
    }

    @Test
    @DisplayName("that stays disturbed is repeated in one final pass only, since its processes may then end")
    void boundsTheRepeats() throws Exception {
        AtomicInteger tries = new AtomicInteger();
        rounds.add(1, "balsa", SETTING, () -> measured(tries.incrementAndGet(), 1.0));

        rounds.repeatDisturbed();
        rounds.repeatDisturbed();

        assertThat(tries).hasValue(3 + 2);
        assertThat(rounds.measurements().get(0).values()).containsEntry(Rounds.DISTURBED, 1.0);
    }

    @Test
    @DisplayName("is replaced for all subjects, oldest first, until the baseline is steady")
    void replacesUnsteady() throws Exception {
        List<Double> baseline = List.of(100.0, 120.0, 200.0, 210.0, 190.0, 999.0);
        Rounds.Round round = number -> {
            rounds.add(number, "null", SETTING, () -> quiet(baseline.get(number - 1)));
            rounds.add(number, "balsa", SETTING, () -> quiet(number));
        };
        for (int number = 1; number <= 3; number++) {
            round.run(number);
        }

        rounds.replaceUnsteady(SETTING, "null", "rate", 3, round);

        assertThat(rounds.measurements())
                .extracting(measured -> measured.value("rate"))
                .containsExactly(200.0, 3.0, 210.0, 4.0, 190.0, 5.0);
    }

    @Test
    @DisplayName("is repeated for a burst in the idle subjects, but not for their constant heartbeats")
    void repeatsAfterIdleBurst() throws Exception {
        String idle = Machine.CORES_OF_IDLE_SUBJECTS;
        rounds.add(1, "null", SETTING, () -> Map.of("rate", 1.0, idle, 0.3));
        rounds.add(1, "balsa", SETTING, () -> Map.of("rate", 2.0, idle, 0.1));

        rounds.add(
                2,
                "balsa",
                SETTING,
                List.of(Map.of("rate", 3.0, idle, 0.3), Map.of("rate", 4.0, idle, 0.12))
                        .iterator()::next);

        assertThat(rounds.measurements())
                .extracting(round -> round.value("rate"))
                .containsExactly(1.0, 2.0, 4.0);
        assertThat(rounds.measurements()).noneMatch(round -> round.values().containsKey(Rounds.DISTURBED));
    }

    @Test
    @DisplayName("is repeated when the kinds of background work exceed the limit only together")
    void limitsTheirSum() throws Exception {
        Map<String, Double> busy = Map.of(
                "rate",
                1.0,
                Machine.CORES_OF_OTHERS,
                0.1,
                Machine.CORES_OF_KERNEL,
                0.05,
                Machine.CORES_OF_IDLE_SUBJECTS,
                0.25);

        rounds.add(1, "balsa", SETTING, List.of(busy, quiet(2)).iterator()::next);

        assertThat(rounds.measurements().get(0).disturbances()).containsExactly("background work used 0.40 cores");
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
