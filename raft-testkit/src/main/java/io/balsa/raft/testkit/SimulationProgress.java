package io.balsa.raft.testkit;

/**
 * A simulation's progress.
 *
 * @param done how many seeds have been run
 * @param of the total number of seeds
 * @param failed how many seeds have failed so far
 */
public record SimulationProgress(int done, int of, int failed) {

    /** A one-line summary. */
    @Override
    public String toString() {
        return done + " of " + of + " seeds" + (failed == 0 ? "" : ", " + failed + " failed");
    }
}
