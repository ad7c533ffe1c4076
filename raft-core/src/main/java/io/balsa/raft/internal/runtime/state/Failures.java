package io.balsa.raft.internal.runtime.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.ApplyFailedException;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.machine.Corruption;
import io.balsa.raft.internal.shared.access.ApplyFailure;
import io.balsa.raft.internal.shared.access.StalledCommand;
import io.balsa.raft.internal.shared.adapter.ChangeScope;
import io.balsa.raft.internal.shared.adapter.UndoOffer;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the state machine's exceptions: those that fail one command, those that wait for a verdict (ADR 297), and the one that stops
 * the node (ADR 126). It also knows the
 * running command, which may never end. Apply thread only, unless noted.
 */
public final class Failures {

    private static final int SKIPPED = 0;

    private final Application application;
    private final ChangeScope changes;
    private final FailedEntries failed;
    private final Verdicts verdicts = new Verdicts();
    private boolean hasVerdicts; // at the applied library level
    private boolean isUndone = true; // whether the held entries have left no trace
    private long published;
    private long singlyUpTo; // the end of the last call of applyAll that threw at an unknown command
    private boolean wantsRetry;
    private volatile long thrownCount;
    private volatile long discards;
    private volatile @Nullable Throwable firstThrown;
    private BiConsumer<Long, Throwable> onThrown = (_, _) -> {};
    private @Nullable Runnable onKeptWrites; // null once it has run
    private final AtomicLong runningFirst = new AtomicLong(); // 0 outside commands; publishes the next two
    private long runningLast;
    private long runningTerm;
    private PoisonSettings settings = PoisonSettings.NONE;
    private long recoveredIndex;
    private Runnable onUnloggedSkip = () -> {};
    private volatile SkippedCommands skips = SkippedCommands.NONE;
    private @Nullable Map<Long, CommandFailedException> unreported; // by index; at most the commands of one transaction
    private volatile History history = History.NONE;
    private volatile String groupName = "";
    private volatile @Nullable History standIn; // names the log while the history has no id; rarely needed
    private volatile Optional<ApplyFailure> fatal = Optional.empty();
    private boolean
            keepsTranslatedWrites; // whether a database keeps the writes of a command whose exception a wrapper has
    // replaced

    Failures(Application application, FailedEntries failed) {
        this.application = application;
        this.changes = application.changes();
        this.failed = failed;
    }

    public Verdicts verdicts() {
        return verdicts;
    }

    /** Sets what sees each exception that waits for a verdict, with its entry's index. Called before the agents start. */
    public void whenThrown(BiConsumer<Long, Throwable> action) {
        onThrown = action;
    }

    /** Sets what runs the first time that the library level keeps a failed command's writes. Called before the agents start. */
    public void whenWritesAreKept(Runnable action) {
        onKeptWrites = action;
    }

    /** Sets what runs when the state has a skip that the log lacks. Called before the agents start. */
    public void whenSkipIsUnlogged(Runnable action) {
        onUnloggedSkip = action;
    }

    /**
     * Called before the first entry is applied.
     *
     * @param groupName the same on all members, and different for each group of a process
     * @param lastIndex the last index of the stored log
     */
    public void start(PoisonSettings chosen, String groupName, long lastIndex) {
        settings = chosen;
        this.groupName = groupName;
        standIn = null;
        recoveredIndex = lastIndex;
    }

    void onGroup(GroupState group) {
        history = group.history();
        keepsTranslatedWrites =
                LibraryFeature.FAILED_COMMANDS.isActiveAt(group.levels().library());
        hasVerdicts = LibraryFeature.VERDICTS.isActiveAt(group.levels().library());
        skips = group.skips();
        if (!group.skips().unlogged().isEmpty()) {
            onUnloggedSkip.run();
        }
    }

    /** The skips that the applied state lists. Called by any thread. */
    public SkippedCommands skips() {
        return skips;
    }

    /** The last index that may share a batch or a transaction with this one. */
    public long lastBatchedWith(long index) {
        return settings.lastBatchedWith(index);
    }

    /** The last index that may share a call of {@code applyAll} with this one. */
    public long lastInCallWith(long index) {
        return index <= singlyUpTo ? index : verdicts.lastInCallWith(index);
    }

    /** Whether the command must not run, because of a verdict or the operator's setting. */
    boolean skips(long index, long term) {
        return verdicts.hasFailed(index) || settings.skips(namedHistory(), index, term);
    }

