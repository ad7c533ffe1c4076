package io.balsa.raft.sqlite.jdbc;

import java.lang.reflect.Method;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the values of a result that show the file's layout by a constant, and keeps 0 and NULL. A refusal would break code that
 * fetches every column and uses only some.
 */
public record LayoutMask(GuardedConnection db, Set<Integer> columns, int constant) {

    /** The columns p1 to p4 of {@code EXPLAIN}, which hold root pages, schema cookies and addresses. */
    private static final Set<Integer> OPERANDS = Set.of(3, 4, 5, 6);

    static LayoutMask of(GuardedConnection db, ResultSet rows, String sql) throws SQLException {
        return SqlStatement.listsProgram(sql)
                ? new LayoutMask(db, OPERANDS, 0)
                : new LayoutMask(db, rootPageColumns(rows.getMetaData()), 1);
    }

    /** The driver does not give the original name of a column, but only {@code rootpage} is declared as {@code INT}. */
    public static Set<Integer> rootPageColumns(ResultSetMetaData result) throws SQLException {
        Set<Integer> columns = new HashSet<>();
        for (int column = columnCount(result); column >= 1; column--) {
            if (result.getTableName(column).startsWith("sqlite_")
                    && result.getColumnTypeName(column).equals("INT")) {
                columns.add(column);
            }
        }
        return columns;
    }

    private static int columnCount(ResultSetMetaData result) {
        try {
            return result.getColumnCount();
        } catch (SQLException _) {
            return 0; // the driver throws for a statement without columns
        }
    }

    /** Calls a getter whose first argument is a column's number or label. */
    @Nullable
    Object read(ResultSet rows, Method getter, Object[] arguments) throws SQLException, ReflectiveOperationException {
        int column = arguments[0] instanceof String label ? rows.findColumn(label) : (Integer) arguments[0];
        Object value = columns.contains(column) ? rows.getObject(column) : null;
        if (value == null || value.equals(0)) {
            return getter.invoke(rows, arguments);
        }
        // The driver converts the constant to the getter's type.
        try (PreparedStatement select = db.prepareUnguarded("SELECT " + constant + " AS masked");
                ResultSet row = select.executeQuery()) {
            row.next();
            arguments[0] = arguments[0] instanceof String ? "masked" : 1;
            return getter.invoke(row, arguments);
        }
    }
}
