package io.balsa.raft.testkit.sweep;

import io.balsa.raft.testkit.world.RunResult;

/** The verdict on a sweep or a run, with its exit code. */
public enum Verdict {
    /** No invariant was violated, and coverage was sufficient. */
    PASSED(0),
    /** An invariant was violated. */
    VIOLATION(1),
    /** No invariant was violated, but coverage was insufficient. */
    LOW_COVERAGE(2);

    private final int exitCode;

    Verdict(int exitCode) {
        this.exitCode = exitCode;
    }

    /** The verdict on a single run, to which no coverage floor applies. */
    public static Verdict of(RunResult result) {
        return result.violation().isPresent() ? VIOLATION : PASSED;
    }

    public int exitCode() {
        return exitCode;
    }

    /**
     * The word that starts a sweep's last line. Low coverage prints {@code SHORT}, because users' scripts may match
     * that word.
     */
    @Override
    public String toString() {
        return this == LOW_COVERAGE ? "SHORT" : name();
    }
}
