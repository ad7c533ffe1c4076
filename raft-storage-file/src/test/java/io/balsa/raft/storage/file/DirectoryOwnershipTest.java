package io.balsa.raft.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.fixture.Samples;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("DirectoryOwnershipTest: The directory of an open store")
@Timeout(60)
class DirectoryOwnershipTest {

    @TempDir
    private Path parent;

    private Path directory;

    @AutoClose
    private FileStorage storage;

    /** Prints whether another process holds the lock. */
    static final class LockProbe {

        private LockProbe() {}

        public static void main(String[] args) throws IOException {
            try (FileChannel channel = FileChannel.open(Path.of(args[0]), StandardOpenOption.WRITE)) {
                System.out.print(channel.tryLock() == null ? "locked" : "free");
            }
        }
    }

    @BeforeEach
    void open() {
        directory = parent.resolve("store");
        storage = newStorage();
        Samples.open(storage);
    }

    @Tag("long")
    @Test
    void staysLockedAfterASecondOpenAndAnInspectionUnderAnotherPath() throws Exception {
        assertThatThrownBy(() -> Samples.open(newStorage())).hasMessageContaining("is in use");
        StoreInspection.of(anotherPath()).close();

        assertThat(probeLock()).isEqualTo("locked");
        storage.close();
        assertThat(probeLock()).isEqualTo("free");
    }

    @Tag("long")
    @Test
    void keepsALockThatOtherCodeInThisJvmHolds() throws Exception {
        storage.close();
        storage = newStorage();

        try (FileChannel other = FileChannel.open(directory.resolve(FileNames.LOCK), StandardOpenOption.WRITE)) {
            assertThat(other.tryLock()).isNotNull();
            assertThatThrownBy(() -> Samples.open(storage)).hasMessageContaining("is in use");
            assertThat(probeLock()).isEqualTo("locked");
        }

        Samples.open(storage);
        assertThat(probeLock()).isEqualTo("locked");
    }

    @Test
    void isCreatedConcurrentlyWithItsSiblings() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(3);
        CyclicBarrier start = new CyclicBarrier(3);
        try {
            for (int round = 0; round < 30; round++) {
                List<Future<Path>> created = new ArrayList<>();
                for (int id = 1; id <= 3; id++) {
                    Path sibling = parent.resolve(round + "/cluster/data/" + id);
                    created.add(threads.submit(() -> {
                        start.await();
                        new NioDisk(sibling).createDirectory();
                        return sibling;
                    }));
                }
                for (Future<Path> sibling : created) {
                    assertThat(sibling.get()).isDirectory();
                }
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock", "identity", "hard-state", "log-0000000000000000.seg"})
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a deleted file may keep its name while it is open")
    void failsItsCheckWhenAFileIsDeleted(String name) throws IOException {
        Files.delete(directory.resolve(name));

        assertCheckFails(name + " is missing");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "files have no keys")
    void failsItsCheckWhenReplacedByACopy() throws IOException {
        Path moved = Files.move(directory, parent.resolve("moved"));
        Files.createDirectory(directory);
        for (String name : new NioDisk(moved).list()) {
            Files.copy(moved.resolve(name), directory.resolve(name));
        }

        assertCheckFails("was replaced by another file");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a deleted file may keep its name while it is open")
    void isWatchedAcrossRolloverAndCompaction() throws IOException {
        for (int index = 1; index <= 6; index++) {
            storage.append(Samples.runOfSize(index, 1, 3000));
            storage.sync();
            try (SnapshotSink sink = storage.beginSnapshot(new LogPosition(index, 1), 0, Samples.INITIAL_MEMBERSHIP)) {
                storage.compact(sink.commit().index());
            }
            storage.checkIntact();
        }
        String active = Collections.max(new NioDisk(directory)
                .list().stream().filter(FileNames::isSegment).toList());

        Files.delete(directory.resolve(active));

        assertThat(directory.resolve(FileNames.segment(0))).doesNotExist();
        assertCheckFails(active + " is missing");
    }

    private void assertCheckFails(String reason) {
        assertThatThrownBy(storage::checkIntact)
                .isInstanceOf(StorageException.class)
                .hasMessageContainingAll(directory.toString(), reason);
        assertThatThrownBy(storage::sync).hasMessageContaining("can no longer be used");
    }

    private Path anotherPath() {
        try {
            Path link = Files.createSymbolicLink(parent.resolve("link"), directory);
            if (Files.isDirectory(link)) {
                return link;
            }
        } catch (IOException | UnsupportedOperationException e) {
            // On Windows, symbolic links need a privilege.
        }
        return directory.resolve("../store");
    }

    private FileStorage newStorage() {
        return FileStorage.builder(new NioDisk(directory)).segmentBytes(4096).build();
    }

    private String probeLock() throws IOException {
        return Launcher.java()
                .mainClass(LockProbe.class, directory.resolve(FileNames.LOCK).toString())
                .run(directory.getParent())
                .succeeded()
                .out();
    }
}
