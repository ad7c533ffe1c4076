package io.balsa.raft.explore;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Visits every state that a cluster can reach within a {@link Scope} once, breadth first. For each visited state it
 * stores only a 64-bit hash and the hash of the predecessor state.
 */
final class Explorer {

    /**
     * The result of an exploration.
     *
     * @param scope the scope that was explored
     * @param states the number of distinct cluster states
     * @param transitions the number of steps taken
     * @param serverStates the number of distinct single-server states
     * @param messages the number of distinct messages sent
     * @param depth the distance of the farthest state, in steps
     * @param mostLeaders the highest number of terms with a leader on any path
     * @param mostCommitted the highest number of committed entries on any path
     * @param isComplete whether every state within the scope was visited
     * @param violation the shortest trace that leads to a violation, if there is one
     */
    record Result(
            Scope scope,
            long states,
            long transitions,
            int serverStates,
            int messages,
            int depth,
            int mostLeaders,
            int mostCommitted,
            boolean isComplete,
            Optional<String> violation) {

        @Override
        public String toString() {
            return scope + ": " + states + " states, " + transitions + " transitions, " + depth + " steps deep, "
                    + serverStates + " server states, " + messages + " messages, up to " + mostLeaders + " leaders and "
                    + mostCommitted + " committed entries"
                    + (isComplete ? ", complete" : "")
                    + violation.map(trace -> "\n" + trace).orElse("");
        }
    }

    private static final long ROOT = 0;

    private final Scope scope;
    private final long maxStates;
    private final Steps steps;
    private final LongTable visited = new LongTable(); // maps a state to its predecessor
    private List<int[]> frontier = new ArrayList<>();
    private List<int[]> nextFrontier = new ArrayList<>();
    private long transitions;

    /** Creates an explorer that stops at the first violation, or once it has visited more than {@code maxStates}. */
    Explorer(Scope scope, long maxStates) {
        this.scope = scope;
        this.maxStates = maxStates;
        steps = new Steps(scope);
    }

    Result explore() {
        int depth = 0;
        int[] start = steps.start();
        visited.putIfAbsent(steps.hash(start), ROOT);
        frontier.add(start);
        while (!frontier.isEmpty() && visited.size() <= maxStates) {
            for (int[] state : frontier) {
                long hash = steps.hash(state);
                try {
                    steps.forEachSuccessor(state, (next, nextHash) -> visit(next, nextHash, hash));
                } catch (Violation violation) {
                    return result(depth + 1, Optional.of(traceTo(hash)));
                }
            }
            depth += nextFrontier.isEmpty() ? 0 : 1;
            frontier = nextFrontier;
            nextFrontier = new ArrayList<>();
        }
        return result(depth, Optional.empty());
    }

    private Result result(int depth, Optional<String> violation) {
        boolean isComplete = frontier.isEmpty() && violation.isEmpty();
        return new Result(
                scope,
                visited.size(),
                transitions,
                steps.serverStates(),
                steps.messages(),
                depth,
                steps.mostLeaders(),
                steps.mostCommitted(),
                isComplete,
                violation);
    }

    /** See {@link ServerGraph#confirmMerges}. */
    long confirmMerges() {
        return steps.confirmMerges();
    }

    private void visit(int[] next, long hash, long from) {
        transitions++;
        if (visited.putIfAbsent(hash, from)) {
            nextFrontier.add(next);
        }
    }

    /** Replays the path to a state, and then finds the step that causes the violation. */
    private String traceTo(long last) {
        Deque<Long> path = new ArrayDeque<>();
        for (long hash = last; hash != ROOT; hash = visited.get(hash)) {
            path.push(hash);
        }
        path.pop(); // the initial state
        List<String> lines = new ArrayList<>();
        int[] state = steps.start();
        while (!path.isEmpty()) {
            state = follow(state, path.pop(), lines);
        }
        try {
            steps.forEachSuccessor(state, (next, hash) -> {});
        } catch (Violation violation) {
            lines.add(steps.describeLastStep());
            lines.add("=> " + violation.getMessage());
        }
        return String.join("\n", lines);
    }

    private int[] follow(int[] state, long wanted, List<String> lines) {
        List<int[]> found = new ArrayList<>();
        steps.forEachSuccessor(state, (next, hash) -> {
            if (found.isEmpty() && hash == wanted) {
                found.add(next);
                lines.add(steps.describeLastStep() + "; now " + steps.describeLastServer(next));
            }
        });
        return found.get(0);
    }
}
