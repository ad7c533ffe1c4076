package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.ONE;
import static io.balsa.raft.internal.node.SteppedNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.BatchConfig;
import io.balsa.raft.internal.core.message.ReadReply;
import io.balsa.raft.internal.runtime.request.Proposal;
import io.balsa.raft.storage.LogPosition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("CallbackRequestsTest: Requests made from callbacks")
class CallbackRequestsTest {

    @AutoClose
    private final SteppedNode node = new SteppedNode(1);

    @BeforeEach
    void start() {
        node.start();
    }

    /** Proposes {@code count} commands at once, each with a callback that proposes another. Returns the resulting appends. */
    private List<String> appendsOf(int count, Runnable afterEach) {
        for (int i = 0; i < count; i++) {
            var followed = node.propose("command").thenAccept(applied -> {
                var _ = node.propose("next");
                afterEach.run();
            });
            assertThat(followed).isNotDone();
        }
        node.agents.step("consensus");
        node.trace.clear();
        node.agents.makeEager("consensus"); // as if it were awake before the next answer is given
        node.agents.runAll();
        return node.trace.stream().filter(line -> line.startsWith("append")).toList();
    }

    @Test
    @DisplayName("share one read index request to the leader if they are reads")
    void readTogether() {
        try (SteppedNode follower = new SteppedNode(3).start()) {
            follower.receive(SteppedNode.append(1, TWO, LogPosition.ZERO, 1, "a"));
            for (int i = 0; i < 20; i++) {
                var followed = follower.read(() -> "first").thenAccept(read -> {
                    var _ = follower.read(() -> "next");
                });
                assertThat(followed).isNotDone();
            }
            follower.agents.runAll();
            List<Long> questions = follower.takeReadRequests();
            assertThat(questions).hasSize(1);

            follower.agents.makeEager("consensus"); // as if it were awake before the next answer is given
            follower.receive(new ReadReply(1, TWO, ONE, questions.get(0), 1));

            assertThat(follower.takeReadRequests()).hasSize(1);
        }
    }

    @Test
    @DisplayName("are appended as one batch if the callbacks ran for one batch")
    void goTogether() {
        assertThat(appendsOf(20, () -> {})).containsExactly("append 2..21", "append 22..41");
    }

    @Test
    @DisplayName("are submitted after 64 callbacks, without waiting for the rest of a large batch")
    @Tag("long")
    void doNotWaitForAll() {
        node.warmUp();

        assertThat(appendsOf(100, () -> {})).containsExactly("append 202..301", "append 302..365", "append 366..401");
    }

    @Test
    @DisplayName("are appended in batches of 64 if the leader does not hold proposals")
    void goOnInParts() {
        node.warmUp();
        node.node.batching(new BatchConfig(1, 1, Duration.ZERO));

        assertThat(appendsOf(200, () -> {}))
                .containsExactly(
                        "append 202..401", "append 402..465", "append 466..529", "append 530..593", "append 594..601");
    }

    @Test
    @DisplayName("are picked up early if the consensus agent runs for another reason")
    void goWithOthers() {
        List<Long> lengths = new ArrayList<>();

        var _ = appendsOf(2, () -> {
            node.agents.step("consensus");
            lengths.add(node.status().lastIndex());
        });

        assertThat(lengths).startsWith(4L, 5L);
    }

    @Test
    @DisplayName("are refused immediately by a stopped node, even while the callback still runs")
    @Tag("long")
    void areRefusedAfterTheEnd() {
        List<Boolean> answered = new ArrayList<>();
        RunningNode running = node.running();
        node.agents.makeSlowToStop("apply"); // it is in the callback

        var _ = appendsOf(1, () -> {
            node.close();
            Proposal late = new Proposal(SteppedNode.bytes("late"));
            boolean reserved = running.proposals().pending().tryReserve(late.sizeBytes());
            running.admin().consensus().propose(late, null);
            answered.add(reserved && late.future().isDone());
        });

        assertThat(answered).startsWith(true);
    }
}
