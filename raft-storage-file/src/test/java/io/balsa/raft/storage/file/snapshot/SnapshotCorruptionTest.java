package io.balsa.raft.storage.file.snapshot;

import static io.balsa.raft.storage.file.fixture.Samples.announced;
import static io.balsa.raft.storage.file.fixture.Samples.contents;
import static io.balsa.raft.storage.file.fixture.Samples.contentsOf;
import static io.balsa.raft.storage.file.fixture.Samples.open;
import static io.balsa.raft.storage.file.fixture.Samples.run;
import static io.balsa.raft.storage.file.fixture.Samples.runOfSize;
import static io.balsa.raft.storage.file.fixture.Stores.corruptionOf;
import static io.balsa.raft.storage.file.fixture.Stores.flip;
import static io.balsa.raft.storage.file.fixture.Stores.storageWithoutRepair;
import static io.balsa.raft.storage.file.fixture.Stores.takeSnapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.Recovery;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.fixture.FaultyDisk;
import io.balsa.raft.storage.file.fixture.Samples;
import io.balsa.raft.storage.file.fixture.Samples.Contents;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@DisplayName("SnapshotCorruptionTest: A store with corrupt snapshots")
class SnapshotCorruptionTest {

    private static final LogPosition OLDER = new LogPosition(2, 1);
    private static final LogPosition NEWER = new LogPosition(4, 1);
    private static final String OLDER_FILE = FileNames.snapshot(OLDER);
    private static final String NEWER_FILE = FileNames.snapshot(NEWER);
    private static final int SMALL = 100;
    private static final int LARGE = 2 * SnapshotBlock.PAYLOAD_BYTES + 777;
    private static final int HEADER_BYTES = 512;

    /** Six entries in six segments, with snapshots at entries 2 and 4, compacted up to the given index. */
    private static FaultyDisk store(int compactedIndex, int bytes) {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = storageWithoutRepair(disk);
        open(storage);
        for (int index = 1; index <= 6; index++) {
            storage.append(runOfSize(index, 1, 3500));
        }
        storage.sync();
        takeSnapshot(storage, OLDER, bytes);
        takeSnapshot(storage, NEWER, bytes);
        storage.compact(compactedIndex);
        storage.close();
        return disk;
    }

    @Test
    @DisplayName("is refused if any byte of the snapshot that its log needs is flipped")
    @Tag("long")
    void everyByteFlipped() {
        FaultyDisk intact = store(4, SMALL);
        assertThat(contentsOf(intact.copy()).state().base()).isEqualTo(NEWER);
        for (int position = 0; position < intact.bytes(NEWER_FILE).length; position++) {
            FaultyDisk disk = intact.copy();
            flip(disk, NEWER_FILE, position);

            CorruptionException e = corruptionOf(disk);

            assertThat(e.file()).isEqualTo(NEWER_FILE);
            assertThat(e.offset()).isEqualTo(position < HEADER_BYTES ? 0 : HEADER_BYTES);
            assertThat(e).hasMessageContaining("the log begins after entry 4").hasMessageContaining("add it again");
        }
    }

    @Test
    @DisplayName("is refused if the snapshot that its log needs is truncated at any length")
    @Tag("long")
    void truncated() {
        FaultyDisk intact = store(4, SMALL);
        for (int size = 0; size < intact.bytes(NEWER_FILE).length; size++) {
            FaultyDisk disk = intact.copy();
            disk.replace(NEWER_FILE, Arrays.copyOf(disk.bytes(NEWER_FILE), size));

            assertThat(corruptionOf(disk).file()).isEqualTo(NEWER_FILE);
        }
    }

    @Test
    @DisplayName("is refused if the snapshot that its log needs is missing, and reports where the log begins")
    void missing() {
        FaultyDisk disk = store(4, SMALL);
        disk.remove(NEWER_FILE);

        assertThat(corruptionOf(disk))
                .hasMessageContaining("log-")
                .hasMessageContaining(
                        "the log begins after entry 4, and no intact snapshot covers that entry: a file is missing");
    }

    @Test
    @DisplayName("is refused if the snapshot that its log needs belongs to another store")
    void foreign() {
        FaultyDisk disk = store(4, SMALL);
        FaultyDisk other = new FaultyDisk();
        FileStorage storage = FileStorage.on(other);
        storage.open(new NodeIdentity("orders", Samples.IDENTITY.node(), 7), Samples.INITIAL_MEMBERSHIP);
        storage.append(run(1, 1, "a", "b", "c", "d"));
        takeSnapshot(storage, NEWER, SMALL);
        disk.replace(NEWER_FILE, other.bytes(NEWER_FILE));

        assertThat(corruptionOf(disk)).hasMessageContaining("belongs to another store, orders/n1/7");
    }

    @Test
    @DisplayName("is refused if an older snapshot has the newest one's name")
    void misnamed() {
        FaultyDisk disk = store(4, SMALL);
        disk.replace(NEWER_FILE, disk.bytes(OLDER_FILE));

        assertThat(corruptionOf(disk)).hasMessageContaining("does not match the file name");
    }

    /** Positions in the header, in each block's checksum and payload, and at the end of the file. */
    static IntStream positions() {
        return IntStream.of(
                3, 100, 130, 140, 511, 512, 515, 516, 40_000, 66_051, 66_052, 66_060, 131_591, 131_592, 131_600,
                132_372);
    }

