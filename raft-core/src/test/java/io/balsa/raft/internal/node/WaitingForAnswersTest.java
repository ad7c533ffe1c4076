package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.ONE;
import static io.balsa.raft.internal.node.SteppedNode.TWO;
import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.BatchConfig;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A leader with "a" on its way: its disk had it for 3 ms, and no follower has answered yet. */
@DisplayName("WaitingForAnswersTest: A proposal made while other commands are in flight")
class WaitingForAnswersTest {

    private static final Duration WRITE = Duration.ofMillis(3);

    @AutoClose
    private final SteppedNode node = new SteppedNode(3);

    private long round = 1;

    @BeforeEach
    void begin() {
        node.start().lead();
        node.trace.clear();
        var _ = node.propose("a");
        write(WRITE);
    }

    /** Writes the proposed commands, with a disk write that takes this long. */
    private void write(Duration time) {
        node.agents.step("consensus");
        node.pause(time);
        node.agents.runAll();
    }

    private CompletableFuture<Applied> ask(String command) {
        CompletableFuture<Applied> future = node.propose(command);
        node.agents.runAll();
        return future;
    }

    private List<String> appends() {
        return node.trace.stream().filter(line -> line.startsWith("append")).toList();
    }

    @Test
    @DisplayName("waits until they complete, and is batched with the other waiting proposals")
    void together() {
        CompletableFuture<Applied> b = ask("b");
        CompletableFuture<Applied> c = ask("c");
        List<String> before = appends();
        node.acknowledge();
        List<String> after = appends();
        node.acknowledge();

        assertThat(before).containsExactly("append 2..2");
        assertThat(after).containsExactly("append 2..2", "append 3..4");
        assertThat(List.of(b, c)).allSatisfy(future -> assertThat(future).isCompleted());
    }

    @Test
    @DisplayName("is batched with the proposals of all their callbacks, however many there are")
    void withCallbacks() {
        node.acknowledge();
        node.warmUp();
        for (int i = 0; i < 100; i++) {
            var followed = node.propose("command").thenAccept(applied -> {
                var _ = node.propose("next");
            });
            assertThat(followed).isNotDone();
        }
        write(WRITE);
        var _ = ask("b");

        node.agents.makeEager("consensus"); // as if it were awake before the next answer is given
        node.acknowledge();

        assertThat(appends()).containsExactly("append 203..302", "append 303..403");
    }

    private void commitSixteen() {
        node.acknowledge();
        for (int i = 0; i < 16; i++) {
            var _ = node.propose("command");
        }
        write(WRITE);
        node.acknowledge();
        node.trace.clear();
    }

    @Test
    @DisplayName("forms one batch when most callers of the last one return on their own threads")
    void refills() {
        commitSixteen();
        for (int i = 0; i < 14; i++) {
            assertThat(appends()).isEmpty();
            var _ = ask("next");
        }

        assertThat(appends()).containsExactly("append 19..32");
    }

    @Test
    @DisplayName("waits only briefly for callers that do not return")
    void refillEnds() {
        commitSixteen();
        var _ = ask("next");
        Duration allowance = Duration.ofNanos(14 * 20_000);
        assertThat(node.agents.nanosToDeadline("consensus")).isEqualTo(allowance.toNanos());

        node.advance(allowance);

        assertThat(appends()).containsExactly("append 19..19");
    }

    @Test
    @DisplayName("does not wait on a leader that has been idle since a large batch")
    void noRefillWhenIdle() {
        commitSixteen();
        node.pause(Duration.ofMillis(2));

        var _ = ask("next");

        assertThat(appends()).containsExactly("append 19..19");
    }

    @Test
    @DisplayName("waits no longer than two disk writes take")
    void notForTooLong() {
        var _ = ask("b");
        long sleeps = node.agents.nanosToDeadline("consensus");
        node.advance(WRITE);
        List<String> before = appends();
        node.advance(WRITE);

        assertThat(sleeps).isEqualTo(WRITE.multipliedBy(2).toNanos());
        assertThat(before).containsExactly("append 2..2");
        assertThat(appends()).containsExactly("append 2..2", "append 3..3");
    }

    private void heartbeatWithRoundTrip(Duration roundTrip) {
        node.advance(Duration.ofMillis(100));
        node.pause(roundTrip);
        node.receive(new HeartbeatReply(node.status().term(), TWO, ONE, ++round, 0, 0));
    }

    /** Commits this many commands in turn, each a round trip after its write, and leaves one more in flight. */
    private void commitWithRoundTrip(int commands, Duration roundTrip) {
        for (int i = 0; i < commands; i++) {
            node.pause(roundTrip);
            node.acknowledge();
            var _ = node.propose("command");
            write(WRITE);
        }
        node.trace.clear();
    }

