package io.balsa.raft.spring;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHost;
import io.balsa.raft.StateMachine;
import io.balsa.raft.remote.setting.NodeSettings;
import io.balsa.raft.storage.HostStorage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.transport.Transport;
import java.util.List;
import java.util.Optional;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.NoneNestedConditions;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/**
 * Runs a host instead of the node. The starter's other conditions look for this class, not for a {@link RaftHost} bean, because an
 * application may run a host of its own beside the starter's node.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnBean(RaftHost.GroupSetup.class)
@ConditionalOnMissingBean(RaftHost.class)
@Conditional(HostConfiguration.UnlessNode.class)
final class HostConfiguration {

    /** An application that is set up as a node stays one: its {@code GroupSetup} may serve a host that is no bean. */
    static final class UnlessNode extends NoneNestedConditions {

        UnlessNode() {
            super(ConfigurationPhase.REGISTER_BEAN);
        }

        @ConditionalOnBean(StateMachine.class)
        @Conditional(SectionCondition.OnMembers.class)
        interface Node {}
    }

    private final RaftProperties properties;
    private final NodeSettings settings;

    HostConfiguration(RaftProperties properties, Environment environment, ListableBeanFactory beans) {
        this.properties = properties;
        settings = BoundSettings.of(beans, environment);
        Contradictions.checkHost(properties.node(), settings, beans);
    }

    static boolean isActive(ListableBeanFactory beans) {
        return beans.containsBeanDefinition(HostConfiguration.class.getName());
    }

    @Bean
    RaftHost raftHost(
            List<RaftHost.GroupSetup> setups,
            RaftConfig config,
            Transport transport,
            HostStorage storage,
            ObjectProvider<RaftHostCustomizer> customizers) {
        RaftHost.Builder builder = RaftHost.builder()
                .cluster(settings.cluster())
                .id(settings.id())
                .config(config)
                .transport(transport)
                .storage(storage);
        setups.forEach(builder::groups);
        if (settings.isBootstrapExplicit().orElse(false)) {
            builder.explicitBootstrap();
        }
        RaftProperties.Sharding limits = properties.sharding();
        Optional.ofNullable(limits.consensusThreads()).ifPresent(builder::consensusThreads);
        Optional.ofNullable(limits.applyThreads()).ifPresent(builder::applyThreads);
        Optional.ofNullable(limits.maxSnapshots()).ifPresent(builder::maxSnapshots);
        Optional.ofNullable(limits.maxElections()).ifPresent(builder::maxElections);
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
        return builder.build();
    }

    @Bean
    NodeLifecycle raftHostLifecycle(RaftHost raftHost) {
        return new NodeLifecycle(raftHost::start, raftHost::close, raftHost::terminated);
    }

    @Bean(destroyMethod = "") // the host closes it
    @ConditionalOnMissingBean(HostStorage.class)
    SharedFileStorage raftHostStorage() {
        return settings.settings()
                .applyTo(SharedFileStorage.builder(new NioDisk(settings.data())), "storage")
                .build();
    }
}
