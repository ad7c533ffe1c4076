package io.balsa.raft.benchmarks.node;

import io.balsa.raft.benchmarks.support.Labels;

/** The systems and configurations to compare. */
public enum Subject {
    /** Balsa with its defaults. The variants below differ only as described. */
    BALSA(3),
    /** Balsa with mutual TLS between its nodes. */
    BALSA_TLS(3),
    /** Balsa with an event log at level INFO. */
    BALSA_LOGGING(3),
    /** Balsa without an event log and without metrics. */
    BALSA_SILENT(3),
    /** Balsa with batches that wait for 10 commands, 1 KiB or 10 ms. */
    BALSA_DELAYED(3),
    /** Balsa with one message in flight per follower. */
    BALSA_ONE_BY_ONE(3),
    /** Balsa without snapshots: the log grows, and no segment is recycled. */
    BALSA_GROWING(3),
    /** {@link #BALSA_GROWING} with mutual TLS. */
    BALSA_GROWING_TLS(3),
    /** Balsa with a state machine that uses log time and always has a deadline. */
    BALSA_TIMED(3),
    /** A multi-group host with its defaults and one group. */
    HOST(3),
    /** jgroups-raft, with a growing log. */
    JGROUPS_RAFT(3),
    /** {@link #JGROUPS_RAFT} with mutual TLS. */
    JGROUPS_RAFT_TLS(3),
    /** SOFAJRaft, with a growing log. */
    SOFA_JRAFT(3),
    /** {@link #SOFA_JRAFT} with mutual TLS. */
    SOFA_JRAFT_TLS(3),
    /** Apache Ratis, with a growing log. */
    RATIS(3),
    /** {@link #RATIS} with mutual TLS. */
    RATIS_TLS(3),
    /** Null replication, the baseline: replication and sync without Raft. */
    NULL(3),
    /** Null replication whose leader also sends during its own sync, which lowers latency on a slow disk. */
    NULL_EAGER(3),
    /** One process that writes and syncs. It shows how much null replication adds to the cost of a sync. */
    SYNC_ONLY(1);

    private final int processes;

    Subject(int processes) {
        this.processes = processes;
    }

    public int processes() {
        return processes;
    }

    /** Whether the processes run this library. */
    public boolean isBalsa() {
        return this == HOST || name().startsWith(BALSA.name());
    }

    /** Whether this is another Raft library. */
    public boolean isOtherLibrary() {
        return !isBalsa() && this != NULL && this != NULL_EAGER && this != SYNC_ONLY;
    }

    /** Whether loads of reads apply. jgroups-raft and Ratis complete a read without a round trip of its own, so they do not compare. */
    public boolean runsReads() {
        return !isOtherLibrary() || this == SOFA_JRAFT || this == SOFA_JRAFT_TLS;
    }

    /** Whether the log keeps every command. */
    public boolean hasGrowingLog() {
        return this == BALSA_GROWING || this == BALSA_GROWING_TLS || isOtherLibrary();
    }

    /** Whether the nodes connect with mutual TLS. */
    public boolean usesTls() {
        return name().endsWith("_TLS");
    }

    public String label() {
        return Labels.of(this);
    }

    /** The name that the command line accepts and prints. */
    @Override
    public String toString() {
        return label();
    }
}
