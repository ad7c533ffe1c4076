package io.balsa.raft.internal.runtime.state;

import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.Levels;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.internal.core.message.TermStarts;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent;
import io.balsa.raft.internal.shared.session.SessionAnswer;
import io.balsa.raft.internal.shared.session.SessionLimits;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.internal.shared.session.SessionScope;
import io.balsa.raft.internal.shared.session.SessionSection;
import io.balsa.raft.internal.shared.session.SessionTable;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state: the application's state machine, client sessions (section 6.3), result hashes, the
 * {@link LogTime} and the {@link GroupState}. A snapshot contains all of it. Owned by the apply thread.
 */
public final class ReplicatedState {

    // The ids of a snapshot's sections.
    public static final int SESSIONS = 1;
    public static final int HASHES = 2;
    public static final int GROUP = 3;
    private static final int TIME = 4;
    private static final int SEAL = 5;
    private static final int TERMS = 6;
    private static final int MARKER = 7; // empty; earlier releases refuse it, so they never take a marker for a state
    private static final int VERDICTS = 8;

    private static final byte[] NO_RESULT = {};

    private final Application application;
    private final ResultHashes hashes;
    private final SupportedLevels supported;
    private final SessionLimits sessionLimits;
    private final LogTime time;
    private final FailedEntries failed;
    private final Failures failures;
    private final Application.Failure onCommandFailed = this::failCommand;
    private @Nullable SessionTable sessions; // null until it is used
    private final PayloadView requests = new PayloadView(ByteOrder.BIG_ENDIAN);
    private GroupState group = GroupState.BASELINE;
    private SessionScope sessionScope = group.sessionScope();
    private Runnable beforeLevelChange = () -> {};
    private long lastTerm;
    private long lastExecuted; // the last entry that called the state machine for a result, outside a batch
    private TermStarts terms = TermStarts.NONE;
    private volatile TermStarts knownTerms = TermStarts.NONE;
    private volatile boolean sessionsFull;
    private volatile boolean changingLevel;

    /** The library's sections of a snapshot, decoded. */
    public record Sections(
            SessionTable sessions,
            Optional<byte[]> hashes,
            GroupState group,
            long time,
            OptionalLong seal,
            TermStarts terms,
            VerdictState verdicts,
            boolean isMarker) {}

    public ReplicatedState(
            Application application, ResultHashes hashes, SupportedLevels supported, SessionLimits sessionLimits) {
        this.sessionLimits = sessionLimits;
        this.supported = supported;
        this.application = application;
        this.hashes = hashes;
        failed = new FailedEntries(hashes);
        failures = new Failures(application, failed);
        time = new LogTime(application);
        application.setState(group.valueFormat(), group.levels().application(), /* isForked= */ false);
        application.start();
    }

    /** Sets what runs before an entry changes the levels. Call it before the first entry. */
    public void beforeLevelChange(Runnable action) {
        beforeLevelChange = action;
    }

    public static boolean hasResult(EntryKind kind) {
        return kind == EntryKind.COMMAND || kind == EntryKind.SESSION;
    }

    /** Whether the entry holds an application's command, with or without a session. */
    public static boolean isCommand(EntryRun run, long index) {
        return run.kind() == EntryKind.COMMAND
                || (run.kind() == EntryKind.SESSION && SessionRequest.isCommand(run.copyOfPayload(index)));
    }

    /** Applies an entry of any kind and returns its result, which is empty if it has none. */
    public byte[] apply(EntryRun run, long index) {
        Optional<GroupState> next = groupAfter(run, index);
        if (index == 1 && LibraryFeature.VERDICTS.isActiveAt(supported.maxLibrary())) {
            application.keepInitial(next.orElse(group).valueFormat());
        }
        boolean isNewTerm = run.term() != lastTerm;
        lastTerm = run.term();
        time.enter(lastTerm);
        if (next.isPresent()) {
            changeGroup(next.get(), index);
            hashes.onEpoch(group.hashEpoch(), index);
        }
        if ((isNewTerm || next.isPresent())
                && LibraryFeature.TERM_STARTS.isActiveAt(group.levels().library())) {
            terms = terms.with(new LogPosition(index, lastTerm));
        }
        if (isNewTerm) {
            TermStarts known = knownTerms.with(new LogPosition(index, lastTerm));
            knownTerms = known.equals(terms) ? terms : known; // an idle group keeps one list
        }
        if (failures.verdicts().hasFailed(index)) {
            failed.onFailed(index); // even if its session does not run it
        }
        byte[] result = hasResult(run.kind()) && next.isEmpty() && !isWitness() ? execute(run, index) : NO_RESULT;
        // A retry returns what its session has kept. After a restart of the hashes, that can come from different
        // builds.
        boolean isHashed = lastExecuted == index || !group.hashEpoch().isRestarted();
        hashes.add(
                run, index, isHashed ? result : NO_RESULT, application.changes().takeWrites());
        requests.onApplied(run, index);
        return result;
    }

