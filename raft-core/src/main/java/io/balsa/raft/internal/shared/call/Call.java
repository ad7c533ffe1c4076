package io.balsa.raft.internal.shared.call;

import io.balsa.raft.internal.shared.version.LibraryFeature;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What code inside a state machine learns from its thread: why it was called, and the levels and the value format of the state (ADR 219).
 * Applications call codecs and adapters from their own methods, so none of this can be an argument.
 *
 * <p>A call is immutable, and any number of threads may enter it. Entering allocates nothing:
 *
 * <pre>{@code
 * Call outer = call.enter();
 * try {
 *     ...
 * } finally {
 *     Call.leave(outer);
 * }
 * }</pre>
 */
public final class Call {

    /** Why the node calls the application. */
    public enum Kind {
        /** For none of the reasons below. */
        OTHER,
        VALIDATION,
        QUERY,
        COMMAND,
        TIME,
        LEVEL_CHANGE,
        DEADLINE,
        /** The capture of a snapshot. */
        CAPTURE,
        /** The writer of a captured snapshot. */
        WRITE,
        RESTORE,
        /** The function of an index. */
        INDEX_KEY;

        private boolean followsEntryRules() {
            return this == COMMAND || this == TIME || this == LEVEL_CHANGE || this == DEADLINE;
        }

        private boolean isOfSnapshot() {
            return this == CAPTURE || this == WRITE;
        }
    }

    /** Stands for a level that the call does not have. */
    public static final int NO_LEVEL = 0;

    /** The call of a thread that has entered none. */
    public static final Call NONE = of(Kind.OTHER, ValueFormat.STABLE.withLevel(NO_LEVEL), NO_LEVEL);

    /** It has no state and no level, because a restore must compute the same key as the write did. */
    public static final Call INDEX_KEY = of(Kind.INDEX_KEY, NONE.format, NO_LEVEL);

    private static final Call[] VALIDATIONS = IntStream.rangeClosed(NO_LEVEL, LibraryFeature.LATEST_LEVEL)
            .mapToObj(level -> of(Kind.VALIDATION, ValueFormat.STABLE.withLevel(level), NO_LEVEL))
            .toArray(Call[]::new);

    // A thread's slots.
    private static final int CALL = 0;
    private static final int CHANGE = 1;
    private static final int UNDO_OFFER = 2;
    private static final int COUNTERS = 3;

    // A thread's counters.
    private static final int REQUIRED_LEVEL = 0;
    private static final int ENCODED_BYTES = 1;
    private static final int IGNORED_FIELDS = 2;

    // Outside a call the slots hold only an array of longs, so that a pooled thread keeps no class of this library
    // loaded.
    private static final ThreadLocal<@Nullable Object[]> SLOTS =
            ThreadLocal.withInitial(() -> new @Nullable Object[] {null, null, null, new long[3]});

    private final Kind kind;
    private final int entryLevel;
    private final ValueFormat format;
    private final int applicationLevel;
    private final boolean forked;
    private final long timeIndex;
    private final @Nullable Runnable onProgress;
    private final Consumer<String> onLoss;
    private final Cancellation cancellation;

    private Call(
            Kind kind,
            int entryLevel,
            ValueFormat format,
            int applicationLevel,
            boolean forked,
            long timeIndex,
            @Nullable Runnable onProgress,
            Consumer<String> onLoss,
            Cancellation cancellation) {
        this.kind = kind;
        this.entryLevel = entryLevel;
        this.format = format;
        this.applicationLevel = applicationLevel;
        this.forked = forked;
        this.timeIndex = timeIndex;
        this.onProgress = onProgress;
        this.onLoss = onLoss;
        this.cancellation = cancellation;
    }

    /** A call on a state that has this format, and the format's library level. */
    public static Call of(Kind kind, ValueFormat format, int applicationLevel) {
        int entryLevel = kind.followsEntryRules() ? format.libraryLevel() : NO_LEVEL;
        return new Call(kind, entryLevel, format, applicationLevel, false, 0, null, _ -> {}, Cancellation.NEVER);
    }

