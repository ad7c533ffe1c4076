package io.balsa.raft.sqlite.rules;

import io.balsa.raft.sqlite.jdbc.SqlStatement;
import io.balsa.raft.sqlite.rules.Hazard.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds hazards in the text of a statement. Below library level 4 these rules decide the results of commands in strict databases,
 * so they must never change, although they miss names in single quotes. {@link ProgramRules} replace them.
 *
 * @param ownFunctions the upper-case names of the functions that the application defined, which it answers for
 * @param foreignKeys whether the connection enforces foreign keys
 */
public record SqlRules(Set<String> ownFunctions, boolean foreignKeys) {

    public static final String TIME_FUNCTION = "BALSA_TIME";

    public static final Set<String> CLOCK_KEYWORDS = Set.of("CURRENT_TIMESTAMP", "CURRENT_DATE", "CURRENT_TIME");
    public static final Set<String> DATE_FUNCTIONS =
            Set.of("DATE", "TIME", "DATETIME", "JULIANDAY", "UNIXEPOCH", "STRFTIME", "TIMEDIFF");

    /** The number of arguments of each function, by the function's name. */
    public static final Map<String, Integer> LOCAL_FUNCTIONS = Map.of(
            "TOTAL_CHANGES", 0,
            "SQLITE_VERSION", 0,
            "SQLITE_SOURCE_ID", 0,
            "SQLITE_COMPILEOPTION_GET", 1,
            "SQLITE_COMPILEOPTION_USED", 1);

    private static final Set<String> RESERVED_NAMES =
            Set.of("BALSA_RECORDS", "BALSA_STRICT", "BALSA_SCRATCH", "BALSA_COMMAND");
    private static final Set<String> BEFORE_TABLE = Set.of("FROM", "JOIN", "TABLE", "VIEW", "EXISTS", "INTO", "TO");
    private static final Set<String> WRITE_KEYWORDS = Set.of("INTO", "UPDATE", "DELETE");
    private static final Set<String> TEMPORARY = Set.of("TEMP", "TEMPORARY");
    private static final Set<String> ON = Set.of("ON", "TRUE", "YES", "1");
    private static final Set<String> OFF = Set.of("OFF", "FALSE", "NO", "0");

    /** Whether this argument makes a date function read the clock or the time zone. */
    public static boolean readsClock(String function, int position, String upperCaseArgument) {
        int timeValue = function.equals("STRFTIME") ? 1 : 0;
        if (position == timeValue || function.equals("TIMEDIFF")) {
            return Set.of("NOW", "SUBSEC", "SUBSECOND").contains(upperCaseArgument);
        }
        return position > timeValue && Set.of("LOCALTIME", "UTC").contains(upperCaseArgument);
    }

    /** Whether a date function with this many arguments has no time value, which means now. */
    public static boolean lacksTimeValue(String function, int arguments) {
        return arguments == (function.equals("STRFTIME") ? 1 : 0);
    }

    /** Whether a statement changes neither the database nor the connection. */
    public static boolean onlyReads(SqlStatement sql) {
        return switch (sql.token(0)) {
            case "SELECT", "VALUES" -> true;
            case "WITH" -> sql.tokens().stream().noneMatch(WRITE_KEYWORDS::contains);
            default -> Pragmas.isInspection(sql) && !Pragmas.changesFile(sql);
        };
    }

    public static Hazard clock(String function, String argument) {
        String call = function + (argument.isEmpty() ? "() without a time" : "('" + argument + "')");
        return new Hazard(call.toLowerCase(Locale.ROOT), Reason.CLOCK);
    }

    public static Hazard local(String function) {
        return new Hazard(function.toLowerCase(Locale.ROOT) + "()", Reason.LOCAL);
    }

    public List<Hazard> check(SqlStatement sql, Scope scope) {
        List<Hazard> hazards = new ArrayList<>();
        if (sql.has(0, "PRAGMA")) {
            boolean repeatsSetting =
                    sql.pragma().equals("foreign_keys") && (foreignKeys ? ON : OFF).contains(sql.pragmaValue());
            Pragmas.check(sql, scope).filter(_ -> !repeatsSetting).ifPresent(hazards::add);
            return hazards;
        }
        checkKind(sql, scope).ifPresent(hazards::add);
        int[] ends = sql.ends();
        for (int at = 0; at < sql.tokens().size(); at++) {
            if (scope != Scope.CONFIGURE) { // its views may be meant for queries
                checkName(sql, at, ends).ifPresent(hazards::add);
            }
            checkClause(sql, at, scope).ifPresent(hazards::add);
        }
        return hazards;
    }

