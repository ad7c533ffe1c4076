package io.balsa.raft.storage.file.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.fixtures.nodes.Counter;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.storage.DamagedSnapshotException;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.OfflineStore;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.storage.file.StoreInspection;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.directory.SharedNames;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A running host on real files. */
@Tag("long")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SharedHostTest {

    private static final List<Member> SOLE_MEMBER = List.of(Member.of(1, "local:1"));

    @AutoClose
    private final Nodes nodes = new Nodes("shop");

    @TempDir
    private Path directory;

    private RaftHost start() {
        return nodes.start(nodes.hostBuilder(1)
                .storage(SharedFileStorage.builder(new NioDisk(directory))
                        .segmentBytes(4096)
                        .maxLiveBytes(1 << 20)
                        .build())
                .stateMachines(group -> new Counter()));
    }

    private static String increment(RaftNode node) {
        node.awaitLeader().join();
        return new String(node.propose(new byte[1000]).join().result(), StandardCharsets.UTF_8);
    }

    @Test
    void importsAStandaloneNodesSnapshotAsAGroup(@TempDir Path standaloneDirectory) {
        try (RaftNode node = nodes.start(nodes.builder(1, 1)
                .cluster("orders")
                .stateMachine(new Counter())
                .storage(FileStorage.open(standaloneDirectory)))) {
            increment(node);
            node.snapshots().trigger().join();
        }

        try (StoreInspection store = StoreInspection.of(standaloneDirectory);
                SnapshotSource source = store.openSnapshot(store.snapshots().get(0))) {
            byte[] bytes = new byte[(int) source.info().sizeBytes()];
            source.read(0, ByteBuffer.wrap(bytes));
            OfflineStore group = OfflineStore.on(new NioDisk(directory), 7);
            NodeIdentity host = new NodeIdentity("shop", NodeId.of(1), 5);
            assertThatThrownBy(() -> group.seed(host, source.info(), new ByteArrayInputStream(bytes, 0, 9)))
                    .isInstanceOf(DamagedSnapshotException.class);
            group.seed(host, source.info(), new ByteArrayInputStream(bytes));
            group.forceMembership(Membership.ofVoters(SOLE_MEMBER));
        }

        try (RaftHost host = start()) {
            assertThat(increment(host.group(7))).isEqualTo("2");
        }
    }

    @Test
    void aGroupTakesASnapshotThatCoversTheCorruptionThatTheScrubberFinds() throws IOException {
        try (RaftHost host = start()) {
            RaftNode node = host.create(7, SOLE_MEMBER).join();
            for (int i = 0; i < 10; i++) {
                increment(node);
            }
            try (DiskFile file = new NioDisk(directory).open(SharedNames.segment(1))) {
                file.writeAll(ByteBuffer.wrap(new byte[] {1}), 500);
            }

            await().until(() -> Files.exists(directory.resolve("group-7"))
                    && new NioDisk(directory)
                            .directory("group-7").list().stream().anyMatch(FileNames::isSnapshot));
        }

        try (RaftHost host = start()) {
            assertThat(increment(host.group(7))).isEqualTo("11");
        }
    }
}
