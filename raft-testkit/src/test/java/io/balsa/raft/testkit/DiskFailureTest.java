package io.balsa.raft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StorageFullException;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.disk.SimulatedDisk.Crash;
import io.balsa.raft.testkit.disk.SimulatedDisk.Faults;
import io.balsa.raft.testkit.disk.SimulatedDisk.Operation;
import io.balsa.raft.testkit.draws.Draws;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("DiskFailureTest: A file storage on a faulty disk")
class DiskFailureTest {

    private static final int SEED = 11;
    private static final int STEPS = 60;

    @Test
    @DisplayName("reports the file and the cause of any failed operation, and does not use the disk again")
    @Tag("long")
    void anyOperation() {
        Map<String, Integer> failures = new TreeMap<>();
        for (int operation = 0; ; operation++) {
            FailAt faults = FailAt.error().after(operation);
            SimulatedDisk disk = new SimulatedDisk("disk", faults);
            StorageScenario scenario = new StorageScenario(disk, new Draws(SEED));
            Throwable failure = catchThrowable(() -> scenario.run(STEPS));
            if (faults.hit().isEmpty()) {
                assertThat(failure).isNull();
                break;
            }
            if (failure == null) { // the storage retries only a failed read
                assertThat(faults.hitOperation()).isEqualTo("READ");
                disk.crash(Crash.LOSE_ALL, new Draws(operation));
                assertThat(scenario.isFinalState(StorageScenario.recover(disk))).isTrue();
                continue;
            }
            String file = faults.hitFile();
            assertThat(failure)
                    .as("operation %d, %s", operation, faults.hit())
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining("disk")
                    .hasMessageContaining(file.equals(".") ? "the directory: " : file + ": ")
                    .hasMessageContaining("Input/output error");
            failures.merge(faults.hitOperation(), 1, Integer::sum);

            long operations = faults.operations();
            assertThatThrownBy(scenario::syncAgain).isInstanceOf(RuntimeException.class);
            assertThat(faults.operations())
                    .as("the storage does not access the disk again")
                    .isEqualTo(operations);

            disk.crash(Crash.PROCESS_ONLY, new Draws(operation));
            assertThat(scenario.permits(StorageScenario.recover(disk))).isTrue();
            disk.crash(Crash.LOSE_ALL, new Draws(operation));
            assertThat(scenario.permits(StorageScenario.recover(disk)))
                    .as("the recovered state is durable")
                    .isTrue();
        }
        System.out.println("operations that failed: " + failures);
        assertThat(failures).containsKeys("READ", "WRITE", "FORCE", "RENAME", "SYNC_DIRECTORY");
    }

    @Test
    @DisplayName("retries a failed read of entries, and continues")
    void failedRead() {
        FailAt faults = FailAt.error();
        SimulatedDisk disk = new SimulatedDisk("disk", faults);
        FileStorage storage = StorageScenario.storageOn(disk);
        StorageScenario.open(storage);
        storage.append(StorageScenario.run(1, 1, new byte[10]));
        storage.sync();

        faults.after(0);
        assertThat(storage.read(1, 1, 100)).hasSize(1);
        assertThat(faults.hit()).isNotEmpty();

        assertThat(StorageScenario.entries(storage, 1)).hasSize(1);
        storage.append(StorageScenario.run(2, 1, new byte[10]));
        storage.sync();
    }

    @Test
    @DisplayName("reports a failure while opening, and can be opened once the disk recovers")
    void failedOpening() {
        FailAt faults = FailAt.error().after(0);
        FileStorage storage = StorageScenario.storageOn(new SimulatedDisk("disk", faults));

        assertThatThrownBy(() -> StorageScenario.open(storage))
                .isInstanceOf(StorageException.class)
                .hasMessage("the store in disk cannot be opened: the directory: Input/output error");
        assertThat(storage.recovery()).isEmpty();

        StorageScenario.open(storage);
        assertThat(storage.recovery())
                .hasValueSatisfying(recovery -> assertThat(recovery.created()).isTrue());
    }

