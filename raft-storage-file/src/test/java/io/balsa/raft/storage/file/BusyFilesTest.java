package io.balsa.raft.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.shared.io.Cleanup;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.directory.SharedNames;
import io.balsa.raft.storage.file.fixture.FaultyDisk;
import io.balsa.raft.storage.file.fixture.Samples;
import io.balsa.raft.storage.file.fixture.Stores;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Files that cannot be deleted or renamed for a while. */
class BusyFilesTest {

    private final FaultyDisk disk = new FaultyDisk();

    @Test
    @Tag("long")
    void aBusySegmentKeepsLaterOnesUntilItCanBeRemoved() {
        try (FileStorage storage = Stores.storageWithoutRepair(disk.holding(FileNames.segment(0)::equals))) {
            Samples.open(storage);
            writeAndCompact(storage, 1, 5);
            assertThat(disk.list()).filteredOn(FileNames::isSegment).hasSize(5);

            disk.holding(name -> false);

            assertThat(storage.hasRoom()).isTrue();
            assertThat(disk.list()).filteredOn(FileNames::isSegment).hasSize(1);
        }
    }

    @Test
    void aStoreRunsAndRestartsWhileAllItsFilesAreBusy() {
        try (FileStorage storage = Stores.storageWithoutRepair(disk)) {
            Samples.open(storage);
            writeAndCompact(storage, 1, 4);
            disk.holding(disk.list()::contains);
            writeAndCompact(storage, 5, 8);
        }

        try (FileStorage storage = Stores.storageWithoutRepair(disk)) {
            assertThat(Samples.open(storage).last().index()).isEqualTo(8);
            writeAndCompact(storage, 9, 10);
            disk.holding(name -> false);
            writeAndCompact(storage, 11, 11);
        }

        assertThat(disk.list()).filteredOn(FileNames::isSegment).hasSize(1);
        assertThat(disk.list()).filteredOn(FileNames::isSnapshot).hasSize(2);
    }

    @Test
    void aSharedStoreRemovesBusySegmentsLater() {
        try (SharedFileStorage host = openHost();
                Storage group = openGroup(host)) {
            disk.holding(name -> name.endsWith(".seg"));
            writeAndCompact(group, 1, 5);
            host.collect();
            assertThat(disk.list()).contains(SharedNames.segment(0));

            disk.holding(name -> false);
            writeAndCompact(group, 6, 7);

            assertThat(disk.list()).doesNotContain(SharedNames.segment(0));
        }
    }

    @Test
    void aDeletedGroupCannotReturnUntilItsSnapshotsAreGone() {
        try (SharedFileStorage host = openHost()) {
            try (Storage group = openGroup(host)) {
                writeAndCompact(group, 1, 1);
            }
            disk.holding(name -> name.endsWith(".snap"));

            host.delete(1);
            host.finishDeletion(1);

            assertThat(host.unfinishedDeletions()).containsExactly(1);
            assertThatThrownBy(() -> openGroup(host)).hasMessageContaining("close the programs");
            disk.holding(name -> false);
            host.finishDeletion(1);
            assertThat(host.unfinishedDeletions()).isEmpty();
            assertThat(disk.list()).noneMatch(name -> name.endsWith(".snap"));
        }
    }

    @Test
    @EnabledOnOs(OS.WINDOWS)
    void aBusyTreeIsDeletedWithTheNextOne(@TempDir Path directory) throws IOException {
        Path file =
                Files.createFile(Files.createDirectory(directory.resolve("1")).resolve("table"));
        try (InputStream scanner = new FileInputStream(file.toFile())) {
            Cleanup.clear(directory);
            assertThat(file).hasBinaryContent(scanner.readAllBytes());
        }

        Cleanup.discard(directory.resolve("2"));

        assertThat(directory).isEmptyDirectory();
    }

    private SharedFileStorage openHost() {
        SharedFileStorage host =
                SharedFileStorage.builder(disk).segmentBytes(4096).build();
        host.open(new NodeIdentity("shop", NodeId.of(1), 1));
        return host;
    }

    private static Storage openGroup(SharedFileStorage host) {
        Storage group = host.group(1);
        group.open(new NodeIdentity(NodeIdentity.groupName("shop", 1), NodeId.of(1), 2), Samples.INITIAL_MEMBERSHIP);
        return group;
    }

    /** Each entry fills a segment. */
    private static void writeAndCompact(Storage storage, int first, int last) {
        storage.writeHardState(Samples.voted(1, 1));
        for (int index = first; index <= last; index++) {
            assertThat(storage.hasRoom()).isTrue();
            storage.append(Samples.runOfSize(index, 1, 3000));
            storage.sync();
            try (SnapshotSink sink = storage.beginSnapshot(new LogPosition(index, 1), 0, Samples.INITIAL_MEMBERSHIP)) {
                storage.compact(sink.commit().index());
            }
        }
    }
}
