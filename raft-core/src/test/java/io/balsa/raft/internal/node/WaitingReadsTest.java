package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.ONE;
import static io.balsa.raft.internal.node.SteppedNode.TWO;
import static io.balsa.raft.internal.node.SteppedNode.append;
import static io.balsa.raft.internal.node.SteppedNode.at;
import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.ReadReply;
import io.balsa.raft.internal.core.message.ReadRequest;
import io.balsa.raft.storage.LogPosition;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("WaitingReadsTest: A follower")
class WaitingReadsTest {

    private static final RaftConfig CONFIG =
            SteppedNode.config().maxPendingReads(2).build();

    @AutoClose
    private final SteppedNode node = new SteppedNode(3, CONFIG).start();

    @BeforeEach
    void twoAreApplied() {
        node.receive(append(1, TWO, LogPosition.ZERO, 2, "a", "b", "c"));
    }

    private List<String> applied() {
        return List.copyOf(node.recorder.applied);
    }

    @Test
    @DisplayName("serves a local read at once, or once it has applied the requested minimum index")
    void readYourWrites() {
        CompletableFuture<List<String>> any = node.node.read(ReadPolicy.LOCAL, 0, this::applied);
        CompletableFuture<List<String>> own = node.node.read(ReadPolicy.LOCAL, 3, this::applied);
        node.agents.runAll();
        assertThat(any).isCompletedWithValue(List.of("1:a", "2:b"));
        assertThat(own).isNotDone();

        node.receive(append(1, TWO, at(3, 1), 3));

        assertThat(own).isCompletedWithValue(List.of("1:a", "2:b", "3:c"));
    }

    @Test
    @DisplayName("serves a linearizable read only after it has applied the requested minimum index")
    void linearizableWithMinimum() {
        CompletableFuture<List<String>> read = node.node.read(ReadPolicy.LINEARIZABLE, 3, this::applied);
        node.agents.runAll();
        allow(2);
        assertThat(read).isNotDone();

        node.receive(append(1, TWO, at(3, 1), 3));

        assertThat(read).isCompletedWithValue(List.of("1:a", "2:b", "3:c"));
    }

    /** The leader says from which index on this node may read. */
    private void allow(long index) {
        for (Message message : node.transport.takeSent()) {
            if (message instanceof ReadRequest request) {
                node.receive(new ReadReply(1, TWO, ONE, request.id(), index));
            }
        }
    }

    @Test
    @DisplayName("completes awaitApplied when the index is applied, or at once if it already is")
    void awaitApplied() {
        CompletableFuture<Long> two = node.node.awaitApplied(2);
        CompletableFuture<Long> three = node.node.awaitApplied(3);
        node.agents.runAll();
        assertThat(two).isCompletedWithValue(2L);
        assertThat(three).isNotDone();

        node.receive(append(1, TWO, at(3, 1), 3));

        assertThat(three).isCompletedWithValue(3L);
    }

    @Test
    @DisplayName("passes a barrier when it has applied all that the leader had acknowledged")
    void barrier() {
        CompletableFuture<Void> barrier = node.node.barrier();
        node.agents.runAll();
        allow(4);
        assertThat(barrier).isNotDone();

        node.receive(append(1, TWO, at(3, 1), 4, "d"));

        assertThat(barrier).isCompleted();
        assertThat(applied()).endsWith("4:d");
    }

    @Test
    @DisplayName("limits the waiting reads, refuses a barrier without a leader, and fails all reads when it stops")
    void failures() {
        CompletableFuture<Long> first = node.node.awaitApplied(10);
        CompletableFuture<Long> second = node.node.awaitApplied(10);
        assertThat(failureOf(node.node.awaitApplied(10))).isInstanceOf(ProposalRefusedException.class);
        node.close();
        assertThat(failureOf(first)).isInstanceOf(NodeStoppedException.class);
        assertThat(failureOf(second)).isInstanceOf(NodeStoppedException.class);
        assertThat(failureOf(node.node.awaitApplied(1))).isInstanceOf(NodeStoppedException.class);

        try (SteppedNode lonely = new SteppedNode(3).start()) {
            CompletableFuture<Void> barrier = lonely.node.barrier();
            lonely.agents.runAll();
            assertThat(barrier)
                    .failsWithin(java.time.Duration.ZERO)
                    .withThrowableThat()
                    .withRootCauseInstanceOf(NotLeaderException.class);
        }
    }
}
