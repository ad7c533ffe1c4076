package io.balsa.raft.internal.runtime.apply;

import io.balsa.raft.CorruptStateException;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.runtime.agent.NodeLog;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.machine.Corruption;
import io.balsa.raft.internal.runtime.state.RecordJournal;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import io.balsa.raft.internal.runtime.state.SavedState;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * A {@link DurableStateMachine} from open to close: decides at startup whether its data is usable, and commits the library's
 * records. The starting thread uses it first, then the apply thread. Any thread may close it.
 */
public final class Database {

    /** What must happen before entries can be applied. */
    private enum Phase {
        /** The data is unusable: restore the snapshot, or clear the data if there is none. */
        REBUILD,
        /** The log has lost entries and cannot confirm the saved position yet. */
        VERIFY,
        /** The saved state is confirmed and can be adopted. */
        RESUME,
        READY
    }

    private final Application application;
    private final NodeParts parts;
    private final RecordJournal journal = new RecordJournal();
    private final AtomicBoolean closed = new AtomicBoolean();
    private Phase phase = Phase.REBUILD;
    private Optional<SavedState> saved = Optional.empty(); // until it is adopted or discarded
    private Optional<SnapshotInfo> snapshot = Optional.empty();
    private NodeIdentity owner;
    private boolean savedAsQuarantined;
    private Optional<CorruptStateException> corruptAtOpen = Optional.empty();

    /** @param identity has the store id for a new store */
    public Database(Application application, NodeParts parts, NodeIdentity identity) {
        this.application = application;
        this.parts = parts;
        this.owner = identity;
    }

    /**
     * Opens the database, then the storage, and checks one against the other. The caller closes both if this throws.
     *
     * @throws StorageException if the database is refused; it is unchanged
     */
    public StoredState open(Membership initial, SupportedLevels levels) {
        saved = readRecords();
        savedAsQuarantined =
                saved.flatMap(state -> state.replica().divergence()).isPresent();
        boolean rebuilds = parts.options().rebuildState();
        if (rebuilds && savedAsQuarantined) {
            // A wrong row can enter a snapshot long before it affects a result, so no local snapshot is trusted.
            parts.storage().discardOnOpen(saved.orElseThrow().replica().owner().storeId());
        } else if (!rebuilds && saved.isPresent()) {
            parts.storage().deferSnapshotVerification(saved.get().last().index());
        }
        StoredState stored = parts.storage().open(owner, initial);
        if (corruptAtOpen.isPresent() && !rebuilds && isEmpty(stored)) {
            throw new StorageException(
                    withRemedy("the database is corrupt, and the storage has nothing to rebuild it from: "
                            + corruptAtOpen.get().getMessage()),
                    corruptAtOpen.get());
        }
        owner = stored.identity();
        snapshot = stored.snapshot();
        phase = rebuilds || saved.isEmpty() ? Phase.REBUILD : check(saved.get(), stored, levels);
        logStart();
        saved = saved.filter(_ -> phase != Phase.REBUILD);
        return stored;
    }

    private static boolean isEmpty(StoredState stored) {
        return stored.last().index() == 0 && stored.promised().index() == 0;
    }

    private Optional<SavedState> readRecords() {
        Map<Long, byte[]> records = new TreeMap<>();
        try {
            application.openDatabase(records::put);
            return records.isEmpty() ? Optional.empty() : Optional.of(journal.read(records));
        } catch (RuntimeException e) {
            corruptAtOpen = Optional.of(Corruption.in(e).orElseThrow(() -> e));
            return Optional.empty();
        } catch (IOException e) {
            corruptAtOpen = Corruption.in(e);
            if (corruptAtOpen.isPresent() || parts.options().rebuildState()) {
                return Optional.empty();
            }
            throw new StorageException(withRemedy("the database's records are unreadable: " + e.getMessage()), e);
        }
    }

    private Phase check(SavedState state, StoredState stored, SupportedLevels levels) {
        if (!state.replica().owner().equals(owner)) {
            throw new StorageException(withRemedy("the database belongs to another store: "
                    + describe(state.replica().owner()) + ", not " + describe(owner)));
        }
        LogPosition last = state.last();
        long snapshotIndex = snapshot.map(SnapshotInfo::index).orElse(0L);
        if (last.index() == 0 || last.index() < snapshotIndex) {
            return Phase.REBUILD;
        }
        if (!levels.includes(state.replica().group().levels())) {
            throw new StorageException(
                    ReplicatedState.unsupported(state.replica().group().levels(), levels));
        }
        LogPosition logged = last.index() > stored.last().index() ? stored.last() : positionAt(last.index(), stored);
        if (logged.equals(last)) {
            return Phase.RESUME;
        }
        boolean underRepair =
                !stored.last().isAtLeastAsUpToDateAs(stored.promised()) || hasReplaceableLoss(state, stored);
        if (underRepair && last.index() > snapshotIndex) {
            return Phase.VERIFY;
        }
        throw mismatch(last, logged);
    }

