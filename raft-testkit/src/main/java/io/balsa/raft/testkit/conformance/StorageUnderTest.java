package io.balsa.raft.testkit.conformance;

import io.balsa.raft.storage.Storage;
import java.io.IOException;
import java.util.Set;

/**
 * Connects {@link StorageConformance} to an implementation by creating empty stores. For a directory-based storage:
 *
 * <pre>{@code
 * StorageUnderTest mine = () -> {
 *     Path directory = Files.createTempDirectory(parent, "store");
 *     return () -> new MyStorage(directory);
 * };
 * }</pre>
 *
 * <p>Crash and failure checks run only if declared in {@link #abilities} and implemented in {@link Store}.
 * {@link OnSimulatedDisk} does both for a storage built on {@link io.balsa.raft.storage.file.Disk}.
 *
 * <p>Called on the thread that runs the check.
 */
@FunctionalInterface
public interface StorageUnderTest {

    /**
     * Creates an empty, independent store location.
     *
     * @throws Exception on failure, which fails the check
     */
    Store newStore() throws Exception;

    /** The supported abilities; by default only {@link Ability#THREADS}. */
    default Set<Ability> abilities() {
        return Set.of(Ability.THREADS);
    }

    /** Optional capabilities that some checks need. */
    enum Ability {
        /** The storage supports the concurrent calls that {@link Storage} allows. Only a simulated storage may lack this. */
        THREADS,
        /** {@link Store#crash} works. */
        CRASH,
        /** {@link Store#crashAt} works. */
        CRASH_AT_OPERATION,
        /** {@link Store#failAt} works. */
        FAIL_AT_OPERATION,
        /** {@link Store#leaveRoom} works. */
        FULL_DISK
    }

    /** A store's location, such as a directory, table or device. Used by one thread. */
    @FunctionalInterface
    interface Store extends AutoCloseable {

        /**
         * Creates an unopened storage at this location, which holds whatever earlier instances left. May be called
         * while another instance is open, to test locking.
         */
        Storage storage();

        /**
         * Simulates a machine crash and reboot. Earlier instances are abandoned without being closed and must not
         * interfere.
         *
         * @param seed selects the unsynced writes that survive: none for 0, otherwise some or all
         */
        default void crash(long seed) {
            throw new UnsupportedOperationException("crash");
        }

        /**
         * Schedules a power loss: the given operation and all later ones throw and have no effect until {@link #crash}.
         * The store defines what an operation is, such as a write, sync or rename.
         *
         * @param operation how many operations succeed first, 0 or more
         */
        default void crashAt(long operation) {
            throw new UnsupportedOperationException("crashAt");
        }

        /**
         * Schedules one operation to fail without effect; later ones succeed. As on Linux, the data of a failed sync
         * never becomes durable, even if later syncs succeed.
         *
         * @param operation how many operations succeed first, 0 or more
         */
        default void failAt(long operation) {
            throw new UnsupportedOperationException("failAt");
        }

        /**
         * Limits the free disk space. Existing data stays.
         *
         * @param bytes the free bytes, 0 or more; {@link Long#MAX_VALUE} for no limit
         */
        default void leaveRoom(long bytes) {
            throw new UnsupportedOperationException("leaveRoom");
        }

        /** Whether the fault last scheduled by {@link #crashAt} or {@link #failAt} has occurred. */
        default boolean isHit() {
            return false;
        }

        /** Releases the location. Called last, when all its storages have been closed or have crashed. */
        @Override
        default void close() throws IOException {}
    }
}
