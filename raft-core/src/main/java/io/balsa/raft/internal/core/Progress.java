package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.SnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * The leader's state for one follower: {@code nextIndex} and {@code matchIndex} of figure 3.1, and flow control.
 *
 * <pre>
 *              accepted                        accepted
 *   PROBE ------------------> REPLICATE   (stays, window moves on)
 *     ^  <------------------      |
 *     |   rejected, unreachable   |
 *     |                           |
 *     |  has the snapshot         | needs compacted entries
 *     +---------------------- SNAPSHOT <---- from either
 * </pre>
 */
final class Progress {

    /** How the leader replicates to a follower. */
    enum Mode {
        /** One AppendEntries at a time, until the leader finds where the logs match. */
        PROBE,
        /** Pipelined AppendEntries, each sent without waiting for the previous reply. */
        REPLICATE,
        /** No entries are sent: the next one was compacted, so the follower is receiving a snapshot. */
        SNAPSHOT
    }

    private static final int NO_PROBE = -1;

    /** The pause between inquiries doubles from the second to this one. */
    private static final int MAX_COUNTED_INQUIRIES = 5;

    /** A link that fails this often under the same entries carries only small messages, like a path that drops large packets. */
    private static final int BLOCKED_AFTER_LINK_LOSSES = 2;

    private final NodeId id;
    private final Inflight inflight = new Inflight();
    private final CatchUp catchUp;
    private Mode mode = Mode.PROBE;
    private long matchIndex;
    private long nextIndex;
    private long sentCommitIndex; // the highest index that an AppendEntries has allowed the follower to commit
    private long awaitedCommitIndex;
    private int probeEntries = NO_PROBE; // the number of entries in the probe that is in flight
    private int largestMessageBytes;
    private boolean inquired; // an inquiry has followed that probe
    private byte inquiries; // since the follower's last progress
    private byte linkLosses; // since the follower's last progress
    private boolean heardSinceLinkLoss;
    private boolean awaitsLoad; // old entries are being read
    private boolean loadFailed; // the read failed; retry after the next heartbeat
    private long lastHeardNanos;
    private long lastQuorumContactNanos;
    private long confirmedRound;
    private long leaseRound; // the latest round confirmed with a lease promise
    private long restoringRound = -1; // the leader's heartbeat round when an acknowledgement last reported a restore
    private long lastReplicationNanos;
    private long storeId; // 0 until the follower reports it
    private long formerStoreId; // its store id before it was removed and added again; otherwise 0
    private long lastStoreReplyRound; // the leader's heartbeat round when the current store last replied
    private boolean lostStore; // its store differs from the one in the membership
    private boolean silenceReported;
    private boolean leaving;
    private boolean hasStopTime;
    private long stopNanos;
    private @Nullable SnapshotTransfer transfer; // set in SNAPSHOT mode
    private @Nullable SnapshotCatchUp snapshotCatchUp; // set after a snapshot, until the follower has caught up

    Progress(NodeId id, long nextIndex, long nowNanos, CoreSettings settings) {
        this.id = id;
        this.nextIndex = nextIndex;
        this.lastReplicationNanos = nowNanos;
        this.lastHeardNanos = nowNanos; // a grace period for the first reply
        this.lastQuorumContactNanos = nowNanos;
        this.catchUp = new CatchUp(nextIndex - 1, nowNanos, settings.electionTimeoutNanos());
    }

    NodeId id() {
        return id;
    }

    Mode mode() {
        return mode;
    }

    long matchIndex() {
        return matchIndex;
    }

    long nextIndex() {
        return nextIndex;
    }

    int inflightMessages() {
        return inflight.messages();
    }

    long lastHeardNanos() {
        return lastHeardNanos;
    }

    long confirmedRound() {
        return confirmedRound;
    }

    long leaseRound() {
        return leaseRound;
    }

    /** Whether only heartbeats may be sent for now. */
    boolean isPaused(SendWindow window) {
        return switch (mode) {
            case PROBE -> probeEntries != NO_PROBE || awaitsLoad;
            case REPLICATE -> inflight.isFull(window) || nextIndex > lastIndexWithin(window) || awaitsLoad;
            case SNAPSHOT -> true;
        };
    }

