package io.balsa.raft.testkit.throwing;

/** What a process does at an odd command or timer. */
enum Build {
    CORRECTED,
    THROWS,
    /** It decides anew at each run, as a stack that overflows at different depths does. */
    FLAKY
}
