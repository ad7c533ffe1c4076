package io.balsa.raft.storage.file;

import static io.balsa.raft.storage.file.fixture.Samples.IDENTITY;
import static io.balsa.raft.storage.file.fixture.Samples.INITIAL_MEMBERSHIP;
import static io.balsa.raft.storage.file.fixture.Samples.announced;
import static io.balsa.raft.storage.file.fixture.Samples.contents;
import static io.balsa.raft.storage.file.fixture.Samples.contentsOf;
import static io.balsa.raft.storage.file.fixture.Samples.open;
import static io.balsa.raft.storage.file.fixture.Samples.run;
import static io.balsa.raft.storage.file.fixture.Stores.closedStore;
import static io.balsa.raft.storage.file.fixture.Stores.crashedAfterLastSync;
import static io.balsa.raft.storage.file.fixture.Stores.crashedBeforeLastSync;
import static io.balsa.raft.storage.file.fixture.Stores.flip;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.fixture.FaultyDisk;
import io.balsa.raft.storage.file.fixture.Samples.Contents;
import io.balsa.raft.storage.file.log.RecordHeader;
import io.balsa.raft.storage.file.log.SegmentHeader;
import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("StoreInspectionTest: An inspection of a store")
class StoreInspectionTest {

    private static final String FIRST_SEGMENT = FileNames.segment(0);
    private static final LogPosition LAST = new LogPosition(70, 4);

    @TempDir
    Path directory;

    private static StoreReport verify(FaultyDisk disk) {
        FaultyDisk untouched = disk.copy();
        try (StoreInspection store = StoreInspection.on(disk)) {
            StoreReport report = store.verify(StoreInspection.Progress.NONE);
            assertThat(disk.contents()).as("nothing is changed").isEqualTo(untouched.contents());
            return report;
        }
    }

    private static List<LogEntry> entries(Disk disk, long from, long to) {
        List<LogEntry> entries = new ArrayList<>();
        try (StoreInspection store = StoreInspection.on(disk)) {
            store.overview(StoreInspection.Progress.NONE);
            store.entries(from, to, entries::add);
        }
        return entries;
    }

    @Test
    @DisplayName("reports the state and entries that startup would find")
    void intactStore() {
        FaultyDisk disk = closedStore();
        Contents expected = contentsOf(disk.copy());

        StoreReport report = verify(disk);

        assertThat(report.isSound()).isTrue();
        assertThat(report.identity()).isEqualTo(IDENTITY);
        assertThat(report.membership()).isEqualTo(INITIAL_MEMBERSHIP);
        assertThat(report.hardState()).hasValue(expected.state().hardState());
        assertThat(report.log().base()).isEqualTo(expected.state().base());
        assertThat(report.log().last()).isEqualTo(expected.state().last());
        assertThat(report.log().closed()).isTrue();
        assertThat(entries(disk, 1, Long.MAX_VALUE)).isEqualTo(expected.entries());
        assertThat(entries(disk, 2, 3)).isEqualTo(expected.entries().subList(1, 3));
        assertThat(entries(disk, 1000, 2000)).isEmpty();
        assertThatIllegalArgumentException().isThrownBy(() -> entries(disk, 3, 2));
    }

    @Test
    @DisplayName("reports a torn tail, but not as corruption")
    void tornTail() {
        FaultyDisk disk = crashedAfterLastSync();
        long thirdRecord = SegmentHeader.BYTES
                + RecordHeader.recordBytes(run(1, 1, "a", "b").sizeBytes())
                + RecordHeader.recordBytes(run(3, 1, "c", "d").sizeBytes());
        flip(disk, FIRST_SEGMENT, thirdRecord + RecordHeader.BYTES + 1); // the body of the last batch

        StoreReport report = verify(disk);

        assertThat(report.isSound()).isTrue();
        assertThat(report.log().last()).isEqualTo(new LogPosition(4, 1));
        assertThat(report.log().tornRuns()).isEqualTo(1);
        assertThat(report.log().closed()).isFalse();
        assertThat(verify(crashedBeforeLastSync()).log().last()).isEqualTo(new LogPosition(4, 1));
    }

