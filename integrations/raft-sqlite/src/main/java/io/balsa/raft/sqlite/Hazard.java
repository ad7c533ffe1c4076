package io.balsa.raft.sqlite;

/**
 * SQL that replicas could evaluate differently, or that the adapter cannot honour. A command may catch the refusal and return
 * its text, so the text must not depend on the node.
 */
record Hazard(String name, Reason reason) {

    enum Reason {
        CLOCK("reads this node's clock or time zone; pass the time in the command, or use balsa_time()"),
        UNTIMED("needs log time, which is not enabled; implement TimedSqliteCommands"),
        LOCAL("differs between nodes; read it in a query"),
        TRANSACTION("would end or nest the transaction that commands share; use a savepoint, or ABORT"),
        DEFERRED("is checked where a batch ends, which differs between nodes; use an immediate constraint"),
        MIGRATION("has no effect inside the transaction that commands share; run it in SqliteCommands.migrations"),
        SETTING("is not replicated; set it in SqliteCommands.configure, or run it in SqliteCommands.migrations"),
        UNREPLICATED("uses data that snapshots do not hold; use an ordinary table"),
        RESERVED("belongs to Balsa"),
        FIXED("cannot be honoured; the database uses WAL mode, normal locking, synchronous NORMAL or above, UTF-8"
                + " and 4096-byte pages"),
        UNKNOWN("is unknown to SQLite, which would ignore it"),
        WRITE("writes outside the log; run it in SqliteCommands.initialize, a command or a migration"),
        IGNORED("would be ignored by the driver; run one statement at a time, or call Statement.executeUpdate");

        private final String text;

        Reason(String text) {
            this.text = text;
        }
    }

    @Override
    public String toString() {
        return name + " " + reason.text;
    }
}
