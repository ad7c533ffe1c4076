package io.balsa.raft.sqlite;

import io.balsa.raft.Command;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import io.balsa.raft.sqlite.guard.PageLimit;
import io.balsa.raft.sqlite.guard.ProgramGuard;
import io.balsa.raft.sqlite.guard.ReplicatedRandom;
import io.balsa.raft.sqlite.guard.SettingsGuard;
import io.balsa.raft.sqlite.guard.SqlFunctions;
import io.balsa.raft.sqlite.guard.Strictness;
import io.balsa.raft.sqlite.jdbc.BadValues;
import io.balsa.raft.sqlite.jdbc.GuardedConnection;
import io.balsa.raft.sqlite.jdbc.GuardedConnection.Extent;
import io.balsa.raft.sqlite.jdbc.GuardedConnection.Guard;
import io.balsa.raft.sqlite.jdbc.LocalFaults;
import io.balsa.raft.sqlite.jdbc.OwnStatement;
import io.balsa.raft.sqlite.jdbc.Sql;
import io.balsa.raft.sqlite.jdbc.SqlStatement;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import io.balsa.raft.sqlite.rules.Catalog;
import io.balsa.raft.sqlite.rules.Hazard;
import io.balsa.raft.sqlite.rules.Inspector.Finding;
import io.balsa.raft.sqlite.rules.Inspector.Trait;
import io.balsa.raft.sqlite.rules.Pragmas;
import io.balsa.raft.sqlite.rules.Program;
import io.balsa.raft.sqlite.rules.Scope;
import io.balsa.raft.sqlite.rules.SqlRules;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteException;

/** A configured connection on which the application's SQL changes replicated data, and is checked for hazards. Not thread-safe. */
final class CheckedConnection implements AutoCloseable {

    private static final int MAX_CACHED_STATEMENTS = 512;
    private static final int MAX_CACHED_CHARS = 4096;
    private static final Set<String> FILE_STATEMENTS = Set.of("ATTACH", "BACKUP", "RESTORE");

    /** A call of the application, what its random numbers derive from, and the log time if an entry supplies it. */
    record Work<T>(Scope scope, Supplier<ByteBuffer> origin, OptionalLong time, SqliteStateMachine.Query<T> body) {

        static <T> Work<T> ofCommand(Command command, SqliteStateMachine.Query<T> body) {
            Supplier<ByteBuffer> origin = () -> origin('C', command.index(), command.term(), command.data());
            return new Work<>(Scope.COMMAND, origin, OptionalLong.of(command.time()), body);
        }

        static <T> Work<T> ofAdvance(long now, SqliteStateMachine.Query<T> body) {
            long index = Call.current().timeIndex();
            return new Work<>(Scope.COMMAND, () -> origin('T', index, now, new byte[0]), OptionalLong.of(now), body);
        }

        static <T> Work<T> ofRead(Scope scope, SqliteStateMachine.Query<T> body) {
            return new Work<>(scope, () -> ByteBuffer.allocate(0), OptionalLong.empty(), body);
        }

        /** The level is 0 for {@code initialize}. */
        static Work<Integer> ofLevel(Scope scope, int level, SqliteMigration body) {
            char kind = scope == Scope.MIGRATION ? 'M' : 'L';
            Scope actual = level == 0 ? Scope.INITIALIZE : scope;
            return new Work<>(actual, () -> origin(kind, level, 0, new byte[0]), OptionalLong.empty(), db -> {
                body.run(db);
                return level;
            });
        }

        private static ByteBuffer origin(char kind, long first, long second, byte[] rest) {
            ByteBuffer bytes = ByteBuffer.allocate(1 + 2 * Long.BYTES + rest.length);
            return bytes.put((byte) kind)
                    .putLong(first)
                    .putLong(second)
                    .put(rest)
                    .flip();
        }
    }

    private record Verdict(List<Hazard> hazards, int statements, boolean setsSavepoint, boolean onlyReads) {

        /** Whether the text names another file, whose errors say nothing about this node's database. */
        boolean opensFile() {
            return !hazards.isEmpty() && hazards.stream().anyMatch(hazard -> FILE_STATEMENTS.contains(hazard.name()));
        }
    }

    private final GuardedConnection db;
    private final Strictness strictness;
    private final ReplicatedRandom random = new ReplicatedRandom();
    private final TimeFunction time = new TimeFunction();
    private final Map<String, Verdict> verdicts = new HashMap<>(); // by SQL text; cached for commands only
    private final SqlFunctions functions;
    private final SqlRules rules;
    private final ProgramGuard programs;
    private final PageLimit pageLimit;
    private final OwnStatement savepoint;
    private final OwnStatement release;
    private @Nullable SQLException writeFailure;
    private long failingWrites;
    private boolean wantsAutoVacuum;
    private boolean holdsSavepoint;
    private boolean hasVirtualTables;
    private boolean lostTransaction; // during the running work

