package io.balsa.raft.benchmarks.report;

import io.balsa.raft.benchmarks.measure.Calibration;
import io.balsa.raft.benchmarks.measure.Calibrator;
import io.balsa.raft.benchmarks.measure.Machine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Collects benchmark rounds. A round measures each subject (a system under test) in turn. A failed or {@linkplain Disturbance disturbed}
 * round is reported and repeated.
 *
 * <p>Calibrations are compared with the best of the whole run, so a round can turn out to be disturbed after it was added.
 */
public final class Rounds {

    /** The name of a value that is 1 if every try of the round was disturbed, and absent otherwise. */
    public static final String DISTURBED = "disturbed";

    /** The tries of a round that were discarded because a request failed. */
    public static final String FAILED_TRIES = "failed tries";

    /** The slower of the CPU calibrations before and after a round. */
    public static final String CPU_CALIBRATION = "CPU calibration ms";

    /** The JIT compilers' share of the CPU time that a subject's processes used in a round. */
    public static final String JIT_PERCENT = "JIT % of CPU";

    private static final String SYNC_CALIBRATION = "sync calibration us";

    private final Collection<String> shown;
    private final int maxTries;
    private final Optional<Calibrator> calibrator;
    private final List<Turn> turns = new ArrayList<>();
    private final Map<String, Double> leastIdleCores = new HashMap<>(); // by the subject whose turn it was
    private Calibration best = new Calibration(Double.POSITIVE_INFINITY, Double.POSITIVE_INFINITY);

    /**
     * Rounds that are judged only by the readings that their trials return.
     *
     * @param shown the values that are printed of each round
     * @param maxTries the maximum number of consecutive tries of a failed or disturbed round
     */
    public Rounds(Collection<String> shown, int maxTries) {
        this(shown, maxTries, Optional.empty());
    }

    /** Rounds that also calibrate the machine around each try, and read how its CPU time was used. */
    public Rounds(Collection<String> shown, int maxTries, Calibrator calibrator) {
        this(shown, maxTries, Optional.of(calibrator));
    }

    private Rounds(Collection<String> shown, int maxTries, Optional<Calibrator> calibrator) {
        this.shown = shown;
        this.maxTries = maxTries;
        this.calibrator = calibrator;
    }

    /** Measures one subject. */
    public interface Trial {

        /**
         * Returns the values by their names.
         *
         * @throws IllegalStateException if the measurement is invalid, for example because a request failed
         */
        Map<String, Double> measure() throws IOException, InterruptedException;
    }

    /** Adds what the trial measures. Round 0 is a warm-up, which is neither judged nor counted. */
    public void add(int round, String subject, Setting setting, Trial trial) throws IOException, InterruptedException {
        Turn turn = new Turn(round, subject, setting, () -> watch(trial));
        turn.attempt(maxTries);
        if (round > 0) {
            turns.add(turn);
        }
        turn.print();
    }

    /** Adds a measurement that is taken once instead of in each round, such as memory usage. */
    public void addOnce(String subject, Setting setting, Trial trial) throws IOException, InterruptedException {
        Turn turn = new Turn(0, subject, setting, trial);
        turn.attempt(maxTries);
        turns.add(turn);
    }

    /**
     * Repeats the disturbed rounds that were added since the last call, whose trials must still be able to run. A disturbance
     * often outlasts consecutive tries.
     */
    public void repeatDisturbed() throws IOException, InterruptedException {
        for (Turn turn : turns) {
            turn.finish();
        }
    }

    /** Like {@link #repeatDisturbed()}, for one subject. */
    public void repeatDisturbed(String subject) throws IOException, InterruptedException {
        for (Turn turn : turns) {
            if (turn.subject.equals(subject)) {
                turn.finish();
            }
        }
    }

    /** Adds a turn of every subject for one setting. */
    public interface Round {
        void run(int number) throws IOException, InterruptedException;
    }

    /**
     * While the baseline's rate spreads too widely, replaces the setting's oldest round with a new one, for all subjects
     * alike. The machine's speed can drift without any reading that shows it. Replaces each round at most once.
     *
     * @param count the rounds that the setting has, numbered from 1
     */
    public void replaceUnsteady(Setting setting, String baseline, String rate, int count, Round round)
            throws IOException, InterruptedException {
        for (int oldest = 1; maxTries > 1 && oldest <= count; oldest++) {
            double[] rates = turns.stream()
                    .filter(turn -> turn.subject.equals(baseline) && turn.setting.equals(setting))
                    .filter(turn -> turn.round > 0 && !turn.isDisturbed())
                    .mapToDouble(turn -> turn.measurement().value(rate))
                    .sorted()
                    .toArray();
            if (rates.length == 0 || Spread.of(rates) <= Spread.BASELINE_LIMIT) {
                return;
            }
            System.err.printf(
                    Locale.ROOT,
                    "the rounds of %s spread by a factor of %.2f: round %d replaces round %d%n",
                    baseline,
                    Spread.of(rates),
                    count + oldest,
                    oldest);
            round.run(count + oldest);
            int replaced = oldest;
            turns.removeIf(turn -> turn.round == replaced && turn.setting.equals(setting));
        }
    }

