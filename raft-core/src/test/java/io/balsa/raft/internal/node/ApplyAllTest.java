package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.ONE;
import static io.balsa.raft.internal.node.SteppedNode.THREE;
import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static io.balsa.raft.internal.node.SteppedNode.voters;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.ApplyFailedException;
import io.balsa.raft.BatchStateMachine;
import io.balsa.raft.Command;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.internal.core.message.HashReport;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Batch apply on a state machine that is not durable. Node 1 applies singly; the others override applyAll. At level 7, an exception
 * stops the node; {@link VerdictsTest} has the later levels.
 */
final class ApplyAllTest {

    private static final BatchStateMachine ECHO = Command::data;

    private final List<Integer> batchSizes = new ArrayList<>();
    private final List<String> proxyCalls = new ArrayList<>();
    private Function<List<Command>, List<byte[]>> batch = ECHO::applyAll;

    @AutoClose
    private final SteppedCluster cluster = new SteppedCluster(
            voters(1, 2, 3),
            SteppedNode.config().transferOnClose(false).divergenceInterval(16).build(),
            new SupportedLevels(7, 1, 1),
            parts -> SteppedNode.replacing(
                    parts, parts.self().equals(ONE) ? intercepted() : new Batching(), NodeParts.Options.DEFAULT));

    private long first;

    private final class Batching implements BatchStateMachine {
        @Override
        public byte[] apply(Command command) {
            return command.data();
        }

        @Override
        public List<byte[]> applyAll(List<Command> commands) {
            batchSizes.add(commands.size());
            return batch.apply(commands);
        }
    }

    private StateMachine intercepted() {
        return (StateMachine) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {StateMachine.class}, (proxy, method, arguments) -> {
                    proxyCalls.add(method.getName());
                    return method.invoke(ECHO, arguments);
                });
    }

    private List<CompletableFuture<Applied>> propose(int count) {
        if (cluster.awaitLeader() != 2) {
            var _ = cluster.server(cluster.awaitLeader()).node.transferLeadership(2);
        }
        cluster.advance(Duration.ofSeconds(1));
        RaftNode leader = cluster.server(2).node;
        first = leader.status().lastIndex() + 1;
        List<CompletableFuture<Applied>> futures = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            futures.add(leader.propose(new byte[] {(byte) i}));
        }
        cluster.advance(Duration.ofSeconds(1));
        return futures;
    }

    private Throwable failureOfThree() {
        propose(3).forEach(future -> assertThat(failureOf(future)).isInstanceOf(OutcomeUnknownException.class));
        return failureOf(cluster.server(2).node.terminated());
    }

    @Test
    void aProxyOfAnOrdinaryStateMachineInterceptsEachCommand() {
        propose(3);

        assertThat(proxyCalls).containsExactly("apply", "apply", "apply");
    }

    @Test
    void aBatchHasTheResultsAndHashesOfSingleApplies() {
        byte[] reused = new byte[1];
        BatchStateMachine reusing = command -> {
            command.buffer().get(reused);
            return reused;
        };
        batch = reusing::applyAll;

        List<CompletableFuture<Applied>> futures = propose(20);

        assertThat(batchSizes).containsExactly(20, 20);
        for (int i = 0; i < futures.size(); i++) {
            assertThat(futures.get(i).getNow(null).result()).containsExactly(i);
        }
        long lastIndex = futures.get(19).join().index();
        List<HashReport> reports = cluster.sent(HashReport.class).stream()
                .filter(report -> report.index() == lastIndex)
                .toList();
        assertThat(reports).extracting(HashReport::from).contains(ONE, THREE);
        assertThat(reports)
                .extracting(HashReport::hash)
                .containsOnly(reports.get(0).hash());
    }

    @Test
    @Tag("long")
    void aBacklogIsOneCallLiveAndInAReplay() {
        propose(0);
        batch = commands -> IntStream.range(0, commands.size())
                .mapToObj(i -> commands.get(i).data())
                .toList();
        cluster.server(2).agents.block("apply");
        List<CompletableFuture<Applied>> futures = IntStream.range(0, 40)
                .mapToObj(i -> cluster.propose(2, "c" + i))
                .toList();
        cluster.advance(Duration.ofMillis(200));
        batchSizes.clear();

        cluster.server(2).agents.unblock("apply");
        cluster.stop(3);
        cluster.start(3);
        cluster.advance(Duration.ofSeconds(1));

        assertThat(batchSizes).containsExactly(40, 40);
        for (int i = 0; i < futures.size(); i++) {
            assertThat(futures.get(i).getNow(null).result()).isEqualTo(bytes("c" + i));
        }
        assertThat(cluster.node(2).divergences()).isEmpty();
    }

    @Test
    void aCallEndsOnceItHasAMebibyte() {
        propose(0);
        cluster.server(2).agents.block("apply");
        for (int i = 0; i < 6; i++) {
            var _ = cluster.propose(2, "x".repeat(300_000));
        }
        cluster.advance(Duration.ofMillis(200));
        batchSizes.clear();

        cluster.server(2).agents.unblock("apply");
        cluster.settle();

        assertThat(batchSizes).containsExactly(4, 2);
    }

    @Test
    void theDefaultLoopNamesTheFailedCommand() {
        BatchStateMachine failsAtSecond = command -> new byte[-command.data()[0]];
        batch = failsAtSecond::applyAll;

        assertThat(failureOfThree())
                .isInstanceOf(NegativeArraySizeException.class)
                .hasSuppressedException(new ApplyFailedException(first + 1, first + 1));
    }

    @Test
    void aBatchCanNameTheFailedCommand() {
        batch = commands -> {
            throw new ApplyFailedException(commands.get(2).index(), new ArithmeticException());
        };

        assertThat(failureOfThree())
                .hasMessage("the state machine failed at index " + (first + 2))
                .hasNoSuppressedExceptions();
    }

    @Test
    void aBatchThatFailsAsAWholeNamesItsRange() {
        batch = commands -> {
            throw new StackOverflowError();
        };

        assertThat(failureOfThree())
                .isInstanceOf(StackOverflowError.class)
                .hasSuppressedException(new ApplyFailedException(first, first + 2));
    }

    @Test
    void missingResultsStopTheNode() {
        batch = commands -> List.of();

        assertThat(failureOfThree()).hasMessage("applyAll returned 0 results for 3 commands");
    }

    @Test
    void aNullResultNamesItsCommand() {
        batch = commands -> Arrays.asList(bytes(0), null, bytes(0));

        assertThat(failureOfThree()).hasMessageEndingWith("null for the command at index " + (first + 1));
    }
}
