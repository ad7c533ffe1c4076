package io.balsa.raft.testkit.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.testkit.conformance.StorageBug.MemoryUnderTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@DisplayName("StorageConformanceTest: The conformance suite")
@Tag("long")
class StorageConformanceTest {

    private static final StorageUnderTest SIMULATED = new OnSimulatedDisk(StorageBug::fileStorage);

    @TempDir
    Path parent;

    private static Stream<DynamicTest> promisesOf(StorageUnderTest storage) {
        return StorageConformance.promises(storage).stream()
                .map(promise -> DynamicTest.dynamicTest(promise.toString(), () -> promise.check(storage)));
    }

    @TestFactory
    @DisplayName("passes on MemoryStorage")
    Stream<DynamicTest> inMemory() {
        return promisesOf(MemoryUnderTest.CORRECT);
    }

    @TestFactory
    @DisplayName("passes on FileStorage in a directory")
    Stream<DynamicTest> inFiles() {
        return promisesOf(() -> {
            Path directory = Files.createTempDirectory(parent, "store");
            return () -> FileStorage.open(directory);
        });
    }

    @TestFactory
    @DisplayName("passes on FileStorage on a simulated disk")
    Stream<DynamicTest> onASimulatedDisk() {
        return promisesOf(SIMULATED);
    }

    @Test
    @DisplayName("passes on a storage that keeps no commit record and ignores the start of a repair")
    void withTheDefaults() {
        StorageUnderTest storage = new MemoryUnderTest((correct, bugState) -> new Wrapped(correct) {
            @Override
            public void beginRepair(LogPosition promised) {}

            @Override
            public void writeCommitRecord(CommitRecord record) {}
        });

        RollbackChecks.ALL.forEach(promise -> promise.check(storage));
    }

    static Stream<StorageBug> bugs() {
        return Stream.of(
                        StoreOpeningBugs.ALL,
                        LogBugs.ALL,
                        ReadBugs.ALL,
                        SnapshotBugs.ALL,
                        InstallBugs.ALL,
                        CrashBugs.ALL,
                        DiskSpaceBugs.ALL)
                .flatMap(List::stream);
    }

    @ParameterizedTest
    @MethodSource("bugs")
    @DisplayName("detects each deliberate bug, and names the promise (storage rule) that it breaks")
    void findsTheBug(StorageBug bug) {
        StoragePromise promise = promise(bug.promise());

        assertThatExceptionOfType(BrokenPromiseError.class)
                .isThrownBy(() -> promise.check(bug.storage()))
                .withMessageStartingWith(promise.name() + " is broken: " + promise.sentence())
                .satisfies(e -> assertThat(e.promise()).isEqualTo(promise.name()));
    }

    private static StoragePromise promise(String name) {
        return StorageConformance.promises().stream()
                .filter(promise -> promise.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @Test
    @DisplayName("has a deliberate bug for every promise")
    void everyPromiseHasABug() {
        List<String> promises =
                StorageConformance.promises().stream().map(StoragePromise::name).toList();

        assertThat(promises).doesNotHaveDuplicates();
        assertThat(bugs().map(StorageBug::promise)).containsExactlyInAnyOrderElementsOf(promises);
    }

    @Test
    @DisplayName("checks each promise on FileStorage, either in a directory or on a simulated disk")
    void nothingIsLeftUnchecked() {
        List<StoragePromise> checked = new ArrayList<>(StorageConformance.promises(SIMULATED));
        checked.addAll(StorageConformance.promises(() -> () -> FileStorage.open(parent)));

        assertThat(checked).containsAll(StorageConformance.promises());
    }

    @Test
    @DisplayName("refuses a check that needs an ability which the storage under test lacks")
    void refusesUnsupportedChecks() {
        StoragePromise promise = promise("synced-entries-survive");
        StorageUnderTest storage = () -> () -> FileStorage.open(parent);

        assertThat(promise.canBeCheckedOn(storage)).isFalse();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> promise.check(storage))
                .withMessageContaining("CRASH");
    }

    @Test
    @DisplayName("runs all promises in one call, and reports the first broken promise with the others suppressed")
    void runsAllPromises() {
        StorageConformance.assertKept(MemoryUnderTest.CORRECT);

        StorageBug bug = bugs().filter(m -> m.promise().equals("term-and-vote-are-kept"))
                .findFirst()
                .orElseThrow();
        assertThatThrownBy(() -> StorageConformance.assertKept(bug.storage()))
                .isInstanceOf(BrokenPromiseError.class)
                .hasMessageStartingWith("term-and-vote-are-kept is broken")
                .satisfies(e -> assertThat(e.getSuppressed()).isNotEmpty());
    }
}
