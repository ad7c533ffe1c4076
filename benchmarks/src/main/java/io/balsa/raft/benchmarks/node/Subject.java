package io.balsa.raft.benchmarks.node;

import io.balsa.raft.benchmarks.support.Labels;

/** The systems and configurations to compare. */
public enum Subject {
    /** The library with its defaults. */
    BALSA(3),
    /** The same, with a log of events from INFO on. */
    BALSA_LOGGING(3),
    /** The same without that, and without metrics. */
    BALSA_SILENT(3),
    /** With its defaults, but that commands wait until there are 10, or 1 KiB, or for 10 ms. */
    BALSA_DELAYED(3),
    /** With its defaults, but that one message is on its way to each follower at a time. */
    BALSA_ONE_BY_ONE(3),
    /** With its defaults, but without snapshots: the log grows, and no segment is recycled. */
    BALSA_GROWING(3),
    /** With its defaults, and a state machine that uses log time and always has a deadline. */
    BALSA_TIMED(3),
    /** A multi-group host with its defaults and one group. */
    HOST(3),
    /** jgroups-raft, with a growing log. */
    JGROUPS_RAFT(3),
    /** SOFAJRaft, with a growing log. */
    SOFA_JRAFT(3),
    /** Apache Ratis, with a growing log. */
    RATIS(3),
    /** Apache ZooKeeper, which runs only the coordination loads. */
    ZOOKEEPER(3),
    /** Null replication, the speed of light: replication and sync without Raft. */
    NULL(3),
    /** One process that writes and syncs: tells whether null replication itself is any good. */
    SYNC_ONLY(1);

    private final int processes;

    Subject(int processes) {
        this.processes = processes;
    }

    public int processes() {
        return processes;
    }

    /** The ports of all processes. A ZooKeeper server has one each for replication, elections and clients. */
    public int ports() {
        return this == ZOOKEEPER ? 3 * processes : processes;
    }

    /** Whether the processes run this library. */
    public boolean isBalsa() {
        return this == HOST || name().startsWith(BALSA.name());
    }

    /** Whether this is another Raft library, or ZooKeeper. */
    public boolean isPeer() {
        return this == JGROUPS_RAFT || this == SOFA_JRAFT || this == RATIS || this == ZOOKEEPER;
    }

    public String label() {
        return Labels.of(this);
    }

    /** What the command line takes and shows. */
    @Override
    public String toString() {
        return label();
    }
}
