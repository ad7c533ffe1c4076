package io.balsa.raft.storage.file.snapshot;

import static io.balsa.raft.storage.file.fixture.Samples.announced;
import static io.balsa.raft.storage.file.fixture.Samples.contents;
import static io.balsa.raft.storage.file.fixture.Samples.open;
import static io.balsa.raft.storage.file.fixture.Samples.run;
import static io.balsa.raft.storage.file.fixture.Stores.takeSnapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.fixture.FaultyDisk;
import io.balsa.raft.storage.file.fixture.FaultyDisk.Crash;
import io.balsa.raft.storage.file.fixture.Samples;
import io.balsa.raft.storage.file.fixture.Workload;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("SnapshotFilesTest: Snapshot files")
class SnapshotFilesTest {

    private static FileStorage opened(FaultyDisk disk) {
        FileStorage storage = FileStorage.on(disk);
        open(storage);
        storage.append(run(1, 1, "a", "b", "c", "d", "e", "f", "g", "h"));
        storage.sync();
        return storage;
    }

    private static LogPosition at(long index) {
        return new LogPosition(index, 1);
    }

    private static List<String> snapshotsOn(FaultyDisk disk) {
        return disk.list().stream()
                .filter(name -> name.startsWith("snapshot"))
                .sorted()
                .toList();
    }

    @Test
    @DisplayName("are written under a temporary name, synced and durably renamed")
    void publish() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = opened(disk);
        int before = disk.trace().size();

        takeSnapshot(storage, at(3), 10);

