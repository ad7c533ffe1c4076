package io.balsa.raft.sqlite;

import io.balsa.raft.sqlite.guard.SqlFunctions;
import io.balsa.raft.sqlite.rules.SqlRules;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.OptionalLong;
import org.sqlite.Function;

/**
 * The SQL function {@code balsa_time()} of one connection. It has a value only while an entry supplies one: after a restart the
 * adapter does not know the time until the next entry, so replicas would differ if other work could read it. Not thread-safe.
 */
final class TimeFunction extends Function {

    private OptionalLong time = OptionalLong.empty();

    /** An untimed database has no such function, as in earlier releases, whose results it must repeat. */
    void defineIfTimed(Connection db, SqliteCommands commands) throws SQLException {
        if (commands instanceof TimedSqliteCommands) {
            // Without FLAG_DETERMINISTIC, SQLite refuses it in indexes and generated columns.
            Function.create(db, SqlRules.TIME_FUNCTION, this, 0, SqlFunctions.INNOCUOUS);
        }
    }

    void set(OptionalLong newTime) {
        time = newTime;
    }

    @Override
    protected void xFunc() throws SQLException {
        if (time.isPresent()) {
            result(time.getAsLong());
        } else {
            error("refused: balsa_time() has a value only in apply and advance; store it there if other code needs it");
        }
    }
}
