package io.balsa.raft.sqlite.guard;

import io.balsa.raft.sqlite.jdbc.GuardedConnection;
import io.balsa.raft.sqlite.jdbc.LocalFaults;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import io.balsa.raft.sqlite.rules.Hazard;
import io.balsa.raft.sqlite.rules.Inspector;
import io.balsa.raft.sqlite.rules.Inspector.Finding;
import io.balsa.raft.sqlite.rules.Inspector.Trait;
import io.balsa.raft.sqlite.rules.Scope;
import io.balsa.raft.sqlite.rules.SqlRules;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;

/**
 * Enforces the rules of library level 4 on a configured connection, and keeps what they need in step with the schema. Its own SQL
 * must run {@link GuardedConnection#unguarded unguarded}. Not thread-safe.
 */
public final class ProgramGuard {

    /** Settings that end with the command in every database. */
    private static final Set<String> END_WITH_COMMAND = Set.of("query_only", "count_changes", "defer_foreign_keys");

    private final GuardedConnection db;
    private final Strictness strictness;
    private final ConnectionState state;
    private final Inspector inspector;
    private final RandomRowIds rowIds;
    private final AutoincrementGuard ids;
    private final LikeGuard like;
    private long schemaChanges;
    private boolean spent;
    private boolean idsAreStale = true;
    private boolean changedSchema; // by the current work
    private boolean wroteTemp; // by the current work
    private boolean undid;
    private boolean analyzed; // by the last statement

    public ProgramGuard(GuardedConnection db, Strictness strictness, SqlRules text) throws SQLException {
        this.db = db;
        this.strictness = strictness;
        state = new ConnectionState(db);
        inspector = new Inspector(db, text, state::isFilled);
        rowIds = new RandomRowIds(db, this::changedSchema);
        ids = new AutoincrementGuard(db, rowIds);
        like = new LikeGuard(db, text.ownFunctions().contains("LIKE"));
    }

    /** Whether a work has left something on the connection that only closing it removes, so that it must run no other. */
    public boolean isSpent() {
        return spent;
    }

    public RandomRowIds rowIds() {
        return rowIds;
    }

    /** Whether {@code configure} created a temporary table, which only these rules keep equal on all replicas. */
    public boolean hasTemporaryTables() {
        return state.hasTables();
    }

    /** Called when SQL that this guard did not see may have changed the schema. */
    public void forget() {
        inspector.forget();
        idsAreStale = true;
        schemaChanges++;
    }

    /** A number that rises whenever the schema may have changed, or a work has run below library level 4. */
    public long schemaChanges() {
        return schemaChanges;
    }

    /** Whether the work that is not yet settled may have changed the schema or a setting. */
    public boolean changedSchema() {
        return changedSchema;
    }

    /** Chooses whether the next work runs under the {@link AutoincrementGuard}. */
    public void guardIds(boolean value) {
        if (ids.enable(value)) {
            forget();
        }
    }

    /** Whether that guard has failed an insert of the last work. */
    public boolean ranOutOfIds() {
        return ids.isExhausted();
    }

    /** Prepares the connection for a work. No cursor may be open. */
    public void prepare() throws SQLException {
        if (idsAreStale) {
            Statistics.removeRecords(db); // a lower library level left them
            Statistics.dropScratchTables(db);
            state.reloadSchema(); // before the triggers, because levelChanged may have edited it
            if (installTriggers()) {
                state.reloadSchema();
            }
        }
    }

    /** Throws to refuse the first statement of a text, which is about to be prepared or run. */
    public Finding enforce(String sql, Scope scope) throws SQLException {
        finishAnalysis();
        Finding finding = inspector.inspect(sql, scope);
        for (Hazard hazard : finding.hazards()) {
            if (hazard.isFatal() && scope.sharesTransaction()) {
                throw Strictness.refusal(hazard);
            }
            strictness.enforce(hazard);
        }
        if (strictness.isStrict()) {
            Optional<Hazard> hazard = like.check(sql, finding, scope);
            if (hazard.isPresent()) {
                throw Strictness.refusal(hazard.get());
            }
            spent |= finding.has(Hazard.Reason.RECONNECTS);
        }
        if (scope.sharesTransaction()) {
            if (idsAreStale && !finding.has(Trait.CHANGES_SCHEMA) && Sqlite.number(db, "PRAGMA query_only") == 0) {
                installTriggers();
            }
            ids.startStatement();
            analyzed = finding.has(Trait.ANALYZES);
        }
        rowIds.beforeStatement(sql);
        String setting = finding.setting();
        if (!setting.isEmpty() && (strictness.isStrict() || END_WITH_COMMAND.contains(setting))) {
            state.remember(setting);
        }
        return follow(finding);
    }

    /** Notes what these rules would refuse in a setup that runs before the log says which rules apply. Refuses nothing. */
    public void observe(String sql, Scope scope) throws SQLException {
        try {
            Finding finding =
                    strictness.suspectsFunctions() ? inspector.compile(sql, scope) : inspector.inspect(sql, scope);
            strictness.noteInSetup(finding.hazards(), finding.functions());
            if (scope == Scope.INITIALIZE) {
                strictness.noteInSetup(like.check(sql, finding, scope).stream().toList(), Set.of());
            }
            follow(finding);
        } catch (SQLException e) {
            LocalFaults.requireSqlError(e); // running the statement will report the error
        }
    }

    /** Called after a statement has failed, which may have caused a rollback. */
    public void failed(SQLException failure) throws SQLException {
        rolledBack();
        ids.failed(failure);
    }

    /** Called after a rollback to a savepoint. */
    public void rolledBack() {
        undid = true;
        if (changedSchema) {
            forget();
        }
    }

    /** Undoes the settings of the last work. */
    public void restoreSettings() throws SQLException {
        changedSchema |= state.restoreSettings();
    }

    /**
     * Leaves the schema as the next command would find it after a restart.
     *
     * @param hasVirtualTables they keep options in memory that a rollback has removed, until the schema is loaded again
     */
    public void settle(boolean hasVirtualTables) throws SQLException {
        if (spent) { // it still writes the records, and must ignore the definitions that it can no longer load
            Sqlite.execute(db, "PRAGMA writable_schema = ON");
        } else if (strictness.isStrict() && (wroteTemp || changedSchema) && state.restoreTemporaries()) {
            strictness.warn("a command left a temporary table, or rows in one; they end with the command");
        }
        finishAnalysis();
        if (changedSchema || (undid && hasVirtualTables)) {
            forget();
        }
        changedSchema = false;
        undid = false;
        wroteTemp = false;
        like.endWork();
    }

    private void finishAnalysis() throws SQLException {
        if (analyzed) {
            analyzed = false;
            Statistics.removeRecords(db);
        }
    }

    private boolean installTriggers() throws SQLException {
        boolean changed = ids.install();
        idsAreStale = false;
        return changed;
    }

    private Finding follow(Finding finding) {
        wroteTemp |= finding.has(Trait.WRITES_TEMP);
        changedSchema |= finding.has(Trait.CHANGES_SCHEMA);
        if (finding.has(Trait.CHANGES_SCHEMA) || finding.has(Trait.ROLLS_BACK)) {
            rolledBack();
        }
        return finding;
    }
}