        assertThat(disk.trace().subList(before, disk.trace().size()))
                .containsExactly(
                        "create snapshot.new",
                        "write 512 to snapshot.new",
                        "write 14 to snapshot.new",
                        "write 512 to snapshot.new",
                        "force snapshot.new",
                        "rename snapshot.new",
                        "sync directory");
    }

    @Test
    @DisplayName("are synced periodically, so that the final sync is short")
    @Tag("long")
    void syncPeriodically() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = opened(disk);
        ByteBuffer chunk = ByteBuffer.allocate(1024 * 1024);
        try (SnapshotSink sink = storage.beginSnapshot(at(3), 0, Samples.INITIAL_MEMBERSHIP)) {
            for (int i = 0; i < 20; i++) {
                sink.write(chunk.clear());
            }
            sink.commit();
        }

        assertThat(disk.trace().stream().filter("force snapshot.new"::equals)).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5, 16})
    @DisplayName("are retained up to the configured count, which may change at a restart")
    void keepTheConfiguredNumber(int count) {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = FileStorage.builder(disk).snapshotsToKeep(count).build();
        open(storage);
        storage.append(run(1, 1, "entry ".repeat(20).split(" ", 20)));
        for (int i = 1; i <= 20; i++) {
            takeSnapshot(storage, at(i), i);
        }
        assertThat(snapshotsOn(disk)).hasSize(count).last().isEqualTo(FileNames.snapshot(at(20)));
        storage.close();

        FileStorage.builder(disk).snapshotsToKeep(1).build().open(Samples.IDENTITY, Samples.INITIAL_MEMBERSHIP);

        assertThat(snapshotsOn(disk)).containsExactly(FileNames.snapshot(at(20)));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 17})
    @DisplayName("have a retention count of 1 to 16")
    void refuseAnInvalidNumber(int count) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> FileStorage.builder(new FaultyDisk()).snapshotsToKeep(count))
                .withMessage("snapshotsToKeep is " + count + ", but must be 1 to 16");
    }

    @Test
    @DisplayName("are deleted after a failed write, which leaves the storage usable")
    void failedWrite() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = opened(disk);
        int operationsBefore = disk.trace().size();
        for (int operation = 0; operation < 6; operation++) {
            disk.failAt(disk.trace().size() + operation);
            assertThatThrownBy(() -> takeSnapshot(storage, at(3), 10))
                    .as("operation %d", operation)
                    .isInstanceOf(StorageException.class);
            assertThat(snapshotsOn(disk)).isEmpty();
        }
        assertThat(disk.trace()).hasSizeGreaterThan(operationsBefore);

        storage.append(run(9, 1, "i"));
        storage.sync();
        takeSnapshot(storage, at(3), 10);

        assertThat(snapshotsOn(disk)).containsExactly(FileNames.snapshot(at(3)));
    }

    @Test
    @DisplayName("stop the storage if their directory sync fails, because no later sync can be trusted")
    void failedDirectorySync() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = opened(disk);
        disk.failAt(disk.trace().size() + 6);
        assertThatThrownBy(() -> takeSnapshot(storage, at(3), 10)).isInstanceOf(StorageException.class);

        assertThatThrownBy(() -> storage.append(run(9, 1, "i")))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("directory sync failed for a new snapshot");
    }

    @Test
    @DisplayName("are deleted at the next startup if they are surplus and their deletion failed")
    void failedDelete() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = opened(disk);
        takeSnapshot(storage, at(1), 10);
        takeSnapshot(storage, at(2), 10);
        disk.failAt(disk.trace().size() + 7);

        takeSnapshot(storage, at(3), 10);

        assertThat(snapshotsOn(disk)).hasSize(3);
        assertThat(storage.openSnapshot(at(1))).isEmpty();
        storage.close();
        FileStorage next = FileStorage.on(disk);
        open(next);
        assertThat(snapshotsOn(disk)).hasSize(2);
        assertThat(next.recovery().orElseThrow().snapshots().deleted()).isEqualTo(1);
    }

    @Test
    @DisplayName("are rewritten when a transfer resumes after a failed sync")
    void failedSyncOfAPartialSnapshot() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = opened(disk);
        LogPosition last = at(20);
        SnapshotInfo announced = announced(last, Workload.LARGE_SNAPSHOT_BYTES);
        try (SnapshotSink sink = storage.receiveSnapshot(announced)) {
            sink.write(contents(last, Workload.LARGE_SNAPSHOT_BYTES));
            int operationsBefore = disk.trace().size();
            disk.failAt(operationsBefore + 1)
                    .failAt(operationsBefore + 2); // the sync, and the deletion of the unsynced file
            assertThatThrownBy(sink::commit).isInstanceOf(StorageException.class);
            assertThat(disk.trace().subList(operationsBefore + 1, operationsBefore + 3))
                    .containsExactly(
                            "force " + FileNames.snapshot(last) + ".part",
                            "delete " + FileNames.snapshot(last) + ".part");
        }

        try (SnapshotSink sink = storage.receiveSnapshot(announced)) {
            assertThat(sink.position()).isEqualTo(SnapshotBlock.PAYLOAD_BYTES);
            sink.write(contents(last, Workload.LARGE_SNAPSHOT_BYTES).position(SnapshotBlock.PAYLOAD_BYTES));
            sink.commit();
        }

        assertThat(Samples.contentsOf(disk.crash(Crash.LOSE_ALL, Samples.seededRandom(0)))
                        .state()
                        .snapshot())
                .hasValue(announced);
    }

    @Test
    @DisplayName("are deleted if they are partial and another transfer begins")
    void onePartialSnapshot() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = opened(disk);
        storage.receiveSnapshot(announced(at(20), 100)).close();
        assertThat(snapshotsOn(disk)).containsExactly(FileNames.snapshot(at(20)) + ".part");

        storage.receiveSnapshot(announced(at(30), 100)).close();

        assertThat(snapshotsOn(disk)).containsExactly(FileNames.snapshot(at(30)) + ".part");
    }

    @Test
    @DisplayName("stay readable after their deletion and after the storage closes, until the reader closes them")
    void stayReadable() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = opened(disk);
        takeSnapshot(storage, at(1), 1000);
        SnapshotSource source = storage.openSnapshot(at(1)).orElseThrow();
        takeSnapshot(storage, at(2), 10);
        takeSnapshot(storage, at(3), 10);
        storage.close();

        ByteBuffer into = ByteBuffer.allocate(1000);
        assertThat(source.read(0, into)).isEqualTo(1000);
        assertThat(into.flip()).isEqualTo(contents(at(1), 1000));
        source.close();
        assertThat(disk.openFiles()).isZero();
    }

    @Test
    @DisplayName("are not published if the storage closes during the write")
    void closedMeanwhile() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = opened(disk);
        SnapshotSink sink = storage.beginSnapshot(at(3), 0, Samples.INITIAL_MEMBERSHIP);
        storage.close();
        int operations = disk.trace().size();

        assertThatThrownBy(sink::commit).isInstanceOf(RuntimeException.class);
        sink.close();

        assertThat(disk.trace()).as("another node may own the store by now").hasSize(operations);
        assertThat(disk.openFiles()).isZero();
        open(FileStorage.on(disk));
        assertThat(snapshotsOn(disk)).isEmpty();
    }

    @Test
    @DisplayName("of a large membership have a longer header")
    void largeMembership() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = opened(disk);
        SnapshotInfo taken;
        try (SnapshotSink sink = storage.beginSnapshot(at(3), 2, Samples.largeMembership())) {
            sink.write(contents(at(3), 100_000));
            taken = sink.commit();
        }
        storage.close();

        assertThat(Samples.contentsOf(disk).state().snapshot()).hasValue(taken);
    }
}
