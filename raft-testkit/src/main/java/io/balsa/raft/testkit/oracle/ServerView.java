package io.balsa.raft.testkit.oracle;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.runtime.agent.Oversize;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The oracle's model of one server: its state in memory and the contents of its stores. */
final class ServerView {

    private static final long OVERHEAD_BYTES = 4096;

    /** The writes of a Ready that are not yet known to be durable. */
    record Write(
            long number,
            Optional<HardState> hardState,
            Optional<LogPosition> repair,
            Optional<SnapshotInfo> install,
            List<EntryRun> runs,
            List<long[]> hashes) {

        boolean endsRepair() {
            return repair.equals(Optional.of(LogPosition.ZERO));
        }

        /** Applies the writes to the store. */
        void applyTo(StoreView store) {
            hardState.ifPresent(store::write);
            if (endsRepair()) {
                store.finishRepair();
            } else {
                repair.ifPresent(store::beginRepair);
            }
            install.ifPresent(store::install);
            for (int i = 0; i < runs.size(); i++) {
                store.write(runs.get(i), hashes.get(i));
            }
        }
    }

    final NodeId id;
    final LogMirror log;
    final Deque<Write> writes = new ArrayDeque<>();
    final LeaderWindows windows;
    final TransferRules transfers;
    final SnapshotRules snapshots;
    final CatchUpRules catchUp = new CatchUpRules(this);
    final PendingAcknowledgements pendingAcknowledgements = new PendingAcknowledgements();
    final AcknowledgedTail acknowledged = new AcknowledgedTail(this);
    final MessageEffects effects = new MessageEffects();
    final LossRules losses = new LossRules(this);
    final ProgressRules progress;
    final CommitRecordRules commitRecords;
    final Optional<RaftConfig> config;
    private final CommittedLog committedLog;
    Optional<ElectionRules> elections = Optional.empty(); // of the current incarnation
    Optional<ReadRules> reads = Optional.empty(); // of the current incarnation
    final Set<Long> earlierForwardedReadIds = new HashSet<>(); // ids used by earlier incarnations
    final Map<Long, Long> commitIndexAtRequest =
            new HashMap<>(); // by read: the highest commit index when it was requested
    private final Map<Long, StoreView> lostStores = new HashMap<>(); // by store id; never iterated
    private StoreView store;
    HardState state = HardState.INITIAL;
    RaftRole role = RaftRole.FOLLOWER;
    boolean isUp;
    boolean hasStarted;
    boolean isWitness; // the role of its next new store
    boolean keepsVoteWhenDeleted; // a new store inherits term and vote
    boolean isRolledBack; // it will start from an earlier image of its disk
    boolean isCorrupted; // its disk has lost an unknown amount of data
    long suspectSnapshotIndex; // of a snapshot that was kept after a corruption; a database's start verifies only
    // its beginning
    // the end of its durable log at startup, counting entries lost to corruption
    LogPosition promisedEnd = LogPosition.ZERO;
    boolean mayCampaign; // it is a voter, or was one before its last Ready
    long campaignedTerm; // the last term in which it campaigned as a voter
    boolean awaitsBootstrap; // with an empty log, it campaigns only at an operator's request
    boolean isMarked; // its store was created empty, and campaigns only once its log names it
    Membership initialMembership; // the membership in effect while its log has none

    private @Nullable Membership checkedCoreMembership;
    private @Nullable Membership checkedLogMembership;
    private @Nullable Electorate electorate; // of the membership in effect

    long term;
    long ledTerm; // the last term it led
    long heardLeaderTerm; // the highest term whose leader may have given it a commit index
    long commitIndex;
    long applied;
    long leaseTerm; // the last term that it had a lease in
    long leaseUntilNanos; // the latest end of a lease of that term, on its own clock
    OptionalLong cyclePauseEndNanos = OptionalLong.empty(); // on its own clock

    ServerView(NodeId id, Optional<RaftConfig> config, CommittedLog committedLog, Membership initialMembership) {
        this.id = id;
        this.config = config;
        this.committedLog = committedLog;
        this.initialMembership = initialMembership;
        LoggedMemberships.Entry initial = new LoggedMemberships.Entry(0, initialMembership);
        log = new LogMirror(committedLog, initial);
        store = new StoreView(id, 0, committedLog, initial);
        windows = new LeaderWindows(config, initialMembership);
        transfers = new TransferRules(
                this, config.orElseGet(RaftConfig::defaults).electionTimeout().toNanos());
        progress = new ProgressRules(id);
        commitRecords = new CommitRecordRules(this, committedLog);
        snapshots = new SnapshotRules(this, committedLog);
    }

    boolean isForced(long index) {
        return committedLog.isForced(index);
    }

    /** Checks that this server, as leader of the term, has every entry that was committed in an earlier term (S4). */
    void requireLeaderCompleteness(long leaderTerm) {
        long committed = committedLog.committedBefore(leaderTerm);
        if (!log.matchesCommittedUpTo(committed)) {
            throw new Violation(
                    "S4",
                    id + " leads term " + leaderTerm + " without everything that is committed, up to " + committed);
        }
    }

    boolean leads(long inTerm) {
        return isUp && role == RaftRole.LEADER && term == inTerm;
    }

    /** The voters of the membership in effect. */
    Electorate electorate() {
        return Objects.requireNonNull(electorate);
    }

