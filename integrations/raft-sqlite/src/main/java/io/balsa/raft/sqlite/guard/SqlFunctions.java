package io.balsa.raft.sqlite.guard;

import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import io.balsa.raft.sqlite.jdbc.GuardedConnection;
import io.balsa.raft.sqlite.jdbc.Sql;
import io.balsa.raft.sqlite.jdbc.SqlStatement;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import io.balsa.raft.sqlite.rules.Hazard;
import io.balsa.raft.sqlite.rules.SqlRules;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;
import org.sqlite.core.Codes;

/**
 * Replaces SQLite's nondeterministic functions on one connection. Unlike a check of the text, this also reaches defaults, triggers,
 * views, and arguments that come from data. A function that the application has defined is left alone. Not thread-safe.
 */
public final class SqlFunctions implements AutoCloseable {

    /** SQLITE_INNOCUOUS, which the built-in functions have: a schema may call them even if {@code trusted_schema} is off. */
    public static final int INNOCUOUS = 0x200000;

    private static final long MAX_BLOB_BYTES = 1_000_000_000;

    private static final Pattern WITH_ZONE =
            Pattern.compile("\\d{4}-\\d\\d-\\d\\d[T ]\\d\\d:\\d\\d(:\\d\\d(\\.\\d+)?)? ?([Zz]|[+-]\\d\\d:\\d\\d)");

    private static final int ANY_ARGUMENTS = -1;

    private record Replacement(String name, int arguments, int flags, Function function) {}

    private final GuardedConnection db;
    private final Map<String, Set<Integer>> own = new HashMap<>(); // the numbers of arguments, by name
    private final List<Replacement> overloaded = new ArrayList<>();
    private final Map<String, PreparedStatement> calls = new HashMap<>();
    private @Nullable Connection builtIns;

    /** @param db already configured by the application */
    public SqlFunctions(GuardedConnection db) throws SQLException {
        this.db = db;
        try (Statement statement = db.createStatement();
                ResultSet rows = statement.executeQuery("PRAGMA function_list")) {
            while (rows.next()) {
                if (!rows.getBoolean(2)) {
                    own.computeIfAbsent(rows.getString(1).toUpperCase(Locale.ROOT), _ -> new HashSet<>())
                            .add(rows.getInt("narg"));
                }
            }
        }
    }

    public Set<String> own() {
        return own.keySet();
    }

    public void replaceRandom(ReplicatedRandom random, Runnable onUse) throws SQLException {
        define("RANDOM", 0, INNOCUOUS, new Function() {
            @Override
            protected void xFunc() throws SQLException {
                onUse.run();
                long value = ByteBuffer.wrap(random.next(Long.BYTES)).getLong();
                result(value == Long.MIN_VALUE ? 0 : value); // as in SQLite, so that abs() cannot overflow
            }
        });
        define("RANDOMBLOB", 1, INNOCUOUS, new Function() {
            @Override
            protected void xFunc() throws SQLException {
                onUse.run();
                long length = Math.max(1, value_long(0));
                if (length > MAX_BLOB_BYTES) {
                    error("string or blob too big");
                } else {
                    result(random.next((int) length));
                }
            }
        });
    }

    public void refuseTheRest() throws SQLException {
        for (String name : SqlRules.CLOCK_KEYWORDS) {
            define(name, 0, INNOCUOUS, new Refused(new Hazard(name, Hazard.Reason.CLOCK)));
        }
        for (Map.Entry<String, Integer> local : SqlRules.LOCAL_FUNCTIONS.entrySet()) {
            define(local.getKey(), local.getValue(), INNOCUOUS, new Refused(SqlRules.local(local.getKey())));
        }
        for (String name : SqlRules.DATE_FUNCTIONS) {
            int arguments = name.equals("TIMEDIFF") ? 2 : ANY_ARGUMENTS;
            define(name, arguments, INNOCUOUS | Function.FLAG_DETERMINISTIC, new DateFunction(name));
        }
    }

    /** Also replaces the built-in functions that share only their name with one of the application's. */
    public void replaceOverloaded() throws SQLException {
        while (!overloaded.isEmpty()) {
            Replacement next = overloaded.removeFirst();
            Function.create(db, next.name(), next.function(), next.arguments(), next.flags());
        }
    }

