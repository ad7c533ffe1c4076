package io.balsa.raft.sqlite.rules;

import io.balsa.raft.sqlite.jdbc.SqlStatement;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What SQLite would do for one statement, read from the output of {@code EXPLAIN}. That output includes views, triggers, defaults
 * and foreign key actions. SQLite may change its opcodes in any release; {@code ProgramRulesTest} pins those that are read here.
 */
public final class Program {

    static final int MAIN = 0;
    static final int TEMP = Sqlite.TEMP_DATABASE;
    static final int SCHEMA_ROOT_PAGE = 1;

    private static final int ROOT_IS_REGISTER = 0x10;
    private static final int ON_ERROR_ROLLBACK = 1;

    /** A table or index. Root pages differ between replicas. */
    record Tree(int database, int rootPage) {}

    /** Something that a program may do when it runs. */
    public enum Effect {
        BEGIN,
        COMMIT,
        ROLLBACK,
        ROLLBACK_ON_CONFLICT,
        SAVEPOINT,
        VACUUM,
        CHANGES_SCHEMA,
        WRITES_MAIN,
        WRITES_TEMP,
        RUNS_SUBQUERY
    }

    final Set<Effect> effects = new HashSet<>();
    final Set<Tree> reads = new HashSet<>();
    final Set<Tree> writes = new HashSet<>();
    final RootPageReads rootPages = new RootPageReads();

    /**
     * The functions that the statement calls, in lower case like all text below. Calls in an index or a constraint are omitted, because
     * SQLite itself refuses to read the clock there.
     */
    final SortedSet<String> functions = new TreeSet<>();

    /** String constants and the names of savepoints. A schema change has the names of its objects among them. */
    final Set<String> constants = new HashSet<>();

    /** The conditions by which a schema change selects the rows of {@code sqlite_schema} that it has added. */
    final List<String> definitions = new ArrayList<>();

    /** The memory addresses of the virtual tables that the statement opens. An address identifies a table only within one connection. */
    final Set<String> virtualTables = new HashSet<>();

    private Program() {}

    /** Compiles the first statement without running it. Never pass a pragma: many take effect when they are compiled. */
    public static Program compile(Connection db, String sql) throws SQLException {
        Program program = new Program();
        try (Statement statement = db.createStatement();
                ResultSet rows = statement.executeQuery("EXPLAIN " + sql)) {
            while (rows.next()) {
                program.add(rows);
            }
        }
        return program;
    }

    /** Whether the first statement writes to a database. Pragmas do not count. */
    public static boolean changesData(Connection db, String sql) throws SQLException {
        Program program = ofFirst(db, sql);
        return program.has(Effect.WRITES_MAIN) || program.has(Effect.WRITES_TEMP);
    }

    /** The tables whose rows or indexes the first statement writes, in lower case. */
    public static Set<String> writtenTables(Connection db, String sql) throws SQLException {
        Set<String> tables = new TreeSet<>();
        Catalog catalog = new Catalog(db);
        ofFirst(db, sql).writes.forEach(tree -> catalog.table(tree).ifPresent(tables::add));
        return tables;
    }

    private static Program ofFirst(Connection db, String sql) throws SQLException {
        List<SqlStatement> statements = SqlStatement.split(sql);
        if (statements.isEmpty()
                || List.of("PRAGMA", "EXPLAIN", "BACKUP", "RESTORE")
                        .contains(statements.getFirst().token(0))) {
            return new Program();
        }
        return compile(db, sql.substring(SqlStatement.start(sql)));
    }

    public boolean has(Effect effect) {
        return effects.contains(effect);
    }

    /** Whether the statement writes to {@code sqlite_schema} as to any table, which {@code writable_schema} allows. */
    boolean editsSchema() {
        return !has(Effect.CHANGES_SCHEMA) && writes.stream().anyMatch(tree -> tree.rootPage() == SCHEMA_ROOT_PAGE);
    }

    private void add(ResultSet op) throws SQLException {
        String opcode = op.getString("opcode");
        rootPages.add(opcode, op);
        switch (opcode) {
            case "OpenRead", "ReopenIdx" -> reads.add(new Tree(op.getInt("p3"), op.getInt("p2")));
            case "OpenWrite" -> {
                boolean isNew = (op.getInt("p5") & ROOT_IS_REGISTER) != 0;
                writes.add(new Tree(op.getInt("p3"), isNew ? 0 : op.getInt("p2")));
            }
            case "Clear" -> writes.add(new Tree(op.getInt("p2"), op.getInt("p1")));
            case "Destroy" -> writes.add(new Tree(op.getInt("p3"), op.getInt("p1")));
            case "Transaction" -> {
                addIf(op.getInt("p2") != 0 && op.getInt("p1") == MAIN, Effect.WRITES_MAIN);
                addIf(op.getInt("p2") != 0 && op.getInt("p1") == TEMP, Effect.WRITES_TEMP);
            }
            case "AutoCommit" ->
                effects.add(
                        op.getInt("p2") != 0 ? Effect.ROLLBACK : op.getInt("p1") != 0 ? Effect.COMMIT : Effect.BEGIN);
            case "Halt", "HaltIfNull" ->
                addIf(op.getInt("p1") != 0 && op.getInt("p2") == ON_ERROR_ROLLBACK, Effect.ROLLBACK_ON_CONFLICT);
            case "Vacuum" -> effects.add(Effect.VACUUM);
            case "SetCookie" -> effects.add(Effect.CHANGES_SCHEMA);
            case "InitCoroutine" -> effects.add(Effect.RUNS_SUBQUERY);
            case "Function" -> functions.add(text(op).replaceFirst("\\(-?\\d+\\)$", ""));
            case "String8" -> constants.add(text(op));
            case "Savepoint" -> {
                effects.add(Effect.SAVEPOINT);
                constants.add(text(op));
            }
            case "ParseSchema" -> definitions.add(text(op));
            case "VOpen" -> virtualTables.add(text(op));
            default -> {}
        }
    }

    private void addIf(boolean found, Effect effect) {
        if (found) {
            effects.add(effect);
        }
    }

    private static String text(ResultSet op) throws SQLException {
        return Objects.requireNonNullElse(op.getString("p4"), "").toLowerCase(Locale.ROOT);
    }
}
