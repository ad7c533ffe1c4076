/** Replicates a SQLite database; start with {@link io.balsa.raft.sqlite.SqliteStateMachine}. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.sqlite;
