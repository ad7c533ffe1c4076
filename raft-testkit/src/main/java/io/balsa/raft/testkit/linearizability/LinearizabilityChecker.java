package io.balsa.raft.testkit.linearizability;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks a history for linearizability, partition by partition, using the search of Wing and Gong (<cite>Testing and
 * Verifying Concurrent Objects</cite>, 1993) with memoization (Lowe, <cite>Testing for Linearizability</cite>, 2017).
 *
 * <p>The problem is NP-complete, but in practice exponential only in the number of concurrent operations. Writing
 * unique values keeps it fast.
 *
 * <p>An order supplied through {@link History#guess} is verified first. The search runs only if that order contradicts
 * real time or a response.
 */
public final class LinearizabilityChecker {

    private LinearizabilityChecker() {}

    /**
     * Checks a history against a model.
     *
     * @param limit the maximum number of model steps per partition. Each step takes up to about 250 bytes of memory. A
     *     million is ample for a few thousand operations from ten clients
     */
    public static <S, I, O> Verdict check(History<I, O> history, Model<S, I, O> model, long limit) {
        return check(history, model, limit, /* useHints= */ true);
    }

    /** Like {@link #check}, but ignores order hints. */
    public static <S, I, O> Verdict search(History<I, O> history, Model<S, I, O> model, long limit) {
        return check(history, model, limit, /* useHints= */ false);
    }

    private static <S, I, O> Verdict check(History<I, O> history, Model<S, I, O> model, long limit, boolean useHints) {
        if (limit < 1) {
            throw new IllegalArgumentException("the limit must be at least 1, not " + limit);
        }
        Map<String, List<Operation<I, O>>> partitions = new TreeMap<>();
        for (Operation<I, O> recorded : history.operations()) {
            Operation<I, O> operation = useHints ? recorded : recorded.guessed(Operation.NEVER);
            partitions
                    .computeIfAbsent(model.partition(operation.input()), _ -> new ArrayList<>())
                    .add(operation);
        }
        long steps = 0;
        Optional<Verdict> inconclusive = Optional.empty();
        for (Map.Entry<String, List<Operation<I, O>>> partition : partitions.entrySet()) {
            Verdict verdict = check(model, partition.getKey(), partition.getValue(), limit);
            if (verdict instanceof Verdict.NotLinearizable) {
                return verdict;
            }
            steps += verdict.steps();
            if (inconclusive.isEmpty() && verdict instanceof Verdict.Inconclusive) {
                inconclusive = Optional.of(verdict);
            }
        }
        return inconclusive.orElse(new Verdict.Linearizable(steps));
    }

    private static <S, I, O> Verdict check(
            Model<S, I, O> model, String partition, List<Operation<I, O>> operations, long limit) {
        ProposedOrder<I, O> proposed = new ProposedOrder<>(operations);
        return proposed.isValid(model)
                ? new Verdict.Linearizable(proposed.size())
                : new Search<>(model, partition, operations, limit).run();
    }
}
