package io.balsa.raft.sqlite.rules;

/** The kind of application code that runs on a connection whose writes are replicated. */
public enum Scope {
    CONFIGURE,
    /** {@code initialize}, whose connection and transaction are its own. {@link SqlRules} treat it as {@link #SCHEMA}. */
    INITIALIZE,
    /** {@code levelChanged}. */
    SCHEMA,
    /** {@code apply} and {@code advance}. */
    COMMAND,
    /** {@code nextDeadline}, which may only read. */
    DEADLINE,
    MIGRATION;

    /** Whether the code writes in the transaction of a batch, on the connection that later commands use. */
    public boolean sharesTransaction() {
        return this == SCHEMA || this == COMMAND;
    }
}
