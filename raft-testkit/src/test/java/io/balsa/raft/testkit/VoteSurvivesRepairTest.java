package io.balsa.raft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.disk.SimulatedDisk.Crash;
import io.balsa.raft.testkit.disk.SimulatedDisk.PowerCut;
import io.balsa.raft.testkit.draws.Draws;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A sync of the term and vote has failed, so the written data stays readable but never reaches the disk. The next
 * process reads that data and repairs the file. A power cut at any point of that repair must not lose what was durable
 * before.
 */
@Tag("long")
@DisplayName("VoteSurvivesRepairTest: A durable vote")
class VoteSurvivesRepairTest {

    private static final NodeIdentity SELF = new NodeIdentity("test", new NodeId(1), 0);
    private static final Membership ALONE = Membership.ofVoters(List.of(Member.of(1, "here")));
    private static final int SEEDS = 40;

    @ParameterizedTest(name = "{0}")
    @EnumSource(Crash.class)
    @DisplayName("survives the repair of a later vote whose sync failed")
    void survives(Crash mode) {
        int cuts = 0;
        for (long operation = 0; operation < 40; operation++) {
            for (int seed = 0; seed < SEEDS; seed++) {
                cuts += survives(mode, operation, new Draws(seed)) ? 1 : 0;
            }
        }
        assertThat(cuts).isGreaterThan(10 * SEEDS);
    }

    /** Returns whether the power was cut at all. */
    private static boolean survives(Crash mode, long operation, Draws draws) {
        FailOnce faults = new FailOnce();
        SimulatedDisk disk = new SimulatedDisk("disk", faults);
        FileStorage first = FileStorage.on(disk);
        first.open(SELF, ALONE);
        first.writeHardState(vote(4));
        first.writeHardState(vote(5));
        first.sync();
        faults.failSync(1);
        assertThatThrownBy(() -> first.writeHardState(vote(6))).isInstanceOf(StorageException.class);
        disk.crash(Crash.PROCESS_ONLY, draws);

        faults.cutPowerAfter(operation, draws.nextDouble());
        boolean cut = DiskPowerCutTest.losesPower(() -> FileStorage.on(disk).open(SELF, ALONE));
        faults.cancelPowerCut();
        disk.crash(mode, draws);

        HardState found = FileStorage.on(disk).open(SELF, ALONE).hardState();
        assertThat(found).as("operation %d", operation).isIn(vote(5), vote(6));
        return cut;
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource(Crash.class)
    @DisplayName("survives a power cut during the next vote, after a close failed to sync the vote's second copy")
    void survivesACloseThatFailed(Crash mode) {
        int cuts = 0;
        for (long operation = 0; operation < 10; operation++) {
            for (int seed = 0; seed < SEEDS; seed++) {
                cuts += survivesACloseThatFailed(mode, operation, new Draws(seed)) ? 1 : 0;
            }
        }
        assertThat(cuts).isGreaterThanOrEqualTo(2 * SEEDS);
    }

    private static boolean survivesACloseThatFailed(Crash mode, long operation, Draws draws) {
        FailOnce faults = new FailOnce();
        SimulatedDisk disk = new SimulatedDisk("disk", faults);
        FileStorage first = FileStorage.on(disk);
        first.open(SELF, ALONE);
        first.writeHardState(vote(4));
        first.writeHardState(vote(5));
        faults.failSync(2); // the first sync is the log's
        assertThatThrownBy(first::close).isInstanceOf(StorageException.class);
        disk.crash(Crash.PROCESS_ONLY, draws);

        FileStorage second = FileStorage.on(disk);
        assertThat(second.open(SELF, ALONE).hardState()).isEqualTo(vote(5));
        faults.cutPowerAfter(operation, draws.nextDouble());
        boolean cut = DiskPowerCutTest.losesPower(() -> second.writeHardState(vote(6)));
        faults.cancelPowerCut();
        disk.crash(mode, draws);

        HardState found = FileStorage.on(disk).open(SELF, ALONE).hardState();
        assertThat(found).as("operation %d", operation).isIn(vote(5), vote(6));
        return cut;
    }

    private static HardState vote(long term) {
        return new HardState(term, Optional.of(new NodeId(1)));
    }

    private static final class FailOnce implements SimulatedDisk.Faults {

        private int syncsToFailure;
        private long operationsToCut = Long.MAX_VALUE;
        private double completedFraction;

        /** Makes the nth sync from now fail. */
        void failSync(int n) {
            syncsToFailure = n;
        }

        void cutPowerAfter(long operations, double fraction) {
            operationsToCut = operations;
            completedFraction = fraction;
        }

        void cancelPowerCut() {
            operationsToCut = Long.MAX_VALUE;
        }

        @Override
        public void before(SimulatedDisk.Operation operation, String file) throws IOException {
            if (operationsToCut-- == 0) {
                throw new PowerCut(completedFraction);
            }
            if (operation == SimulatedDisk.Operation.FORCE && syncsToFailure-- == 1) {
                throw new IOException("Input/output error");
            }
        }
    }
}
