package io.balsa.raft.remote.healthy;

import static io.balsa.raft.remote.healthy.Workload.MILLI;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.TreeMap;

/**
 * The oracle: one first-in, first-out queue in front of each state machine, with no replication, estimate or refusal. It gets the
 * requests of a run at the times at which their callers made them, and shares no code with the runtime.
 *
 * <p>A transaction or batch takes the commands that wait when it begins, and they end with it. On a host, each thread serves the groups in
 * turn. While other groups wait, a turn takes no further request after {@link #TURN_NANOS}.
 */
final class PlainQueue {

    static final long TURN_NANOS = 50 * MILLI;

    private static final long UNORDERED_NANOS = 5 * MILLI;

    private static final class Group {
        private final Deque<Request> waiting = new ArrayDeque<>();
        private final NavigableMap<Long, Long> endsByCall = new TreeMap<>();
        private boolean isScheduled;
        private long readyNanos;
    }

    private record Turn(Group group, long endNanos) {}

    private final Workload workload;
    private final Map<Integer, Group> groups = new TreeMap<>();
    private final Deque<Group> ready = new ArrayDeque<>();
    private final PriorityQueue<Turn> turns = new PriorityQueue<>(Comparator.comparingLong(Turn::endNanos));
    private long longestCallNanos;
    private long longestWaitNanos;

    /** @param requests in the order of their calls */
    PlainQueue(Workload workload, List<Request> requests) {
        this.workload = workload;
        for (Request request : requests) {
            endTurnsUntil(request.sentNanos);
            Group group = groups.computeIfAbsent(request.group, id -> new Group());
            group.waiting.add(request);
            if (!group.isScheduled) {
                schedule(group, request.sentNanos);
            }
        }
        endTurnsUntil(Long.MAX_VALUE);
    }

    /**
     * How long the request takes. Calls at almost the same time may arrive in any order, so each counts as the last of them. Waiting callers
     * would have called a faster queue sooner, and so would always be ahead in it.
     */
    long nanosOf(Request request) {
        NavigableMap<Long, Long> ends = groups.get(request.group).endsByCall;
        return Math.max(ends.floorEntry(request.sentNanos + UNORDERED_NANOS).getValue() - request.sentNanos, (long)
                (request.aheadNanos / workload.share()));
    }

    /** The longest that any call of the request's group takes that is made within this time of the request. */
    long longestNanosDuring(Request request, long nanos) {
        long longest = nanosOf(request);
        NavigableMap<Long, Long> ends = groups.get(request.group).endsByCall;
        for (Map.Entry<Long, Long> call :
                ends.subMap(request.sentNanos, request.sentNanos + nanos).entrySet()) {
            longest = Math.max(longest, call.getValue() - call.getKey());
        }
        return longest;
    }

    /** The longest time for which no queue could serve a group: one command or query, its commit, and the wait for a thread. */
    long longestStallNanos() {
        return longestCallNanos + workload.commitNanos() + longestWaitNanos;
    }

    private void endTurnsUntil(long nanos) {
        while (!turns.isEmpty() && turns.element().endNanos <= nanos) {
            Turn turn = turns.remove();
            turn.group.isScheduled = false;
            if (turn.group.waiting.isEmpty()) {
                beginTurns(turn.endNanos);
            } else {
                schedule(turn.group, turn.endNanos);
            }
        }
    }

    private void schedule(Group group, long nowNanos) {
        group.isScheduled = true;
        group.readyNanos = nowNanos;
        ready.add(group);
        beginTurns(nowNanos);
    }

    private void beginTurns(long nowNanos) {
        while (!ready.isEmpty() && turns.size() < Workload.APPLY_THREADS) {
            Group group = ready.remove();
            longestWaitNanos = Math.max(longestWaitNanos, nowNanos - group.readyNanos);
            turns.add(new Turn(group, serve(group, nowNanos)));
        }
    }

    /** Serves one request that is no command, or the commands up to the next such request. Returns when that ends. */
    private long serve(Group group, long startNanos) {
        Deque<Request> waiting = group.waiting;
        boolean commands = waiting.element().kind == Request.Kind.COMMAND;
        boolean commits = commands && waiting.element().group == Cluster.MAIN_GROUP && workload.commitNanos() > 0;
        List<Request> served = new ArrayList<>();
        long nowNanos = startNanos;
        do {
            Request request = waiting.remove();
            long costNanos = commands && request.level == 0 ? 0 : request.costNanos; // a failed command is no load
            longestCallNanos = Math.max(longestCallNanos, costNanos);
            nowNanos += costNanos;
            group.endsByCall.put(request.sentNanos, nowNanos);
            served.add(request);
        } while (commands
                && !waiting.isEmpty()
                && waiting.element().kind == Request.Kind.COMMAND
                && (ready.isEmpty() || nowNanos - startNanos < TURN_NANOS));
        if (commits) {
            nowNanos += workload.commitNanosAt(nowNanos);
            for (Request request : served) {
                group.endsByCall.put(request.sentNanos, nowNanos);
            }
        }
        return nowNanos;
    }
}
