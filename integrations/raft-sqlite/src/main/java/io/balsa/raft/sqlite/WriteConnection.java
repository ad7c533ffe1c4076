package io.balsa.raft.sqlite;

import io.balsa.raft.CommandFailedException;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.RecordSink;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import io.balsa.raft.sqlite.CheckedConnection.Work;
import io.balsa.raft.sqlite.guard.Strictness;
import io.balsa.raft.sqlite.jdbc.GuardedConnection;
import io.balsa.raft.sqlite.jdbc.LocalFaults;
import io.balsa.raft.sqlite.jdbc.OwnStatement;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import io.balsa.raft.sqlite.rules.Hazard;
import io.balsa.raft.sqlite.rules.Scope;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteCommitListener;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteErrorCode;

/** The only connection that writes to the live database, and the transaction of the current batch. Not thread-safe. */
final class WriteConnection implements SQLiteCommitListener, LateChecks.Transaction {

    static final String CREATE_RECORDS =
            "CREATE TABLE IF NOT EXISTS balsa_records (key INTEGER PRIMARY KEY, value BLOB NOT NULL)";
    static final String DELETE_RECORDS = "DELETE FROM balsa_records";

    static final int RETAINED_WAL_BYTES = 64 << 20;

    private static final Duration LOCK_WAIT = Duration.ofMinutes(1);
    private static final Duration LOCK_RETRY = Duration.ofMillis(1);

    /** A point between two works: the number of the transaction, and of its steps so far. */
    record Mark(long transaction, int steps) {}

    private final Path file;
    private final Strictness strictness;
    private final SqliteCommands commands;
    private final BatchSteps steps = new BatchSteps();
    private CheckedConnection checked;
    private GuardedConnection db;
    private OwnStatement begin;
    private OwnStatement end;
    private PreparedStatement put;
    private PreparedStatement remove;
    private OwnStatement zeroRowId;
    private OwnStatement zeroChanges;
    private @Nullable Thread batchThread; // null between transactions
    private @Nullable LateChecks lateChecks; // null below library level 4
    private @Nullable ThrownWork unsettled; // the last work, if it has thrown and is neither kept nor undone
    private boolean hasUndone; // below library level 4, each work then gets a savepoint
    private long transaction;
    private boolean running;
    private boolean committed;
    private boolean rolledBack;
    private boolean suspectsIds; // the running work has met SQLITE_FULL before
    private boolean ranOutOfIds;

    private WriteConnection(Path file, SqliteCommands commands, CheckedConnection checked, Strictness strictness)
            throws SQLException {
        this.file = file;
        this.commands = commands;
        this.strictness = strictness;
        use(checked);
    }

    private void use(CheckedConnection connection) throws SQLException {
        checked = connection;
        db = checked.db();
        Sqlite.execute(db, "ATTACH ':memory:' AS balsa_scratch");
        Sqlite.execute(db, "CREATE TABLE balsa_scratch.balsa_scratch (key INTEGER PRIMARY KEY)");
        zeroRowId = new OwnStatement(db, "REPLACE INTO balsa_scratch.balsa_scratch VALUES (0)");
        zeroChanges = new OwnStatement(db, "DELETE FROM balsa_scratch.balsa_scratch WHERE 0");
        begin = new OwnStatement(db, "BEGIN IMMEDIATE");
        end = new OwnStatement(db, "COMMIT");
        put = db.prepareStatement("REPLACE INTO balsa_records VALUES (?, ?)");
        remove = db.prepareStatement("DELETE FROM balsa_records WHERE key = ?");
        db.getConnectionConfig().setAutoCommit(false); // setAutoCommit would begin a deferred transaction
        db.addCommitListener(this);
    }

    static WriteConnection open(Path file, SqliteCommands commands, Strictness strictness) throws SQLException {
        CheckedConnection checked = connect(file, commands, strictness);
        try {
            checked.reviewSchema();
            if (checked.wantsAutoVacuum()
                    && Sqlite.number(checked.db(), "PRAGMA auto_vacuum") == 0
                    && Sqlite.hasRow(checked.db(), "SELECT 1 FROM sqlite_schema WHERE name <> 'balsa_records'")) {
                strictness.warn("PRAGMA auto_vacuum takes effect only when the file is rewritten; run VACUUM in"
                        + " SqliteCommands.migrations");
            }
            return new WriteConnection(file, commands, checked, strictness);
        } catch (SQLException | RuntimeException e) {
            checked.close();
            throw e;
        }
    }

