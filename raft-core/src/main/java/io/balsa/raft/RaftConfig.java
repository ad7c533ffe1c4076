package io.balsa.raft;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;

/** A node's immutable settings, validated when built. Sizes are in bytes. The defaults suit a single data center. */
public final class RaftConfig {

    private final RaftSettings set;

    private RaftConfig(RaftSettings checked) {
        set = checked;
    }

    /** The defaults. */
    public static RaftConfig defaults() {
        return builder().build();
    }

    /** A builder initialized with the defaults. */
    public static Builder builder() {
        return new Builder(new RaftSettings());
    }

    /** Returns a builder that starts from these settings, including the derived ones. */
    Builder toBuilder() {
        return new Builder(set.copy());
    }

    /**
     * A follower that hears no leader starts an election after a fresh random delay of one to two times this value
     * (section 3.4). Also the {@link #checkQuorum} period. Default 1 s, range 10 ms to 10 min.
     */
    public Duration electionTimeout() {
        return set.electionTimeout;
    }

    /** The time between heartbeats. Default 100 ms, or a tenth of an election timeout below 200 ms. Range 1 ms to half that timeout. */
    public Duration heartbeatInterval() {
        return set.heartbeatInterval();
    }

    /**
     * How long {@link RaftNode#close} waits for work in progress. Default 5 s, range 0 to 10 min.
     *
     * <p>It does not limit the time that a blocked SLF4J appender holds the calling thread.
     */
    public Duration closeTimeout() {
        return set.closeTimeout;
    }

    /**
     * Whether a pre-vote precedes each election (section 9.6). Without it, a partitioned server deposes a healthy
     * leader when it reconnects. Default true.
     */
    public boolean preVote() {
        return set.preVote;
    }

    /**
     * Whether a leader that has not heard from a majority for an election timeout steps down, and whether servers that
     * hear a leader ignore candidates (section 6.2, 4.2.3). Default true.
     */
    public boolean checkQuorum() {
        return set.checkQuorum;
    }

    /**
     * The maximum command size, which must be the same on all nodes. Default 1 MiB, range 1 byte to 128 MiB.
     *
     * <p>A command above 4 MiB, or above {@link #maxPendingBytes}, is <em>oversized</em>. The queues count oversized commands apart from
     * the others and outside the {@link #memoryBudget}. Above 4 MiB, a node or host refuses to be built unless the heap has eight times
     * this limit plus 32 MiB, and the transport {@linkplain io.balsa.raft.transport.Transport#raiseFrameLimit raises its frame limit}.
     */
    public int maxCommandBytes() {
        return set.maxCommandBytes;
    }

    /**
     * The maximum entry bytes per AppendEntries; a single entry may exceed it. Default 1 MiB, or less with a small
     * {@link #memoryBudget}; range 1 KiB to 4 MiB.
     */
    public int maxBatchBytes() {
        return set.maxBatchBytes;
    }

    /** How commands are batched. Default {@link BatchConfig#defaults}. */
    public BatchConfig batching() {
        return set.batching;
    }

    /** How replication is pipelined. Default {@link PipelineConfig#defaults}. */
    public PipelineConfig pipelining() {
        return set.pipelining;
    }

    /** The maximum entry bytes in flight per follower. Default from {@link #memoryBudget}; at least one batch. */
    public long maxInflightBytes() {
        return set.maxInflightBytes;
    }

    /**
     * The maximum bytes of commands waiting to be committed and applied on this node, counting 64 extra bytes each.
     * More are refused as {@link ProposalRefusedException.Reason#OVERLOADED}. The {@linkplain #maxCommandBytes oversized}
     * commands have this limit a second time, and one of them always fits. Default from {@link #memoryBudget}; at least 1 KiB or one
     * command.
     */
    public long maxPendingBytes() {
        return set.maxPendingBytes;
    }

