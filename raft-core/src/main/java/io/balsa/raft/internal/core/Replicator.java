package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Replicates the leader's log to each follower. It probes until it finds where the logs match, then pipelines entries
 * (section 10.2.2). {@link SnapshotFeeder} serves followers that need compacted entries.
 */
final class Replicator {

    private final RaftCore core;
    private final RaftLog log;
    private final SnapshotFeeder feeder;
    private final SortedMap<NodeId, Progress> followers = new TreeMap<>();
    private long latestRound; // the latest heartbeat round

    /** "nextIndex[]: initialized to leader last log index + 1; matchIndex[]: initialized to 0" (figure 3.1). */
    Replicator(RaftCore core) {
        this.core = core;
        this.log = core.log();
        this.feeder = new SnapshotFeeder(core);
        onMembershipChanged();
    }

    /**
     * Starts replicating to new members, and marks removed ones as leaving so that they still learn of their removal.
     */
    void onMembershipChanged() {
        Membership membership = log.membership();
        for (Member member : membership.members().values()) {
            if (!member.id().equals(core.self())) {
                Progress follower = followers.computeIfAbsent(member.id(), this::newProgress);
                (follower.isLeaving() ? readmit(follower) : follower).updateLostStore(log.storeOf(member.id()));
            }
        }
        for (Progress follower : followers.values()) {
            if (!membership.contains(follower.id()) && !follower.isLeaving()) {
                follower.markLeaving();
            }
        }
    }

    /** A removed node may have deleted its store, so nothing that it acknowledged counts when it is added again. */
    private Progress readmit(Progress former) {
        Progress follower = newProgress(former.id());
        follower.rememberFormerStore(former, latestRound);
        followers.put(former.id(), follower);
        return follower;
    }

    private Progress newProgress(NodeId id) {
        return new Progress(id, log.lastIndex() + 1, core.nowNanos(), core.settings());
    }

    /** Gives removed followers two more election timeouts to learn that their removal is committed. */
    void onMembershipCommitted() {
        long stopNanos = core.nowNanos() + 2 * core.settings().electionTimeoutNanos();
        followers.values().forEach(follower -> follower.stopReplicatingAt(stopNanos));
    }

    /** Records the heartbeat round that is being sent. */
    void onRoundStarted(long round) {
        latestRound = round;
    }

    Collection<Progress> followers() {
        return followers.values();
    }

    @Nullable
    Progress follower(NodeId id) {
        return followers.get(id);
    }

    long matchIndex(NodeId id) {
        Progress follower = intactFollower(id);
        return follower == null ? 0 : follower.matchIndex();
    }

    long leaseRound(NodeId id) {
        Progress follower = intactFollower(id);
        return follower == null ? 0 : follower.leaseRound();
    }

    long confirmedRound(NodeId id) {
        Progress follower = intactFollower(id);
        return follower == null ? 0 : follower.confirmedRound();
    }

    /**
     * The last contact that counts for CheckQuorum. It stops advancing when the follower loses its store, which leaves
     * one election timeout to demote the follower.
     */
    long lastHeardNanos(NodeId id) {
        Progress follower = followers.get(id);
        return follower == null ? core.nowNanos() - Long.MAX_VALUE / 4 : follower.lastQuorumContactNanos();
    }

    /** The follower, or null if it is unknown or has lost its store. */
    private @Nullable Progress intactFollower(NodeId id) {
        Progress follower = followers.get(id);
        return follower == null || follower.hasLostStore() ? null : follower;
    }

    /** Sends each follower the entries or snapshot chunk that it lacks, as far as flow control allows. */
    void replicate() {
        for (Progress follower : followers.values()) {
            while (!follower.isPaused(window()) && hasMessageFor(follower)) {
                sendNext(follower);
            }
            feeder.feed(follower);
        }
    }

