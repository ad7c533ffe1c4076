package io.balsa.raft.spring;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** The health indicator for Spring Boot 3, whose Actuator has its types in another package. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(HealthIndicator.class)
final class Boot3HealthConfiguration {

    @Bean
    @Conditional(OnEnabled.class)
    @ConditionalOnMissingBean(name = "raftHealthIndicator")
    HealthIndicator raftHealthIndicator(ObjectProvider<RaftNode> nodes, ObjectProvider<RaftHost> hosts) {
        return indicator(RaftHealthReport.source(nodes, hosts));
    }

    static HealthIndicator indicator(Supplier<RaftHealthReport> reports) {
        return () -> {
            RaftHealthReport report = reports.get();
            return Health.status(report.status()).withDetails(report.details()).build();
        };
    }

    /** Like Actuator's {@code ConditionalOnEnabledHealthIndicator}, whose jar cannot be mixed with Spring Boot 4. */
    static final class OnEnabled implements Condition {

        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            Environment properties = context.getEnvironment();
            boolean byDefault = properties.getProperty("management.health.defaults.enabled", Boolean.class, true);
            return properties.getProperty("management.health.raft.enabled", Boolean.class, byDefault);
        }
    }
}