    /**
     * How long a command may wait to be appended. Commands wait while the leader's state machine is busy with earlier ones. A command
     * that cannot start in time is refused as {@link ProposalRefusedException.Reason#OVERLOADED}, so that the others still meet their
     * deadlines. It also limits the wait on a follower that forwards commands, and in a {@link RaftSession} that is overloaded. These waits
     * add up. Set it to about a third of your callers' timeout, to a quarter if commands pass such a follower or a session, and to a fifth
     * if they pass both. Default zero, which lets commands wait without a time limit; at most a day.
     */
    public Duration maxQueueDelay() {
        return set.maxQueueDelay;
    }

    /**
     * How much work a leader keeps in its log for the state machine, as the time that applying it should take. Further commands wait
     * before the log. Raise it if a database's commits get cheaper per command only in long transactions. Reads and writes under load then
     * wait longer. Above the default, a node counts as lagging only from four times this value. Its state machine counts as stalled from
     * 20 times, or from another {@link #silenceThreshold} than the default, but never before it lags. Elections and the detection of a dead leader do not depend on it. Use the
     * same value on all nodes. Default a quarter of the election timeout, range 1 ms to 10 min.
     */
    public Duration applyWindow() {
        return set.applyWindow();
    }

    /** How many reads may wait on this node; more are refused. Default 65536, at least 1. */
    public int maxPendingReads() {
        return set.maxPendingReads;
    }

    /**
     * The maximum bytes of queued peer messages; more are dropped. Default from {@link #memoryBudget}; at least two
     * messages.
     */
    public long maxInboxBytes() {
        return set.maxInboxBytes;
    }

    /** Bytes of recent entries cached for followers. Default from {@link #memoryBudget}; at least one batch. */
    public long logCacheBytes() {
        return set.logCacheBytes;
    }

    /**
     * The peak bytes of commands, entries, messages and snapshot chunks that the node holds, in a cluster of up to
     * seven. Limits that are not set explicitly are derived from it:
     *
     * <table>
     *   <caption>Parts of the budget, in MiB; a message is the longer of a command and a batch</caption>
     *   <tr><th>part</th><th>counts</th><th>at least</th><th>of 336</th></tr>
     *   <tr><td>{@link #maxInboxBytes}: messages of peers</td><td>once</td><td>2 messages</td><td>64</td></tr>
     *   <tr><td>{@link #maxPendingBytes}: proposals; also committed entries that wait to be applied</td>
     *       <td>twice</td><td>1 message</td><td>64</td></tr>
     *   <tr><td>{@link #logCacheBytes}: the log's newest entries; also unsynced entries</td>
     *       <td>twice</td><td>1 batch</td><td>16</td></tr>
     *   <tr><td>{@link #maxInflightBytes}: entries in flight</td>
     *       <td>for each of 6 followers</td><td>1 batch</td><td>16</td></tr>
     *   <tr><td>overshoot of limits: 1 message per follower, 2 for the log, 1 loaded to be applied</td>
     *       <td>9 times</td><td>1 message</td><td>1</td></tr>
     *   <tr><td>{@link SnapshotConfig#chunkBytes}: 1 for each follower and 1 received</td><td>7 times</td><td>1 chunk</td>
     *       <td>1</td></tr>
     * </table>
     *
     * <p>{@link #maxBatchBytes} and the chunk size are 1/64 of the budget, at most 1 MiB. Each part gets its minimum,
     * and the rest is shared in proportion to the last column. The budget excludes the state machine, its snapshot
     * views, command results, and transport and storage buffers. It also excludes {@linkplain RaftSession sessions},
     * which are replicated state and so have the same limit on every server: 20 MiB, doubled while a snapshot is
     * written or read. A {@link RaftHost} also queues up to {@link #maxPendingBytes} for each congested peer.
     *
     * <p>The minimum is what the other settings need, about 17 times {@link #maxCommandBytes} and at most 17 times 4 MiB. Default: a third of the
     * heap, capped at 336 MiB, but never below the minimum.
     */
    public long memoryBudget() {
        return set.memoryBudget;
    }

