package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Levels;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.ProposalRefusedException.Reason;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("FullDiskTest: A node whose disk is full")
class FullDiskTest {

    private static void assertRefused(CompletableFuture<?> proposal) {
        assertThat(failureOf(proposal))
                .isInstanceOfSatisfying(
                        ProposalRefusedException.class,
                        e -> assertThat(e.reason()).isEqualTo(Reason.DISK_FULL));
    }

    @Test
    @DisplayName("refuses commands with the reason, serves reads, reports its status, and resumes when space is free")
    void refusesAndServes() {
        try (SteppedNode node = new SteppedNode(1).start().lead()) {
            node.storage.full(true);
            CompletableFuture<?> underWay = node.propose("under way");
            node.agents.runAll();
            assertThat(underWay).isCompleted();
            assertThat(node.status().diskFull()).isTrue();

            CompletableFuture<?> refused = node.propose("x");
            CompletableFuture<String> read = node.read(() -> "read");
            node.agents.runAll();
            assertRefused(refused);
            assertThat(read).isCompletedWithValue("read");

            node.storage.full(false);
            node.pause(Duration.ofSeconds(1));
            node.agents.step("log");
            node.agents.runAll();
            assertThat(node.status().diskFull()).isFalse();
            CompletableFuture<?> taken = node.propose("y");
            node.agents.runAll();
            assertThat(taken).isCompleted();
        }
    }

    @Test
    @DisplayName("keeps a command that it cannot write pending, and completes it when space is free")
    void keepsWhatIsUnderWay() {
        try (SteppedNode node = new SteppedNode(1).start().lead()) {
            node.storage.lackRoomFor("append");
            CompletableFuture<?> underWay = node.propose("under way");
            node.agents.runAll();
            assertThat(underWay).isNotDone();
            assertThat(node.status().diskFull()).isTrue();

            node.storage.lackRoomFor("");
            node.pause(Duration.ofSeconds(1));
            node.agents.step("log");
            node.agents.runAll();

            assertThat(underWay).isCompleted();
            assertThat(node.recorder.applied).last().asString().endsWith("under way");
        }
    }

    @Test
    @DisplayName(
            "as a follower, makes its leader hold commands while no quorum has space, and refuse them if that lasts")
    void holdsCommandsForFullFollowers() {
        try (SteppedNode node = SteppedNode.withoutHistoryId(
                        3, SteppedNode.config().build())
                .start()
                .lead()) {
            long lastIndex = node.status().lastIndex();
            followersReport(node, Readiness.DISK_FULL, 1);
            CompletableFuture<?> held = node.propose("held");
            followersReport(node, Readiness.DISK_FULL, 40);
            assertThat(node.status().lastIndex()).isEqualTo(lastIndex);

            followersReport(node, Readiness.READY, 1);
            node.acknowledge();
            assertThat(held).isCompleted();

            followersReport(node, Readiness.DISK_FULL, 2);
            CompletableFuture<?> refused = node.propose("refused");
            followersReport(node, Readiness.DISK_FULL, 50);
            assertRefused(refused);
        }
    }

    private static void followersReport(SteppedNode node, Readiness readiness, int heartbeats) {
        MessageHeader header =
                new MessageHeader(History.NONE, true, Levels.BASELINE, SupportedLevels.DEFAULT, 5, 0, readiness);
        for (int i = 0; i < heartbeats; i++) {
            node.advance(Duration.ofMillis(100));
            for (Message message : node.transport.takeSent()) {
                if (message instanceof Heartbeat sent) {
                    node.transport.receive(
                            header, new HeartbeatReply(sent.term(), sent.to(), sent.from(), sent.round()));
                }
            }
            node.agents.runAll();
        }
    }

    @Test
    @DisplayName("takes a snapshot and compacts its log, also if the first attempt fails")
    void compacts() {
        try (SteppedNode node = new SteppedNode(1).start().lead()) {
            node.recorder.takesSnapshots = true;
            node.storage.full(true);
            node.storage.lackRoomFor("begin snapshot");
            assertThat(node.propose("under way")).isNotDone();
            node.agents.runAll();
            assertThat(node.trace).anyMatch(line -> line.startsWith("disk full at begin snapshot"));

            node.storage.lackRoomFor("");
            node.pause(Duration.ofSeconds(1));
            node.agents.step("log");
            node.agents.runAll();

            assertThat(node.trace).contains("compact " + node.status().lastIndex());
        }
    }

    @Test
    @DisplayName("writes a backup that equals the export of a stored snapshot")
    void backsUp(@TempDir Path directory) {
        try (SteppedNode node = new SteppedNode(1).start().lead()) {
            node.recorder.takesSnapshots = true;
            CompletableFuture<?> written = node.propose("x");
            node.agents.runAll();
            long index = node.status().appliedIndex();
            node.storage.lackRoomFor("begin snapshot");

            CompletableFuture<?> direct = node.node.snapshots().backup(index, directory.resolve("direct"));
            node.agents.runAll();
            assertThat(node.node.snapshots().latest()).isEmpty();
            node.storage.lackRoomFor("");
            CompletableFuture<?> stored = node.node.snapshots().backup(index, directory.resolve("stored"));
            node.agents.runAll();

            assertThat(CompletableFuture.allOf(written, direct, stored)).isCompleted();
            assertThat(node.node.snapshots().latest()).isPresent();
            assertThat(directory.resolve("direct")).hasSameBinaryContentAs(directory.resolve("stored"));
        }
    }
}
