package io.balsa.raft.spring;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.coordination.CoordinationStateMachine;
import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.remote.RaftClient;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;

/** The beans of coordination. Separate, because its library is optional. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(Coordinator.class)
final class CoordinatorConfiguration {

    static final String STATE_MACHINE = "raftCoordinationStateMachine";

    @Bean(STATE_MACHINE)
    @Conditional(CoordinationCondition.OnEmbedded.class)
    StateMachine raftCoordinationStateMachine() {
        return new CoordinationStateMachine();
    }

    @Bean
    @ConditionalOnMissingBean
    Coordinator raftCoordinator(
            RaftProperties properties,
            ObjectProvider<RaftNode> node,
            ObjectProvider<RaftConfig> config,
            ObjectProvider<RaftClient> client) {
        return properties.node().coordination()
                ? embedded(config.getObject(), node.getObject())
                : remote(properties.client(), client.getObject());
    }

    private static Coordinator embedded(RaftConfig config, RaftNode node) {
        if (!config.forwardProposals()) {
            throw new IllegalArgumentException("balsa.node.coordination needs followers that forward proposals; remove"
                    + " balsa.config.forward-proposals, or set forwardProposals(true) in your RaftConfig bean");
        }
        return Coordinator.builder().maxClockDrift(config.maxClockDrift()).build(node);
    }

    private static Coordinator remote(RaftProperties.Client settings, RaftClient client) {
        Coordinator.Builder builder = Coordinator.builder();
        try {
            Optional.ofNullable(settings.maxClockDrift()).ifPresent(builder::maxClockDrift);
        } catch (IllegalArgumentException e) {
            throw RaftProperties.invalid("balsa.client.max-clock-drift", e);
        }
        int group = Objects.requireNonNullElse(settings.coordinationGroup(), 0);
        if (group < 0) {
            throw new IllegalArgumentException("balsa.client.coordination-group is invalid: " + group + " is negative");
        }
        return builder.build(client.group(group));
    }

    @Bean
    CoordinatorLifecycle raftCoordinatorLifecycle(List<Coordinator> coordinators) {
        return new CoordinatorLifecycle(coordinators);
    }
}