    /** How the node's threads wait for work. Default {@link IdleStrategy#PARK}. */
    public IdleStrategy idleStrategy() {
        return set.idleStrategy;
    }

    /** When snapshots are taken, and how they are sent. Default {@link SnapshotConfig#defaults}. */
    public SnapshotConfig snapshots() {
        return set.snapshots;
    }

    /**
     * Whether a leader may serve {@link ReadPolicy#LEASE} reads without a quorum round. Takes effect only when enabled
     * on a majority. To honor earlier leases, a server then stays out of elections for one election timeout after
     * starting. Stop the whole cluster before disabling this or lowering the election timeout. Needs
     * {@link #checkQuorum}. Default false.
     */
    public boolean leaseReads() {
        return set.leaseReads;
    }

    /**
     * The maximum relative drift between two servers' clocks. A lease lasts one election timeout, reduced by this
     * fraction. Default 0.1, range 0 to 0.5.
     */
    public double maxClockDrift() {
        return set.maxClockDrift;
    }

    /**
     * How long a disk write may stall before a leader steps down. Default 5 election timeouts, at least one, at most a
     * day.
     */
    public Duration maxSyncDelay() {
        return set.maxSyncDelay();
    }

    /**
     * How long a peer may be silent before the leader suspects that it is gone, and reports it. Also how long a thread
     * of this node may spend on one step, such as one command, before {@link RaftNode#health} reports a stall and a leader
     * transfers leadership. A node that lags by this much is not ready, and a leader that is slow for this long transfers
     * leadership to a faster voter. These limits on the node itself are never shorter than the election timeout, and a raised
     * {@link #applyWindow} can lengthen those on its state machine.
     * Default 5 election timeouts, at least one heartbeat interval, at most a day.
     */
    public Duration silenceThreshold() {
        return set.silenceThreshold();
    }

    /**
     * How long a new voter may take to catch up. If its log has caught up by then, it is promoted even if it still restores a snapshot.
     * Default 5 min, at least 10 ms, at most a day.
     */
    public Duration catchUpTimeout() {
        return set.catchUpTimeout;
    }

    /**
     * Whether a closing leader first transfers leadership, and a closing node waits for the outcomes of forwarded commands. Both
     * together take up to half the {@link #closeTimeout}. A leader does not wait if too few voters run to elect another. Default false.
     */
    public boolean transferOnClose() {
        return set.transferOnClose;
    }

    /**
     * Whether a leader whose state machine makes clients wait for seconds, or refuses them, transfers leadership to a much faster voter. A
     * stalled or quarantined leader transfers it regardless. Default true.
     */
    public boolean transferWhenSlow() {
        return set.transferWhenSlow;
    }

    /**
     * Whether a leader transfers leadership to a ready voter of higher {@linkplain io.balsa.raft.cluster.Member#priority priority}. A
     * voter that has recently failed must first stay ready for a while. May differ between servers. Default false.
     */
    public boolean transferToPreferred() {
        return set.transferToPreferred;
    }

    /**
     * Whether a follower forwards proposals to the leader instead of refusing them; see {@link RaftNode#propose}. Such a node
     * also holds commands and reads while the leadership moves. May differ between servers. Default false.
     */
    public boolean forwardProposals() {
        return set.forwardProposals;
    }

    /**
     * Whether queries may run on a {@linkplain QueryHandler#captureView view} although a wrapper or a proxy surrounds the state machine. Such
     * a query skips the wrapper's {@code query}, so set this only if the wrapper's view checks the same. Default false.
     */
    public boolean viewsBehindWrappers() {
        return set.viewsBehindWrappers;
    }

    /**
     * The number of entries between {@link Divergence} checks. Must be the same on all servers, because only common
     * multiples are compared. Each entry of the interval costs up to 150 bytes of memory and 16 per snapshot; each
     * command and result is hashed once. Default 1024, range 0 to 65536; 0 disables it.
     */
    public int divergenceInterval() {
        return set.divergenceInterval;
    }

