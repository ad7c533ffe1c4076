package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.ONE;
import static io.balsa.raft.internal.node.SteppedNode.THREE;
import static io.balsa.raft.internal.node.SteppedNode.TWO;
import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.TimeoutNow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The lease of an election timeout of 1 s, less a tenth for clocks that differ, lasts 900 ms. */
@DisplayName("LeaseReadsTest: A read under a lease")
class LeaseReadsTest {

    private static final RaftConfig LEASES =
            SteppedNode.config().leaseReads(true).maxClockDrift(0.1).build();

    @AutoClose
    private SteppedNode leader = new SteppedNode(3, LEASES);

    private int queries;

    @BeforeEach
    void lead() {
        leader.start();
        leader.advance(Duration.ofSeconds(1)); // it might have promised a lease before it was started
        leader.lead();
        beat();
    }

    /** A round of heartbeats begins now, and a majority answers it at once. */
    private void beat() {
        leader.transport.takeSent();
        leader.advance(Duration.ofMillis(100));
        answer();
    }

    /** A majority answers the latest round. */
    private void answer() {
        leader.agents.runAll();
        long round = leader.transport.takeSent().stream()
                .filter(Heartbeat.class::isInstance)
                .mapToLong(message -> ((Heartbeat) message).round())
                .max()
                .orElseThrow();
        leader.receive(new HeartbeatReply(leader.status().term(), TWO, ONE, round, 0, Long.MAX_VALUE));
    }

    private CompletableFuture<Integer> read() {
        return leader.node.read(ReadPolicy.LEASE, () -> ++queries);
    }

    private long rounds() {
        return leader.transport.takeSent().stream()
                .filter(Heartbeat.class::isInstance)
                .count();
    }

    @Test
    @DisplayName("is served at once, without a message to a peer")
    void atOnce() {
        CompletableFuture<Integer> read = read();
        leader.agents.runAll();

        assertThat(read).isCompletedWithValue(1);
        assertThat(rounds()).isZero();
    }

    @Test
    @DisplayName("falls back to a linearizable read if the lease expires before the query runs")
    void runsOutBeforeTheReading() {
        CompletableFuture<Integer> read = read();
        leader.agents.step("consensus"); // promises
        leader.pause(Duration.ofMillis(900)); // the process is paused
        leader.agents.step("apply"); // runs the query, then checks the clock

        assertThat(read).isNotDone();
        assertThat(queries).isEqualTo(1);
        answer();
        assertThat(read).isCompletedWithValue(2);
    }

    @Test
    @DisplayName("falls back to a linearizable read if the lease expires during the query")
    void runsOutDuringTheReading() {
        CompletableFuture<Integer> read = leader.node.read(ReadPolicy.LEASE, () -> {
            if (queries == 0) {
                leader.pause(Duration.ofMillis(900));
            }
            return ++queries;
        });
        leader.agents.step("consensus");
        leader.agents.step("apply");

        assertThat(read).isNotDone();
        answer();
        assertThat(read).isCompletedWithValue(2);
    }

    @Test
    @DisplayName("is served up to the last nanosecond of the lease")
    void upToTheEnd() {
        CompletableFuture<Integer> read = read();
        leader.agents.step("consensus");
        leader.pause(Duration.ofMillis(900).minusNanos(1));
        leader.agents.step("apply");

        assertThat(read).isCompletedWithValue(1);
    }

    @Test
    @DisplayName("is not served when the node has lost its leadership meanwhile, whatever the clock says")
    void deposed() {
        CompletableFuture<Integer> read = read();
        leader.agents.step("consensus");
        leader.transport.receive(new Heartbeat(leader.status().term() + 1, THREE, ONE, 0, 1));
        leader.agents.step("consensus");
        leader.agents.step("apply");
        leader.agents.runAll();
        assertThat(read).isNotDone(); // the new leader was asked

        leader.receive(new Heartbeat(leader.status().term() + 1, TWO, ONE, 0, 1)); // and is gone as well
        assertThat(failureOf(read)).isInstanceOf(NotLeaderException.class);
        assertThat(leader.running().waitingReads()).isZero();
    }

