package io.balsa.raft.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.testkit.draws.Draws;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskLinkTest {

    private final SimulatedDisk simulated = new SimulatedDisk("disk", SimulatedDisk.Faults.NONE);

    @Test
    void realLinksShareOneFile(@TempDir Path root) throws IOException {
        assertLinks(new NioDisk(root), new NioDisk(root.resolve("db")), root.resolve("db"));
    }

    @Test
    void simulatedLinksShareOneFile() throws IOException {
        assertLinks(simulated, simulated.directory("db"), Path.of("db"));
    }

    private static void assertLinks(Disk store, Disk database, Path path) throws IOException {
        assertThatThrownBy(() -> database.create("a")).isInstanceOf(NoSuchFileException.class);
        database.createDirectory();
        try (DiskFile file = database.create("a")) {
            assertThat(store.linkFrom(path.resolve("a"), "one")).isTrue();
            assertThat(store.linkFrom(path.resolve("a"), "two")).isTrue();
            file.writeAll(ByteBuffer.allocate(3), 0);
        }
        assertThatThrownBy(() -> store.linkTo("one", path.resolve("a"))).isInstanceOf(FileAlreadyExistsException.class);
        assertThat(store.linkFrom(path.resolve("missing"), "three")).isFalse();
        assertThat(store.linkTo("one", path.resolve("missing/a"))).isFalse();
        assertThat(store.fileKey("one")).isEqualTo(database.fileKey("a"));

        store.rename("one", "two");
        database.delete("a");

        assertThat(store.list()).containsExactlyInAnyOrder("db", "one", "two");
        try (DiskFile file = store.open("two")) {
            assertThat(file.size()).isEqualTo(3);
        }
    }

    @Test
    void aDirectorySyncDoesNotCoverSubdirectoriesOrFileContents() throws IOException {
        Disk database = simulated.directory("db");
        database.createDirectory();
        database.create("a").writeAll(ByteBuffer.allocate(3), 0);
        simulated.linkFrom(Path.of("db", "a"), "one");

        simulated.syncDirectory();
        simulated.crash(SimulatedDisk.Crash.LOSE_ALL, new Draws(1));

        assertThat(database.list()).isEmpty();
        assertThat(simulated.open("one").size()).isZero();
    }
}