    /** The highest index that the window allows to be in flight, counting all unacknowledged entries. */
    long lastIndexWithin(SendWindow window) {
        return (mode == Mode.REPLICATE ? matchIndex : nextIndex - 1) + window.maxEntries();
    }

    void recordContact(long nowNanos) {
        lastHeardNanos = nowNanos;
        heardSinceLinkLoss = true;
        if (!lostStore && linkLosses < BLOCKED_AFTER_LINK_LOSSES) {
            lastQuorumContactNanos = nowNanos;
        }
    }

    /**
     * The time of the last reply that counts for CheckQuorum. Replies do not count if the follower has lost its store, or if its
     * link does not carry entries.
     */
    long lastQuorumContactNanos() {
        return lastQuorumContactNanos;
    }

    // --- store identity ---

    /**
     * Whether a reply with this store id comes from the follower's current store, as far as the leader can know.
     *
     * <p>A delayed reply from a lost store may arrive after one from its replacement. A different store is therefore
     * accepted only if it replies to a heartbeat that was sent after the last reply from the known store. The first
     * store to reply is accepted even if the membership records a different one, because that record is older
     * than any reply to this leader.
     *
     * @param repliedRound the heartbeat round that the reply acknowledges; 0 for other replies
     */
    boolean isFromCurrentStore(long store, long repliedRound) {
        boolean isFirst = storeId == 0 && store != formerStoreId;
        return store == 0 || isFirst || store == storeId || repliedRound > lastStoreReplyRound;
    }

    /**
     * Records a reply from the follower's {@linkplain #isFromCurrentStore current} store.
     *
     * @param store the store id in the reply; 0 if absent
     * @param recordedStore the store id in the membership; 0 if absent
     * @param latestRound the leader's latest heartbeat round
     * @return whether this reply reveals that the follower has lost its store
     */
    boolean recordStore(long store, long recordedStore, long latestRound) {
        lastStoreReplyRound = latestRound;
        if (store == 0 || store == storeId) {
            return false;
        }
        boolean differs = recordedStore != 0 && recordedStore != store;
        if (storeId != 0 || differs) {
            matchIndex = 0;
            confirmedRound = 0;
            leaseRound = 0;
            catchUp.reset();
            transfer = null;
            probeFrom(1);
        }
        storeId = store;
        lostStore = differs;
        return differs;
    }

    /** The store that the follower last replied from; 0 if unknown. */
    long storeId() {
        return storeId;
    }

    /** Whether the follower has lost its recorded store, so that its votes and acknowledgements must not count. */
    boolean hasLostStore() {
        return lostStore;
    }

    /** Compares the follower's store with the one that a new membership records. */
    void updateLostStore(long recordedStore) {
        lostStore = recordedStore != 0 && storeId != 0 && recordedStore != storeId;
    }

    /** Whether the follower could vote without delaying commits. */
    boolean hasCaughtUp(long lastIndex, long nowNanos) {
        return catchUp.isDone(matchIndex, lastIndex, nowNanos);
    }

    /** Updates the catch-up state against the leader's current last index. */
    void updateCatchUp(long lastIndex, long nowNanos) {
        catchUp.onProgress(matchIndex, lastIndex, nowNanos);
        snapshotCatchUp = matchIndex >= lastIndex ? null : snapshotCatchUp;
    }

    /** Records that an acknowledgement has reported a restore. A reply to a round up to this one may be older. */
    void onRestoring(long latestRound) {
        restoringRound = latestRound;
    }

    /** Whether an acknowledgement has reported a restore, and the follower has not replied to a later heartbeat. */
    boolean hasAcknowledgedWhileRestoring() {
        return restoringRound >= confirmedRound;
    }

    // --- silence and removal ---

    boolean isSilenceReported() {
        return silenceReported;
    }

    void setSilenceReported(boolean reported) {
        silenceReported = reported;
    }

    /** Marks the follower as removed. Replication continues, so that it learns of the removal. */
    void markLeaving() {
        leaving = true;
        hasStopTime = false;
    }

    /** Sets the time at which replication to a removed follower stops, once the removal is committed. */
    void stopReplicatingAt(long nanos) {
        if (leaving && !hasStopTime) {
            hasStopTime = true;
            stopNanos = nanos;
        }
    }

    /** Whether the follower has been removed from the membership. */
    boolean isLeaving() {
        return leaving;
    }

