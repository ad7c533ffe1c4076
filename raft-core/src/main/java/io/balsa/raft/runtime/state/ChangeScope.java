package io.balsa.raft.runtime.state;

import io.balsa.raft.CommandFailedException;
import io.balsa.raft.Levels;
import io.balsa.raft.level.LibraryFeature;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Says whether one replica is inside a <em>change</em>: a command, a call of {@code advance} or {@code levelChanged}, or a restore. It also
 * keeps the steps that undo the running command (ADR 194). Tables and database adapters find the scope through the thread, so it passes
 * through wrappers that know nothing of it.
 *
 * <p>The apply thread opens and closes changes, and is their <em>runner</em>. Any thread may ask about the scope.
 */
public final class ChangeScope {

    private enum Writes {
        KEPT,
        /** They are undone if the command fails, provided that the library level allows it. */
        OF_COMMAND,
        DISCARDED
    }

    // The value is an array of objects, so that a pooled thread keeps no class of this library loaded.
    private static final ThreadLocal<@Nullable Object[]> CURRENT = ThreadLocal.withInitial(() -> new Object[1]);

    private final AtomicLong change = new AtomicLong(); // odd while a change is open
    private volatile int libraryLevel;
    private volatile boolean released;
    private volatile BooleanSupplier isApplyThread = () -> false;

    // Published by the change's number.
    private @Nullable Thread runner;
    private Writes writes = Writes.KEPT;
    private @Nullable Runnable onTrialStep;
    private boolean hasWritten;
    private @Nullable Object outer;

    // Added to under this object's lock, because a command's helper threads may write different tables at once.
    private @Nullable List<Runnable> undoSteps;
    private volatile List<Thread> helpers = List.of();

    private volatile List<TypedState> tried = List.of();

    ChangeScope(int libraryLevel) {
        this.libraryLevel = libraryLevel;
    }

    /** The scope whose change this thread is running; null if there is none. */
    public static @Nullable ChangeScope current() {
        return (ChangeScope) CURRENT.get()[0];
    }

    /** The library level at which this thread's state machine runs if it has no node. A unit test gets the latest level. */
    public static int levelWithoutNode() {
        int level = ApplyScope.libraryLevel();
        return level > ApplyScope.OUTSIDE ? level : Levels.LATEST_LIBRARY;
    }

    /** Runs a change of a state machine that has no node, in a scope of its own. */
    public static <T> T withoutNode(Supplier<T> call) {
        ChangeScope scope = new ChangeScope(levelWithoutNode());
        scope.open();
        try {
            return call.get();
        } finally {
            scope.close();
            scope.release();
        }
    }

    /** Runs a command in place of a node, and undoes its writes at once if it fails. */
    public static <T> T runCommand(Supplier<T> command) {
        ChangeScope scope = current();
        if (scope == null) {
            return withoutNode(() -> runCommand(command));
        }
        scope.beginCommand();
        try {
            return command.get();
        } catch (CommandFailedException e) {
            var unused = scope.undo();
            throw e;
        } finally {
            scope.keepWrites();
        }
    }

    // --- the runner ---

    /** Begins a change on this thread. {@link #close} must follow. */
    public void open() {
        @Nullable Object[] current = CURRENT.get();
        outer = current[0];
        current[0] = this;
        runner = Thread.currentThread();
        change.setRelease(change.getPlain() + 1);
    }

    public void close() {
        keepWrites();
        runner = null;
        if (!helpers.isEmpty()) {
            helpers = List.of();
        }
        change.setRelease(change.getPlain() + 1);
        CURRENT.get()[0] = outer;
        outer = null;
    }

    void beginCommand() {
        keepWrites();
        writes = Writes.OF_COMMAND;
    }

    /** Ends the running command, if any. */
    void keepWrites() {
        writes = Writes.KEPT;
        hasWritten = false;
        undoSteps = null;
    }

    /** Undoes the running command. Returns false if the library level makes it keep some writes. */
    boolean undo() {
        boolean isUndone = undoesWrites() || !hasWritten;
        List<Runnable> steps = Objects.requireNonNullElse(undoSteps, List.of());
        keepWrites();
        while (!steps.isEmpty()) {
            steps.remove(steps.size() - 1).run();
        }
        return isUndone;
    }