    /** Lets the application configure the connection, which the caller closes if this throws. */
    CheckedConnection(GuardedConnection db, SqliteCommands commands, Strictness strictness) throws SQLException {
        this.db = db;
        this.strictness = strictness;
        strictness.load(db);
        time.defineIfTimed(db, commands);
        db.run(new SettingsGuard(db, strictness, this::noteSetting), connection -> {
            commands.configure(connection);
            return 0;
        });
        functions = new SqlFunctions(db);
        rules = new SqlRules(functions.own(), Sqlite.number(db, "PRAGMA foreign_keys") == 1);
        programs = new ProgramGuard(db, strictness, rules);
        pageLimit = new PageLimit(db, strictness);
        savepoint = new OwnStatement(db, "SAVEPOINT " + Catalog.OWN_SAVEPOINT);
        release = new OwnStatement(db, "RELEASE " + Catalog.OWN_SAVEPOINT);
        hasVirtualTables = Sqlite.hasRow(db, "SELECT 1 FROM sqlite_schema WHERE type = 'table' AND rootpage = 0");
        functions.replaceRandom(random, this::onRandom);
        if (strictness.isStrict()) {
            functions.refuseTheRest();
        }
    }

    GuardedConnection db() {
        return db;
    }

    ProgramGuard programs() {
        return programs;
    }

    PageLimit pageLimit() {
        return pageLimit;
    }

    /** Whether {@code configure} turned {@code auto_vacuum} on, which SQLite defers until the next {@code VACUUM}. */
    boolean wantsAutoVacuum() {
        return wantsAutoVacuum;
    }

    void reviewSchema() throws SQLException {
        strictness.reviewSchema(db, rules);
    }

    /** A schema that earlier commands created is in the log, so refusing it would stop every node for good. */
    void becomeStrict(long seed) throws SQLException {
        boolean compiles = Call.current().isEntryWith(LibraryFeature.SQL_PROGRAM_CHECKS);
        Optional<Hazard> fatal = compiles ? Optional.empty() : Strictness.fatalInSchema(db);
        if (fatal.isPresent()) {
            strictness.warn("it does not become strict, because " + fatal.get());
        } else if (!strictness.isStrict()) {
            if (compiles) {
                pageLimit.lift();
                strictness.replaceRollbackClauses(db);
            }
            Strictness.mark(db, seed);
            strictness.load(db);
            programs.forget();
            functions.refuseTheRest();
            reviewSchema();
        }
    }

    /** Called before a work that writes in a batch. */
    void prepare() throws SQLException {
        int level = Call.current().entryLevel();
        if (LibraryFeature.SQL_PROGRAM_CHECKS.isActiveAt(level)) {
            programs.prepare();
        } else if (strictness.isStrict() && programs.hasTemporaryTables()) {
            throw Strictness.refusal(new Hazard("CREATE TEMP", Hazard.Reason.UNREPLICATED));
        }
    }

    /** Throws a fault of this node even if the work caught it. */
    <T> T run(Work<T> work) throws SQLException {
        random.restart(strictness.seed(), work.origin());
        time.set(work.time());
        failingWrites = 0;
        lostTransaction = false;
        // No level is known during initialize, where SQLite's own random() could only make replicas differ.
        if (work.scope() == Scope.INITIALIZE || Call.current().isEntryWith(LibraryFeature.SQL_EXACT_GUARDS)) {
            functions.replaceOverloaded();
        }
        WorkGuard guard = new WorkGuard(work.scope(), Call.current().isEntryWith(LibraryFeature.SQL_PROGRAM_CHECKS));
        if (guard.enforcesPrograms) {
            pageLimit.lift();
        }
        boolean mayEditSchema = guard.enforcesPrograms && strictness.isStrict() && work.scope() != Scope.COMMAND;
        List<String> ownTables = mayEditSchema ? ownTables() : List.of();
        T result;
        try {
            result = db.run(guard, work.body()::run);
        } catch (Throwable e) {
            guard.requireNoFault(); // the application may have dropped the cause
            throw e;
        }
        guard.requireNoFault();
        if (mayEditSchema && !db.isClosed() && !ownTables().equals(ownTables)) {
            throw new SQLException(
                    "an edit of sqlite_schema changed Balsa's tables; restrict it to the rows of your own");
        }
        return result;
    }

