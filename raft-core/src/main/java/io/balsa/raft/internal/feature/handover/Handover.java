package io.balsa.raft.internal.feature.handover;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import io.balsa.raft.internal.runtime.consensus.FeatureTask;
import io.balsa.raft.internal.runtime.consensus.Pacer;
import io.balsa.raft.internal.runtime.consensus.ReplicaCondition;
import io.balsa.raft.internal.runtime.health.Impairment;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Starts every transfer that a leader wants for its own sake (ADR 158): because of an {@link Impairment}, or because a monitor has found
 * better voters. It chooses the successor, and first appends the waiting commands that the transfer must not fail. Consensus thread only.
 */
public final class Handover implements FeatureTask {

    /** Admin requests are numbered from 1, so no future waits for this one. */
    private static final long OWN_REQUEST = 0;

    private final RaftCore core;
    private final ReplicaCondition condition;
    private final Pacer pacer;
    private final Predicate<NodeId> trusted;
    private final long timeoutNanos;
    private final long stallRetryNanos;
    private List<NodeId> offeredTo = List.of();
    private long retryAtNanos;
    private boolean retries; // the current impairment has outlasted an attempt, perhaps in an earlier term
    private int turn;

    /**
     * @param trusted whether a voter's state is not suspected of having diverged
     * @param stallRetryNanos the time between attempts of a stalled leader, because one slow command stalls every node in turn
     */
    public Handover(
            RaftCore core,
            ReplicaCondition condition,
            Pacer pacer,
            Predicate<NodeId> trusted,
            long timeoutNanos,
            long stallRetryNanos,
            long nowNanos) {
        this.core = core;
        this.condition = condition;
        this.pacer = pacer;
        this.trusted = trusted;
        this.timeoutNanos = timeoutNanos;
        this.stallRetryNanos = stallRetryNanos;
        retryAtNanos = nowNanos;
    }

    /** Makes one attempt to transfer the leadership to the best of these voters that is ready. */
    void offerTo(List<NodeId> voters) {
        offeredTo = voters;
    }

    @Override
    public void poll(FeatureContext context) {
        boolean leads = core.role() == RaftRole.LEADER;
        Impairment impairment = leads || retries ? condition.reasonToHandOver() : null;
        retries &= impairment != null;
        if (!leads) {
            offeredTo = List.of();
        } else if (impairment != null) {
            offeredTo = List.of();
            giveUp(impairment, context);
        } else if (!offeredTo.isEmpty()) {
            offer(context);
        }
    }

    private void giveUp(Impairment impairment, FeatureContext context) {
        // Draining ends the pacing of the whole queue, so it must not precede a transfer that no voter would accept.
        if (context.nowNanos() - retryAtNanos < 0 || !core.hasSuccessor()) {
            return;
        }
        // A stalled disk can store neither the waiting commands nor a vote for the successor.
        if (impairment == Impairment.BEHIND_STALLED_DISK ? !othersCanElect() : !pacer.drain()) {
            return;
        }
        boolean lasts = impairment == Impairment.QUARANTINED
                || impairment == Impairment.STUCK
                || impairment == Impairment.WITNESS;
        retryAtNanos = context.nowNanos() + (lasts ? timeoutNanos : stallRetryNanos);
        transferTo(successorOfImpaired(), context);
        retries = true;
    }

    private boolean othersCanElect() {
        return 2 * core.readySuccessors().size() > core.membership().voters().size();
    }

    /** Null leaves the choice to the core, which also falls back on a voter that would rather not lead. */
    private @Nullable NodeId successorOfImpaired() {
        List<NodeId> ready = readyAmong(trusted);
        if (ready.isEmpty() || (!retries && core.membership().voters().stream().allMatch(trusted))) {
            return null;
        }
        // A voter may be impaired too without having noticed it, so the voters take turns.
        return retries ? ready.stream().sorted().toList().get(Math.floorMod(turn++, ready.size())) : best(ready);
    }

    private void offer(FeatureContext context) {
        List<NodeId> ready = readyAmong(trusted.and(offeredTo::contains));
        if (ready.isEmpty()) {
            offeredTo = List.of();
        } else if (pacer.drain()) {
            offeredTo = List.of();
            transferTo(best(ready), context);
        }
    }

    private List<NodeId> readyAmong(Predicate<NodeId> acceptable) {
        return core.readySuccessors().stream().filter(acceptable).toList();
    }

    /** The log's length chooses among the highest priorities, which spreads a host's groups over the voters. */
    private NodeId best(List<NodeId> ranked) {
        int priority = core.membership().priorityOf(ranked.getFirst());
        List<NodeId> equals = ranked.stream()
                .filter(id -> core.membership().priorityOf(id) == priority)
                .sorted()
                .toList();
        return equals.get((int) (core.lastIndex() % equals.size()));
    }

    private static void transferTo(@Nullable NodeId successor, FeatureContext context) {
        context.step(new Input.TransferRequested(OWN_REQUEST, Optional.ofNullable(successor)));
        context.dispatch();
    }

    @Override
    public boolean isSteady() {
        return offeredTo.isEmpty();
    }

    @Override
    public boolean hasWork() {
        return false;
    }

    @Override
    public long earlierDeadline(long deadlineNanos) {
        return deadlineNanos;
    }
}