    /** A configured connection to the live database, in auto-commit mode. */
    static CheckedConnection connect(Path file, SqliteCommands commands, Strictness strictness) throws SQLException {
        SQLiteConfig config = new SQLiteConfig();
        config.setBusyTimeout((int) LOCK_WAIT.toMillis());
        GuardedConnection db = new GuardedConnection(file.toUri().toString(), config);
        try {
            if (Sqlite.hasRow(db, "SELECT 1 FROM sqlite_schema")
                    && !Sqlite.hasRow(db, "SELECT 1 FROM sqlite_schema WHERE name = 'balsa_records'")) {
                throw new SQLException("Balsa did not create it; use a new file, and SqliteImport for existing data");
            }
            // In these modes a power failure loses only the latest transactions, and a capture never blocks the writer.
            Sqlite.execute(db, "PRAGMA journal_mode = WAL");
            Sqlite.execute(db, "PRAGMA synchronous = NORMAL");
            Sqlite.execute(db, "PRAGMA journal_size_limit = " + RETAINED_WAL_BYTES);
            Sqlite.execute(db, CREATE_RECORDS);
            CheckedConnection checked = new CheckedConnection(db, commands, strictness);
            // Other modes in configure have only been warned about.
            Sqlite.execute(db, "PRAGMA locking_mode = NORMAL");
            Sqlite.execute(db, "PRAGMA journal_mode = WAL");
            Sqlite.execute(db, "PRAGMA synchronous = " + Math.max(1, Sqlite.number(db, "PRAGMA synchronous")));
            return checked;
        } catch (SQLException | RuntimeException e) {
            db.close();
            throw e;
        }
    }

    void reportRecords(RecordSink sink) throws SQLException {
        try (Statement statement = db.createStatement();
                ResultSet rows = statement.executeQuery("SELECT key, value FROM balsa_records")) {
            while (rows.next()) {
                sink.accept(rows.getLong(1), rows.getBytes(2));
            }
        }
    }

    /** Whether this thread is applying a batch. What it reads can reach a result, so it must see the batch's writes. */
    boolean isApplyingThread() {
        return Thread.currentThread().equals(batchThread);
    }

    boolean isInTransaction() {
        return batchThread != null;
    }

    /** Whether a work that has thrown has left a transaction in which it can be undone. */
    boolean hasUsableTransaction() {
        return isInTransaction() && !committed && !steps.areIncomplete();
    }

    /** Copies the write-ahead log into the database, as far as readers allow. No transaction may be open. */
    void checkpoint() throws SQLException {
        Sqlite.execute(db, "PRAGMA main.wal_checkpoint(PASSIVE)");
    }

    /** Runs a query in the batch's transaction, under the rules of a command. */
    <T> T read(SqliteStateMachine.Query<T> query) throws SQLException {
        if (!running) {
            keepPartialWrites();
            reconnectIfSpent();
        }
        db.executeUnguarded("PRAGMA query_only = ON");
        try {
            if (running) {
                return query.run(db);
            }
            T result = run(Work.ofRead(Scope.COMMAND, query));
            checked.settle();
            return result;
        } finally {
            if (!db.isClosed()) {
                db.executeUnguarded("PRAGMA query_only = OFF");
            }
        }
    }

    /** Reads inside the batch's transaction, if there is one. It avoids {@code query_only}, which recompiles every statement. */
    long nextDeadline(TimedSqliteCommands commands) throws SQLException {
        keepPartialWrites();
        reconnectIfSpent();
        return run(Work.ofRead(Scope.DEADLINE, commands::nextDeadline));
    }

    /**
     * Like {@link #write}, but undoes and fails a command where no release keeps its partial writes (ADR 129). For the other errors that
     * every replica gets, the caller decides with {@link #undoOfLastCommand}.
     */
    <T> T apply(Work<T> command) throws SQLException {
        try {
            return write(command);
        } catch (SQLException | RuntimeException e) {
            Optional<CommandFailedException> failure = LocalFaults.asFailedCommand(e);
            if (failure.isPresent() && committed) {
                requireIntactTransaction(); // throws, because nothing can be undone
            }
            if (failure.isEmpty()
                    || unsettled == null
                    || !(rolledBack || Call.current().isEntryWith(LibraryFeature.FAILED_COMMANDS))) {
                throw e;
            }
            undo(unsettled);
            throw failure.get();
        }
    }

    /** Undoes the command at which {@link #apply} has just thrown. Empty if that is not possible, or is done already. */
    Optional<BatchSteps.Change> undoOfLastCommand() {
        return Optional.ofNullable(unsettled).map(work -> () -> undo(work));
    }

    Mark mark() throws SQLException {
        keepPartialWrites();
        return new Mark(transaction, steps.size());
    }

    /** Undoes the works since the mark, whether they have returned or thrown. Returns false if some are committed. */
    boolean undoSince(Mark mark) throws SQLException {
        boolean isOpen = mark.transaction == transaction;
        if (unsettled != null && (!isOpen || steps.size() == mark.steps)) {
            undo(unsettled);
        } else if (isOpen) {
            unsettled = null;
            steps.truncate(mark.steps);
            restartOnNewConnection();
        }
        return isOpen;
    }