    /** The voters of the membership at this index of this log. The first entry names the stores of the initial membership. */
    Electorate withNamedStores(Electorate members, long index) {
        return index == 0 ? members.withStores(log::initialStoreOf) : members;
    }

    /** The voters whose votes and acknowledgements count now. */
    Electorate countedElectorate() {
        return withNamedStores(electorate(), log.memberships().latest().index());
    }

    /** Whether this is the membership in effect. */
    @SuppressWarnings("ReferenceEquality") // an equal membership would only be adopted again
    boolean usesMembership(Membership membership) {
        return electorate != null && electorate.membership() == membership;
    }

    /** Whether the previous call had the same two membership objects, so that they need not be compared again. */
    @SuppressWarnings("ReferenceEquality") // a miss only costs a comparison
    boolean isAlreadyChecked(Membership inCore, Membership inLog) {
        boolean same = checkedCoreMembership == inCore && checkedLogMembership == inLog;
        checkedCoreMembership = inCore;
        checkedLogMembership = inLog;
        return same;
    }

    void adopt(Electorate next) {
        electorate = next;
    }

    /**
     * Whether it considers itself a voter: in its latest membership, or in the previous one while the latest may be
     * uncommitted (section 4.2.2).
     */
    boolean considersItselfVoter() {
        LoggedMemberships entries = log.memberships();
        long committed = Math.max(commitIndex, entries.latest().index() - 1);
        return entries.latest().membership().isVoter(id)
                || entries.asOf(committed).membership().isVoter(id);
    }

    /** Records the writes of a Ready. */
    void recordWrites(Ready ready, List<long[]> hashes) {
        if (ready.mustSync()) {
            requireBoundedBacklog(ready.entries());
            writes.add(new Write(
                    ready.number(),
                    ready.hardState(),
                    ready.repair(),
                    ready.snapshots().install(),
                    ready.entries(),
                    hashes));
        }
    }

    /**
     * While the disk lags, unwritten entries are limited to twice the cache size plus a batch or two, and to two oversized entries
     * beside those (A3).
     */
    private void requireBoundedBacklog(List<EntryRun> added) {
        if (added.isEmpty() || config.isEmpty()) {
            return;
        }
        RaftConfig limits = config.get();
        int threshold = Oversize.threshold(limits);
        long unwrittenBytes = 0;
        int oversized = 0;
        for (Write write : writes) {
            if (write.install.isPresent()) { // entries before an installed snapshot are no longer in memory
                unwrittenBytes = 0;
                oversized = 0;
            }
            for (EntryRun run : write.runs) {
                if (run.sizeBytes() > threshold) {
                    oversized++;
                } else {
                    unwrittenBytes += run.sizeBytes();
                }
            }
        }
        long maxBytes = 2 * limits.logCacheBytes() + 2L * limits.maxBatchBytes() + OVERHEAD_BYTES;
        if (unwrittenBytes > maxBytes) {
            throw new Violation(
                    "A3", id + " appends " + added + " while " + unwrittenBytes + " bytes wait for its disk");
        }
        if (oversized >= 2 && added.stream().anyMatch(run -> run.sizeBytes() > threshold)) {
            throw new Violation(
                    "A3", id + " appends " + added + " while " + oversized + " oversized entries wait for its disk");
        }
    }

    /** Records a Ready's term and vote, neither of which may go back (D1, D2). */
    void adoptTermAndVote(Ready ready) {
        if (ready.term() < term) {
            throw new Violation("D1", id + " went back from term " + term + " to " + ready.term());
        }
        if (ready.hardState().isPresent()) {
            HardState before = state;
            HardState next = ready.hardState().get();
            if (next.currentTerm() < before.currentTerm()) {
                throw new Violation("D1", id + " goes back from " + before + " to " + next);
            }
            boolean sameTerm = next.currentTerm() == before.currentTerm();
            if (sameTerm && before.votedFor().isPresent() && !next.votedFor().equals(before.votedFor())) {
                throw new Violation("D2", id + " changes its vote from " + before + " to " + next);
            }
            state = next;
        }
    }

    // --- stores ---

    /** The current store. */
    StoreView store() {
        return store;
    }

    /** The current or lost store with this id, or null if there is none. Id 0 stands for the current store. */
    @Nullable
    StoreView storeWithId(long storeId) {
        return storeId == 0 || storeId == store.id ? store : lostStores.get(storeId);
    }

    /** Records a restart with a new store, which is not bound by the previous store's votes and acknowledgements. */
    void replaceStore(long storeId) {
        if (hasStarted) {
            lostStores.put(store.id, store);
            losses.onWiped(store);
        }
        LoggedMemberships.Entry initial = new LoggedMemberships.Entry(0, initialMembership);
        store = new StoreView(id, storeId, committedLog, initial);
        store.isWitness = isWitness;
        ledTerm = 0;
        heardLeaderTerm = 0;
        campaignedTerm = 0;
    }

    /** Discards the volatile state, because the process has ended. */
    void onStopped() {
        isUp = false;
        elections = Optional.empty();
        reads.ifPresent(ReadRules::end);
        reads = Optional.empty();
        commitIndexAtRequest.clear();
        windows.clear();
        transfers.clear();
        pendingAcknowledgements.clear();
        effects.clear();
        role = RaftRole.FOLLOWER;
        commitIndex = 0;
        applied = 0;
        leaseTerm = 0;
    }
}
