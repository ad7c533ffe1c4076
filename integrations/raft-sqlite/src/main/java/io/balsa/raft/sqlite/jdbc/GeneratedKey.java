package io.balsa.raft.sqlite.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * The generated key of a prepared insert, which becomes a result set only on demand. The driver compiles a query for it after every
 * insert; saving that pays for the adapter's checks. Not thread-safe.
 */
final class GeneratedKey {

    private final Connection db;
    private boolean set;
    private long rowId;
    private @Nullable ResultSet rows;
    private @Nullable Statement select;

    GeneratedKey(Connection db) {
        this.db = db;
    }

    /** Recognizes the usual forms; the driver handles the rest. */
    static boolean isInsert(String sql) {
        return sql.regionMatches(true, 0, "INSERT", 0, "INSERT".length())
                || sql.regionMatches(true, 0, "REPLACE", 0, "REPLACE".length());
    }

    void set(long newRowId) throws SQLException {
        closeRows();
        set = true;
        rowId = newRowId;
    }

    boolean isSet() {
        return set;
    }

    ResultSet rows() throws SQLException {
        if (rows == null) {
            select = db.createStatement();
            rows = select.executeQuery("SELECT " + rowId + " AS \"last_insert_rowid()\"");
        }
        return rows;
    }

    void closeRows() throws SQLException {
        if (select != null) {
            select.close();
        }
        select = null;
        rows = null;
    }
}
