package io.balsa.raft.spring;

import io.balsa.raft.RaftNode;
import io.balsa.raft.micrometer.RaftMeterBinder;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Gives Actuator the metrics and health of the application's {@link RaftNode} bean, auto-configured or not. */
@AutoConfiguration(after = RaftNodeAutoConfiguration.class)
@ConditionalOnSingleCandidate(RaftNode.class)
@Import(Boot3HealthConfiguration.class)
public final class RaftMonitoringAutoConfiguration {

    RaftMonitoringAutoConfiguration() {}

    @Bean
    @ConditionalOnMissingBean
    RaftMeterBinder raftMeterBinder(RaftNode node) {
        return new RaftMeterBinder(node);
    }

    /** Separate, because Actuator is optional. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    static final class HealthConfiguration {

        @Bean
        @ConditionalOnEnabledHealthIndicator("raft")
        @ConditionalOnMissingBean(name = "raftHealthIndicator")
        HealthIndicator raftHealthIndicator(RaftNode node) {
            return new RaftHealthIndicator(node);
        }
    }
}