    @Test
    @DisplayName("is confirmed by a quorum if leases are disabled")
    void notAllowed() {
        leader.close();
        leader = new SteppedNode(3).start().lead();
        beat();

        CompletableFuture<Integer> read = read();
        leader.agents.runAll();

        assertThat(read).isNotDone();
        assertThat(rounds()).isEqualTo(2);
        beat();
        assertThat(read).isCompletedWithValue(1);
    }

    @Test
    @DisplayName("discards an exception that its query threw after the lease ran out")
    void throwsAfterTheLease() {
        CompletableFuture<Integer> read = leader.node.read(ReadPolicy.LEASE, () -> {
            if (++queries == 1) {
                throw new IllegalStateException("missing from a stale state");
            }
            return queries;
        });
        leader.agents.step("consensus");

        leader.pause(Duration.ofMillis(900));
        leader.agents.step("apply");

        assertThat(read).isNotDone();
        answer();
        assertThat(read).isCompletedWithValue(2);
    }

    @Test
    @DisplayName("fails with an exception that its query threw within the lease")
    void throwsWithinTheLease() {
        CompletableFuture<Integer> read = leader.node.read(ReadPolicy.LEASE, () -> {
            throw new IllegalStateException("missing");
        });

        leader.agents.runAll();

        assertThat(failureOf(read)).hasMessage("missing");
        assertThat(rounds()).isZero();
    }

    /** A first read makes the consensus agent publish the lease. */
    private void publish() {
        CompletableFuture<Integer> first = leader.node.read(ReadPolicy.LEASE, () -> 0);
        leader.agents.runAll();
        assertThat(first).isCompleted();
    }

    private boolean skipsTheConsensusAgent() {
        CompletableFuture<Integer> read = read();
        leader.agents.step("apply");
        return read.isDone();
    }

    @Test
    void skipsTheConsensusAgentOnceTheLeaseIsPublished() {
        assertThat(skipsTheConsensusAgent()).isFalse();
        leader.agents.runAll();

        assertThat(skipsTheConsensusAgent()).isTrue();
        assertThat(leader.agents.hasWork("consensus")).isFalse();
    }

    @Test
    void waitsForWhatWasCommittedAfterTheLeaseWasPublished() {
        publish();
        leader.agents.block("apply");
        for (int i = 0; i < 3; i++) {
            var _ = leader.propose("command");
            leader.agents.runAll();
            leader.acknowledge();
        }
        int committed = (int) (leader.status().commitIndex() - leader.status().appliedIndex());

        CompletableFuture<Integer> read = leader.node.read(ReadPolicy.LEASE, leader.recorder.applied::size);
        leader.agents.block("consensus");
        leader.agents.unblock("apply");
        leader.agents.runAll();

        assertThat(committed).isGreaterThan(1);
        assertThat(read).isCompletedWithValue(committed);
    }

    @Test
    void reachesTheCoreOnceForEachRenewal() {
        publish();

        beat();

        assertThat(skipsTheConsensusAgent()).isFalse();
        leader.agents.runAll();
        assertThat(skipsTheConsensusAgent()).isTrue();
    }

    @Test
    void doesNotRunOnAPublishedLeaseThatHasExpired() {
        publish();

        leader.pause(Duration.ofMillis(900));

        assertThat(skipsTheConsensusAgent()).isFalse();
        assertThat(queries).isZero();
        answer();
        assertThat(queries).isEqualTo(1);
    }

    @Test
    void findsNoPublishedLeaseOnceATimeoutNowIsSent() {
        publish();
        List<Boolean> skipped = new ArrayList<>();
        leader.transport.onSend = message -> {
            if (message instanceof TimeoutNow && skipped.isEmpty()) {
                skipped.add(skipsTheConsensusAgent());
            }
        };

        var _ = leader.node.transferLeadership(2);
        answer();

        assertThat(skipped).containsExactly(false);
    }

    @Test
    void failsIfTheNodeClosesBeforeThePublishedLeaseServesIt() {
        publish();
        CompletableFuture<Integer> read = read();

        leader.close();

        assertThat(failureOf(read)).isInstanceOf(NodeStoppedException.class);
        assertThat(leader.running().waitingReads()).isZero();
    }
}
