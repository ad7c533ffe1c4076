package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.ONE;
import static io.balsa.raft.internal.node.SteppedNode.THREE;
import static io.balsa.raft.internal.node.SteppedNode.TWO;
import static io.balsa.raft.internal.node.SteppedNode.append;
import static io.balsa.raft.internal.node.SteppedNode.at;
import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static io.balsa.raft.internal.node.SteppedNode.voters;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.InstallSnapshotReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.SnapshotBytes;
import io.balsa.raft.internal.core.message.VersionReport;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.SnapshotInfo;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisplayName("InstallingSnapshotsTest: A leader's snapshot")
class InstallingSnapshotsTest {

    private static final Membership LATER = voters(1, 2, 3, 4);
    private static final RaftConfig CONFIG = SteppedNode.config()
            .snapshots(SnapshotConfig.builder().trailingEntries(0).build())
            .build();

    private final MemoryStorage store = new MemoryStorage();
    private final byte[] content = content("state of ");
    private final SnapshotInfo snapshot = describe(content);
    private long round;

    @AutoClose
    private SteppedNode node = started();

    private SteppedNode started() {
        SteppedNode made = new SteppedNode(voters(1, 2, 3), CONFIG, store);
        made.recorder.takesSnapshots = true;
        return made.start();
    }

