package io.balsa.raft.testkit.host;

/** One step of a {@link HostRun}. It begins with all groups quiescent, and may leave faults for the run to end. */
record Episode(String name, Runnable action) {}
