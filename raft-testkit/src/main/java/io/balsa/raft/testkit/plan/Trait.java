package io.balsa.raft.testkit.plan;

/** An optional feature of a run. About one seed in three enables at least one of them. */
public enum Trait {
    /**
     * The state machine keeps its data and the library's records (such as the applied index) in a simulated database.
     */
    DURABLE,
    /** The state machine's snapshots are sets of files. */
    FILE_SNAPSHOTS,
    /** The state machine applies commands in batches. */
    BATCH_APPLY,
    /** The leader validates commands, and clients propose some invalid ones. */
    VALIDATOR,
    /** Followers restart, and then receive a snapshot that ends before the last entry they acknowledged. */
    LATE_SNAPSHOTS,
    /** The state machine has timers in log time. Every seventh seed has this trait: see {@link Plan#isTimed}. */
    TIMED,
    /** Clients watch the registers. */
    WATCHES,
    /** Commands take time to apply, and further clients send them at a fixed rate. */
    OVERLOAD,
    /** Links have little bandwidth during the faults. A second cluster then checks the service over full links. */
    THIN_LINKS,
    /** Servers restart with builds whose results differ, and which declare that. */
    MIXED_BUILDS,
    /** The state machine fails some commands, and a client retries them. */
    FAILING_COMMANDS,
    /** The nodes manage their own membership: see {@link Plan#selfManaged}. */
    SELF_MANAGED,
    /** A scenario starts and stops the servers, and replaces their disks. */
    SCRIPTED,
    /** The limits are small, and some commands are oversized: see {@link OversizeProfile}. */
    OVERSIZED,
    /** Encoded queries run on views and on query threads, and some of them are slow. */
    VIEWS,
    /** Some servers are witnesses: see {@link Plan#withWitness}. */
    WITNESS;

    /** Whether {@link Plan#of} draws this trait together with the others. */
    boolean isDrawn() {
        return this != TIMED
                && this != OVERLOAD
                && this != THIN_LINKS
                && this != MIXED_BUILDS
                && this != FAILING_COMMANDS
                && this != SELF_MANAGED
                && this != SCRIPTED
                && this != OVERSIZED
                && this != VIEWS
                && this != WITNESS;
    }
}
