package io.balsa.raft.internal.host;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.runtime.agent.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Limits how many of a host's replicas campaign at once. A turn ends with a leader or after a timeout. First attempts and retries
 * alternate, so that groups without a quorum cannot hold up the others. Thread-safe.
 *
 * <p>New groups come last, and get only a share of the turns. Each commits several entries after its election, and with more of them
 * under way, replies would be so late that elections are repeated. Unless a host is overloaded, a turn soon stops counting against that
 * share, because its group probably lacks a quorum.
 *
 * <p>While a peer keeps winning the new groups in which it is the first choice, this host campaigns in those only one at a time (ADR 289).
 */
final class ElectionThrottle {

    private static final int NEW_GROUPS_SHARE = 8; // the limit is divided by this

    /** Waiting replicas. Each host begins with the groups in which it is the first choice, so that its elections meet no rival. */
    private static final class Line {
        private final Set<HostedGroup> chosen = new LinkedHashSet<>();
        private final Set<HostedGroup> others = new LinkedHashSet<>();

        void add(HostedGroup group) {
            (group.isFirstChoice() ? chosen : others).add(group);
        }

        void remove(HostedGroup group) {
            chosen.remove(group);
            others.remove(group);
        }

        Set<HostedGroup> front() {
            return chosen.isEmpty() ? others : chosen;
        }
    }

    private final int limit;
    private final long turnNanos;
    private final Clock clock;
    private final Map<HostedGroup, Long> turns = new LinkedHashMap<>(); // oldest first
    private final Set<HostedGroup> newTurns = new HashSet<>(); // the new groups among those that hold a turn
    private final Set<HostedGroup> waiting = new HashSet<>(); // each is in one of the next three
    private final Line established = new Line();
    private final Line created = new Line();
    private final Set<HostedGroup> retries = new LinkedHashSet<>();
    private final Map<NodeId, Long> activePeers = new HashMap<>(); // when each last won a new group as its first choice
    private boolean started;
    private boolean retryNext;
    private int retrying; // how many of the groups that hold a turn have missed an earlier turn

    ElectionThrottle(int limit, long turnNanos, Clock clock) {
        this.limit = limit;
        this.turnNanos = turnNanos;
        this.clock = clock;
    }

    /** The voter that campaigns first. The voters of the highest priority share the groups evenly, and every host gets the same result. */
    static NodeId firstChoice(int group, Membership membership) {
        List<NodeId> best = new ArrayList<>();
        for (NodeId voter : membership.voters()) {
            if (membership.prioritiesAbove(voter, 1) == 0) {
                best.add(voter);
            }
        }
        return best.get(group % best.size());
    }

    synchronized void request(HostedGroup group) {
        if (turns.containsKey(group) || !waiting.add(group)) {
            return;
        }
        if (group.missedTurn) {
            retries.add(group);
        } else {
            (group.isNew() ? created : established).add(group);
        }
        grant();
    }

    synchronized void release(HostedGroup group) {
        if (waiting.remove(group)) {
            established.remove(group);
            created.remove(group);
            retries.remove(group);
        }
        if (turns.remove(group) != null) {
            newTurns.remove(group);
            retrying -= group.missedTurn ? 1 : 0;
            group.missedTurn = false;
            group.onTurnReleased();
            grant();
        }
    }

    /** Notes that this peer is winning the first election of a group in which it is the first choice. */
    synchronized void onElectedAsFirstChoice(NodeId peer) {
        activePeers.put(peer, clock.nanoTime());
    }

    /**
     * Ends overdue turns. None is granted before the first call, when the host has opened all its groups.
     *
     * @param overloaded whether this host or a peer is overloaded, which would explain late replies
     */
    synchronized void tick(boolean overloaded) {
        started = true;
        long nowNanos = clock.nanoTime();
        activePeers.values().removeIf(nanos -> nowNanos - nanos >= turnNanos);
        if (!overloaded) {
            newTurns.removeIf(
                    group -> nowNanos - turns.getOrDefault(group, nowNanos) >= turnNanos / NEW_GROUPS_SHARE / 2);
        }
        turns.entrySet().removeIf(turn -> {
            boolean over = nowNanos - turn.getValue() >= turnNanos;
            if (over) {
                newTurns.remove(turn.getKey());
                retrying -= turn.getKey().missedTurn ? 1 : 0;
                turn.getKey().missedTurn = true;
                turn.getKey().setTurn(false);
            }
            return over;
        });
        grant();
    }

    private void grant() {
        while (started && turns.size() < limit && waiting() > 0) {
            boolean admitsNew = established.front().isEmpty() && newTurns.size() < newGroupsLimit();
            Set<HostedGroup> first = (admitsNew ? created : established).front();
            if (first.isEmpty() && retries.isEmpty()) {
                return;
            }
            retryNext = !retryNext && (first.isEmpty() || retries.isEmpty() || 2 * retrying < limit);
            Set<HostedGroup> queue = first.isEmpty() || (retryNext && !retries.isEmpty()) ? retries : first;
            HostedGroup next = queue.iterator().next();
            queue.remove(next);
            waiting.remove(next);
            if (admitsNew && !next.missedTurn) {
                newTurns.add(next);
            }
            retrying += next.missedTurn ? 1 : 0;
            turns.put(next, clock.nanoTime());
            next.setTurn(true);
        }
    }

    private int newGroupsLimit() {
        Set<HostedGroup> next = created.front();
        boolean wouldMeetRival = !next.isEmpty()
                && activePeers.containsKey(next.iterator().next().firstChoice());
        return wouldMeetRival ? 1 : (limit - 1) / NEW_GROUPS_SHARE + 1;
    }

    synchronized int waiting() {
        return waiting.size();
    }
}
