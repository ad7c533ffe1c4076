package io.balsa.raft.sqlite.jdbc;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** A statement without parameters that the adapter runs often. No guard sees it, and it stays usable after an error. Not thread-safe. */
public final class OwnStatement implements AutoCloseable {

    private final GuardedConnection db;
    private final String sql;
    private @Nullable PreparedStatement compiled;

    public OwnStatement(GuardedConnection db, String sql) throws SQLException {
        this.db = db;
        this.sql = sql;
        compiled = db.prepareUnguarded(sql);
    }

    /** Runs a statement without rows. In a batch, the driver neither queries the generated key nor closes the statement at an error. */
    public void run() throws SQLException {
        PreparedStatement statement = compiled();
        statement.addBatch();
        statement.executeLargeBatch();
    }

    /** The first value of a query that returns a row. */
    public long number() throws SQLException {
        try (ResultSet row = compiled().executeQuery()) {
            row.next();
            return row.getLong(1);
        } catch (SQLException e) {
            close(); // after most errors the driver has closed it
            throw e;
        }
    }

    private PreparedStatement compiled() throws SQLException {
        if (compiled == null) {
            compiled = db.prepareUnguarded(sql);
        }
        return compiled;
    }

    @Override
    public void close() throws SQLException {
        PreparedStatement closing = compiled;
        compiled = null;
        if (closing != null) {
            closing.close();
        }
    }
}