    /** Whether every follower is in REPLICATE mode and has been sent the whole log. */
    boolean hasSentEverything() {
        for (Progress follower : followers.values()) {
            if (follower.mode() != Progress.Mode.REPLICATE || hasMessageFor(follower)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Whether the follower needs entries, a probe or a commit index that it is waiting for. The commit index is sent by
     * itself only once the whole log is committed. Until then, the next message with entries may carry it.
     */
    private boolean hasMessageFor(Progress follower) {
        return follower.nextIndex() <= log.lastIndex()
                || follower.mode() == Progress.Mode.PROBE
                || (follower.awaitsCommit() && log.commitIndex() == log.lastIndex());
    }

    private void sendNext(Progress follower) {
        long next = follower.nextIndex();
        if (next <= log.baseIndex()) {
            Optional<SnapshotInfo> snapshot = log.snapshot();
            follower.becomeSnapshot(snapshot.orElseThrow(), core.nowNanos(), core.settings());
        } else if (next > log.lastIndex()) {
            send(follower, List.of());
        } else if (log.isCached(next)) {
            send(
                    follower,
                    log.cachedRuns(
                            next,
                            follower.lastIndexWithin(window()),
                            core.settings().maxBatchBytes()));
        } else {
            follower.awaitLoad();
            core.outbox()
                    .load(new Load.Entries(
                            follower.id(),
                            next,
                            Math.min(follower.lastIndexWithin(window()), log.durableIndex()),
                            core.settings().maxBatchBytes()));
        }
    }

    private SendWindow window() {
        return core.settings().window();
    }

    private void send(Progress follower, List<EntryRun> runs) {
        send(follower, log.positionAt(follower.nextIndex() - 1), runs);
    }

    private void send(Progress follower, LogPosition previous, List<EntryRun> runs) {
        AppendEntries request =
                new AppendEntries(core.currentTerm(), core.self(), follower.id(), previous, runs, log.commitIndex());
        core.send(request);
        long bytes = 0;
        for (int i = 0; i < runs.size(); i++) {
            bytes += runs.get(i).sizeBytes();
        }
        follower.onSent(request.lastIndex(), bytes);
        if (bytes > core.settings().options().oversizedBytes()) {
            follower.fillWindow();
        }
        follower.onCommitSent(Math.min(request.leaderCommit(), request.lastIndex()));
        follower.onReplicationActivity(core.nowNanos());
    }

    /** Sends loaded entries, unless the follower needs different entries by now. */
    void onLoaded(Input.Loaded input) {
        Progress follower = followers.get(input.follower());
        if (follower == null) {
            return;
        }
        if (input.runs().isEmpty()) {
            follower.loadFailed();
            return;
        }
        if (!follower.loadDone()) {
            return;
        }
        long next = follower.nextIndex();
        boolean needed = input.runs().getFirst().firstIndex() == next && next > log.baseIndex();
        for (EntryRun run : input.runs()) {
            needed = needed && log.contains(run.lastPosition());
        }
        if (needed && !follower.isPaused(window())) {
            // The storage may return more than requested, and an oversized message would be dropped on every retry.
            int maxBytes = core.settings().maxBatchBytes();
            send(follower, RecentEntries.fit(input.runs(), next, follower.lastIndexWithin(window()), maxBytes));
        }
    }

    void onAccepted(AppendEntriesAccepted reply) {
        Progress follower = recordReply(reply.from(), reply.storeId(), 0);
        if (follower == null || reply.matchIndex() > log.lastIndex()) {
            return;
        }
        follower.onReplicationActivity(core.nowNanos());
        follower.onAccepted(reply.matchIndex());
        if (follower.hasInstalled()
                || (follower.mode() == Progress.Mode.SNAPSHOT && log.covers(follower.matchIndex()))) {
            follower.finishSnapshot();
        }
        follower.updateCatchUp(log.lastIndex(), core.nowNanos());
    }

    /**
     * "After a rejection, the leader decrements nextIndex and retries" (section 3.5). The follower's hint allows a
     * larger step: no entry above the hint's index, or with a later term than the hint's, can match.
     */
    void onRejected(AppendEntriesRejected reply) {
        Progress follower = recordContact(reply.from());
        if (follower != null
                && !(reply.lost() && follower.onEntriesLost(reply.hint().index()))) {
            if (reply.lost() && reply.rejectedIndex() == AppendEntriesRejected.NO_REQUEST) {
                return; // the loss is known, and its repair may be in flight
            }
            LogPosition possibleMatch =
                    log.lastPositionWithin(reply.hint().index(), reply.hint().term());
            if (follower.isProbingMatch(reply.rejectedIndex())) {
                // The follower lacks what it acknowledged. Heartbeats must still tell it of the committed part of that
                // loss.
                follower.onEntriesLost(
                        Math.max(log.commitIndex(), Math.min(possibleMatch.index(), reply.rejectedIndex() - 1)));
            } else {
                follower.onRejected(reply.rejectedIndex(), possibleMatch.index());
            }
        }
    }

    /**
     * "Followers may crash, run slowly, or network packets may be lost: the leader retries" (section 3.5). If entries
     * are in flight and replication has been idle for a heartbeat interval, the leader sends an empty AppendEntries
     * after them. The follower rejects it if they were lost, which restarts replication. The reply
     * itself proves no loss, because heartbeats overtake entries.
     */
    void onHeartbeatReply(HeartbeatReply reply) {
        Progress follower = recordReply(reply.from(), reply.storeId(), reply.round());
        if (follower == null) {
            return;
        }
        follower.confirm(
                reply.round(), reply.leasePromiseNanos() >= core.settings().electionTimeoutNanos());
        follower.updateCatchUp(log.lastIndex(), core.nowNanos());
        boolean idle = follower.isReplicationIdle(
                core.nowNanos(), core.heartbeatIntervalNanos(), core.settings().electionTimeoutNanos());
        if (idle && follower.onReplicationIdle()) {
            if (log.covers(follower.lastSentIndex())) {
                send(follower, log.positionAt(follower.lastSentIndex()), List.of());
                follower.onInquirySent();
            } else {
                follower.onCompactedPast(); // this leads to a snapshot
            }
        }
    }

    void onUnreachable(NodeId peer) {
        Progress follower = followers.get(peer);
        if (follower != null) {
            follower.becomeProbe();
            SnapshotTransfer transfer = follower.transfer();
            if (transfer != null) {
                transfer.onInterrupted(core.nowNanos());
            }
        }
    }

    /** Records a reply and returns its sender's progress; null if the sender is unknown or the store is outdated. */
    private @Nullable Progress recordReply(NodeId id, long storeId, long repliedRound) {
        Progress follower = followers.get(id);
        if (follower == null || !follower.isFromCurrentStore(storeId, repliedRound)) {
            return null;
        }
        boolean isNewStore = storeId != follower.storeId();
        long recordedStore = isNewStore ? log.storeOf(id) : 0;
        if (follower.recordStore(storeId, recordedStore, latestRound)) {
            core.emit(new CoreEvent.StoreLost(id, recordedStore, storeId));
        }
        follower.recordContact(core.nowNanos());
        return follower;
    }

    @Nullable
    Progress recordContact(NodeId id) {
        Progress follower = followers.get(id);
        if (follower != null) {
            follower.recordContact(core.nowNanos());
        }
        return follower;
    }

    /**
     * Drops removed followers whose time is up, and reports followers that have fallen silent or are responding again.
     */
    void checkFollowers() {
        followers.values().removeIf(follower -> follower.isPastStopTime(core.nowNanos()));
        for (Progress follower : followers.values()) {
            long silence = core.nowNanos() - follower.lastHeardNanos();
            boolean silent = silence >= core.settings().options().silenceNanos();
            if (silent != follower.isSilenceReported() && !follower.isLeaving()) {
                follower.setSilenceReported(silent);
                core.emit(new CoreEvent.PeerSilence(follower.id(), silent, silence));
            }
        }
    }

    List<PeerProgress> progress(SuccessorRanking ranking) {
        List<PeerProgress> all = new ArrayList<>();
        for (Progress follower : followers.values()) {
            all.add(new PeerProgress(
                    follower.id(),
                    follower.matchIndex(),
                    core.nowNanos() - follower.lastHeardNanos(),
                    follower.mode() == Progress.Mode.SNAPSHOT,
                    follower.isLeaving(),
                    follower.storeId(),
                    follower.confirmedRound(),
                    follower.leaseRound(),
                    ranking.reported(follower),
                    follower.largestMessageBytes()));
        }
        return all;
    }

    SnapshotFeeder feeder() {
        return feeder;
    }
}