    private Optional<GroupState> groupAfter(EntryRun run, long index) {
        try {
            return group.after(run, index, lastTerm);
        } catch (IllegalArgumentException e) {
            throw new IllegalStateException(
                    "cannot decode the entry at index " + index
                            + "; a later release may have written it, so upgrade this node",
                    e);
        }
    }

    private void changeGroup(GroupState next, long index) {
        if (!supported.highest().isAtLeast(next.levels())) {
            throw new IllegalStateException(unsupported(next.levels(), supported));
        }
        if (group.sessionScope().bindsSessions()
                && next.history().id() != group.history().id()) {
            sessions().endAll();
        }
        if (!next.levels().equals(group.levels())) {
            beforeLevelChange.run();
        }
        int from = group.levels().application();
        setGroup(next);
        checkSessions();
        try {
            if (next.completesBootstrap(index) && application.isDatabase()) {
                application.bootstrapped(next.history().id(), from);
            }
            if (next.levels().application() != from) {
                changingLevel = true;
                application.levelChanged(from);
            }
        } catch (Throwable e) {
            failures.locate(e, index, index, lastTerm, false);
            throw e;
        } finally {
            changingLevel = false;
        }
    }

    private void setGroup(GroupState next) {
        group = next;
        application.setState(
                next.valueFormat(), next.levels().application(), next.history().isForked());
        hashes.setLibraryLevel(next.levels().library());
        application.changes().setWritesCompared(hashes.coversWrites());
        sessionScope = next.sessionScope();
        failed.onHistory(next.history());
        failures.onGroup(next);
    }

    public static String unsupported(Levels levels, SupportedLevels supported) {
        return "the cluster's data needs " + levels + ", but this node supports " + supported
                + "; run a release that supports it";
    }

    private byte[] execute(EntryRun run, long index) {
        if (run.kind() == EntryKind.COMMAND) {
            try {
                return apply(new Command(run, index, time.now()));
            } catch (SessionTable.ExecutionFailed e) {
                return resultOf(e.code());
            }
        }
        if (TimeEntry.isAt(run, index)
                && LibraryFeature.LOG_TIME.isActiveAt(group.levels().library())) {
            return advance(index, TimeEntry.elapsedMillis(run, index));
        }
        if (isVerdictEntry(run, index)) {
            if (VerdictEntry.at(run, index).orElseThrow() instanceof VerdictEntry.Verdict verdict) {
                failed.onVerdict(index, verdict);
            }
            return NO_RESULT; // a verdict has taken effect at the entries that it names
        }
        SessionAnswer answer = sessions()
                .apply(
                        sessionScope,
                        index,
                        run.term(),
                        requests.at(run, index),
                        bytes -> apply(new Command(index, run.term(), time.now(), bytes)));
        checkSessions();
        if (answer instanceof SessionAnswer.Failed failed) {
            failures.onSessionFailure(index, failed.code());
        }
        return answer.encode();
    }

    private boolean isVerdictEntry(EntryRun run, long index) {
        ByteBuffer payload = requests.at(run, index);
        return payload.hasRemaining()
                && VerdictEntry.isVersion(payload.get(payload.position()))
                && LibraryFeature.VERDICTS.isActiveAt(group.levels().library());
    }

    /** What is hashed for a failed command. */
    static byte[] resultOf(int failureCode) {
        return new SessionAnswer.Failed(failureCode).encode();
    }

    private byte[] advance(long index, long elapsedMillis) {
        lastExecuted = index;
        if (time.isUsed()) {
            requireMinimumLevel();
        }
        try {
            time.pass(index, elapsedMillis);
            if (!failures.verdicts().hasFailed(index)) {
                return time.runTimers();
            }
            failed.onFailed(index);
        } catch (Throwable e) {
            if (!failures.holdWithWrites(index, e)) {
                failures.locate(e, index, index, lastTerm, false);
                throw e;
            }
        }
        time.onFailed();
        return resultOf(0);
    }