    // With writable_schema, no program shows which definitions a statement changes.
    private List<String> ownTables() throws SQLException {
        return Sql.column(
                db,
                "SELECT sql FROM main.sqlite_schema WHERE lower(tbl_name) IN ('balsa_records', 'balsa_strict') ORDER BY name");
    }

    /**
     * Does for the last work what the end of a batch would, so that the next cannot tell the difference: releases its savepoints,
     * and makes full-text indexes write what they have buffered, which would later show in {@code changes()}.
     */
    void settle() throws SQLException {
        programs.restoreSettings();
        if (hasVirtualTables) {
            db.executeUnguarded("SAVEPOINT balsa_flush");
            db.executeUnguarded("RELEASE balsa_flush");
        }
        if (holdsSavepoint) {
            release.run();
            holdsSavepoint = false;
        }
        if (Call.current().isEntryWith(LibraryFeature.SQL_PROGRAM_CHECKS)) {
            programs.settle(hasVirtualTables);
        } else {
            programs.forget();
        }
    }

    /** Undoes and settles the last work, which began with {@link #holdSavepoint}. */
    void undo() throws SQLException {
        db.executeUnguarded("ROLLBACK TO " + Catalog.OWN_SAVEPOINT);
        programs.rolledBack();
        settle();
    }

    /** Called when SQLite rolls back the whole batch. */
    void onTransactionLost() {
        lostTransaction = true;
    }

    /** Makes the next writes of the running work throw instead of running. */
    void failWrites(SQLException failure, long writes) {
        writeFailure = failure;
        failingWrites = writes;
    }

    private void noteSetting(SqlStatement statement) {
        if (statement.pragma().equals("auto_vacuum") && statement.hasPragmaValue()) {
            wantsAutoVacuum = Set.of("FULL", "INCREMENTAL", "1", "2").contains(statement.pragmaValue());
        }
    }

    private Verdict applyTextRules(String sql, Extent extent, Scope scope) throws SQLException {
        Verdict verdict = scope == Scope.COMMAND || scope == Scope.DEADLINE ? cachedVerdict(sql) : judge(sql, scope);
        if (scope == Scope.DEADLINE && !verdict.onlyReads()) {
            throw new SQLException("refused: nextDeadline may only read; write in advance or apply");
        }
        for (Hazard hazard : verdict.hazards()) {
            if (scope == Scope.SCHEMA && wouldCascade(hazard)) {
                throw Strictness.refusal(hazard);
            }
            strictness.report(hazard, scope);
        }
        if (verdict.statements() > 1 && extent == Extent.FIRST_STATEMENT) {
            strictness.report(new Hazard("a second statement", Hazard.Reason.IGNORED), scope);
        }
        if (scope != Scope.MIGRATION && verdict.setsSavepoint()) {
            holdSavepoint();
        }
        return verdict;
    }

    /** Sets the savepoint that {@link #settle} releases. */
    void holdSavepoint() throws SQLException {
        if (!holdsSavepoint) {
            savepoint.run();
            holdsSavepoint = true;
        }
    }

    // A table rebuild that fails to switch foreign keys off deletes rows, so every database refuses it once all
    // replicas would.
    private boolean wouldCascade(Hazard hazard) {
        return rules.foreignKeys()
                && hazard.name().equals("PRAGMA foreign_keys")
                && Call.current().isEntryWith(LibraryFeature.SQL_FOREIGN_KEY_CHECK);
    }

    private Verdict cachedVerdict(String sql) {
        if (sql.length() > MAX_CACHED_CHARS) {
            return judge(sql, Scope.COMMAND);
        }
        if (verdicts.size() == MAX_CACHED_STATEMENTS) {
            verdicts.clear();
        }
        return verdicts.computeIfAbsent(sql, text -> judge(text, Scope.COMMAND));
    }

    private Verdict judge(String sql, Scope scope) {
        List<SqlStatement> statements = SqlStatement.split(sql);
        List<Hazard> hazards = new ArrayList<>();
        boolean setsSavepoint = false;
        boolean onlyReads = true;
        for (SqlStatement statement : statements) {
            hazards.addAll(rules.check(statement, scope));
            setsSavepoint |= statement.has(0, "SAVEPOINT");
            onlyReads &= SqlRules.onlyReads(statement);
            hasVirtualTables |= statement.has(0, "CREATE", "VIRTUAL");
        }
        return new Verdict(hazards, statements.size(), setsSavepoint, onlyReads);
    }

    private void onRandom() {
        if (!strictness.isStrict()) {
            strictness.warn(
                    "random() and randomblob() derive from the command, so they are not secret. Nodes of an earlier"
                            + " release draw other values; if the cluster ever had one, compare the replicas with 'balsa verify'");
        }
    }

