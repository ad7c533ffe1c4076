package io.balsa.raft.benchmarks.node;

/** Options of a process under test. */
public enum NodeOption {
    /** Leaders answer reads by a lease. */
    LEASE_READS,
    /** Nodes run the order service, with its rows in one value. */
    ORDERS_IN_STATE,
    /** Nodes run the order service, with its rows in a table. */
    ORDERS_IN_TABLE,
    /** Nodes run the order service with a table, in Protobuf instead of JSON. */
    ORDERS_IN_PROTOBUF,
    /** The order service has a slow query, and its rows in a table unless one of the next two options is set. */
    SCANS,
    /** The rows of {@link #SCANS} are in SQLite. */
    ORDERS_IN_SQLITE,
    /** The rows of {@link #SCANS} are in RocksDB. */
    ORDERS_IN_ROCKSDB,
    /** The queries of {@link #SCANS} run on views. */
    VIEWS,
    /** Each command stores a large row in SQLite. */
    SQLITE_ROWS,
    /** Each command stores a large row in RocksDB. */
    ROCKSDB_ROWS,
    /** All commands of a process go through one session. */
    SHARED_SESSION,
    /** Followers forward commands to the leader. */
    FORWARDING,
    /** A peer starts without groups, and with settings for many. */
    MANY_GROUPS,
    /** A peer has the settings for many outstanding reads. */
    MANY_READS,
    /** The leader refuses commands beyond a queue of one second. A peer assumes 10 ms per command. */
    QUEUE_LIMIT,
    /** The JVM logs its JIT compilations to a file. */
    COMPILATION_LOG,
    /** Commands may be as large as the library allows. */
    LARGE_COMMANDS;

    public static final int LARGEST_COMMAND_BYTES = 128 << 20;
}
