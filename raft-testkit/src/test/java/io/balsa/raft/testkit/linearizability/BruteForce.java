package io.balsa.raft.testkit.linearizability;

import io.balsa.raft.testkit.linearizability.RegisterModel.Input;
import io.balsa.raft.testkit.linearizability.RegisterModel.Output;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Applies the definition of linearizability directly: tries every order of the operations that may have taken effect.
 */
final class BruteForce {

    private BruteForce() {}

    static boolean isLinearizable(List<Operation<Input, Output>> operations) {
        List<Operation<Input, Output>> chosen = new ArrayList<>();
        List<Operation<Input, Output>> unknown = new ArrayList<>();
        operations.forEach(operation -> (operation.output().isPresent() ? chosen : unknown).add(operation));
        return anySubsetIsLinearizable(chosen, unknown, 0);
    }

    private static boolean anySubsetIsLinearizable(
            List<Operation<Input, Output>> chosen, List<Operation<Input, Output>> unknown, int next) {
        if (next == unknown.size()) {
            return anyPermutationIsValid(new ArrayList<>(chosen), 0);
        }
        List<Operation<Input, Output>> withNext = new ArrayList<>(chosen);
        withNext.add(unknown.get(next));
        return anySubsetIsLinearizable(chosen, unknown, next + 1)
                || anySubsetIsLinearizable(withNext, unknown, next + 1);
    }

    private static boolean anyPermutationIsValid(List<Operation<Input, Output>> order, int fixed) {
        if (fixed == order.size()) {
            return isLinearization(order);
        }
        for (int i = fixed; i < order.size(); i++) {
            Collections.swap(order, fixed, i);
            if (anyPermutationIsValid(order, fixed + 1)) {
                return true;
            }
            Collections.swap(order, fixed, i);
        }
        return false;
    }

    /** Whether an order agrees with real time, and running it sequentially yields the recorded responses. */
    static boolean isLinearization(List<Operation<Input, Output>> order) {
        RegisterMap store = new RegisterMap();
        for (int i = 0; i < order.size(); i++) {
            Operation<Input, Output> operation = order.get(i);
            for (Operation<Input, Output> later : order.subList(i + 1, order.size())) {
                if (later.end() < operation.begin()) {
                    return false;
                }
            }
            Output response = store.apply(operation.input());
            if (!operation.output().orElse(response).equals(response)) {
                return false;
            }
        }
        return true;
    }
}
