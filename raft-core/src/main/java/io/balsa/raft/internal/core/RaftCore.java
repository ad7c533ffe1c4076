package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.identity.ServerFacts;
import io.balsa.raft.internal.core.identity.VoterIdentities;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.RemovalInquiry;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.shared.support.WitnessStores;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.StoredState;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One Raft server: the state that all roles share, and the "rules for all servers" of figure 3.1.
 *
 * <p>Pass each event to {@link #step}. Then, if {@link #hasReady}, call {@link #takeReady} and carry out the result.
 * Stepping many inputs before taking a Ready batches their work. Not thread-safe.
 */
public final class RaftCore implements ServerFacts {

    private static final long QUIESCENT_NANOS = 86_400_000_000_000L; // a day: a quiescent server has no real deadline

    private static final long SPARE_CACHE_BYTES = 1 << 20; // lets a new leader serve followers that lag slightly

    private final NodeId self;
    private final long storeId;
    private Bootstrapping bootstrapping;
    private CoreSettings settings;
    private final RandomGenerator random;
    private final RaftLog log;
    private final Outbox outbox = new Outbox();
    private final Announcements announcements;
    private final Invariants invariants;
    private final DiskMonitor disk;
    private final SuccessorMonitor successors;
    private final Snapshots snapshots;
    private final ElectionTimer electionTimer;
    private final LeaderMessageFilter leaderMessages;
    private HardState hardState;
    private boolean hardStateUnwritten;
    private Role role;
    private boolean quiescent;
    private boolean crowded;
    private boolean newStore;
    private boolean contradicted;
    private long nowNanos;
    private long lastReadyNumber;

    /** Creates a follower from its stored state. {@code random} supplies election timeouts and unique request ids. */
    public RaftCore(NodeId self, CoreSettings settings, StoredState stored, RandomGenerator random, long nowNanos) {
        this(self, settings, stored, random, nowNanos, Bootstrapping.PLAIN);
    }

    /** Creates a follower. {@code bootstrapping} decides how it behaves at the cluster's first start. */
    public RaftCore(
            NodeId self,
            CoreSettings settings,
            StoredState stored,
            RandomGenerator random,
            long nowNanos,
            Bootstrapping bootstrapping) {
        this.bootstrapping = bootstrapping;
        this.self = self;
        this.settings = settings;
        this.random = random;
        this.nowNanos = nowNanos;
        storeId = stored.identity().storeId();
        disk = new DiskMonitor(settings.options().maxSyncNanos());
        successors = new SuccessorMonitor(this);
        // A snapshot can become durable before the term in which it arrived. No vote was sent in that term.
        hardStateUnwritten = stored.last().term() > stored.hardState().currentTerm();
        hardState = hardStateUnwritten ? new HardState(stored.last().term(), Optional.empty()) : stored.hardState();
        log = new RaftLog(stored, settings.recentBytes(), settings.options().oversizedBytes());
        electionTimer = new ElectionTimer(this);
        leaderMessages = new LeaderMessageFilter(nowNanos);
        role = new Follower(this, null, electionTimer.isOnlyVoter() ? nowNanos : electionTimer.drawDeadline());
        snapshots = new Snapshots(log, settings.options().trailingEntries(), isWitness() ? 0 : Long.MAX_VALUE);
        announcements = new Announcements(this, outbox);
        invariants = new Invariants(this);
    }

    /**
     * Starts from the applied index of a durable state machine. Call before the first step.
     *
     * @param commitTerm a term in which the index was known to be committed. The server adopts it if a crash left a
     *     lower stored term, because a leader of a lower term may lack the entry (figure 3.7). That is safe, because
     *     the server sent no vote in a term that was not durable
     */
    public void resume(long appliedIndex, long commitTerm) {
        assert lastReadyNumber == 0 : "the core has already run";

        log.commitTo(appliedIndex);
        if (commitTerm > currentTerm()) {
            setHardState(new HardState(commitTerm, Optional.empty()));
        }
    }

    /**
     * Keeps this server out of elections until its log has regained an entry that its durable state machine has applied (ADR 153). That
     * entry is committed, so a vote by the shorter log could elect a server that lacks it. Call before the first step.
     */
    public void awaitApplied(LogPosition applied) {
        assert lastReadyNumber == 0 : "the core has already run";

        log.awaitApplied(applied);
    }

    /**
     * Starts from the store's commit record (ADR 133). A log that ends before the recorded entry has lost committed entries, and is
     * repaired before this server votes. Call before the first step.
     *
     * @param isNewStore whether this start created the store, so that anything acknowledged before belongs to another store
     */
    public void recall(CommitRecord record, boolean isNewStore) {
        assert lastReadyNumber == 0 : "the core has already run";

        newStore = isNewStore;
        log.recall(record.committed());
        contradicted = record.isContradicted(log.last());
    }

    // --- input and output ---

    /**
     * Processes one input.
     *
     * @throws SafetyViolation if a safety property of Raft is violated; the server must not be used afterwards
     */
    public void step(Input input) {
        handle(input);
        successors.update();
        announcements.update();
        assert invariants.hold();
    }

    /** Whether {@link #takeReady} has any work to return. */
    public boolean hasReady() {
        role.flush();
        snapshots.compact(role);
        return hardStateUnwritten
                || log.hasUnwritten()
                || log.hasUnwrittenRepair()
                || log.hasNewlyCommitted()
                || !outbox.isEmpty()
                || snapshots.hasChunkToStore();
    }

    /** Takes the pending work. Each item is returned only once. */
    public Ready takeReady() {
        role.flush();
        snapshots.compact(role);
        long number = ++lastReadyNumber;
        Optional<HardState> toWrite = hardStateUnwritten ? Optional.of(hardState) : Optional.empty();
        hardStateUnwritten = false;
        boolean outboxEmpty = outbox.isEmpty(); // skipping an empty outbox saves the garbage collector work
        Ready ready = new Ready(
                number,
                outboxEmpty ? List.of() : outbox.takeMessages(),
                new Ready.Metadata(toWrite, log.takeRepair()),
                log.takeUnwritten(number),
                outboxEmpty ? List.of() : outbox.takeMessagesAfterSync(currentTerm()),
                outboxEmpty ? List.of() : outbox.takeLoads(),
                snapshots.takeWork(number),
                log.takeCommitted(),
                outboxEmpty ? List.of() : outbox.takeCoreEvents(),
                new Ready.Status(role(), currentTerm(), leader(), log.commitIndex(), log.lastIndex()));
        disk.onReadyTaken(ready, nowNanos);
        evictUnneeded();
        return ready;
    }

    /** When {@link Input.TimePassed} is due at the latest, on the clock of {@link Input.TimePassed#nowNanos}. */
    public long nextDeadlineNanos() {
        if (quiescent) {
            return nowNanos + QUIESCENT_NANOS;
        }
        return disk.earlierDeadline(nowNanos, successors.earlierDeadline(role.deadlineNanos()));
    }

    // --- state, for status reports, checks and tests ---

    /** This server's id. */
    @Override
    public NodeId self() {
        return self;
    }

    /** The current role. */
    @Override
    public RaftRole role() {
        return role.kind();
    }

    /** "Latest term server has seen" (figure 3.1). */
    @Override
    public long currentTerm() {
        return hardState.currentTerm();
    }

    /** "CandidateId that received vote in current term" (figure 3.1). */
    @Override
    public Optional<NodeId> votedFor() {
        return hardState.votedFor();
    }

    /** The leader of the current term, if known. */
    @Override
    public Optional<NodeId> leader() {
        return role.leader();
    }

    /** "Index of highest log entry known to be committed" (figure 3.1). */
    @Override
    public long commitIndex() {
        return log.commitIndex();
    }

    /** The index of the last log entry. */
    @Override
    public long lastIndex() {
        return log.lastIndex();
    }

    @Override
    public LogPosition last() {
        return log.last();
    }

    @Override
    public long storeId() {
        return storeId;
    }

    /** Whether this server is a witness: it starts no log, appends no proposal, and keeps the entries that other members lack. */
    public boolean isWitness() {
        return WitnessStores.isWitness(storeId);
    }

    @Override
    public boolean hasSeat() {
        return electionTimer.isVoter();
    }

    @Override
    public long storeInSeat(NodeId voter) {
        return electionTimer.namedStore(voter);
    }

    @Override
    public VoterIdentities seats() {
        return electionTimer.seats();
    }

    /** The membership in effect. */
    @Override
    public Membership membership() {
        return log.membership();
    }

    /** The log index of the membership in effect. */
    @Override
    public long membershipIndex() {
        return log.membershipIndex();
    }

    /** The latest membership that this server knows to be committed, or else the initial membership. */
    public Membership committedMembership() {
        return log.membershipAsOf(log.commitIndex()).membership();
    }

    public long committedMembershipIndex() {
        return log.membershipAsOf(log.commitIndex()).index();
    }

    /** The store that the log names for a member, in its membership or else its first entry; 0 if there is none. */
    @Override
    public long storeOf(NodeId id) {
        return log.storeOf(id);
    }

    /** What {@link Input.InitialStores} last set; empty if the core has forgotten it. */
    @Override
    public SortedMap<NodeId, Long> initialStores() {
        return log.initialStores();
    }

    /**
     * The voters that were silent, or had lost their stores, when an election last failed for that reason. Empty while there is a leader.
     */
    public List<NodeId> missingVoters() {
        return electionTimer.missingVoters();
    }

    /** Whether this server's election needs every voter, because its log is empty or ends with a forced membership. */
    public boolean needsEveryVoter() {
        return electionTimer.needsEveryVoter();
    }

    /** See {@link Bootstrapping#marked}. */
    boolean isMarked() {
        return bootstrapping.marked();
    }

    /** The term of the entry at an index of the log. */
    public long termAt(long index) {
        return log.termAt(index);
    }

    /** Whether the log is known to have an entry of this term at this index. */
    @Override
    public boolean hasEntry(LogPosition position) {
        return log.contains(position);
    }

    /** The index just before the first entry of the log. */
    public long baseIndex() {
        return log.baseIndex();
    }

    /** The progress of each follower; empty unless this server is the leader. */
    public List<PeerProgress> followers() {
        return role.followerProgress();
    }

    /**
     * How many snapshot chunks for this follower are being read or may be on the link. It is at least 1 during a transfer, and
     * otherwise 0.
     */
    public int pendingChunks(NodeId follower) {
        return role instanceof Leader leader ? leader.pendingChunks(follower) : 0;
    }

    /** The highest index that is durable on this server. */
    public long durableIndex() {
        return log.durableIndex();
    }

    /**
     * The index for a commit record; 0 if none may be written now. The term must be durable first. Otherwise a crash could leave the
     * server following a deposed leader that lacks the entry (figure 3.7).
     */
    public long recordableCommitIndex() {
        return hardStateUnwritten || disk.isWritingHardState() ? 0 : log.durableCommitIndex();
    }

    /** Whether a leader contradicted this log before the start. The server then never campaigns, and must be given no message. */
    public boolean isContradicted() {
        return contradicted;
    }

    /** Whether a leader's snapshot is about to replace the log, and that is not durable yet. */
    public boolean isInstalling() {
        return log.isInstalling();
    }

    /** Whether the log lost entries that no leader has replaced yet, so that this server takes no part in elections. */
    @Override
    public boolean isUnderRepair() {
        return log.isUnderRepair();
    }

    /** Whether this {@link PreVoteReply#removedAt} proves that this server has been removed. */
    public boolean provesRemoval(long removedAt) {
        return electionTimer.provesRemoval(removedAt);
    }

    /** How long the disk has completed no write, once that is too long; otherwise 0. */
    public long diskStallNanos() {
        return disk.stallNanos(nowNanos);
    }

    public boolean isDiskFull() {
        return disk.isFull();
    }

    /** Whether this server leads, is not handing over, and has space in its cache for another message of commands. */
    public boolean hasSpaceForCommands() {
        return role instanceof Leader leader && !leader.pausesCommands() && !log.isDiskBehind();
    }

    /** Whether the log has space for this many more bytes that wait for the disk. Otherwise a leader may refuse commands. */
    public boolean canCache(long bytes) {
        return log.canCache(bytes);
    }

    /** Whether two oversized entries wait for the disk, so that the cache has no space for a third. */
    public boolean awaitsOversizedWrites() {
        return log.awaitsOversizedWrites();
    }

    /** The expiry of the lease on which this server may read at its commit index; empty if it has no lease. */
    public OptionalLong leaseUntilNanos() {
        return role instanceof Leader leader ? leader.leaseUntilNanos() : OptionalLong.empty();
    }

    /** Whether this server leads, but refuses commands because it is transferring its leadership or removing itself. */
    public boolean isHandingOver() {
        return role instanceof Leader leader && leader.pausesCommands();
    }

    /** Whether this server stepped down while {@linkplain #isHandingOver handing over}, less than an election timeout ago. */
    public boolean hasJustHandedOver() {
        return !(role instanceof Leader) && successors.hasJustHandedOver();
    }

    /** Whether the voters that pass the test form a quorum of the latest membership. */
    public boolean isQuorum(Predicate<NodeId> passes) {
        return Quorum.reached(membership(), passes);
    }

    /** Whether this server leads, and a responsive voter has not reported that it could not serve instead. */
    public boolean hasSuccessor() {
        return role instanceof Leader leader && leader.hasSuccessor();
    }

    /** The responsive voters that have reported to this leader that they are ready to succeed it, best first. */
    public List<NodeId> readySuccessors() {
        return role instanceof Leader leader ? leader.readySuccessors() : List.of();
    }

    /** How long this leader has been unable to commit its entries; 0 on other servers. */
    public long commitStallNanos() {
        return role instanceof Leader leader ? leader.commitStallNanos() : 0;
    }

    /** Whether this server leads, and refuses commands because too many followers report a full disk. */
    public boolean quorumLacksSpace() {
        return role instanceof Leader leader && leader.quorumLacksSpace();
    }

    /** The highest committed index that a quorum without any witness has stored; 0 unless this server leads. */
    public long committedWithoutWitness() {
        return role instanceof Leader leader ? leader.committedWithoutWitness() : 0;
    }

    /** The full voters for which this leader holds back commands, because the witness is short of space. */
    public List<NodeId> awaitedForWitness() {
        return role instanceof Leader leader ? leader.awaitedForWitness() : List.of();
    }

    /** Whether {@link #quorumLacksSpace} has held for the silence threshold. */
    public boolean quorumLacksSpaceForLong() {
        return role instanceof Leader leader && leader.quorumLacksSpaceForLong();
    }

    /**
     * Whether {@link Input.Persisted} is needed at once: a leader needs it to commit entries, and a follower to read
     * committed entries from the storage. Otherwise the runtime may delay it, and deliver it just before the next
     * input.
     */
    public boolean awaitsSync() {
        return role.awaitsSync();
    }

    /**
     * Whether a follower's acknowledgement could make this leader commit or send anything. If not, the runtime may
     * delay acknowledgements until the next input.
     */
    public boolean awaitsAcknowledgements() {
        return role.awaitsAcknowledgements();
    }

    /** Whether the timers are stopped: see {@link Input.Quiesced}. */
    public boolean isQuiescent() {
        return quiescent;
    }

    /** See {@link Input.Crowded}. */
    public boolean isCrowded() {
        return crowded;
    }

    /** The heartbeat interval. It is longer on a crowded host, but stays below half an election timeout. */
    public long heartbeatIntervalNanos() {
        return Math.max(settings.heartbeatIntervalNanos(), crowded ? settings.electionTimeoutNanos() * 2 / 5 : 0);
    }

    /** The longest time between two heartbeat rounds. It exceeds the heartbeat interval only on a crowded host. */
    public long maxHeartbeatGapNanos() {
        long skippingNanos =
                Math.min(2 * settings.electionTimeoutNanos(), settings.options().silenceNanos() / 5 * 2);
        return Math.max(heartbeatIntervalNanos(), crowded ? skippingNanos : 0);
    }

    /** See {@link Input.SkippedRoundsAllowed}. */
    public boolean maySkipRounds() {
        return role instanceof Leader leader && leader.maySkipRounds();
    }

    /**
     * Whether the timers may be stopped because no work is pending. On a leader, the given followers must also be up to
     * date, and form a quorum together with the leader.
     */
    public boolean canQuiesce(Set<NodeId> followers) {
        return log.commitIndex() == log.lastIndex()
                && log.durableIndex() == log.lastIndex()
                && !log.isUnderRepair()
                && disk.isIdle()
                && role.canQuiesce(followers);
    }

    /** The latest heartbeat round that this server sent as leader, or received as follower. */
    public long heartbeatRound() {
        return role.heartbeatRound();
    }

    /** Whether this server leads, and a quorum has acknowledged a later {@linkplain #heartbeatRound round} of its term than this one. */
    public boolean hasLedAfter(long round) {
        return role instanceof Leader leader && leader.isConfirmedBy(log.membership(), round + 1);
    }

    /** Whether an election is due but {@linkplain Input.ElectionsAllowed not allowed} yet. */
    public boolean awaitsElectionTurn() {
        return electionTimer.awaitsTurn();
    }

    // --- input handlers ---

    private void handle(Input input) {
        switch (input) {
            case Input.TimePassed passed -> onTimePassed(passed);
            case Input.Received received -> onReceived(received);
            case Input.Persisted persisted -> onPersisted(persisted);
            case Input.Proposed proposed -> role.onProposed(proposed);
            case Input.ReadRequested requested -> role.onReadRequested(requested);
            case Input.FromHost host -> onFromHost(host);
            case Input.Started _ -> role.onStarted();
            case Input.CommitAwaited awaited -> role.onCommitAwaited(awaited);
            case Input.DiskSpaceChanged changed -> onDiskSpaceChanged(changed);
            case Input.Loaded loaded -> role.onLoaded(loaded);
            case Input.Unreachable unreachable -> role.onUnreachable(unreachable.peer());
            case Input.PeerGone gone -> role.onPeerGone(gone.peer());
            case Input.ChunkLoaded loaded -> role.onChunkLoaded(loaded);
            case Input.ChunkStored stored -> onChunkStored(stored);
            case Input.SnapshotReceived received -> onSnapshotReceived(received);
            case Input.SnapshotTaken taken -> snapshots.onTaken(taken);
            case Input.ChangeRequested requested -> role.onChangeRequested(requested);
            case Input.TransferRequested requested -> role.onTransferRequested(requested);
            case Input.InitialStores stores -> log.setInitialStores(stores.stores());
            case Input.SeatConfirmed confirmed -> seats().onConfirmed(confirmed.confirmation());
            case Input.FirstEntryChosen chosen -> onFirstEntryChosen(chosen);
            case Input.PreVoteSwitched switched -> settings = settings.withPreVote(switched.on());
            case Input.WindowChanged changed -> settings = settings.withWindow(changed.window());
        }
    }

    private void onFromHost(Input.FromHost input) {
        switch (input) {
            case Input.Quiesced _ -> {
                quiescent = true;
                forgetFirstEntry();
            }
            case Input.Resumed(var silentNanos) -> {
                quiescent = false;
                silentNanos.forEach((peer, silence) -> role.onHostContact(peer, nowNanos - silence));
            }
            case Input.ElectionsAllowed(boolean allowed) -> electionTimer.setTurn(allowed);
            case Input.HostContact(NodeId peer, long nanos) -> role.onHostContact(peer, nanos);
            case Input.Crowded(boolean isCrowded) -> crowded = isCrowded;
            case Input.SkippedRoundsAllowed(boolean allowed) -> {
                if (role instanceof Leader leader) {
                    leader.allowSkippedRounds(allowed);
                }
            }
            case Input.SpaceNeeded _ -> snapshots.dropTrailing();
            case Input.FloorReached(long index) -> onFloorReached(index);
        }
    }

    private void onFloorReached(long index) {
        if (isWitness()) {
            snapshots.keepAfter(index);
        } else if (role instanceof Leader leader) {
            leader.witnessRules().onReleased(index);
        }
    }

    /** Frees the first entry once a membership entry is committed, because no later no-op repeats its payload. */
    private void forgetFirstEntry() {
        if (firstEntry().payload().length > 0
                && log.membershipIndex() > 0
                && log.membershipIndex() <= log.commitIndex()) {
            bootstrapping = bootstrapping.with(Bootstrapping.PLAIN.firstEntry());
        }
    }

    /**
     * A full cache lengthens every young collection, so a node keeps little more than its followers lack. A host has no memory for
     * thousands of entry caches, so it serves lagging followers from the storage.
     */
    private void evictUnneeded() {
        if (settings.options().hosted()) {
            log.evictCommitted(Long.MAX_VALUE, 0);
        } else {
            log.evictCommitted(role.replicatedIndex(), SPARE_CACHE_BYTES);
        }
    }

    private void onTimePassed(Input.TimePassed input) {
        assert input.nowNanos() - nowNanos >= 0 : "the clock went back from " + nowNanos + " to " + input.nowNanos();
        nowNanos = input.nowNanos();
        if (!quiescent) {
            role.onTimePassed();
        }
    }

    private void onPersisted(Input.Persisted input) {
        assert input.number() <= lastReadyNumber : "Ready " + input.number() + " was never taken";

        log.onPersisted(input.number());
        disk.onPersisted(input.number(), nowNanos);
        role.onPersisted(input.number());
        evictUnneeded();
    }

    private void onDiskSpaceChanged(Input.DiskSpaceChanged input) {
        disk.onDiskSpace(input.hasSpace());
        if (!input.hasSpace()) {
            role.onDiskFull();
        }
    }

    private void onChunkStored(Input.ChunkStored input) {
        snapshots.onChunkStored();
        role.onChunkStored(input);
    }

    private void onSnapshotReceived(Input.SnapshotReceived input) {
        snapshots.onReceived(input.snapshot());
        role.onSnapshotReceived(input.snapshot());
    }

    private void onFirstEntryChosen(Input.FirstEntryChosen input) {
        if (log.lastIndex() == 0) {
            bootstrapping = bootstrapping.with(input.entry());
            if (input.campaign() && electionTimer.mayBootstrapOnRequest()) {
                becomeCandidate(RequestVote.Cause.BOOTSTRAP);
            }
        }
    }

    /** Applies the term rules that all roles share, then dispatches the message to the role (section 3.3). */
    private void onReceived(Input.Received input) {
        Message message = input.message();
        if (!message.to().equals(self) || message.from().equals(self)) {
            return;
        }
        if (message instanceof RemovalInquiry inquiry) { // it has no term
            role.onRemovalInquiry(inquiry);
            return;
        }
        boolean isPreVoteMessage = message instanceof PreVote || message instanceof PreVoteReply;
        if (message.term() < currentTerm() && !isPreVoteMessage) {
            new StaleMessageHandler(this).handle(message);
            return;
        }
        if (message.term() > currentTerm() && !(message instanceof PreVote)) {
            if (role.ignores(message)) {
                return;
            }
            // "If RPC request or response contains term T > currentTerm: set currentTerm = T, convert to follower."
            long deadlineNanos = electionTimer.regularDeadline(role.deadlineAfterStepDown());
            setHardState(new HardState(message.term(), Optional.empty()));
            become(new Follower(this, null, deadlineNanos));
        }
        if (!leaderMessages.admit(message, nowNanos, settings.electionTimeoutNanos())) {
            return;
        }
        if (input.readiness() == Readiness.RESTORING && message instanceof AppendEntriesAccepted) {
            role.onRestoring(message.from()); // first, because the acknowledgement may commit the leader's removal
        }
        role.onMessage(message);
        if (input.readiness() != Readiness.READY && message instanceof HeartbeatReply reply) {
            role.onNotReady(reply, input.readiness());
        }
    }

    // --- state and actions for the roles ---

    CoreSettings settings() {
        return settings;
    }

    RaftLog log() {
        return log;
    }

    RandomGenerator random() {
        return random;
    }

    Role currentRole() {
        return role;
    }

    long nowNanos() {
        return nowNanos;
    }

    /** The number of the next Ready, which will carry the current step's writes. */
    long nextReadyNumber() {
        return lastReadyNumber + 1;
    }

    void send(Message message) {
        outbox.send(message);
    }

    void emit(CoreEvent coreEvent) {
        outbox.emit(coreEvent);
    }

    /**
     * The payload of a new leader's no-op. Only the payload at index 1 takes effect. In a later no-op, a payload signals that this leader
     * appends commands only after entry 1 has committed, so followers can infer that commit from a command. A membership entry allows the
     * same inference, so the payload is omitted once entry 1 has committed and the log has a membership entry.
     */
    byte[] noOpPayload() {
        return log.commitIndex() == 0 || log.membershipIndex() == 0
                ? firstEntry().payload()
                : new byte[0];
    }

    Bootstrapping.FirstEntry firstEntry() {
        return bootstrapping.firstEntry();
    }

    boolean hasNewStore() {
        return newStore;
    }

    boolean bootstrapsAutomatically() {
        return bootstrapping.automatic() && !isWitness();
    }

    ElectionTimer electionTimer() {
        return electionTimer;
    }

    LeaderMessageFilter leaderMessages() {
        return leaderMessages;
    }

    Snapshots snapshots() {
        return snapshots;
    }

    SuccessorMonitor successors() {
        return successors;
    }

    Outbox outbox() {
        return outbox;
    }

    DiskMonitor disk() {
        return disk;
    }

    /** Becomes a follower in the current term, keeping the vote. */
    void becomeFollower(@Nullable NodeId leader) {
        become(new Follower(this, leader, electionTimer.drawDeadline()));
    }

    /**
     * "To begin an election, a follower increments its current term and transitions to candidate state" (section 3.4).
     */
    void becomeCandidate(RequestVote.Cause cause) {
        assert !(role instanceof Leader) : "a leader steps down before it campaigns";

        setHardState(new HardState(currentTerm() + 1, Optional.of(self)));
        become(new Candidate(this, cause));
    }

    /** Casts this term's vote. */
    void vote(NodeId candidate) {
        assert votedFor().isEmpty() || votedFor().get().equals(candidate) : "votes twice in term " + currentTerm();
        if (votedFor().isEmpty()) {
            setHardState(new HardState(currentTerm(), Optional.of(candidate)));
        }
    }

    void become(Role next) {
        role.end();
        role = next;
        role.begin();
    }

    private void setHardState(HardState next) {
        assert next.currentTerm() >= currentTerm() : "the term never falls";

        hardState = next;
        hardStateUnwritten = true;
        electionTimer.cancelPendingCampaign(); // an election is under way
    }
}
