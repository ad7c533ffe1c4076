package io.balsa.raft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.testkit.StorageScenario.Recovered;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.disk.SimulatedDisk.Crash;
import io.balsa.raft.testkit.disk.SimulatedDisk.Faults;
import io.balsa.raft.testkit.disk.SimulatedDisk.Rot;
import io.balsa.raft.testkit.draws.Draws;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("BitRotTest: A bit flip in synced data")
@Tag("long")
class BitRotTest {

    private static final int SEEDS = 4000;

    private enum Outcome {
        REFUSED,
        INTACT,
        WITHOUT_LAST_BATCH
    }

    private final Map<Outcome, Integer> counts = new EnumMap<>(Outcome.class);
    private final Map<String, Integer> countsByFile = new TreeMap<>();

    private void count(Outcome outcome, Rot rot) {
        counts.merge(outcome, 1, Integer::sum);
        String file = rot.file().startsWith("log-") ? "log" : rot.file();
        countsByFile.merge(file + " " + outcome, 1, Integer::sum);
    }

    private int printCount(Outcome outcome, String label) {
        int times = counts.getOrDefault(outcome, 0);
        System.out.printf("%s: %d %s%n", label, times, outcome);
        return times;
    }

    @ParameterizedTest(name = "only where something was written: {0}")
    @ValueSource(booleans = {true, false})
    @DisplayName("in a closed store is detected, or loses nothing")
    void afterAClose(boolean onlyWritten) {
        for (int seed = 1; seed <= SEEDS; seed++) {
            Draws draws = new Draws(seed);
            SimulatedDisk disk = new SimulatedDisk("disk", Faults.NONE);
            StorageScenario scenario = new StorageScenario(disk, draws);
            scenario.run(1 + draws.nextInt(40));
            scenario.close();
            disk.crash(Crash.LOSE_ALL, draws);

            Rot rot = flipBit(disk, draws, onlyWritten);
            Outcome outcome = outcomeOf(seed, scenario, disk, rot);

            assertThat(outcome).as("seed %d, %s", seed, rot).isNotEqualTo(Outcome.WITHOUT_LAST_BATCH);
            count(outcome, rot);
        }
        String label = "closed, rot " + (onlyWritten ? "in what was written" : "anywhere");
        assertThat(printCount(Outcome.REFUSED, label)).isGreaterThan(SEEDS / 5);
        assertThat(printCount(Outcome.INTACT, label)).isGreaterThan(SEEDS / 20);
        System.out.println(label + ", by file: " + countsByFile);
    }

    @ParameterizedTest(name = "only where something was written: {0}")
    @ValueSource(booleans = {true, false})
    @DisplayName("after a crash is detected or loses nothing, except that the last synced batch may look torn")
    void afterACrash(boolean onlyWritten) {
        Crash[] modes = Crash.values();
        for (int seed = 1; seed <= SEEDS; seed++) {
            Draws draws = new Draws(seed);
            SimulatedDisk disk = new SimulatedDisk("disk", Faults.NONE);
            StorageScenario scenario = new StorageScenario(disk, draws);
            scenario.run(1 + draws.nextInt(40));
            disk.crash(modes[draws.nextInt(modes.length)], draws);

            Rot rot = flipBit(disk, draws, onlyWritten);
            count(outcomeOf(seed, scenario, disk, rot), rot);
        }
        String label = "crashed, rot " + (onlyWritten ? "in what was written" : "anywhere");
        assertThat(printCount(Outcome.REFUSED, label)).isGreaterThan(SEEDS / 5);
        assertThat(printCount(Outcome.INTACT, label)).isGreaterThan(SEEDS / 20);
        assertThat(printCount(Outcome.WITHOUT_LAST_BATCH, label)).isGreaterThan(SEEDS / 50);
        System.out.println(label + ", by file: " + countsByFile);
    }

    @Test
    @DisplayName("in an open store makes a read fail or leaves it correct")
    void whileOpen() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            Draws draws = new Draws(seed);
            SimulatedDisk disk = new SimulatedDisk("disk", Faults.NONE);
            StorageScenario scenario = new StorageScenario(disk, draws);
            scenario.run(1 + draws.nextInt(40));
            Rot rot = flipBit(disk, draws, /* onlyWritten= */ true);
            try {
                assertThat(scenario.readAll()).as("seed %d, %s", seed, rot).isEqualTo(scenario.log());
                count(Outcome.INTACT, rot);
            } catch (CorruptionException e) {
                requireAccurateLocation(seed, rot, e);
                count(Outcome.REFUSED, rot);
            }
        }
        assertThat(printCount(Outcome.REFUSED, "read while open")).isGreaterThan(SEEDS / 5);
        assertThat(printCount(Outcome.INTACT, "read while open")).isGreaterThan(SEEDS / 20);
    }

    private static Rot flipBit(SimulatedDisk disk, Draws draws, boolean onlyWritten) {
        return (onlyWritten ? disk.rotWritten(draws) : disk.rot(draws)).orElseThrow();
    }

    private Outcome outcomeOf(int seed, StorageScenario scenario, SimulatedDisk disk, Rot rot) {
        Recovered found;
        try {
            found = StorageScenario.recover(disk);
        } catch (StorageException e) {
            requireAccurateLocation(seed, rot, e);
            return Outcome.REFUSED;
        }
        if (scenario.isFinalState(found)) {
            return Outcome.INTACT;
        }
        assertThat(scenario.permitsWithoutLastBatch(found))
                .as("seed %d, %s: a wrong or shorter store was found, %s", seed, rot, found)
                .isTrue();
        return Outcome.WITHOUT_LAST_BATCH;
    }

    private static void requireAccurateLocation(int seed, Rot rot, StorageException e) {
        assertThat(e).as("seed %d, %s", seed, rot).isInstanceOfSatisfying(CorruptionException.class, corruption -> {
            assertThat(corruption.file()).isEqualTo(rot.file());
            assertThat(corruption.offset()).isLessThanOrEqualTo(rot.offset());
            assertThat(corruption).hasMessageContaining(rot.file() + ", byte " + corruption.offset());
        });
    }
}
