package io.balsa.raft.sqlite.jdbc;

import io.balsa.raft.sqlite.jdbc.GuardedConnection.Guard;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The error at which the driver closed a prepared statement. The next use of that statement throws an exception without a result code, and
 * this error decides what becomes of the command (ADR 129).
 *
 * @param work the guard of the work that got the error; each run of a command has its own
 */
public record ClosingError(SQLException error, Guard work) {

    private static final int MAX_CAUSES = 32; // causes can form a cycle

    /** Attached as a suppressed exception, because a cause would change what a command or wrapper that catches the exception does. */
    private static final class ClosedEarlier extends Exception {
        private static final long serialVersionUID = 1;

        ClosedEarlier(SQLException error) {
            super("the driver closed the statement at an earlier error; prepare it again", error, false, false);
        }
    }

    /** Links a later exception of the statement to this error. Only within one work, because a restarted replica has a new statement. */
    void explain(SQLException later, @Nullable Guard running) {
        if (work.equals(running)) {
            later.addSuppressed(new ClosedEarlier(error));
        }
    }

    /** The error that closed the statement, if the exception or one of its causes comes from using that statement again. */
    public static Optional<SQLException> behind(Exception thrown) {
        return Stream.<Throwable>iterate(thrown, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .flatMap(cause -> Arrays.stream(cause.getSuppressed()))
                .filter(ClosedEarlier.class::isInstance)
                .findFirst()
                .map(link -> (SQLException) link.getCause());
    }
}