    @Test
    @DisplayName("reports log corruption by file, offset and index, and reads the entries before it")
    void corruptLog() {
        FaultyDisk disk = crashedAfterLastSync();
        long secondRecord = SegmentHeader.BYTES
                + RecordHeader.recordBytes(run(1, 1, "a", "b").sizeBytes());
        flip(disk, FIRST_SEGMENT, secondRecord);

        StoreReport report = verify(disk);

        assertThat(report.isSound()).isFalse();
        CorruptionException corruption = report.refusals().get(0);
        assertThat(corruption.file()).isEqualTo(FIRST_SEGMENT);
        assertThat(corruption.offset()).isEqualTo(secondRecord);
        assertThat(corruption.index()).isEqualTo(3);
        assertThat(corruption).hasMessageContaining("add it again under a new id");
        assertThat(entries(disk, 1, 100)).extracting(LogEntry::index).containsExactly(1L, 2L);
    }

    @Tag("long")
    @Test
    @DisplayName("agrees with startup about flipped bytes and truncated files")
    void agreesWithStartup() {
        FaultyDisk intact = closedStore();
        int corrupt = 0;
        for (String file : intact.list()) {
            for (int position = 0; position < intact.bytes(file).length; position += 7) {
                FaultyDisk flipped = intact.copy();
                flip(flipped, file, position);
                corrupt += expectSameResultAsStartup(flipped, file + " byte " + position);
                FaultyDisk cut = intact.copy();
                cut.replace(file, Arrays.copyOf(cut.bytes(file), position));
                corrupt += expectSameResultAsStartup(cut, file + " cut to " + position);
            }
        }
        assertThat(corrupt).isGreaterThan(500);
    }

    /** Returns 1 if both refuse the store, and 0 if both accept it. */
    private static int expectSameResultAsStartup(FaultyDisk disk, String what) {
        String found = "";
        try {
            StoreReport report = verify(disk);
            found = report.refusals().stream()
                    .findFirst()
                    .map(StorageException::getMessage)
                    .map(String::valueOf)
                    .orElse("");
        } catch (StorageException e) {
            found = String.valueOf(e.getMessage());
        }
        String startupError = "";
        try {
            contentsOf(disk.copy());
        } catch (StorageException e) {
            startupError = String.valueOf(e.getMessage());
        }
        assertThat(found).as(what).isEqualTo(startupError);
        return found.isEmpty() ? 0 : 1;
    }

    private static FaultyDisk seededStore() {
        FaultyDisk disk = new FaultyDisk();
        OfflineStore.on(disk)
                .seed(
                        IDENTITY,
                        announced(LAST, 100_000),
                        new ByteArrayInputStream(contents(LAST, 100_000).array()));
        return disk;
    }

    @Test
    @DisplayName("opens snapshots, and verifies their whole contents")
    void snapshots() {
        FaultyDisk disk = seededStore();
        try (StoreInspection store = StoreInspection.on(disk)) {
            assertThat(store.snapshots()).containsExactly(LAST);
            try (SnapshotSource source = store.openSnapshot(LAST)) {
                ByteBuffer read = ByteBuffer.allocate(100_000);
                source.read(0, read);
                assertThat(read.flip()).isEqualTo(contents(LAST, 100_000));
            }
        }
        assertThat(verify(disk).isSound()).isTrue();
        flip(disk, FileNames.snapshot(LAST), 90_000);

        StoreReport report = verify(disk);

        assertThat(report.refusals())
                .singleElement()
                .satisfies(corruption ->
                        assertThat(corruption).hasMessageContaining("no intact snapshot covers that entry"));
        assertThat(report.damagedSnapshots()).hasSize(1);
        assertThat(report.snapshots())
                .singleElement()
                .satisfies(snapshot -> assertThat(snapshot.info()).isEmpty());
    }

