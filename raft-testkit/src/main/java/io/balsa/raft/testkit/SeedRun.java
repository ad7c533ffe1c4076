package io.balsa.raft.testkit;

import java.util.Optional;

/** The outcome of one seed. */
record SeedRun(long hash, SimulationTotals totals, Optional<SimulationFailure> failure) {}
