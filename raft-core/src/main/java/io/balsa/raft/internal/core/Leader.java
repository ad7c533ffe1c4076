package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.InstallSnapshotReply;
import io.balsa.raft.internal.core.message.ReadReply;
import io.balsa.raft.internal.core.message.ReadRequest;
import io.balsa.raft.internal.core.message.RepairReply;
import io.balsa.raft.internal.core.message.RepairRequest;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The role that accepts proposals and reads, replicates the log and commits entries (sections 3.5, 3.6 and 6.4). */
final class Leader extends Role {

    private static final int FULL_DISK_COMMIT_TIMEOUTS = 3;
    private static final int HOSTED_HEARTBEAT_SLOTS = 2;

    private final Replicator replicator;
    private final CommitTracker commitTracker;
    private final CommitStall commitStall;
    private final ReadQueue reads;
    private final ProposalQuota quota;
    private final Lease lease;
    private final Transfer transfer;
    private final MembershipChanger changer;
    private final StoreTracker stores;
    private final WitnessRules witnessRules;
    private final WitnessSpace witnessSpace;
    private final Optional<NodeId> self;
    private final long electedNanos;
    private long heartbeatDeadlineNanos;
    private long quorumDeadlineNanos; // cached; it only grows while the membership is unchanged
    private long quorumMembershipIndex = -1; // the membership that quorumDeadlineNanos was computed for
    private long round; // the latest heartbeat round
    private long roundNanos; // when that round was sent
    private long repairRound; // the latest round after which a follower has rejected entries or reported their loss
    private @Nullable BusyRounds busyRounds; // null unless the runtime lets this leader skip rounds
    private boolean hasSeenFullDisk; // a follower has reported one in this term
    private long hadSpaceNanos; // when a quorum was last seen to have space
    private long committedMembershipIndex = -1; // the latest membership known in this term to be committed

    /** @param voterStores the stores that have voted, if the election needed every voter */
    Leader(RaftCore core, Map<NodeId, Long> voterStores) {
        super(core);
        self = Optional.of(core.self());
        electedNanos = core.nowNanos();
        replicator = new Replicator(core);
        commitTracker = new CommitTracker(core);
        reads = new ReadQueue(core);
        quota = new ProposalQuota(core.settings().maxUncommittedBytes());
        lease = new Lease(core.settings().options());
        witnessRules = new WitnessRules(core, this);
        witnessSpace = new WitnessSpace(core, replicator, witnessRules);
        transfer = new Transfer(core, replicator, lease, witnessRules);
        commitStall = new CommitStall(core, replicator, transfer.ranking());
        changer = new MembershipChanger(core, this);
        stores = new StoreTracker(core, this, voterStores);
    }

    @Override
    RaftRole kind() {
        return RaftRole.LEADER;
    }

    @Override
    Optional<NodeId> leader() {
        return self;
    }

    /** Always true, so that candidates cannot depose a healthy leader. An unhealthy one steps down by itself. */
    @Override
    boolean hasLiveLeader() {
        return true;
    }

    @Override
    long deadlineNanos() {
        long earliest = heartbeatDeadlineNanos;
        if (core.settings().checkQuorum() && quorumDeadlineNanos() - earliest < 0) {
            earliest = quorumDeadlineNanos();
        }
        earliest = replicator.feeder().earlierDeadline(replicator.followers(), earliest);
        return transfer.earlierDeadline(changer.earlierDeadline(earliest));
    }

    /**
     * "Each leader commits a blank no-op entry into the log at the start of its term" (section 6.4). It commits the
     * entries left by earlier leaders, and reads wait for it.
     */
    @Override
    void begin() {
        assert log.last().term() < core.currentTerm() : "only its one leader creates the entries of a term";

        append(EntryRun.of(log.lastIndex() + 1, core.currentTerm(), EntryKind.NO_OP, List.of(core.noOpPayload())));
        if (log.lastIndex() == 1) {
            log.setInitialStores(core.firstEntry().stores());
        }
        heartbeat();
    }

