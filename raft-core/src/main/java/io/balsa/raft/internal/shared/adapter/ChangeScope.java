package io.balsa.raft.internal.shared.adapter;

import io.balsa.raft.CommandFailedException;
import io.balsa.raft.Levels;
import io.balsa.raft.StateMachine;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.call.ValueFormat;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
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
        /** They are kept, but belong to no entry. */
        OF_RESTORE,
        DISCARDED
    }

    private static final int MAX_REUSED_STEPS = 10; // the first capacity of a list

    private static final AtomicLong NODES_STARTED = new AtomicLong();

    private final ChangeThreads threads = new ChangeThreads();
    private final InnerMachines inner = new InnerMachines();
    private volatile long nodeNumber;
    private volatile ValueFormat format;
    private volatile boolean released;
    private boolean isOlder; // listed in OlderStates; used by the runner

    // Used by the runner.
    private Writes writes = Writes.KEPT;
    private @Nullable Runnable onTrialStep;
    private boolean hasWritten;
    private boolean hasUntrackedWrites;
    private boolean isCoveredByAdapter;
    private @Nullable StateMachine idleDatabase;
    private @Nullable Runnable undoOfThrow;
    private boolean hasLocalFault;
    private boolean takesObjections;
    private @Nullable RuntimeException objection;
    private boolean isCommitRequested;
    private @Nullable Object outer;
    private @Nullable List<Runnable> undoSteps;
    private @Nullable WriteSet written; // of the running command or change; null while writes are not compared
    private long keptWrites; // the hashes of the ended ones, until they are taken

    private volatile List<TypedState> tried = List.of();
    private volatile KnownTables tables = new KnownTables();

    private ChangeScope(int libraryLevel) {
        format = ValueFormat.at(libraryLevel);
    }

    public static ChangeScope ofNode() {
        return new ChangeScope(Levels.BASELINE.library());
    }

    /** The node of this scope starts. */
    public void start() {
        nodeNumber = NODES_STARTED.incrementAndGet();
        RunningStates.add(this);
    }

    /** The scope whose change this thread is running; null if there is none. */
    public static @Nullable ChangeScope current() {
        return (ChangeScope) Call.openChange();
    }

    /** The library level at which this thread's state machine runs if it has no node. A unit test gets the latest level. */
    public static int levelWithoutNode() {
        Call call = Call.current();
        return call.isEntry() ? call.entryLevel() : Levels.LATEST_LIBRARY;
    }

    /** Runs a change of a state machine that has no node, in a scope of its own. */
    public static <T> T withoutNode(Supplier<T> call) {
        ChangeScope scope = new ChangeScope(levelWithoutNode());
        scope.open();
        try {
            return call.get();
        } finally {
            scope.release();
            scope.close();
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
            var _ = scope.undo();
            throw e;
        } finally {
            scope.keepWrites();
        }
    }

    // --- the runner ---

    /** Begins a change of a node's state at this library level, on this thread. {@link #close} must follow. */
    public void open(int level) {
        boolean isOlderLevel = !LibraryFeature.EMPTY_REFERENCES.isActiveAt(level);
        if (isOlder != isOlderLevel) {
            isOlder = isOlderLevel;
            OlderStates.setListed(this, isOlder);
        }
        open();
    }

    private void open() {
        hasLocalFault = false;
        outer = Call.swapOpenChange(this);
        threads.open();
    }

    /** Ends the change. Throws {@link IllegalStateException} if it has needed another thread, and the node must then stop. */
    public void close() {
        keepWrites();
        var _ = Call.swapOpenChange(outer);
        outer = null;
        threads.close();
    }

    /** Each command of a batch counts as a change of its own. */
    public void beginCommand() {
        keepWrites();
        writes = Writes.OF_COMMAND;
        hasUntrackedWrites = false;
        undoOfThrow = null;
        hasLocalFault = false;
        objection = null;
        threads.next();
    }

    public void beginRestore() {
        writes = Writes.OF_RESTORE;
        tables = new KnownTables(); // a wrapper may restore into a new state machine
    }

    /** Ends the running command, if any. */
    public void keepWrites() {
        writes = Writes.KEPT;
        hasWritten = false;
        keptWrites += takeWritten();
        List<Runnable> steps = undoSteps;
        if (steps != null && steps.size() <= MAX_REUSED_STEPS) {
            steps.clear();
        } else {
            undoSteps = null;
        }
    }

    /** Undoes the running command, which has failed. Returns false if the library level makes it keep some writes. */
    public boolean undo() {
        boolean isUndone = undoesWrites() || !hasWritten;
        List<Runnable> steps = Objects.requireNonNullElse(undoSteps, List.of());
        undoSteps = null;
        var _ = takeWritten();
        keepWrites();
        while (!steps.isEmpty()) {
            steps.removeLast().run();
        }
        return isUndone;
    }

    /** The running command may have changed something that {@link #undo} leaves as it is. */
    public void onUntrackedWrite() {
        hasUntrackedWrites = true;
    }

    public boolean hasUntrackedWrites() {
        return hasUntrackedWrites;
    }

    /** A database adapter's word that it undoes or {@linkplain #onUntrackedWrite reports} each write. Without it, a verdict needs a rebuild. */
    public void coverCommands() {
        isCoveredByAdapter = true;
    }

    /** This database's {@code advance} has changed nothing. */
    void onIdleTimers(StateMachine database) {
        idleDatabase = database;
    }

    /** Begins a call of {@code advance}, in the open change. */
    public void beginTimers() {
        hasUntrackedWrites = false;
        idleDatabase = null;
    }

    /** False for a wrapper, whose own writes are invisible. */
    @SuppressWarnings("ReferenceEquality") // a wrapper may forward equals
    public boolean hadIdleTimers(StateMachine database) {
        return idleDatabase == database;
    }

    public boolean hasWritten() {
        return hasWritten;
    }

    /** Sets an undo step that a {@link CommandFailedException} does not run. Only a command's first step is kept, so it must cover the rest. */
    public void onUndoOfThrow(Runnable step) {
        undoOfThrow = undoOfThrow == null ? step : undoOfThrow;
    }

    /** The running command has thrown, and will wait for a verdict. {@link #undo} must follow. */
    public void undoThrow() {
        if (undoOfThrow != null) {
            undoOfThrow.run();
        }
    }

    public boolean isCoveredByAdapter() {
        return isCoveredByAdapter;
    }

    /** The open change has met a fault of this machine, such as a disk error. Its exception stops the node, and gets no verdict. */
    public void onLocalFault() {
        hasLocalFault = true;
    }

    public boolean hasLocalFault() {
        return hasLocalFault;
    }

    /** Says whether the next command is new, so that a verdict can still fail it. */
    public void setTakesObjections(boolean takes) {
        takesObjections = takes;
    }

    /** Makes a new command throw once it returns. It cannot catch that, so a replay, which does not object, takes the same path. */
    public void object(Supplier<RuntimeException> reason) {
        if (takesObjections && isInCommand() && objection == null) {
            objection = reason.get();
        }
    }

    public void throwObjection() {
        if (objection != null) {
            throw objection;
        }
    }

    /** Says whether the next entries' writes are hashed. */
    public void setWritesCompared(boolean areCompared) {
        written = areCompared ? new WriteSet() : null;
    }

    /** The hash of the writes since the last call, without the undone ones; 0 if there are none. Not called inside a command. */
    public long takeWrites() {
        long taken = keptWrites + takeWritten();
        keptWrites = 0;
        return taken;
    }

    private long takeWritten() {
        return written == null ? 0 : written.take();
    }

    /** Begins a change that {@link #closeDiscarded} undoes, at any library level. */
    public void openDiscarded() {
        open();
        writes = Writes.DISCARDED;
    }

    public void closeDiscarded() {
        try {
            var _ = undo();
        } finally {
            close();
        }
    }

    /** Whether a state machine has asked for a trial of each new application level. Called by any thread. */
    public boolean wantsTrial() {
        return !tried.isEmpty();
    }

    /**
     * Tries a change of level, and discards its writes.
     *
     * @param change the levels at which the real change will run
     * @param onStep runs whenever the trial uses a row, and may throw to end the trial
     */
    public void tryLevel(int from, Call change, Runnable onStep) {
        onTrialStep = onStep;
        try {
            openDiscarded();
            try {
                tried.forEach(TypedState::useCopyOfState);
                Call outerCall = change.enter();
                try {
                    tried.forEach(state -> state.levelChanged(from, change.applicationLevel()));
                } finally {
                    Call.leave(outerCall);
                }
            } finally {
                closeDiscarded();
            }
        } finally {
            onTrialStep = null;
            threads.resume(); // a trial changes nothing, so it only fails
        }
    }

    public void setFormat(ValueFormat next) {
        format = next;
    }

    /** The node has stopped, so its state machine is an ordinary object again. */
    public void release() {
        released = true;
        if (nodeNumber != 0) {
            RunningStates.remove(this);
        }
        if (isOlder) {
            OlderStates.setListed(this, /* isListed= */ false);
        }
    }

    // --- tables and adapters ---

    /** How many nodes this JVM has started so far. It orders other events against the start of a node. */
    static long nodesStarted() {
        return NODES_STARTED.get();
    }

    /** What {@link #nodesStarted} became when this scope's node started; 0 if the scope has no node. */
    long nodeNumber() {
        return nodeNumber;
    }

    public boolean hasNode() {
        return nodeNumber != 0;
    }

    public boolean isReleased() {
        return released;
    }

    public int libraryLevel() {
        return format.libraryLevel();
    }

    public ValueFormat format() {
        return format;
    }

    /** Notes a typed state machine, and whether it takes part in the trials. */
    public void add(TypedState state, boolean wantsTrial) {
        if (wantsTrial && !tried.contains(state)) {
            List<TypedState> all = new ArrayList<>(tried);
            all.add(state);
            tried = List.copyOf(all);
        }
    }

    public InnerMachines inner() {
        return inner;
    }

    /** Each restore replaces this object. */
    public KnownTables tables() {
        return tables;
    }

    public ChangeThreads threads() {
        return threads;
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

    /** Whether a command is running, and would be undone if it failed. */
    public boolean undoesCommand() {
        return isInCommand() && LibraryFeature.UNDONE_COMMANDS.isActiveAt(libraryLevel());
    }

    private boolean undoesWrites() {
        return discardsWrites() || undoesCommand();
    }

    /** Notes a write of the open change, and returns whether the writer must call {@link #onUndo} for it. */
    public boolean needsUndoStep() {
        hasWritten = true;
        return undoesWrites();
    }

    /** Where a writer must note each write that has succeeded; null if replicas do not compare the open change. */
    public @Nullable WriteSet comparedWrites() {
        return discardsWrites() || writes == Writes.OF_RESTORE ? null : written;
    }

    /** Adds a step. Steps run in reverse order, on the runner. */
    public void onUndo(Runnable step) {
        if (undoSteps == null) {
            undoSteps = new ArrayList<>();
        }
        undoSteps.add(step);
    }

    /** Asks the node to commit the database's transaction after this command. */
    public void requestCommit() {
        isCommitRequested = true;
    }

    public boolean takeCommitRequest() {
        boolean isRequested = isCommitRequested;
        isCommitRequested = false;
        return isRequested;
    }

    /** A table has read or written a row. */
    public void onRowUsed() {
        Runnable step = onTrialStep;
        if (step != null && threads.isRunner()) {
            step.run();
        }
    }
}
