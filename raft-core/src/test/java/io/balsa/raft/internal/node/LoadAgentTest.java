package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.ONE;
import static io.balsa.raft.internal.node.SteppedNode.THREE;
import static io.balsa.raft.internal.node.SteppedNode.TWO;
import static io.balsa.raft.internal.node.SteppedNode.append;
import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.StorageException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("LoadAgentTest: The load agent")
class LoadAgentTest {

    private static final RaftConfig NO_CACHE =
            SteppedNode.config().maxBatchBytes(1024).logCacheBytes(1024).build();

    @AutoClose
    private final SteppedNode leader = SteppedNode.withoutHistoryId(5, NO_CACHE).start();

    private final List<CompletableFuture<?>> proposals = new ArrayList<>();

    /** A leader that has written more than it holds in memory, when a follower turns out to have next to nothing. */
    @BeforeEach
    void aFollowerLags() {
        leader.elect();
        for (int i = 0; i < 20; i++) {
            proposals.add(leader.node.propose(bytes(200)));
            leader.agents.runAll();
        }
        leader.transport.takeSent();
        leader.transport.receive(new AppendEntriesAccepted(1, THREE, ONE, 1));
        leader.agents.step("consensus");
    }

    @Test
    @DisplayName("reads for a follower what is no longer in memory")
    void readsForAFollower() {
        leader.agents.runAll();

        assertThat(leader.trace).anyMatch(line -> line.startsWith("read 2.."));
        assertThat(leader.transport.takeSent())
                .anySatisfy(message -> assertThat(message).isInstanceOfSatisfying(AppendEntries.class, append -> {
                    assertThat(append.to()).isEqualTo(THREE);
                    assertThat(append.previous().index()).isEqualTo(1);
                    assertThat(append.runs()).isNotEmpty();
                }));
    }

    @Test
    @DisplayName("does not stop a deposed leader if the entries to load for a follower are gone")
    void entriesThatAreGone() {
        leader.transport.receive(append(9, TWO, LogPosition.ZERO, 0, "other"));
        leader.agents.step("consensus");
        leader.agents.step("log");

        leader.agents.runAll();

        assertThat(leader.trace).anyMatch(line -> line.startsWith("read 2.."));
        assertThat(leader.node.terminated()).isNotDone();
        assertThat(leader.status().lastIndex()).isEqualTo(1);
    }

    @Test
    @DisplayName("stops a leader that cannot read uncommitted entries")
    void unreadableUncommittedEntriesStopTheLeader() {
        leader.storage.fail("read");

        leader.agents.runAll();

        assertThat(failureOf(leader.node.terminated())).isInstanceOf(StorageException.class);
        assertThat(proposals).allSatisfy(proposal -> assertThat(proposal).isCompletedExceptionally());
    }

    @Test
    @DisplayName("has a snapshot sent in place of applied entries that cannot be read")
    void replacesUnreadableEntries() {
        leader.recorder.takesSnapshots = true;
        leader.agents.runAll();
        leader.receive(new AppendEntriesAccepted(1, TWO, ONE, 21));
        leader.receive(new AppendEntriesAccepted(1, THREE, ONE, 21));
        leader.storage.fail("read");
        NodeId lagging = NodeId.of(4);

        leader.receive(new AppendEntriesAccepted(1, lagging, ONE, 1));
        for (int round = 1; round <= 3; round++) {
            leader.advance(Duration.ofMillis(100));
            leader.receive(new HeartbeatReply(1, lagging, ONE, round));
        }

        assertThat(leader.node.terminated()).isNotDone();
        assertThat(leader.node.health().has(RaftHealth.Kind.STORE_CORRUPT)).isFalse();
        assertThat(leader.transport.takeSent())
                .anyMatch(message ->
                        message instanceof InstallSnapshot chunk && chunk.to().equals(lagging));
    }
}