    @Override
    void end() {
        reads.failAll();
        changer.end();
        core.successors().onLeadershipEnded(transfer);
        transfer.end();
    }

    @Override
    void onTimePassed() {
        transfer.onTimePassed();
        if (core.disk().isSlow(core.nowNanos()) && !core.electionTimer().isOnlyVoter()) {
            // This leader cannot persist entries, and its heartbeats would prevent a healthier server's election.
            core.becomeFollower(null);
        } else if (core.settings().checkQuorum() && core.nowNanos() - quorumDeadlineNanos() >= 0) {
            // "A leader steps down if an election timeout elapses without a successful round of heartbeats to a
            // majority of its cluster" (section 6.2).
            core.becomeFollower(null);
        } else if (isBlockedByFullDisks()) {
            core.electionTimer().backOff();
            core.becomeFollower(null);
        } else if (isBlockedByItsLinks()) {
            core.electionTimer().yieldToOthers();
            core.becomeFollower(null);
        } else if (core.nowNanos() - heartbeatDeadlineNanos >= 0) {
            commitStall.onHeartbeat();
            heartbeat();
        }
    }

    /**
     * Whether this leader has a full disk and has failed to commit its no-op in time. Followers with full disks refuse
     * the commands that precede the no-op, so the leader may never commit or serve a read. Another node could do both,
     * if its log ends at an entry that a majority already has (ADR 84).
     */
    private boolean isBlockedByFullDisks() {
        return core.disk().isFull()
                && !commitTracker.hasCommittedInTerm()
                && !core.electionTimer().isOnlyVoter()
                && core.nowNanos() - electedNanos
                        >= FULL_DISK_COMMIT_TIMEOUTS * core.settings().electionTimeoutNanos();
    }

    /**
     * Whether this leader's entries reach no quorum, while the other voters are ready and could elect one of themselves. They lack its
     * entries, so no transfer is possible. The wait allows for two slow syncs in a row. On a host, other groups may fill the link.
     */
    private boolean isBlockedByItsLinks() {
        CoreSettings settings = core.settings();
        long patienceNanos =
                Math.max(settings.options().silenceNanos(), settings.options().maxSyncNanos());
        if (commitStall.nanos() / 2 < patienceNanos || settings.options().hosted()) {
            return false;
        }
        List<NodeId> ready = readySuccessors();
        return Quorum.reached(log.membership(), id -> ready.contains(id) || isVotingWitness(id));
    }

    /** A witness is never ready to lead, but it helps to elect a voter that is. */
    private boolean isVotingWitness(NodeId id) {
        return witnessRules.isWitness(id) && replicator.confirmedRound(id) > 0 && isWorking(id);
    }

    /**
     * The time at which a majority will have been silent for an election timeout. The cached value may be too early, so
     * it is recomputed whenever it would be the next deadline.
     */
    private long quorumDeadlineNanos() {
        if (quorumMembershipIndex != log.membershipIndex()
                || quorumDeadlineNanos - heartbeatDeadlineNanos < 0
                || quorumDeadlineNanos - core.nowNanos() <= 0) {
            quorumMembershipIndex = log.membershipIndex();
            quorumDeadlineNanos = exactQuorumDeadlineNanos();
        }
        return quorumDeadlineNanos;
    }

    private long exactQuorumDeadlineNanos() {
        // Times are relative to now, so that they compare correctly for any clock origin.
        long silence = -Quorum.highestReached(
                log.membership(), id -> id.equals(core.self()) ? 0 : replicator.lastHeardNanos(id) - core.nowNanos());
        return core.nowNanos() - silence + core.settings().electionTimeoutNanos();
    }

