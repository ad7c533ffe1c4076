package io.balsa.raft.testkit.host;

/**
 * One step of a {@link HostRun}. All groups are quiescent when it begins. It may leave faults in place, which the run
 * then ends.
 */
record Episode(String name, Runnable action) {}
