package io.balsa.raft.testkit.linearizability;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Searches for a linearization of one partition's operations.
 *
 * <p>Following Wing and Gong, the next operation may be any that was invoked before the earliest return among those not
 * yet placed; if the model rejects them all, the search backtracks. Following Lowe, a configuration (placed operations
 * and state) is never visited twice.
 *
 * <p>A read whose response matches the current state is placed at once, with no alternatives tried, because it cannot
 * invalidate another operation.
 *
 * <p>Operations with unknown outcomes are optional, and each one doubles the search space. The search places them only
 * where the completed operations alone reach a dead end, and tries the smallest number first. It skips a configuration
 * if it has visited the same one with only a subset of these operations placed, because leaving an operation unplaced
 * can only add options.
 */
final class Search<S, I, O> {

    private final Model<S, I, O> model;
    private final String partition;
    private final long limit;
    private final List<Operation<I, O>> completed = new ArrayList<>(); // in the order of their invocations
    private final List<Operation<I, O>> unknown = new ArrayList<>(); // in the same order
    private final BitSet reads = new BitSet(); // positions in completed
    private final int[] previousWithSameInput; // positions in unknown, or -1

    private final BitSet placed = new BitSet(); // positions in completed
    private final Deque<Level> levels = new ArrayDeque<>(); // one for each placed operation, plus the root
    private final Map<Visit<S>, List<BitSet>> visited = new HashMap<>(); // never iterated
    private Configuration<S, I, O> deepest;
    private List<Operation<?, ?>> stuck = List.of();
    private int depth;
    private long steps;

    /** A partial linearization. */
    private record Configuration<S, I, O>(
            S state,
            BitSet placedUnknown, // the unknown operations placed; never modified
            @Nullable Configuration<S, I, O> before,
            @Nullable Operation<I, O> last) {}

    /**
     * A memoization key: the state and the set of completed operations that are placed.
     *
     * @param prefix the first {@code prefix} operations are all placed
     * @param others the other placed operations, counted from the end of the prefix
     */
    private record Visit<S>(int prefix, BitSet others, S state) {}

    /** Takes the operations in invocation order. */
    Search(Model<S, I, O> model, String partition, List<Operation<I, O>> operations, long limit) {
        this.model = model;
        this.partition = partition;
        this.limit = limit;
        for (Operation<I, O> operation : operations) {
            (operation.output().isPresent() ? completed : unknown).add(operation);
        }
        IntStream.range(0, completed.size()).filter(this::isRead).forEach(reads::set);
        previousWithSameInput = IntStream.range(0, unknown.size())
                .map(this::findPreviousWithSameInput)
                .toArray();
        deepest = new Configuration<>(model.initial(), new BitSet(), null, null);
    }

    private boolean isRead(int index) {
        Operation<I, O> operation = completed.get(index);
        return operation
                .output()
                .filter(output -> model.isRead(operation.input(), output))
                .isPresent();
    }

    private int findPreviousWithSameInput(int index) {
        I input = unknown.get(index).input();
        return IntStream.iterate(index - 1, i -> i >= 0, i -> i - 1)
                .filter(i -> unknown.get(i).input().equals(input))
                .findFirst()
                .orElse(-1);
    }

    Verdict run() {
        visit(deepest);
        while (levels.size() <= completed.size()) {
            Configuration<S, I, O> next = levels.element().next();
            if (steps >= limit) {
                return new Verdict.Inconclusive(partition, steps);
            }
            if (next != null) {
                visit(next);
            } else if (!backtrack()) {
                return new Verdict.NotLinearizable(partition, order(), String.valueOf(deepest.state), stuck, steps);
            }
        }
        return new Verdict.Linearizable(steps);
    }

    /** The longest order found, which is complete if the operations are linearizable. */
    List<Operation<?, ?>> order() {
        List<Operation<?, ?>> order = new ArrayList<>();
        for (Configuration<S, I, O> at = deepest; at != null && at.last != null; at = at.before) {
            order.add(at.last);
        }
        Collections.reverse(order);
        return order;
    }

    private void visit(Configuration<S, I, O> configuration) {
        Level level = new Level(configuration);
        levels.push(level);
        if (levels.size() > depth) {
            depth = levels.size();
            deepest = configuration;
            stuck = List.copyOf(level.candidates.stream().map(completed::get).toList());
        }
    }

