package io.balsa.raft.spring;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;

/** Maps a node's health to Actuator's. Only a stopped node is DOWN: restarting one that has no leader would not help. */
record RaftHealthIndicator(RaftNode node) implements HealthIndicator {

    @Override
    public Health health() {
        RaftHealth health = node.health();
        RaftStatus status = node.status();
        Status whileLive = health.ready() ? Status.UP : Status.OUT_OF_SERVICE;
        Health.Builder builder = Health.status(health.live() ? whileLive : Status.DOWN)
                .withDetail("id", status.identity().node().value())
                .withDetail("role", status.role())
                .withDetail("term", status.term())
                .withDetail("commitIndex", status.commitIndex())
                .withDetail("appliedIndex", status.appliedIndex())
                .withDetail(
                        "problems",
                        health.problems().stream()
                                .map(problem -> problem.kind() + ": " + problem.sentence())
                                .toList());
        status.leader()
                .ifPresent(leader -> builder.withDetail("leader", leader.id().value()));
        return builder.build();
    }
}
