package io.balsa.raft.sqlite.rules;

/**
 * SQL that replicas could evaluate differently, or that the adapter cannot honour. A command may catch the refusal and return
 * its text, so the text must not depend on the node.
 */
public record Hazard(String name, Reason reason) {

    /** Why the SQL is a hazard. */
    public enum Reason {
        CLOCK("reads this node's clock or time zone; pass the time in the command, or use balsa_time()"),
        UNTIMED("needs log time, which is not enabled; implement TimedSqliteCommands"),
        LOCAL("differs between nodes; read it in a query"),
        TRANSACTION("would end or nest the transaction that commands share; use a savepoint, or ABORT"),
        DEFERRED("is checked where a batch ends, which differs between nodes; use an immediate constraint"),
        MIGRATION("has no effect inside the transaction that commands share; run it in SqliteCommands.migrations"),
        SETTING("is not replicated; set it in SqliteCommands.configure, or run it in SqliteCommands.migrations"),
        UNREPLICATED("uses data that snapshots do not hold; use an ordinary table"),
        RESERVED("belongs to Balsa"),
        SHADOW("holds the data of a virtual table, which a direct change would corrupt"),
        FIXED("cannot be honoured; the database uses WAL mode, normal locking, synchronous NORMAL or above, UTF-8"
                + " and 4096-byte pages"),
        UNKNOWN("is unknown to SQLite, which would ignore it"),
        WRITE("writes outside the log; run it in SqliteCommands.initialize, a command or a migration"),
        IGNORED("would be ignored by the driver; run one statement at a time, or call Statement.executeUpdate"),
        DEFINED("is part of the schema now; in a strict database, a command that evaluates it will fail"),
        NO_EFFECT("has no effect here"),
        ABORTS("acts as ABORT, because commands share a transaction; undo a command with a savepoint"),
        SKIPPED("is skipped, because its effect would depend on the node"),
        TUNING("tunes this node only until it restarts; set it in SqliteCommands.configure"),
        RESTORED("lasts only until the command ends in a strict database; set it in SqliteCommands.configure"),
        RECONNECTS("lasts only until the command ends in a strict database, where the node must then reopen its"
                + " connection, which is slow"),
        LIKE("could corrupt an index or a generated column that uses LIKE, together with PRAGMA case_sensitive_like;"
                + " use GLOB instead of the pragma"),
        LAYOUT("can show the file's layout, which differs between nodes, so a strict database masks it in the rows that"
                + " a command reads; read it in a query, and do not store it"),
        COOKIE("differs between nodes; raise it, but do not store it");

        private final String text;

        Reason(String text) {
            this.text = text;
        }

        /** Whether replicas stay equal and keep their data, so that a warning is enough from library level 4. */
        public boolean isHarmless() {
            return switch (this) {
                case UNKNOWN,
                        IGNORED,
                        DEFINED,
                        NO_EFFECT,
                        ABORTS,
                        SKIPPED,
                        TUNING,
                        RESTORED,
                        RECONNECTS,
                        LAYOUT,
                        COOKIE -> true;
                default -> false;
            };
        }
    }

    /** Whether the statement would stop every node or destroy the adapter's tables, so that no working program contains it. */
    public boolean isFatal() {
        return reason == Reason.RESERVED
                || (reason == Reason.TRANSACTION && (name.equals("COMMIT") || name.equals("ROLLBACK")));
    }

    @Override
    public String toString() {
        return name + " " + reason.text;
    }
}
