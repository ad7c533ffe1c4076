package io.balsa.raft.internal.runtime.machine;

import io.balsa.raft.BatchStateMachine;
import io.balsa.raft.Command;
import io.balsa.raft.CommandValidator;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.FileSnapshots;
import io.balsa.raft.Levels;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.RecordSink;
import io.balsa.raft.SnapshotFiles;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateContents;
import io.balsa.raft.StateMachine;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.internal.runtime.snapshot.FileSet;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent;
import io.balsa.raft.internal.shared.adapter.ChangeScope;
import io.balsa.raft.internal.shared.adapter.TypedState;
import io.balsa.raft.internal.shared.adapter.UnpausedTrial;
import io.balsa.raft.internal.shared.adapter.ViewCheck;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.call.Call.Kind;
import io.balsa.raft.internal.shared.call.Cancellation;
import io.balsa.raft.internal.shared.call.ValueFormat;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import io.balsa.raft.storage.FileManifest;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.storage.SnapshotSource;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One replica's state machine, and every call that the runtime makes into it (ADR 219). Each method enters its {@link Call}.
 * {@code CallContextsTest} pins this table, because a replay depends on the rows that open a change.
 *
 * <table>
 *   <caption>The calls. "State" is the group's value format and both of its levels at the applied index.</caption>
 *   <tr><th>method</th><th>thread</th><th>kind</th><th>context</th><th>change</th></tr>
 *   <tr><td>apply, applyAll</td><td>apply</td><td>command</td><td>state, and whether the history is forked</td><td>open</td></tr>
 *   <tr><td>advance</td><td>apply</td><td>time</td><td>state, and the entry's index</td><td>open</td></tr>
 *   <tr><td>levelChanged</td><td>apply</td><td>level change</td><td>state, at the new levels</td><td>open; a trial's is discarded</td></tr>
 *   <tr><td>nextDeadline</td><td>apply</td><td>deadline</td><td>state</td><td>that of advance; otherwise discarded</td></tr>
 *   <tr><td>restore</td><td>apply</td><td>restore</td><td>the snapshot's state</td><td>open</td></tr>
 *   <tr><td>a read, query, captureView, captureContents, levelTrial</td><td>apply</td><td>query</td><td>state</td><td></td></tr>
 *   <tr><td>a view's query</td><td>query</td><td>query</td><td>the captured state</td><td></td></tr>
 *   <tr><td>snapshot, capture</td><td>apply</td><td>capture</td><td>state; a trial has the new library level</td><td></td></tr>
 *   <tr><td>snapshot and its writer, before the first entry</td><td>apply</td><td>capture, write</td><td>that entry's format; application
 *       level 1</td><td></td></tr>
 *   <tr><td>a snapshot's writer or files</td><td>snapshot</td><td>write</td><td>the captured state</td><td></td></tr>
 *   <tr><td>a database's trial</td><td>snapshot</td><td>level change</td><td>state, at the new levels</td><td></td></tr>
 *   <tr><td>bootstrapped</td><td>apply</td><td>command</td><td>the new library level and its default format; the old application
 *       level</td><td></td></tr>
 *   <tr><td>commit, flush</td><td>apply</td><td>other</td><td>the application level</td><td></td></tr>
 *   <tr><td>clear</td><td>apply</td><td>other</td><td>application level 1</td><td></td></tr>
 *   <tr><td>validate</td><td>any</td><td>validation</td><td>the library level at the end of the log</td><td></td></tr>
 *   <tr><td>open, close, isRenewal, a writer's close, questions such as usesTime</td><td>any</td><td></td><td>none</td><td></td></tr>
 * </table>
 */
public final class Application {

    /** Decides what a command's exception means. It runs inside the command's call, because an undo follows the command's rules. */
    @FunctionalInterface
    public interface Failure {

        /** Returns what {@link #apply} throws instead; null to throw the same. */
        @Nullable
        RuntimeException of(long index, Throwable thrown);
    }

    /** A view of the state, which any thread may query. */
    public static final class View {

        private final QueryHandler handler;
        private final Call call;

        private View(QueryHandler handler, Call call) {
            this.handler = handler;
            this.call = call;
        }

        public byte[] query(byte[] bytes, BooleanSupplier isAbandoned) {
            return runQuery(call, isAbandoned, () -> answerInRead(handler, bytes));
        }
    }

    /**
     * A database's trial of a change of level.
     *
     * @param work runs on any thread
     * @param allowsCommands whether commands may be applied meanwhile
     */
    public record Trial(Runnable work, boolean allowsCommands) {}

    private static final int MAX_INITIAL_BYTES = 4096; // a host has thousands of groups