    private boolean backtrack() {
        levels.pop();
        if (levels.isEmpty()) {
            return false;
        }
        placed.clear(levels.element().chosen);
        return true;
    }

    private boolean isNew(S state, BitSet placedUnknown) {
        int prefix = placed.nextClearBit(0);
        Visit<S> visit = new Visit<>(prefix, placed.get(prefix, placed.length()), state);
        List<BitSet> known = visited.computeIfAbsent(visit, _ -> new ArrayList<>(1));
        if (known.stream().anyMatch(fewer -> isSubset(fewer, placedUnknown))) {
            return false;
        }
        known.removeIf(more -> isSubset(placedUnknown, more));
        known.add(placedUnknown);
        return true;
    }

    private static boolean isSubset(BitSet some, BitSet all) {
        int next = some.nextSetBit(0);
        while (next >= 0 && all.get(next)) {
            next = some.nextSetBit(next + 1);
        }
        return next < 0;
    }

    /** One level of the search: iterates over the ways to place the next completed operation. */
    private final class Level {

        private final List<Integer> candidates = new ArrayList<>(); // positions in completed
        // The configurations that have placed the fewest unknown operations come first.
        private final List<Configuration<S, I, O>> configurations = new ArrayList<>();
        private long firstReturn = Operation.NEVER;
        private int configuration;
        private int candidate;
        private int chosen;

        Level(Configuration<S, I, O> reached) {
            configurations.add(reached);
            for (int i = placed.nextClearBit(0); i < completed.size(); i = placed.nextClearBit(i + 1)) {
                if (completed.get(i).begin() > firstReturn) {
                    break;
                }
                candidates.add(i);
                firstReturn = Math.min(firstReturn, completed.get(i).end());
            }
            // Tries reads first, then follows the caller's ordering hints (guess), then the order of the returns.
            candidates.sort(Comparator.comparing((Integer i) -> !reads.get(i))
                    .thenComparingLong(i -> completed.get(i).guess())
                    .thenComparingLong(i -> completed.get(i).end()));
        }

        /** Places a completed operation in an untried way; null if none is left or the step limit is reached. */
        @Nullable
        Configuration<S, I, O> next() {
            while (configuration < configurations.size() && steps < limit) {
                Configuration<S, I, O> from = configurations.get(configuration);
                if (candidate == candidates.size()) {
                    placeUnknownOperations(from);
                    configuration++;
                    candidate = 0;
                    continue;
                }
                chosen = candidates.get(candidate++);
                Operation<I, O> operation = completed.get(chosen);
                Optional<S> state = operation.output().flatMap(output -> step(from, operation, output));
                if (state.isPresent() && reads.get(chosen)) {
                    configuration++; // any other candidate can also follow the read
                    candidate = 0;
                }
                placed.set(chosen);
                if (state.isPresent() && isNew(state.get(), from.placedUnknown)) {
                    return new Configuration<>(state.get(), from.placedUnknown, from, operation);
                }
                placed.clear(chosen);
            }
            return null;
        }

        private Optional<S> step(Configuration<S, I, O> from, Operation<I, O> operation, O output) {
            steps++;
            return model.step(from.state, operation.input(), output);
        }

        /**
         * Tries each operation with an unknown outcome that changes the state. Among operations with equal inputs, it
         * tries only the earliest unplaced one.
         */
        private void placeUnknownOperations(Configuration<S, I, O> from) {
            for (int i = 0; i < unknown.size() && steps < limit; i++) {
                Operation<I, O> operation = unknown.get(i);
                if (operation.begin() > firstReturn) {
                    return;
                }
                if (from.placedUnknown.get(i)
                        || (previousWithSameInput[i] >= 0 && !from.placedUnknown.get(previousWithSameInput[i]))) {
                    continue;
                }
                steps++;
                S state = model.effect(from.state, operation.input());
                BitSet placedUnknown = from.placedUnknown.get(0, Math.max(i + 1, from.placedUnknown.length()));
                placedUnknown.set(i);
                if (!state.equals(from.state) && isNew(state, placedUnknown)) {
                    configurations.add(new Configuration<>(state, placedUnknown, from, operation));
                }
            }
        }
    }
}
