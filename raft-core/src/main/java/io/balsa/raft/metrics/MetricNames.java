package io.balsa.raft.metrics;

import java.time.Duration;
import java.util.Map;

/** Gives each metric its name, and says what it is. */
record MetricNames(MetricVisitor visitor) {

    private static final double NANOS_PER_SECOND = 1e9;

    void visit(RaftMetrics metrics) {
        gauge("raft_uptime_seconds", "Time since the node started", seconds(metrics.uptime()));
        visit(metrics.commands());
        RaftMetrics.Reads reads = metrics.reads();
        reads("linearizable", reads.linearizable());
        reads("lease", reads.lease());
        reads("local", reads.local());
        visit(metrics.log());
        RaftMetrics.Elections elections = metrics.elections();
        counter("raft_elections_started_total", "Elections started by this node", elections.started());
        counter("raft_elections_won_total", "Elections won by this node", elections.won());
        counter("raft_leader_changes_total", "Leader changes seen by this node", elections.leaderChanges());
        RaftMetrics.Snapshots snapshots = metrics.snapshots();
        counter("raft_snapshots_taken_total", "Snapshots taken by this node", snapshots.taken());
        counter("raft_snapshots_received_total", "Snapshots received from a leader", snapshots.received());
        latencies("raft_snapshot_take", "Time to take a snapshot", snapshots.takeTime());
        latencies("raft_snapshot_restore", "Time to restore a snapshot", snapshots.restoreTime());
        counter(
                "raft_messages_sent_total",
                "Messages passed to the transport",
                metrics.messages().sent());
        counter(
                "raft_messages_received_total",
                "Messages received from peers",
                metrics.messages().received());
        RaftMetrics.Queues queues = metrics.queues();
        gauge("raft_waiting_command_bytes", "Bytes of pending commands", (double) queues.commandBytes());
        gauge("raft_waiting_reads", "Pending reads", (double) queues.reads());
        gauge("raft_entries_to_apply", "Entries committed and not applied", (double) queues.entriesToApply());
        gauge("raft_oldest_write_seconds", "Age of the oldest pending write", seconds(queues.oldestWrite()));
        gauge("raft_apply_lag_seconds", "How far the state machine is behind", seconds(queues.applyLag()));
        gauge("raft_queue_delay_seconds", "Wait of the oldest queued command", seconds(queues.queueDelay()));
        gauge(
                "raft_first_differing_index",
                "Where writes, or results without a majority, first differed, or 0",
                (double) metrics.firstDifferingIndex());
        metrics.peers().forEach(this::visit);
        metrics.state().tables().forEach(this::visit);
    }

    void visit(RaftMetrics.Table table) {
        visitor.gauge("raft_table_rows", "Rows in the table", Map.of("table", table.name()), (double) table.rows());
        table.indexRows()
                .forEach((index, rows) -> visitor.gauge(
                        "raft_table_index_rows",
                        "Rows in the index, once for each of their keys",
                        Map.of("table", table.name(), "index", index),
                        (double) rows));
    }

    private void visit(RaftMetrics.Commands commands) {
        counter("raft_committed_entries_total", "Entries committed", commands.committedEntries());
        counter("raft_applied_entries_total", "Entries applied", commands.appliedEntries());
        gauge("raft_committed_entries_per_second", "Commit rate over ten seconds", commands.committedPerSecond());
        gauge("raft_commit_ratio", "Share of entries committed", commands.commitRatio());
        latencies("raft_commit", "Time from append to commit", commands.commitLatency());
        latencies("raft_apply", "Time from append to apply", commands.applyLatency());
        commands.refused()
                .forEach((reason, count) -> visitor.counter(
                        "raft_refused_total", "Requests refused", Map.of("reason", reason), (double) count));
    }

    private void visit(RaftMetrics.Log log) {
        counter("raft_log_written_entries_total", "Entries made durable", log.writtenEntries());
        counter("raft_log_written_bytes_total", "Entry bytes made durable", log.writtenBytes());
        counter("raft_log_writes_total", "Writes, each with one sync at most", log.writes());
        gauge("raft_log_batch_entries", "Mean entries per write", log.meanBatch());
        latencies("raft_log_write", "Time until a write is durable", log.writeTime());
    }

    private void visit(RaftMetrics.Peer peer) {
        Map<String, String> labels = Map.of("peer", Long.toString(peer.id().value()));
        peer.lagEntries()
                .ifPresent(lag ->
                        visitor.gauge("raft_peer_lag_entries", "Replication lag in entries", labels, (double) lag));
        peer.roundTrip()
                .ifPresent(time -> visitor.gauge(
                        "raft_peer_round_trip_seconds", "Heartbeat round-trip time", labels, seconds(time)));
    }

    private void reads(String kind, long count) {
        visitor.counter("raft_reads_total", "Reads requested", Map.of("kind", kind), (double) count);
    }

    private void latencies(String name, String what, Latencies times) {
        String seconds = name + "_seconds";
        quantile(seconds, what, "0.5", times.p50());
        quantile(seconds, what, "0.95", times.p95());
        quantile(seconds, what, "0.99", times.p99());
        quantile(seconds, what, "0.999", times.p999());
        gauge(name + "_max_seconds", what + ": longest", seconds(times.max()));
        counter(name + "_count_total", what + ": sample count", times.count());
    }

    private void quantile(String name, String what, String quantile, Duration time) {
        visitor.gauge(name, what, Map.of("quantile", quantile), seconds(time));
    }

    private void counter(String name, String help, long value) {
        visitor.counter(name, help, Map.of(), (double) value);
    }

    private void gauge(String name, String help, double value) {
        visitor.gauge(name, help, Map.of(), value);
    }

    private static double seconds(Duration time) {
        return time.toNanos() / NANOS_PER_SECOND;
    }
}
