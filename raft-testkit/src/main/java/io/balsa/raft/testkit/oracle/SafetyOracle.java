package io.balsa.raft.testkit.oracle;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.PeerProgress;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.internal.runtime.agent.StoreMark;
import io.balsa.raft.internal.shared.session.SessionLimits;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StoredState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Checks a cluster's safety after every action of a server. Invariants are named as in {@code docs/internals/invariants.md}: S
 * for the properties of figure 3.2 of the dissertation and their consequences, D for durability, M for membership, R
 * for reads, A for the runtime.
 *
 * <p>The cost of a check does not depend on the length of the logs. Each event compares the acting server with the
 * known state of the cluster; {@link #fullCheck} compares all servers with each other.
 */
public final class SafetyOracle implements ServerEvents {

    private static final int MAX_SERVERS = 1 << 10;

    private final Optional<RaftConfig> config;
    private final Membership initialMembership;
    private final List<ServerView> servers = new ArrayList<>();
    private ServerView[] byNumber = new ServerView[8];

    private final KnownEntries knownEntries = new KnownEntries();
    private final CommittedLog committedLog;
    private final TermLeaders termLeaders = new TermLeaders();
    private final FullCheck fullCheck;
    private final CommitRules commits;
    private final ReadIndexRules reads;
    private final SessionRules sessions = new SessionRules();
    private final TimeRules time;
    private final CopyRules copies;
    private final Freshness freshness = new Freshness();
    private final Set<Transfer> transfers = new HashSet<>(); // never iterated

    private boolean hasWitnesses;

    /** A leadership transfer to this server. */
    private record Transfer(long term, NodeId target) {}

    /** Creates an oracle for this initial membership. Without a configuration, it checks no limits. */
    public SafetyOracle(Membership initialMembership) {
        this(initialMembership, Optional.empty());
    }

    /** Creates an oracle for this initial membership and the configuration of all servers. */
    public SafetyOracle(Membership initialMembership, RaftConfig config) {
        this(initialMembership, Optional.of(config));
    }

    private SafetyOracle(Membership initialMembership, Optional<RaftConfig> config) {
        this.initialMembership = initialMembership;
        this.config = config;
        committedLog = new CommittedLog(initialMembership);
        fullCheck = new FullCheck(servers, committedLog);
        commits = new CommitRules(committedLog, termLeaders, fullCheck);
        reads = new ReadIndexRules(committedLog);
        time = new TimeRules(committedLog);
        copies = new CopyRules(committedLog, this::view);
    }

    /**
     * Creates the oracle of a cluster that is restored from a backup. It shares this oracle's history up to the
     * backup's index. The next entry is the membership that the restore forces.
     */
    public SafetyOracle forkAt(long index) {
        SafetyOracle fork = new SafetyOracle(initialMembership, config);
        fork.committedLog.copyPrefixOf(committedLog, index);
        for (long at = 1; at <= index; at++) {
            fork.knownEntries.recordOrMatch(at, committedLog.termAt(at), committedLog.hashAt(at));
        }
        fork.sessions.copyPrefixOf(sessions, committedLog.termAt(1), index);
        fork.time.copyPrefixOf(time, index);
        return fork;
    }

    /** Whether exactly these entries were committed right after this index. */
    public boolean hasCommitted(long after, List<LogEntry> entries) {
        if (after + entries.size() > committedLog.size()) {
            return false;
        }
        long hash = committedLog.hashAt(after);
        for (LogEntry entry : entries) {
            hash = EntryHashes.mix(hash, EntryHashes.of(EntryRun.of(entry))[0]);
        }
        return hash == committedLog.hashAt(after + entries.size());
    }

    private ServerView view(NodeId id) {
        int number = (int) id.value();
        if (id.value() < byNumber.length && byNumber[number] != null) {
            return byNumber[number];
        }
        if (id.value() > MAX_SERVERS) {
            throw new IllegalArgumentException("servers have numbers up to " + MAX_SERVERS + ", not " + id);
        }
        if (number >= byNumber.length) {
            byNumber = Arrays.copyOf(byNumber, 2 * number);
        }
        ServerView view = new ServerView(id, config, committedLog, initialMembership);
        byNumber[number] = view;
        servers.add(view);
        return view;
    }

    private ServerView runningView(NodeId id, String action) {
        ServerView view = view(id);
        if (!view.isUp) {
            throw new Violation("A1", id + " is down and " + action);
        }
        return view;
    }

    /** Index of the last entry that is known to be committed. */
    public long committed() {
        return committedLog.size();
    }

    /** Index of the last committed entry in this server's durable log, whether or not the server knows of that commit. */
    public long committedOn(RaftCore core) {
        long index = Math.min(core.durableIndex(), committed());
        while (index > core.commitIndex() && core.termAt(index) != committedLog.termAt(index)) {
            index--;
        }
        return index;
    }

    /** The checks of log time, which the state machines call. */
    public TimeRules time() {
        return time;
    }

    /** The check of the answers to reads, which the state machines and the clients call. */
    public Freshness freshness() {
        return freshness;
    }

    /** The number of leaders elected so far. */
    public int leaders() {
        return termLeaders.count();
    }

    /** Whether these servers can elect one of themselves, judging by their disks. */
    public boolean canElect(Collection<NodeId> candidates) {
        return Electability.isPossible(candidates, this::view, committedLog.size());
    }

    /** From now on clocks may drift by more than the settings allow for, so leases guarantee nothing (R3). */
    public void expectUnsafeClocks() {
        reads.expectUnsafeClocks();
    }

    /** The initial members wait for an operator while they are empty, so they need not campaign then. */
    public void expectExplicitBootstrap() {
        initialMembership.members().keySet().forEach(id -> view(id).awaitsBootstrap = true);
    }

    // --- witnesses ---

    /** Sets whether the server's next new store belongs to a witness. */
    public void expectRole(NodeId id, boolean isWitness) {
        ServerView view = view(id);
        hasWitnesses |= isWitness;
        view.isWitness = isWitness;
        if (!view.hasStarted) {
            view.store().isWitness = isWitness;
        }
    }

    /** The voters whose stores belong to witnesses. Of a joint membership, only the incoming voters count. */
    public List<NodeId> witnessesOf(Membership membership) {
        return copies.witnessesOf(membership);
    }

    /** The last index that this server has dropped from its log. */
    public long droppedIndex(NodeId id) {
        return view(id).store().droppedIndex();
    }

    /** Whether these servers have a state and every later entry. By X1, a quorum lacks them only after a loss of data. */
    @Override
    public boolean canSupply(Predicate<NodeId> included) {
        return !hasWitnesses || copies.canSupply(included);
    }

    // --- server lifecycle ---

    /**
     * Checks the state that a server recovered on startup. A new store is not bound by the votes and acknowledgements
     * of the lost store. The lost store still counts in the memberships that record its id.
     *
     * @param entries the whole log
     */
    @Override
    public void onStart(NodeId id, StoredState stored, List<EntryRun> entries) {
        ServerView view = view(id);
        StoreView before = view.store();
        boolean hadStarted = view.hasStarted;
        view.initialMembership = InitialStores.initialMembershipOf(stored);
        view.isMarked = StoreMark.read(stored).marked();
        if (hadStarted && before.id != stored.identity().storeId()) {
            copies.onLoss(before);
        }
        new StartRules(view, committedLog, knownEntries, stored, entries).start();
        view.acknowledged.onStart();
        adoptLatestMembership(view);
        boolean isNew = !hadStarted || view.store() != before;
        for (long index = view.log.base() + 1; isNew && index <= view.log.last(); index++) {
            checkLogMatching(view, index); // after a restart, every entry was already checked when it was appended
        }
    }

    /**
     * Records that corruption destroyed data. The server may restart with an older snapshot or a shorter log, provided
     * that it reports the loss. Called before {@link #onStart}.
     */
    @Override
    public void onCorrupted(NodeId id) {
        view(id).isCorrupted = true;
        copies.onLoss(view(id).store());
    }

    /**
     * Records that the stopped server's disk has returned to an earlier image, which was not under repair. The store still counts for the
     * lost entries, so the run must keep it from electing a leader without them while {@link #hasUnnoticedLoss} holds.
     */
    public void onRolledBack(NodeId id) {
        view(id).isRolledBack = true;
        copies.onLoss(view(id).store());
    }

    /** Whether a rolled-back server has neither stored the start of a repair nor caught up. */
    public boolean hasUnnoticedLoss(NodeId id) {
        return view(id).isRolledBack || view(id).store().hasUnnoticedLoss();
    }

    /** Called after {@link #onStart}. */
    @Override
    public void onCommitRecordRead(NodeId id, CommitRecord record) {
        view(id).commitRecords.onRead(record);
    }

    /** Called before the write, because a write that fails may still reach the disk. */
    @Override
    public void onCommitRecordWritten(NodeId id, CommitRecord record) {
        runningView(id, "records a commit").commitRecords.onWritten(record);
    }

    /** A host is about to delete this replica. Any later store must begin with its term and vote (D1, D2). */
    public void expectTombstone(NodeId id) {
        view(id).keepsVoteWhenDeleted = true;
    }

    /** The host has lost its whole disk, including the term and vote that a deleted replica left there. */
    public void onTombstoneLost(NodeId id) {
        view(id).keepsVoteWhenDeleted = false;
    }

    /** Whether the server lost data to corruption and is not yet repaired. */
    @Override
    public boolean isUnderRepair(NodeId id) {
        return view(id).store().isUnderRepair();
    }

    /** Records the end of a server's process. Any action before its next start is a violation. */
    @Override
    public void onCrash(NodeId id) {
        view(id).onStopped();
    }

    /** Records that a server's Readies up to this number are durable. */
    @Override
    public void onDurable(NodeId id, long number) {
        ServerView view = runningView(id, "syncs");
        boolean hasLogChanged = false;
        while (!view.writes.isEmpty() && view.writes.peek().number() <= number) {
            ServerView.Write write = view.writes.remove();
            write.applyTo(view.store());
            hasLogChanged |= !write.runs().isEmpty() || write.install().isPresent();
        }
        if (hasLogChanged) {
            fullCheck.checkUpToDate(view);
        }
    }

    // --- core events ---

    /** Called before a server's core steps this input. */
    @Override
    public void onStep(NodeId id, RaftCore core, Input input) {
        ServerView view = view(id);
        if (view.elections.isEmpty() && config.isPresent()) {
            TimeLimits limits = TimeLimits.of(config.get());
            view.elections = Optional.of(new ElectionRules(view, limits));
            view.reads = Optional.of(new ReadRules(id, view.earlierForwardedReadIds, limits));
            MembershipRules.requireLatest(view, CoreState.of(core)); // the core has not stepped yet
        }
        if (view.elections.isPresent()) {
            view.elections.get().onStep(core, input);
            view.reads.orElseThrow().onStep(core, input);
        }
        if (input instanceof Input.FirstEntryChosen chosen
                && chosen.campaign()
                && view.awaitsBootstrap
                && core.lastIndex() == 0) {
            transfers.add(new Transfer(core.currentTerm(), id)); // the operator's election carries the transfer flag
        }
        onStep(id, input);
        if (input instanceof Input.FloorReached floor && !view.store().isWitness) {
            copies.onFloor(view, floor.index(), core.commitIndex(), core.followers());
        }
        view.effects.onStep(core, input);
        view.commitRecords.onStep(input);
        view.losses.onStep(input);
        if (input instanceof Input.Received received && core.role() == RaftRole.LEADER) {
            view.progress.onReceived(core.currentTerm(), received.message());
            if (received.message() instanceof AppendEntriesRejected reply && reply.term() == core.currentTerm()) {
                view.progress.onRejected(reply, core.commitIndex());
            }
        }
    }

    /** The checks of {@link #onStep(NodeId, RaftCore, Input)} that need no real core. */
    void onStep(NodeId id, Input input) {
        ServerView view = runningView(id, "steps");
        CommitRules.onStep(view, input);
        if (input instanceof Input.ReadRequested read) {
            reads.onRequested(view, read);
        } else {
            view.snapshots.onStep(input);
            view.transfers.onStep(input);
            view.catchUp.onStep(input);
            view.windows.onStep(input);
        }
    }

    /** Checks a Ready of a server's core. */
    @Override
    public void onReady(NodeId id, RaftCore core, Ready ready) {
        ServerView view = view(id);
        if (view.elections.isPresent()) {
            view.elections.get().onReady(ready);
            view.reads.orElseThrow().onReady(core, ready);
        }
        boolean ledBefore = view.leads(ready.term());
        onReady(id, CoreState.of(core), ready);
        if (hasWitnesses) {
            copies.onReady(view, ready, ledBefore);
        }
        view.effects.checkLastStep(core);
        view.commitRecords.onReady(core, ready);
        view.losses.onReady(core, ready);
        if (ready.role() == RaftRole.LEADER) {
            for (PeerProgress follower : core.followers()) {
                view.progress.check(ready.term(), follower);
            }
        }
    }

    /** The checks of {@link #onReady(NodeId, RaftCore, Ready)} that need no real core. */
    void onReady(NodeId id, CoreState core, Ready ready) {
        ServerView view = runningView(id, "produces output");
        boolean staysLeader = view.leads(ready.term()) && ready.role() == RaftRole.LEADER;
        boolean wasOrIsLeader = view.leads(ready.term()) || ready.role() == RaftRole.LEADER;
        boolean isNewRole = MembershipRules.isNewRole(view, ready);
        boolean wasVoter = view.considersItselfVoter();
        long lastBefore = view.log.last();
        CommitRules.PreviousMembership before = new CommitRules.PreviousMembership(
                view.electorate(), view.log.memberships().latest().index());
        view.adoptTermAndVote(ready);
        view.snapshots.install(ready, staysLeader);
        append(view, ready, staysLeader);
        ready.entries().forEach(sessions::onAppended);
        view.pendingAcknowledgements.onReady(ready, view.log);
        view.acknowledged.onReady(ready);
        adoptLatestMembership(view);
        checkIndexes(view, core.durableIndex(), ready);
        view.snapshots.onReady(ready, core.baseIndex());
        MembershipRules.requireLatest(view, core);
        MembershipRules.onAppended(view, ready, wasOrIsLeader);
        if (wasOrIsLeader
                && view.elections.isPresent()) { // only with a real core: scripted tests may promote any server
            view.catchUp.onAppended(ready, this::view);
        }
        for (CoreEvent coreEvent : ready.coreEvents()) {
            if (coreEvent instanceof CoreEvent.RoleChanged changed && changed.role() == RaftRole.LEADER) {
                termLeaders.onLeader(view, changed.term());
                view.catchUp.clear();
            }
        }
        view.term = ready.term();
        view.role = ready.role();
        if (ready.commitIndex() > view.commitIndex) {
            commits.onCommit(view, ready, staysLeader, before);
        } else if (ready.commitIndex() < view.commitIndex) {
            throw new Violation("D1", id + " lowers its commit index from " + view.commitIndex);
        }
        ready.entries().forEach(time::onAppended);
        MembershipRules.checkRole(view, ready, wasVoter, isNewRole);
        view.windows.onReady(id, ready, view.electorate().membership());
        view.transfers.onReady(ready, staysLeader, lastBefore);
        reads.onReady(view, ready);
    }

    /** Makes the latest membership in the server's log the one in effect. */
    private void adoptLatestMembership(ServerView view) {
        Membership latest = view.log.memberships().latest().membership();
        if (!view.usesMembership(latest)) {
            view.adopt(new Electorate(latest, this::view));
        }
    }

    private void append(ServerView view, Ready ready, boolean staysLeader) {
        List<long[]> hashes = ready.entries().isEmpty()
                ? List.of()
                : new ArrayList<>(ready.entries().size());
        for (EntryRun run : ready.entries()) {
            if (run.firstIndex() <= view.commitIndex) {
                throw new Violation("D5", view.id + " replaces committed entries by " + run);
            }
            if (staysLeader && run.firstIndex() <= view.log.last()) {
                throw new Violation("S2", view.id + " leads and replaces entries by " + run);
            }
            long[] runHashes = EntryHashes.of(run);
            hashes.add(runHashes);
            view.log.append(run, runHashes);
            for (long index = run.firstIndex(); index <= run.lastIndex(); index++) {
                checkLogMatching(view, index);
            }
        }
        view.recordWrites(ready, hashes);
    }

    /** Log matching (S3): logs with an entry of the same index and term agree on all earlier entries. */
    private void checkLogMatching(ServerView view, long index) {
        long term = view.log.termAt(index);
        if (!knownEntries.recordOrMatch(index, term, view.log.hashAt(index))) {
            throw new Violation(
                    "S3", view.id + " has entry " + index + "/" + term + ", but its log differs from others that do");
        }
    }

    /**
     * Checks that the applied, commit and last indexes are in order and that no entry is of a future term (D6). Also
     * checks that the entries which the core considers durable are on disk (D3).
     */
    private static void checkIndexes(ServerView view, long durableIndex, Ready ready) {
        boolean inOrder = view.applied <= ready.commitIndex()
                && ready.commitIndex() <= ready.lastIndex()
                && ready.lastIndex() == view.log.last()
                && view.log.lastTerm() <= ready.term();
        if (!inOrder) {
            throw new Violation(
                    "D6",
                    view.id + " in term " + ready.term() + " has applied " + view.applied + " of "
                            + ready.commitIndex() + " committed of " + ready.lastIndex() + " entries; written were "
                            + view.log.last() + ", the last of term " + view.log.lastTerm());
        }
        if (durableIndex > view.log.last() || !view.store().isWritten(durableIndex, view.log.hashAt(durableIndex))) {
            throw new Violation(
                    "D3",
                    view.id + " considers its log durable up to " + durableIndex + ", but has "
                            + view.store().last() + " entries on disk");
        }
    }

    // --- runtime events ---

    /**
     * Records that a state machine is captured between two commands. The snapshot contains everything applied so far.
     */
    @Override
    public void onCaptured(NodeId id) {
        runningView(id, "is captured").snapshots.onCaptured();
    }

    /** Records that the snapshot of the last capture is durable and visible. */
    @Override
    public void onSnapshotTaken(NodeId id, SnapshotInfo snapshot) {
        runningView(id, "takes a snapshot").snapshots.onTaken(snapshot);
    }

    /** A received snapshot is complete, durable and visible. */
    @Override
    public void onSnapshotReceived(NodeId id, SnapshotInfo snapshot) {
        runningView(id, "gets a snapshot").snapshots.onReceived(snapshot);
    }

    /** A state machine was restored from a snapshot, at the start or because it was installed. */
    @Override
    public void onRestored(NodeId id, SnapshotInfo snapshot) {
        runningView(id, "is restored").snapshots.onRestored(snapshot);
    }

    /** A database has reported corruption, so it may be restored from an earlier snapshot, or cleared (P6). */
    @Override
    public void onDatabaseCorrupt(NodeId id) {
        view(id).snapshots.allowRebuild();
    }

    /** A database was cleared while its node runs. */
    @Override
    public void onCleared(NodeId id) {
        runningView(id, "is cleared").snapshots.onCleared();
    }

    /** A durable state machine continues after this position, which the server's log must confirm (P3). */
    @Override
    public void onResumed(NodeId id, LogPosition last) {
        ServerView view = runningView(id, "resumes");
        long index = last.index();
        if (index > committedLog.size()
                || committedLog.termAt(index) != last.term()
                || !view.log.matchesCommittedUpTo(index)) {
            throw new Violation("P3", id + " resumes after " + last + ", which its log does not confirm");
        }
        view.applied = index;
        view.commitIndex = Math.max(view.commitIndex, index);
    }

    /**
     * A durable state machine is about to commit what it has applied, which must be durable in the server's log (P1).
     */
    @Override
    public void onTransaction(NodeId id) {
        ServerView view = runningView(id, "commits a transaction");
        if (view.applied > view.store().snapshotIndex()
                && !view.store().isWritten(view.applied, committedLog.hashAt(view.applied))) {
            throw new Violation(
                    "P1", id + " commits entry " + view.applied + " to its database before its log has synced it");
        }
    }

    /** Checks a lease read at this index, after the node has read the state machine and found its lease still valid. */
    @Override
    public void onLeaseRead(NodeId id, long index) {
        reads.onLeaseRead(runningView(id, "serves a read"), index);
    }

    /** The server's clock has this value, but its core is about to step an earlier time: the thread has paused. */
    @Override
    public void onPausedInCycle(NodeId id, long nowNanos) {
        view(id).cyclePauseEndNanos = OptionalLong.of(nowNanos);
    }

    /** A lease read returned or threw at this time of the server's own clock: the lease must not have expired (R3). */
    @Override
    public void onLeaseUsed(NodeId id, long nowNanos) {
        long overdue = nowNanos - view(id).leaseUntilNanos;
        if (overdue >= 0) {
            throw new Violation("R3", id + " completes a read " + overdue + " ns after its lease expired");
        }
    }

    /** Replaces the standard session limits. Must be called before the first entry. */
    public void limitSessions(SessionLimits limits) {
        sessions.limitTo(limits);
    }

    /** Checks an applied command or session entry. Entries without a result, such as no-ops, are not reported. */
    @Override
    public void onApplied(NodeId id, EntryRun run, long index, byte[] result) {
        ServerView view = runningView(id, "applies something");
        if (index > view.commitIndex || index > committedLog.size()) {
            throw new Violation("S5", id + " applies " + index + ", which it does not know to be committed");
        }
        if (committedLog.lastCommandUpTo(index - 1) > view.applied) {
            throw new Violation("S5", id + " applies " + index + " after " + view.applied);
        }
        long hash = EntryHashes.mix(committedLog.hashAt(index - 1), EntryHashes.of(run, index));
        if (index <= view.applied || run.term() != committedLog.termAt(index) || hash != committedLog.hashAt(index)) {
            throw new Violation(
                    "S5", id + " applies an unexpected entry at " + index + ", after applying " + view.applied);
        }
        view.applied = index;
        if (!committedLog.recordOrMatchResult(index, EntryHashes.of(result))) {
            String invariant = run.kind() == EntryKind.SESSION ? "R4" : "S5";
            throw new Violation(
                    invariant, id + " returns a result at " + index + " that differs from another server's");
        }
        sessions.onFirstEntryCommitted(committedLog.termAt(1));
        sessions.onApplied(run, index, result);
    }

    /** Checks that the state on which a message depends is on the sender's disk (D3). */
    @Override
    public void onSent(Message message) {
        ServerView view = runningView(message.from(), "sends something");
        new MessageChecks(view, view(message.to()), committedLog).check(message);
        if (message instanceof TimeoutNow) {
            transfers.add(new Transfer(message.term(), message.to()));
        } else if (message instanceof RequestVote request
                && request.isRequested()
                && !transfers.contains(new Transfer(request.term() - 1, request.from()))) {
            throw new Violation("L4", request + ", but no leader of the previous term sent it TimeoutNow");
        }
        if (view.elections.isPresent()) {
            view.elections.get().onSent(message);
        }
    }

    /**
     * Compares all servers with each other. This finds only the lasting effects of violations that the per-event checks
     * missed, so it may be called at any interval.
     */
    @Override
    public void fullCheck() {
        fullCheck.check();
    }
}