    /** Runs a change, and then undoes it at any library level. */
    void discard(Runnable call) {
        open();
        writes = Writes.DISCARDED;
        try {
            call.run();
        } finally {
            try {
                var unused = undo();
            } finally {
                close();
            }
        }
    }

    /** Whether a state machine has asked for a trial of each new application level. Called by any thread. */
    public boolean wantsTrial() {
        return !tried.isEmpty();
    }

    /**
     * Tries a change of level, and discards its writes.
     *
     * @param scope the levels at which the real change will run
     * @param onStep runs whenever the trial uses a row, and may throw to end the trial
     */
    public void tryLevel(int from, ApplyScope.Saved scope, Runnable onStep) {
        onTrialStep = onStep;
        try {
            discard(() -> {
                tried.forEach(TypedState::useCopyOfState);
                ApplyScope.Saved before = scope.enter();
                try {
                    tried.forEach(state -> state.levelChanged(from, scope.applicationLevel()));
                } finally {
                    before.enter();
                }
            });
        } finally {
            onTrialStep = null;
        }
    }

    /** Sets the test of whether a thread is running the replica's changes and queries. Called before the agents start. */
    public void setApplyThread(BooleanSupplier test) {
        isApplyThread = test;
    }

    void setLibraryLevel(int level) {
        libraryLevel = level;
    }

    /** The node has stopped, so its state machine is an ordinary object again. */
    public void release() {
        released = true;
    }

    // --- tables and adapters ---

    public boolean isReleased() {
        return released;
    }

    public int libraryLevel() {
        return libraryLevel;
    }

    /** Includes a state machine in the trials. Called by the runner, or before the node starts. */
    public void addToTrials(TypedState state) {
        if (!tried.contains(state)) {
            List<TypedState> all = new ArrayList<>(tried);
            all.add(state);
            tried = List.copyOf(all);
        }
    }

    /** The number of the open change, or a number that no change has. */
    public long change() {
        return change.get();
    }

    /** Whether this thread has opened a change. */
    @SuppressWarnings("ReferenceEquality") // a thread's identity
    public boolean isRunner() {
        return runner == Thread.currentThread();
    }

    public boolean isApplyThread() {
        return isApplyThread.getAsBoolean();
    }

    /** Whether this change is open, and this thread is not known to work for it. */
    public boolean isForeign(long number) {
        return !isRunner() && isOpen(number) && !helpers.contains(Thread.currentThread());
    }

    private boolean isOpen(long number) {
        return (number & 1) == 1 && change.get() == number;
    }

    /** Whether this thread works for this change. Another thread than the runner waits until that is clear; see {@link HelperThreads}. */
    public boolean includesThread(long number) {
        if (isForeign(number)) {
            Thread owner = runner;
            if (owner == null || !HelperThreads.isAwaitedBy(owner, () -> isOpen(number))) {
                return false;
            }
            addHelper(number);
        }
        return isOpen(number);
    }

    private synchronized void addHelper(long number) {
        List<Thread> all = new ArrayList<>(helpers);
        all.add(Thread.currentThread());
        helpers = all;
        if (!isOpen(number)) {
            helpers = List.of(); // the runner may have missed this thread; a helper of the next change just asks again
        }
    }

    public boolean isInCommand() {
        return writes == Writes.OF_COMMAND;
    }

    public boolean isInTrial() {
        return onTrialStep != null;
    }

    /** Whether all writes of the open change will be undone. */
    public boolean discardsWrites() {
        return writes == Writes.DISCARDED;
    }

    private boolean undoesWrites() {
        return discardsWrites() || (isInCommand() && LibraryFeature.UNDONE_COMMANDS.isActiveAt(libraryLevel));
    }

    /** Notes a write of the open change, and returns whether the writer must call {@link #onUndo} for it. */
    public boolean needsUndoStep() {
        hasWritten = true;
        return undoesWrites();
    }

    /** Adds a step. Steps run in reverse order, on the runner. */
    public synchronized void onUndo(Runnable step) {
        if (undoSteps == null) {
            undoSteps = new ArrayList<>();
        }
        undoSteps.add(step);
    }

    /** A table has read or written a row. */
    public void onRowUsed() {
        Runnable step = onTrialStep;
        if (step != null && isRunner()) {
            step.run();
        }
    }
}
