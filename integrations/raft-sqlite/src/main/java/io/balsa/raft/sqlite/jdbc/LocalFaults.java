package io.balsa.raft.sqlite.jdbc;

import io.balsa.raft.CommandFailedException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** Separates the errors of this node's disk and memory, which no command may turn into a result, from those that every replica gets. */
public final class LocalFaults {

    private LocalFaults() {}

    /** The driver's exception behind a failure, if no command may turn that failure into a result. */
    public static Optional<SQLiteException> find(SQLException failure) {
        return driverError(failure).filter(error -> switch (SQLiteErrorCode.getErrorCode(error.getErrorCode())) {
            // An application can make a full-text index disagree with its content.
            case SQLITE_CORRUPT -> error.getResultCode() != SQLiteErrorCode.SQLITE_CORRUPT_VTAB;
            case SQLITE_NOTADB,
                    SQLITE_IOERR,
                    SQLITE_FULL,
                    SQLITE_CANTOPEN,
                    SQLITE_NOMEM,
                    SQLITE_PERM,
                    SQLITE_PROTOCOL,
                    SQLITE_NOLFS -> true;
            default -> false;
        });
    }

    /**
     * The failure of a command that has thrown, if the data caused it. {@code SQLITE_ERROR} does not count, because it also reports the
     * mistakes of one build, such as a missing function. The code is the primary one, because the extended code depends on the order
     * in which SQLite checks constraints. From library level 5 the adapter undoes these at once, so a change to this list needs a new level.
     *
     * @see BadValues
     */
    public static Optional<CommandFailedException> asFailedCommand(Exception thrown) {
        if (thrown instanceof CommandFailedException own) {
            return Optional.of(own);
        }
        return driverError(thrown)
                .filter(error -> switch (SQLiteErrorCode.getErrorCode(error.getErrorCode())) {
                    case SQLITE_CONSTRAINT, SQLITE_MISMATCH, SQLITE_TOOBIG -> true;
                    default -> false;
                })
                .map(error ->
                        new CommandFailedException(error.getErrorCode(), String.valueOf(error.getMessage()), thrown));
    }

    /** Whether two runs of a command have ended with the same kind of exception. */
    public static boolean areAlike(Exception one, Exception other) {
        return one.getClass() == other.getClass()
                && driverError(one)
                        .map(SQLException::getErrorCode)
                        .equals(driverError(other).map(SQLException::getErrorCode));
    }

    /** Whether the failure shows that a file is corrupt or unreadable, so that replacing it can help. */
    public static boolean isCorruption(Exception failure) {
        return driverError(failure)
                .map(error -> switch (error.getResultCode()) {
                    case SQLITE_CORRUPT_VTAB -> false;
                    case SQLITE_NOTADB, SQLITE_IOERR_READ, SQLITE_IOERR_SHORT_READ, SQLITE_IOERR_CORRUPTFS -> true;
                    default -> error.getErrorCode() == SQLiteErrorCode.SQLITE_CORRUPT.code;
                })
                .orElse(false);
    }

    /** The exception that has SQLite's result code. A batch or the application may wrap it. */
    public static Optional<SQLiteException> driverError(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLiteException error) {
                return Optional.of(error);
            }
        }
        return Optional.empty();
    }

    /** Whether a fault could be the end of AUTOINCREMENT ids or a page limit, which commands of earlier releases could catch. */
    public static boolean mayBeALimit(SQLException fault, Connection db) throws SQLException {
        return fault.getErrorCode() == SQLiteErrorCode.SQLITE_FULL.code
                && (Sqlite.hasRow(db, "SELECT 1 FROM sqlite_schema WHERE name = 'sqlite_sequence'")
                        || Sqlite.number(db, "PRAGMA max_page_count") < Sqlite.NO_PAGE_LIMIT);
    }

    /** Rethrows a failure unless SQLite rejected the SQL itself. */
    public static void requireSqlError(SQLException failure) throws SQLException {
        if (failure.getErrorCode() != SQLiteErrorCode.SQLITE_ERROR.code) {
            throw failure;
        }
    }
}
