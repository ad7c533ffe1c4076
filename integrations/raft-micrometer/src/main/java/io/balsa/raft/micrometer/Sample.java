package io.balsa.raft.micrometer;

import io.balsa.raft.GroupException;
import io.balsa.raft.HostStatus;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.metrics.MetricVisitor;
import io.balsa.raft.metrics.RaftMetrics;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** One reading of a node's or a host's metrics and status. Never modified after construction. */
final class Sample implements MetricVisitor {

    enum Kind {
        COUNTER,
        GAUGE
    }

    record Series(Kind kind, String name, String help, Map<String, String> labels) {}

    private final Map<Series, Double> values = new HashMap<>();
    private final long takenNanos = System.nanoTime();

    Sample(RaftNode node) {
        node.metrics().accept(this);
        visitStateMachine(node, this);
        RaftStatus status = node.status();
        for (RaftRole role : RaftRole.values()) {
            Map<String, String> labels = Map.of("role", role.name().toLowerCase(Locale.ROOT));
            gauge("raft_role", "1 for this node's current role", labels, role == status.role() ? 1 : 0);
        }
        state(
                "raft_has_leader",
                "1 if this node knows a leader",
                status.leader().isPresent() ? 1 : 0);
        state("raft_term", "Latest term seen by this node", status.term());
        state("raft_commit_index", "Highest index known to be committed", status.commitIndex());
        state("raft_quarantined", "1 if this node's state machine has diverged", isQuarantined(node) ? 1 : 0);
        counter("raft_thrown_entries_total", "Entries at which the state machine threw", Map.of(), (double)
                NodeAccess.of(node).thrownCount());
        problems("raft_problem", "1 if this node has this problem", node.health());
    }

    /** @param boundNanos when the host's binder was created, by {@link System#nanoTime} */
    Sample(RaftHost host, long boundNanos) {
        gauge(
                "raft_host_uptime_seconds",
                "Time since this host's binder was created",
                Map.of(),
                (takenNanos - boundNanos) / 1e9);
        HostStatus status = host.status();
        state("raft_host_groups", "Replicas stored on this host", status.groups());
        state("raft_host_leaders", "Replicas that lead", status.leaders());
        state("raft_host_quiescent_groups", "Idle replicas that exchange no heartbeats", status.quiescent());
        state("raft_host_leaderless_groups", "Running replicas that know no leader", status.leaderless());
        state("raft_host_stopped_groups", "Replicas that failed or were closed", status.stopped());
        state("raft_host_waiting_elections", "Replicas that wait to campaign", status.waitingElections());
        state("raft_host_pending_bytes", "Commands that wait to be applied", status.pendingBytes());
        state("raft_host_draining", "1 if the host gives up leadership", status.draining() ? 1 : 0);
        counter("raft_host_applied_entries_total", "Entries applied by all groups", Map.of(), (double)
                status.appliedEntries());
        problems("raft_host_problem", "1 if the host or any group has this problem", host.health());
        addUpGroups(host);
    }

    private void addUpGroups(RaftHost host) {
        MetricVisitor totals = new HostTotals();
        long lagNanos = 0;
        long delayNanos = 0;
        long writeNanos = 0;
        long differingIndex = 0;
        long quarantined = 0;
        long joining = 0;
        long thrown = 0;
        for (int group : host.groups()) {
            try {
                RaftNode node = host.group(group);
                visitStateMachine(node, totals);
                NodeAccess.of(node).tables().forEach(table -> table.accept(totals));
                quarantined += isQuarantined(node) ? 1 : 0;
                joining += isJoining(node) ? 1 : 0;
                thrown += NodeAccess.of(node).thrownCount();
                RaftMetrics.Queues queues = NodeAccess.of(node).queues();
                lagNanos = Math.max(lagNanos, queues.applyLag().toNanos());
                delayNanos = Math.max(delayNanos, queues.queueDelay().toNanos());
                writeNanos = Math.max(writeNanos, queues.oldestWrite().toNanos());
                differingIndex = differingIndex > 0
                        ? differingIndex
                        : NodeAccess.of(node).firstDifferingIndex();
            } catch (GroupException | NodeStoppedException _) {
                // The group is not open, so it has no state.
            }
        }
        state(
                "raft_host_first_differing_index",
                "Where replicas first differed in the lowest such group, or 0",
                differingIndex);
        state("raft_host_joining_groups", "Leaderless replicas that wait to be added or bootstrapped", joining);
        state("raft_host_quarantined_groups", "Replicas whose state machine has diverged", quarantined);
        counter("raft_host_thrown_entries_total", "Entries at which any state machine threw", Map.of(), (double)
                thrown);
        gauge("raft_host_apply_lag_seconds", "Longest apply lag of any group", Map.of(), lagNanos / 1e9);
        gauge("raft_host_queue_delay_seconds", "Longest queue delay of any group", Map.of(), delayNanos / 1e9);
        gauge(
                "raft_host_oldest_write_seconds",
                "Age of the oldest pending write of any group",
                Map.of(),
                writeNanos / 1e9);
    }

    private static boolean isJoining(RaftNode node) {
        if (node.status().leader().isPresent()) {
            return false;
        }
        RaftHealth health = node.health();
        return health.has(RaftHealth.Kind.NO_LEADER)
                && (health.has(RaftHealth.Kind.NO_MEMBER) || health.has(RaftHealth.Kind.AWAITS_BOOTSTRAP));
    }

    /** A node also reports the divergences of its peers. */
    private static boolean isQuarantined(RaftNode node) {
        return node.divergences().stream()
                .anyMatch(divergence ->
                        divergence.server().equals(node.status().identity().node()));
    }

    private static void visitStateMachine(RaftNode node, MetricVisitor visitor) {
        NodeAccess.of(node).stateMeter().ifPresent(meter -> meter.accept(visitor));
    }

    private void problems(String name, String help, RaftHealth health) {
        for (RaftHealth.Kind kind : RaftHealth.Kind.values()) {
            Map<String, String> labels = Map.of("kind", kind.name().toLowerCase(Locale.ROOT));
            gauge(name, help, labels, health.has(kind) ? 1 : 0);
        }
    }

    Set<Series> series() {
        return values.keySet();
    }

    double valueOr(Series series, double absent) {
        return values.getOrDefault(series, absent);
    }

    long ageNanos() {
        return System.nanoTime() - takenNanos;
    }

    @Override
    public void counter(String name, String help, Map<String, String> labels, double value) {
        values.put(new Series(Kind.COUNTER, name, help, labels), value);
    }

    @Override
    public void gauge(String name, String help, Map<String, String> labels, double value) {
        values.put(new Series(Kind.GAUGE, name, help, labels), value);
    }

    private void state(String name, String help, long value) {
        gauge(name, help, Map.of(), (double) value);
    }

    /** Adds up the groups' metrics. A sum has a name of its own, because a registry may also hold the tagged series of single groups. */
    private final class HostTotals implements MetricVisitor {
        @Override
        public void counter(String name, String help, Map<String, String> labels, double value) {
            values.merge(new Series(Kind.COUNTER, ofHost(name), help, labels), value, Double::sum);
        }

        @Override
        public void gauge(String name, String help, Map<String, String> labels, double value) {
            values.merge(new Series(Kind.GAUGE, ofHost(name), help, labels), value, Double::sum);
        }

        private static String ofHost(String name) {
            return "raft_host_" + name.substring("raft_".length());
        }
    }
}
