package io.balsa.raft.metrics;

import io.balsa.raft.cluster.NodeId;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * A node's metrics since it started. Immutable, but not sampled atomically.
 *
 * @param uptime the time since the node was started
 * @param commands command counts and latencies
 * @param reads read counts by policy
 * @param log log writes
 * @param elections how often the leadership changed
 * @param snapshots snapshot counts and durations
 * @param messages protocol message counts
 * @param queues current queue depths
 * @param peers per-peer metrics; only a leader knows lag and round-trip time
 * @param state the replicated state
 */
public record RaftMetrics(
        Duration uptime,
        Commands commands,
        Reads reads,
        Log log,
        Elections elections,
        Snapshots snapshots,
        Messages messages,
        Queues queues,
        List<Peer> peers,
        State state) {

    /**
     * Command and entry metrics.
     *
     * @param committedEntries the entries committed since the start
     * @param appliedEntries the entries applied to the state machine since the start
     * @param committedPerSecond the mean commit rate over about the last ten seconds
     * @param commitRatio the committed fraction of appended entries; the rest are in flight or were overwritten
     * @param commitLatency the time from the local append until the entry is known to be committed
     * @param applyLatency the time from the local append until the entry is applied
     * @param refused refused requests, by reason
     */
    public record Commands(
            long committedEntries,
            long appliedEntries,
            double committedPerSecond,
            double commitRatio,
            Latencies commitLatency,
            Latencies applyLatency,
            Map<String, Long> refused) {

        /** Copies and sorts the reasons. */
        public Commands {
            refused = Collections.unmodifiableMap(new TreeMap<>(refused));
        }
    }

    /** Requested reads, by {@code ReadPolicy}. */
    public record Reads(long linearizable, long lease, long local) {}

    /**
     * Writes to this node's log.
     *
     * @param writes the number of writes, each with at most one sync
     * @param meanBatch the mean number of entries per non-empty write
     * @param writeTime the time from submitting a write until it is durable, including queueing
     */
    public record Log(long writtenEntries, long writtenBytes, long writes, double meanBatch, Latencies writeTime) {}

    /**
     * Elections, as this node has seen them.
     *
     * @param started how often it asked for votes
     * @param won how often it became leader
     * @param leaderChanges how often it learned of another leader, or of itself as one
     */
    public record Elections(long started, long won, long leaderChanges) {}

    /**
     * Snapshots.
     *
     * @param taken the number of snapshots taken of this node's own state machine
     * @param received the number of snapshots received from a leader
     * @param takeTime the time from capturing the state until it was durable
     * @param restoreTime the time to restore the state machine
     */
    public record Snapshots(long taken, long received, Latencies takeTime, Latencies restoreTime) {}

    /** Protocol messages passed to and received from the transport. */
    public record Messages(long sent, long received) {}

    /**
     * Current queue depths.
     *
     * @param commandBytes bytes of pending commands
     * @param reads pending reads, including watches
     * @param entriesToApply the entries that are committed but not yet applied
     * @param oldestWrite the age of the oldest pending disk write; zero if none
     * @param applyLag how far the state machine is behind the entries that this node knows to be committed; zero if it is current
     * @param queueDelay how long the oldest command that is not yet appended or forwarded has waited; zero if none
     */
    public record Queues(
            long commandBytes,
            long reads,
            long entriesToApply,
            Duration oldestWrite,
            Duration applyLag,
            Duration queueDelay) {}

    /**
     * A peer's metrics.
     *
     * @param lagEntries its replication lag, if this node leads
     * @param roundTrip the round-trip time of its last acknowledged heartbeat, if this node leads
     */
    public record Peer(NodeId id, OptionalLong lagEntries, Optional<Duration> roundTrip) {}

    /**
     * The replicated state.
     *
     * @param firstDifferingIndex the first index at which replicas may have written different data, or returned different results with no
     *     majority agreeing; 0 if no such difference is reported
     * @param tables the tables of a typed state machine, in the order of their names
     */
    public record State(long firstDifferingIndex, List<Table> tables) {

        /** Copies the table list. */
        public State {
            tables = List.copyOf(tables);
        }
    }

    /**
     * A table's current size, which can include the writes of a running command.
     *
     * @param indexRows the size of each index, by its name; a row counts once for each of its keys
     */
    public record Table(String name, long rows, Map<String, Long> indexRows) {

        /** Copies and sorts the indexes. */
        public Table {
            indexRows = Collections.unmodifiableMap(new TreeMap<>(indexRows));
        }

        /** Passes this table's metrics to the visitor. */
        public void accept(MetricVisitor visitor) {
            new MetricNames(visitor).visit(this);
        }
    }

    /** Copies the peer list. */
    public RaftMetrics {
        peers = List.copyOf(peers);
    }

    /** See {@link State#firstDifferingIndex}. */
    public long firstDifferingIndex() {
        return state.firstDifferingIndex();
    }

    /** Passes each metric to the visitor. */
    public void accept(MetricVisitor visitor) {
        new MetricNames(visitor).visit(this);
    }
}
