package io.balsa.raft.storage.file.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Command;
import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.FileCapture;
import io.balsa.raft.FileSnapshots;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.SnapshotFiles;
import io.balsa.raft.StateMachine;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.storage.FileManifest;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.OfflineStore;
import io.balsa.raft.storage.file.StoreInspection;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.directory.IdentityFile;
import io.balsa.raft.storage.file.fixture.Samples;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class FileSetNodeTest {

    @AutoClose
    private final Nodes nodes = new Nodes("files")
            .config(config -> config.snapshots(SnapshotConfig.builder()
                    .trailingEntries(0)
                    .chunkBytes(16_384)
                    .bytesPerSecond(1 << 20)
                    .build()));

    @TempDir
    private Path root;

    /** Writes each command to a new file. */
    private final class Database implements FileSnapshots {
        private final List<Path> files = new ArrayList<>();
        private Path directory;
        private int restores;

        Database() throws IOException {
            directory = Files.createTempDirectory(root, "db");
        }

        @Override
        public byte[] apply(Command command) {
            try {
                files.add(Files.write(directory.resolve(command.index() + ".sst"), command.data()));
                return new byte[0];
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public FileCapture capture() {
            List<SnapshotFile> captured =
                    files.stream().map(SnapshotFile::immutable).toList();
            return () -> captured;
        }

        @Override
        public void restore(SnapshotFiles snapshot) throws IOException {
            directory = Files.createTempDirectory(root, "db");
            snapshot.writeTo(directory, name -> true);
            files.clear();
            snapshot.names().forEach(name -> files.add(directory.resolve(name)));
            restores++;
        }
    }

    private RaftNode start(int id, Storage storage, StateMachine machine) {
        RaftNode.Builder builder = nodes.builder(id, 1).stateMachine(machine).storage(storage);
        return nodes.start(id == 1 ? builder : builder.join());
    }

    private static long writeAndSnapshot(RaftNode leader, int... sizes) throws Exception {
        leader.awaitLeader().get();
        long index = 0;
        for (int size : sizes) {
            LogPosition seed = new LogPosition(size + 1, 1); // commands of equal size get equal content
            index = leader.propose(Samples.contents(seed, size).array()).get().index();
        }
        return leader.snapshots().covering(index).get().index();
    }

    private static void assertRestored(Database copy, Database original) throws IOException {
        assertThat(copy.restores).isPositive();
        assertThat(copy.files).hasSameSizeAs(original.files);
        for (int i = 0; i < copy.files.size(); i++) {
            assertThat(Files.mismatch(copy.files.get(i), original.files.get(i))).isEqualTo(-1);
        }
    }

    private static Path pooled(Path store, Path file) throws IOException {
        return store.resolve(FileNames.poolFile(SnapshotFile.copied(file).scan(block -> {})));
    }

    @ParameterizedTest
    @CsvSource({"file,file", "file,memory", "memory,file"})
    @Tag("long")
    void aNewNodeCatchesUpWhileSnapshotsContinue(String from, String to) throws Exception {
        Database original = new Database();
        Database copy = new Database();
        RaftNode leader =
                start(1, from.equals("file") ? FileStorage.open(root.resolve("1")) : new MemoryStorage(), original);
        long first = writeAndSnapshot(leader, 200_000, 0, 10);
        RaftNode joiner = start(2, to.equals("file") ? FileStorage.open(root.resolve("2")) : new MemoryStorage(), copy);

        leader.membership().addLearner(2, "local:2").get();
        CompletableFuture<Long> installed = joiner.awaitApplied(first);
        for (int size = 1; size < 50 && !installed.isDone(); size++) {
            writeAndSnapshot(leader, size);
        }
        joiner.awaitApplied(writeAndSnapshot(leader, 99)).get();

        assertRestored(copy, original);
    }

    @Test
    void anExportSeedsAStoreThatLinksItsFilesAndCanBeVerified() throws Exception {
        Database original = new Database();
        Database copy = new Database();
        Path seeded = root.resolve("seeded");
        RaftNode node = start(1, FileStorage.open(root.resolve("1")), original);
        long index = writeAndSnapshot(node, 300_000, 300_000, 0, 10);
        node.snapshots().export(root.resolve("export")).get();
        node.close();

        try (InputStream in = Files.newInputStream(root.resolve("export"))) {
            OfflineStore.on(new NioDisk(seeded))
                    .seed(node.identity(), ExportedSnapshot.read(in).info(), in);
        }
        try (RaftNode restored = start(1, FileStorage.open(seeded), copy)) {
            restored.awaitApplied(index).get();
        }

        assertRestored(copy, original);
        Path stored = pooled(seeded, copy.files.get(3));
        boolean links = !OS.WINDOWS.isCurrentOs();
        assertThat(Files.isSameFile(stored, copy.files.get(3))).isEqualTo(links);
        assertThat(Files.isSameFile(pooled(root.resolve("1"), stored), original.files.get(3)))
                .isEqualTo(links);
        assertThat(IdentityFile.read(new NioDisk(seeded)).format()).isEqualTo(2);
        try (StoreInspection inspection = StoreInspection.of(seeded)) {
            assertThat(inspection.verify(StoreInspection.Progress.NONE).damagedSnapshots())
                    .isEmpty();
            Files.write(stored, new byte[10]);
            assertThat(inspection.verify(StoreInspection.Progress.NONE).damagedSnapshots())
                    .extracting(CorruptionException::file)
                    .containsExactly(stored.getFileName().toString());
        }
    }

    @Tag("long")
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "corrupts the file through a hard link")
    void aLargePooledFileIsSkippedInBoundedStepsAndResentIfItsEndIsCorrupt() throws IOException {
        Path large = root.resolve("large");
        try (RandomAccessFile file = new RandomAccessFile(large.toFile(), "rw");
                FileStorage storage = FileStorage.open(root.resolve("1"))) {
            file.setLength(FileSetReceiver.MAX_SKIP_BYTES + (1 << 20));
            Samples.open(storage);
            SnapshotSink local = storage.beginSnapshot(new LogPosition(1, 1), 0, Samples.INITIAL_MEMBERSHIP);
            local.writeFiles(List.of(SnapshotFile.immutable(large)), () -> {});
            ByteBuffer manifest = FileManifest.of(
                            List.of(SnapshotFile.copied(large).scan(block -> {})))
                    .encode();
            SnapshotSink sink = storage.receiveSnapshot(local.commit());
            file.seek(file.length() - 1);
            file.write(1);

            sink.write(manifest);
            assertThat(sink.position()).isEqualTo(manifest.limit() + FileSetReceiver.MAX_SKIP_BYTES);
            sink.write(ByteBuffer.allocate(100));
            assertThat(sink.position()).isEqualTo(manifest.limit());
        }
    }
}
