package io.balsa.raft.spring;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import java.util.LinkedHashMap;
import java.util.Map;

/** A node's health in Actuator's terms, but without its types, which differ between Spring Boot 3 and 4. */
record RaftHealthReport(String status, Map<String, Object> details) {

    /** Only a stopped node is DOWN: restarting one that has no leader would not help. */
    static RaftHealthReport of(RaftNode node) {
        RaftHealth health = node.health();
        RaftStatus status = node.status();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("id", status.identity().node().value());
        details.put("role", status.role());
        details.put("term", status.term());
        details.put("commitIndex", status.commitIndex());
        details.put("appliedIndex", status.appliedIndex());
        details.put(
                "problems",
                health.problems().stream()
                        .map(problem -> problem.kind() + ": " + problem.sentence())
                        .toList());
        status.leader().ifPresent(leader -> details.put("leader", leader.id().value()));
        String whileLive = health.ready() ? "UP" : "OUT_OF_SERVICE";
        return new RaftHealthReport(health.live() ? whileLive : "DOWN", details);
    }
}
