package io.balsa.raft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.StorageScenario.Recovered;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.disk.SimulatedDisk.Crash;
import io.balsa.raft.testkit.disk.SimulatedDisk.PowerCut;
import io.balsa.raft.testkit.draws.Draws;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@DisplayName("DiskPowerCutTest: A power cut in a file storage")
class DiskPowerCutTest {

    private static final List<Crash> MODES = List.of(Crash.values());
    private static final double[] COMPLETED_FRACTIONS = {0, 0.3, 0.7, 1};
    private static final int SEEDS = 3;
    private static final int STEPS = 40;

    private static int cuts;
    private static int recoveries;

    @AfterAll
    static void print() {
        System.out.printf("%d power cuts in %d crash modes, %d recoveries%n", cuts, MODES.size(), recoveries);
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @EnumSource(Crash.class)
    @DisplayName("never loses synced data, at any operation and even if the power fails again during recovery")
    void everyOperation(Crash mode) {
        int before = cuts;
        for (int seed = 1; seed <= SEEDS; seed++) {
            for (double fraction : COMPLETED_FRACTIONS) {
                boolean cut = true;
                for (int operation = 0; cut; operation++) {
                    cut = cutAt(seed, fraction, operation, mode);
                    cuts += cut ? 1 : 0;
                }
            }
        }
        assertThat(cuts - before).isGreaterThan(100 * SEEDS * COMPLETED_FRACTIONS.length);
    }

    private static boolean cutAt(int seed, double fraction, int operation, Crash mode) {
        FailAt power = FailAt.powerCut(fraction).after(operation);
        SimulatedDisk disk = new SimulatedDisk("disk", power);
        StorageScenario scenario = new StorageScenario(disk, new Draws(seed));
        boolean cut = losesPower(() -> scenario.run(STEPS));
        String label = mode + ", seed " + seed + ", operation " + operation + " (" + power.hit()
                + "), completed fraction " + fraction;
        Draws draws = new Draws(31L * operation + seed);
        disk.crash(mode, draws);
        Crash next = mode;
        int maxOperations = 50; // grows, so that even a longer recovery completes
        power.after(draws.nextInt(maxOperations));
        while (losesPower(() -> StorageScenario.recover(disk))) {
            recoveries++;
            next = MODES.get(draws.nextInt(MODES.size()));
            disk.crash(next, draws);
            power.after(draws.nextInt(++maxOperations));
        }
        power.after(Long.MAX_VALUE);
        disk.crash(Crash.PROCESS_ONLY, draws);
        Recovered found = StorageScenario.recover(disk);
        recoveries += 2;
        assertThat(scenario.permits(found)).as("%s, then %s", label, next).isTrue();

        disk.crash(Crash.LOSE_ALL, draws);
        Recovered again = StorageScenario.recover(disk);
        recoveries++;
        assertThat(again).as("%s, recovered again", label).isEqualTo(found);
        return cut;
    }

    static boolean losesPower(Runnable scenario) {
        try {
            scenario.run();
            return false;
        } catch (PowerCut e) {
            return true;
        }
    }

    @Test
    @DisplayName("exposes a disk that ignores syncs")
    void detectsADiskThatIgnoresSyncs() {
        SimulatedDisk disk = SimulatedDisk.lying("disk", SimulatedDisk.Faults.NONE);
        StorageScenario scenario = new StorageScenario(disk, new Draws(1));
        scenario.run(STEPS);
        disk.crash(Crash.LOSE_ALL, new Draws(1));

        assertThat(scenario.permits(StorageScenario.recover(disk))).isFalse();
    }
}