    /**
     * The version of the results that this build's state machine returns. Give a build another number than the previous build if it
     * returns different bytes for any command, including a command that is already in the log, or if it writes equal values to a table or
     * RocksDB as different bytes. Replicas of different versions are not compared, so a rolling deployment and its rollback cause no
     * {@link Divergence}. From library level 5, comparison resumes once a majority runs one version. The builds must still make the same
     * changes to the state. Default 0, at least 0.
     */
    public int resultsVersion() {
        return set.resultsVersion;
    }

    /**
     * All settings by their names, in the order of {@link #toString}. A snapshot setting that adapts has its accessor's number here, and is
     * {@code unset} in {@code toString}.
     */
    public Map<String, String> toMap() {
        return set.toMap();
    }

    @Override
    public String toString() {
        return set.toString();
    }

    /** Collects settings, each documented at its accessor. Not thread-safe. */
    public static final class Builder {

        private final RaftSettings set;

        private Builder(RaftSettings set) {
            this.set = set;
        }

        /** Sets {@link RaftConfig#electionTimeout}. */
        public Builder electionTimeout(Duration electionTimeout) {
            set.electionTimeout = Objects.requireNonNull(electionTimeout, "electionTimeout");
            return this;
        }

        /** Sets {@link RaftConfig#heartbeatInterval}. */
        public Builder heartbeatInterval(Duration heartbeatInterval) {
            set.heartbeatInterval = Objects.requireNonNull(heartbeatInterval, "heartbeatInterval");
            return this;
        }

        /** Sets {@link RaftConfig#closeTimeout}. */
        public Builder closeTimeout(Duration closeTimeout) {
            set.closeTimeout = Objects.requireNonNull(closeTimeout, "closeTimeout");
            return this;
        }

        /** Sets {@link RaftConfig#preVote}. */
        public Builder preVote(boolean preVote) {
            set.preVote = preVote;
            return this;
        }

        /** Sets {@link RaftConfig#checkQuorum}. */
        public Builder checkQuorum(boolean checkQuorum) {
            set.checkQuorum = checkQuorum;
            return this;
        }

        /** Sets {@link RaftConfig#maxCommandBytes}. */
        public Builder maxCommandBytes(int maxCommandBytes) {
            set.maxCommandBytes = maxCommandBytes;
            return this;
        }

        /** Sets {@link RaftConfig#maxBatchBytes}. */
        public Builder maxBatchBytes(int maxBatchBytes) {
            set.maxBatchBytes = maxBatchBytes;
            return this;
        }

        /** Sets {@link RaftConfig#batching}. */
        public Builder batching(BatchConfig batching) {
            set.batching = Objects.requireNonNull(batching, "batching");
            return this;
        }

        /** Sets {@link RaftConfig#pipelining}. */
        public Builder pipelining(PipelineConfig pipelining) {
            set.pipelining = Objects.requireNonNull(pipelining, "pipelining");
            return this;
        }

        /** Sets {@link RaftConfig#maxInflightBytes}. */
        public Builder maxInflightBytes(long maxInflightBytes) {
            set.maxInflightBytes = maxInflightBytes;
            return this;
        }

        /** Sets {@link RaftConfig#maxPendingBytes}. */
        public Builder maxPendingBytes(long maxPendingBytes) {
            set.maxPendingBytes = maxPendingBytes;
            return this;
        }

        /** Sets {@link RaftConfig#maxQueueDelay}. */
        public Builder maxQueueDelay(Duration maxQueueDelay) {
            set.maxQueueDelay = Objects.requireNonNull(maxQueueDelay, "maxQueueDelay");
            return this;
        }

        /** Sets {@link RaftConfig#applyWindow}. */
        public Builder applyWindow(Duration applyWindow) {
            set.applyWindow = Objects.requireNonNull(applyWindow, "applyWindow");
            return this;
        }

        /** Sets {@link RaftConfig#maxPendingReads}. */
        public Builder maxPendingReads(int maxPendingReads) {
            set.maxPendingReads = maxPendingReads;
            return this;
        }