    @ParameterizedTest(name = "byte {0}")
    @MethodSource("positions")
    @DisplayName("falls back to the older snapshot if the log has all later entries, and reports that")
    void fallsBack(int position) {
        FaultyDisk disk = store(2, LARGE);
        flip(disk, NEWER_FILE, position);
        FileStorage storage = storageWithoutRepair(disk);

        StoredState state = open(storage);

        int block = (position - HEADER_BYTES) / SnapshotBlock.BYTES;
        int offset = position < HEADER_BYTES ? 0 : HEADER_BYTES + block * SnapshotBlock.BYTES;
        assertThat(state.snapshot()).hasValue(announced(OLDER, LARGE));
        assertThat(state.base()).isEqualTo(OLDER);
        assertThat(state.last()).isEqualTo(new LogPosition(6, 1));
        Recovery.Snapshots report = storage.recovery().orElseThrow().snapshots();
        assertThat(report.newest()).hasValue(OLDER);
        assertThat(report.damaged()).singleElement().asString().contains(NEWER_FILE + ", byte " + offset + ":");
        assertThat(report.deleted()).isEqualTo(1);
        assertThat(storage.openSnapshot(NEWER)).isEmpty();
        takeSnapshot(storage, NEWER, LARGE);
        storage.close();
        assertThat(contentsOf(disk).state().snapshot()).hasValue(announced(NEWER, LARGE));
    }

    @Test
    @DisplayName("opens without a snapshot if the log is complete")
    void opensWithoutASnapshot() {
        FaultyDisk disk = store(0, SMALL);
        flip(disk, NEWER_FILE, 600);
        flip(disk, OLDER_FILE, 600);
        FileStorage storage = storageWithoutRepair(disk);

        StoredState state = open(storage);

        assertThat(state.snapshot()).isEmpty();
        assertThat(state.base()).isEqualTo(LogPosition.ZERO);
        assertThat(storage.recovery().orElseThrow().snapshots().damaged()).hasSize(2);
        assertThat(disk.list()).doesNotContain(NEWER_FILE, OLDER_FILE);
    }

    private static void swapBlocks(FaultyDisk disk, String file) {
        byte[] bytes = disk.bytes(file);
        byte[] first = Arrays.copyOfRange(bytes, HEADER_BYTES, HEADER_BYTES + SnapshotBlock.BYTES);
        System.arraycopy(bytes, HEADER_BYTES + SnapshotBlock.BYTES, bytes, HEADER_BYTES, SnapshotBlock.BYTES);
        System.arraycopy(first, 0, bytes, HEADER_BYTES + SnapshotBlock.BYTES, SnapshotBlock.BYTES);
        disk.replace(file, bytes);
    }

    @Test
    @DisplayName("detects swapped blocks, both at startup and in a read")
    void swappedBlocks() {
        FaultyDisk disk = store(2, LARGE);
        swapBlocks(disk, NEWER_FILE);
        swapBlocks(disk, OLDER_FILE);
        assertThat(corruptionOf(disk.copy())).hasMessageContaining(NEWER_FILE).hasMessageContaining("block 0");

        disk.replace(NEWER_FILE, store(2, LARGE).bytes(NEWER_FILE));
        FileStorage storage = storageWithoutRepair(disk);
        open(storage);
        try (SnapshotSource source = storage.openSnapshot(OLDER).orElseThrow()) {
            assertThatThrownBy(() -> source.read(0, ByteBuffer.allocate(1000)))
                    .isInstanceOf(CorruptionException.class)
                    .hasMessageContaining("block 0");
        }
    }

    @Test
    @DisplayName("detects a corrupt older snapshot only in a read, which returns no bytes")
    void corruptOlderSnapshot() {
        FaultyDisk disk = store(4, LARGE);
        Contents expected = contentsOf(disk.copy());
        flip(disk, OLDER_FILE, HEADER_BYTES + SnapshotBlock.BYTES + 10);
        FileStorage storage = storageWithoutRepair(disk);

        assertThat(open(storage)).isEqualTo(expected.state());
        try (SnapshotSource source = storage.openSnapshot(OLDER).orElseThrow()) {
            ByteBuffer into = ByteBuffer.allocate(LARGE).position(5);
            CorruptionException e = catchThrowableOfType(CorruptionException.class, () -> source.read(0, into));
            assertThat(e.file()).isEqualTo(OLDER_FILE);
            assertThat(e.offset()).isEqualTo(HEADER_BYTES + SnapshotBlock.BYTES);
            assertThat(e).hasMessageContaining("block 1").hasMessageContaining("the next snapshot");
            assertThat(into.position()).isEqualTo(5);
            assertThat(source.read(0, ByteBuffer.allocate(1000)))
                    .as("an intact block")
                    .isEqualTo(1000);
        }
    }

    @ParameterizedTest(name = "byte {0}")
    @MethodSource("positions")
    @DisplayName("resumes a transfer before the first corrupt block")
    void corruptPartialSnapshot(int position) {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = storageWithoutRepair(disk);
        open(storage);
        SnapshotInfo announced = announced(NEWER, LARGE);
        try (SnapshotSink sink = storage.receiveSnapshot(announced)) {
            sink.write(contents(NEWER, LARGE).limit(LARGE - 1));
        }
        storage.close();
        if (position < disk.bytes(NEWER_FILE + FileNames.PART).length) {
            flip(disk, NEWER_FILE + FileNames.PART, position);
        }
        storage = storageWithoutRepair(disk);
        open(storage);

        try (SnapshotSink sink = storage.receiveSnapshot(announced)) {
            int intactBlocks =
                    position < HEADER_BYTES ? 0 : Math.min(2, (position - HEADER_BYTES) / SnapshotBlock.BYTES);
            assertThat(sink.position()).isEqualTo((long) intactBlocks * SnapshotBlock.PAYLOAD_BYTES);
            sink.write(contents(NEWER, LARGE).position((int) sink.position()));
            assertThat(sink.commit()).isEqualTo(announced);
        }
        storage.close();
        assertThat(contentsOf(disk).state().snapshot()).hasValue(announced);
    }
}
