package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.ONE;
import static io.balsa.raft.internal.node.SteppedNode.THREE;
import static io.balsa.raft.internal.node.SteppedNode.TWO;
import static io.balsa.raft.internal.node.SteppedNode.append;
import static io.balsa.raft.internal.node.SteppedNode.at;
import static io.balsa.raft.internal.node.SteppedNode.voters;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.Levels;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.internal.core.message.SnapshotBytes;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Checks the events that a steady node must not treat as routine (ADR 107). No time passes after an event, because the
 * next heartbeat would make up for a missed cycle.
 */
final class LeavingRoutineTest {

    private static final History HISTORY = new History(7, false, List.of());
    private static final Levels LEVELS = new Levels(2, 1);

    @AutoClose
    private final SteppedNode node = new SteppedNode(3);

    /** Routine cycles need a committed history at library level 2. */
    @BeforeEach
    void followSteadily() {
        node.start();
        receive(stateEntry(at(0, 0), EntryKind.NO_OP, LEVELS));
        receive(append(1, TWO, at(1, 1), 2, "first"));
        assertThat(node.recorder.applied).containsExactly("2:first");
    }

    @Test
    void anActivationTakesEffect() {
        Levels next = new Levels(3, 1);

        receive(stateEntry(at(2, 1), EntryKind.SESSION, next));

        assertThat(node.node.levels()).contains(next);
    }

    @Test
    void aStoredSnapshotIsInstalledAtOnce() throws IOException {
        receive(snapshotOf("restored"));

        assertThat(node.recorder.applied).containsExactly("restored");
    }

    @Test
    void theEntriesThatASnapshotReplacedAreNotLoaded() throws IOException {
        node.trace.clear();

        receive(snapshotOf("restored"));

        assertThat(node.recorder.applied).containsExactly("restored");
        assertThat(node.trace).noneMatch(operation -> operation.startsWith("read "));
    }

    @Test
    void anAcknowledgementOfALaggingFollowerWakesTheLeader() {
        elect();
        receive(accepted(TWO, 3));
        CompletableFuture<Applied> command = node.propose("x");
        node.agents.runAll();
        receive(accepted(TWO, 4));
        assertThat(command).isCompleted();
        node.transport.takeSent();
        node.agents.makeEager("consensus");

        deliver(accepted(THREE, 3));

        assertThat(node.transport.takeSent())
                .anyMatch(message -> message instanceof AppendEntries entries
                        && entries.to().equals(THREE)
                        && entries.lastIndex() == 4);
    }

    /** Makes the node the leader of term 2, with its no-op at index 3. */
    private void elect() {
        node.advance(Duration.ofSeconds(3));
        receive(new RequestVoteReply(2, TWO, ONE, true));
        assertThat(node.status().isLeader()).isTrue();
    }

    private static AppendEntriesAccepted accepted(NodeId follower, long matchIndex) {
        return new AppendEntriesAccepted(2, follower, ONE, matchIndex);
    }

    /** Appends and commits an entry that sets the levels, and names this node's store. */
    private AppendEntries stateEntry(LogPosition previous, EntryKind kind, Levels levels) {
        Map<NodeId, Long> stores = Map.of(ONE, node.node.identity().storeId(), TWO, 0L, THREE, 0L);
        byte[] state = new GroupState(levels, HISTORY, true, new TreeMap<>(stores)).encode();
        EntryRun run = EntryRun.of(previous.index() + 1, 1, kind, List.of(state));
        return new AppendEntries(1, TWO, ONE, previous, List.of(run), run.lastIndex());
    }

    private static InstallSnapshot snapshotOf(String state) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SnapshotContent.write(out, false, List.of(), to -> to.write(SteppedNode.bytes(state)));
        byte[] content = out.toByteArray();
        CRC32C crc = new CRC32C();
        crc.update(content);
        SnapshotInfo info = new SnapshotInfo(at(100, 1), 0, voters(1, 2, 3), content.length, (int) crc.getValue());
        return new InstallSnapshot(1, TWO, ONE, info, 0, SnapshotBytes.of(ByteBuffer.wrap(content)));
    }

    private void receive(Message message) {
        deliver(message);
        node.agents.runAll();
    }

    /** Queues a stamped message. Only eager agents run. */
    private void deliver(Message message) {
        node.transport.receive(HISTORY, LEVELS, message);
    }
}
