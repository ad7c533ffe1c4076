package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Command;
import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.fixtures.Directories;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.OfflineStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that tokens and revisions keep rising across restores and forced memberships. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RestoredTokensTest {

    private static final Membership SOLE_VOTER = Membership.ofVoters(List.of(Member.of(1, "local:1")));

    @AutoClose
    private final Nodes nodes = new Nodes("locks");

    @Test
    void aForceSkipsTheLostTokensAndALaterRestoreSkipsThoseOfTheForce(@TempDir Path root) throws IOException {
        Path backup = root.resolve("backup");
        RaftNode node = start(root.resolve("lost"));
        takeLock(1);
        node.snapshots().backup(node.readIndex().join(), backup).join();
        nodes.stop(1);
        copy(root.resolve("lost"), root.resolve("survivor"));
        node = start(root.resolve("lost"));
        long lost = takeLock(20);
        assertThat(lost).isLessThan(node.status().lastIndex());
        nodes.stop(1);

        force(root.resolve("survivor"));
        start(root.resolve("survivor"));
        long afterForce = takeLock(1);
        nodes.stop(1);
        seed(backup, root.resolve("restored"));
        force(root.resolve("restored"));
        start(root.resolve("restored"));
        long afterRestore = takeLock(1);
        nodes.stop(1);

        assertThat(afterForce).isBetween(10_000_000_000L, 11_000_000_000L);
        assertThat(afterRestore).isGreaterThan(1_000_000_000_000L);
    }

    @Test
    void aSecondRestoreOfOneBackupSkipsTheTokensOfTheFirst(@TempDir Path root) throws IOException {
        Path backup = root.resolve("backup");
        RaftNode node = start(root.resolve("lost"));
        node.snapshots().backup(node.readIndex().join(), backup).join();
        nodes.stop(1);
        Instant now = Instant.parse("2027-01-05T10:15:00Z");

        long first = lastTokenOfRestore(backup, root.resolve("first"), now, 5);
        long second = lastTokenOfRestore(backup, root.resolve("second"), now.plusSeconds(10), 1);

        assertThat(second).isGreaterThan(first);
    }

    private long lastTokenOfRestore(Path backup, Path data, Instant time, int locks) throws IOException {
        seed(backup, data);
        OfflineStore.on(new NioDisk(data)).withClock(InstantSource.fixed(time)).forceMembership(SOLE_VOTER);
        start(data);
        long token = takeLock(locks);
        nodes.stop(1);
        return token;
    }

    @Test
    void theSkipSurvivesASnapshotBeforeTheFirstCommandAndReplaysAlike(@TempDir Path data) {
        start(data);
        nodes.stop(1);
        force(data);
        start(data).snapshots().trigger().join();
        nodes.stop(1);

        long revision;
        try (Coordinator coordinator = Coordinator.of(start(data))) {
            revision = coordinator.put("key", "value").join();
        }
        nodes.stop(1);

        assertThat(revision).isGreaterThan(10_000_000_000L);
        try (Coordinator coordinator = Coordinator.of(start(data))) {
            assertThat(coordinator.get("key").join()).contains(new KeyValue("key", "value", revision));
        }
        nodes.stop(1);
    }

    @ParameterizedTest
    @CsvSource({"6, false, 42", "6, true, 42", "7, false, 42", "7, true, 1000003000042"})
    void theRevisionIsTheIndexUnlessAForkedHistoryIsAtLevelSeven(int level, boolean isForked, long expected) {
        byte[] put = new Operation.Put("key", "", Operation.NO_LEASE, Operation.ANY_REVISION).encode();
        Command command = new Command(42, 1_000_003, ByteBuffer.wrap(put));

        byte[] reply =
                Call.ofCommand(level).withForked(isForked).run(() -> new CoordinationStateMachine().apply(command));

        assertThat(Reply.decode(reply).number()).isEqualTo(expected);
    }

    private RaftNode start(Path data) {
        nodes.start(
                nodes.builder(1, 1).stateMachine(new CoordinationStateMachine()).storage(FileStorage.open(data)));
        RaftNode leader = nodes.leader();
        leader.readIndex().join();
        return leader;
    }

    /** Returns the last token. */
    private long takeLock(int times) {
        long token = 0;
        try (Coordinator coordinator = Coordinator.of(nodes.get(1))) {
            Lease lease = coordinator.lease(Duration.ofMinutes(1)).join();
            for (int i = 0; i < times; i++) {
                Hold hold = coordinator.lock("billing", lease, "").join();
                token = hold.token();
                hold.release().join();
            }
        }
        return token;
    }

    private static void seed(Path backup, Path data) throws IOException {
        try (InputStream in = Files.newInputStream(backup)) {
            OfflineStore.on(new NioDisk(data))
                    .seed(
                            new NodeIdentity("locks", NodeId.of(1), 2),
                            ExportedSnapshot.read(in).info(),
                            in);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectory(to);
        for (Path file : Directories.filesBelow(from)) {
            Files.copy(file, to.resolve(file.getFileName()));
        }
    }

    private static void force(Path data) {
        OfflineStore.on(new NioDisk(data)).forceMembership(SOLE_VOTER);
    }
}