    /**
     * Whether the log has lost entries without the storage noticing, and another server can resend them. A database applies only entries
     * that are committed and durable, so its store's log can be less up-to-date only after a loss (ADR 153).
     */
    private boolean hasReplaceableLoss(SavedState state, StoredState stored) {
        return !stored.last().isAtLeastAsUpToDateAs(state.last())
                && hasOtherVoter(state.replica().membership())
                && hasOtherVoter(latestMembership(stored));
    }

    private boolean hasOtherVoter(Membership membership) {
        return membership.isJoint() || membership.voters().stream().anyMatch(voter -> !voter.equals(owner.node()));
    }

    private static Membership latestMembership(StoredState stored) {
        List<LogEntry> logged = stored.memberships();
        return logged.isEmpty()
                ? stored.snapshot().map(SnapshotInfo::membership).orElse(stored.initialMembership())
                : Membership.decode(logged.getLast().data());
    }

    private static LogPosition positionAt(long index, StoredState stored) {
        long term = stored.base().term();
        for (LogPosition start : stored.termStarts()) {
            if (start.index() <= index) {
                term = start.term();
            }
        }
        return new LogPosition(index, term);
    }

    private static String describe(NodeIdentity identity) {
        return Long.toHexString(identity.storeId()) + " of node "
                + identity.node().value() + " in cluster '" + identity.cluster() + "'";
    }

    private static StorageException mismatch(LogPosition applied, LogPosition logged) {
        return new StorageException(withRemedy(
                logged.index() < applied.index()
                        ? "the database is ahead of the log: it applied " + applied + ", but the log ends at " + logged
                        : "the database contradicts the log: it applied " + applied + ", but the log has " + logged));
    }

    private static String withRemedy(String problem) {
        return problem
                + ". The database was not changed. Start the node with the database and storage that belong together,"
                + " or once with rebuildState(), which discards the database";
    }

    private void logStart() {
        NodeLog log = NodeLog.of(owner);
        LogPosition last = saved.map(SavedState::last).orElse(LogPosition.ZERO);
        corruptAtOpen.ifPresent(
                corrupt -> log.error("the database is corrupt: {}", String.valueOf(corrupt.getMessage())));
        if (phase == Phase.REBUILD) {
            log.info(
                    "rebuilding the database, which was at {}, from the {}",
                    last,
                    snapshot.map(SnapshotInfo::toString).orElse("log"));
        } else if (phase == Phase.VERIFY) {
            log.warn(
                    "apply and reads wait until the log is repaired up to the database's {}. If no server has that entry"
                            + " any more, restart once with rebuildState(), which discards the database",
                    last);
        } else {
            log.info("the database resumes after {}", last);
        }
        if (savedAsQuarantined && phase != Phase.REBUILD) {
            log.error(
                    "the database has diverged; copy it and the node's directory, then restart the node once with rebuildState()");
        } else if (savedAsQuarantined && snapshot.isPresent()) {
            log.warn("the local snapshot may contain the divergence; if it recurs, wipe the storage and the database");
        }
    }

    /** The saved state, if the log confirmed it and it is not adopted yet. */
    public Optional<SavedState> resumable() {
        return saved.filter(_ -> phase == Phase.RESUME);
    }

    /**
     * The applied entry that the log must regain before this server may vote. One of two voters need not wait: the other has every
     * committed entry, refuses a shorter log, and cannot be elected without this server's vote.
     */
    public Optional<LogPosition> awaitedBeforeVoting() {
        return saved.filter(state -> phase == Phase.VERIFY
                        && !isOneOfTwoVoters(state.replica().membership()))
                .map(SavedState::last);
    }

    private boolean isOneOfTwoVoters(Membership membership) {
        return !membership.isJoint() && membership.voters().size() == 2 && membership.isVoter(owner.node());
    }

    public Optional<SnapshotInfo> snapshotToRestore() {
        return snapshot.filter(_ -> phase == Phase.REBUILD);
    }

    /**
     * The apply agent's view of this database.
     *
     * @param currentTerm the node's term, published no later than the commit index
     */
    public StateBackend backendOf(
            ApplyAgent.State state,
            CommittedEntries committed,
            LongSupplier currentTerm,
            Rebuild rebuild,
            Probe probe) {
        return new Home(state, committed, currentTerm, rebuild, probe);
    }

    /** Closes the state machine once. A failure is only logged: committed data is safe, and the node must finish stopping. */
    public void close() {
        if (!closed.getAndSet(true)) {
            NodeParts.closeQuietly(parts.self(), "its database", application::closeDatabase);
        }
    }

