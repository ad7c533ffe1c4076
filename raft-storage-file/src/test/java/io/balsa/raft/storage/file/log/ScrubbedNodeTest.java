package io.balsa.raft.storage.file.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.fixtures.Directories;
import io.balsa.raft.fixtures.nodes.Counter;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.directory.FileNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("ScrubbedNodeTest: A running node whose store becomes corrupt")
@Tag("long")
class ScrubbedNodeTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    @AutoClose
    private final Nodes nodes = new Nodes("orders")
            .config(config -> config.snapshots(SnapshotConfig.builder()
                    .everyEntries(0)
                    .everyBytes(0)
                    .trailingEntries(1_000_000)
                    .build()));

    private RaftNode startLeader(Counter counter) {
        RaftNode node = nodes.start(nodes.builder(1, 1)
                .stateMachine(counter)
                .storage(FileStorage.builder(new NioDisk(directory))
                        .segmentBytes(4096)
                        .repairFromPeers(false)
                        .build()));
        node.awaitLeader().join();
        return node;
    }

    private List<Path> segments() throws IOException {
        return Directories.list(directory, FileNames::isSegment);
    }

    private static void flip(Path file, long position) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            channel.read(one, position);
            channel.write(one.put(0, (byte) (one.get(0) ^ 0x10)).rewind(), position);
        }
    }

    @Test
    @DisplayName("finds a corrupt segment, takes a snapshot and compacts past it")
    void corruptSegment() throws IOException {
        Counter counter = new Counter();
        try (RaftNode node = startLeader(counter)) {

            for (int i = 0; i < 100; i++) {
                node.propose(new byte[500]).join();
            }
            assertThat(segments()).hasSizeGreaterThan(5);
            assertThat(Directories.list(directory, FileNames::isSnapshot)).isEmpty();
            Path corrupt = segments().get(2);
            flip(corrupt, 700);

            await().atMost(TIMEOUT).until(() -> !segments().contains(corrupt));

            assertThat(Directories.list(directory, FileNames::isSnapshot)).hasSize(1);
            assertThat(node.propose(new byte[1]).join().result())
                    .asString(UTF_8)
                    .isEqualTo("101");
        }
        Counter restored = new Counter();
        try (RaftNode node = startLeader(restored)) {

            node.barrier().join();
            assertThat(restored.count).hasValue(101);
        }
    }

    @Test
    @DisplayName("finds a corrupt snapshot, and replaces it although nothing was applied since")
    void corruptSnapshot() throws IOException {
        Counter counter = new Counter();
        try (RaftNode node = startLeader(counter)) {

            await().atMost(TIMEOUT)
                    .until(() -> node.status().membershipIndex() > 0); // the last entry that the node appends by itself
            node.propose(new byte[10]).join();
            node.snapshots().trigger().join();
            Path corrupt = Directories.list(directory, FileNames::isSnapshot).get(0);
            byte[] intact = Files.readAllBytes(corrupt);
            flip(corrupt, Files.size(corrupt) - 1);

            await().atMost(TIMEOUT)
                    .until(() -> Arrays.equals(Files.readAllBytes(corrupt), intact)
                            && node.health().problems().isEmpty());
        }
        Counter restored = new Counter();
        try (RaftNode node = startLeader(restored)) {

            node.barrier().join();
            assertThat(restored.count).hasValue(1);
            assertThat(node.snapshots().latest()).isPresent();
        }
    }
}
