package io.balsa.raft.testkit.linearizability;

import java.util.List;
import java.util.stream.Collectors;

/** The result of a linearizability check. */
public sealed interface Verdict {

    /** The number of model steps, a deterministic measure of work. */
    long steps();

    /** A readable explanation. */
    String explanation();

    /**
     * A valid linearization exists.
     *
     * @param steps the number of model steps
     */
    record Linearizable(long steps) implements Verdict {
        @Override
        public String explanation() {
            return "linearizable, found in " + steps + " steps";
        }
    }

    /**
     * No valid linearization exists.
     *
     * @param partition the failing partition
     * @param prefix the longest linearizable prefix found
     * @param state the model's state after the prefix
     * @param stuck the candidates for the next operation. No candidate is valid, whether or not the operations with
     *     unknown outcomes took effect
     * @param steps the number of model steps
     */
    record NotLinearizable(
            String partition, List<Operation<?, ?>> prefix, String state, List<Operation<?, ?>> stuck, long steps)
            implements Verdict {

        private static final int MAX_OPERATIONS_SHOWN = 10;

        public NotLinearizable {
            prefix = List.copyOf(prefix);
            stuck = List.copyOf(stuck);
        }

        @Override
        public String explanation() {
            // Prints the end of the longest valid order, the state after it, and the operations that cannot follow it.
            int hidden = Math.max(0, prefix.size() - MAX_OPERATIONS_SHOWN);
            return "not linearizable: partition '" + partition + "'\nlongest order found, of " + prefix.size()
                    + " operations:" + (hidden > 0 ? "\n  ..." : "")
                    + lines(prefix.subList(hidden, prefix.size()))
                    + "\nit leaves " + state + ", where one of these must come next and none can:" + lines(stuck);
        }

        private static String lines(List<Operation<?, ?>> operations) {
            return operations.stream().map(operation -> "\n  " + operation).collect(Collectors.joining());
        }
    }

    /**
     * The search reached its limit without finding a violation.
     *
     * @param partition the partition that exceeded the limit
     * @param steps the number of model steps
     */
    record Inconclusive(String partition, long steps) implements Verdict {
        @Override
        public String explanation() {
            return "inconclusive: partition '" + partition + "' needs more steps, " + steps + " were taken";
        }
    }
}