    @Override
    public void close() throws SQLException {
        try (functions) {
            db.close();
        }
    }

    /** Applies the rules of the library level to one work, and remembers a fault of this node. */
    private final class WorkGuard implements Guard {

        private final Scope scope;
        private final boolean enforcesPrograms;
        private boolean opensFile; // the last statement
        private String lastSql = "";
        private Extent lastExtent = Extent.FIRST_STATEMENT;
        private boolean showsLayout; // any statement so far
        private @Nullable SQLException fault;

        WorkGuard(Scope scope, boolean enforcesPrograms) {
            this.scope = scope;
            this.enforcesPrograms = enforcesPrograms && scope != Scope.DEADLINE && scope != Scope.INITIALIZE;
        }

        // A database that is not strict keeps the text rules at every level, for their warnings about clocks.
        @Override
        public String admit(String sql, Extent extent) throws SQLException {
            requireNoFault();
            lastSql = sql;
            lastExtent = extent;
            if (!enforcesPrograms || !strictness.isStrict()) {
                opensFile = applyTextRules(sql, extent, scope == Scope.INITIALIZE ? Scope.SCHEMA : scope)
                        .opensFile();
            }
            if (scope == Scope.MIGRATION) {
                Migrations.requireEffect(db, sql);
            }
            return sql;
        }

        @Override
        public boolean inspects() {
            return enforcesPrograms || (!strictness.isStrict() && scope != Scope.COMMAND && scope != Scope.DEADLINE);
        }

        @Override
        public String inspect(String sql) throws SQLException {
            requireNoFault(); // the entries of a batch were admitted earlier
            if (!enforcesPrograms) {
                programs.observe(sql, scope);
                return sql;
            }
            Finding finding = programs.enforce(sql, scope);
            if (finding.has(Hazard.Reason.ABORTS)) {
                String aborting = SqlStatement.abortInsteadOfRollback(sql);
                if (!aborting.equals(sql)) {
                    return inspect(aborting);
                }
            }
            if (failingWrites > 0 && writeFailure != null && Program.changesData(db, sql)) {
                failingWrites--;
                throw writeFailure;
            }
            // The pragma returns a row for each page that it frees, and the driver hides those rows only in a script.
            if (finding.has(Trait.FREES_PAGES) && lastExtent == Extent.FIRST_STATEMENT) {
                db.getDatabase()._exec("PRAGMA main.incremental_vacuum");
            }
            showsLayout |= finding.has(Hazard.Reason.LAYOUT);
            hasVirtualTables |= finding.has(Trait.CREATES_VIRTUAL_TABLE);
            if (scope.sharesTransaction() && finding.has(Trait.SETS_SAVEPOINT)) {
                holdSavepoint();
            }
            return finding.has(Hazard.Reason.SKIPPED) ? Pragmas.skip(sql) : sql;
        }

        @Override
        public boolean watchesRows() {
            return true;
        }

        // Other work may edit sqlite_schema, where writing a masked root page back would corrupt the file.
        @Override
        public boolean masksLayout() {
            return showsLayout && scope == Scope.COMMAND && strictness.isStrict();
        }

        @Override
        public void bound(Collection<@Nullable Object> parameters) {
            programs.rowIds().beforeParameters(parameters);
        }

        @Override
        public void startBatch(String sql, Collection<@Nullable Object> parameters) {
            programs.rowIds().beforeBatch(sql, parameters);
        }

        @Override
        public void endBatch() {
            programs.rowIds().afterBatch();
        }

        @Override
        public void rolledBack() {
            programs.rolledBack();
        }

        @Override
        public void failed(SQLException failure) {
            if (fault != null) {
                return;
            }
            if (lostTransaction) {
                // If the work went on, SQLite would commit each of its statements.
                fault = LocalFaults.driverError(failure)
                        .map(SQLException.class::cast)
                        .orElse(failure);
                return;
            }
            Optional<SQLiteException> local = opensFile ? Optional.empty() : LocalFaults.find(failure);
            try {
                fault = db.unguarded(plain -> {
                            programs.failed(failure);
                            BadValues.examine(failure, lastSql, plain);
                            return local.isPresent() && mustStop(local.get())
                                    ? local
                                    : Optional.<SQLiteException>empty();
                        })
                        .orElse(null);
            } catch (SQLException e) {
                fault = local.isPresent() ? local.get() : e;
            }
        }

        private boolean mustStop(SQLException local) throws SQLException {
            boolean guardsIds = enforcesPrograms && scope.sharesTransaction();
            return guardsIds || !LocalFaults.mayBeALimit(local, db);
        }

        void requireNoFault() throws SQLException {
            if (fault != null) {
                throw fault;
            }
        }
    }
}
