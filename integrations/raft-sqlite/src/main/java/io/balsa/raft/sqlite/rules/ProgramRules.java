package io.balsa.raft.sqlite.rules;

import io.balsa.raft.sqlite.jdbc.GuardedConnection;
import io.balsa.raft.sqlite.jdbc.LayoutMask;
import io.balsa.raft.sqlite.jdbc.SqlStatement;
import io.balsa.raft.sqlite.rules.Hazard.Reason;
import io.balsa.raft.sqlite.rules.Program.Effect;
import io.balsa.raft.sqlite.rules.Program.Tree;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The rules from library level 4, which find the hazards of a statement in its {@link Program}. Clocks are left to
 * {@code SqlFunctions}, which sees the calls that do happen. These rules decide the results of commands in strict databases, so a
 * change to them needs a new library level.
 *
 * @param text finds what has no program: the clauses of a definition, which SQLite only stores
 * @param isFilled whether {@code configure} filled the temporary table with this lower-case name
 */
record ProgramRules(GuardedConnection db, Catalog catalog, SqlRules text, Predicate<String> isFilled) {

    /** These return a memory address and SQLite's build. {@code SqlFunctions} cannot replace them, because level 3 runs them. */
    static final List<String> LOCAL_FUNCTIONS = List.of("fts3_tokenizer", "fts5_source_id");

    /** These make a subquery load all its columns, whether or not the statement uses them. */
    private static final List<String> WHOLE_ROW_KEYWORDS = List.of("UNION", "EXCEPT", "INTERSECT", "DISTINCT", "WITH");

    /** Returns the hazards in an order that does not depend on the query plan. */
    List<Hazard> check(SqlStatement sql, Program program, Scope scope) throws SQLException {
        List<Hazard> hazards = new ArrayList<>();
        checkEffects(sql, program, scope, hazards);
        if (scope == Scope.CONFIGURE && program.has(Effect.WRITES_MAIN) && !program.has(Effect.BEGIN)) {
            hazards.add(new Hazard(sql.token(0) + " in configure", Reason.WRITE));
        }
        if (sql.has(0, "ANALYZE") || sql.has(0, "REINDEX")) {
            return hazards; // they may open every table, but change no row
        } else if (program.has(Effect.CHANGES_SCHEMA)) {
            checkDefinition(sql, program, scope, hazards);
        } else if (program.constants.contains(Catalog.OWN_SAVEPOINT) && program.has(Effect.SAVEPOINT)) {
            hazards.add(new Hazard(Catalog.OWN_SAVEPOINT, Reason.RESERVED));
        }
        if (scope != Scope.CONFIGURE) {
            checkTables(program, scope, hazards);
        }
        if (scope == Scope.COMMAND) { // a full-text index is flushed after the command, where no error can be caught
            catalog.shadowTables().stream()
                    .filter(table -> changes(program, table))
                    .forEach(table -> hazards.add(new Hazard(table, Reason.SHADOW)));
        }
        // SQLite itself reads root pages when it changes the schema.
        if (program.rootPages.exist() && (!program.has(Effect.CHANGES_SCHEMA) || sql.has(0, "CREATE"))) {
            boolean refused = scope == Scope.COMMAND && dependsOnRootPage(sql, program);
            hazards.add(new Hazard("sqlite_schema.rootpage", refused ? Reason.LOCAL : Reason.LAYOUT));
        }
        hazards.sort(Comparator.comparing((Hazard hazard) -> !hazard.isFatal()).thenComparing(Hazard::toString));
        return hazards;
    }

    private static void checkEffects(SqlStatement sql, Program program, Scope scope, List<Hazard> hazards) {
        for (Effect end : List.of(Effect.BEGIN, Effect.COMMIT, Effect.ROLLBACK)) {
            if (scope.sharesTransaction() && program.has(end)) {
                hazards.add(new Hazard(end.name(), Reason.TRANSACTION));
            }
        }
        if (scope.sharesTransaction() && program.has(Effect.ROLLBACK_ON_CONFLICT)) {
            boolean ownClause = !SqlStatement.abortInsteadOfRollback(sql.text()).equals(sql.text());
            hazards.add(new Hazard("OR ROLLBACK", ownClause ? Reason.ABORTS : Reason.TRANSACTION));
        }
        if (program.has(Effect.VACUUM) && (scope.sharesTransaction() || scope == Scope.CONFIGURE)) {
            hazards.add(new Hazard("VACUUM", Reason.MIGRATION));
        }
        for (String function : LOCAL_FUNCTIONS) {
            if (scope != Scope.CONFIGURE && program.functions.contains(function)) {
                hazards.add(new Hazard(function + "()", Reason.LOCAL));
            }
        }
        if (program.functions.contains("sqlite_attach")) {
            hazards.add(new Hazard("ATTACH", Reason.UNREPLICATED));
        }
        if (program.functions.contains("sqlite_detach")) {
            hazards.add(otherDatabase("DETACH", program));
        }
        if (scope == Scope.COMMAND && program.editsSchema()) {
            hazards.add(new Hazard("a write to sqlite_schema", Reason.MIGRATION));
        }
    }

