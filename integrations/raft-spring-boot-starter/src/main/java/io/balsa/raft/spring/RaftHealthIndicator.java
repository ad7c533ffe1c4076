package io.balsa.raft.spring;

import io.balsa.raft.RaftNode;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/** The health indicator for Spring Boot 4. */
record RaftHealthIndicator(RaftNode node) implements HealthIndicator {

    @Override
    public Health health() {
        RaftHealthReport report = RaftHealthReport.of(node);
        return Health.status(report.status()).withDetails(report.details()).build();
    }
}
