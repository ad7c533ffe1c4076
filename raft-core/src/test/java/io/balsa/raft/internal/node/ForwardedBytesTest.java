package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.internal.core.message.ForwardedProposal;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("ForwardedBytesTest: The proposals that a follower forwards to its leader")
class ForwardedBytesTest {

    @Test
    @DisplayName("are limited to a quarter of maxInflightBytes, and the excess waits")
    void isBounded() {
        try (SteppedCluster cluster = new SteppedCluster(
                3,
                SteppedNode.config()
                        .forwardProposals(true)
                        .maxCommandBytes(1024)
                        .maxBatchBytes(2048)
                        .maxInflightBytes(8192)
                        .build())) {
            cluster.awaitLeader();
            NodeRuntime node = cluster.server(cluster.follower()).node;
            cluster.loses = ForwardedProposal.class::isInstance;

            CompletableFuture<Applied> first = node.propose(new byte[1000]);
            CompletableFuture<Applied> second = node.propose(new byte[1000]);
            cluster.settle();

            assertThat(first).isNotDone();
            assertThat(cluster.sent(ForwardedProposal.class)).hasSize(1);
            assertThat(second).isNotDone();

            cluster.loses = message -> false;
            cluster.advance(Duration.ofSeconds(10));
            assertThat(failureOf(first)).isInstanceOf(OutcomeUnknownException.class);
            assertThat(second).isCompleted();
            cluster.assertNothingWaits();
        }
    }
}