    /** A cleared database must equal a new one. */
    private static final Call FIRST_LEVEL = Call.NONE.withApplicationLevel(1);

    private final StateMachine machine;
    private final @Nullable BatchStateMachine batches;
    private final @Nullable TimedStateMachine timed;
    private final @Nullable DurableStateMachine database;
    private final @Nullable FileSnapshots files;
    private final @Nullable QueryHandler queries;
    private final ChangeScope changes = ChangeScope.ofNode();
    private final ToleratedLoss loss = new ToleratedLoss();
    private boolean wereTimersIdle; // used by the apply thread
    private boolean isInitialTooLarge; // used by the apply thread
    private @Nullable InitialState initial; // used by the apply thread

    // The frequent calls on the applied state. Used by the apply thread.
    private Call command = Call.NONE;
    private Call query = Call.NONE;
    private Call deadline = Call.NONE;

    /** Calls nothing yet. */
    public Application(StateMachine machine) {
        this.machine = machine;
        batches = machine instanceof BatchStateMachine own ? own : null;
        timed = machine instanceof TimedStateMachine own ? own : null;
        database = machine instanceof DurableStateMachine own ? own : null;
        files = machine instanceof FileSnapshots own ? own : null;
        queries = machine instanceof QueryHandler own ? own : null;
    }

    /** What a witness runs in place of a state machine. */
    public static StateMachine ofAWitness() {
        return new NoApplication();
    }

    /** The node starts. From now on, only its changes may write the state. */
    public void start() {
        changes.start();
        TypedState.of(machine).ifPresent(state -> state.join(changes));
    }

    /** Sets the format and the levels of the applied state, and whether its history has a fork. Later calls see them. */
    public void setState(ValueFormat format, int applicationLevel, boolean isForked) {
        if (LibraryFeature.EXACT_VALUES.isActiveAt(format.libraryLevel())
                && !LibraryFeature.EXACT_VALUES.isActiveAt(changes.libraryLevel())) {
            loss.forget();
        }
        changes.setFormat(format);
        command = Call.of(Kind.COMMAND, format, applicationLevel)
                .withForked(isForked)
                .reportingLossTo(loss);
        query = Call.of(Kind.QUERY, format, applicationLevel).reportingLossTo(loss);
        deadline = timed == null ? Call.NONE : Call.of(Kind.DEADLINE, format, applicationLevel);
    }

    private Call onState(Kind kind) {
        return Call.of(kind, command.format(), command.applicationLevel()).reportingLossTo(loss);
    }

    /** Throws if the state machine keeps state in a field. For a node that begins a new cluster, and so loses nothing by that. */
    public void refuseUnsavedFields() {
        changes.inner().unsavedFields().ifPresent(sentence -> {
            throw new IllegalStateException(sentence);
        });
    }

    /** The mistakes that the node has found in the state machine or its wrapper. Called by any thread. */
    public Stream<RaftHealth.Problem> bugs() {
        return changes.inner().problems();
    }

    /** A loss that a codec could not refuse. Called by any thread. */
    public Optional<RaftHealth.Problem> lossProblem() {
        return loss.problem(changes.libraryLevel());
    }

    public ChangeScope changes() {
        return changes;
    }

    // --- what the state machine is; any thread ---

    public boolean isWitness() {
        return machine instanceof NoApplication;
    }

    public boolean appliesBatches() {
        return batches != null;
    }

    public boolean usesTime() {
        return timed != null && timed.usesTime();
    }

    public boolean isDatabase() {
        return database != null;
    }

    public boolean hasFileSnapshots() {
        return files != null;
    }

    public boolean takesFullSnapshots() {
        return database != null && database.takesFullSnapshots();
    }

    public String engineVersion() {
        return database == null ? "" : database.engineVersion();
    }

    /** Whether a new application level needs a trial, which {@link #levelTrial} or {@link #tryLevel} runs. */
    public boolean wantsTrial() {
        return database != null
                || changes.wantsTrial()
                || changes.inner().droppedMigration(machine).isPresent();
    }

    /** The argument of {@link #query} that stands for the state machine. */
    public Optional<QueryHandler> queryHandler() {
        return Optional.ofNullable(queries);
    }

    /** The state machine as an interface that it may have besides its own, such as that of a validator. */
    public <T> Optional<T> as(Class<T> type) {
        return type.isInstance(machine) ? Optional.of(type.cast(machine)) : Optional.empty();
    }