    /** Fails a command that {@link #skips}. Where there are verdicts, the setting only asks the leader for one. */
    CommandFailedException skip(long index) {
        String className = verdicts.classAt(index);
        if (className != null) {
            failed.onFailed(index);
        } else if (hasVerdicts) {
            failed.onFailed(index);
            verdicts.hold(new Verdicts.Thrown(index, null));
        }
        return record(index, className == null ? skipped() : byVerdict(index, className));
    }

    private static CommandFailedException byVerdict(long index, String className) {
        return className.equals(VerdictEntry.Verdict.SKIPPED)
                ? skipped()
                : new CommandFailedException(
                        SKIPPED, "the state machine threw " + className + " at index " + index, null);
    }

    private History namedHistory() {
        return history.exists() ? history : standIn();
    }

    private History standIn() {
        History known = standIn;
        if (known == null) {
            known = History.of(UUID.nameUUIDFromBytes(groupName.getBytes(UTF_8)).getMostSignificantBits());
            standIn = known;
        }
        return known;
    }

    /** The state machine is about to run these commands. It needs no clock and no fence, so it suits every command. */
    void onRunning(long first, long last, long term) {
        runningLast = last;
        runningTerm = term;
        runningFirst.setRelease(first);
        changes.setTakesObjections(hasVerdicts && first > Math.max(recoveredIndex, published));
    }

    void onReturned() {
        runningFirst.setRelease(0);
    }

    /** The running commands. Called by any thread, which must then check that the apply thread has not moved for these nanoseconds. */
    public Optional<StalledCommand> running(long nanos) {
        long first = runningFirst.getAcquire();
        return first == 0
                ? Optional.empty()
                : Optional.of(new StalledCommand(
                        namedHistory().toString(), first, runningLast, runningTerm, first <= recoveredIndex, nanos));
    }

    /** The running commands, as a clause for messages. Called by any thread, once the apply thread has stalled. */
    public Optional<String> runningLocation() {
        return running(0).map(StalledCommand::location);
    }

    private static CommandFailedException skipped() {
        return new CommandFailedException(SKIPPED, "an operator has skipped it", null);
    }

    /** Undoes the command, and records and returns its failure; null if the exception must stop the node. */
    @Nullable
    CommandFailedException failCommand(long index, Throwable thrown) {
        Optional<UndoOffer> offer = UndoOffer.take(index);
        if (thrown instanceof CommandFailedException failure) {
            // A wrapper may have translated the adapter's exception. From level 5, the database then undoes nothing.
            if (offer.isPresent() && !keepsTranslatedWrites) {
                var _ = offer.get().undo().get();
            }
            undoWrites();
            return record(index, failure);
        }
        if (offer.isPresent() && offer.get().isCauseOf(thrown)) {
            undoWrites();
            return record(index, offer.get().undo().get());
        }
        if (!mayHold(index, thrown)) {
            return null;
        }
        changes.undoThrow();
        // A stack overflow can strike between a write and its undo step.
        boolean undoesAll = !(thrown instanceof StackOverflowError) && application.undoesAll();
        undoWrites();
        return record(index, hold(index, thrown, undoesAll));
    }

    /** Fails an entry whose writes cannot be undone, until its verdict. Returns false if the exception must stop the node. */
    boolean holdWithWrites(long index, Throwable thrown) {
        boolean holds = mayHold(index, thrown);
        if (holds) {
            var _ = record(index, hold(index, thrown, /* undoesAll= */ false));
        }
        return holds;
    }

    /** A node cannot take back an entry that it has shown. */
    private boolean mayHold(long index, Throwable thrown) {
        return index > published && mayBeFailed(thrown);
    }

    /** Whether the entry can have caused the exception. A fault of the process or its machine must stop the node instead. */
    private boolean mayBeFailed(Throwable thrown) {
        return hasVerdicts
                && (thrown instanceof Exception
                        || thrown instanceof AssertionError
                        || thrown instanceof StackOverflowError)
                && !changes.hasLocalFault()
                && !changes.threads().isStopped()
                && Corruption.in(thrown).isEmpty();
    }

    private CommandFailedException hold(long index, Throwable thrown, boolean undoesAll) {
        Verdicts.Thrown entry = new Verdicts.Thrown(index, thrown);
        isUndone &= undoesAll;
        failed.onFailed(index);
        verdicts.hold(entry);
        thrownCount = thrownCount() + 1;
        firstThrown = firstThrown().orElse(thrown);
        onThrown.accept(index, thrown);
        return byVerdict(index, entry.className());
    }

