package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.TWO;
import static io.balsa.raft.internal.node.SteppedNode.append;
import static io.balsa.raft.internal.node.SteppedNode.assertRefused;
import static io.balsa.raft.internal.node.SteppedNode.at;
import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("ExportTest: An exported snapshot")
class ExportTest {

    @AutoClose
    private final SteppedNode node = new SteppedNode(3).start();

    @BeforeEach
    void takeSnapshot() {
        node.recorder.takesSnapshots = true;
        node.receive(append(1, TWO, LogPosition.ZERO, 2, "a", "b"));
        var _ = node.node.snapshots().trigger();
        node.agents.runAll();
    }

    private SnapshotInfo latest() {
        return node.node.snapshots().latest().orElseThrow();
    }

    @Test
    @DisplayName("contains everything needed to seed a new store")
    void seedsAStore() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        CompletableFuture<SnapshotInfo> exported = node.node.snapshots().export(out);
        node.agents.runAll();
        assertThat(exported).isCompletedWithValue(latest());

        MemoryStorage store = new MemoryStorage();
        try (InputStream in = new ByteArrayInputStream(out.toByteArray())) {
            ExportedSnapshot snapshot = ExportedSnapshot.read(in);
            assertThat(snapshot).isEqualTo(new ExportedSnapshot("test", latest()));
            store.open(
                    new NodeIdentity(snapshot.cluster(), SteppedNode.ONE, 7),
                    snapshot.info().membership());
            try (SnapshotSink sink = store.receiveSnapshot(snapshot.info())) {
                sink.write(ByteBuffer.wrap(in.readAllBytes()));
                sink.commit();
            }
            store.close();
        }

        try (SteppedNode seeded =
                new SteppedNode(latest().membership(), SteppedNode.config().build(), store).start()) {
            assertThat(seeded.recorder.applied).containsExactly("1:a", "2:b");
            assertThat(seeded.status().lastIndex()).isEqualTo(2);
        }
    }

    @Test
    @DisplayName("never overwrites an existing file, and leaves no partial file after a failure")
    void file(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("exported");
        CompletableFuture<SnapshotInfo> exported = node.node.snapshots().export(file);
        node.agents.runAll();
        assertThat(exported).isCompleted();
        byte[] bytes = Files.readAllBytes(file);
        assertThat(ExportedSnapshot.read(new ByteArrayInputStream(bytes)).info())
                .isEqualTo(latest());

        CompletableFuture<SnapshotInfo> again = node.node.snapshots().export(file);
        node.agents.runAll();
        assertRefused(again, ChangeRefusal.SNAPSHOT_FAILED);
        assertThat(file).hasBinaryContent(bytes);

        node.storage.fail("piece at");
        CompletableFuture<SnapshotInfo> unreadable = node.node.snapshots().export(folder.resolve("other"));
        node.agents.runAll();
        assertRefused(unreadable, ChangeRefusal.SNAPSHOT_FAILED);
        assertThat(folder.resolve("other")).doesNotExist();
        assertThat(node.node.terminated()).isNotDone();
    }

    @Test
    @DisplayName(
            "is refused without a snapshot, during another export or on a write error, and a later export succeeds")
    void refused() {
        try (SteppedNode empty = new SteppedNode(3)) {
            assertThat(failureOf(empty.node.snapshots().export(new ByteArrayOutputStream())))
                    .isInstanceOf(NodeStoppedException.class);
            empty.start();
            assertRefused(
                    empty.node.snapshots().export(new ByteArrayOutputStream()), ChangeRefusal.NOTHING_TO_SNAPSHOT);
        }
        CompletableFuture<SnapshotInfo> broken = node.node.snapshots().export(new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("the tape is full");
            }
        });
        assertRefused(node.node.snapshots().export(new ByteArrayOutputStream()), ChangeRefusal.SNAPSHOT_IN_PROGRESS);
        node.agents.runAll();
        assertRefused(broken, ChangeRefusal.SNAPSHOT_FAILED);
        assertThat(failureOf(broken)).hasMessageContaining("the tape is full");

        CompletableFuture<SnapshotInfo> next = node.node.snapshots().export(new ByteArrayOutputStream());
        node.agents.runAll();
        assertThat(next).isCompleted();
    }

    @Test
    @DisplayName("fails and leaves no file if the node stops during the export")
    void stopped(@TempDir Path folder) {
        node.receive(append(1, TWO, at(2, 1), 3, "long".repeat(200_000)));
        var _ = node.node.snapshots().trigger();
        node.agents.runAll();
        CompletableFuture<SnapshotInfo> exported = node.node.snapshots().export(folder.resolve("exported"));
        node.agents.step("snapshot");
        assertThat(folder.resolve("exported")).exists();

        node.close();

        assertThat(failureOf(exported)).isInstanceOf(NodeStoppedException.class);
        assertThat(folder.resolve("exported")).doesNotExist();
    }

    @Test
    @DisplayName("is rejected if its header is corrupt or truncated")
    void aCorruptOrTruncatedHeaderIsRejected() {
        byte[] head = new ExportedSnapshot("test", latest()).header();
        for (int i = 0; i < head.length; i++) {
            byte[] damaged = head.clone();
            damaged[i] ^= 1;
            assertThatThrownBy(() -> ExportedSnapshot.read(new ByteArrayInputStream(damaged)))
                    .isInstanceOf(IOException.class);
            byte[] cut = java.util.Arrays.copyOf(head, i);
            assertThatThrownBy(() -> ExportedSnapshot.read(new ByteArrayInputStream(cut)))
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    @DisplayName("fails without stopping the node if the output stream throws an Error")
    void targetWithAnError() {
        OutputStream broken = new OutputStream() {
            @Override
            public void write(int b) {
                throw new AssertionError("the output stream failed");
            }
        };

        CompletableFuture<SnapshotInfo> exported = node.node.snapshots().export(broken);
        node.agents.runAll();

        assertRefused(exported, ChangeRefusal.SNAPSHOT_FAILED);
        assertThat(failureOf(exported)).hasMessageContaining("the output stream failed");
        assertThat(node.node.terminated()).isNotDone();
        CompletableFuture<SnapshotInfo> next = node.node.snapshots().export(new ByteArrayOutputStream());
        node.agents.runAll();
        assertThat(next).isCompletedWithValue(latest());
    }
}
