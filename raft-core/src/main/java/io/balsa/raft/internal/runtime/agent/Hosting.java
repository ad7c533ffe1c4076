package io.balsa.raft.internal.runtime.agent;

import io.balsa.raft.ClientAddresses;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Load;
import io.balsa.raft.internal.shared.support.SessionQueues;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

/** What a replica gets from a multi-group host. A standalone node has none. Thread-safe. */
public interface Hosting {

    /** One group may use a host's byte limit divided by this. */
    int GROUP_SHARE = 4;

    /** Limits on queued bytes: proposals, peers' messages, committed entries, and entries that wait for the disk. Also the time for watches, and the oversized loads. */
    record Budgets(
            ByteBudget pending,
            ByteBudget inbox,
            ByteBudget committed,
            ByteBudget unsynced,
            TimeBudget watches,
            TimeBudget wokenWatches,
            LoadPermits loads) {

        public static Budgets of(RaftConfig config) {
            return of(config, Oversize.threshold(config));
        }

        /** If commands can be oversized, one that exceeds a group's share is too. It could otherwise fill the budget of all groups. */
        public static Budgets ofHost(RaftConfig config) {
            int threshold = Oversize.threshold(config);
            long shareBytes = Math.max(config.maxBatchBytes(), config.maxPendingBytes() / GROUP_SHARE);
            return of(config, threshold == Oversize.NEVER ? threshold : (int) Math.min(threshold, shareBytes));
        }

        private static Budgets of(RaftConfig config, int pendingThreshold) {
            int threshold = Oversize.threshold(config);
            long pendingBytes = config.maxPendingBytes();
            long unsyncedBytes = 2 * Math.min(config.logCacheBytes(), Long.MAX_VALUE / 2);
            // A message is in memory before the inbox sees it, and dropping it would only make its sender repeat it.
            long twoMessages = 2L * (config.maxCommandBytes() + (long) threshold);
            return new Budgets(
                    ByteBudget.withOversized(pendingBytes, pendingThreshold, pendingBytes),
                    ByteBudget.withOversized(config.maxInboxBytes(), threshold, twoMessages),
                    ByteBudget.withOversized(pendingBytes, threshold, pendingBytes),
                    ByteBudget.withOversized(unsyncedBytes, threshold, unsyncedBytes),
                    new TimeBudget(),
                    new TimeBudget(),
                    new LoadPermits(threshold));
        }

        /** One group's part of these. */
        public Budgets share() {
            return new Budgets(
                    pending.share(GROUP_SHARE),
                    inbox.share(GROUP_SHARE),
                    committed.share(GROUP_SHARE),
                    unsynced.share(GROUP_SHARE),
                    watches,
                    wokenWatches,
                    loads);
        }

        /** Returns what a stopped group still holds. */
        public void detach() {
            List.of(pending, inbox, committed, unsynced).forEach(ByteBudget::detach);
        }
    }

    /** A quiescence message between two replicas. */
    record Signal(Kind kind, long term, long lastIndex, long round) {

        public static final Signal WAKE = new Signal(Kind.WAKE, 0, 0, 0);
        public static final Signal ABSENT = new Signal(Kind.ABSENT, 0, 0, 0);

        /** What a signal says. */
        public enum Kind {
            /** The leader sends no heartbeat after this round. */
            QUIESCE,
            /** The follower has stopped its election timer. */
            ACKNOWLEDGE,
            /** The peer's replica or host has changed, so earlier signals no longer hold. */
            WAKE,
            /** The peer's host runs no replica of this group. */
            ABSENT
        }
    }

    Budgets budgets();

    /**
     * Records the replica's state machine, before the replica is built.
     *
     * @throws IllegalArgumentException if the state machine has state, and another group uses it
     */
    void claim(StateMachine machine);

    /** Makes the host compact its groups as if its disk were full. */
    void onSpaceNeeded();

    /** Whether another group has used the replica's state machine too. */
    boolean sharesStateMachine();

    /** One directory serves all groups of the host. */
    ClientAddresses clientAddresses();

    /** The turns that the groups take on the apply threads. */
    TurnLength applyTurns();

    /** The limits that the sessions of all groups share. */
    SessionQueues sessionQueues();

    /** Counts the entries that all groups have applied. */
    LongAdder appliedEntries();

    /** Sets the action that wakes the replica when a signal is queued or its turn to campaign changes. */
    void whenChanged(Runnable wake);

    boolean hasSignals();

    /** Removes the latest signal of each peer. The host's own id carries its request to wake. */
    Map<NodeId, Signal> takeSignals();

    /** Sends a signal, best effort. */
    void signal(NodeId peer, Signal signal);

    /** Wakes the group's replicas on all other hosts, despite message loss. */
    void wakePeers();

    /** Whether beats travel both ways between the hosts. Any change of this queues a signal. */
    boolean isLive(NodeId peer);

    /** The time since the peer's host was last known to work. */
    long silentNanos(NodeId peer);

    /** Whether replicas have recently waited long for a consensus thread, on this host or a live peer. */
    boolean isOverloaded();

    /** Whether so many replicas are awake that their heartbeats would take much of a core. */
    boolean isCrowded();

    /** Whether the host is giving its leaderships away. */
    boolean isDraining();

    /** Reports that the replica is quiescent together with these peers, or awake if empty. */
    void onQuiescence(Optional<Set<NodeId>> peers);

    /** For a peer that is quiescent with this replica, the time since its host was heard. */
    Optional<Duration> quiescentContact(NodeId peer);

    /** Whether it is this replica's turn to start elections.  */
    boolean mayCampaign();

    /** Queues the replica for a turn, or ends its wait or turn. */
    void wantsElection(boolean wanted);

    /** Reports that the replica, which wanted a turn, has voted for this peer in the group's first term. */
    void onFirstVote(NodeId peer);

    /** Runs {@code send} on any thread, once the limit on snapshot transfers allows the chunk. It must not block. */
    void whenMaySend(Load.Chunk chunk, Runnable send);

    /** Frees the slots of all but the newest {@code count} chunks for this follower. With 0, a waiting chunk is dropped too. */
    void retainChunks(NodeId follower, int count);

    /** Runs {@code write} once on a load thread, before the host next syncs all commit records. */
    void beforeCommitRecordSync(Runnable write);

    /** Why the host's shared threads cannot serve requests; empty if they can. */
    Optional<String> stall();

    /** Whether the shared log has completed no write for {@code maxSyncDelay}. */
    boolean isDiskStalled();
}