    private void checkDefinition(SqlStatement sql, Program program, Scope scope, List<Hazard> hazards) {
        // In CREATE TABLE AS SELECT, a constant may be data.
        boolean selects = sql.has(0, "CREATE") && program.has(Effect.RUNS_SUBQUERY);
        addReserved(
                name -> (!selects && program.constants.contains(name))
                        || program.definitions.stream().anyMatch(added -> added.contains("='" + name + "'"))
                        || isReferenced(sql, name),
                hazards);
        for (Hazard hazard : text.check(sql, scope)) {
            switch (hazard.reason()) {
                case TRANSACTION ->
                    hazards.add(scope == Scope.CONFIGURE ? hazard : new Hazard(hazard.name(), Reason.ABORTS));
                case CLOCK, LOCAL, UNTIMED -> hazards.add(new Hazard(hazard.name(), Reason.DEFINED));
                default -> {}
            }
        }
        if (sql.has(0, "CREATE", "VIRTUAL")) { // a module runs its own SQL, on the tables that its arguments name
            addReserved(name -> mentions(sql, name), hazards);
            Catalog.localNames().stream()
                    .filter(name -> mentions(sql, name))
                    .forEach(name -> hazards.add(new Hazard(name, Reason.LOCAL)));
        }
        // SQLite cannot drop the temporary sqlite_sequence, which would hide the real one from later commands.
        boolean temporary = program.has(Effect.WRITES_TEMP) && !program.has(Effect.WRITES_MAIN);
        boolean outlivesWork = scope.sharesTransaction() || scope == Scope.CONFIGURE;
        if (temporary && outlivesWork && sql.tokens().contains("AUTOINCREMENT")) {
            Reason reason = scope == Scope.CONFIGURE ? Reason.UNREPLICATED : Reason.RECONNECTS;
            hazards.add(new Hazard("AUTOINCREMENT in a temporary table", reason));
        }
    }

    private void checkTables(Program program, Scope scope, List<Hazard> hazards) throws SQLException {
        for (Tree tree : program.reads) {
            if (tree.database() > Program.TEMP) {
                hazards.add(new Hazard("an attached database", Reason.UNREPLICATED));
            } else if (catalog.table(tree).orElse("").equals(Catalog.RECORDS)) {
                hazards.add(new Hazard(Catalog.RECORDS, Reason.LOCAL));
            }
        }
        for (Tree tree : program.writes) {
            String table = catalog.table(tree).orElse("");
            if (tree.database() > Program.TEMP) {
                hazards.add(otherDatabase("an attached database", program));
            } else if (Catalog.OWN_TABLES.contains(table)) {
                hazards.add(new Hazard(table, Reason.RESERVED));
            } else if (scope.sharesTransaction() && tree.database() == Program.TEMP && isFilled.test(table)) {
                hazards.add(new Hazard("a write to temp." + table + ", which configure filled,", Reason.UNREPLICATED));
            }
        }
        for (String address : program.virtualTables) {
            catalog.localTable(address).ifPresent(name -> hazards.add(new Hazard(name, Reason.LOCAL)));
        }
    }

    /** Whether a statement uses a root page other than as a column of its result, which a {@link LayoutMask} covers. */
    private boolean dependsOnRootPage(SqlStatement sql, Program program) throws SQLException {
        // An asterisk can load the column into a subquery or a temporary table from which nothing reads it.
        boolean named = IntStream.range(0, sql.tokens().size())
                        .anyMatch(at -> sql.name(at).equals("ROOTPAGE"))
                || program.rootPages.areSelectedAlone();
        boolean stores = program.has(Effect.WRITES_MAIN) && Collections.disjoint(sql.tokens(), WHOLE_ROW_KEYWORDS);
        try (PreparedStatement statement = db.prepareUnguarded(sql.text())) {
            return (named || stores)
                    && program.rootPages.uses()
                            > LayoutMask.rootPageColumns(statement.getMetaData())
                                    .size();
        }
    }

    private boolean changes(Program program, String table) {
        return (program.has(Effect.CHANGES_SCHEMA)
                        && !program.has(Effect.RUNS_SUBQUERY)
                        && program.constants.contains(table))
                || program.writes.stream()
                        .anyMatch(tree -> catalog.table(tree).orElse("").equals(table));
    }

    private static Hazard otherDatabase(String use, Program program) {
        return program.constants.contains(Catalog.OWN_DATABASE)
                ? new Hazard(Catalog.OWN_DATABASE, Reason.RESERVED)
                : new Hazard(use, Reason.UNREPLICATED);
    }

    private static void addReserved(Predicate<String> isUsed, List<Hazard> hazards) {
        Catalog.OWN_TABLES.stream().filter(isUsed).forEach(name -> hazards.add(new Hazard(name, Reason.RESERVED)));
    }

    // A foreign key could keep the adapter from changing its table.
    private static boolean isReferenced(SqlStatement sql, String table) {
        for (int at = 0; at < sql.tokens().size(); at++) {
            if (sql.has(at, "REFERENCES") && sql.name(at + 1).equalsIgnoreCase(table)) {
                return true;
            }
        }
        return false;
    }

    private static boolean mentions(SqlStatement sql, String name) {
        String upperCase = name.toUpperCase(Locale.ROOT);
        for (int at = sql.tokens().indexOf("USING") + 1; at < sql.tokens().size(); at++) {
            if (sql.name(at).equals(upperCase)) {
                return true;
            }
        }
        return false;
    }
}