    boolean isPastStopTime(long nowNanos) {
        return hasStopTime && nowNanos - stopNanos >= 0;
    }

    /** Remembers the store that a re-added node had before its removal, because late replies from it must not count. */
    void rememberFormerStore(Progress former, long latestRound) {
        formerStoreId = former.storeId == 0 ? former.formerStoreId : former.storeId;
        lastStoreReplyRound = latestRound;
    }

    // --- replication ---

    /** Records a heartbeat reply, with or without a lease promise. */
    void confirm(long round, boolean hasLeasePromise) {
        confirmedRound = Math.max(confirmedRound, round);
        leaseRound = hasLeasePromise ? Math.max(leaseRound, round) : leaseRound;
    }

    /** Records a sent AppendEntries. If it has no entries, {@code lastIndex} is its prevLogIndex. */
    void onSent(long lastIndex, long bytes) {
        largestMessageBytes = (int) Math.max(largestMessageBytes, bytes);
        if (mode == Mode.PROBE) {
            probeEntries = (int) (lastIndex - (nextIndex - 1));
            return;
        }
        if (bytes > 0) {
            inflight.add(lastIndex, bytes);
        }
        nextIndex = lastIndex + 1;
    }

    /** Sends nothing more until the last message is acknowledged, because no queue on the way holds many oversized ones. */
    void fillWindow() {
        if (mode == Mode.REPLICATE) {
            inflight.fill(nextIndex - 1);
        }
    }

    void onCommitSent(long index) {
        sentCommitIndex = Math.max(sentCommitIndex, index);
    }

    void awaitCommit(long index) {
        awaitedCommitIndex = Math.max(awaitedCommitIndex, index);
    }

    /** Whether the follower waits for a commit that no AppendEntries has announced to it. */
    boolean awaitsCommit() {
        return awaitedCommitIndex > sentCommitIndex;
    }

    /** Records that the follower's log is durable up to {@code index}. A stale reply changes nothing. */
    void onAccepted(long index) {
        if (index > matchIndex) {
            inquiries = 0;
            linkLosses = 0;
        }
        matchIndex = Math.max(matchIndex, index);
        inflight.freeUpTo(index);
        if (mode == Mode.PROBE) {
            mode = Mode.REPLICATE;
            probeEntries = NO_PROBE;
            nextIndex = matchIndex + 1;
        }
        nextIndex = Math.max(nextIndex, matchIndex + 1);
        largestMessageBytes = nextIndex == matchIndex + 1 ? 0 : largestMessageBytes;
    }

    /** The size of the entries in the largest message since the follower last had all that it was sent. */
    int largestMessageBytes() {
        return largestMessageBytes;
    }

    /**
     * Records that the follower has no entry matching the one at {@code rejectedIndex}.
     *
     * @param possibleMatch the highest index at which the logs may match
     * @return whether the rejection was current, so that a new probe is due
     */
    boolean onRejected(long rejectedIndex, long possibleMatch) {
        // One lost message causes many rejections in a pipeline. All but the first are stale.
        boolean stale = mode == Mode.REPLICATE ? rejectedIndex <= matchIndex : rejectedIndex != nextIndex - 1;
        boolean probeLost = mode == Mode.PROBE && inquired && rejectedIndex == lastSentIndex();
        if ((stale && !probeLost) || mode == Mode.SNAPSHOT) {
            return false;
        }
        probeFrom(Math.max(matchIndex, Math.min(possibleMatch, rejectedIndex - 1)) + 1);
        return true;
    }

    /** Whether the probe follows this index, which the follower has acknowledged. Repeating that probe cannot help. */
    boolean isProbingMatch(long index) {
        return mode == Mode.PROBE && index > 0 && index == matchIndex && nextIndex == index + 1;
    }

    /**
     * Records that the follower has lost acknowledged entries after {@code lastIndex}.
     *
     * @return false if the loss was already known, so that the entries are not resent twice
     */
    boolean onEntriesLost(long lastIndex) {
        if (matchIndex <= lastIndex) {
            return false;
        }
        matchIndex = lastIndex;
        catchUp.reset();
        transfer = null;
        probeFrom(lastIndex + 1);
        return true;
    }

