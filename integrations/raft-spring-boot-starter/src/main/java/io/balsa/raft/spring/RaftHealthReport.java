package io.balsa.raft.spring;

import io.balsa.raft.HostStatus;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.internal.shared.version.Release;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectProvider;

/** The health of a node, host or coordinator in Actuator's terms, but without its types, which differ between Spring Boot 3 and 4. */
record RaftHealthReport(String status, Map<String, Object> details) {

    /** Reports on the node if there is one, and otherwise on the host. */
    static Supplier<RaftHealthReport> source(ObjectProvider<RaftNode> nodes, ObjectProvider<RaftHost> hosts) {
        RaftNode node = nodes.getIfAvailable();
        if (node != null) {
            return () -> of(node);
        }
        RaftHost host = hosts.getObject();
        return () -> of(host);
    }

    private static RaftHealthReport of(RaftNode node) {
        RaftHealth health = node.health();
        RaftStatus status = node.status();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("id", status.identity().node().value());
        details.put("release", Release.number());
        details.put("role", status.role());
        details.put("term", status.term());
        details.put("commitIndex", status.commitIndex());
        details.put("appliedIndex", status.appliedIndex());
        details.put("problems", problems(health));
        status.leader().ifPresent(leader -> details.put("leader", leader.id().value()));
        return new RaftHealthReport(status(health), details);
    }

    private static RaftHealthReport of(RaftHost host) {
        RaftHealth health = host.health();
        HostStatus status = host.status();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("id", host.identity().node().value());
        details.put("release", Release.number());
        details.put("groups", status.groups());
        details.put("leaders", status.leaders());
        details.put("leaderless", status.leaderless());
        details.put("stopped", status.stopped());
        details.put("draining", status.draining());
        details.put("problems", problems(health));
        return new RaftHealthReport(status(health), details);
    }

    /** Only a stopped node is DOWN: restarting one that has no leader would not help. */
    private static String status(RaftHealth health) {
        String whileLive = health.ready() ? "UP" : "OUT_OF_SERVICE";
        return health.live() ? whileLive : "DOWN";
    }

    static List<String> problems(RaftHealth health) {
        return health.problems().stream()
                .map(problem -> problem.kind() + ": " + problem.sentence())
                .toList();
    }
}
