package io.balsa.raft.benchmarks.cluster;

/** The ways in which a process fails. A stopped process closes no connections, like a machine that loses power. */
enum Signal {
    KILL,
    STOP
}
