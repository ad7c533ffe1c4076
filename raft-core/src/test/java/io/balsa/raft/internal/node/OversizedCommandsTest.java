package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException.Reason;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.ForwardedProposal;
import io.balsa.raft.transport.Lane;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Commands that are larger than every queue of a node. The limits are scaled down. */
class OversizedCommandsTest {
    private static final int KIB = 1 << 10;
    private static final int LARGE = 1024 * KIB;

    private final SteppedCluster cluster = new SteppedCluster(
            3,
            SteppedNode.config()
                    .forwardProposals(true)
                    .maxCommandBytes(LARGE)
                    .maxBatchBytes(KIB)
                    .maxPendingBytes(8 * KIB)
                    .maxInboxBytes(16 * KIB)
                    .logCacheBytes(8 * KIB)
                    .maxInflightBytes(8 * LARGE)
                    .build());
    private long leader;

    @BeforeEach
    void elect() {
        leader = cluster.awaitLeader();
        cluster.advance(Duration.ofSeconds(1));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void smallCommandsKeepTheirBudgetOnBothSidesOfAnOversizedOne() {
        cluster.loses = AppendEntriesAccepted.class::isInstance;
        List<CompletableFuture<Applied>> writes = IntStream.range(0, 7)
                .mapToObj(i -> propose(leader, i == 3 ? LARGE : KIB))
                .toList();
        assertThat(writes).noneMatch(CompletableFuture::isDone);

        cluster.loses = message -> false;
        cluster.advance(Duration.ofSeconds(2));

        assertThat(writes.stream().map(write -> write.getNow(null).index())).isSorted();
        assertThat(cluster.node(leader).metrics().queues().commandBytes()).isZero();
    }

    @Test
    void aSecondOversizedCommandIsRefusedUntilTheFirstIsApplied() {
        cluster.loses = AppendEntriesAccepted.class::isInstance;
        CompletableFuture<Applied> first = propose(leader, LARGE);

        cluster.assertRefused(propose(leader, LARGE), Reason.OVERLOADED);
        cluster.loses = message -> false;
        cluster.advance(Duration.ofSeconds(2));

        assertThat(first).isCompleted();
        assertThat(propose(leader, LARGE)).isCompleted();
    }

    @Test
    void aFollowerIsSentEachOversizedEntryOnceAndOneAtATime() {
        NodeId slow = NodeId.of(cluster.follower());
        cluster.loses = message ->
                message instanceof AppendEntriesAccepted && message.from().equals(slow);

        assertThat(List.of(propose(leader, LARGE), propose(leader, LARGE))).allMatch(CompletableFuture::isDone);
        assertThat(largeMessagesTo(slow)).isEqualTo(1);
        cluster.loses = message -> false;
        cluster.advance(Duration.ofSeconds(2));

        assertThat(largeMessagesTo(slow)).isEqualTo(2);
        assertThat(cluster.applied(slow.value())).hasSize(2);
    }

    @Test
    void anOversizedCommandIsForwarded() {
        long follower = cluster.follower();

        CompletableFuture<Applied> write = propose(follower, LARGE);
        cluster.advance(Duration.ofMillis(200));

        assertThat(write.getNow(null).result()).hasSize(LARGE);
        assertThat(cluster.node(follower).metrics().queues().commandBytes()).isZero();
    }

    @Test
    void aForwardedCommandGetsTimeToTravelUntilItsLinkBreaks() {
        long follower = cluster.follower();
        cluster.loses = ForwardedProposal.class::isInstance;
        CompletableFuture<Applied> write = propose(follower, LARGE);
        cluster.advance(Duration.ofSeconds(3));
        assertThat(write).isNotDone();

        cluster.server(follower).receiver.onUnreachable(NodeId.of(leader));
        cluster.advance(Duration.ofMillis(200));

        assertThat(write)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void acknowledgementsOvertakeALongForwardedCommandUntilItHasEnded() {
        long follower = cluster.follower();
        cluster.loses = ForwardedProposal.class::isInstance;
        var _ = propose(follower, LARGE);

        assertThat(laneOfNextAcknowledgement(follower)).isEqualTo(Lane.URGENT);
        cluster.advance(Duration.ofSeconds(15));
        assertThat(laneOfNextAcknowledgement(follower)).isEqualTo(Lane.ENTRIES);
    }

    private Lane laneOfNextAcknowledgement(long follower) {
        cluster.lost.clear();
        cluster.loses = message ->
                message instanceof AppendEntriesAccepted && message.from().equals(NodeId.of(follower));
        assertThat(propose(leader, KIB)).isCompleted();
        cluster.loses = message -> false;
        return cluster.lost.get(0).lane();
    }

    private CompletableFuture<Applied> propose(long id, int bytes) {
        CompletableFuture<Applied> write = cluster.node(id).propose(new byte[bytes]);
        cluster.settle();
        return write;
    }

    private long largeMessagesTo(NodeId follower) {
        return cluster.sent(AppendEntries.class).stream()
                .filter(append -> append.to().equals(follower))
                .filter(append -> append.runs().stream().anyMatch(run -> run.sizeBytes() > LARGE))
                .count();
    }
}
