package io.balsa.raft.benchmarks.load;

import java.util.List;

/** Loads that run at the same time. The first is the measured one, and {@link #result} also gives the others' results. For one thread. */
public final class ConcurrentLoads implements Load {

    private final List<Load> loads;
    private List<LoadResult> results = List.of();

    public ConcurrentLoads(List<Load> loads) {
        this.loads = loads;
    }

    @Override
    public void start() {
        loads.forEach(Load::start);
    }

    @Override
    public void begin() {
        loads.forEach(Load::begin);
    }

    @Override
    public LoadResult end() {
        results = loads.stream().map(Load::end).toList();
        return result(0);
    }

    /** The result of the load at this position, at the last {@link #end}. */
    public LoadResult result(int position) {
        return results.get(position);
    }

    /** Stops the measured load last. Goes on after a failure, because a load that kept running would disturb the next turn. */
    @Override
    public void stop() throws InterruptedException {
        IllegalStateException failure = null;
        for (int position = loads.size() - 1; position >= 0; position--) {
            try {
                loads.get(position).stop();
            } catch (IllegalStateException e) {
                failure = failure == null ? e : failure;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
