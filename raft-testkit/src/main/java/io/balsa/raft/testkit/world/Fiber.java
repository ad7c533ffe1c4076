package io.balsa.raft.testkit.world;

import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * A thread whose task can be suspended in the middle of a call. Either the fiber or its caller runs, never both, so a run stays
 * deterministic.
 */
final class Fiber {

    /** Unwinds a task that is still suspended when the run ends. */
    private static final class Closed extends Error {
        private static final long serialVersionUID = 1;
    }

    private final Semaphore ownTurn = new Semaphore(0);
    private final Semaphore callersTurn = new Semaphore(0);
    private final Thread thread = new Thread(this::serve, "simulated agent");
    private Runnable task = () -> {};
    private @Nullable Throwable failure;
    private boolean suspended;
    private boolean closed;

    Fiber() {
        thread.setDaemon(true);
        thread.start();
    }

    /** Continues the suspended task, or else starts this one. Returns when the task ends or is suspended, and throws what it throws. */
    void run(Runnable next) {
        task = next;
        switchToFiber();
        Throwable thrown = failure;
        failure = null;
        if (thrown instanceof Error error) {
            throw error;
        } else if (thrown instanceof RuntimeException exception) {
            throw exception;
        }
    }

    /** Called by the task. Returns at the next call of {@link #run}. */
    void suspend() {
        if (!closed) {
            suspended = true;
            callersTurn.release();
            ownTurn.acquireUninterruptibly();
            suspended = false;
        }
        if (closed) {
            throw new Closed();
        }
    }

    boolean isSuspended() {
        return suspended;
    }

    boolean isCurrentThread() {
        return Thread.currentThread().equals(thread);
    }

    /** Ends the thread. */
    void close() {
        closed = true;
        task = () -> {};
        switchToFiber();
    }

    private void switchToFiber() {
        ownTurn.release();
        callersTurn.acquireUninterruptibly();
    }

    private void serve() {
        for (boolean last = false; !last; callersTurn.release()) {
            ownTurn.acquireUninterruptibly();
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                failure = e;
            }
            last = closed;
        }
    }
}