    /**
     * Passes the state machine's deadline to the leader, if the state has changed. Called between transactions. An exception would stop
     * every node.
     */
    public void publishDeadline() {
        if (time.mustPublish()) {
            time.publish(group.levels().library());
        } else if (!time.isUsed()) {
            application.findHiddenDeadline();
        }
    }

    private void checkSessions() {
        boolean full = sessions != null
                && sessions.isNearlyFull()
                && !group.sessionScope().reclaimsResults();
        if (full != sessionsFull) {
            sessionsFull = full;
        }
    }

    /** What an operator must know about this state. Called by any thread. */
    public List<RaftHealth.Problem> problems() {
        Stream<RaftHealth.Problem> own = Stream.of(
                        sessionProblem(),
                        time.problem(),
                        failures.problem(),
                        application.lossProblem(),
                        application.changes().tables().problem())
                .flatMap(Optional::stream);
        return Stream.concat(own, application.bugs()).toList();
    }

    private Optional<RaftHealth.Problem> sessionProblem() {
        if (!sessionsFull) {
            return Optional.empty();
        }
        return Optional.of(new RaftHealth.Problem(
                RaftHealth.Kind.SESSIONS_FULL,
                "sessions have nearly used up their shared limit of " + sessionLimits.maxUnacknowledgedInAll()
                        + " unacknowledged results, beyond which all their commands are refused. Killed clients never"
                        + " release theirs. Upgrade all members and activate library level "
                        + LibraryFeature.RECLAIMED_RESULTS.level()
                        + " ('features activate'), which reclaims them"));
    }

    private byte[] apply(Command command) {
        lastExecuted = command.index();
        requireMinimumLevel();
        failures.onRunning(command.index(), command.index(), command.term());
        try {
            if (failures.skips(command.index(), command.term())) {
                noteSkip(new LogPosition(command.index(), command.term()));
                throw new SessionTable.ExecutionFailed(
                        failures.skip(command.index()).code());
            }
            return application.apply(command, onCommandFailed);
        } catch (SessionTable.ExecutionFailed e) {
            throw e;
        } catch (Throwable e) {
            failures.locate(e, command.index(), command.index(), command.term(), isSkippable());
            throw e;
        } finally {
            failures.onReturned();
        }
    }

    /** Snapshots and databases keep the skip from here on, so any later leader can log it. From level 8, a verdict does that. */
    private void noteSkip(LogPosition command) {
        int level = group.levels().library();
        if (LibraryFeature.LOGGED_SKIPS.isActiveAt(level) && !LibraryFeature.VERDICTS.isActiveAt(level)) {
            group = group.withSkips(group.skips().skipping(command));
            failures.onGroup(group);
        }
    }

    /** A change that has needed another thread is not offered for skipping, because other replicas may have applied it. */
    private boolean isSkippable() {
        return !application.changes().threads().isStopped();
    }

    private @Nullable RuntimeException failCommand(long index, Throwable thrown) {
        CommandFailedException failure = failures.failCommand(index, thrown);
        return failure == null ? null : new SessionTable.ExecutionFailed(failure.code());
    }

    /** Whether the entries from this index on go to {@link #applyAll}. */
    public boolean isBatch(EntryRun run, long index) {
        return run.kind() == EntryKind.COMMAND && application.appliesBatches() && !failures.skips(index, run.term());
    }

    /** Applies consecutive plain commands of one term with one call of the state machine, and returns their results. */
    public List<byte[]> applyAll(List<RunSlice> slices, Runnable afterEach) {
        long term = slices.getFirst().run().term();
        long first = slices.getFirst().first();
        long last = slices.getLast().last();
        requireMinimumLevel();
        time.enter(term);
        CommandBatch commands = new CommandBatch(slices, time.now(), afterEach, failures, application.changes());
        List<byte[]> results;
        failures.onRunning(first, last, term);
        try {
            results = application.applyAll(commands, commands::resultsOf);
        } catch (Throwable e) {
            if (first < last) {
                failures.onBatchFailed(last, e);
            }
            if (first < last || !failures.holdWithWrites(first, e)) {
                failures.locate(
                        e,
                        commands.failedIndex().orElse(first),
                        commands.failedIndex().orElse(last),
                        term,
                        isSkippable());
                throw e;
            }
            results = new ArrayList<>(List.of(resultOf(0)));
        } finally {
            failures.onReturned();
        }
        lastTerm = term;
        if (commands.hasWritesOutsideCommands()) {
            hashes.forgetWrites(); // they may depend on where the batch ends, which differs between replicas
        }
        for (RunSlice slice : slices) {
            for (long index = slice.first(); index <= slice.last(); index++) {
                int offset = (int) (index - first);
                hashes.add(slice.run(), index, results.get(offset), commands.writesAt(offset));
            }
        }
        return results;
    }

