package io.balsa.raft.testkit.mutants;

import io.balsa.raft.testkit.cluster.ClusterRun;
import io.balsa.raft.testkit.host.HostRun;
import io.balsa.raft.testkit.oracle.Violation;
import java.util.function.LongFunction;

/**
 * Runs one seed with the classes of this class's loader. This is the only place that starts a simulation for a mutant.
 * A negative seed {@code -n} runs seed {@code n} of the multi-group simulation.
 */
public final class ClusterTrial implements LongFunction<String> {

    public ClusterTrial() {}

    /** Returns an empty string if the seed passes; otherwise the violated invariant, a tab, and the message. */
    @Override
    public String apply(long seed) {
        try {
            return (seed < 0 ? HostRun.run(-seed) : new ClusterRun(seed).run())
                    .violation()
                    .map(ClusterTrial::verdict)
                    .orElse("");
        } catch (RuntimeException | Error e) {
            return verdict(e);
        }
    }

    /**
     * Formats a failure. Any exception or failed assertion that is not a {@link Violation} counts as a violation of A1.
     */
    private static String verdict(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof Violation violation) {
                return violation.invariant() + "\t" + violation.getMessage();
            }
        }
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return "A1\t" + root.getClass().getSimpleName() + ": " + root.getMessage();
    }
}