    private void heartbeat() {
        hadSpaceNanos = quorumLacksSpace() ? hadSpaceNanos : core.nowNanos();
        sendHeartbeats();
        replicator.checkFollowers();
        transfer.advance(true);
        transfer.offerIfDiskFull();
        if (changer.canAppend() && !transfer.isInProgress()) {
            stores.nextMembership().ifPresent(this::append);
        }
    }

    /** A host's leaders send their heartbeats at a few common times, so that one packet carries many of them. */
    private long heartbeatSlotBefore(long nanos) {
        long slotNanos = core.settings().options().hosted()
                ? core.settings().heartbeatIntervalNanos() / HOSTED_HEARTBEAT_SLOTS
                : 0;
        return slotNanos == 0 ? nanos : nanos - Math.floorMod(nanos, slotNanos);
    }

    private void sendHeartbeats() {
        round++;
        roundNanos = core.nowNanos();
        heartbeatDeadlineNanos = heartbeatSlotBefore(roundNanos + core.heartbeatIntervalNanos());
        lease.onRoundStarted(round, core.nowNanos());
        replicator.onRoundStarted(round);
        for (Progress follower : replicator.followers()) {
            long leaderCommit = Math.min(follower.matchIndex(), log.commitIndex());
            core.send(new Heartbeat(core.currentTerm(), core.self(), follower.id(), leaderCommit, round));
        }
    }

    void allowSkippedRounds(boolean allowed) {
        busyRounds = allowed ? new BusyRounds(core) : null;
    }

    boolean maySkipRounds() {
        return busyRounds != null;
    }

    private void postponeRound(BusyRounds busy) {
        long nanos = heartbeatSlotBefore(busy.nextRoundNanos(roundNanos));
        if (nanos - heartbeatDeadlineNanos > 0 && !needsEveryRound()) {
            heartbeatDeadlineNanos = nanos;
        }
    }

    /** Whether anything waits for a round or for its replies. */
    private boolean needsEveryRound() {
        boolean needs = core.settings().options().leaseNanos() > 0
                || repairRound == round
                || core.disk().isFull()
                || transfer.isInProgress()
                || !changer.isIdle()
                || !stores.isIdle();
        for (Progress follower : replicator.followers()) {
            needs = needs
                    || follower.isLeaving()
                    || follower.hasLostStore()
                    || follower.confirmedRound() < round
                    || stores.awaitsPromotion(follower.id())
                    || transfer.ranking().reported(follower) != Readiness.READY;
        }
        return needs;
    }

    // --- proposals ---

    /** "If command received from client: append entry to local log, respond after entry applied" (figure 3.1). */
    @Override
    void onProposed(Input.Proposed input) {
        assert log.last().term() == core.currentTerm() : "a leader's log ends in its own term";

        if (transfer.pausesCommands()
                || core.disk().isFull()
                || (RaftLog.isCommand(input.kind()) && quorumLacksSpace())) {
            core.emit(new CoreEvent.ProposalsRefused(input.batch(), 0, transfer.proposalRefusal()));
            return;
        }
        List<byte[]> commands = input.commands();
        long firstIndex = log.lastIndex() + 1;
        int taken = 0;
        while (taken < commands.size() && !quota.isExhausted() && !log.isDiskFarBehind()) {
            int count = countForOneRun(commands, taken);
            append(EntryRun.of(
                    log.lastIndex() + 1, core.currentTerm(), input.kind(), commands.subList(taken, taken + count)));
            taken += count;
        }
        if (taken > 0) {
            core.emit(new CoreEvent.Appended(input.batch(), firstIndex, core.currentTerm(), taken));
            if (busyRounds != null) {
                busyRounds.onAppend(log.lastIndex());
                postponeRound(busyRounds);
            }
        }
        if (taken < commands.size()) {
            core.emit(new CoreEvent.ProposalsRefused(input.batch(), taken, CoreEvent.Refusal.OVERLOADED));
        }
    }

