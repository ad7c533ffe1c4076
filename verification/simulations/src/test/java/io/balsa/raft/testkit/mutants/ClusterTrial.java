package io.balsa.raft.testkit.mutants;

import io.balsa.raft.testkit.cluster.LibraryRun;
import io.balsa.raft.testkit.host.HostRun;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.throwing.ThrowingRun;
import io.balsa.raft.testkit.world.FailureCauses;
import java.util.Optional;
import java.util.function.LongFunction;

/**
 * Runs one seed with the classes of this class's loader. This is the only place that starts a simulation for a mutant.
 * A negative seed {@code -n} runs seed {@code n} of the multi-group simulation. The seeds from {@link #FIRST_WITNESS_SEED} on run with a witness.
 * Those from {@link #FIRST_THROWING_SEED} up to there have builds that throw, and play a script from {@link #FIRST_SCRIPT_SEED} on.
 */
public final class ClusterTrial implements LongFunction<String> {

    public static final long FIRST_THROWING_SEED = 8_000_000_000_000_000L;
    public static final long FIRST_SCRIPT_SEED = 8_500_000_000_000_000L;
    public static final long FIRST_WITNESS_SEED = 9_000_000_000_000_000L;

    public ClusterTrial() {}

    /** Returns an empty string if the seed passes; otherwise the violated invariant, a tab, and the message. */
    @Override
    public String apply(long seed) {
        try {
            return violationOf(seed).map(ClusterTrial::verdict).orElse("");
        } catch (RuntimeException | Error e) {
            return verdict(e);
        }
    }

    private static Optional<Violation> violationOf(long seed) {
        if (seed >= FIRST_THROWING_SEED && seed < FIRST_WITNESS_SEED) {
            return (seed < FIRST_SCRIPT_SEED
                            ? ThrowingRun.onNodes(seed, Optional.empty())
                            : ThrowingRun.scripted(seed, Optional.empty()))
                    .violation();
        }
        return (seed < 0 ? HostRun.run(-seed) : new LibraryRun(planOf(seed)).run()).violation();
    }

    private static Plan planOf(long seed) {
        return seed >= FIRST_WITNESS_SEED ? Plan.withWitness(seed) : Plan.of(seed);
    }

    /**
     * Formats a failure. Any exception or failed assertion that is not a {@link Violation} counts as a violation of A1.
     */
    private static String verdict(Throwable failure) {
        Optional<Violation> violation = FailureCauses.violationIn(failure);
        if (violation.isPresent()) {
            return violation.get().invariant() + "\t" + violation.get().getMessage();
        }
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return "A1\t" + root.getClass().getSimpleName() + ": " + root.getMessage();
    }
}
