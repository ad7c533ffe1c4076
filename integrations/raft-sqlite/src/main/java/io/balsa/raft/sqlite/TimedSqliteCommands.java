package io.balsa.raft.sqlite;

import io.balsa.raft.TimedStateMachine;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Commands that use {@linkplain TimedStateMachine log time}. A {@link SqliteService} can implement this too.
 *
 * <p>In {@link #apply} and {@link #advance}, the SQL function {@code balsa_time()} returns the log time in milliseconds, also in
 * defaults, triggers and views. It fails elsewhere. Deadlines are rows like any others, so they survive restarts and restores.
 */
public interface TimedSqliteCommands extends SqliteCommands {

    /**
     * The earliest deadline in the database, or {@link TimedStateMachine#NO_DEADLINE} if there is none. It sees the writes of the open
     * transaction and may only read. It runs after every batch, so give it an index. It also runs before a
     * {@linkplain #migrations migration} is due, so it must work with the schema of every supported application level.
     */
    long nextDeadline(Connection db) throws SQLException;

    /**
     * Handles the deadlines up to {@code now}, under the rules of {@link #apply}. It may handle only some of them, and is then
     * called again soon.
     */
    void advance(Connection db, long now) throws SQLException;

    /** See {@link TimedStateMachine#isRenewal}. It runs on any thread, and must not use the database. False by default. */
    default boolean isRenewal(ByteBuffer command) {
        return false;
    }
}
