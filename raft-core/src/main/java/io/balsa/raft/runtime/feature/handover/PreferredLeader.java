package io.balsa.raft.runtime.feature.handover;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.runtime.agent.NodeLog;
import io.balsa.raft.runtime.consensus.Cycle;
import io.balsa.raft.runtime.consensus.Duty;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Makes a leader yield to a voter of higher priority, once that voter has been ready for a while (ADR 159). The wait grows with each of
 * the voter's recent <em>lapses</em>: it lost the leadership, stopped being ready, or did not take over when it was asked. A voter that
 * restarts forgets, so the other nodes count. Consensus thread only.
 */
public final class PreferredLeader implements Duty {

    // In election timeouts.
    private static final int FIRST_WAIT = 2;
    private static final int WAIT_AFTER_LAPSE = 15;
    private static final int MAX_DOUBLINGS = 5;
    private static final int MEMORY = 2 * (WAIT_AFTER_LAPSE << MAX_DOUBLINGS);

    /** What this node has seen of a voter that outranks it. */
    private static final class Rival {
        private int lapses;
        private long lapseNanos;
        private boolean ready;
        private long readySinceNanos;
        private boolean asked; // and the outcome is not known yet
    }

    private final RaftCore core;
    private final Handover handover;
    private final NodeLog log;
    private final long timeoutNanos;
    private final Map<NodeId, Rival> rivals = new TreeMap<>();
    private long term;
    private @Nullable NodeId leader; // of that term
    private boolean waits;

    public PreferredLeader(RaftCore core, Handover handover, NodeLog log, long timeoutNanos) {
        this.core = core;
        this.handover = handover;
        this.log = log;
        this.timeoutNanos = timeoutNanos;
    }

    @Override
    public void poll(Cycle cycle) {
        if (core.currentTerm() != term) {
            onNewTerm(cycle.nowNanos());
        }
        if (leader == null) {
            leader = core.leader().orElse(null);
            if (leader != null) {
                onElected(leader, cycle.nowNanos());
            }
        }
        waits = false;
        if (core.role() == RaftRole.LEADER && core.membership().prioritiesAbove(core.self(), 1) > 0) {
            lead(cycle.nowNanos());
        }
    }

    private void onNewTerm(long nowNanos) {
        rivals.keySet().removeIf(id -> !outranks(id));
        rivals.values().forEach(rival -> rival.ready = false);
        if (leader != null && outranks(leader)) {
            onLapse(rivals.computeIfAbsent(leader, id -> new Rival()), nowNanos);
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
        ready.stream().filter(this::outranks).forEach(id -> rivals.computeIfAbsent(id, any -> new Rival()));
        List<NodeId> due = new ArrayList<>();
        rivals.forEach((id, rival) -> {
            if (isDue(rival, ready.contains(id), nowNanos)) {
                due.add(id);
            }
            waits |= rival.ready;
        });
        if (!due.isEmpty()) {
            log.info("transfers its leadership, because {} should lead by priority", NodeLog.named(due));
            handover.offerTo(due);
        }
    }

    private boolean isDue(Rival rival, boolean ready, long nowNanos) {
        if (ready != rival.ready) {
            rival.ready = ready;
            rival.readySinceNanos = nowNanos;
            rival.asked = false;
            if (!ready) {
                onLapse(rival, nowNanos);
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

    private void onLapse(Rival rival, long nowNanos) {
        rival.lapses = Math.min(recentLapses(rival, nowNanos), MAX_DOUBLINGS) + 1;
        rival.lapseNanos = nowNanos;
    }

    private int recentLapses(Rival rival, long nowNanos) {
        return nowNanos - rival.lapseNanos < MEMORY * timeoutNanos ? rival.lapses : 0;
    }

    private long waitNanos(Rival rival, long nowNanos) {
        int lapses = recentLapses(rival, nowNanos);
        return timeoutNanos * (lapses == 0 ? FIRST_WAIT : WAIT_AFTER_LAPSE << (lapses - 1));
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
