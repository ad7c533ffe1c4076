package io.balsa.raft.spring;

import java.util.function.Supplier;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/** The health indicator for Spring Boot 4. */
record RaftHealthIndicator(Supplier<RaftHealthReport> reports) implements HealthIndicator {

    @Override
    public Health health() {
        RaftHealthReport report = reports.get();
        return Health.status(report.status()).withDetails(report.details()).build();
    }
}
