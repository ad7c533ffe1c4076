package io.balsa.raft.internal.feature.divergence;

import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.Divergence;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.StateDivergedException;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.feature.watch.Watch;
import io.balsa.raft.internal.feature.watch.WatchSlots;
import io.balsa.raft.internal.feature.watch.WatchedQuery;
import io.balsa.raft.internal.node.SteppedNode;
import io.balsa.raft.internal.runtime.agent.ByteBudget;
import io.balsa.raft.internal.runtime.apply.ApplyAgent;
import io.balsa.raft.internal.runtime.apply.CommittedEntries;
import io.balsa.raft.internal.runtime.apply.StateWithoutSnapshots;
import io.balsa.raft.internal.runtime.read.PendingRead;
import io.balsa.raft.internal.runtime.read.ReadSlots;
import io.balsa.raft.internal.runtime.request.PendingBatch;
import io.balsa.raft.internal.runtime.request.Proposal;
import io.balsa.raft.internal.runtime.state.Checkpoint;
import io.balsa.raft.internal.runtime.state.HashSpan;
import io.balsa.raft.internal.runtime.state.Quarantine;
import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.internal.shared.access.WatchDigest;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("QuarantineTest: A server in quarantine")
class QuarantineTest {

    private static final Divergence DIVERGENCE = new Divergence(NodeId.of(1), 3, 3, 8);

    private final SteppedNode.Recorder recorder = new SteppedNode.Recorder();
    private final ApplyAgent.State state = StateWithoutSnapshots.of(recorder);
    private final Quarantine quarantine = state.quarantine();
    private final ByteBudget budget = new ByteBudget(1 << 20);
    private final CommittedEntries committed = new CommittedEntries(new ByteBudget(1 << 20));
    private final ApplyAgent agent = StateWithoutSnapshots.agent(state, committed, budget);

    private void work() {
        while (agent.hasWork()) {
            agent.doWork();
        }
    }

    @Test
    @DisplayName("applies nothing, and fails pending proposals with an unknown outcome")
    void appliesNothing() {
        Proposal proposal = new Proposal(new byte[] {1});
        assertThat(budget.tryReserve(proposal.sizeBytes())).isTrue();
        quarantine.impose(quarantine.incarnation(), DIVERGENCE);

        agent.expect(new PendingBatch(1, 1, List.of(proposal)));
        committed.commit(1, List.of(EntryRun.of(1, 1, EntryKind.COMMAND, List.of(new byte[] {1}))));
        work();

        CompletableFuture<Applied> future = proposal.future();
        assertThat(failureOf(future)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(recorder.applied).isEmpty();
        assertThat(budget.used()).isZero();
        assertThat(agent.nanosToDeadline()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    @DisplayName("fails the reads that wait for an entry which it will not apply")
    void turnsReadsAway() {
        CompletableFuture<String> future = new CompletableFuture<>();
        agent.reads().readAt(5, new PendingRead<>(index -> "read", future, () -> {}, 0, false));
        work();
        assertThat(future).isNotDone();

        quarantine.impose(quarantine.incarnation(), DIVERGENCE);
        work();

        assertThat(failureOf(future)).isInstanceOf(StateDivergedException.class);
    }

    @Test
    @DisplayName("fails its watches, and frees their slots")
    void failsWatches() {
        ReadSlots slots = new ReadSlots(2, agent.reads()::onReadCancelled);
        byte[] known = {1};
        WatchedQuery query = new WatchedQuery(bytes -> known, new byte[0]);
        Watch<byte[]> watch = new WatchSlots(slots, agent.reads()::onWatchCancelled)
                .acquire(new Watch.Request<>(
                        query, WatchDigest.of(known), 1, answer -> answer, known, Completion.ON_EXECUTOR));
        agent.reads().readAt(0, watch.asRead());
        work();
        assertThat(watch.isParked()).isTrue();

        quarantine.impose(quarantine.incarnation(), DIVERGENCE);
        agent.requestFullCycle();
        work();

        assertThat(failureOf(watch)).isInstanceOf(StateDivergedException.class);
        assertThat(slots.waiting()).isZero();
    }

    @Test
    @DisplayName("is quarantined once, and only for the current incarnation of its state")
    void forTheStateItHas() {
        long incarnation = quarantine.incarnation();
        assertThat(quarantine.impose(incarnation + 1, DIVERGENCE)).isFalse();
        assertThat(quarantine.impose(incarnation, DIVERGENCE)).isTrue();
        assertThat(quarantine.impose(incarnation, DIVERGENCE)).isFalse();
        assertThat(quarantine.divergence()).hasValue(DIVERGENCE);

        quarantine.lift();

        assertThat(quarantine.divergence()).isEmpty();
        assertThat(quarantine.impose(incarnation, DIVERGENCE)).isFalse();
    }

    @Test
    @DisplayName("sends only snapshots from before the divergence")
    void givesAwayOldSnapshots() {
        assertThat(quarantine.allowsSnapshot(1000)).isTrue();

        quarantine.impose(quarantine.incarnation(), DIVERGENCE);

        assertThat(quarantine.allowsSnapshot(2)).isTrue();
        assertThat(quarantine.allowsSnapshot(3)).isFalse();
    }

    @Test
    @DisplayName("or not, keeps only the latest checkpoints, however long they stay uncollected")
    void latestCheckpoints() {
        var latest = new DivergenceMonitor.LatestCheckpoints();
        assertThat(latest.takeAll()).isEmpty();

        LongStream.rangeClosed(1, 100).forEach(i -> latest.put(new Checkpoint(1, 8 * i, i, HashSpan.of(8 * i, i))));

        assertThat(latest.takeAll())
                .extracting(Checkpoint::index)
                .containsExactly(744L, 752L, 760L, 768L, 776L, 784L, 792L, 800L);
        assertThat(latest.isEmpty()).isTrue();
    }
}
