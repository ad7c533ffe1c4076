package io.balsa.raft.internal.shared.version;

/**
 * The behaviors that an old log does not have, each with the library level that switches it on. A released level never
 * changes. {@code docs/operating/upgrades.md} has the same table for users.
 */
public enum LibraryFeature {
    /** Every frame must carry a header with the history id, and application levels can be raised (ADR 57). */
    HISTORY_IDS(2),
    /** Snapshots can be file sets. */
    FILE_SETS(2),
    /** The log may contain time entries (ADR 108). */
    LOG_TIME(3),
    /** The log can record a pause of the membership policy. */
    POLICY_PAUSE(3),
    /** A command can take the space for its result from idle sessions (ADR 80). */
    RECLAIMED_RESULTS(3),
    /** Session ids depend on the history, and sessions end with it (ADR 81). */
    BOUND_SESSIONS(3),
    /** The log records that a cluster is new, which makes its database strict (ADR 90). */
    NEW_CLUSTER_MARK(3),
    /** The SQLite adapter refuses {@code PRAGMA foreign_keys} in a migration, where the pragma has no effect. */
    SQL_FOREIGN_KEY_CHECK(3),
    /** The JSON codec writes the same bytes on every JDK, unless the group keeps the original format (ADR 96). */
    STABLE_VALUES(3),
    /** A group can keep a value format other than the one that its level implies (ADR 96). */
    PINNED_VALUE_FORMAT(4),
    /** The JSON codec reads every stored map key exactly. Below this level a command must misread some, as earlier releases do. */
    EXACT_KEYS(4),
    /** The SQLite adapter checks compiled programs instead of SQL text. */
    SQL_PROGRAM_CHECKS(4),
    /** An operator can revoke a lease of the coordination state machine (ADR 118). */
    LEASE_REVOCATION(4),
    /** A database adapter undoes a failed command before a wrapper sees its exception (ADR 126). */
    FAILED_COMMANDS(5),
    /** The log can restart the result hashes (ADR 128). */
    HASH_RESTARTS(5),

    /** Snapshots say where the latest terms start, so that they replace no committed entries of another history (ADR 133). */
    TERM_STARTS(5),
    /** The SQLite adapter's guards change no stored row, and tell an application's function from a built-in one of the same name. */
    SQL_EXACT_GUARDS(5),
    /** A failed command's writes to tables, to a declared state and to RocksDB are undone (ADR 194). */
    UNDONE_COMMANDS(6),
    /** A command cannot add a table's key that is not comparable, and snapshots hold UTF-8 keys with unpaired surrogates (ADR 178). */
    TABLE_KEYS(6),
    /** The JSON codec reads an absent {@code Optional} of a tree, or of another {@code Optional}, as empty (ADR 198). */
    EMPTY_REFERENCES(6),
    /** Replicas compare what their changes write to tables and RocksDB (ADR 230). */
    COMPARED_WRITES(7),
    /** Lock tokens and revisions skip ahead after a restore or a forced membership (ADR 239). */
    SKIPPED_TOKENS(7),
    /** A codec refuses a value that it would change, writes half a surrogate pair in WTF-8, and reads a result alike on every thread (ADR 234). */
    EXACT_VALUES(7),
    /** The state lists the commands that an operator has skipped, and the leader logs that list (ADR 275). */
    LOGGED_SKIPS(7),
    /** An entry that throws unexpectedly pauses its replica, until a verdict in the log fails it (ADR 297). */
    VERDICTS(8),
    /** The JSON codec keeps a declared order in rows and results, and decodes a typed command alike everywhere (ADR 298). */
    FAITHFUL_JSON(8),
    /** Replicas compare the parameters of SQLite's writes, and a small declared state (ADR 278). */
    COMPARED_SQL_AND_STATE(8),
    /** A key can have a date, and an index refuses an enum as a bound. */
    DATE_KEYS(8),
    /** The SQLite adapter prepares a statement again after the driver has closed it at an error. */
    SQL_REPREPARES(8);

    /** The highest library level that this release supports. */
    public static final int LATEST_LEVEL = 8;

    private final int level;

    LibraryFeature(int level) {
        this.level = level;
    }

    /** The lowest library level at which the feature is active. */
    public int level() {
        return level;
    }

    /** Whether a group at this library level has the feature. */
    public boolean isActiveAt(int libraryLevel) {
        return libraryLevel >= level;
    }
}
