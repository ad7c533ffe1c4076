package io.balsa.raft.storage.file;

import static io.balsa.raft.storage.file.fixture.Samples.IDENTITY;
import static io.balsa.raft.storage.file.fixture.Samples.INITIAL_MEMBERSHIP;
import static io.balsa.raft.storage.file.fixture.Samples.open;
import static io.balsa.raft.storage.file.fixture.Samples.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.directory.FileStamp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("DirectoryTest: A store's directory")
class DirectoryTest {

    @TempDir
    Path directory;

    private Map<String, ByteBuffer> files() throws IOException {
        Map<String, ByteBuffer> files = new TreeMap<>();
        try (Stream<Path> all = Files.list(directory)) {
            for (Path file : all.toList()) {
                files.put(file.getFileName().toString(), ByteBuffer.wrap(Files.readAllBytes(file)));
            }
        }
        return files;
    }

    private void makeStore() {
        FileStorage storage = FileStorage.open(directory);
        open(storage);
        storage.append(run(1, 1, "a"));
        storage.close();
    }

    private void expectRefusal(NodeIdentity identity, String message) throws IOException {
        Map<String, ByteBuffer> before = files();

        assertThatThrownBy(() -> FileStorage.open(directory).open(identity, INITIAL_MEMBERSHIP))
                .isInstanceOf(StorageException.class)
                .hasMessage(message);

        assertThat(files()).isEqualTo(before);
    }

    @Test
    @DisplayName("is refused, unchanged, if it belongs to another cluster")
    void otherCluster() throws IOException {
        makeStore();

        expectRefusal(
                new NodeIdentity("invoices", NodeId.of(1), 1),
                "the store in " + directory + " belongs to cluster 'orders', not to 'invoices';"
                        + " give the server a directory of its own");
    }

    @Test
    @DisplayName("is refused, unchanged, if it belongs to another node")
    void otherNode() throws IOException {
        makeStore();

        expectRefusal(
                new NodeIdentity("orders", NodeId.of(2), 1),
                "the store in " + directory
                        + " belongs to node 1, not to node 2; give the server a directory of its own");
    }

    @Test
    @DisplayName("is refused, unchanged, if it has a newer format")
    void newerFormat() throws IOException {
        makeStore();
        Path identity = directory.resolve(FileNames.IDENTITY);
        ByteBuffer block = ByteBuffer.wrap(Files.readAllBytes(identity));
        Files.write(identity, FileStamp.seal(block.putInt(8, 3)).array());

        expectRefusal(
                IDENTITY,
                "the store in " + directory + " has format 3, but this version of Balsa supports only format 1 or 2;"
                        + " start it with the version that wrote the store");
    }

    @Test
    @DisplayName("is refused while another node uses it, even in the same process")
    void inUse() {
        FileStorage first = FileStorage.open(directory);
        open(first);

        assertThatThrownBy(() -> open(FileStorage.open(directory)))
                .isInstanceOf(StorageException.class)
                .hasMessage("the store in " + directory + " is in use by another server; stop that one, or give this"
                        + " one a directory of its own");

        first.append(run(1, 1, "a"));
        first.close();
        try (FileStorage second = FileStorage.open(directory)) {
            assertThat(open(second).last().index()).isEqualTo(1);
        }
    }

    @Test
    @DisplayName("is refused, unchanged, if it is a regular file")
    void notADirectory() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "not a store");

        assertThatThrownBy(() -> open(FileStorage.open(file)))
                .isInstanceOf(StorageException.class)
                .hasMessage("the store in " + file + " cannot be opened: " + file + " is not a directory");
        assertThat(file).hasContent("not a store");
    }

    @Test
    @DisplayName("is refused if its lock file is a directory")
    void lockFileIsADirectory() throws IOException {
        Files.createDirectory(directory.resolve(FileNames.LOCK));

        assertThatThrownBy(() -> open(FileStorage.open(directory)))
                .isInstanceOf(StorageException.class)
                .hasMessageStartingWith("the store in " + directory + " cannot be opened: ");
    }

    @Test
    @DisplayName("can be opened by the same storage after a failed attempt")
    void opensAfterAFailedAttempt() {
        FileStorage first = FileStorage.open(directory);
        open(first);
        FileStorage second = FileStorage.open(directory);
        assertThatThrownBy(() -> open(second)).isInstanceOf(StorageException.class);

        first.close();

        assertThat(open(second).identity()).isEqualTo(IDENTITY);
        second.close();
    }

    @Test
    @DisplayName("is created with its missing parents")
    void createsMissingParents() {
        Path deep = directory.resolve("a").resolve("b");

        FileStorage storage = FileStorage.open(deep);
        open(storage);
        storage.close();

        assertThat(deep.resolve(FileNames.IDENTITY)).exists();
    }

    @Test
    @DisplayName("may hold unrelated files")
    void ignoresUnrelatedFiles() throws IOException {
        Files.writeString(directory.resolve("README"), "ours");
        Files.createDirectory(directory.resolve("lost+found"));

        makeStore();

        assertThat(directory.resolve("README")).hasContent("ours");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "the JDK cannot sync a directory")
    @DisplayName("names the remedy if it cannot be synced")
    void refusedSync() throws IOException {
        Disk disk = new NioDisk(Files.createFile(directory.resolve("file")).resolve("store"));

        assertThatThrownBy(disk::syncDirectory)
                .hasMessageContainingAll("cannot sync the directory " + disk, "local file system");
    }

    @Test
    @Tag("long")
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "the JDK cannot sync a directory")
    @DisplayName("has its parent synced even if it already exists, because an interrupted start may have created it")
    void syncsTheNameOfAnExistingDirectory() throws IOException {
        Path store = Files.createDirectory(directory.resolve("store"));
        Path syncs = directory.resolve("syncs.jfr");

        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            new NioDisk(store).createDirectory();
            recording.dump(syncs);
        }

        assertThat(RecordingFile.readAllEvents(syncs))
                .anyMatch(sync -> directory.toString().equals(sync.getString("path")));
    }
}
