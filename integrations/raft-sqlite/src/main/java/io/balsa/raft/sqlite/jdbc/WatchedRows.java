package io.balsa.raft.sqlite.jdbc;

import io.balsa.raft.sqlite.jdbc.GuardedConnection.Guard;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;

/**
 * Shows a guard the errors of a result set, which reads pages as it advances. It is a proxy because the driver's statements accept
 * no subclass of their result set.
 */
record WatchedRows(ResultSet rows, Guard guard, @Nullable LayoutMask mask) implements InvocationHandler {

    private static final Class<?>[] INTERFACES = {ResultSet.class};

    static ResultSet of(ResultSet rows, Guard guard, @Nullable LayoutMask mask) {
        return (ResultSet) Proxy.newProxyInstance(
                WatchedRows.class.getClassLoader(), INTERFACES, new WatchedRows(rows, guard, mask));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // as in the driver's result set
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        try {
            return switch (method.getName()) {
                case "next" -> rows.next();
                case "equals" -> proxy == arguments[0];
                default ->
                    mask != null && method.getName().startsWith("get") && method.getParameterCount() > 0
                            ? mask.read(rows, method, arguments)
                            : method.invoke(rows, arguments);
            };
        } catch (SQLException e) {
            guard.failed(e);
            if (e.getErrorCode() == SQLiteErrorCode.SQLITE_INTERRUPT.code) {
                end(e);
            }
            throw e;
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof SQLException failure) {
                guard.failed(failure);
            }
            throw e.getCause();
        }
    }

    /** SQLite would start the statement over at the next call, so a loop that catches the interruption would never end. */
    private void end(SQLException interruption) {
        try {
            rows.close();
        } catch (SQLException e) {
            interruption.addSuppressed(e);
        }
    }
}