    /**
     * Whether groups must not share this state machine. Queries and deadlines would expose the mixed state at once, so those state machines
     * are asked for a snapshot. That may overlap the other group's apply thread, as every call of the second group would.
     */
    public boolean showsState() {
        return database != null
                || (files != null && files.capturesFiles())
                || ((queries != null || timed != null)
                        && FIRST_LEVEL.run(() -> StatelessSnapshot.findsContent(machine)));
    }

    // --- before a command is appended; any thread ---

    /** Runs a validator at the library level at which the command would be applied. */
    public static void validate(CommandValidator validator, ByteBuffer command, int libraryLevel) {
        Call outer = Call.ofValidation(libraryLevel).enter();
        try {
            validator.validate(command);
        } finally {
            Call.leave(outer);
        }
    }

    public boolean mayHaveRenewals() {
        return timed != null;
    }

    public boolean isRenewal(ByteBuffer payload) {
        return timed != null && timed.isRenewal(payload);
    }

    // --- entries ---

    public byte[] apply(Command next, Failure failure) {
        Call outer = beginChange(command);
        try {
            changes.beginCommand();
            byte[] result = machine.apply(next);
            changes.throwObjection();
            return requireResult(result, next.index());
        } catch (Throwable e) {
            RuntimeException failed = failure.of(next.index(), e);
            if (failed == null) {
                throw e;
            }
            throw failed;
        } finally {
            endChange(outer);
        }
    }

    public static byte[] requireResult(byte @Nullable [] result, long index) {
        if (result == null) {
            throw new IllegalStateException("the state machine returned null for the command at index " + index);
        }
        return result;
    }

    /** Whether {@link ChangeScope#undo} leaves no trace of the command that has just thrown. */
    public boolean undoesAll() {
        return !changes.hasUntrackedWrites()
                && (database != null
                        ? changes.isCoveredByAdapter()
                        : TypedState.of(machine)
                                .filter(TypedState::holdsAllState)
                                .isPresent());
    }

    /** Applies a batch. {@code results} reads the returned list inside the call, because that list may compute its elements. */
    public List<byte[]> applyAll(List<Command> commands, UnaryOperator<List<byte[]>> results) {
        Call outer = beginChange(command);
        try {
            return results.apply(Objects.requireNonNull(batches).applyAll(commands));
        } finally {
            endChange(outer);
        }
    }

    /** Applies the time entry at this index, and returns the next deadline. */
    public long advance(long index, long now) {
        TimedStateMachine clock = Objects.requireNonNull(timed);
        Call outer = beginChange(command.atTimeEntry(index));
        try {
            changes.beginTimers();
            clock.advance(now);
            wereTimersIdle = database == null ? !changes.hasWritten() && undoesAll() : changes.hadIdleTimers(machine);
            return deadline.run(clock::nextDeadline);
        } finally {
            endChange(outer);
        }
    }

    /** Whether the last {@link #advance} is known to have changed nothing. */
    public boolean wereTimersIdle() {
        return wereTimersIdle;
    }

    /** Looks behind a state machine that uses no time. */
    public void findHiddenDeadline() {
        TimedStateMachine inner = changes.inner().withoutTime().orElse(null);
        try {
            if (inner != null && nextDeadline(inner, onState(Kind.DEADLINE)) != TimedStateMachine.NO_DEADLINE) {
                changes.inner().onHiddenDeadline();
            }
        } catch (RuntimeException _) {
            // The wrapper may have closed it. The node does not need the answer.
        }
    }

    public long nextDeadline() {
        return nextDeadline(Objects.requireNonNull(timed), deadline);
    }

    /** Asks between entries. Replicas ask at different indexes, so what the state machine writes is discarded. */
    private long nextDeadline(TimedStateMachine clock, Call call) {
        Call outer = call.enter();
        try {
            changes.openDiscarded();
            try {
                return clock.nextDeadline();
            } finally {
                changes.closeDiscarded();
            }
        } finally {
            Call.leave(outer);
        }
    }

    /** The applied state has just left this application level. */
    public void levelChanged(int from) {
        Call outer = beginChange(onState(Kind.LEVEL_CHANGE));
        try {
            machine.levelChanged(from, command.applicationLevel());
        } finally {
            endChange(outer);
        }
    }

    private Call beginChange(Call call) {
        Call outer = call.enter();
        changes.open(call.stateLevel());
        return outer;
    }

    private void endChange(Call outer) {
        Call.leave(outer);
        changes.close(); // last, because it may throw
    }

    // --- reads ---

    /** Runs a caller's own code on the applied state. Its reads of rows throw once it is abandoned. */
    public <T> T read(Supplier<T> code, BooleanSupplier isAbandoned) {
        return runQuery(query, isAbandoned, code);
    }

