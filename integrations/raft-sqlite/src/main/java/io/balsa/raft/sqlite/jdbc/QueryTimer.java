package io.balsa.raft.sqlite.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;

/**
 * Enforces {@code Statement.setQueryTimeout} on one connection, whose progress handler asks {@link #isOverdue}. The driver takes that timeout
 * only for a wait for locks. SQLite computes rows on demand, so a timeout covers the execution and the calls of {@code next} together, but not
 * the application's time between them. Not thread-safe.
 */
public final class QueryTimer {

    private static final Class<?>[] INTERFACES = {ResultSet.class};

    private @Nullable Execution stepping;

    /** Whether the statement that SQLite is running has used up its time. */
    public boolean isOverdue() {
        return stepping != null && stepping.isOverdue();
    }

    Execution start(int seconds) {
        return new Execution(seconds);
    }

    /** One execution of a statement that has a timeout. */
    final class Execution {
        private final int seconds;
        private long leftNanos;
        private long stepStartNanos;

        private Execution(int seconds) {
            this.seconds = seconds;
            leftNanos = TimeUnit.SECONDS.toNanos(seconds);
        }

        private boolean isOverdue() {
            return System.nanoTime() - stepStartNanos >= leftNanos;
        }

        <T> T step(GuardedConnection.JdbcCall<T> call) throws SQLException {
            Execution outer = stepping; // a user's SQL function may run a statement
            stepping = this;
            stepStartNanos = System.nanoTime();
            try {
                return call.run();
            } catch (SQLException e) {
                if (e.getErrorCode() == SQLiteErrorCode.SQLITE_INTERRUPT.code && isOverdue()) {
                    throw new SQLTimeoutException(
                            "the statement has exceeded its query timeout of " + seconds + " s",
                            e.getSQLState(),
                            e.getErrorCode(),
                            e);
                }
                throw e;
            } finally {
                leftNanos -= System.nanoTime() - stepStartNanos;
                stepping = outer;
            }
        }

        ResultSet timed(ResultSet rows) {
            return (ResultSet)
                    Proxy.newProxyInstance(QueryTimer.class.getClassLoader(), INTERFACES, new TimedRows(rows, this));
        }
    }

    private record TimedRows(ResultSet rows, Execution execution) implements InvocationHandler {

        @Override
        @SuppressWarnings("ReferenceEquality") // as in the driver's result set
        public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
            try {
                return switch (method.getName()) {
                    case "next" -> execution.step(rows::next);
                    case "equals" -> proxy == arguments[0];
                    default -> method.invoke(rows, arguments);
                };
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }
    }
}