    private static Optional<Hazard> checkKind(SqlStatement sql, Scope scope) {
        String keyword = sql.token(0);
        boolean shared = scope == Scope.COMMAND || scope == Scope.SCHEMA;
        return switch (keyword) {
            case "ATTACH", "DETACH", "BACKUP", "RESTORE" -> hazardIf(true, keyword, Reason.UNREPLICATED);
            case "BEGIN", "COMMIT", "END" -> hazardIf(shared, keyword, Reason.TRANSACTION);
            case "ROLLBACK" -> hazardIf(shared && !sql.tokens().contains("TO"), keyword, Reason.TRANSACTION);
            case "VACUUM" -> hazardIf(scope != Scope.MIGRATION, keyword, Reason.MIGRATION);
            case "CREATE" -> checkCreate(sql, scope);
            case "INSERT", "REPLACE", "UPDATE", "DELETE", "ALTER", "DROP", "ANALYZE", "REINDEX" ->
                hazardIf(scope == Scope.CONFIGURE, keyword + " in configure", Reason.WRITE);
            default -> Optional.empty();
        };
    }

    private static Optional<Hazard> checkCreate(SqlStatement sql, Scope scope) {
        int modifiers = sql.has(1, "VIRTUAL") || sql.has(1, "UNIQUE") ? 1 : 0;
        int name = modifiers + (sql.has(modifiers + 2, "IF", "NOT", "EXISTS") ? 5 : 2);
        boolean temporary =
                TEMPORARY.contains(sql.token(1)) || (sql.name(name).equals("TEMP") && sql.has(name + 1, "."));
        if (!temporary) {
            return hazardIf(scope == Scope.CONFIGURE, "CREATE in configure", Reason.WRITE);
        }
        // Every connection gets the views and triggers of configure, but rows would be lost at a restart.
        boolean table = sql.has(1 + modifiers, "TABLE") || sql.has(2, "TABLE");
        return hazardIf(
                scope == Scope.CONFIGURE ? table : scope != Scope.MIGRATION, "CREATE TEMP", Reason.UNREPLICATED);
    }

    private Optional<Hazard> checkName(SqlStatement sql, int at, int[] ends) {
        String name = sql.name(at);
        if (sql.token(at).startsWith("'") || ownFunctions.contains(name)) {
            return Optional.empty();
        } else if (CLOCK_KEYWORDS.contains(sql.token(at))) {
            return hazardIf(!sql.has(at - 1, ".") && !sql.has(at - 1, "AS"), name, Reason.CLOCK);
        } else if (RESERVED_NAMES.contains(name)) {
            return hazardIf(true, name.toLowerCase(Locale.ROOT), Reason.RESERVED);
        } else if (name.equals("DBSTAT") || name.startsWith("PRAGMA_")) {
            String table = name.toLowerCase(Locale.ROOT);
            return hazardIf(name.equals("DBSTAT") || Pragmas.isLocalTable(table), table, Reason.LOCAL);
        } else if (!sql.has(at + 1, "(") || BEFORE_TABLE.contains(sql.token(at - 1))) {
            return Optional.empty();
        } else if (LOCAL_FUNCTIONS.containsKey(name) && (LOCAL_FUNCTIONS.get(name) > 0 || sql.has(at + 2, ")"))) {
            return Optional.of(local(name));
        } else if (name.equals(TIME_FUNCTION)) {
            return hazardIf(true, "balsa_time()", Reason.UNTIMED); // with log time, it is one of the own functions
        }
        return DATE_FUNCTIONS.contains(name) ? checkDateCall(sql, name, at + 2, ends) : Optional.empty();
    }

    private static Optional<Hazard> checkDateCall(SqlStatement sql, String function, int first, int[] ends) {
        int position = 0;
        for (int at = first; at < ends.length && !sql.has(at, ")"); at = ends[at]) {
            String token = sql.token(at);
            boolean whole = (at == first || sql.has(at - 1, ",")) && (sql.has(at + 1, ",") || sql.has(at + 1, ")"));
            if (whole && token.startsWith("'") && readsClock(function, position, sql.name(at))) {
                return Optional.of(clock(function, sql.name(at)));
            }
            position += token.equals(",") ? 1 : 0;
        }
        int arguments = sql.has(first, ")") ? 0 : position + 1;
        return lacksTimeValue(function, arguments) ? Optional.of(clock(function, "")) : Optional.empty();
    }

    private Optional<Hazard> checkClause(SqlStatement sql, int at, Scope scope) {
        if (sql.has(at, "DEFERRABLE", "INITIALLY", "DEFERRED")) {
            return hazardIf(foreignKeys && !sql.has(at - 1, "NOT"), "DEFERRABLE INITIALLY DEFERRED", Reason.DEFERRED);
        } else if (!sql.has(at, "ROLLBACK")) {
            return Optional.empty();
        } else if (sql.has(at - 2, "RAISE", "(")) {
            return hazardIf(true, "RAISE(ROLLBACK)", Reason.TRANSACTION);
        } else if (sql.has(at - 1, "CONFLICT")) {
            return hazardIf(true, "ON CONFLICT ROLLBACK", Reason.TRANSACTION);
        }
        boolean conflict = sql.has(at - 2, "INSERT", "OR") || sql.has(at - 2, "UPDATE", "OR");
        return hazardIf(
                conflict && (scope != Scope.MIGRATION || sql.has(0, "CREATE")), "OR ROLLBACK", Reason.TRANSACTION);
    }

    static Optional<Hazard> hazardIf(boolean found, String name, Reason reason) {
        return found ? Optional.of(new Hazard(name, reason)) : Optional.empty();
    }
}
