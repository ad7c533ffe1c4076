package io.balsa.raft.sqlite;

import io.balsa.raft.Command;
import io.balsa.raft.CorruptStateException;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.internal.shared.adapter.UnpausedTrial;
import io.balsa.raft.internal.shared.io.Cleanup;
import io.balsa.raft.sqlite.integrity.IntegrityCheck;
import io.balsa.raft.sqlite.jdbc.GuardedConnection;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.ProgressHandler;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;

/**
 * Changes the application level of a copy of the database, and checks the copy as a snapshot would. The copy has a state machine of its
 * own, so the trial can run on any thread. An interrupt ends the running statement, but the driver cannot abort the copying.
 *
 * @param directory exists only while the trial runs
 */
record LevelTrial(
        Path file,
        Path directory,
        SqliteCommands commands,
        ApplicationTurns turns,
        Map<Integer, SqliteMigration> due,
        int from,
        int to)
        implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(SqliteStateMachine.class);
    private static final int INSTRUCTIONS_PER_POLL = 1000;

    /** The copy, a rebuilt table in it, and the write-ahead log of that rebuild. */
    private static final int SIZES_ON_DISK = 3;

    /** The trial that the application has chosen; empty if it would run none of the application's code, or could fill the disk. */
    Optional<Runnable> ifNeeded() {
        if (commands.wantsFullTrial()) {
            return Optional.of(this);
        } else if (due.isEmpty()) {
            return Optional.empty();
        }
        long neededBytes = SIZES_ON_DISK * file.toFile().length();
        long usableBytes = file.toFile().getUsableSpace(); // 0 if it is unknown
        if (usableBytes > 0 && usableBytes < neededBytes) {
            LOG.warn(
                    "SQLite database {}: activating application level {} without trying its migration, because the trial"
                            + " may need {} bytes and the disk has {}",
                    file,
                    to,
                    neededBytes,
                    usableBytes);
            return Optional.empty();
        }
        return Optional.of((UnpausedTrial) this::run);
    }

    @Override
    public void run() {
        Closeable cleanup = () -> Cleanup.discard(directory);
        try (cleanup) {
            Path copy = Files.createDirectory(directory).resolve("trial.db");
            copyTo(copy);
            changeLevel(copy);
            try (SQLiteConnection db = Sqlite.connect(copy)) {
                IntegrityCheck.run(db, LevelTrial::requireNoInterrupt);
            }
            requireNoInterrupt(); // the application may have caught it
        } catch (IOException | SQLException e) {
            throw new IllegalStateException("the trial on a copy of " + file + " failed: " + e, e);
        } catch (CorruptStateException e) { // the node must not rebuild the real database
            throw new IllegalStateException(e.getMessage(), e.getCause());
        }
    }

    private void copyTo(Path copy) throws IOException, SQLException {
        requireNoInterrupt();
        SQLiteConfig config = new SQLiteConfig();
        config.setReadOnly(true);
        try (SQLiteConnection source = new GuardedConnection(file.toUri().toString(), config)) {
            source.setAutoCommit(false);
            Sqlite.execute(source, "SELECT 1 FROM balsa_records"); // pins the state, or each commit restarts the copy
            Sqlite.backUp(source, copy, () -> {});
        }
        requireNoInterrupt();
    }

    private void changeLevel(Path copy) {
        try (SqliteStateMachine machine = new SqliteStateMachine(copy, new Interruptible(commands, turns, due))) {
            machine.open((_, _) -> {});
            machine.levelChanged(from, to);
            machine.commit(new RecordChanges(false, List.of(), Map.of()));
        }
    }

    private static void requireNoInterrupt() throws InterruptedIOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("the trial was interrupted");
        }
    }

    /** The application's code for a change of level, on connections that notice an interrupt and let commands in. */
    private record Interruptible(SqliteCommands commands, ApplicationTurns turns, Map<Integer, SqliteMigration> due)
            implements SqliteCommands {

        @Override
        public void configure(Connection db) throws SQLException {
            ProgressHandler.setHandler(db, INSTRUCTIONS_PER_POLL, new ProgressHandler() {
                @Override
                protected int progress() {
                    turns.letCommandsIn();
                    return Thread.currentThread().isInterrupted() ? 1 : 0;
                }
            });
            new TimeFunction().defineIfTimed(db, commands); // it has no value in the real run either
            turns.runTried(commands::configure, db);
        }

        @Override
        public Map<Integer, SqliteMigration> migrations() {
            Map<Integer, SqliteMigration> inTurns = new TreeMap<>(due);
            inTurns.replaceAll((_, migration) -> db -> turns.runTried(migration, db));
            return inTurns;
        }

        @Override
        public void levelChanged(Connection db, int from, int to) throws SQLException {
            if (commands.wantsFullTrial()) {
                turns.runTried(same -> commands.levelChanged(same, from, to), db);
            }
        }

        @Override
        public byte[] apply(Connection db, Command command) {
            throw new UnsupportedOperationException("a trial applies no command");
        }
    }
}
