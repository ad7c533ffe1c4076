package io.balsa.raft.testkit.coverage;

/** An event that a sweep of a special kind, such as one of hosts, must reach often enough. */
public interface Floor {

    /** The label in reports. */
    String label();

    /** The floor for this many seeds; 0 if there are too few seeds to expect the event reliably. */
    long floorFor(long seeds);
}