    private void requireMinimumLevel() {
        if (group.levels().application() < supported.minApplication()) {
            throw new IllegalStateException(unsupported(group.levels(), supported));
        }
    }

    public Application application() {
        return application;
    }

    public Failures failures() {
        return failures;
    }

    /** Whether the state machine is inside {@code levelChanged}, which may run a long migration. Called by any thread. */
    public boolean isChangingLevel() {
        return changingLevel;
    }

    public GroupState group() {
        return group;
    }

    /** The terms that snapshots and databases store. Earlier releases cannot read them, so the list is empty below level 5. */
    public TermStarts terms() {
        return terms;
    }

    public VerdictState verdictState() {
        return failed.capture();
    }

    /** The stored terms, and those that this node has applied since its state was loaded. Called by any thread. */
    public TermStarts knownTerms() {
        return knownTerms;
    }

    /** Continues from a stored state. A command that has met a corrupt database may have left writes, which belong to no entry. */
    private void load(GroupState storedGroup, TermStarts stored, VerdictState verdicts, LogPosition last) {
        var _ = application.changes().takeWrites();
        setGroup(storedGroup);
        failed.load(verdicts);
        failures.verdicts().onStateLoaded();
        lastTerm = last.term();
        terms = stored;
        knownTerms = stored.with(last);
    }

    public LogTime time() {
        return time;
    }

    public SessionTable sessions() {
        if (sessions == null) {
            sessions = new SessionTable(sessionLimits);
        }
        return sessions;
    }

    public ResultHashes hashes() {
        return hashes;
    }

    /** Adopts the state that a durable state machine stored with its data. */
    public void resume(SavedState saved) {
        sessions = saved.sessions();
        load(saved.replica().group(), saved.terms(), saved.verdicts(), saved.last());
        time.jump(saved.progress().time(), saved.last());
        hashes.resume(
                saved.progress().hashes(), saved.last().index(), saved.replica().divergence());
        hashes.adopt(group.hashEpoch(), saved.replica().seal());
        onSessionsLoaded();
    }

    private void onSessionsLoaded() {
        sessions().limitTo(sessionLimits);
        checkSessions();
    }

    /** Captures the library's sections of a snapshot; must be fast. */
    public List<SnapshotContent.Captured> capture() {
        if (isWitness()) {
            return marker(group, terms);
        }
        SessionSection captured = (sessions == null ? new SessionTable() : sessions).capture();
        List<SnapshotContent.Captured> sections = new ArrayList<>();
        // Releases without feature levels refuse an unknown section, but ignore bytes after the sessions.
        byte[] trailer = group.history().exists() && !group.requiresHistoryIds() ? group.encode() : new byte[0];
        sections.add(new SnapshotContent.Captured(SESSIONS, captured.sizeBytes() + trailer.length, out -> {
            captured.writeTo(out);
            out.write(trailer);
        }));
        if (group.requiresHistoryIds()) {
            sections.add(SnapshotContent.Captured.of(GROUP, group.encode()));
        }
        hashes.capture().ifPresent(bytes -> sections.add(SnapshotContent.Captured.of(HASHES, bytes)));
        long now = time.now();
        // Log time runs only from library level 3 on, and releases that lack this section do not support that level.
        if (now > 0) {
            sections.add(new SnapshotContent.Captured(TIME, Long.BYTES, out -> out.writeLong(now)));
        }
        hashes.savedSeal()
                .ifPresent(seal ->
                        sections.add(new SnapshotContent.Captured(SEAL, Long.BYTES, out -> out.writeLong(seal))));
        if (!terms.equals(TermStarts.NONE)) {
            sections.add(SnapshotContent.Captured.of(TERMS, terms.encode()));
        }
        VerdictState verdicts = failed.capture();
        if (!verdicts.isEmpty()) {
            sections.add(new SnapshotContent.Captured(VERDICTS, verdicts.sizeBytes(), verdicts::writeTo));
        }
        return List.copyOf(sections);
    }

    private boolean isWitness() {
        return application.isWitness();
    }

