package io.balsa.raft.micrometer;

import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.metrics.MetricVisitor;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** One reading of a node's metrics and status. Never modified after construction. */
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
        RaftStatus status = node.status();
        for (RaftRole role : RaftRole.values()) {
            Map<String, String> labels = Map.of("role", role.name().toLowerCase(Locale.ROOT));
            gauge("raft_role", "1 for this node's current role", labels, role == status.role() ? 1 : 0);
        }
        boolean quarantined = node.divergences().stream()
                .anyMatch(divergence ->
                        divergence.server().equals(status.identity().node()));
        state(
                "raft_has_leader",
                "1 if this node knows a leader",
                status.leader().isPresent() ? 1 : 0);
        state("raft_term", "Latest term seen by this node", status.term());
        state("raft_commit_index", "Highest index known to be committed", status.commitIndex());
        state("raft_quarantined", "1 if this node's state machine has diverged", quarantined ? 1 : 0);
    }

    Set<Series> series() {
        return values.keySet();
    }

    /** NaN for a series that the node no longer reports, such as a peer's lag on a former leader. */
    double value(Series series) {
        return values.getOrDefault(series, Double.NaN);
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
}
