package io.balsa.raft.sqlite.guard;

import io.balsa.raft.sqlite.jdbc.GuardedConnection;
import io.balsa.raft.sqlite.jdbc.OwnStatement;
import io.balsa.raft.sqlite.jdbc.Sql;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import java.sql.SQLException;
import org.sqlite.Function;

/**
 * Finds out whether {@code COMMIT} would fail on a deferred foreign key. SQLite counts such violations, but the driver does not expose
 * the counter. An insert into a parent table scans the child table only if the counter is not zero, so a private child table has a
 * generated key that calls this function. Not thread-safe.
 */
public final class DeferredKeys extends Function {

    private static final String PARENT = "balsa_scratch.balsa_scratch_parent";
    private static final String CHILD = "balsa_scratch.balsa_scratch_child";

    private final OwnStatement insert;
    private final OwnStatement delete;
    private boolean scanned;

    /** Foreign keys must be on. */
    public DeferredKeys(GuardedConnection db) throws SQLException {
        Function.create(db, "balsa_scratch_key", this, 1, FLAG_DETERMINISTIC | SqlFunctions.INNOCUOUS);
        Sqlite.execute(db, "CREATE TABLE " + PARENT + " (key INTEGER PRIMARY KEY)");
        Sqlite.execute(
                db,
                "CREATE TABLE " + CHILD + " (a, parent AS (balsa_scratch_key(a))"
                        + " REFERENCES balsa_scratch_parent DEFERRABLE INITIALLY DEFERRED)");
        Sqlite.execute(db, "INSERT INTO " + CHILD + " VALUES (0)");
        insert = new OwnStatement(db, "INSERT INTO " + PARENT + " VALUES (0)");
        delete = new OwnStatement(db, "DELETE FROM " + PARENT);
    }

    /** Errs towards true. */
    public static boolean areInSchema(GuardedConnection db) throws SQLException {
        return Sql.isInSchema(db, "sql LIKE '%INITIALLY%DEFERRED%'");
    }

    public boolean areViolated() throws SQLException {
        scanned = false;
        insert.run();
        boolean violated = scanned;
        delete.run();
        return violated;
    }

    /** Returns NULL, which refers to no parent. */
    @Override
    protected void xFunc() {
        scanned = true;
    }
}
