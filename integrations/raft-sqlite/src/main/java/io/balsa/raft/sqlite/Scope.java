package io.balsa.raft.sqlite;

/** The kind of application code that runs on a connection whose writes are replicated. */
enum Scope {
    CONFIGURE,
    /** {@code initialize} and {@code levelChanged}. */
    SCHEMA,
    /** {@code apply} and {@code advance}. */
    COMMAND,
    /** {@code nextDeadline}, which may only read. */
    DEADLINE,
    MIGRATION
}
