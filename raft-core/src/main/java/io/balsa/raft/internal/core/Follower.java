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
import io.balsa.raft.internal.core.message.RepairReply;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The role that replies to a leader, or waits for one (sections 3.3 and 3.4). A learner uses this role too, but never
 * starts an election.
 */
final class Follower extends Role {

    private final ForwardedReads reads;
    private final RepairBound repair;
    private @Nullable NodeId leader;
    private Optional<NodeId> knownLeader = Optional.empty(); // caches leader as an Optional, for every Ready
    private boolean leaderDead; // the transport has reported the leader as dead
    private long lastHeardNanos;
    private long round; // the highest heartbeat round received
    private long electionDeadlineNanos;
    private @Nullable Membership cachedMembership; // cachedIsVoter was computed from it
    private boolean cachedIsVoter;
    private long verifiedIndex; // the log is known to match the leader's up to here
    private long acknowledgedIndex; // according to the leader's heartbeats, this server has stored its log up to here
    private long readIndex; // the highest read index from this term's leader; the log may not reach it yet

    Follower(RaftCore core, @Nullable NodeId leader, long electionDeadlineNanos) {
        super(core);
        setLeader(leader);
        this.lastHeardNanos = core.nowNanos();
        this.electionDeadlineNanos = electionDeadlineNanos;
        this.reads = new ForwardedReads(core);
        this.repair = new RepairBound(core);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // an unchanged membership is the same object
    RaftRole kind() {
        if (cachedMembership != log.membership()) {
            cachedMembership = log.membership();
            cachedIsVoter = cachedMembership.isVoter(core.self());
        }
        return cachedIsVoter ? RaftRole.FOLLOWER : RaftRole.LEARNER;
    }

    @Override
    Optional<NodeId> leader() {
        return knownLeader;
    }

    private void setLeader(@Nullable NodeId id) {
        leader = id;
        knownLeader = Optional.ofNullable(id);
    }

    @Override
    boolean hasLiveLeader() {
        return leader != null
                && !leaderDead
                && (core.isQuiescent()
                        || core.nowNanos() - lastHeardNanos < core.settings().electionTimeoutNanos());
    }

    @Override
    long deadlineNanos() {
        return reads.earlierDeadline(electionDeadlineNanos);
    }

    /** A higher term does not prove that there is a leader, so the election timer keeps running. */
    @Override
    long deadlineAfterStepDown() {
        return electionDeadlineNanos;
    }

    @Override
    void end() {
        reads.failAll();
    }

    /** "If a follower receives no communication over a period of time …, it begins an election" (section 3.4). */
    @Override
    void onTimePassed() {
        if (core.nowNanos() - electionDeadlineNanos < 0) {
            reads.onTimePassed(leader);
        } else if (core.electionTimer().mayCampaign()) {
            core.electionTimer().campaign();
        } else {
            forgetLeader();
        }
    }

    /** The cluster may have no leader yet, so pre-vote early. If it has one, the other voters refuse the pre-vote. */
    @Override
    void onStarted() {
        if (!core.electionTimer().queueForTurn()) {
            electionDeadlineNanos = core.electionTimer().expedite(electionDeadlineNanos);
        }
    }

    /**
     * Skips the election timeout when the leader's process is reported dead. One server's evidence may be wrong, so
     * this server only sends and grants pre-votes: a majority must reach the same conclusion independently. If the
     * leader may hold a lease, this server still waits for it to expire: a leader that is only cut off goes on reading by it (ADR 33).
     */
    @Override
    void onPeerGone(NodeId peer) {
        if (peer.equals(leader) && !leaderDead) {
            leaderDead = true;
            core.electionTimer().onLeaderDead(peer);
            electionDeadlineNanos = core.electionTimer().expedite(electionDeadlineNanos);
        }
    }

    /** A server that cannot campaign forgets a silent leader, so that it does not redirect clients there. */
    private void forgetLeader() {
        setLeader(null);
        reads.failAll();
        electionDeadlineNanos = core.electionTimer().drawDeadline();
    }

    /** AppendEntries RPC, receiver implementation (figure 3.1, section 3.5). */
    @Override
    void onAppendEntries(AppendEntries request) {
        assert request.term() == core.currentTerm() : "the core drops or adopts any other term";
        follow(request.from());

        if (log.isFromDeposedLeader(request)) {
            return;
        }

        if (lacksSpaceFor(request)) { // the leader will resend the entries
            return;
        }

        // Committed entries never change (section 3.6.3), so this request is delayed or the leader's nextIndex is too
        // low. Check that its entries match the committed ones, and report the commit index.
        if (request.previous().index() < log.commitIndex()) {
            log.compareWithCommitted(request.previous(), request.runs());
            accept(request.from(), log.commitIndex());
            return;
        }

        // "Reply false if log doesn't contain an entry at prevLogIndex whose term matches prevLogTerm."
        if (!log.contains(request.previous())) {
            if (request.previous().index() > 0) {
                log.compareWithCommitted(request.previous());
                onMissing(request.previous().index());
            }
            reject(request);
            return;
        }

        boolean isLossKnown = log.repairCovers(acknowledgedIndex, core.currentTerm()); // the merge may end that repair

        // "If an existing entry conflicts with a new one, delete the existing entry and all that follow it. Append any
        // new entries not already in the log."
        long deletedFrom = log.merge(request.runs());
        core.outbox().dropAcknowledgementsFrom(deletedFrom);
        if (!isLossKnown) {
            onMissing(deletedFrom);
        }

        // "Set commitIndex = min(leaderCommit, index of last new entry)." The log's own last index would be wrong:
        // entries after the new ones may come from a deposed leader.
        verifiedIndex = Math.max(verifiedIndex, request.lastIndex());
        log.commitTo(Math.min(request.leaderCommit(), request.lastIndex()));
        commitToReadIndex();
        accept(request.from(), request.lastIndex());
    }

    private void follow(NodeId sender) {
        if (leader != null && !leader.equals(sender)) {
            throw SafetyViolation.contradiction(
                    "nodes " + leader.value() + " and " + sender.value() + " both lead term " + core.currentTerm());
        }
        if (leader == null) {
            setLeader(sender);
        }
        leaderDead = false;
        core.electionTimer().onLeaderContact();
        lastHeardNanos = core.nowNanos();
        electionDeadlineNanos = core.electionTimer().drawDeadline();
    }

    /**
     * Whether the disk is too far behind, or full. A leader sends one oversized entry at a time, but each new leader could add another
     * while the disk stalls.
     */
    private boolean lacksSpaceFor(AppendEntries request) {
        return log.isDiskFarBehind()
                || ((core.disk().isFull() || log.awaitsOversizedWrites()) && log.wouldAppendCommands(request.runs()));
    }

    private void accept(NodeId leader, long matchIndex) {
        assert matchIndex <= log.lastIndex() : "only an entry of the log can be acknowledged";

        core.send(new AppendEntriesAccepted(core.currentTerm(), core.self(), leader, matchIndex, core.storeId()));
    }

    /**
     * Rejects the request with a hint at where the logs may still match, so that the leader can skip a whole term at a
     * time (section 3.5). During a repair the leader takes the hint as its match index, so the hint skips a conflicting tail.
     */
    private void reject(AppendEntries request) {
        LogPosition previous = request.previous();
        boolean skipsTail = log.isUnderRepair() && previous.index() <= log.lastIndex();
        LogPosition hint = log.lastPositionWithin(skipsTail ? log.commitIndex() : previous.index(), previous.term());
        core.send(new AppendEntriesRejected(
                core.currentTerm(), core.self(), request.from(), previous.index(), hint, log.isUnderRepair()));
    }

    /**
     * Begins a repair if the log lacks the leader's entry at an index that this server has acknowledged (ADR 133). The leader may have
     * counted that copy to commit. A vote by the shorter log could then elect a server that lacks a committed entry.
     */
    private void onMissing(long index) {
        if (index <= acknowledgedIndex) {
            log.beginRepair(new LogPosition(acknowledgedIndex, core.currentTerm()));
        }
    }

    /**
     * Reports lost entries without waiting for an AppendEntries, which an idle leader would never send. The report rejects nothing,
     * because the heartbeat may have overtaken the entries that repair the loss.
     */
    private void reportLostEntries(NodeId leader, long afterIndex) {
        core.send(new AppendEntriesRejected(
                core.currentTerm(),
                core.self(),
                leader,
                AppendEntriesRejected.NO_REQUEST,
                log.positionAt(afterIndex),
                /* lost= */ true));
    }

    /**
     * A heartbeat's commit index never exceeds what this server has acknowledged. But the server may have lost its disk
     * since and may now hold different entries, so it commits only the prefix known to match the leader's log. An entry
     * of the current term proves that match for everything before it.
     */
    @Override
    void onHeartbeat(Heartbeat request) {
        assert request.term() == core.currentTerm() : "the core drops or adopts any other term";

        follow(request.from());
        long matchingIndex = log.last().term() == core.currentTerm() ? log.lastIndex() : verifiedIndex;
        log.commitTo(Math.min(request.leaderCommit(), matchingIndex));
        replyToRound(request.from(), request.round());
        if (!core.hasNewStore()) {
            acknowledgedIndex = Math.max(acknowledgedIndex, request.leaderCommit());
        }
        onMissing(log.lastIndex() + 1);
        if (acknowledgedIndex > Math.max(matchingIndex, log.commitIndex())) {
            // The log is too short, or its tail may conflict. The leader's next probe shows whether it does.
            reportLostEntries(request.from(), Math.min(log.lastIndex(), acknowledgedIndex - 1));
        } else if (log.isUnderRepair()) {
            reportLostEntries(request.from(), log.lastIndex());
        }
        repair.sendRequest(request.from());
        round = Math.max(round, request.round());
    }

    private void replyToRound(NodeId to, long heartbeatRound) {
        long promiseNanos = core.electionTimer().leasePromiseNanos();
        core.send(
                new HeartbeatReply(core.currentTerm(), core.self(), to, heartbeatRound, core.storeId(), promiseNanos));
    }

    /** Repeats the latest reply, which now reports the full disk. The leader would otherwise append commands until its next round. */
    @Override
    void onDiskFull() {
        if (leader != null && round > 0) {
            replyToRound(leader, round);
        }
    }

    @Override
    void onRepairReply(RepairReply reply) {
        repair.onReply(reply);
    }

    @Override
    void onPersisted(long number) {
        repair.finishIfReached();
    }

    /**
     * InstallSnapshot RPC, receiver implementation (figure 5.3). The snapshot is skipped if its last entry is already
     * committed here, or is in the log.
     */
    @Override
    void onInstallSnapshot(InstallSnapshot request) {
        assert request.term() == core.currentTerm() : "the core drops or adopts any other term";

        follow(request.from());
        SnapshotInfo snapshot = request.snapshot();
        log.compareWithCommitted(snapshot.last());
        request.terms().boundaries().forEach(log::compareWithCommitted);
        if (log.contains(snapshot.last())) {
            log.commitTo(snapshot.index());
        }
        if (snapshot.index() <= log.commitIndex()) {
            accept(request.from(), log.commitIndex());
        } else {
            onMissing(snapshot.index());
            store(request);
        }
    }

    private void store(InstallSnapshot chunk) {
        int windowBytes = core.settings().options().snapshotWindowBytes();
        if (chunk.data().size() == 0 && windowBytes > 0) {
            core.send(
                    InstallSnapshotReply.announcingWindow(core.currentTerm(), core.self(), chunk.from(), windowBytes));
        }
        core.snapshots().store(chunk, windowBytes);
    }

    @Override
    void onChunkStored(Input.ChunkStored input) {
        if (leader != null) {
            core.send(new InstallSnapshotReply(
                    core.currentTerm(), core.self(), leader, input.snapshot().last(), input.received()));
        }
    }

    /** The acknowledgement is held back until the installation is durable. */
    @Override
    void onSnapshotReceived(SnapshotInfo snapshot) {
        onMissing(log.lastIndex() + 1); // the snapshot may have replaced a longer, conflicting tail
        verifiedIndex = Math.max(verifiedIndex, snapshot.index());
        if (leader != null) {
            accept(leader, snapshot.index());
        }
    }

    /** "TimeoutNow … causes the target to start an election immediately" (section 3.10), without a pre-vote. */
    @Override
    void onTimeoutNow(TimeoutNow request) {
        assert request.term() == core.currentTerm() : "the core drops or adopts any other term";

        if (request.from().equals(leader) && core.electionTimer().mayAcceptTransfer()) {
            core.becomeCandidate(RequestVote.Cause.TRANSFER);
        }
    }

    @Override
    boolean canQuiesce(Set<NodeId> followers) {
        return leader != null && !leaderDead && reads.isEmpty();
    }

    @Override
    long heartbeatRound() {
        return round;
    }

    @Override
    void onHostContact(NodeId peer, long nanos) {
        if (peer.equals(leader)) {
            core.leaderMessages().onHostContact(nanos);
        }
        if (peer.equals(leader) && nanos - lastHeardNanos > 0) {
            electionDeadlineNanos += nanos - lastHeardNanos;
            lastHeardNanos = nanos;
        }
    }

    @Override
    void onVoteGranted() {
        electionDeadlineNanos = core.electionTimer().drawDeadline();
    }

    @Override
    void onReadRequested(Input.ReadRequested input) {
        if (leader == null) {
            super.onReadRequested(input);
        } else {
            reads.sendRequest(input.read(), leader);
        }
    }

    @Override
    void onReadReply(ReadReply reply) {
        assert reply.term() == core.currentTerm() : "the core drops or adopts any other term";

        if (reply.from().equals(leader)) {
            readIndex = Math.max(readIndex, reply.index());
            commitToReadIndex();
            reads.onReply(reply);
        }
    }

    /** A read index is committed, so advance the commit index as far as this log is known to match the leader's. */
    private void commitToReadIndex() {
        log.commitTo(Math.min(readIndex, verifiedIndex));
    }
}
