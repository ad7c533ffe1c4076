package io.balsa.raft.testkit.plan;

/** An optional feature of a run. About one seed in six has some. */
public enum Trait {
    /** The state machine keeps its data and the library's records in a simulated database. */
    DURABLE,
    /** The state machine's snapshots are sets of files. */
    FILE_SNAPSHOTS,
    /** The state machine overrides batch apply. */
    BATCH_APPLY,
    /** The leader validates commands, and clients propose some invalid ones. */
    VALIDATOR,
    /** Followers restart, and then receive a snapshot that ends before the last entry they acknowledged. */
    LATE_SNAPSHOTS
}