    /** Falls back to probing, because recent messages may have been lost. */
    void becomeProbe() {
        if (heardSinceLinkLoss && mode != Mode.SNAPSHOT && lastSentIndex() > matchIndex) {
            linkLosses = (byte) Math.min(linkLosses + 1, BLOCKED_AFTER_LINK_LOSSES);
        }
        heardSinceLinkLoss = false;
        inquiries = 0;
        if (mode == Mode.REPLICATE) {
            probeFrom(matchIndex + 1);
        }
    }

    /** Gives up the messages in flight, because the entries that follow them were compacted. */
    void onCompactedPast() {
        probeFrom(mode == Mode.PROBE ? nextIndex : matchIndex + 1);
    }

    private void probeFrom(long index) {
        mode = Mode.PROBE;
        inflight.clear();
        probeEntries = NO_PROBE;
        awaitsLoad = false;
        loadFailed = false;
        inquired = false;
        nextIndex = index;
    }

    void becomeSnapshot(SnapshotInfo snapshot, long nowNanos, CoreSettings settings) {
        linkLosses = 0;
        mode = Mode.SNAPSHOT;
        transfer = new SnapshotTransfer(snapshot, nowNanos, settings);
        inflight.clear();
        probeEntries = NO_PROBE;
        awaitsLoad = false;
    }

    /** The snapshot transfer in progress; null unless the mode is SNAPSHOT. */
    @Nullable
    SnapshotTransfer transfer() {
        return transfer;
    }

    /** Restarts the retransmission timer, because entries were sent or acknowledged. */
    void onReplicationActivity(long nowNanos) {
        lastReplicationNanos = nowNanos;
    }

    /** Whether nothing was sent or acknowledged for a pause, which grows while inquiries bring no progress. */
    boolean isReplicationIdle(long nowNanos, long firstPauseNanos, long maxPauseNanos) {
        return nowNanos - lastReplicationNanos
                >= Math.min(firstPauseNanos << Math.max(0, inquiries - 1), maxPauseNanos);
    }

    /** The index at which the messages in flight end. */
    long lastSentIndex() {
        return nextIndex - 1 + Math.max(0, probeEntries);
    }

    /** Records an inquiry: an empty AppendEntries that asks whether the messages in flight have arrived. */
    void onInquirySent() {
        inquired = true;
        inquiries = (byte) Math.min(inquiries + 1, MAX_COUNTED_INQUIRIES);
    }

    /**
     * Allows a failed load to be retried. Called when the follower replies to heartbeats but replication has been idle
     * for a while.
     *
     * @return whether a probe or pipelined entries are unacknowledged, and so may be lost
     */
    boolean onReplicationIdle() {
        if (loadFailed) {
            awaitsLoad = false;
            loadFailed = false;
        }
        return mode == Mode.REPLICATE ? nextIndex > matchIndex + 1 : probeEntries != NO_PROBE;
    }

    /** Whether the follower has installed the snapshot being sent. The log may have been compacted further since. */
    boolean hasInstalled() {
        return transfer != null && matchIndex >= transfer.snapshot().index();
    }

    /** Ends the snapshot transfer and probes from the match index, which may lead to a newer snapshot. */
    void finishSnapshot() {
        assert mode == Mode.SNAPSHOT : "in " + mode;
        transfer = null;
        snapshotCatchUp = new SnapshotCatchUp();
        probeFrom(matchIndex + 1);
    }

    /** Whether the follower is still reducing its lag after a snapshot, so that its entries should be retained. */
    boolean isCatchingUpAfterSnapshot(long lastIndex, long nowNanos, long maxStallNanos) {
        if (snapshotCatchUp != null && !snapshotCatchUp.isGaining(lastIndex - matchIndex, nowNanos, maxStallNanos)) {
            snapshotCatchUp = null;
        }
        return snapshotCatchUp != null;
    }

    void awaitLoad() {
        awaitsLoad = true;
    }

    /** Records a failed load. Loading stays paused, so that a failing disk is not retried in a tight loop. */
    void loadFailed() {
        loadFailed = awaitsLoad;
    }

    /** Records a completed load, and returns whether it was still awaited. */
    boolean loadDone() {
        boolean awaited = awaitsLoad;
        awaitsLoad = false;
        loadFailed = false;
        return awaited;
    }
}
