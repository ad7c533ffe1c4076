package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.ONE;
import static io.balsa.raft.internal.node.SteppedNode.TWO;
import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.internal.core.message.ReadReply;
import io.balsa.raft.storage.LogPosition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A follower asks the leader once for each group of reads. The first was just confirmed, and its apply agent has not served it yet. */
@DisplayName("ReadBatchingTest: Reads that arrive while earlier reads are about to complete")
class ReadBatchingTest {

    @AutoClose
    private final SteppedNode follower = new SteppedNode(3);

    private final List<String> answers = new ArrayList<>();
    private CompletableFuture<String> next = new CompletableFuture<>();

    @BeforeEach
    void confirmFirst() {
        follower.start();
        follower.receive(SteppedNode.append(1, TWO, LogPosition.ZERO, 1, "a"));
        var followed = follower.read(() -> "first").thenAccept(first -> {
            answers.add(first);
            next = follower.read(() -> "asked by a callback");
        });
        follower.agents.runAll();
        answer(follower.takeReadRequests().get(0));
        assertThat(followed).isNotDone();
    }

    /** The leader answers, but only the consensus agent does something then. */
    private void answer(long question) {
        follower.transport.receive(new ReadReply(1, TWO, ONE, question, 1));
        follower.agents.step("consensus");
    }

    @Test
    @DisplayName("wait for them, and are batched with the reads that their callbacks issue")
    void goTogether() {
        CompletableFuture<String> late = follower.read(() -> "late");
        follower.agents.step("consensus");
        assertThat(follower.takeReadRequests()).isEmpty();

        follower.agents.runAll();
        List<Long> questions = follower.takeReadRequests();
        assertThat(questions).hasSize(1);
        answer(questions.get(0));
        follower.agents.runAll();

        assertThat(answers).containsExactly("first");
        assertThat(late).isCompletedWithValue("late");
        assertThat(next).isCompletedWithValue("asked by a callback");
    }

    @Test
    @DisplayName("wait at most a millisecond, for which the agent wakes up")
    void doNotWaitForLong() {
        var _ = follower.read(() -> "late");
        follower.agents.step("consensus");

        follower.pause(Duration.ofNanos(999_999));
        follower.agents.step("consensus");
        assertThat(follower.takeReadRequests()).isEmpty();
        assertThat(follower.agents.nanosToDeadline("consensus")).isEqualTo(1);
        follower.pause(Duration.ofNanos(1));
        follower.agents.step("consensus");

        assertThat(follower.takeReadRequests()).hasSize(1);
    }

    @Test
    @DisplayName("fail when the node is closed meanwhile")
    void failAtTheEnd() {
        CompletableFuture<String> late = follower.read(() -> "late");
        follower.agents.step("consensus");

        follower.close();

        assertThat(failureOf(late)).isInstanceOf(NodeStoppedException.class);
    }
}
