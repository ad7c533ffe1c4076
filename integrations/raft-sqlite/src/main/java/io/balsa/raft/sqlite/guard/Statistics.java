package io.balsa.raft.sqlite.guard;

import io.balsa.raft.sqlite.jdbc.Sql;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import io.balsa.raft.sqlite.rules.Catalog;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Removes what {@code ANALYZE} stores about the adapter's own tables, which differs between nodes. */
final class Statistics {

    private static final String TABLE = "main.sqlite_stat1";

    private Statistics() {}

    /** Leaves the rows and their ids as if the table of records had been empty. Sets {@code changes()} to 0. */
    static void removeRecords(Connection db) throws SQLException {
        if (Sqlite.number(db, "PRAGMA query_only") == 1
                || !Sqlite.hasRow(db, "SELECT 1 FROM main.sqlite_schema WHERE name = 'sqlite_stat1'")) {
            return;
        }
        String select = "SELECT rowid FROM " + TABLE + " WHERE tbl = '" + Catalog.RECORDS + "' ORDER BY rowid DESC";
        for (String row : Sql.column(db, select)) {
            Sqlite.execute(db, "DELETE FROM " + TABLE + " WHERE rowid = " + row);
            for (String later :
                    Sql.column(db, "SELECT rowid FROM " + TABLE + " WHERE rowid > " + row + " ORDER BY 1")) {
                Sqlite.execute(db, "UPDATE " + TABLE + " SET rowid = rowid - 1 WHERE rowid = " + later);
            }
        }
        Sqlite.execute(db, "DELETE FROM " + TABLE + " WHERE 0");
    }

    /** These tables would answer to their plain names after a command has dropped the real ones. No cursor may be open. */
    static void dropScratchTables(Connection db) throws SQLException {
        for (String number : List.of("1", "4")) {
            Sqlite.execute(
                    db, "DROP TABLE IF EXISTS " + Catalog.OWN_DATABASE + "." + Catalog.STATISTICS_PREFIX + number);
        }
    }
}