    /** A command at this library level, with the level's default format and no application level. */
    public static Call ofCommand(int libraryLevel) {
        return of(Kind.COMMAND, ValueFormat.at(libraryLevel), NO_LEVEL);
    }

    /** The validation of a command that would be applied at this library level. */
    public static Call ofValidation(int libraryLevel) {
        return VALIDATIONS[Math.min(libraryLevel, LibraryFeature.LATEST_LEVEL)];
    }

    public Call withApplicationLevel(int level) {
        return new Call(kind, entryLevel, format, level, forked, timeIndex, onProgress, onLoss, cancellation);
    }

    /** This call on a state whose history {@linkplain #isForked is forked}, or is not. */
    public Call withForked(boolean isForked) {
        return new Call(
                kind, entryLevel, format, applicationLevel, isForked, timeIndex, onProgress, onLoss, cancellation);
    }

    /** This call with another format and {@link #stateLevel}. The {@link #entryLevel} stays. */
    public Call withFormat(ValueFormat other) {
        return new Call(kind, entryLevel, other, applicationLevel, forked, timeIndex, onProgress, onLoss, cancellation);
    }

    /** The call of the time entry at this index, on the same state as this command. */
    public Call atTimeEntry(long index) {
        return new Call(
                Kind.TIME, entryLevel, format, applicationLevel, forked, index, onProgress, onLoss, Cancellation.NEVER);
    }

    /** A restore within this call. A command or a snapshot that calls {@code restore} itself stays what it is. */
    public Call restoring() {
        return isBesideState()
                ? new Call(
                        Kind.RESTORE,
                        NO_LEVEL,
                        format,
                        applicationLevel,
                        forked,
                        0,
                        onProgress,
                        onLoss,
                        Cancellation.NEVER)
                : this;
    }

    /** This call with an observer of {@link #reportProgress}, which must not throw. */
    public Call reportingTo(Runnable observer) {
        return new Call(kind, entryLevel, format, applicationLevel, forked, timeIndex, observer, onLoss, cancellation);
    }

    /** This call with an observer of {@link #onLoss}, which must not throw. */
    public Call reportingLossTo(Consumer<String> observer) {
        return new Call(
                kind, entryLevel, format, applicationLevel, forked, timeIndex, onProgress, observer, cancellation);
    }

    /** This call as one run of a caller's query. */
    public Call stoppedBy(Cancellation run) {
        return new Call(kind, entryLevel, format, applicationLevel, forked, timeIndex, onProgress, onLoss, run);
    }

    // --- entering ---

    /** The call that this thread is in. */
    public static Call current() {
        return SLOTS.get()[CALL] instanceof Call call ? call : NONE;
    }

    /** Makes this the thread's call, and returns the outer call. Threads are shared between groups, so {@link #leave} must follow. */
    public Call enter() {
        @Nullable Object[] slots = SLOTS.get();
        Call outer = slots[CALL] instanceof Call call ? call : NONE;
        slots[CALL] = this;
        if (kind.isOfSnapshot() && kind != outer.kind) {
            counters()[ENCODED_BYTES] = 0;
        }
        return outer;
    }

    /** Returns to the call that {@link #enter} has returned. */
    public static void leave(Call outer) {
        SLOTS.get()[CALL] = outer.equals(NONE) ? null : outer;
    }

    /** Runs the code in this call. */
    public <T> T run(Supplier<T> code) {
        Call outer = enter();
        try {
            return code.get();
        } finally {
            leave(outer);
        }
    }

    // --- what a call provides ---

    public Kind kind() {
        return kind;
    }

    /** Whether every release must do the same in this call as in a replay of the log, and an exception would stop every node. */
    public boolean isEntry() {
        return entryLevel != NO_LEVEL;
    }

    /** The library level whose rules this call follows if it {@linkplain #isEntry is an entry}, or {@link #NO_LEVEL}. */
    public int entryLevel() {
        return entryLevel;
    }