    private static byte[] content(String prefix) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        String lines = String.join(
                "\n",
                LongStream.rangeClosed(1, 100).mapToObj(index -> prefix + index).toList());
        try {
            SnapshotContent.write(out, false, List.of(), to -> to.write(SteppedNode.bytes(lines)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    private static SnapshotInfo describe(byte[] content) {
        CRC32C crc = new CRC32C();
        crc.update(content);
        return new SnapshotInfo(at(100, 3), 90, LATER, content.length, (int) crc.getValue());
    }

    private InstallSnapshot chunk(int from, int to) {
        return chunk(3, TWO, from, to);
    }

    private InstallSnapshot chunk(long term, io.balsa.raft.cluster.NodeId leader, int from, int to) {
        SnapshotBytes bytes = SnapshotBytes.of(ByteBuffer.wrap(content, from, to - from));
        return new InstallSnapshot(term, leader, ONE, snapshot, from, bytes);
    }

    /** The received byte counts that the node has reported to the leader since the last call. */
    private List<Long> reportedByteCounts() {
        return node.transport.takeSent().stream()
                .filter(InstallSnapshotReply.class::isInstance)
                .map(InstallSnapshotReply.class::cast)
                .filter(reply -> reply.windowBytes() == 0)
                .map(InstallSnapshotReply::received)
                .toList();
    }

    private void install() {
        node.receive(chunk(0, content.length));
    }

    /** The leader of term 5 has committed entry 100 of term 3, which the leader of term 4 lacks (figure 3.7). */
    private void restartWithTheSnapshotButWithoutItsTerm() {
        node.agents.block("log");
        node.agents.makeSlowToStop("log");
        node.receive(chunk(5, TWO, 0, content.length));
        node.close();
        store.close();
        node = started();
        assertThat(node.status().commitIndex()).isEqualTo(100);
        assertThat(node.status().term()).isEqualTo(3);
    }

    @Test
    void thatOutlivesItsTermIsNotContradictedByADeposedLeader() {
        restartWithTheSnapshotButWithoutItsTerm();

        node.receive(append(4, THREE, at(99, 2), 99, "never committed"));
        node.receive(append(5, TWO, at(100, 3), 101, "next"));

        assertThat(node.transport.takeSent())
                .filteredOn(AppendEntriesAccepted.class::isInstance)
                .extracting(Message::to)
                .containsExactly(TWO);
        assertThat(node.recorder.applied).endsWith("101:next");
    }

    @ParameterizedTest(name = "a leader of term {0} with commit index {1}")
    @CsvSource({"4, 100", "3, 99"})
    void stopsTheNodeIfALeaderThatMustHaveItsLastEntryHasAnother(long term, long commit) {
        restartWithTheSnapshotButWithoutItsTerm();
        EntryRun other = EntryRun.of(100, 2, EntryKind.COMMAND, List.of(SteppedNode.bytes("other")));

        node.receive(new AppendEntries(term, THREE, ONE, at(99, 2), List.of(other), commit));

        assertThat(node.node.health().problems()).asString().contains("is committed, and a leader has");
    }

    @Test
    @DisplayName("that cannot be stored shows in health until it can")
    void failureShowsInHealth() {
        node.storage.fail("receive");
        install();
        assertThat(node.node.health().problems())
                .anyMatch(problem -> problem.sentence().contains("cannot be stored: the disk is broken"));

        node.storage.fail("nothing");
        later(Duration.ofSeconds(1));
        node.receive(new Heartbeat(3, TWO, ONE, 0, 1)); // the leader is still alive
        install();

        assertOnlyLacksStoreIds();
    }

    @Test
    @DisplayName("that fails again and again is requested ever more rarely, in proportion to the time that it wasted")
    void repeatedFailuresBackOff() {
        content[200] ^= 1; // each attempt fails at its end
        List<Long> pauses = new ArrayList<>();
        for (int attempt = 0; attempt < 6; attempt++) {
            node.receive(chunk(0, 100));
            passASecondWithHeartbeats();
            assertThat(reportedByteCounts()).containsExactly(100L);
            node.receive(chunk(100, content.length));
            long seconds = 0;
            for (; reportedByteCounts().isEmpty(); seconds++) {
                passASecondWithHeartbeats();
            }
            pauses.add(seconds);
        }

        assertThat(pauses).containsExactly(1L, 2L, 4L, 8L, 16L, 16L);
    }

    private void passASecondWithHeartbeats() {
        for (int half = 0; half < 2; half++) {
            later(Duration.ofMillis(500));
            node.receive(new Heartbeat(3, TWO, ONE, 0, ++round));
        }
    }

    @Test
    @DisplayName("that leaves the storage unusable stops the node at once")
    void unusableStorageStopsTheNode() {
        node.storage.fail("commit");
        node.storage.deleted = true;

        install();

        assertThat(node.node.health().live()).isFalse();
    }

    @Test
    @DisplayName("does not let the apply agent load a replaced entry that is still on the disk")
    void loadsNoReplacedEntry() {
        node.close();
        RaftConfig small =
                SteppedNode.config().maxCommandBytes(1024).maxPendingBytes(2048).build();
        node = new SteppedNode(voters(1, 2, 3), small, new MemoryStorage()).start();
        String large = "x".repeat(1024);
        node.receive(append(1, THREE, at(0, 0), 0, large, "replaced"));
        // The log agent stalls from here on, and the new entry 2 does not fit into the apply queue.
        node.transport.receive(append(3, TWO, at(1, 1), 2, large));
        List.of("consensus", "apply", "apply").forEach(node.agents::step);
        assertThat(node.status().appliedIndex()).isEqualTo(1);
        List<Long> appliedAfter = new ArrayList<>();
        node.recorder.before = () -> appliedAfter.add(node.status().appliedIndex());
        node.agents.makeEager("apply", "load");

        node.transport.receive(chunk(0, content.length));
        List.of("consensus", "snapshot", "consensus").forEach(node.agents::step);

        assertThat(node.status().appliedIndex()).isEqualTo(100);
        assertThat(appliedAfter).isEmpty();
    }

    @Test
    @DisplayName("cancels the retry of a failed local snapshot")
    void leavesNothingToTryAgain() {
        node.close();
        node = new SteppedNode(
                voters(1, 2, 3),
                SteppedNode.config()
                        .snapshots(SnapshotConfig.builder()
                                .everyEntries(1)
                                .trailingEntries(0)
                                .build())
                        .build(),
                new MemoryStorage());
        node.recorder.takesSnapshots = true;
        node.recorder.writeFailure = Optional.of(new IOException("no more checkpoints"));
        node.start();
        EntryRun run = EntryRun.of(1, 3, EntryKind.COMMAND, List.of(SteppedNode.bytes("c")));
        node.receive(new AppendEntries(3, TWO, ONE, LogPosition.ZERO, List.of(run), 1));
        assertThat(node.agents.nanosToDeadline("apply")).isPositive().isLessThan(Long.MAX_VALUE);

        install();
        node.advance(Duration.ofMinutes(2));

        assertThat(node.agents.nanosToDeadline("apply")).isEqualTo(Long.MAX_VALUE);
    }

    // --- chunks ---

    @Test
    @DisplayName("arrives in chunks, each answered with the bytes received, and the last with an acknowledgement")
    void arrivesInChunks() {
        node.receive(chunk(0, 0));
        assertThat(reportedByteCounts()).containsExactly(0L);
        node.receive(chunk(0, 500));
        assertThat(reportedByteCounts()).containsExactly(500L);
        assertThat(node.node.snapshots().latest()).isEmpty();

        node.receive(chunk(500, content.length));

        List<Message> sent = node.transport.takeSent();
        assertThat(sent)
                .filteredOn(message -> !(message instanceof VersionReport))
                .containsExactly(new AppendEntriesAccepted(3, ONE, TWO, 100, storeId()));
        assertThat(node.node.snapshots().latest()).hasValue(snapshot);
        assertThat(node.status().appliedIndex()).isEqualTo(100);
        assertThat(node.status().membership()).isEqualTo(LATER);
        assertThat(node.recorder.applied).hasSize(100).endsWith("state of 100");
    }

    private long storeId() {
        return node.node.identity().storeId();
    }

    @Test
    @DisplayName("is acknowledged only once it is durably installed, and before the entries that follow it")
    void durable() {
        node.receive(chunk(0, 500));
        node.transport.takeSent();
        node.transport.receive(chunk(500, content.length));
        node.agents.step("consensus");
        node.agents.step("snapshot");
        node.agents.step("consensus");
        node.transport.receive(append(3, TWO, at(100, 3), 101, "next"));
        node.agents.step("consensus");
        assertThat(node.transport.takeSent()).noneMatch(AppendEntriesAccepted.class::isInstance);
        node.trace.clear();

        node.agents.runAll();

        assertThat(node.trace)
                .containsSubsequence(
                        "install " + snapshot, "append 101..101", "sync", "send AppendEntriesAccepted to 2");
        assertThat(node.recorder.applied).hasSize(101).endsWith("101:next");
    }

    @Test
    @DisplayName("ignores a duplicate or misplaced chunk, and takes only the new part of an overlapping one")
    void wrongPlace() {
        node.receive(chunk(0, 500));
        node.receive(chunk(0, 500));
        node.receive(chunk(700, 900));
        node.receive(chunk(0, 700));
        assertThat(reportedByteCounts()).containsExactly(500L, 500L, 500L, 700L);

        node.receive(chunk(500, content.length));

        assertThat(node.status().appliedIndex()).isEqualTo(100);
    }

    @Test
    @DisplayName("resumes at the same offset after a restart, even with another leader")
    void resumed() {
        node.receive(chunk(0, 500));
        node.close();
        node = started();

        node.receive(chunk(4, THREE, 0, 0));
        assertThat(reportedByteCounts()).containsExactly(500L);
        node.receive(chunk(4, THREE, 500, content.length));

        assertThat(node.status().appliedIndex()).isEqualTo(100);
    }

    @Test
    @DisplayName("resumes at the same offset after the node has taken its own snapshot")
    void ownInBetween() {
        node.receive(append(3, TWO, LogPosition.ZERO, 2, "a", "b"));
        node.receive(chunk(0, 500));
        CompletableFuture<SnapshotInfo> own = node.node.snapshots().trigger();
        node.agents.runAll();
        assertThat(own).isCompletedWithValueMatching(info -> info.index() == 2);
        reportedByteCounts();

        node.receive(chunk(0, 0));

        assertThat(reportedByteCounts()).containsExactly(500L);
        node.receive(chunk(500, content.length));
        assertThat(node.node.snapshots().latest()).hasValue(snapshot);
    }

    @Test
    @DisplayName("keeps the node from being ready until it is installed")
    void notReadyMeanwhile() {
        node.receive(chunk(0, 1));
        RaftHealth during = node.node.health();

        node.receive(chunk(1, content.length));

        assertThat(during.ready()).isFalse();
        assertThat(during.has(RaftHealth.Kind.BEHIND)).isTrue();
        assertOnlyLacksStoreIds();
    }

    @Test
    @DisplayName("that was corrupted in transit is received again from the start")
    void isReceivedAgainAfterCorruptionInTransit() {
        byte[] other = content("state, of");
        node.receive(new InstallSnapshot(
                3, TWO, ONE, snapshot, 0, SnapshotBytes.of(ByteBuffer.wrap(other, 0, content.length))));
        later(Duration.ofSeconds(1));
        assertThat(reportedByteCounts()).containsExactly(0L);
        assertThat(node.recorder.applied).isEmpty();

        node.receive(new Heartbeat(3, TWO, ONE, 0, 1)); // the leader is still alive
        install();

        assertThat(node.status().appliedIndex()).isEqualTo(100);
    }

    @Test
    @DisplayName("is requested again after a pause if a chunk cannot be written, and the node keeps running")
    void diskFails() {
        node.receive(chunk(0, 500));
        reportedByteCounts();
        node.storage.fail("write at");
        node.receive(chunk(500, 900));
        assertThat(reportedByteCounts()).isEmpty();
        later(Duration.ofSeconds(1));
        assertThat(reportedByteCounts()).containsExactly(500L);
        node.storage.fail("nothing");

        node.receive(chunk(500, content.length));

        assertThat(node.status().appliedIndex()).isEqualTo(100);
        assertThat(node.node.terminated()).isNotDone();
    }

    @Test
    @DisplayName("that cannot be made durable is tried again without being sent again")
    void commitFails() {
        node.storage.fail("commit");
        install();
        later(Duration.ofSeconds(1));
        assertThat(reportedByteCounts()).containsExactly((long) content.length);
        node.storage.fail("nothing");

        node.receive(new Heartbeat(3, TWO, ONE, 0, 1)); // the leader is still alive
        node.receive(chunk(content.length, content.length));

        assertThat(node.status().appliedIndex()).isEqualTo(100);
    }

    private void later(Duration time) {
        node.advance(time);
        node.agents.step("snapshot");
        node.agents.runAll();
    }

    // --- what it does to the state machine ---

    @Test
    @DisplayName("fails the pending proposals that it replaces with an unknown outcome")
    void pendingProposals() {
        node.close();
        SteppedNode leader = new SteppedNode(3, CONFIG).start().lead();
        node = leader;
        CompletableFuture<Applied> uncommitted = leader.propose("x");
        leader.agents.step("consensus");
        CompletableFuture<List<String>> read =
                leader.node.read(ReadPolicy.LOCAL, 100, () -> List.copyOf(leader.recorder.applied));
        leader.agents.runAll();
        assertThat(read).isNotDone();

        install();

        assertThat(failureOf(uncommitted)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(read).isCompletedWithValueMatching(applied -> applied.size() == 100);
    }

    @Test
    @DisplayName("fails commands that were committed here but not applied, because their results are lost")
    void committedButNotApplied() {
        node.close();
        SteppedNode leader = new SteppedNode(3, CONFIG).start().lead();
        node = leader;
        CompletableFuture<Applied> first = leader.propose("x");
        CompletableFuture<Applied> second = leader.propose("y");
        leader.agents.step("consensus");
        leader.agents.step("log");
        leader.agents.step("consensus");
        leader.transport.receive(new AppendEntriesAccepted(
                leader.status().term(), TWO, ONE, leader.status().lastIndex()));
        leader.agents.step("consensus");
        assertThat(leader.status().commitIndex()).isEqualTo(leader.status().lastIndex());

        leader.transport.receive(chunk(0, content.length));
        for (int i = 0; i < 3; i++) {
            leader.agents.step("consensus");
            leader.agents.step("snapshot");
            leader.agents.step("log");
        }
        assertThat(first).isNotDone();
        leader.agents.runAll();

        assertThat(failureOf(first)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(failureOf(second)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(leader.recorder.applied).hasSize(100);
        assertThat(leader.running().pendingBytes()).isZero();
    }

    @Test
    @DisplayName("may replace entries that the apply agent was about to load, without stopping the node")
    void loadsThatFail() {
        RaftConfig noRoom =
                SteppedNode.config().maxCommandBytes(20).maxPendingBytes(20).build();
        node.close();
        node = new SteppedNode(3, noRoom).start();
        node.transport.receive(append(3, TWO, LogPosition.ZERO, 1, "a"));
        node.agents.step("consensus");
        node.transport.receive(append(3, TWO, at(1, 3), 2, "b"));
        node.agents.step("consensus");
        node.agents.step("log");
        node.agents.step("consensus");
        node.agents.step("apply");
        node.agents.step("apply"); // wants entry 2 loaded
        node.transport.receive(chunk(0, content.length));
        for (int i = 0; i < 3; i++) {
            node.agents.step("consensus");
            node.agents.step("snapshot");
            node.agents.step("log");
        }
        assertThat(node.trace).contains("install " + snapshot);

        node.agents.runAll();

        assertThat(node.trace).anyMatch(line -> line.startsWith("read 2.."));
        assertThat(node.node.terminated()).isNotDone();
        assertThat(node.recorder.applied).hasSize(100);
    }

    @Test
    @DisplayName("blocks an operator's snapshot request while it is being installed")
    void triggerMeanwhile() {
        node.receive(append(3, TWO, LogPosition.ZERO, 1, "a"));
        node.transport.receive(chunk(0, content.length));
        for (int i = 0; i < 3; i++) {
            node.agents.step("consensus");
            node.agents.step("snapshot");
        }

        CompletableFuture<SnapshotInfo> refused = node.node.snapshots().trigger();
        node.agents.runAll();

        assertThat(failureOf(refused))
                .isInstanceOfSatisfying(
                        io.balsa.raft.ChangeRefusedException.class,
                        e -> assertThat(e.reason()).isEqualTo(ChangeRefusal.SNAPSHOT_IN_PROGRESS));
    }

    @Test
    @DisplayName("is restored at the next start if the node stopped during the installation")
    void restart() {
        node.transport.receive(chunk(0, content.length));
        node.agents.step("consensus");
        node.agents.step("snapshot"); // it is there, but the log does not know of it
        node.agents.makeSlowToStop("consensus");
        node.agents.makeSlowToStop("log");
        node.close();
        store.loseUnsynced();

        node = started();

        assertThat(node.status().appliedIndex()).isEqualTo(100);
        assertThat(node.status().lastIndex()).isEqualTo(100);
        assertThat(node.recorder.applied).hasSize(100);
        assertThat(node.status().membership()).isEqualTo(LATER);
    }

    @Test
    @DisplayName("makes the node unready while it is restored, and stalled only if the restore stops reading")
    void slowRestore() {
        byte[] large = content("x".repeat(2500)); // four buffers
        List<RaftHealth> seen = new ArrayList<>();
        AtomicLong round = new AtomicLong();
        node.recorder.afterRestoreRead = () -> {
            for (int i = 0; i < (seen.size() < 3 ? 30 : 60); i++) {
                node.pause(Duration.ofMillis(100));
                node.transport.receive(new Heartbeat(3, TWO, ONE, 0, round.incrementAndGet()));
                node.agents.step("consensus");
            }
            seen.add(node.node.health());
        };

        node.receive(new InstallSnapshot(3, TWO, ONE, describe(large), 0, SnapshotBytes.of(ByteBuffer.wrap(large))));

        assertThat(seen)
                .extracting(health -> health.has(RaftHealth.Kind.STALLED))
                .containsExactly(false, false, false, true);
        assertThat(seen).allMatch(health -> !health.ready() && health.has(RaftHealth.Kind.BEHIND));
        assertThat(node.node.health().ready()).isTrue();
    }

    /** The scripted leader's membership names no store. */
    private void assertOnlyLacksStoreIds() {
        assertThat(node.node.health().problems())
                .extracting(RaftHealth.Problem::kind)
                .containsExactly(RaftHealth.Kind.BOOTSTRAP_INCOMPLETE);
    }
}