    /** The sections of a witness's snapshot. */
    public static List<SnapshotContent.Captured> marker(GroupState group, TermStarts terms) {
        List<SnapshotContent.Captured> sections = new ArrayList<>();
        sections.add(SnapshotContent.Captured.of(MARKER, NO_RESULT));
        if (group.history().exists()) {
            sections.add(SnapshotContent.Captured.of(GROUP, group.encode()));
        }
        if (!terms.equals(TermStarts.NONE)) {
            sections.add(SnapshotContent.Captured.of(TERMS, terms.encode()));
        }
        return sections;
    }

    /** Decodes a snapshot's sections. Throws {@link IOException} for an unknown or malformed section, or unsupported levels. */
    public Sections parseSupported(List<SnapshotContent.Section> sections) throws IOException {
        Sections parsed = parse(sections);
        if (parsed.isMarker != isWitness()) {
            throw new IOException(
                    parsed.isMarker
                            ? "this is a witness's store, which has no state; a full replica needs an empty directory"
                            : "this is a full replica's store; a witness needs an empty directory");
        }
        if (!supported.includes(parsed.group.levels())) {
            throw new IOException(unsupported(parsed.group.levels(), supported));
        }
        return parsed;
    }

    /** Returns the library's state to what it is before the first entry. */
    public void reset() {
        hashes.reset();
        sessions = null;
        load(GroupState.BASELINE, TermStarts.NONE, VerdictState.NONE, LogPosition.ZERO);
        time.jump(0, LogPosition.ZERO);
        checkSessions();
    }

    /** Replaces the library's state. */
    public void restore(Sections parsed, LogPosition last) throws IOException {
        hashes.setComparable(parsed.verdicts.isEmpty()); // the snapshot's last checkpoint may precede a verdict
        hashes.restore(parsed.hashes, last.index());
        hashes.adopt(parsed.group.hashEpoch(), parsed.seal);
        sessions = parsed.sessions;
        load(parsed.group, parsed.terms, parsed.verdicts, last);
        time.jump(parsed.time, last);
        onSessionsLoaded();
    }

    public static Sections parse(List<SnapshotContent.Section> sections) throws IOException {
        GroupState group = GroupState.BASELINE;
        SessionTable restored = new SessionTable();
        Optional<byte[]> captured = Optional.empty();
        long time = 0;
        OptionalLong seal = OptionalLong.empty();
        TermStarts terms = TermStarts.NONE;
        VerdictState verdicts = VerdictState.NONE;
        boolean isMarker = false;
        for (SnapshotContent.Section section : sections) {
            switch (section.id()) {
                case MARKER -> isMarker = true;
                case SESSIONS -> {
                    DataInputStream in = new DataInputStream(new ByteArrayInputStream(section.bytes()));
                    restored = SessionTable.readFrom(in);
                    group = in.available() > 0 ? parseGroup(in.readAllBytes()) : group;
                }
                case GROUP -> group = parseGroup(section.bytes());
                case HASHES -> captured = Optional.of(section.bytes());
                case TERMS -> terms = parseTerms(section.bytes());
                case VERDICTS ->
                    verdicts = VerdictState.readFrom(new DataInputStream(new ByteArrayInputStream(section.bytes())));
                case TIME -> time = parseTime(section.bytes());
                case SEAL -> seal = OptionalLong.of(parseSeal(section.bytes()));
                default ->
                    throw new IOException("the snapshot has a section " + section.id()
                            + ", which a later version of the library must have written");
            }
        }
        return new Sections(restored, captured, group, time, seal, terms, verdicts, isMarker);
    }

    private static long parseTime(byte[] bytes) throws IOException {
        long time = bytes.length == Long.BYTES ? ByteBuffer.wrap(bytes).getLong() : 0;
        if (time <= 0) {
            throw new IOException("the snapshot's log time is invalid, or a later version of the library wrote it");
        }
        return time;
    }

    private static long parseSeal(byte[] bytes) throws IOException {
        if (bytes.length != Long.BYTES) {
            throw new IOException("the snapshot's sealed hash is invalid, or a later version of the library wrote it");
        }
        return ByteBuffer.wrap(bytes).getLong();
    }

    private static TermStarts parseTerms(byte[] bytes) throws IOException {
        try {
            return TermStarts.decode(ByteBuffer.wrap(bytes));
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    "the snapshot's list of terms is invalid, or a later version of the library wrote it", e);
        }
    }

    private static GroupState parseGroup(byte[] bytes) throws IOException {
        try {
            return GroupState.decode(ByteBuffer.wrap(bytes));
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    "the snapshot has feature levels that a later version of the library must have written", e);
        }
    }
}
