package io.balsa.raft.sqlite;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * A change that needs the database to itself, such as a table rebuild or {@code VACUUM}; see {@link SqliteCommands#migrations}.
 *
 * <p>Dropping a table drops its indexes and triggers, so a rebuild must create them again. If views use the table, drop them first and
 * create them again afterwards, or the rename fails.
 *
 * <p>To change only a default or a {@code CHECK}, a migration may instead edit {@code sqlite_schema} under {@code PRAGMA writable_schema},
 * as SQLite's page on {@code ALTER TABLE} describes. It may read and raise {@code schema_version}, but must not store that number in a
 * table, because it differs between nodes.
 *
 * <p>The copy for the leader's trial is in the {@code -balsa} directory beside the database file.
 */
@FunctionalInterface
public interface SqliteMigration {

    /**
     * Changes the database, on a configured connection in auto-commit mode. It may begin and end transactions, set pragmas such
     * as {@code foreign_keys}, and use temporary tables; settings end with the migration. A transaction that is left open is
     * committed. It must be deterministic, like a command.
     *
     * <p>The leader first runs it on a copy, and refuses the level if it throws or corrupts the copy. It must therefore have no effects
     * outside the database, not even on a field. Commands run while this trial is inside a statement, and beside it if it keeps them waiting
     * for half a second. Give it its own helpers, such as a {@code MessageDigest}, or choose {@link SqliteCommands#wantsFullTrial}.
     *
     * <p>An exception in the real run stops the node. After that, or after a crash, the node rebuilds the database from its snapshot
     * and log and runs the migration again from the start, so it need not be atomic or repeatable.
     */
    void run(Connection db) throws SQLException;
}
