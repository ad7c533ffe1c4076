package io.balsa.raft.sqlite;

import io.balsa.raft.Command;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * The application's logic for a {@link SqliteStateMachine}. Methods are called one at a time, and an exception stops the node.
 *
 * <p>The SQL must be deterministic: no {@code random()}, current time, temporary tables or connection counters such as
 * {@code total_changes()} or an earlier command's {@code last_insert_rowid()}, and an {@code ORDER BY} wherever order matters.
 * Close statements before returning, and do not keep the connection, which a restore replaces.
 */
@FunctionalInterface
public interface SqliteCommands {

    /**
     * Applies a command, in a transaction that it shares with earlier and later ones. Never commit, roll back or close the
     * connection, also not through {@code ON CONFLICT ROLLBACK}; use a savepoint to undo one command. Avoid deferred
     * constraints, because transactions end at different commands on different nodes.
     *
     * <p>Catch only exceptions that every node gets, such as a constraint violation, and let I/O errors propagate.
     *
     * @return the result for the proposer; never null
     */
    byte[] apply(Connection db, Command command) throws SQLException;

    /**
     * Fills the empty database that precedes the first command. Once a cluster has run, change its schema through commands or
     * {@link #levelChanged} instead, so that all nodes do it at the same log index.
     */
    default void initialize(Connection db) throws SQLException {}

    /** Handles {@link io.balsa.raft.StateMachine#levelChanged}, under the rules of {@link #apply}. */
    default void levelChanged(Connection db, int from, int to) throws SQLException {}

    /**
     * Prepares a new connection, outside a transaction: register functions, or set pragmas such as {@code foreign_keys} and
     * {@code cache_size}. It must not write. The adapter sets the journal, locking and synchronous modes afterwards.
     */
    default void configure(Connection db) throws SQLException {}
}
