package io.balsa.raft.sqlite;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Lets a {@link LevelTrial} and the live database take turns in the application's code, which may share helpers that are not thread-safe
 * (ADR 127). The trial gives up its turn only while it is inside SQLite. If it does not get there in time, commands stop waiting for it.
 */
final class ApplicationTurns {

    private static final long MAX_WAIT_MILLIS = 500;

    private final ReentrantLock turn = new ReentrantLock(true);
    private volatile boolean trialIsOverdue;

    /** Called before the live database calls the application. {@link #end} must follow if this returns true. */
    boolean awaitTurn() {
        try {
            boolean taken = turn.tryLock(trialIsOverdue ? 0 : MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS);
            trialIsOverdue = !taken;
            return taken;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    void end() {
        turn.unlock();
    }

    /** Runs the application's code for the trial. */
    void runTried(SqliteMigration code, Connection db) throws SQLException {
        turn.lock();
        try {
            code.run(db);
        } finally {
            turn.unlock();
        }
    }

    /** Called by the trial, from inside SQLite. */
    void letCommandsIn() {
        if (turn.isHeldByCurrentThread() && (turn.hasQueuedThreads() || trialIsOverdue)) {
            trialIsOverdue = false;
            turn.unlock();
            turn.lock();
        }
    }
}