    private void define(String name, int arguments, int flags, Function function) throws SQLException {
        Set<Integer> taken = own.get(name);
        if (taken == null) {
            Function.create(db, name, function, arguments, flags);
        } else if (!taken.contains(arguments) && !taken.contains(ANY_ARGUMENTS)) {
            overloaded.add(new Replacement(name, arguments, flags, function));
        }
    }

    // A replaced function cannot be called on its own connection.
    private PreparedStatement builtIn(String name, int arguments) throws SQLException {
        if (builtIns == null) {
            builtIns = Sqlite.connectInMemory();
            builtIns.setAutoCommit(false);
        }
        String sql = "SELECT " + name + "(" + String.join(",", Collections.nCopies(arguments, "?")) + ")";
        PreparedStatement call = calls.get(sql);
        if (call == null) {
            call = builtIns.prepareStatement(sql);
            calls.put(sql, call);
        }
        return call;
    }

    @Override
    public void close() throws SQLException {
        if (builtIns != null) {
            builtIns.close();
        }
    }

    private static final class Refused extends Function {

        private final Hazard hazard;

        Refused(Hazard hazard) {
            this.hazard = hazard;
        }

        @Override
        protected void xFunc() throws SQLException {
            error("refused: " + hazard);
        }
    }

    /** Refuses the arguments that mean now or local time, and lets SQLite compute everything else. */
    private final class DateFunction extends Function {

        private final String name;

        DateFunction(String name) {
            this.name = name;
        }

        @Override
        protected void xFunc() throws SQLException {
            if (SqlRules.lacksTimeValue(name, args())) {
                error("refused: " + SqlRules.clock(name, ""));
                return;
            }
            PreparedStatement call = builtIn(name, args());
            for (int i = 0; i < args(); i++) {
                Object argument = argument(i);
                String word = argument instanceof String text ? text.toUpperCase(Locale.ROOT) : "";
                if (SqlRules.readsClock(name, i, word) && !(word.equals("UTC") && needsNoTimeZone())) {
                    error("refused: " + SqlRules.clock(name, word));
                    return;
                }
                call.setObject(i + 1, argument);
            }
            try (ResultSet rows = call.executeQuery()) {
                rows.next();
                returnValue(rows.getObject(1));
            }
        }

        // SQLite ignores the modifier utc for a time with a zone.
        private boolean needsNoTimeZone() throws SQLException {
            return Call.current().isEntryWith(LibraryFeature.SQL_PROGRAM_CHECKS)
                    && argument(name.equals("STRFTIME") ? 1 : 0) instanceof String time
                    && WITH_ZONE.matcher(time).matches()
                    && !db.unguarded(_ -> mayBeInDefinition());
        }

        // In an index, a generated column or a CHECK, the built-in function of other connections would reject it.
        private boolean mayBeInDefinition() throws SQLException {
            String select = "SELECT sql FROM main.sqlite_schema WHERE type IN ('table', 'index') AND instr(upper(sql), "
                    + Sql.literal(name) + ")";
            for (String definition : Sql.column(db, select)) {
                SqlStatement sql = SqlStatement.split(definition).getFirst();
                for (int at = 0; at < sql.tokens().size(); at++) {
                    if (sql.name(at).equals(name) && sql.has(at + 1, "(") && !sql.has(at - 2, "DEFAULT", "(")) {
                        return true;
                    }
                }
            }
            return false;
        }

        // The date functions read a blob as text, and text up to its first NUL.
        private @Nullable Object argument(int position) throws SQLException {
            return switch (value_type(position)) {
                case Codes.SQLITE_NULL -> null;
                case Codes.SQLITE_INTEGER -> Long.valueOf(value_long(position));
                case Codes.SQLITE_FLOAT -> Double.valueOf(value_double(position));
                default -> {
                    String text = value_text(position);
                    yield text == null ? "" : text.indexOf(0) < 0 ? text : text.substring(0, text.indexOf(0));
                }
            };
        }

        private void returnValue(@Nullable Object value) throws SQLException {
            switch (value) {
                case String text -> result(text);
                case Double real -> result(real.doubleValue());
                case Number integer -> result(integer.longValue());
                case null, default -> result();
            }
        }
    }
}
