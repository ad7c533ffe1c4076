package io.balsa.raft.testkit.linearizability;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A proposed order of one partition's operations. If it agrees with real time and the model returns the same responses
 * in that order, the operations are linearizable by definition.
 */
final class ProposedOrder<I, O> {

    private final List<Operation<I, O>> order; // includes the unknown operations that are claimed to have taken effect
    private final boolean coversAllCompleted;

    /** Orders the operations by their hints. */
    ProposedOrder(List<Operation<I, O>> operations) {
        order = operations.stream()
                .filter(operation -> operation.guess() != Operation.NEVER)
                .sorted(Comparator.comparingLong((Operation<I, O> operation) -> operation.guess())
                        .thenComparingLong(operation -> operation.begin()))
                .toList();
        coversAllCompleted = operations.stream()
                .allMatch(operation -> operation.output().isEmpty() || operation.guess() != Operation.NEVER);
    }

    int size() {
        return order.size();
    }

    /** Whether the order includes all completed operations, agrees with real time, and yields their responses. */
    boolean isValid(Model<?, I, O> model) {
        return coversAllCompleted && agreesWithRealTime() && matchesResponses(model);
    }

    /** An operation that has returned must precede all that are invoked later. */
    private boolean agreesWithRealTime() {
        long lastBegin = Long.MIN_VALUE;
        for (Operation<I, O> operation : order) {
            if (operation.end() < lastBegin) {
                return false;
            }
            lastBegin = Math.max(lastBegin, operation.begin());
        }
        return true;
    }

    private <S> boolean matchesResponses(Model<S, I, O> model) {
        S state = model.initial();
        for (Operation<I, O> operation : order) {
            S from = state;
            Optional<S> to = operation.output().isEmpty()
                    ? Optional.of(model.effect(from, operation.input()))
                    : operation.output().flatMap(output -> model.step(from, operation.input(), output));
            if (to.isEmpty()) {
                return false;
            }
            state = to.get();
        }
        return true;
    }
}