    @Test
    @DisplayName("does not wait for distant followers, but keeps a sixth of the commit time from the previous batch")
    void distantFollowers() {
        heartbeatWithRoundTrip(Duration.ofMillis(6));
        commitWithRoundTrip(8, Duration.ofMillis(6));

        List<CompletableFuture<Applied>> asked = List.of(ask("b"), ask("c"), ask("d"));
        node.advance(Duration.ofNanos(1_499_999));
        assertThat(appends()).containsExactly("append 11..11");
        node.advance(Duration.ofNanos(1));

        assertThat(appends()).containsExactly("append 11..11", "append 12..13");
        assertThat(asked).noneMatch(CompletableFuture::isDone);
    }

    @Test
    @DisplayName("still waits if only load makes commits and heartbeats slow")
    void slowCommits() {
        heartbeatWithRoundTrip(Duration.ofMillis(5));
        heartbeatWithRoundTrip(Duration.ofMillis(1));
        heartbeatWithRoundTrip(Duration.ofMillis(5));
        commitWithRoundTrip(20, Duration.ofMillis(5));

        var _ = ask("b");

        assertThat(appends()).isEmpty();
    }

    @Test
    @DisplayName("waits again once the followers are nearby")
    void nearbyAgain() {
        heartbeatWithRoundTrip(Duration.ofMillis(5));
        commitWithRoundTrip(8, Duration.ofMillis(5));
        heartbeatWithRoundTrip(Duration.ofMillis(1));
        commitWithRoundTrip(8, Duration.ofMillis(1));

        var _ = ask("b");

        assertThat(appends()).isEmpty();
    }

    @Test
    @DisplayName("waits at most 20 ms, even after a disk stall")
    void notForAStalledDisk() {
        node.acknowledge();
        var written = node.propose("b");
        write(Duration.ofMillis(50));

        var waiting = ask("c");

        assertThat(node.agents.nanosToDeadline("consensus"))
                .isEqualTo(Duration.ofMillis(20).toNanos());
        assertThat(List.of(written, waiting)).noneMatch(CompletableFuture::isDone);
    }

    @Test
    @DisplayName("does not wait once a batch is full")
    void enough() {
        node.node.batching(new BatchConfig(2, 1000, Duration.ZERO));

        var first = ask("b");
        List<String> before = appends();
        var second = ask("c");

        assertThat(before).containsExactly("append 2..2");
        assertThat(appends()).containsExactly("append 2..2", "append 3..4");
        assertThat(List.of(first, second)).noneMatch(CompletableFuture::isDone);
    }

    @Test
    @DisplayName("does not wait if the batch size is one command")
    void switchedOff() {
        node.node.batching(new BatchConfig(1, 1, Duration.ZERO));

        var _ = ask("b");

        assertThat(appends()).containsExactly("append 2..2", "append 3..3");
    }

    @Test
    @DisplayName("also waits for the configured delay, if that is longer")
    void withDelay() {
        node.node.batching(new BatchConfig(10, 1000, Duration.ofMillis(20)));

        var _ = ask("b");
        node.acknowledge();
        long sleeps = node.agents.nanosToDeadline("consensus");
        List<String> before = appends();
        node.advance(Duration.ofMillis(20));

        assertThat(sleeps).isEqualTo(Duration.ofMillis(20).toNanos());
        assertThat(before).containsExactly("append 2..2");
        assertThat(appends()).containsExactly("append 2..2", "append 3..3");
    }

    @Test
    @DisplayName("is refused when the leader is deposed meanwhile")
    void deposed() {
        CompletableFuture<Applied> waiting = ask("b");

        node.receive(new Heartbeat(node.status().term() + 1, TWO, ONE, 0, 1));

        assertThat(failureOf(waiting)).isInstanceOf(NotLeaderException.class);
        assertThat(appends()).containsExactly("append 2..2");
    }

    @Test
    @DisplayName("is appended before a leadership transfer, which would reject it")
    void transfer() {
        CompletableFuture<Applied> waiting = ask("b");

        var _ = node.node.transferLeadership(2);
        node.agents.runAll();
        node.acknowledge();

        assertThat(waiting).isCompleted();
    }

    @Test
    @DisplayName("also waits for an entry that has no caller, such as a new leader's no-op")
    void afterNoOp() {
        node.receive(new Heartbeat(node.status().term() + 1, TWO, ONE, 0, 1));
        node.advance(Duration.ofSeconds(3));
        node.transport.receive(new RequestVoteReply(node.status().term(), TWO, ONE, true));
        write(WRITE);
        assertThat(node.status().isLeader()).isTrue();

        CompletableFuture<Applied> first = ask("b");
        List<String> before = appends();
        node.acknowledge();
        List<String> after = appends();

        assertThat(before).containsExactly("append 2..2", "append 3..3");
        assertThat(after).containsExactly("append 2..2", "append 3..3", "append 4..4");
        assertThat(first).isNotDone();
    }
}