    /** Takes the database through its startup phases, and commits its transactions. */
    private final class Home implements StateBackend {
        private final ApplyAgent.State state;
        private final CommittedEntries committed;
        private final LongSupplier currentTerm;
        private final Rebuild rebuild;
        private final Probe probe;

        Home(
                ApplyAgent.State state,
                CommittedEntries committed,
                LongSupplier currentTerm,
                Rebuild rebuild,
                Probe probe) {
            this.rebuild = rebuild;
            this.probe = probe;
            this.state = state;
            this.committed = committed;
            this.currentTerm = currentTerm;
        }

        @Override
        public boolean hasTransactions() {
            return true;
        }

        @Override
        public boolean resume() {
            if (phase != Phase.RESUME) {
                return false;
            }
            snapshot.ifPresent(state.position()::jump);
            state.position().resume(saved.orElseThrow());
            state.replicated().resume(saved.orElseThrow());
            becomeReady();
            return true;
        }

        private void becomeReady() {
            saved = Optional.empty();
            phase = Phase.READY;
        }

        @Override
        public boolean isReady() {
            return phase == Phase.READY && !rebuild.isBroken();
        }

        @Override
        public boolean mustPrepare(EntryLoads loads) {
            boolean due = rebuild.isDue(committed.commitIndex());
            if (due || rebuild.isBroken()) {
                return due;
            }
            return switch (phase) {
                case REBUILD -> true;
                case VERIFY ->
                    !loads.isAwaited()
                            && committed.loadableIndex()
                                    >= saved.orElseThrow().last().index();
                case RESUME, READY -> state.quarantine().isImposed() && !savedAsQuarantined;
            };
        }

        @Override
        public int prepare(EntryLoads loads, Runnable beforeClear) {
            if (rebuild.isDue(committed.commitIndex())) {
                if (!rebuild.start()) {
                    beforeClear.run();
                    clearWhileRunning();
                }
                return 1;
            }
            if (rebuild.isBroken()) {
                return 0;
            }
            if (phase == Phase.VERIFY) {
                return verify(loads);
            }
            if (phase == Phase.REBUILD) {
                application.clear();
                onRestored();
                return 1;
            }
            if (state.quarantine().isImposed() && !savedAsQuarantined) {
                commit(); // records the quarantine
                return 1;
            }
            return 0;
        }

        private void clearWhileRunning() {
            application.clear();
            state.position().reset();
            state.replicated().reset();
            onRestored();
            probe.onCleared();
        }

        @Override
        public boolean recoversFrom(Throwable failure, long publishedIndex) {
            return rebuild.onWriteFailed(failure, publishedIndex);
        }

        @Override
        public boolean discard(long wrongFrom, String reason) {
            rebuild.discard(wrongFrom, reason);
            return true;
        }

        @Override
        public boolean onReadFailed(Throwable failure) {
            return rebuild.onReadFailed(failure);
        }

        @Override
        public boolean onCaughtUp() {
            return rebuild.onCaughtUp();
        }

        /** Compares the database's position with the repaired log, once that index is committed and durable. */
        private int verify(EntryLoads loads) {
            LogPosition last = saved.orElseThrow().last();
            List<EntryRun> runs = loads.take();
            if (runs.isEmpty()) {
                if (mustPrepare(loads)) {
                    loads.request(last.index(), last.index());
                }
                return 0;
            }
            if (runs.getFirst().term() != last.term()) {
                throw mismatch(
                        last, new LogPosition(last.index(), runs.getFirst().term()));
            }
            phase = Phase.RESUME;
            return 1;
        }

        /** A database must not overtake the local log: after a crash, the log could not confirm its position. */
        @Override
        public long applicableIndex(long commitIndex) {
            return Math.min(commitIndex, committed.loadableIndex());
        }

        @Override
        public void commit() {
            application.commit(journal.update(capture()));
            if (savedAsQuarantined) {
                application.flush(); // no write or snapshot follows that would flush it
            }
        }

        /** Commits fresh records after the data was restored or cleared. */
        @Override
        public void onRestored() {
            application.commit(journal.replace(capture()));
            becomeReady();
            rebuild.onReplaced();
        }

        private SavedState capture() {
            AppliedPosition position = state.position();
            ReplicatedState replicated = state.replicated();
            SavedState.Replica replica = new SavedState.Replica(
                    owner,
                    position.membershipIndex(),
                    position.membership(),
                    replicated.group(),
                    state.quarantine().divergence(),
                    replicated.hashes().savedSeal());
            savedAsQuarantined = replica.divergence().isPresent();
            SavedState.Progress progress = new SavedState.Progress(
                    position.last(),
                    currentTerm.getAsLong(),
                    position.meanEntryBytes(),
                    replicated.hashes().save(),
                    replicated.time().now());
            return new SavedState(
                    progress, replica, replicated.sessions(), replicated.terms(), replicated.verdictState());
        }
    }
}