    /** The least disturbed try of each round so far. */
    public List<Measurement> measurements() {
        return turns.stream().map(Turn::measurement).toList();
    }

    private Map<String, Double> watch(Trial trial) throws IOException, InterruptedException {
        if (calibrator.isEmpty()) {
            return trial.measure();
        }
        Calibration before = calibrator.get().calibrate();
        Machine start = Machine.sample();
        Map<String, Double> values = new LinkedHashMap<>(trial.measure());
        Machine used = Machine.sample().since(start);
        // A trial's own readings cover only its measured seconds, so they take precedence.
        used.readings().forEach(values::putIfAbsent);
        Calibration after = calibrator.get().calibrate();
        best = best.best(before).best(after);
        values.put(CPU_CALIBRATION, before.worst(after).cpuMillis());
        values.put(SYNC_CALIBRATION, before.worst(after).syncMicros());
        return values;
    }

    private Map<String, Double> againstBest(String subject, Map<String, Double> values) {
        Map<String, Double> all = new LinkedHashMap<>(values);
        Double idleCores = values.get(Machine.CORES_OF_IDLE_SUBJECTS);
        if (idleCores != null) {
            all.put(Disturbance.IDLE_BURST.reading(), idleCores - leastIdleCores.getOrDefault(subject, idleCores));
        }
        all.put(
                Disturbance.BACKGROUND.reading(),
                Stream.of(Machine.CORES_OF_OTHERS, Machine.CORES_OF_KERNEL, Machine.CORES_OF_IDLE_SUBJECTS)
                        .mapToDouble(reading -> values.getOrDefault(reading, 0.0))
                        .filter(cores -> !Double.isNaN(cores))
                        .sum());
        Double cpuMillis = values.get(CPU_CALIBRATION);
        Double syncMicros = values.get(SYNC_CALIBRATION);
        if (cpuMillis != null && syncMicros != null) {
            all.put(Disturbance.SLOW_CPU.reading(), cpuMillis / best.cpuMillis());
            all.put(Disturbance.SLOW_SYNC.reading(), syncMicros / best.syncMicros());
        }
        return all;
    }

    /** All tries of one subject in one round. */
    private final class Turn {

        private final int round;
        private final String subject;
        private final Setting setting;
        private final Trial trial;
        private final List<Map<String, Double>> completed = new ArrayList<>();
        private final List<String> failures = new ArrayList<>();
        private boolean finished;

        Turn(int round, String subject, Setting setting, Trial trial) {
            this.round = round;
            this.subject = subject;
            this.setting = setting;
            this.trial = trial;
        }

        void attempt(int tries) throws IOException, InterruptedException {
            for (int left = tries; left > 0; left--) {
                try {
                    Map<String, Double> values = trial.measure();
                    completed.add(values);
                    Double idleCores = values.get(Machine.CORES_OF_IDLE_SUBJECTS);
                    if (idleCores != null && !idleCores.isNaN()) {
                        leastIdleCores.merge(subject, idleCores, Math::min);
                    }
                    if (!isDisturbed()) {
                        return;
                    }
                    warn(String.join("; ", Disturbance.in(againstBest(subject, values))));
                } catch (IllegalStateException e) {
                    if (left == 1 && completed.isEmpty()) {
                        throw e;
                    }
                    failures.add(String.valueOf(e.getMessage()));
                    warn(String.valueOf(e.getMessage()));
                }
            }
            warn("the least disturbed of " + (completed.size() + failures.size()) + " tries counts");
        }

        void finish() throws IOException, InterruptedException {
            if (!finished && maxTries > 1 && isDisturbed()) {
                attempt(maxTries - 1);
                print();
            }
            finished = true;
        }

        boolean isDisturbed() {
            return round > 0 && Disturbance.severity(leastDisturbed()) > 1;
        }

        private Map<String, Double> leastDisturbed() {
            return completed.stream()
                    .map(tried -> againstBest(subject, tried))
                    .min(Comparator.comparingDouble(Disturbance::severity))
                    .orElseThrow();
        }

        Measurement measurement() {
            Map<String, Double> values = leastDisturbed();
            if (!failures.isEmpty()) {
                values.put(FAILED_TRIES, (double) failures.size());
            }
            if (isDisturbed()) {
                values.put(DISTURBED, 1.0);
            }
            List<String> disturbances = new ArrayList<>(failures);
            completed.forEach(tried -> disturbances.addAll(Disturbance.in(againstBest(subject, tried))));
            return new Measurement(subject, setting, values, disturbances);
        }

        void print() {
            Measurement measured = measurement();
            StringBuilder line =
                    new StringBuilder(String.format(Locale.ROOT, "round %d  %-12s  %s", round, subject, setting));
            for (String name : shown) {
                if (measured.values().containsKey(name)) {
                    line.append(String.format(Locale.ROOT, "  %s %.2f", name, measured.value(name)));
                }
            }
            if (Double.isFinite(measured.value(JIT_PERCENT))) {
                line.append(String.format(Locale.ROOT, "  %s %.1f", JIT_PERCENT, measured.value(JIT_PERCENT)));
            }
            System.out.println(line);
        }

        private void warn(String what) {
            System.err.println("round " + round + " of " + subject + " is disturbed: " + what);
        }
    }
}