    /** Runs an encoded query on the applied state, and returns a copy of the answer. */
    public byte[] query(QueryHandler handler, byte[] bytes, BooleanSupplier isAbandoned) {
        return read(() -> answerInRead(handler, bytes), isAbandoned);
    }

    private static <T> T runQuery(Call call, BooleanSupplier isAbandoned, Supplier<T> code) {
        Cancellation cancellation = new Cancellation(isAbandoned);
        Call outer = call.stoppedBy(cancellation).enter();
        try {
            return code.get();
        } finally {
            cancellation.onReturned();
            Call.leave(outer);
        }
    }

    /** Like {@link #query}, for code that {@link #read} runs. */
    public static byte[] answerInRead(QueryHandler handler, byte[] bytes) {
        return Objects.requireNonNull(handler.query(bytes), "the query handler returned null")
                .clone();
    }

    /** A view of the applied state; empty if the state machine has none, or if the check refuses it. */
    public Optional<View> captureView(ViewCheck check) {
        Call outer = query.enter();
        try {
            return check.capture(Objects.requireNonNull(queries)).map(handler -> new View(handler, query));
        } finally {
            Call.leave(outer);
        }
    }

    Optional<StateContents> captureContents() throws IOException {
        Call outer = query.enter();
        try {
            return machine.captureContents();
        } finally {
            Call.leave(outer);
        }
    }

    // --- trials of a new level, on the applied state ---

    /** Tries the change of tables, and discards its writes. {@code onStep} runs whenever a row is used, and may throw to end the trial. */
    public void tryLevel(int from, ValueFormat format, Levels next, Runnable onStep) {
        requireMigration();
        Call outer = query.enter();
        try {
            changes.tryLevel(from, changeTo(format, next), onStep);
        } finally {
            Call.leave(outer);
        }
    }

    /** Asks the database for its trial; empty if it needs none. */
    public Optional<Trial> levelTrial(int from, ValueFormat format, Levels next) {
        requireMigration();
        Call change = changeTo(format, next);
        return query.run(() -> database().levelTrial(from, next.application()))
                .map(work -> new Trial(() -> runIn(change, work), work instanceof UnpausedTrial));
    }

    private void requireMigration() {
        changes.inner().droppedMigration(machine).ifPresent(sentence -> {
            throw new IllegalStateException(sentence);
        });
    }

    private static Call changeTo(ValueFormat format, Levels next) {
        return Call.of(Kind.LEVEL_CHANGE, format.withLevel(next.library()), next.application());
    }

    private static void runIn(Call call, Runnable code) {
        Call outer = call.enter();
        try {
            code.run();
        } finally {
            Call.leave(outer);
        }
    }

    // --- snapshots ---

    /**
     * Captures the applied state in the form that its library level allows.
     *
     * @param isShared whether other groups use the state machine too, so that its snapshot must be empty
     */
    public Optional<SnapshotWriter> capture(boolean isShared) {
        return capture(onState(Kind.CAPTURE), onState(Kind.WRITE), loss.beginSnapshot(), isShared);
    }

    /** Captures the applied state as it would be captured at this library level, for a snapshot that is not stored. */
    public Optional<SnapshotWriter> captureAt(int libraryLevel) {
        ValueFormat format = command.format().withLevel(libraryLevel);
        return capture(
                Call.of(Kind.CAPTURE, format, command.applicationLevel()),
                Call.of(Kind.WRITE, format, command.applicationLevel()),
                () -> {},
                /* isShared= */ false);
    }

    private Optional<SnapshotWriter> capture(Call capture, Call write, Runnable onWritten, boolean isShared) {
        FileSet.Writing writing = work -> {
            writeIn(write, work);
            onWritten.run();
        };
        Call outer = capture.enter();
        try {
            Optional<SnapshotWriter> view =
                    files != null && LibraryFeature.FILE_SETS.isActiveAt(write.stateLevel()) && files.capturesFiles()
                            ? Optional.of(new FileSet(files.capture(), writing))
                            : machine.snapshot().map(writer -> new Writer(writer, writing));
            return isShared ? view.map(StatelessSnapshot::new) : view;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            Call.leave(outer);
        }
    }

    /** Its codecs know that they write a snapshot, so they refuse a value that a restore would change (ADR 95). */
    private record Writer(SnapshotWriter writer, FileSet.Writing writing) implements SnapshotWriter {

        @Override
        public void writeTo(OutputStream out) throws IOException {
            writing.run(() -> writer.writeTo(out));
        }

        @Override
        public void close() {
            writer.close();
        }
    }

    private static void writeIn(Call call, FileSet.Work work) throws IOException {
        Call outer = call.enter();
        try {
            work.run();
        } finally {
            Call.leave(outer);
        }
    }

