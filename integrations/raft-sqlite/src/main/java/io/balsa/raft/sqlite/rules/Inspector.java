package io.balsa.raft.sqlite.rules;

import io.balsa.raft.sqlite.jdbc.GuardedConnection;
import io.balsa.raft.sqlite.jdbc.SqlStatement;
import io.balsa.raft.sqlite.rules.Hazard.Reason;
import io.balsa.raft.sqlite.rules.Program.Effect;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies the {@link ProgramRules} to the statements of one connection, and caches its findings until the schema changes. A finding
 * depends only on the statement and the schema, never on the cache. Not thread-safe.
 */
public final class Inspector {

    private static final int MAX_CACHED_STATEMENTS = 512;
    private static final int MAX_CACHED_CHARS = 4096;
    private static final List<String> ROW_KEYWORDS = List.of("SELECT ", "INSERT ", "UPDATE ", "DELETE ", "REPLACE ");

    /**
     * What is known about a statement before it runs.
     *
     * @param functions what the statement calls, if it was compiled
     * @param setting the pragma that it changes and that must be restored, or an empty string
     */
    public record Finding(List<Hazard> hazards, Set<Trait> traits, Set<String> functions, String setting) {

        static final Finding NOTHING = new Finding(List.of(), Set.of(), Set.of(), "");

        public boolean has(Trait trait) {
            return traits.contains(trait);
        }

        public boolean has(Reason reason) {
            return !hazards.isEmpty() && hazards.stream().anyMatch(hazard -> hazard.reason() == reason);
        }
    }

    /** What a guard must know about a statement, besides its hazards. */
    public enum Trait {
        /** The statement changes the schema, or a setting that affects what statements compile to. */
        CHANGES_SCHEMA,
        /** The statement itself writes to the schema. */
        DEFINES,
        REPLACES_LIKE,
        ANALYZES,
        FREES_PAGES,
        WRITES_TEMP,
        SETS_SAVEPOINT,
        ROLLS_BACK,
        CREATES_VIRTUAL_TABLE
    }

    private final GuardedConnection db;
    private final SqlRules text;
    private final Predicate<String> isFilled;
    private final Map<String, Finding> findings = new HashMap<>(); // by SQL text; cached for commands only
    private @Nullable Catalog catalog;

    public Inspector(GuardedConnection db, SqlRules text, Predicate<String> isFilled) {
        this.db = db;
        this.text = text;
        this.isFilled = isFilled;
    }

    /** Inspects the first statement of a text. Throws SQLite's error if the statement is invalid. */
    public Finding inspect(String sql, Scope scope) throws SQLException {
        boolean cacheable = scope == Scope.COMMAND && sql.length() <= MAX_CACHED_CHARS;
        Finding finding = cacheable ? findings.get(sql) : null;
        if (finding == null) {
            boolean plain =
                    scope != Scope.CONFIGURE && isAboutRows(sql) && !catalog().mayMatter(sql);
            finding = plain ? Finding.NOTHING : compile(sql, scope);
            if (cacheable) {
                if (findings.size() == MAX_CACHED_STATEMENTS) {
                    findings.clear();
                }
                findings.put(sql, finding);
            }
        }
        return finding;
    }

    /** Like {@link #inspect}, and always reports the functions that the statement calls. */
    public Finding compile(String sql, Scope scope) throws SQLException {
        List<SqlStatement> statements = SqlStatement.split(sql);
        if (statements.isEmpty()) {
            return Finding.NOTHING;
        }
        SqlStatement first = statements.getFirst();
        Finding finding = first.has(0, "PRAGMA") ? pragma(first, scope) : statement(sql, first, scope);
        List<Hazard> hazards = new ArrayList<>(finding.hazards());
        if (SqlStatement.listsProgram(sql)) {
            hazards.add(new Hazard("EXPLAIN", Reason.LAYOUT));
        }
        if (statements.size() > 1) {
            hazards.add(new Hazard("a second statement", Reason.IGNORED));
        }
        return new Finding(hazards, finding.traits(), finding.functions(), finding.setting());
    }

