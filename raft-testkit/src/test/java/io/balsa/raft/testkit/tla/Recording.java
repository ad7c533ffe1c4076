package io.balsa.raft.testkit.tla;

import io.balsa.raft.testkit.cluster.ClusterRun;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.RunTiming;
import io.balsa.raft.testkit.plan.Trait;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;

/** Simulates a seed without the oracles, and returns the run as TLA+. Its type is the JDK's, so that a mutant's class loader shares it. */
public final class Recording implements LongFunction<String> {

    /** Begins a comment after the last step, if a node or the simulator stopped with an exception. */
    static final String STOPPED = " \\* stopped: ";

    /** Most steps replicate commands, so slower clients leave more of TLC's time for the faults. */
    private static final int CLIENT_SLOWDOWN = 4;

    @Override
    public String apply(long seed) {
        Plan plan = planOf(seed);
        RunRecorder recorder = new RunRecorder(plan);
        Throwable failure;
        try {
            failure = ClusterRun.record(plan, recorder).orElse(null);
        } catch (RuntimeException | AssertionError e) {
            failure = e; // the steps so far may show the cause
        }
        return recorder.finish()
                + (failure == null ? "" : STOPPED + failure.toString().replaceAll("[^ -~]", " "));
    }

    /** The specification has neither log time nor databases that resume. */
    private static Plan planOf(long seed) {
        Plan plan = Plan.of(seed);
        Set<Trait> traits = new TreeSet<>(plan.traits());
        traits.removeAll(Set.of(Trait.TIMED, Trait.DURABLE, Trait.WATCHES));
        RunTiming timing = plan.timing();
        return plan.withTraits(traits)
                .with(new RunTiming(
                        timing.chaosNanos(),
                        timing.faultIntervalNanos(),
                        timing.clients(),
                        timing.clientPauseNanos() * CLIENT_SLOWDOWN,
                        timing.sessionPercent(),
                        /* quietTail= */ false,
                        /* checksStability= */ false));
    }
}