    /** Whether this call is an entry at a library level that has the feature. */
    public boolean isEntryWith(LibraryFeature feature) {
        return feature.isActiveAt(entryLevel);
    }

    /** Whether this call captures or writes a snapshot. */
    public boolean isOfSnapshot() {
        return kind.isOfSnapshot();
    }

    public boolean isRestore() {
        return kind == Kind.RESTORE;
    }

    /** Whether this call is no entry, snapshot or restore. It may be a query. */
    public boolean isBesideState() {
        return !isEntry() && !isOfSnapshot() && !isRestore();
    }

    /** The library level of the state that this call works on or validates a command for, or {@link #NO_LEVEL}. */
    public int stateLevel() {
        return format.libraryLevel();
    }

    /** The state's value format. A call without a state gets {@link ValueFormat#STABLE}. */
    public ValueFormat format() {
        return stateLevel() == NO_LEVEL ? ValueFormat.STABLE : format;
    }

    /** The application level of the state that this call works on, or {@link #NO_LEVEL}. */
    public int applicationLevel() {
        return applicationLevel;
    }

    /** Whether this call is a command or a time entry that follows a restore or a forced membership in the log. */
    public boolean isForked() {
        return forked;
    }

    /** The index of the time entry, which distinguishes two calls of {@code advance} with the same log time. */
    public long timeIndex() {
        return timeIndex;
    }

    /** Whether the stores must stop reading for this call. */
    public Cancellation cancellation() {
        return cancellation;
    }

    /** Shows that this thread's restore advances while it reads no snapshot bytes, so that the node reports no stall. */
    public static void reportProgress() {
        Runnable observer = current().onProgress;
        if (observer != null) {
            observer.run();
        }
    }

    /** A codec has changed a value that this call cannot refuse. */
    public void onLoss(String loss) {
        onLoss.accept(loss);
    }

    // --- what lasts through this thread's nested calls ---

    /** The scope of the change that this thread has opened; null if there is none. */
    public static @Nullable Object openChange() {
        return SLOTS.get()[CHANGE];
    }

    /** Returns the previous scope, which the caller must set again. */
    public static @Nullable Object swapOpenChange(@Nullable Object scope) {
        return swap(CHANGE, scope);
    }

    /** Replaces a database's offer to undo this thread's command, and returns the previous offer. */
    public static @Nullable Object swapUndoOffer(@Nullable Object offer) {
        return swap(UNDO_OFFER, offer);
    }

    /** Raises the application level that the command being validated needs. */
    public static void require(int level) {
        long[] counters = counters();
        counters[REQUIRED_LEVEL] = Math.max(counters[REQUIRED_LEVEL], level);
    }

    /** The highest level that this thread has required since it last asked, or {@link #NO_LEVEL}. */
    public static int takeRequired() {
        long[] counters = counters();
        int level = (int) counters[REQUIRED_LEVEL];
        counters[REQUIRED_LEVEL] = NO_LEVEL;
        return level;
    }

    /** Adds to the bytes that codecs have encoded in this thread's capture or writer of a snapshot, and returns the previous sum. */
    public static long countEncoded(int bytes) {
        long[] counters = counters();
        counters[ENCODED_BYTES] += bytes;
        return counters[ENCODED_BYTES] - bytes;
    }

    /** A codec has ignored a field that it would refuse outside a restore (ADR 180). */
    public static void countIgnoredField() {
        counters()[IGNORED_FIELDS]++;
    }

    /** How often this thread has called {@link #countIgnoredField}. */
    public static long ignoredFields() {
        return counters()[IGNORED_FIELDS];
    }

    private static @Nullable Object swap(int slot, @Nullable Object value) {
        @Nullable Object[] slots = SLOTS.get();
        Object previous = slots[slot];
        slots[slot] = value;
        return previous;
    }

    private static long[] counters() {
        return (long[]) Objects.requireNonNull(SLOTS.get()[COUNTERS]);
    }
}
