package io.balsa.raft.sqlite;

import io.balsa.raft.Command;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;

/**
 * The application's logic for a {@link SqliteStateMachine}. {@link #apply} and {@link SqliteMigration#run} say what an exception does
 * there; elsewhere it stops the node. Methods are called one at a time, except that the leader also tries each migration on a copy of the
 * database, on another thread, while commands go on; see {@link SqliteMigration#run}. A service that
 * {@linkplain SqliteService#readsConcurrently reads concurrently} also gets calls of {@link #configure} on other threads.
 *
 * <p>The SQL must be deterministic. {@code random()} and {@code randomblob()} are: all replicas draw the same values, which are
 * not secret. The database of a new cluster is <i>strict</i>: SQL that makes replicas differ or loses data, such as
 * reading the clock, fails with an {@link SQLException} that names it. Other databases log a warning instead. Neither can check for an
 * {@code ORDER BY} wherever order matters, or the functions that you register.
 *
 * <p>Close statements before returning, and do not keep the connection, which a restore or a migration replaces.
 */
@FunctionalInterface
public interface SqliteCommands {

    /**
     * Applies a command, in a transaction that it shares with earlier and later ones. Never commit, roll back or close the
     * connection; use a savepoint to undo one command. Below library level 4, avoid {@code ON CONFLICT ROLLBACK} and deferred
     * constraints, because transactions end at different commands on different nodes. Each command starts without savepoints
     * and open cursors, and with {@code last_insert_rowid()} and {@code changes()} at 0.
     *
     * <p>An exception that has {@code SQLITE_CONSTRAINT}, {@code SQLITE_MISMATCH} or {@code SQLITE_TOOBIG} among its causes undoes the
     * command, which fails with that result code. So does the {@code SQLITE_ERROR} that a built-in function raises for a bad value, such
     * as malformed JSON, and a {@link io.balsa.raft.CommandFailedException} of your own. Any other exception counts as a bug, as in
     * {@link io.balsa.raft.StateMachine#apply}. A fault of this node, such as an I/O error, stops it even if the command catches it.
     *
     * <p>Have no effects outside the database, because a call may be undone and repeated. If a command leaves a deferred foreign key
     * violated or makes SQLite pick a random row id, its writes throw that error in the next call.
     *
     * <p>If the error escapes from that second call, for example because a handler writes, a third call follows in which only the first
     * write throws.
     *
     * <p>A bad FTS5 search counts as a bad value, unless it runs in a script of several statements or a batch of a plain {@code Statement}.
     * If a command reuses a statement that the driver has closed after an error, the first error decides the outcome. In a database that is
     * not strict, a command that triggers a {@code ROLLBACK} clause of the schema fails even if it catches the error, and the node
     * reconnects and repeats the batch.
     *
     * <p>A wrapper around the state machine may wrap the exception. If it returns a result instead, the writes before the error stay. From
     * library level 5, the three result codes above and your own {@code CommandFailedException} undo the command before the wrapper sees
     * them, and the writes before a bad value stay even if the wrapper throws a {@code CommandFailedException} of its own.
     *
     * @return the result for the proposer; never null
     */
    byte[] apply(Connection db, Command command) throws SQLException;

    /**
     * Fills the empty database that precedes the first command. Once a cluster has run, change its schema through
     * {@link #migrations} or commands instead, so that all nodes do it at the same log index.
     */
    default void initialize(Connection db) throws SQLException {}

    /**
     * The migration to each application level that has one, from level 2. When the cluster's level rises, every node runs those
     * of the levels it passes, in ascending order and before {@link #levelChanged}. A new or wiped node runs {@link #initialize} and
     * then all of them, so never change or remove a migration whose level was activated, and never add one for such a level.
     */
    default Map<Integer, SqliteMigration> migrations() {
        return Map.of();
    }

    /**
     * Handles {@link io.balsa.raft.StateMachine#levelChanged}, under the rules of {@link #apply}. Foreign keys cannot be switched off
     * here, so rebuild tables in {@link #migrations}.
     */
    default void levelChanged(Connection db, int from, int to) throws SQLException {}

    /**
     * Whether the leader's trial of an application level also calls {@link #levelChanged}, and holds all commands until the level is
     * active. A full trial sees exactly the data that the real run will, but writes pause for as long as copying and checking the database
     * take. The leader then calls {@code levelChanged} twice, so it must change nothing outside the database, not even a field.
     *
     * <p>By default the leader tries only the {@link #migrations}, and lets commands go on after half a second.
     */
    default boolean wantsFullTrial() {
        return false;
    }

    /**
     * Prepares a new connection, outside a transaction: register functions, or set pragmas such as {@code foreign_keys} and
     * {@code cache_size}. It is called for the connections of commands, migrations and queries, at any time, and must not write.
     * Give each connection its own {@code Function} objects, which are not thread-safe.
     * {@code auto_vacuum} takes effect in a new file, or at a migration's {@code VACUUM}. The journal mode is always WAL, the locking
     * mode normal, {@code synchronous} at least normal, the encoding UTF-8 and the page size 4096.
     *
     * <p>With {@code auto_vacuum = FULL}, the file shrinks at every commit. With {@code INCREMENTAL}, it shrinks when a command passes
     * {@code PRAGMA incremental_vacuum} to {@code Statement.executeUpdate}. With any other JDBC method, that pragma ignores its page limit
     * and frees all unused pages.
     *
     * <p>Do not set a progress handler. The adapter's own runs every 1,000 of SQLite's instructions, and stops abandoned and timed-out
     * queries.
     */
    default void configure(Connection db) throws SQLException {}
}
