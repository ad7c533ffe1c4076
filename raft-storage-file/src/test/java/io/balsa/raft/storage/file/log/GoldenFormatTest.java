package io.balsa.raft.storage.file.log;

import static io.balsa.raft.storage.file.fixture.GoldenFiles.assertGolden;
import static io.balsa.raft.storage.file.fixture.GoldenFiles.bytesOf;
import static io.balsa.raft.storage.file.fixture.GoldenFiles.golden;
import static io.balsa.raft.storage.file.fixture.Samples.IDENTITY;
import static io.balsa.raft.storage.file.fixture.Samples.INITIAL_MEMBERSHIP;
import static io.balsa.raft.storage.file.fixture.Samples.entries;
import static io.balsa.raft.storage.file.fixture.Samples.open;
import static io.balsa.raft.storage.file.fixture.Samples.run;
import static io.balsa.raft.storage.file.fixture.Samples.voted;
import static io.balsa.raft.storage.file.fixture.Stores.storageWithRepair;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.fixture.FaultyDisk;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares a small store with golden files. A failure means that existing stores may be unreadable: add a format
 * version instead of changing the files. {@code -Dgolden.rewrite=true} writes them.
 */
@DisplayName("GoldenFormatTest: The storage format")
class GoldenFormatTest {

    private static final int CHECKSUM = 0xabb4b0c4;
    private static final String SNAPSHOT = "snapshot-0000000000000003-0000000000000002.snap";

    private static FaultyDisk sampleStore() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = storageWithRepair(disk);
        open(storage);
        storage.writeHardState(voted(1, 1));
        storage.append(run(1, 1, "a", "bc", ""));
        storage.sync();
        storage.writeHardState(voted(2, 3));
        storage.append(run(3, 2, "replaced"));
        storage.append(EntryRun.of(4, 2, EntryKind.NO_OP, List.of(new byte[3400])));
        storage.sync();
        try (SnapshotSink sink = storage.beginSnapshot(new LogPosition(3, 2), 0, INITIAL_MEMBERSHIP)) {
            sink.write(ByteBuffer.wrap("the state as of then".getBytes(StandardCharsets.UTF_8)));
            sink.commit();
        }
        storage.close();
        return disk;
    }

    static Stream<String> files() {
        return Stream.of("identity", "hard-state", "log-0000000000000000.seg", "log-00000000000002e8.seg", SNAPSHOT);
    }

    @Test
    @DisplayName("consists of these files")
    void consistsOfTheseFiles() {
        assertThat(sampleStore().list().stream().filter(FileNames::isStored))
                .containsExactlyInAnyOrderElementsOf(files().toList());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("files")
    @DisplayName("is written byte for byte as in the golden files")
    void isWrittenByteForByte(String file) throws IOException {
        assertGolden(file, sampleStore().bytes(file));
    }

    @Test
    @DisplayName("is read from the golden files")
    void canBeRead() {
        FaultyDisk disk = new FaultyDisk();
        files().forEach(file -> disk.replace(file, bytesOf(golden(file))));
        FileStorage storage = FileStorage.on(disk);

        StoredState state = storage.open(IDENTITY, INITIAL_MEMBERSHIP);

        assertThat(state.hardState()).isEqualTo(voted(2, 3));
        assertThat(state.last()).isEqualTo(new LogPosition(4, 2));
        assertThat(state.snapshot())
                .hasValue(new SnapshotInfo(new LogPosition(3, 2), 0, INITIAL_MEMBERSHIP, 20, CHECKSUM));
        try (SnapshotSource source = storage.openSnapshot(new LogPosition(3, 2)).orElseThrow()) {
            ByteBuffer read = ByteBuffer.allocate(20);
            source.read(0, read);
            assertThat(read.array()).asString().isEqualTo("the state as of then");
        }
        assertThat(entries(storage, 4).get(1).data()).asString().isEqualTo("bc");
        assertThat(entries(storage, 4).get(2).data()).asString().isEqualTo("replaced");
    }

    @Test
    @DisplayName("of an interrupted discard is written and read unchanged")
    void discardMarker() throws IOException {
        RepairMarker marker = new RepairMarker(new LogPosition(4, 2), RepairMarker.Phase.DISCARDING);
        FaultyDisk disk = new FaultyDisk();

        marker.write(disk, IDENTITY);

        assertGolden("mending-discard", disk.bytes(FileNames.REPAIR_MARKER));
        assertThat(RepairMarker.read(disk, IDENTITY, 2)).hasValue(marker);
    }

    @Test
    @DisplayName("of a file set is written and read as format 2")
    void fileSetsHaveFormat2() throws IOException {
        byte[] content = "abc".getBytes(StandardCharsets.UTF_8);
        String pooled = "file-ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad.dat";
        FaultyDisk written = sampleStore();
        FileStorage storage = FileStorage.on(written);
        open(storage);
        SnapshotSink sink = storage.beginSnapshot(new LogPosition(3, 2), 0, INITIAL_MEMBERSHIP);
        sink.writeFiles(
                List.of(
                        SnapshotFile.copied("1.sst", () -> new ByteArrayInputStream(content)),
                        SnapshotFile.copied("empty", InputStream::nullInputStream)),
                () -> {});
        SnapshotInfo info = sink.commit();

        assertGolden("format2-identity", written.bytes("identity"));
        assertGolden("format2-snapshot", written.bytes(SNAPSHOT));
        assertThat(written.bytes(pooled)).isEqualTo(content);
        assertThat(open(FileStorage.on(written.copy())).snapshot()).hasValue(info);
    }
}