    /** A work that throws keeps its partial writes, unless it is undone. */
    <T> T write(Work<T> work) throws SQLException {
        keepPartialWrites();
        try {
            return writeOrExhaustIds(work);
        } catch (SQLException | RuntimeException e) {
            if (!committed && !steps.areIncomplete()) {
                unsettled = new ThrownWork(work, e);
            }
            throw e;
        }
    }

    private <T> T writeOrExhaustIds(Work<T> work) throws SQLException {
        try {
            T result = writeChecked(work);
            steps.add(() -> write(work));
            return result;
        } catch (SQLException e) {
            if (e.getErrorCode() != SQLiteErrorCode.SQLITE_FULL.code || !mayRecover(LibraryFeature.SQL_EXACT_GUARDS)) {
                throw e;
            }
            restartOnNewConnection();
            return writeSuspectingIds(work, e);
        }
    }

    /** Does for a work whose exception was caught what the end of a batch would, so that the next work cannot tell the difference. */
    private void keepPartialWrites() throws SQLException {
        ThrownWork work = unsettled;
        unsettled = null;
        if (work == null || rolledBack) {
            return;
        }
        Call outer = work.call.enter();
        try {
            if (lateChecks == null) {
                checked.settle();
            } else {
                lateChecks.keep();
            }
            steps.add(work);
        } finally {
            Call.leave(outer);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void undo(ThrownWork work) throws SQLException {
        boolean isLast = work == unsettled;
        unsettled = null;
        if (!isLast && !steps.remove(work)) {
            throw new SQLException("the failed command cannot be undone any more", work.exception);
        }
        if (!isLast || rolledBack || checked.programs().isSpent() || (lateChecks == null && !hasUndone)) {
            restartOnNewConnection();
        } else if (lateChecks == null) {
            checked.undo();
        } else {
            lateChecks.abandon();
        }
        hasUndone = true;
    }

    private boolean mayRecover(LibraryFeature feature) {
        return Call.current().isEntryWith(feature) && !committed && !steps.areIncomplete();
    }

    /** Throws {@code full} unless the ids have run out, because no other replica repeats a work that met a full disk here. */
    private <T> T writeSuspectingIds(Work<T> work, SQLException full) throws SQLException {
        suspectsIds = true;
        ranOutOfIds = false;
        try {
            T result = writeChecked(work);
            if (ranOutOfIds) {
                steps.add(() -> writeSuspectingIds(work, full));
                return result;
            }
        } catch (SQLException | RuntimeException e) {
            if (ranOutOfIds) {
                throw e;
            }
            full.addSuppressed(e);
        } finally {
            suspectsIds = false;
        }
        throw full;
    }

    private <T> T writeChecked(Work<T> work) throws SQLException {
        reconnectIfSpent();
        begin();
        if (Call.current().isEntryWith(LibraryFeature.SQL_PROGRAM_CHECKS)) {
            if (lateChecks == null) {
                lateChecks = new LateChecks(checked, this);
            }
            return lateChecks.run(work);
        }
        checked.prepare();
        if (hasUndone) {
            checked.holdSavepoint();
        }
        T result = runWrite(work);
        checked.settle();
        return result;
    }

    @Override
    public void prepare() throws SQLException {
        reconnectIfSpent();
        checked.programs().guardIds(suspectsIds || !Call.current().isEntryWith(LibraryFeature.SQL_EXACT_GUARDS));
        checked.prepare();
    }

    @Override
    public <T> T runWrite(Work<T> work) throws SQLException {
        // Otherwise last_insert_rowid() and changes() would depend on where the previous batch ended.
        zeroRowId.run();
        zeroChanges.run();
        try {
            return run(work);
        } finally {
            ranOutOfIds |= checked.programs().ranOutOfIds();
        }
    }

    @Override
    public void restart() throws SQLException {
        db.executeUnguarded("ROLLBACK");
        checked.programs().forget();
        repeatSteps();
    }

    /** Does what a restarted node would, so it works whatever the batch has done to the connection. */
    private void restartOnNewConnection() throws SQLException {
        checked.close();
        lateChecks = null;
        use(connect(file, commands, strictness));
        repeatSteps();
    }

    private void repeatSteps() throws SQLException {
        rolledBack = false;
        batchThread = null;
        begin();
        steps.repeat();
    }

    // Inside a batch, the file has no records until the node's next commit, so a crash leads to a rebuild (ADR 91).
    private void reconnectIfSpent() throws SQLException {
        if (!checked.programs().isSpent()) {
            return;
        }
        boolean inBatch = batchThread != null;
        Map<Long, byte[]> records = new TreeMap<>();
        if (inBatch) {
            reportRecords(records::put);
            commit(new RecordChanges(true, List.of(), Map.of()));
        }
        checked.close();
        use(connect(file, commands, strictness));
        if (inBatch) {
            stage(new RecordChanges(true, List.of(), records));
        }
        if (inBatch && lateChecks != null) {
            lateChecks.use(checked);
        } else {
            lateChecks = null; // the checks create tables, which must happen in a batch
        }
    }

    private <T> T run(Work<T> work) throws SQLException {
        T result;
        running = true;
        try {
            result = checked.run(work);
        } finally {
            running = false;
            if (committed) {
                forceRebuild();
            }
        }
        requireIntactTransaction();
        return result;
    }

    /** Switches to strict rules, unless the application's setup already broke one. */
    void becomeStrict(long seed) throws SQLException {
        keepPartialWrites();
        Optional<Hazard> hazard = strictness.foundInSetup(Call.current().entryLevel());
        if (hazard.isPresent() && !strictness.isStrict()) {
            forceRebuild(); // so that the corrected application initializes the database again
            throw Strictness.refusal(hazard.get());
        }
        begin();
        checked.becomeStrict(seed);
        steps.add(() -> becomeStrict(seed));
        if (lateChecks != null) {
            lateChecks.keepTransaction();
        }
    }

    // An outside reader can hold the write lock for a moment, and SQLite waits for it only if the transaction has not
    // read yet.
    private void begin() throws SQLException {
        requireIntactTransaction();
        long start = batchThread == null ? System.nanoTime() : 0;
        while (batchThread == null) {
            try {
                begin.run();
                batchThread = Thread.currentThread();
            } catch (SQLException e) {
                if (e.getErrorCode() != SQLiteErrorCode.SQLITE_BUSY.code) {
                    throw e;
                } else if (System.nanoTime() - start >= LOCK_WAIT.toNanos()) {
                    throw new SQLException(
                            "another program has held its write lock for a minute; others may only read", e);
                }
                LockSupport.parkNanos(LOCK_RETRY.toNanos()); // the application has set a short busy_timeout
            }
        }
    }

    // Data was committed without its records, so a resume would apply those commands twice.
    private void forceRebuild() throws SQLException {
        close();
        try (Connection other = Sqlite.connect(file)) {
            Sqlite.execute(other, DELETE_RECORDS);
        }
    }

    private void requireIntactTransaction() throws SQLException {
        if (committed || rolledBack || db.getAutoCommit()) {
            throw new SQLException("application code ended the transaction, or caught an error that did;"
                    + " use a savepoint to undo a command, avoid ON CONFLICT ROLLBACK and RAISE(ROLLBACK) in the"
                    + " schema, and activate library level 4 before an AUTOINCREMENT table runs out of ids");
        }
    }

    /** Writes records into the batch's transaction. */
    void stage(RecordChanges changes) throws SQLException {
        keepPartialWrites();
        begin();
        long pageLimit = checked.pageLimit().suspend();
        if (changes.replacesAll()) {
            Sqlite.execute(db, DELETE_RECORDS);
        }
        for (long key : changes.removals()) {
            remove.setLong(1, key);
            remove.executeUpdate();
        }
        for (Map.Entry<Long, byte[]> record : changes.puts().entrySet()) {
            put.setLong(1, record.getKey());
            put.setBytes(2, record.getValue());
            put.addBatch(); // executeUpdate would also query the generated key
        }
        put.executeBatch();
        checked.pageLimit().resume(pageLimit);
        steps.add(() -> stage(changes));
    }

    void commit(RecordChanges changes) throws SQLException {
        if (steps.hasFailed()) {
            throw new SQLException("the batch could not be repeated, and application code caught that error");
        }
        stage(changes);
        end.run();
        steps.clear();
        transaction++;
        committed = false;
        batchThread = null;
        if (lateChecks != null) {
            lateChecks.onCommit();
        }
    }

    @Override
    public void onCommit() {
        committed = true;
    }

    @Override
    public void onRollback() {
        rolledBack = true;
        checked.onTransactionLost();
    }

    void close() throws SQLException {
        checked.close();
    }

    /** A work that has thrown. As a step of the batch, it must throw in the same way again. */
    private final class ThrownWork implements BatchSteps.Change {

        private final Call call = Call.current();
        private final Work<?> work;
        private final Exception exception;

        ThrownWork(Work<?> work, Exception exception) {
            this.work = work;
            this.exception = exception;
        }

        @Override
        public void run() throws SQLException {
            try {
                var _ = writeChecked(work);
            } catch (SQLException | RuntimeException e) {
                if (!LocalFaults.areAlike(e, exception)) {
                    throw e;
                }
                unsettled = this;
                keepPartialWrites();
                return;
            }
            throw new SQLException("an earlier command of the batch threw only when it first ran", exception);
        }
    }
}
