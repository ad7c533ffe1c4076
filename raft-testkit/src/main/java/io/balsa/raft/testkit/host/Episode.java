package io.balsa.raft.testkit.host;

/**
 * One step of a {@link HostRun}. All groups are quiescent when it begins, and the run ends any faults that it leaves.
 */
record Episode(String name, Runnable action) {}