    @Test
    @DisplayName("reports a full disk, is readable after a restart, and is writable once there is space")
    void fullDisk() {
        for (int capacity = 0; capacity < 60_000; capacity += 777) {
            SimulatedDisk disk = new SimulatedDisk("disk", Faults.NONE);
            disk.capacity(capacity);
            StorageScenario scenario = new StorageScenario(disk, new Draws(SEED));
            Throwable failure = catchThrowable(() -> scenario.run(STEPS));
            if (failure == null) {
                assertThat(capacity).isGreaterThan(20_000);
                return;
            }
            assertThat(failure)
                    .as("capacity %d", capacity)
                    .isInstanceOf(StorageException.class)
                    .hasMessageMatching(
                            "(no disk space for .* in disk|.* in disk (could not be written|cannot be opened)): .*: No space left on device");
            if (failure instanceof StorageFullException) {
                scenario.syncAgain(); // detected before anything was written, so the store is unchanged
            } else {
                assertThatThrownBy(scenario::syncAgain).isInstanceOf(RuntimeException.class);
            }

            disk.crash(Crash.PROCESS_ONLY, new Draws(capacity));
            boolean bootstrapped = scenario.log().size() > 1;
            if (bootstrapped) {
                assertThat(scenario.permits(StorageScenario.recover(disk)))
                        .as("recovery while the disk is still full")
                        .isTrue();
            }
            disk.crash(Crash.KEEP_RANDOM, new Draws(capacity));
            disk.capacity(Long.MAX_VALUE);
            assertThat(scenario.permits(StorageScenario.recover(disk)))
                    .as("recovery after space was freed")
                    .isTrue();
            disk.crash(Crash.LOSE_ALL, new Draws(capacity));
            StorageScenario.Recovered found = StorageScenario.recover(disk);
            disk.crash(Crash.LOSE_ALL, new Draws(capacity));
            FileStorage storage = StorageScenario.storageOn(disk);
            StorageScenario.open(storage);
            storage.writeHardState(new HardState(99, Optional.empty()));
            storage.append(StorageScenario.run(found.entries().size() + 1, 99, new byte[5000]));
            storage.sync();
        }
    }

    @Test
    @DisplayName("works normally despite short reads and writes")
    void shortReadsAndWrites() {
        for (int seed = 0; seed < 50; seed++) {
            Draws draws = new Draws(seed);
            SimulatedDisk disk = new SimulatedDisk("disk", new Faults() {
                @Override
                public void before(Operation operation, String file) {}

                @Override
                public int atMost(Operation operation, String file, int bytes) {
                    return draws.nextInt(bytes + 1);
                }
            });
            StorageScenario scenario = new StorageScenario(disk, new Draws(seed));

            scenario.run(STEPS);

            assertThat(scenario.readAll()).isEqualTo(scenario.log());
            disk.crash(Crash.LOSE_ALL, draws);
            assertThat(scenario.isFinalState(StorageScenario.recover(disk)))
                    .as("seed %d", seed)
                    .isTrue();
        }
    }

    @Test
    @DisplayName("never retries a failed sync, because the retry could falsely succeed")
    void failedSyncIsNotRetried() {
        int[] forces = {0};
        SimulatedDisk disk = new SimulatedDisk("disk", (operation, file) -> {
            if (operation == Operation.FORCE && file.endsWith(".seg") && forces[0]++ == 0) {
                throw new IOException("Input/output error");
            }
        });
        FileStorage storage = StorageScenario.storageOn(disk);
        StorageScenario.open(storage);
        storage.append(StorageScenario.run(1, 1, new byte[10]));

        assertThatThrownBy(storage::sync)
                .isInstanceOf(StorageException.class)
                .hasMessage("the log in disk could not be written: log-0000000000000000.seg: Input/output error");

        assertThatThrownBy(storage::sync)
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("no longer be used");
        storage.close();
        assertThat(forces[0]).isEqualTo(1);
    }
}
