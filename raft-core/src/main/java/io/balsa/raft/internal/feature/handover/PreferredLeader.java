package io.balsa.raft.internal.feature.handover;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.internal.runtime.agent.NodeLog;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import io.balsa.raft.internal.runtime.consensus.FeatureTask;
import io.balsa.raft.internal.runtime.consensus.LagMonitor;
import io.balsa.raft.internal.runtime.consensus.MessageFilter;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Makes a leader yield to a voter of higher priority, once that voter has been ready for a while (ADR 159). The wait is longer after an
 * <em>interruption</em>: the voter handed the leadership over, or stopped being ready. It doubles with each <em>lapse</em>, which clients
 * notice: the voter lost the leadership, handed it over because it was impaired, or did not take over when it was asked. A voter that
 * restarts forgets, so the other nodes count. Consensus thread only.
 */
public final class PreferredLeader implements FeatureTask, MessageFilter {

    // In election timeouts.
    private static final int FIRST_WAIT = 2;
    private static final int LONGER_WAIT = 15;
    private static final int SHARED_LAG = 2; // how much later a follower may finish the same slow commands
    private static final int MAX_DOUBLINGS = 5;
    private static final int MEMORY = 2 * (LONGER_WAIT << MAX_DOUBLINGS);

    /** What this node has seen of a voter that outranks it. */
    private static final class Rival {
        private int lapses;
        private long memoryEndNanos; // of the latest interruption
        private boolean interrupted;
        private boolean ready;
        private long readySinceNanos;
        private boolean asked; // and the outcome is not known yet
    }

    private final RaftCore core;
    private final Handover handover;
    private final LagMonitor lag;
    private final NodeLog log;
    private final long timeoutNanos;
    private final Map<NodeId, Rival> rivals = new TreeMap<>();
    private long term;
    private @Nullable NodeId leader; // of that term
    private long transferredTerm; // the latest term whose leader is known to have handed over
    private @Nullable NodeId predecessor; // that leader, if it chose this node and has not voted yet
    private long sharedLagEndNanos;
    private boolean waits;

    public PreferredLeader(
            RaftCore core, Handover handover, LagMonitor lag, NodeLog log, long timeoutNanos, long nowNanos) {
        this.core = core;
        this.handover = handover;
        this.log = log;
        this.timeoutNanos = timeoutNanos;
        this.lag = lag;
        sharedLagEndNanos = nowNanos;
    }

    @Override
    public boolean admits(Message message, MessageHeader header, FeatureContext context) {
        switch (message) {
            case TimeoutNow _
            when message.term() == core.currentTerm() -> {
                transferredTerm = message.term();
                predecessor = message.from();
            }
            case RequestVote request
            when request.cause() == RequestVote.Cause.TRANSFER ->
                transferredTerm = Math.max(transferredTerm, request.term() - 1);
            case RequestVoteReply _
            when message.from().equals(predecessor) -> {
                predecessor = null;
                if (message.term() == transferredTerm + 1
                        && !header.readiness().canServe()
                        && outranks(message.from())) {
                    onLapse(rival(message.from()), context.nowNanos());
                }
            }
            default -> {}
        }
        return true;
    }

    @Override
    public void poll(FeatureContext context) {
        if (core.currentTerm() != term) {
            onNewTerm(context.nowNanos());
        }
        if (leader == null) {
            leader = core.leader().orElse(null);
            if (leader != null) {
                onElected(leader, context.nowNanos());
            }
        }
        waits = false;
        if (core.role() == RaftRole.LEADER && core.membership().prioritiesAbove(core.self(), 1) > 0) {
            lead(context.nowNanos());
        }
    }

    private void onNewTerm(long nowNanos) {
        rivals.keySet().removeIf(id -> !outranks(id));
        rivals.values().forEach(rival -> rival.ready = false);
        if (leader != null && outranks(leader)) {
            if (term == transferredTerm) {
                onInterruption(rival(leader), nowNanos);
            } else {
                onLapse(rival(leader), nowNanos);
            }
        }
        term = core.currentTerm();
        leader = null;
    }

    /** A voter that was asked may have deposed this node without winning the election. */
    private void onElected(NodeId winner, long nowNanos) {
        rivals.forEach((id, rival) -> {
            if (rival.asked
                    && core.membership().priorityOf(winner) < core.membership().priorityOf(id)) {
                onLapse(rival, nowNanos);
            }
            rival.asked = false;
        });
    }

    private void lead(long nowNanos) {
        rivals.keySet().removeIf(id -> !outranks(id));
        List<NodeId> ready = core.readySuccessors();
        ready.stream().filter(this::outranks).forEach(this::rival);
        if (lag.lagNanos() >= timeoutNanos / 2) {
            sharedLagEndNanos = nowNanos + SHARED_LAG * timeoutNanos;
        }
        List<NodeId> due = new ArrayList<>();
        rivals.forEach((id, rival) -> {
            if (!ready.contains(id) && sharesLag(id, nowNanos)) {
                rival.asked = false;
            } else if (isDue(rival, ready.contains(id), nowNanos)) {
                due.add(id);
            }
            waits |= rival.ready;
        });
        if (!due.isEmpty()) {
            log.info("transfers its leadership, because {} should lead by priority", NodeLog.named(due));
            handover.offerTo(due);
        }
    }

    /** Whether the voter is behind while this node lags too. What delays all nodes is load, and says nothing about the voter. */
    private boolean sharesLag(NodeId id, long nowNanos) {
        return nowNanos - sharedLagEndNanos < 0
                && core.followers().stream()
                        .anyMatch(peer -> peer.id().equals(id)
                                && peer.readiness() == Readiness.BEHIND
                                && peer.silentNanos() < timeoutNanos);
    }

    private boolean isDue(Rival rival, boolean ready, long nowNanos) {
        if (ready != rival.ready) {
            rival.ready = ready;
            rival.readySinceNanos = nowNanos;
            rival.asked = false;
            if (!ready) {
                onInterruption(rival, nowNanos);
            }
        }
        if (!ready || nowNanos - rival.readySinceNanos < waitNanos(rival, nowNanos)) {
            return false;
        }
        rival.readySinceNanos = nowNanos;
        if (rival.asked) {
            onLapse(rival, nowNanos);
        }
        rival.asked = !rival.asked;
        return rival.asked;
    }

    private void onInterruption(Rival rival, long nowNanos) {
        rival.lapses = isRemembered(rival, nowNanos) ? rival.lapses : 0;
        rival.interrupted = true;
        rival.memoryEndNanos = nowNanos + MEMORY * timeoutNanos;
    }

    private void onLapse(Rival rival, long nowNanos) {
        onInterruption(rival, nowNanos);
        rival.lapses = Math.min(rival.lapses, MAX_DOUBLINGS) + 1;
    }

    private static boolean isRemembered(Rival rival, long nowNanos) {
        return rival.interrupted && nowNanos - rival.memoryEndNanos < 0;
    }

    private long waitNanos(Rival rival, long nowNanos) {
        return timeoutNanos
                * (isRemembered(rival, nowNanos) ? LONGER_WAIT << Math.max(0, rival.lapses - 1) : FIRST_WAIT);
    }

    private Rival rival(NodeId id) {
        return rivals.computeIfAbsent(id, _ -> new Rival());
    }

    private boolean outranks(NodeId id) {
        return core.membership().voters().contains(id)
                && core.membership().priorityOf(id) > core.membership().priorityOf(core.self());
    }

    @Override
    public boolean isSteady() {
        return !waits;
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
