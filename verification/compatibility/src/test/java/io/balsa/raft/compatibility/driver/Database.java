package io.balsa.raft.compatibility.driver;

/** Where a group keeps its counters. */
public enum Database {
    MEMORY,
    SQLITE,
    ROCKSDB;

    /** The database of a host's group. */
    public static Database ofGroup(int group) {
        return values()[group % values().length];
    }
}