    /**
     * Whether so many voters report a full disk that no command could commit. They would drop the command and with it every later entry,
     * so no later leader with this log could commit its no-op and serve reads (ADR 187). A silent voter may have space by now.
     *
     * <p>A witness reports a full disk early, and goes on storing. Only refusals save its headroom, so a voter that does not
     * {@linkplain WitnessSpace keep up} counts as full while the witness does.
     */
    boolean quorumLacksSpace() {
        if (!hasSeenFullDisk) {
            return false;
        }
        boolean witnessIsShort = hasShortWitness();
        return Quorum.impossible(
                log.membership(), id -> reportsFullDisk(id) || (witnessIsShort && !witnessSpace.keepsUp(id)));
    }

    private boolean hasShortWitness() {
        if (hasSeenFullDisk) {
            for (Progress follower : replicator.followers()) {
                NodeId id = follower.id();
                if (witnessRules.isWitness(id) && log.membership().isVoter(id) && reportsFullDisk(id)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** The full voters that must catch up before a short witness lets commands go on; empty while it does. */
    List<NodeId> awaitedForWitness() {
        if (!hasShortWitness() || !quorumLacksSpace()) {
            return List.of();
        }
        return replicator.followers().stream()
                .map(Progress::id)
                .filter(id -> log.membership().isVoter(id) && !witnessRules.isWitness(id))
                .filter(id -> reportsFullDisk(id) || !witnessSpace.keepsUp(id))
                .toList();
    }

    /** Until an entry of this term is committed, a membership that this leader has never seen may still take effect. */
    long committedWithoutWitness() {
        return hasCommittedInTerm() ? witnessSpace.committedWithoutWitness() : 0;
    }

    /** Whether that has lasted for the silence threshold. A follower that compacts its log has space again much sooner. */
    boolean quorumLacksSpaceForLong() {
        return quorumLacksSpace()
                && core.nowNanos() - hadSpaceNanos >= core.settings().options().silenceNanos();
    }

    private boolean reportsFullDisk(NodeId id) {
        Progress follower = replicator.follower(id);
        return follower != null
                && core.nowNanos() - follower.lastHeardNanos() < core.settings().electionTimeoutNanos()
                && lastReportedFullDisk(id);
    }

    /** Only the reply to a later heartbeat withdraws that report, so the heartbeats must not stop while it stands. */
    private boolean lastReportedFullDisk(NodeId id) {
        Progress follower = replicator.follower(id);
        return follower != null && transfer.ranking().reported(follower) == Readiness.DISK_FULL;
    }

    /** The number of commands that fit into one message; at least one. */
    private int countForOneRun(List<byte[]> commands, int from) {
        long size = EntryRun.HEADER_BYTES;
        int count = 0;
        while (from + count < commands.size() && count < EntryRun.MAX_COUNT) {
            size += Integer.BYTES + (long) commands.get(from + count).length;
            if (count > 0 && size > core.settings().maxBatchBytes()) {
                break;
            }
            count++;
        }
        return count;
    }

    private void append(EntryRun run) {
        log.append(run);
        witnessSpace.onAppended(run.sizeBytes());
        if (run.sizeBytes() <= core.settings().options().oversizedBytes()) {
            quota.add(run.lastIndex(), run.sizeBytes());
        }
    }

    /** Appends a membership, which takes effect immediately (section 4.1). */
    void append(Membership membership) {
        byte[] payload = stores.withInitialStores(membership).encode();
        append(EntryRun.of(log.lastIndex() + 1, core.currentTerm(), EntryKind.MEMBERSHIP, List.of(payload)));
        replicator.onMembershipChanged();
        witnessRules.onMembershipAppended();
    }

    // --- replication ---

    @Override
    void onAppendEntriesAccepted(AppendEntriesAccepted reply) {
        assert reply.term() == core.currentTerm() : "the core drops or adopts any other term";

        replicator.onAccepted(reply);
        if (busyRounds != null && busyRounds.onAccepted(reply.matchIndex(), replicator.followers())) {
            postponeRound(busyRounds);
        }
        advanceCommit();
    }

    @Override
    void onAppendEntriesRejected(AppendEntriesRejected reply) {
        assert reply.term() == core.currentTerm() : "the core drops or adopts any other term";

        repairRound = round;
        replicator.onRejected(reply);
    }

    @Override
    void onRepairRequest(RepairRequest request) {
        core.send(new RepairReply(core.currentTerm(), core.self(), request.from(), request.id(), log.lastIndex()));
    }

    @Override
    void onCommitAwaited(Input.CommitAwaited input) {
        Progress follower = replicator.follower(input.follower());
        if (follower != null) {
            follower.awaitCommit(Math.min(input.index(), log.commitIndex()));
        }
    }

    @Override
    void onPersisted(long number) {
        advanceCommit();
    }

    @Override
    boolean awaitsSync() {
        return log.durableIndex() < log.lastIndex()
                && commitTracker.storedOnQuorum(replicator, log.lastIndex())
                        > Math.min(log.commitIndex(), log.durableIndex());
    }

    @Override
    boolean awaitsAcknowledgements() {
        return log.commitIndex() < log.lastIndex()
                || !replicator.hasSentEverything()
                || !changer.isIdle()
                || transfer.isInProgress();
    }

    private void advanceCommit() {
        while (core.currentRole() == this && !witnessRules.holdsCommits() && commitTracker.advance(replicator)) {
            quota.freeUpTo(log.commitIndex());
            changer.onCommitted();
            if (log.membershipIndex() <= log.commitIndex() && log.membershipIndex() != committedMembershipIndex) {
                committedMembershipIndex = log.membershipIndex();
                onMembershipCommitted();
            }
        }
    }

    /**
     * "A leader that is removed from the configuration steps down once the C_new entry is committed" (section 4.2.2).
     * It first asks a successor to campaign, which saves an election timeout.
     */
    private void onMembershipCommitted() {
        replicator.onMembershipCommitted();
        if (!log.membership().isVoter(core.self())) {
            sendHeartbeats();
            transfer.transferAfterRemoval();
            core.becomeFollower(null);
        }
    }

    @Override
    void onLoaded(Input.Loaded input) {
        replicator.onLoaded(input);
    }

    @Override
    void onChunkLoaded(Input.ChunkLoaded input) {
        Progress follower = replicator.follower(input.load().follower());
        if (follower != null) {
            replicator.feeder().onChunkLoaded(follower, input);
        }
    }

    @Override
    void onInstallSnapshotReply(InstallSnapshotReply reply) {
        assert reply.term() == core.currentTerm() : "the core drops or adopts any other term";

        Progress follower = replicator.recordContact(reply.from());
        if (follower != null) {
            replicator.feeder().onReply(follower, reply);
        }
    }

    int pendingChunks(NodeId id) {
        Progress follower = replicator.follower(id);
        return follower == null ? 0 : replicator.feeder().pendingChunks(follower);
    }

    @Override
    long replicatedIndex() {
        long index = Long.MAX_VALUE;
        for (Progress follower : replicator.followers()) {
            index = Math.min(index, follower.matchIndex());
        }
        return index;
    }

    /** Followers that are receiving a snapshot need the entries after it. */
    @Override
    long compactableTo(long index) {
        return replicator.feeder().compactableTo(replicator.followers(), index);
    }

    @Override
    void onUnreachable(NodeId peer) {
        replicator.onUnreachable(peer);
    }

    @Override
    void onHeartbeatReply(HeartbeatReply reply) {
        assert reply.term() == core.currentTerm() : "the core drops or adopts any other term";

        replicator.onHeartbeatReply(reply);
        if (witnessRules.endOverdueHold()) {
            advanceCommit();
        }
    }

    // --- reads ---

    @Override
    void onReadRequested(Input.ReadRequested input) {
        OptionalLong untilNanos = input.lease() ? leaseUntilNanos() : OptionalLong.empty();
        if (untilNanos.isPresent()) {
            core.emit(new CoreEvent.LeaseReady(input.read(), log.commitIndex(), untilNanos.getAsLong()));
        } else {
            reads.add(core.self(), input.read());
        }
    }

    OptionalLong leaseUntilNanos() {
        long confirmed = leaseRound();
        if (core.settings().checkQuorum()
                && commitTracker.hasCommittedInTerm()
                && lease.holds(confirmed, round, core.nowNanos())) {
            return OptionalLong.of(lease.untilNanos(confirmed));
        }
        return OptionalLong.empty();
    }

    /** The latest heartbeat round that a quorum has acknowledged. */
    private long confirmedRound() {
        return Quorum.highestReached(
                log.membership(), id -> id.equals(core.self()) ? round : replicator.confirmedRound(id));
    }

    /** The latest heartbeat round that a quorum has acknowledged with a lease promise. */
    private long leaseRound() {
        return Quorum.highestReached(
                log.membership(), id -> id.equals(core.self()) ? round : replicator.leaseRound(id));
    }

    @Override
    void onReadRequest(ReadRequest request) {
        assert request.term() == core.currentTerm() : "the core drops or adopts any other term";

        if (log.membership().contains(request.from())) {
            reads.add(request.from(), request.id());
        }
    }

    /** Starts one heartbeat round for all new reads, and sends all new entries to each follower together. */
    @Override
    void flush() {
        if (commitTracker.hasCommittedInTerm() && reads.startRound(round + 1)) {
            heartbeat();
        }
        if (reads.awaitsConfirmation()) {
            reads.takeConfirmed(confirmedRound()).forEach(this::completeRead);
        }
        changer.advancePending();
        if (stores.canFillSeat() && changer.canAppend() && !transfer.isInProgress()) {
            stores.nextMembership().ifPresent(this::append);
        }
        transfer.advance(false);
        replicator.replicate();
        if (hasShortWitness() && !quorumLacksSpace()) {
            hadSpaceNanos = core.nowNanos(); // a slow voter may keep up only between two heartbeats
        }
        witnessSpace.endWindowIfFull();
    }

    private void completeRead(ReadQueue.Read read) {
        assert read.index() <= log.commitIndex() : "a read index is a commit index";

        if (read.reader().equals(core.self())) {
            core.emit(new CoreEvent.ReadReady(read.id(), read.index()));
        } else {
            core.send(new ReadReply(core.currentTerm(), core.self(), read.reader(), read.id(), read.index()));
        }
    }

    // --- quiescence ---

    @Override
    boolean canQuiesce(Set<NodeId> followers) {
        return !reads.awaitsConfirmation()
                && !transfer.isInProgress()
                && changer.isIdle()
                && stores.isIdle()
                && followers.stream().noneMatch(stores::awaitsPromotion)
                && followers.stream().noneMatch(this::lastReportedFullDisk)
                && replicator.followers().stream().noneMatch(Progress::isLeaving)
                && followers.stream().allMatch(id -> replicator.matchIndex(id) == log.lastIndex())
                && Quorum.highestReached(
                                log.membership(), id -> id.equals(core.self()) || followers.contains(id) ? 1 : 0)
                        == 1;
    }

    @Override
    long heartbeatRound() {
        return round;
    }

    @Override
    void onHostContact(NodeId peer, long nanos) {
        Progress follower = replicator.follower(peer);
        if (follower != null && nanos - follower.lastHeardNanos() > 0) {
            follower.recordContact(nanos);
        }
    }

    // --- messages from a second leader ---

    @Override
    void onAppendEntries(AppendEntries request) {
        throw twoLeaders(request.from());
    }

    @Override
    void onHeartbeat(Heartbeat request) {
        throw twoLeaders(request.from());
    }

    private SafetyViolation twoLeaders(NodeId other) {
        return SafetyViolation.contradiction(
                "nodes " + core.self().value() + " and " + other.value() + " both lead term " + core.currentTerm());
    }

    @Override
    void onInstallSnapshot(InstallSnapshot request) {
        throw twoLeaders(request.from());
    }

    // --- membership and transfer ---

    @Override
    void onChangeRequested(Input.ChangeRequested input) {
        changer.onRequested(input);
        advanceCommit(); // a smaller quorum may already hold the pending entries
    }

    @Override
    void onTransferRequested(Input.TransferRequested input) {
        if (transfer.onRequested(input, changer.awaitsCommit())) {
            sendHeartbeats();
        }
    }

    @Override
    void onNotReady(HeartbeatReply reply, Readiness readiness) {
        hasSeenFullDisk |= readiness == Readiness.DISK_FULL;
        transfer.ranking().onNotReady(reply.from(), reply.round(), readiness);
    }

    @Override
    void onRestoring(NodeId id) {
        Progress follower = replicator.follower(id);
        if (follower != null) {
            follower.onRestoring(round);
        }
    }

    @Override
    void onPeerGone(NodeId peer) {
        transfer.ranking().onDead(peer);
    }

    boolean hasSuccessor() {
        SuccessorRanking ranking = transfer.ranking();
        return ranking.ranked().stream().anyMatch(id -> ranking.readiness(id).canServe());
    }

    List<NodeId> readySuccessors() {
        SuccessorRanking ranking = transfer.ranking();
        return ranking.ranked().stream()
                .filter(id -> ranking.readiness(id) == Readiness.READY && replicator.confirmedRound(id) > 0)
                .toList();
    }

    long commitStallNanos() {
        return commitStall.nanos();
    }

    boolean pausesCommands() {
        return transfer.pausesCommands();
    }

    boolean isTransferring() {
        return transfer.isInProgress();
    }

    boolean hasCommittedInTerm() {
        return commitTracker.hasCommittedInTerm();
    }

    boolean hasCaughtUp(NodeId id) {
        Progress follower = replicator.follower(id);
        return follower != null && isWorking(follower) && follower.hasCaughtUp(log.lastIndex(), core.nowNanos());
    }

    /** Whether this member replies from its recorded store and can store entries, or is the leader itself. */
    boolean isWorking(NodeId id) {
        Progress follower = replicator.follower(id);
        return follower == null ? id.equals(core.self()) : isWorking(follower);
    }

    private boolean isWorking(Progress follower) {
        return !follower.hasLostStore()
                && core.nowNanos() - follower.lastHeardNanos() < core.settings().electionTimeoutNanos()
                && !transfer.ranking().reported(follower).isUnable();
    }

    boolean isRestoring(NodeId id) {
        Progress follower = replicator.follower(id);
        return follower != null && transfer.ranking().reported(follower) == Readiness.RESTORING;
    }

    /** Sends heartbeats now, and returns their round. */
    long startRound() {
        sendHeartbeats();
        return round;
    }

    /** Whether a quorum and each of these followers have replied to this round of heartbeats, or to a later one. */
    boolean isConfirmed(long startedRound, Set<NodeId> followers) {
        return confirmedRound() >= startedRound
                && followers.stream().allMatch(id -> replicator.confirmedRound(id) >= startedRound);
    }

    /** Whether a quorum of this membership has replied, from intact stores, to this round or to a later one. */
    boolean isConfirmedBy(Membership membership, long startedRound) {
        return Quorum.reached(
                membership, id -> id.equals(core.self()) || replicator.confirmedRound(id) >= startedRound);
    }

    WitnessRules witnessRules() {
        return witnessRules;
    }

    Membership withKnownStores(Membership membership) {
        return stores.withKnownStores(membership);
    }

    @Nullable
    Progress follower(NodeId id) {
        return replicator.follower(id);
    }

    @Override
    List<PeerProgress> followerProgress() {
        return replicator.progress(transfer.ranking());
    }

    Collection<Progress> followers() {
        return replicator.followers();
    }
}
