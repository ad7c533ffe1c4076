package io.balsa.raft.runtime.state;

import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.Levels;
import io.balsa.raft.async.CommandOwners;
import io.balsa.raft.level.LibraryFeature;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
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

    private static final int MAX_REUSED_STEPS = 10; // the first capacity of a list

    private final ChangeThreads threads = new ChangeThreads();
    private final boolean isOfNode;
    private volatile int libraryLevel;
    private volatile boolean released;
    private int listedLevel; // in OlderStates, or 0; used by the runner

    // Published by the change's number.
    private Writes writes = Writes.KEPT;
    private @Nullable Runnable onTrialStep;
    private boolean hasWritten;
    private long firstIndex; // of the open change's commands; 0 if it has none
    private long lastIndex;
    private @Nullable Object outer;

    // Added to under this object's lock, because a command's helper threads may write different tables at once.
    private @Nullable List<Runnable> undoSteps;

    private volatile boolean hasTypedState;
    private volatile List<TypedState> tried = List.of();

    private ChangeScope(int libraryLevel, boolean isOfNode) {
        this.isOfNode = isOfNode;
        this.libraryLevel = libraryLevel;
    }

    static ChangeScope ofNode() {
        return new ChangeScope(Levels.BASELINE.library(), /* isOfNode= */ true);
    }

    /** The scope in which this command runs, even if a wrapper has passed the command to another thread; null if none can be found. */
    public static @Nullable ChangeScope of(Command command) {
        ChangeScope current = current();
        if (current != null) {
            return current;
        }
        if (!(CommandOwners.of(command) instanceof ChangeScope scope)) {
            return null;
        }
        long change = scope.threads.change();
        if (!scope.isApplying(command.index())) {
            return null;
        }
        scope.threads.addHelper(change); // the command shows for whom this thread works
        return scope;
    }

    /** Whether the open change applies the command at this index, alone or in a batch. */
    boolean isApplying(long index) {
        return firstIndex != 0 && index >= firstIndex && index <= lastIndex;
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
        return inOwnScope(levelWithoutNode(), call);
    }

    /** Runs a command for which {@link #of} finds no scope. It comes from a unit test, or a wrapper has rebuilt it for another thread. */
    public static <T> T runUntraced(Command command, Supplier<T> call) {
        int level = OlderStates.levelOf(command).orElseGet(ChangeScope::levelWithoutNode);
        return inOwnScope(level, () -> Objects.requireNonNull(current()).undoIfFails(call, /* isBuilt= */ true));
    }

    private static <T> T inOwnScope(int libraryLevel, Supplier<T> call) {
        ChangeScope scope = new ChangeScope(libraryLevel, /* isOfNode= */ false);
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
        return scope.undoIfFails(command, /* isBuilt= */ false);
    }

    private <T> T undoIfFails(Supplier<T> call, boolean isBuilt) {
        beginCommand(null);
        try {
            return call.get();
        } catch (CommandFailedException e) {
            awaitWorkers(e, isBuilt);
            var unused = undo();
            throw e;
        } finally {
            keepWrites();
        }
    }

    // --- the runner ---

    /** Begins a change of a node's state at this library level, on this thread. {@link #close} must follow. */
    public void open(int level) {
        listAt(level);
        open();
    }

    private void listAt(int level) {
        if (level != listedLevel) {
            listedLevel = level;
            OlderStates.setLevel(this, level);
        }
    }

    private void open() {
        @Nullable Object[] current = CURRENT.get();
        outer = current[0];
        current[0] = this;
        threads.open();
    }

    public void close() {
        keepWrites();
        firstIndex = 0;
        threads.close();
        CURRENT.get()[0] = outer;
        outer = null;
    }

    /** The open change applies the commands at these indexes. */
    void setIndexes(long first, long last) {
        firstIndex = first;
        lastIndex = last;
    }

    /** Each command of a batch counts as a change of its own. */
    void beginCommand(@Nullable Command command) {
        keepWrites();
        writes = Writes.OF_COMMAND;
        if (command != null) {
            CommandOwners.set(command, this);
        }
        threads.next();
    }

    /** Ends the running command, if any. */
    void keepWrites() {
        writes = Writes.KEPT;
        hasWritten = false;
        List<Runnable> steps = undoSteps;
        if (steps != null && steps.size() <= MAX_REUSED_STEPS) {
            steps.clear();
        } else {
            undoSteps = null;
        }
    }

    /** Undoes the running command, which has failed. Returns false if the library level makes it keep some writes. */
    boolean undoAfter(Throwable failure) {
        awaitWorkers(failure, /* isBuilt= */ false);
        return undo();
    }

    private void awaitWorkers(Throwable failure, boolean isBuilt) {
        if (hasTypedState) {
            threads.awaitWorkers(failure, isBuilt, hasWritten);
        }
    }

    private boolean undo() {
        boolean isUndone = undoesWrites() || !hasWritten;
        List<Runnable> steps = Objects.requireNonNullElse(undoSteps, List.of());
        undoSteps = null;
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
        } catch (RuntimeException e) {
            var unused = undoAfter(e);
            throw e;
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

    void setLibraryLevel(int level) {
        libraryLevel = level;
        // Only a change lists a scope, so a new group that gets no early command is never listed.
        if (listedLevel != 0) {
            listAt(Math.max(level, listedLevel));
        }
    }

    /** The node has stopped, so its state machine is an ordinary object again. */
    public void release() {
        released = true;
        if (listedLevel != 0) {
            OlderStates.remove(this);
        }
    }

    // --- tables and adapters ---

    /** False for a scope that lasts only for one call. */
    public boolean isOfNode() {
        return isOfNode;
    }

    public boolean isReleased() {
        return released;
    }

    public int libraryLevel() {
        return libraryLevel;
    }

    /** Notes a typed state machine, and whether it takes part in the trials. */
    public void add(TypedState state, boolean wantsTrial) {
        hasTypedState = true;
        if (wantsTrial && !tried.contains(state)) {
            List<TypedState> all = new ArrayList<>(tried);
            all.add(state);
            tried = List.copyOf(all);
        }
    }

    public ChangeThreads threads() {
        return threads;
    }

    /** Whether this thread may write now. A replay below level 6 must not refuse a write that an earlier release made. */
    public boolean admitsWrite() {
        return threads.isRunner() || threads.admitsHelper(!LibraryFeature.UNDONE_COMMANDS.isActiveAt(libraryLevel));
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
        if (step != null && threads.isRunner()) {
            step.run();
        }
    }
}