    @Test
    @DisplayName("reads a store that is in use, but refuses to verify it")
    void storeInUse() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = FileStorage.on(disk);
        open(storage);
        storage.append(run(1, 1, "a"));
        storage.sync();

        try (StoreInspection store = StoreInspection.on(disk)) {
            assertThat(store.isInUse()).isTrue();
            assertThat(store.overview(StoreInspection.Progress.NONE).log().last())
                    .isEqualTo(new LogPosition(1, 1));
            assertThatThrownBy(() -> store.verify(StoreInspection.Progress.NONE))
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining("in use by a server");
        }
        storage.close();
        try (StoreInspection store = StoreInspection.on(disk)) {
            assertThat(store.isInUse()).isFalse();
            assertThatThrownBy(() -> open(FileStorage.on(disk))).hasMessageContaining("in use");
        }
    }

    @Test
    @DisplayName("reports a missing store, a newer format and another store's segment")
    void unusableStores() throws Exception {
        assertThatThrownBy(() -> StoreInspection.on(new FaultyDisk())).hasMessage("there is no store in memory");
        assertThatThrownBy(() -> StoreInspection.of(directory.resolve("none"))).hasMessageContaining("is missing");
        Path file = Files.createFile(directory.resolve("file"));
        assertThatThrownBy(() -> StoreInspection.of(file)).hasMessageContaining("is not a directory");
        FaultyDisk withoutIdentity = closedStore();
        withoutIdentity.remove(FileNames.IDENTITY);
        assertThatThrownBy(() -> StoreInspection.on(withoutIdentity)).isInstanceOf(CorruptionException.class);

        FaultyDisk newer = closedStore();
        ByteBuffer identity = ByteBuffer.wrap(newer.bytes(FileNames.IDENTITY)).putInt(8, 3);
        CRC32C crc = new CRC32C();
        crc.update(identity.duplicate().position(8));
        newer.replace(
                FileNames.IDENTITY, identity.putInt(4, (int) crc.getValue()).array());
        assertThatThrownBy(() -> StoreInspection.on(newer)).hasMessageContaining("has format 3");

        FaultyDisk foreign = closedStore();
        SegmentHeader other = new SegmentHeader(new NodeIdentity("orders", NodeId.of(2), 7), 0, LogPosition.ZERO, 0);
        byte[] segment = foreign.bytes(FIRST_SEGMENT);
        other.encode().get(segment, 0, SegmentHeader.BYTES);
        foreign.replace(FIRST_SEGMENT, segment);
        assertThat(verify(foreign).refusals().get(0)).hasMessageContaining("belongs to another store");
    }

    @Test
    void returnsTheInitialMembership() {
        try (StoreInspection store = StoreInspection.on(closedStore())) {
            StoreReport report = store.overview(StoreInspection.Progress.NONE);

            assertThat(List.of(store.initialMembership(), report.initialMembership()))
                    .containsOnly(INITIAL_MEMBERSHIP);
        }
    }

    @Test
    @DisplayName("writes nothing to the directory, and reports its progress")
    void writesNothingAndReportsProgress() throws Exception {
        FileStorage storage = FileStorage.on(new NioDisk(directory));
        open(storage);
        storage.append(run(1, 1, "a", "b"));
        storage.close();
        Files.delete(directory.resolve(FileNames.LOCK));
        List<Long> read = new ArrayList<>();

        try (StoreInspection store = StoreInspection.of(directory)) {
            assertThat(store.verify((bytes, total) -> read.add(bytes)).isSound())
                    .isTrue();
        }

        assertThat(read).isNotEmpty().isSorted();
        assertThat(directory.resolve(FileNames.LOCK)).doesNotExist();
    }
}