    /**
     * Replaces the state with a snapshot that has this format and application level.
     *
     * @param content was opened on {@code source}
     * @param verifyRest runs last, before other threads can read the restored state
     */
    public void restore(
            ValueFormat format,
            int applicationLevel,
            SnapshotContent.Opened content,
            SnapshotSource source,
            Runnable onProgress,
            SnapshotFile.Progress verifyRest)
            throws IOException {
        Call outer = beginChange(Call.of(Kind.RESTORE, format, applicationLevel).reportingTo(onProgress));
        try {
            changes.beginRestore();
            if (content.files().isEmpty()) {
                restoreStream(content.state());
            } else if (files == null) {
                throw new IOException("the snapshot is a file set, but this node's state machine does not implement"
                        + " FileSnapshots; run the version of the application that wrote it");
            } else {
                files.restore(new SnapshotFiles(content.files().get(), content.state(), source::link));
            }
            verifyRest.step();
        } finally {
            endChange(outer);
        }
    }

    private void restoreStream(InputStream state) throws IOException {
        if (files == null) {
            machine.restore(state);
            return;
        }
        PushbackInputStream in = new PushbackInputStream(state, FileManifest.PREFIX_BYTES);
        if (SnapshotContent.isFileSet(in)) {
            // The default snapshot() wrote this, and restore(InputStream) may be overridden for an older format.
            files.restore(new SnapshotFiles(FileManifest.read(in).entries(), in, SnapshotFiles.Linker.NONE));
        } else {
            machine.restore(in);
        }
    }

    // --- the state before the first entry, from which a rebuild starts until there is a snapshot ---

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record InitialState(ValueFormat format, byte[] snapshot) {}

    /** Keeps that state in the format of the first entry. A database is cleared instead. */
    public void keepInitial(ValueFormat format) {
        if (database != null || initial != null || isWitness()) {
            return;
        }
        try (SnapshotWriter writer =
                Call.of(Kind.CAPTURE, format, 1).run(machine::snapshot).orElse(null)) {
            if (writer != null) {
                ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                OutputStream bounded = new OutputStream() {
                    @Override
                    public void write(int value) throws IOException {
                        isInitialTooLarge |= bytes.size() == MAX_INITIAL_BYTES;
                        if (isInitialTooLarge) {
                            throw new IOException("the initial state is too large to keep in memory");
                        }
                        bytes.write(value);
                    }
                };
                writeIn(Call.of(Kind.WRITE, format, 1), () -> writer.writeTo(bounded));
                initial = isInitialTooLarge ? null : new InitialState(format, bytes.toByteArray());
            }
        } catch (IOException | RuntimeException _) {
            initial = null; // a real snapshot reports this, and until then the node stops instead of rebuilding
        }
    }

    public boolean hasInitial() {
        return initial != null;
    }

    /** Whether a rebuild could be needed now, and has nothing to start from until an ordinary snapshot is taken. */
    public boolean needsFirstSnapshot() {
        return isInitialTooLarge && LibraryFeature.VERDICTS.isActiveAt(changes.libraryLevel());
    }

    /** A snapshot has taken its place. */
    public void forgetInitial() {
        initial = null;
        isInitialTooLarge = false;
    }

    public void restoreInitial() {
        InitialState state = Objects.requireNonNull(initial);
        Call outer = beginChange(Call.of(Kind.RESTORE, state.format, 1));
        try {
            changes.beginRestore();
            restoreStream(new ByteArrayInputStream(state.snapshot));
        } catch (IOException e) {
            throw new UncheckedIOException("the state machine could not be restored to its initial state", e);
        } finally {
            endChange(outer);
        }
    }

    // --- a database ---

    public void openDatabase(RecordSink stored) {
        changes.inner().open(() -> database().open(stored));
    }

    /** The entry that completes a new cluster's bootstrap is being applied to a state of this application level. */
    public void bootstrapped(long seed, int applicationLevel) {
        runIn(
                Call.ofCommand(command.entryLevel()).withApplicationLevel(applicationLevel),
                () -> database().bootstrapped(seed));
    }

    public void commit(RecordChanges records) {
        runIn(
                Call.NONE.withApplicationLevel(command.applicationLevel()),
                () -> database().commit(records));
    }

    public void flush() {
        runIn(Call.NONE.withApplicationLevel(command.applicationLevel()), database()::flush);
    }

    public void clear() {
        runIn(FIRST_LEVEL, database()::clear);
    }

    public void closeDatabase() {
        database().close();
    }

    private DurableStateMachine database() {
        return Objects.requireNonNull(database, "the state machine is no database");
    }
}
