package io.balsa.raft.sqlite;

import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.sqlite.CheckedConnection.Work;
import io.balsa.raft.sqlite.guard.DeferredKeys;
import io.balsa.raft.sqlite.guard.ProgramGuard;
import io.balsa.raft.sqlite.guard.RandomRowIds;
import io.balsa.raft.sqlite.jdbc.GuardedConnection;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import io.balsa.raft.sqlite.rules.Scope;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * Fails a command for what shows only after it has run: a violated deferred foreign key, or a random row id. Only the application can
 * make a result, so the command is undone and runs again, and then its writes throw the error (ADR 90). These rules decide results
 * from library level 4. Not thread-safe.
 */
final class LateChecks {

    /** The transaction of the current batch. */
    interface Transaction {

        /** Runs a work once, and does not {@link CheckedConnection#settle settle} it. */
        <T> T runWrite(Work<T> work) throws SQLException;

        /** Rolls back, and repeats the earlier works of the batch. */
        void restart() throws SQLException;

        /** Called before each run of a work. It may move these checks to a new connection. */
        void prepare() throws SQLException;
    }

    private record Outcome<T>(T result, Optional<SQLException> failure) {}

    private final Transaction transaction;

    private CheckedConnection checked;
    private ProgramGuard programs;
    private RandomRowIds rowIds;
    private @Nullable DeferredKeys keys; // null if foreign keys are off
    private long scannedSchema;
    private boolean hasDeferredKeys;
    private boolean repeatable; // the transaction holds only the earlier commands, so a work needs no savepoint
    private boolean hasRepeated;
    private boolean unsettled; // the last run is neither kept nor undone
    private int libraryLevel; // of the last run

    LateChecks(CheckedConnection checked, Transaction transaction) throws SQLException {
        this.transaction = transaction;
        use(checked);
    }

    /** Moves to a new connection. */
    void use(CheckedConnection connection) throws SQLException {
        checked = connection;
        scannedSchema = -1;
        repeatable = false;
        programs = checked.programs();
        GuardedConnection db = checked.db();
        keys = Sqlite.number(db, "PRAGMA foreign_keys") == 1 ? new DeferredKeys(db) : null;
        rowIds = programs.rowIds();
    }

    void onCommit() {
        rowIds.onCommit();
        repeatable = !hasRepeated;
    }

    /** Called when the transaction holds changes that running its commands again would not restore. */
    void keepTransaction() {
        repeatable = false;
    }

    <T> T run(Work<T> work) throws SQLException {
        Outcome<T> outcome = check(work);
        return outcome.failure().isPresent() ? fail(work, outcome.failure().get()) : outcome.result();
    }

    /** Undoes what is left of a work for which {@link #run} has thrown. */
    void abandon() throws SQLException {
        if (unsettled) {
            undo();
        }
    }

    /** Keeps what is left of a work for which {@link #run} has thrown. */
    void keep() throws SQLException {
        if (unsettled) {
            settle();
        }
    }

    /** Keeps the work's changes unless the outcome is a failure. */
    private <T> Outcome<T> check(Work<T> work) throws SQLException {
        T result = attempt(work);
        if (rowIds.isSuspect()) {
            long first = rowIds.fingerprint();
            Set<String> watched = rowIds.fullTables();
            undo();
            result = attempt(work);
            if (!rowIds.fullTables().equals(watched)) { // a scan has dropped a table, so the runs are not comparable
                undo();
                return check(work);
            } else if (rowIds.fingerprint() != first) {
                return reject(result, SQLiteErrorCode.SQLITE_CONSTRAINT_ROWID, RandomRowIds.REASON);
            }
        }
        if (violatesKeys()) {
            return reject(result, SQLiteErrorCode.SQLITE_CONSTRAINT_FOREIGNKEY, "FOREIGN KEY constraint failed");
        }
        settle();
        return new Outcome<>(result, Optional.empty());
    }

    private void settle() throws SQLException {
        if (programs.changedSchema()) {
            keepTransaction(); // a setting can outlast a rollback
        }
        unsettled = false;
        checked.settle();
    }

    private <T> Outcome<T> reject(T result, SQLiteErrorCode code, String reason) throws SQLException {
        undo();
        return new Outcome<>(result, Optional.of(new SQLiteException(code + " (" + reason + ")", code)));
    }

    // If only one statement failed, the result could report writes that are undone with it.
    private <T> T fail(Work<T> work, SQLException failure) throws SQLException {
        try {
            T result = attempt(failing(work, failure, Long.MAX_VALUE));
            undo();
            return result;
        } catch (SQLException | RuntimeException e) {
            if (Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                    .noneMatch(failure::equals)) {
                throw e;
            }
        }
        undo();
        Outcome<T> handled = check(failing(work, failure, 1)); // the handler of the error may write
        if (handled.failure().isPresent()) {
            throw handled.failure().get();
        }
        return handled.result();
    }

    private <T> Work<T> failing(Work<T> work, SQLException failure, long writes) {
        return new Work<>(work.scope(), work.origin(), work.time(), db -> {
            checked.failWrites(failure, writes);
            return work.body().run(db);
        });
    }

    private <T> T attempt(Work<T> work) throws SQLException {
        transaction.prepare();
        if (libraryLevel != Call.current().entryLevel()) {
            libraryLevel = Call.current().entryLevel();
            keepTransaction(); // a connection cannot return to the functions of a lower level
        }
        if (scannedSchema != programs.schemaChanges() || rowIds.isStale()) {
            scannedSchema = programs.schemaChanges();
            hasDeferredKeys = keys != null && DeferredKeys.areInSchema(checked.db());
            rowIds.scan();
        }
        repeatable &= work.scope() == Scope.COMMAND
                && !hasDeferredKeys
                && rowIds.fullTables().isEmpty();
        if (!repeatable) {
            checked.holdSavepoint();
        }
        rowIds.startRun();
        unsettled = true;
        return transaction.runWrite(work);
    }

    // A savepoint costs half as much as a small command, so there is none until a failure is likely.
    private void undo() throws SQLException {
        unsettled = false;
        if (!repeatable) {
            checked.undo();
            return;
        }
        repeatable = false;
        hasRepeated = true;
        checked.settle();
        transaction.restart();
    }

    private boolean violatesKeys() throws SQLException {
        if (keys == null) {
            return false;
        } else if (!programs.changedSchema()) {
            return hasDeferredKeys && keys.areViolated();
        }
        // Restoring all settings would also end defer_foreign_keys, which forgets the violations.
        checked.db().executeUnguarded("PRAGMA query_only = OFF");
        checked.db().executeUnguarded("PRAGMA count_changes = OFF");
        return keys.areViolated();
    }
}
