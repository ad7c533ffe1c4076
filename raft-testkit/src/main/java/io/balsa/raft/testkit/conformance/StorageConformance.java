package io.balsa.raft.testkit.conformance;

import java.util.List;
import java.util.stream.Stream;

/**
 * Checks a {@link io.balsa.raft.storage.Storage} against its contract. With JUnit:
 *
 * <pre>{@code
 * @TestFactory
 * Stream<DynamicTest> keepsItsPromises() {
 *     return StorageConformance.promises(MINE).stream()
 *             .map(promise -> DynamicTest.dynamicTest(promise.toString(), () -> promise.check(MINE)));
 * }
 * }</pre>
 *
 * <p>{@code MINE} is a {@link StorageUnderTest}. With other frameworks, call {@link #assertKept}. Thread-safe.
 *
 * <p>The suite does not require the optional methods. It never corrupts a store, so test your checksums, {@code scrub} and
 * {@code StoredState.promised} yourself. Nor does it check speed, several concurrent readers, concurrent snapshot I/O, or faults that your
 * {@code crash} and {@code failAt} do not produce. For a storage in a database, let {@code crash} kill the database's process, or drop
 * unsynced writes with dm-flakey or LazyFS.
 */
public final class StorageConformance {

    private static final List<StoragePromise> PROMISES = Stream.of(
                    OpenChecks.ALL,
                    HardStateChecks.ALL,
                    LogChecks.ALL,
                    TruncationChecks.ALL,
                    ReadChecks.ALL,
                    SnapshotChecks.ALL,
                    TransferChecks.ALL,
                    InstallChecks.ALL,
                    CompactionChecks.ALL,
                    CrashChecks.ALL,
                    SnapshotCrashChecks.ALL,
                    InitialMembershipChecks.ALL,
                    RollbackChecks.ALL,
                    FailureChecks.ALL,
                    DiskSpaceChecks.ALL)
            .flatMap(List::stream)
            .toList();

    private StorageConformance() {}

    /** All promises. */
    public static List<StoragePromise> promises() {
        return PROMISES;
    }

    /**
     * The promises for which this storage has the required {@linkplain StoragePromise#needs abilities}. Names the others
     * in a warning of the JDK's logger.
     */
    public static List<StoragePromise> promises(StorageUnderTest storage) {
        for (StorageUnderTest.Ability ability : StorageUnderTest.Ability.values()) {
            if (!storage.abilities().contains(ability)) {
                List<String> names = PROMISES.stream()
                        .filter(promise -> promise.needs().contains(ability))
                        .map(StoragePromise::name)
                        .toList();
                Expect.skipped(
                        names.isEmpty() ? "parts of some checks" : String.join(", ", names),
                        "abilities() lacks " + ability);
            }
        }
        return PROMISES.stream()
                .filter(promise -> promise.canBeCheckedOn(storage))
                .toList();
    }

    /**
     * Checks all applicable promises in order, on the calling thread.
     *
     * @throws BrokenPromiseError for the first violation; later violations are attached as suppressed exceptions
     */
    public static void assertKept(StorageUnderTest storage) {
        List<BrokenPromiseError> broken = promises(storage).stream()
                .flatMap(promise -> broken(promise, storage))
                .toList();
        if (!broken.isEmpty()) {
            BrokenPromiseError first = broken.getFirst();
            broken.stream().skip(1).forEach(first::addSuppressed);
            throw first;
        }
    }

    private static Stream<BrokenPromiseError> broken(StoragePromise promise, StorageUnderTest storage) {
        try {
            promise.check(storage);
            return Stream.empty();
        } catch (BrokenPromiseError e) {
            return Stream.of(e);
        }
    }
}
