package io.balsa.raft.testkit.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RaftException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.UnresolvedCommandException;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.TypedClient;
import io.balsa.raft.typed.TypedStateMachine;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(60)
final class RaftClusterTest {

    private static final Protocol<Long, Long, String, Long> PROTOCOL =
            new Protocol<>(Codec.int64(), Codec.int64(), Codec.utf8(), Codec.int64());

    static final class Counter extends TypedStateMachine<Long, Long, String, Long> {

        final State<Long> total = state(0L, Codec.int64());

        Counter() {
            super(PROTOCOL);
        }

        @Override
        protected Long execute(Long amount) {
            return total.set(Math.addExact(total.get(), amount));
        }

        @Override
        protected Long read(String divisor) {
            return total.get() / Long.parseLong(divisor);
        }
    }

    @RegisterExtension
    final RaftCluster<Counter> cluster =
            RaftCluster.of(3, Counter::new).config(config -> config.electionTimeout(Timeouts.ABOVE_PAUSES));

    private final TypedClient<Long, Long, String, Long> client = PROTOCOL.client(cluster);

    @Test
    void commandsApplyOnceAcrossAKillAndARestart() throws Exception {
        client.propose(1L).get();
        long leader = cluster.leader();
        cluster.node(leader).snapshots().trigger().get();
        var pending = Stream.generate(() -> client.propose(1L)).limit(100).toList();

        cluster.kill(leader);
        pending.forEach(CompletableFuture::join);
        cluster.restart(leader);

        assertThat(client.read("1").get()).isEqualTo(101);
        assertThat(cluster.<Long>inspect(leader, counter -> counter.total.get()))
                .isEqualTo(101);
    }

    @Test
    @Tag("long")
    void aPartitionedLeaderIsReplacedAndCatchesUpAfterHealing() throws Exception {
        long formerLeader = cluster.leader();

        cluster.partition(formerLeader);
        var read = client.read("1");

        assertThat(cluster.followers()).hasSize(2).contains(formerLeader);
        assertThat(read.get()).isZero();
        client.propose(5L).get();
        cluster.heal();
        assertThat(cluster.<Long>inspect(formerLeader, counter -> counter.total.get()))
                .isEqualTo(5);
    }

    @Test
    @Tag("long")
    void waitsAndRequestsTimeOutWithoutAQuorum() {
        cluster.kill(1);
        cluster.kill(2);
        cluster.timeout(Duration.ofMillis(50));

        assertThatThrownBy(cluster::leader).hasMessageContainingAll("waiting for a leader", "node 3");
        assertThatThrownBy(client.propose(1L)::get).hasCauseInstanceOf(RaftException.class);
        assertThatIllegalStateException().isThrownBy(() -> cluster.kill(1)).withMessage("node 1 is not running");
        assertThatIllegalArgumentException().isThrownBy(() -> cluster.restart(4));
    }

    @Test
    @Tag("long")
    void anExceptionFailsTheTestAndTheNextTestStartsEmpty() throws Exception {
        client.propose(1L).get();
        var overflow = client.propose(Long.MAX_VALUE);
        assertThatThrownBy(overflow::get).hasMessageContaining("ArithmeticException");
        client.propose(1L).get();
        LongStream.rangeClosed(1, 3).forEach(cluster::restart);

        assertThatThrownBy(() -> cluster.afterEach(null))
                .hasMessageContaining("threw during the test")
                .hasRootCauseInstanceOf(ArithmeticException.class);
        cluster.beforeEach(null);

        assertThat(client.read("1").get()).isZero();
    }

    @Test
    @Tag("long")
    void aFailedNodeFailsTheTest() {
        cluster.customize(node -> node.stateMachine(_ -> {
            throw new OutOfMemoryError("planted");
        }));
        cluster.afterEach(null);
        cluster.beforeEach(null);
        var pending = client.propose(1L);
        var anyFailure = CompletableFuture.anyOf(
                cluster.nodes().stream().map(RaftNode::terminated).toArray(CompletableFuture<?>[]::new));
        assertThatThrownBy(anyFailure::get).hasRootCauseInstanceOf(OutOfMemoryError.class);

        assertThatThrownBy(() -> cluster.afterEach(null))
                .hasMessageContaining("failed during the test")
                .hasRootCauseInstanceOf(OutOfMemoryError.class);
        assertThatThrownBy(pending::get).hasCauseInstanceOf(UnresolvedCommandException.class);
    }
}
