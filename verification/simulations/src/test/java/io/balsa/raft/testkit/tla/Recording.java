package io.balsa.raft.testkit.tla;

import io.balsa.raft.testkit.cluster.ClusterRun;
import io.balsa.raft.testkit.plan.Fault;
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

    /** One seed in this many has only corruption, because a repair of unknown extent rarely ends under one leader otherwise. */
    private static final int REPAIR_SEEDS = 10;

    /** In a shorter log, corruption is more likely to hit the last entries, which hides how many were lost. */
    private static final int REPAIR_SLOWDOWN = 64;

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
        boolean repairs = seed % REPAIR_SEEDS == 0;
        return plan.withTraits(traits)
                .with(repairs ? Set.of(Fault.BIT_ROT) : plan.faults())
                .with(new RunTiming(
                        timing.chaosNanos(),
                        timing.faultIntervalNanos(),
                        timing.clients(),
                        timing.clientPauseNanos() * (repairs ? REPAIR_SLOWDOWN : CLIENT_SLOWDOWN),
                        timing.sessionPercent(),
                        /* quietTail= */ false,
                        /* checksStability= */ false));
    }
}
