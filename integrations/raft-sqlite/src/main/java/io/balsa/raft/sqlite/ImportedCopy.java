package io.balsa.raft.sqlite;

import io.balsa.raft.imports.DatabaseImport;
import io.balsa.raft.sqlite.guard.Strictness;
import io.balsa.raft.sqlite.jdbc.Sql;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.sqlite.ProgressHandler;
import org.sqlite.SQLiteConnection;

/** The working copy of an import: checks it and turns it into the file of a snapshot. Not thread-safe. */
final class ImportedCopy extends ProgressHandler {

    private static final int PAGE_BYTES = 4096;
    private static final int INSTRUCTIONS_PER_REPORT = 100_000;

    private final Path file;
    private final SqliteCommands commands;
    private final DatabaseImport.Progress observer;
    private int percent;
    private @Nullable Exception cancellation;

    ImportedCopy(Path file, SqliteCommands commands, DatabaseImport.Progress observer) {
        this.file = file;
        this.commands = commands;
        this.observer = observer;
    }

    /** Leaves one closed file without a log. */
    void adopt() throws IOException, SQLException {
        Path repaged = file.resolveSibling("repaged");
        advanceTo(0);
        try (SQLiteConnection db = Sqlite.connect(file)) {
            Sqlite.execute(db, "PRAGMA synchronous = OFF");
            requireUnreservedNames(db);
            commands.configure(db);
            Sqlite.execute(db, "PRAGMA journal_mode = DELETE"); // moves the write-ahead log into the file
            setHandler(db, INSTRUCTIONS_PER_REPORT, this);
            requireIntact(db);
            new Strictness(file).replaceRollbackClauses(db);
            advanceTo(50);
            Sqlite.execute(db, WriteConnection.CREATE_RECORDS);
            Strictness.mark(db, new SecureRandom().nextLong());
            repage(db, repaged);
        } catch (SQLException e) {
            rethrowCancellation();
            throw e;
        }
        if (Files.exists(repaged)) {
            Files.move(repaged, file, StandardCopyOption.REPLACE_EXISTING);
        }
        // What a node would refuse or warn about when it opens the file is reported now.
        WriteConnection.open(file, commands, new Strictness(file)).close();
        advanceTo(100);
    }

    private static void requireUnreservedNames(Connection db) throws SQLException {
        List<String> reserved = Sql.column(db, "SELECT name FROM sqlite_schema WHERE lower(name) GLOB 'balsa_*'");
        if (!reserved.isEmpty()) {
            throw new SQLException("names that begin with balsa_ are reserved: " + reserved
                    + ". Rename them or, if this is a Balsa node's database, take a backup of its cluster instead");
        }
    }

    private static void requireIntact(Connection db) throws SQLException {
        for (String table : Sql.column(db, "SELECT name FROM sqlite_schema WHERE type = 'table' AND rootpage = 0")) {
            try {
                Sqlite.execute(db, "SELECT * FROM " + Sql.identifier(table) + " LIMIT 0");
            } catch (SQLException e) {
                throw new SQLException("the virtual table " + table + " is unusable: " + e.getMessage(), e);
            }
        }
        List<String> problems = Sql.column(db, "PRAGMA integrity_check(5)");
        if (!problems.equals(List.of("ok"))) {
            throw new SQLException("it fails PRAGMA integrity_check: " + String.join("; ", problems));
        }
    }

    /** A restore cannot change the page size. Unlike a plain VACUUM, VACUUM INTO copies the row ids. */
    private static void repage(Connection db, Path target) throws SQLException {
        if (!Sql.column(db, "PRAGMA page_size").equals(List.of(Integer.toString(PAGE_BYTES)))) {
            Sqlite.execute(db, "PRAGMA page_size = " + PAGE_BYTES);
            try (PreparedStatement vacuum = db.prepareStatement("VACUUM INTO ?")) {
                vacuum.setString(1, target.toString());
                vacuum.execute();
            }
        }
    }

    private void advanceTo(int reached) throws IOException {
        percent = reached;
        observer.report(DatabaseImport.Stage.CHECKING, percent);
    }

    // SQLite cannot estimate a statement's progress, and its native loop cannot handle an exception.
    @Override
    protected int progress() {
        try {
            advanceTo(percent);
            return 0;
        } catch (IOException | RuntimeException e) {
            cancellation = e;
            return 1;
        }
    }

    private void rethrowCancellation() throws IOException {
        if (cancellation instanceof IOException checked) {
            throw checked;
        }
        if (cancellation instanceof RuntimeException unchecked) {
            throw unchecked;
        }
    }
}
