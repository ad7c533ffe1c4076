package io.balsa.raft.sqlite.jdbc;

import io.balsa.raft.CommandFailedException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * The errors that SQLite's built-in functions raise for a bad value (ADR 129). They share {@code SQLITE_ERROR} with the mistakes of one
 * build, so only the message tells them apart. A release or a version of SQLite with another list stops at the command, and so never
 * serves different data.
 */
public final class BadValues {

    // By file of SQLite's source. The driver puts the message in parentheses after the name of the result code.
    private static final Pattern MESSAGES = Pattern.compile(
            "\\[SQLITE_ERROR] [^(]*\\(("
                    + String.join(
                            "|",
                            // func.c
                            "integer overflow",
                            "string or blob too big", // from the replacement of randomblob
                            "LIKE or GLOB pattern too complex",
                            "ESCAPE expression must be a single character",
                            "invalid Unicode escape",
                            "the fraction argument to \\w+\\(\\) is not (between .*|the same for all input rows)",
                            "input to \\w+\\(\\) is not numeric",
                            "Inf input to \\w+\\(\\)",
                            // json.c
                            "malformed JSON",
                            "JSON nested too deep",
                            "JSON path too deep",
                            "(bad JSON path:|not an array element:|JSON path error near) .*",
                            "JSON cannot hold BLOB values",
                            "json_object\\(\\) labels must be TEXT",
                            "FLAGS parameter to json_valid\\(\\) must be between 1 and 15",
                            // window.c
                            "(argument of ntile|second argument to nth_value) must be a positive integer",
                            "frame (starting|ending) offset must be a non-negative (integer|number)",
                            // date.c, for a value such as 'now'; and the functions that replace it in a strict database
                            "non-deterministic use of \\w+\\(\\) in .*",
                            "refused: \\w+\\('\\w+'\\) .*",
                            // the right side of MATCH, in fts3.c and fts5_*.c
                            "malformed MATCH expression: .*",
                            "(FTS|fts5) expression tree is too large .*",
                            "fts5: (syntax error near .*|parser stack overflow|\\w+ queries are not supported .*)",
                            "unterminated string",
                            "parse error in rank function: .*",
                            "unknown special query: .*",
                            "expected integer, got .*",
                            // vdbe.c, for a long chain of cascading deletes
                            "too many levels of trigger recursion|triggers nested too deep",
                            // the driver's extension-functions.c
                            "domain error")
                    + ")\\)",
            Pattern.DOTALL);

    private BadValues() {}

    /** Marks an error as caused by a bad value, although its message is not in the list. */
    private static final class BadSearch extends Exception {
        private static final long serialVersionUID = 1;

        BadSearch() {
            super("a full-text search names this column; put the search terms in double quotes", null, false, false);
        }
    }

    /**
     * Examines the failure of a statement. FTS5 reports a search for {@code a-b} in the words of a mistake in the SQL, but the SQL
     * then compiles.
     */
    public static void examine(SQLException failure, String sql, Connection db) throws SQLException {
        if (failure instanceof SQLiteException
                && String.valueOf(failure.getMessage()).contains("(no such column: ")
                && failure.getErrorCode() == SQLiteErrorCode.SQLITE_ERROR.code
                && SqlStatement.split(sql).size() == 1) {
            try {
                db.prepareStatement(sql).close();
                failure.addSuppressed(new BadSearch());
            } catch (SQLException e) {
                LocalFaults.requireSqlError(e);
            }
        }
    }

    /** The failure of a command that has thrown, if a bad value caused it. */
    public static Optional<CommandFailedException> asFailedCommand(Exception thrown) {
        return LocalFaults.driverError(thrown)
                .filter(error ->
                        MESSAGES.matcher(String.valueOf(error.getMessage())).matches()
                                || Arrays.stream(error.getSuppressed()).anyMatch(BadSearch.class::isInstance))
                .map(error -> String.valueOf(error.getMessage()))
                .map(message -> new CommandFailedException(SQLiteErrorCode.SQLITE_ERROR.code, message, thrown));
    }
}
