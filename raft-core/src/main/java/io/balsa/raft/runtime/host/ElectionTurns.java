package io.balsa.raft.runtime.host;

import io.balsa.raft.runtime.agent.Clock;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Limits how many of a host's replicas campaign at once. A turn ends with a leader or after a timeout. First attempts and retries
 * alternate, so that groups without a quorum cannot hold up the others. Thread-safe.
 */
final class ElectionTurns {

    private final int limit;
    private final long turnNanos;
    private final Clock clock;
    private final Map<HostedGroup, Long> turns = new LinkedHashMap<>(); // oldest first
    private final Set<HostedGroup> first = new LinkedHashSet<>();
    private final Set<HostedGroup> retries = new LinkedHashSet<>();
    private boolean started;
    private boolean retryNext;
    private int retrying; // how many of the groups that hold a turn have missed an earlier turn

    ElectionTurns(int limit, long turnNanos, Clock clock) {
        this.limit = limit;
        this.turnNanos = turnNanos;
        this.clock = clock;
    }

    synchronized void request(HostedGroup group) {
        if (!turns.containsKey(group) && !retries.contains(group) && !first.contains(group)) {
            (group.missedTurn ? retries : first).add(group);
            grant();
        }
    }

    synchronized void release(HostedGroup group) {
        first.remove(group);
        retries.remove(group);
        if (turns.remove(group) != null) {
            retrying -= group.missedTurn ? 1 : 0;
            group.missedTurn = false;
            group.setTurn(false);
            grant();
        }
    }

    /** Ends overdue turns. None is granted before the first call, when the host has opened all its groups. */
    synchronized void tick() {
        started = true;
        long nowNanos = clock.nanoTime();
        turns.entrySet().removeIf(turn -> {
            boolean over = nowNanos - turn.getValue() >= turnNanos;
            if (over) {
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

            retryNext = !retryNext && (first.isEmpty() || retries.isEmpty() || 2 * retrying < limit);
            Set<HostedGroup> queue = first.isEmpty() || (retryNext && !retries.isEmpty()) ? retries : first;
            HostedGroup next = queue.iterator().next();
            queue.remove(next);
            retrying += next.missedTurn ? 1 : 0;
            turns.put(next, clock.nanoTime());
            next.setTurn(true);
        }
    }

    synchronized int waiting() {
        return first.size() + retries.size();
    }
}