        /** Sets {@link RaftConfig#maxInboxBytes}. */
        public Builder maxInboxBytes(long maxInboxBytes) {
            set.maxInboxBytes = maxInboxBytes;
            return this;
        }

        /** Sets {@link RaftConfig#logCacheBytes}. */
        public Builder logCacheBytes(long logCacheBytes) {
            set.logCacheBytes = logCacheBytes;
            return this;
        }

        /** Sets {@link RaftConfig#memoryBudget}. */
        public Builder memoryBudget(long memoryBudget) {
            set.memoryBudget = memoryBudget;
            return this;
        }

        /** Sets {@link RaftConfig#idleStrategy}. */
        public Builder idleStrategy(IdleStrategy idleStrategy) {
            set.idleStrategy = Objects.requireNonNull(idleStrategy, "idleStrategy");
            return this;
        }

        /** Sets {@link RaftConfig#snapshots}. */
        public Builder snapshots(SnapshotConfig snapshots) {
            set.snapshots = Objects.requireNonNull(snapshots, "snapshots");
            return this;
        }

        /** Sets {@link RaftConfig#leaseReads}. */
        public Builder leaseReads(boolean leaseReads) {
            set.leaseReads = leaseReads;
            return this;
        }

        /** Sets {@link RaftConfig#maxClockDrift}. */
        public Builder maxClockDrift(double maxClockDrift) {
            set.maxClockDrift = maxClockDrift;
            return this;
        }

        /** Sets {@link RaftConfig#maxSyncDelay}. */
        public Builder maxSyncDelay(Duration maxSyncDelay) {
            set.maxSyncDelay = Objects.requireNonNull(maxSyncDelay, "maxSyncDelay");
            return this;
        }

        /** Sets {@link RaftConfig#silenceThreshold}. */
        public Builder silenceThreshold(Duration silenceThreshold) {
            set.silenceThreshold = Objects.requireNonNull(silenceThreshold, "silenceThreshold");
            return this;
        }

        /** Sets {@link RaftConfig#catchUpTimeout}. */
        public Builder catchUpTimeout(Duration catchUpTimeout) {
            set.catchUpTimeout = Objects.requireNonNull(catchUpTimeout, "catchUpTimeout");
            return this;
        }

        /** Sets {@link RaftConfig#transferOnClose}. */
        public Builder transferOnClose(boolean transferOnClose) {
            set.transferOnClose = transferOnClose;
            return this;
        }

        /** Sets {@link RaftConfig#transferWhenSlow}. */
        public Builder transferWhenSlow(boolean transferWhenSlow) {
            set.transferWhenSlow = transferWhenSlow;
            return this;
        }

        /** Sets {@link RaftConfig#transferToPreferred}. */
        public Builder transferToPreferred(boolean transferToPreferred) {
            set.transferToPreferred = transferToPreferred;
            return this;
        }

        /** Sets {@link RaftConfig#forwardProposals}. */
        public Builder forwardProposals(boolean forwardProposals) {
            set.forwardProposals = forwardProposals;
            return this;
        }

        /** Sets {@link RaftConfig#viewsBehindWrappers}. */
        public Builder viewsBehindWrappers(boolean viewsBehindWrappers) {
            set.viewsBehindWrappers = viewsBehindWrappers;
            return this;
        }

        /** Sets {@link RaftConfig#divergenceInterval}. */
        public Builder divergenceInterval(int divergenceInterval) {
            set.divergenceInterval = divergenceInterval;
            return this;
        }

        /** Sets {@link RaftConfig#resultsVersion}. */
        public Builder resultsVersion(int resultsVersion) {
            set.resultsVersion = resultsVersion;
            return this;
        }

        /**
         * Validates the settings.
         *
         * @throws IllegalArgumentException listing each invalid setting with its value and allowed range
         */
        public RaftConfig build() {
            RaftSettings copy = set.copy();
            copy.derive(Runtime.getRuntime().maxMemory());
            copy.check();
            return new RaftConfig(copy);
        }
    }
}
