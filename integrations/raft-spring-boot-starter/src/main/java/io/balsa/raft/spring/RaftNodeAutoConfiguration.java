package io.balsa.raft.spring;

import static io.balsa.raft.spring.RaftProperties.required;

import io.balsa.raft.LeadershipListener;
import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.remote.setting.NodeSettings;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.transport.Transport;
import io.balsa.raft.transport.http.HttpTransport;
import io.balsa.raft.transport.http.Tls;
import java.util.Optional;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Runs a node with the application's {@link StateMachine} bean, or a host with its {@link RaftHost.GroupSetup} beans, if any
 * {@code balsa.node} or {@code balsa.sharding} property is set.
 */
@AutoConfiguration
@Conditional(SectionCondition.OnNode.class)
@ConditionalOnMissingBean(RaftNode.class)
@Import({PropertiesConfiguration.class, InMemoryConfiguration.class, HostConfiguration.class})
public final class RaftNodeAutoConfiguration {

    private final RaftProperties properties;
    private final NodeSettings settings;
    private final ObjectProvider<MembershipPolicy> policy;
    private final boolean runsHost;
    private final boolean inMemory;

    RaftNodeAutoConfiguration(RaftProperties properties, Environment environment, ListableBeanFactory beans) {
        this.properties = properties;
        inMemory = InMemoryProperties.isOn(environment);
        settings = BoundSettings.of(beans, environment);
        if (settings.settings().isOn("node.witness") && properties.node().coordination()) {
            throw new IllegalArgumentException("balsa.node.witness cannot be combined with balsa.node.coordination: a"
                    + " witness has no state for a Coordinator; use balsa.client.coordination, or run `balsa witness`");
        }
        policy = beans.getBeanProvider(MembershipPolicy.class);
        runsHost = HostConfiguration.isActive(beans);
        if (!runsHost) {
            Contradictions.checkNode(properties.sharding(), beans);
        }
    }

    /** The node of an in-memory test runs alone, so it needs the state. */
    static final class OnWitness implements Condition {

        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            Environment environment = context.getEnvironment();
            return !InMemoryProperties.isOn(environment)
                    && Binder.get(environment)
                            .bind("balsa.node.witness", Boolean.class)
                            .orElse(false);
        }
    }

    @Bean
    static NodeOwnedBeans raftNodeOwnedBeans(ConfigurableListableBeanFactory beans) {
        return new NodeOwnedBeans(beans);
    }

    /** Ignores a state machine bean, so that an application's own jar can be the witness. Spring then closes that bean. */
    @Bean("raftNode")
    @Conditional(OnWitness.class)
    @ConditionalOnMissingBean(HostConfiguration.class)
    RaftNode raftWitness(
            RaftConfig config, Transport transport, Storage storage, ObjectProvider<RaftNodeCustomizer> customizers) {
        return build(
                RaftNode.builder().witness().config(config).transport(transport).storage(storage), customizers);
    }

    @Bean
    @ConditionalOnMissingBean(value = HostConfiguration.class, name = "raftNode")
    RaftNode raftNode(
            StateMachine stateMachine,
            RaftConfig config,
            Transport transport,
            Storage storage,
            ObjectProvider<RaftNodeCustomizer> customizers) {
        return build(
                RaftNode.builder()
                        .stateMachine(stateMachine)
                        .config(config)
                        .transport(transport)
                        .storage(storage),
                customizers);
    }

    private RaftNode build(RaftNode.Builder builder, ObjectProvider<RaftNodeCustomizer> customizers) {
        settings.applyTo(builder, inMemory ? Optional.empty() : Optional.ofNullable(policy.getIfAvailable()));
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
        return builder.build();
    }

    @Bean
    @ConditionalOnMissingBean(HostConfiguration.class)
    NodeLifecycle raftNodeLifecycle(RaftNode raftNode, ObjectProvider<LeadershipListener> listeners) {
        listeners.orderedStream().forEach(raftNode::onLeadership);
        return new NodeLifecycle(raftNode::start, raftNode::close, raftNode::terminated);
    }

    @Bean
    @ConditionalOnMissingBean
    RaftConfig raftConfig() {
        // Spring applications are usually stopped for a deployment, which should not cost an election.
        return settings.config(RaftConfig.builder()
                .transferOnClose(true)
                .forwardProposals(properties.node().coordination()));
    }

    @Bean(destroyMethod = "") // the node closes it
    @ConditionalOnMissingBean({Storage.class, HostConfiguration.class})
    FileStorage raftStorage() {
        return settings.settings()
                .applyTo(FileStorage.builder(new NioDisk(settings.data())), "storage")
                .build();
    }

    @Bean(destroyMethod = "") // the node or host closes it
    @ConditionalOnMissingBean(Transport.class)
    HttpTransport raftTransport(ObjectProvider<SslBundles> bundles) {
        if (runsHost) {
            required("peers.listen", properties.peers().listen());
        }
        return settings.transport(name -> Tls.context(BundleContext.of(bundles.getObject(), name)));
    }
}
