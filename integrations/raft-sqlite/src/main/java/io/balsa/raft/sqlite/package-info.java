/**
 * Replicates a SQLite database: use {@link io.balsa.raft.sqlite.SqliteService} for typed commands, or pass your
 * {@link io.balsa.raft.sqlite.SqliteCommands} to a {@link io.balsa.raft.sqlite.SqliteStateMachine}.
 *
 * <p><b>Advanced:</b> {@link io.balsa.raft.sqlite.SqliteMigration} changes the schema, and
 * {@link io.balsa.raft.sqlite.SqliteImport} starts a cluster from an existing file.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.sqlite;
