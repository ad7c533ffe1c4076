package io.balsa.raft.testkit.sweep;

import io.balsa.raft.testkit.world.RunResult;

/**
 * A {@link Sweep} that goes on with further seeds while it is below a coverage floor (ADR 191). Rare events come in bursts, so the requested
 * seeds can miss a floor by chance. The floors stay those of the requested seeds, and a violation in a further seed fails the sweep too.
 */
public final class FloorSweep {

    /** The further seeds run in rounds, each with this fraction of the seeds that ran first. */
    private static final int ROUNDS_PER_REQUEST = 4;

    private static final int MAX_ROUNDS = 2 * ROUNDS_PER_REQUEST;

    private FloorSweep() {}

    /** Runs the request, and then about twice as many seeds at most. The time limit applies only to the request. */
    public static SweepResult run(Sweep.Request request, Sweep.Engine engine, Sweep.Listener listener) {
        SweepResult result = new Sweep(request, engine, listener).run();
        long count = (result.seeds() + ROUNDS_PER_REQUEST - 1) / ROUNDS_PER_REQUEST;
        for (int round = 0; round < MAX_ROUNDS && needsFurtherSeeds(result); round++) {
            listener.onFurtherSeeds(result, count);
            long from = request.from() + result.seeds() + result.further().seeds();
            Sweep.Request next =
                    new Sweep.Request(from, count, request.threads(), request.stopAtFirst(), Long.MAX_VALUE);
            result = result.withFurther(new Sweep(next, engine, withoutProgress(listener)).run());
        }
        return result;
    }

    private static boolean needsFurtherSeeds(SweepResult result) {
        return result.failures().isEmpty() && !result.missedFloors().isEmpty();
    }

    private static Sweep.Listener withoutProgress(Sweep.Listener listener) {
        return new Sweep.Listener() {

            @Override
            public void onRun(RunResult result) {
                listener.onRun(result);
            }

            @Override
            public void onFailure(Failure failure) {
                listener.onFailure(failure);
            }
        };
    }
}