    /** A call of {@code applyAll} has thrown at an unknown command. After a rebuild, calls of one command each can find it. */
    void onBatchFailed(long last, Throwable thrown) {
        wantsRetry = mayBeFailed(thrown);
        singlyUpTo = Math.max(singlyUpTo, last);
    }

    /** Whether the exception that has ended the cycle calls for a rebuild; see {@link #onBatchFailed}. */
    public boolean wantsRetry() {
        return wantsRetry;
    }

    /** Whether the held entries have left no trace in the state. */
    public boolean isUndone() {
        return isUndone;
    }

    /** The first entry that the state at this position has applied, although a committed verdict fails it. */
    public OptionalLong firstContradicted(long position) {
        return verdicts.isUnchecked() ? verdicts.firstContradicted(position, failed::contains) : OptionalLong.empty();
    }

    /** What was applied since the published index is lost, and will be applied again. */
    public void onDiscarded() {
        discards = discards() + 1;
        var _ = verdicts.claim(0);
        verdicts.endHold();
        isUndone = true;
        wantsRetry = false;
        clear();
    }

    /** How often that has happened. Called by any thread. */
    public long discards() {
        return discards;
    }

    public void onPublished(long index) {
        published = index;
    }

    /** How often an entry has thrown on this node, and has then waited for a verdict. Called by any thread. */
    public long thrownCount() {
        return thrownCount;
    }

    /** The first of those exceptions. Called by any thread. */
    public Optional<Throwable> firstThrown() {
        return Optional.ofNullable(firstThrown);
    }

    /** The first entry that a verdict has failed in the applied state; 0 if there is none. Called by any thread. */
    public long firstFailed() {
        return failed.firstFailed();
    }

    private void undoWrites() {
        if (!changes.undo() && onKeptWrites != null) {
            onKeptWrites.run();
            onKeptWrites = null;
        }
    }

    private CommandFailedException record(long index, CommandFailedException failure) {
        if (unreported == null) {
            unreported = new HashMap<>();
        }
        unreported.putIfAbsent(index, failure);
        return failure;
    }

    /** A session has answered with a failure. For a retry, only the code is known. */
    void onSessionFailure(long index, int code) {
        if (at(index) == null) {
            var _ = record(
                    index,
                    code == SKIPPED && !hasVerdicts
                            ? skipped()
                            : new CommandFailedException(code, "an earlier attempt failed", null));
        }
    }

    /** Why the command at this index failed; null if it did not, or after {@link #clear}. */
    public @Nullable CommandFailedException at(long index) {
        return unreported == null ? null : unreported.get(index);
    }

    /** The proposers have their outcomes, or the node will apply the entries again. */
    public void clear() {
        unreported = null;
        if (fatal.isPresent()) {
            fatal = Optional.empty();
        }
    }

    /**
     * Records the indexes at which the state machine threw. The exception is not wrapped, because applications expect
     * their own exception from {@code terminated()}.
     *
     * @param commands whether these entries are commands
     */
    public void locate(Throwable thrown, long first, long last, long term, boolean commands) {
        ApplyFailedException location;
        if (thrown instanceof ApplyFailedException located) {
            location = located;
        } else {
            location = new ApplyFailedException(first, last);
            thrown.addSuppressed(location);
        }
        boolean skippable = commands && location.firstIndex() == location.lastIndex();
        fatal = Optional.of(new ApplyFailure(
                namedHistory().toString(),
                location.firstIndex(),
                location.lastIndex(),
                term,
                skippable,
                location.firstIndex() <= recoveredIndex,
                thrown));
    }

    /** The failure that has stopped the node. Called by any thread. */
    public Optional<ApplyFailure> fatal() {
        return fatal;
    }

    /** Called by any thread. */
    public List<Long> skippedIndexes() {
        return settings.skippedIndexes(history, standIn());
    }

    /** Called by any thread. */
    public String skipSetting() {
        return settings.skipSetting();
    }

    /** The last index of the log when the node started. Called by any thread. */
    public long recoveredIndex() {
        return recoveredIndex;
    }

    /** Called by any thread. */
    Optional<RaftHealth.Problem> problem() {
        return Optional.of(skippedIndexes())
                .filter(indexes -> !indexes.isEmpty())
                .map(indexes -> new RaftHealth.Problem(
                        RaftHealth.Kind.COMMAND_SKIPPED,
                        "this server is set to skip the commands at " + indexes
                                + "; 'balsa doctor' says how long the setting must stay"));
    }
}
