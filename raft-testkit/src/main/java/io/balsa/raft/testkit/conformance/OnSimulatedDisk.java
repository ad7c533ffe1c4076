package io.balsa.raft.testkit.conformance;

import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.disk.SimulatedDisk.Crash;
import io.balsa.raft.testkit.disk.SimulatedDisk.Operation;
import io.balsa.raft.testkit.disk.SimulatedDisk.PowerCut;
import io.balsa.raft.testkit.draws.Draws;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/**
 * Tests a storage built on {@link Disk} by giving each store its own simulated disk. This enables the crash and
 * I/O failure checks, but not the multithreaded ones.
 *
 * <pre>{@code
 * new OnSimulatedDisk(disk -> FileStorage.builder(disk).segmentBytes(8192).build())
 * }</pre>
 *
 * <p>Crash checks repeat for every file or directory {@link Operation}, so use small segments to keep them fast.
 * Instances are immutable.
 */
public final class OnSimulatedDisk implements StorageUnderTest {

    /** The crash modes, indexed by the seed modulo their number. */
    private static final List<Crash> CRASHES = List.of(
            Crash.LOSE_ALL,
            Crash.KEEP_ALL,
            Crash.KEEP_PREFIX,
            Crash.TEAR_SECTORS,
            Crash.TEAR_BYTES,
            Crash.KEEP_RANDOM,
            Crash.GARBAGE,
            Crash.STALE,
            Crash.PROCESS_ONLY);

    private final Function<Disk, Storage> storages;

    /** Takes a factory that creates an unopened storage on a disk. */
    public OnSimulatedDisk(Function<Disk, Storage> storages) {
        this.storages = Objects.requireNonNull(storages, "storages");
    }

    @Override
    public Store newStore() {
        return new SimulatedStore();
    }

    @Override
    public Set<Ability> abilities() {
        return Set.of(Ability.CRASH, Ability.CRASH_AT_OPERATION, Ability.FAIL_AT_OPERATION, Ability.FULL_DISK);
    }

    private final class SimulatedStore implements Store, SimulatedDisk.Faults {

        private final SimulatedDisk disk = new SimulatedDisk("disk", this);
        // As on Linux, retrying a failed sync reports success but makes nothing durable.
        private FalseSyncRetryDisk storageDisk = new FalseSyncRetryDisk(disk);
        private long armedAt;
        private long operationsLeft = Long.MAX_VALUE;
        private boolean isPowerCut; // whether the fault is a power cut rather than an I/O error
        private boolean isHit;

        @Override
        public Storage storage() {
            return storages.apply(storageDisk);
        }

        @Override
        public void crash(long seed) {
            arm(Long.MAX_VALUE, /* cut= */ false);
            Crash mode = CRASHES.get((int) Math.floorMod(seed, (long) CRASHES.size()));
            disk.crash(mode, new Draws(seed));
            storageDisk = new FalseSyncRetryDisk(disk);
        }

        @Override
        public void crashAt(long operation) {
            arm(operation, /* cut= */ true);
        }

        @Override
        public void failAt(long operation) {
            arm(operation, /* cut= */ false);
        }

        @Override
        public void leaveRoom(long bytes) {
            disk.capacity(bytes == Long.MAX_VALUE ? bytes : disk.usedBytes() + bytes);
        }

        private void arm(long operation, boolean cut) {
            armedAt = operation;
            operationsLeft = operation;
            isPowerCut = cut;
            isHit = false;
        }

        @Override
        public boolean isHit() {
            return isHit;
        }

        @Override
        public void before(Operation operation, String file) throws IOException {
            if (operationsLeft-- != 0) {
                return;
            }
            isHit = true;
            if (isPowerCut) {
                throw new PowerCut(new Draws(armedAt).nextDouble());
            }
            throw new IOException("Input/output error");
        }

        @Override
        public String toString() {
            return "a store on a simulated disk";
        }
    }
}