    /** Called when the schema or a setting may have changed. */
    public void forget() {
        findings.clear();
        catalog = null;
    }

    private Finding pragma(SqlStatement sql, Scope scope) {
        List<Hazard> hazards =
                Pragmas.checkFromLevel4(sql, scope, text).stream().toList();
        boolean restores = scope.sharesTransaction()
                && sql.hasPragmaValue()
                && (Pragmas.isRestorable(sql.pragma()) || sql.pragma().equals("defer_foreign_keys"));
        // A setting can change what a statement compiles to, and schema_version reloads the schema.
        boolean recompiles = restores || (scope != Scope.COMMAND && !Pragmas.isInspection(sql));
        Set<Trait> traits = recompiles ? Set.of(Trait.CHANGES_SCHEMA) : Set.of();
        if (sql.pragma().equals("case_sensitive_like") && sql.hasPragmaValue()) {
            traits = Set.of(Trait.CHANGES_SCHEMA, Trait.REPLACES_LIKE);
        } else if (sql.pragma().equals("incremental_vacuum") && scope.sharesTransaction()) {
            traits = Set.of(Trait.FREES_PAGES);
        }
        return new Finding(hazards, traits, Set.of(), restores ? sql.pragma() : "");
    }

    private Finding statement(String original, SqlStatement sql, Scope scope) throws SQLException {
        if (sql.has(0, "BACKUP") || sql.has(0, "RESTORE")) { // the driver's own commands
            Hazard hazard = new Hazard(sql.token(0), Reason.UNREPLICATED);
            return new Finding(List.of(hazard), Set.of(Trait.CHANGES_SCHEMA), Set.of(), "");
        } else if (SqlStatement.startsWithExplain(original)) {
            return Finding.NOTHING; // EXPLAIN does not run its statement
        }
        ProgramRules rules = new ProgramRules(db, catalog(), text, isFilled);
        Program program = Program.compile(db, original.substring(SqlStatement.start(original)));
        Set<Trait> traits = EnumSet.noneOf(Trait.class);
        if (program.has(Effect.CHANGES_SCHEMA) || program.has(Effect.VACUUM) || program.editsSchema()) {
            traits.add(Trait.CHANGES_SCHEMA);
            traits.add(Trait.DEFINES);
        }
        if (sql.has(0, "ANALYZE")) {
            traits.add(Trait.ANALYZES);
        }
        // SQLite keeps statistics with the schema in memory, and notices neither an edit nor a rollback.
        if (sql.has(0, "ANALYZE") || program.writes.stream().anyMatch(catalog()::isStatistics)) {
            traits.add(Trait.CHANGES_SCHEMA);
        }
        if (program.has(Effect.WRITES_TEMP)) {
            traits.add(Trait.WRITES_TEMP);
        }
        if (sql.has(0, "SAVEPOINT")) {
            traits.add(Trait.SETS_SAVEPOINT);
        } else if (sql.has(0, "ROLLBACK")) {
            traits.add(Trait.ROLLS_BACK);
        } else if (sql.has(0, "CREATE", "VIRTUAL")) {
            traits.add(Trait.CREATES_VIRTUAL_TABLE);
        }
        return new Finding(rules.check(sql, program, scope), traits, program.functions, "");
    }

    private Catalog catalog() throws SQLException {
        if (catalog == null) {
            catalog = new Catalog(db);
        }
        return catalog;
    }

    /** Recognizes the usual forms of a single statement. */
    private static boolean isAboutRows(String sql) {
        int start = SqlStatement.start(sql);
        for (String keyword : ROW_KEYWORDS) {
            if (sql.regionMatches(true, start, keyword, 0, keyword.length())) {
                return SqlStatement.isSingle(sql);
            }
        }
        return false;
    }
}
