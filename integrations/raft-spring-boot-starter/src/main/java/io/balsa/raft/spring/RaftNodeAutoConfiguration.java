package io.balsa.raft.spring;

import static io.balsa.raft.spring.RaftProperties.required;

import io.balsa.raft.LeadershipListener;
import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.StateMachine;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.text.DataPath;
import io.balsa.raft.text.Endpoint;
import io.balsa.raft.transport.Transport;
import io.balsa.raft.transport.http.HttpTransport;
import io.balsa.raft.transport.http.Tls;
import java.nio.file.Path;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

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
    private final RaftProperties.Node node;
    private final BuilderSettings settings;
    private final ObjectProvider<MembershipPolicy> policy;
    private final boolean runsHost;
    private final boolean inMemory;

    RaftNodeAutoConfiguration(RaftProperties properties, Environment environment, ListableBeanFactory beans) {
        Variables variables = new Variables(environment);
        this.properties = properties;
        inMemory = InMemoryProperties.isOn(environment);
        node = inMemory ? properties.node().alone() : properties.node().completedBy(variables);
        if (WitnessProperties.isOn(environment) && node.coordination()) {
            throw new IllegalArgumentException("balsa.node.witness cannot be combined with balsa.node.coordination: a"
                    + " witness has no state for a Coordinator; use balsa.client.coordination, or run `balsa witness`");
        }
        settings = new BuilderSettings(variables);
        policy = beans.getBeanProvider(MembershipPolicy.class);
        runsHost = HostConfiguration.isActive(beans);
        if (!runsHost) {
            Contradictions.checkNode(properties.sharding(), beans);
        }
    }

    @Bean
    static NodeOwnedBeans raftNodeOwnedBeans(ConfigurableListableBeanFactory beans) {
        return new NodeOwnedBeans(beans);
    }

    /** Ignores a state machine bean, so that an application's own jar can be the witness. Spring then closes that bean. */
    @Bean("raftNode")
    @Conditional(WitnessProperties.OnWitness.class)
    @ConditionalOnMissingBean(HostConfiguration.class)
    RaftNode raftWitness(
            RaftConfig config,
            Transport transport,
            Storage storage,
            PriorityProperties initial,
            ObjectProvider<RaftNodeCustomizer> customizers) {
        return build(
                RaftNode.builder().witness().config(config).transport(transport).storage(storage),
                initial,
                customizers);
    }

    @Bean
    @ConditionalOnMissingBean(value = HostConfiguration.class, name = "raftNode")
    RaftNode raftNode(
            StateMachine stateMachine,
            RaftConfig config,
            Transport transport,
            Storage storage,
            PriorityProperties initial,
            ObjectProvider<RaftNodeCustomizer> customizers) {
        RaftNode.Builder builder = RaftNode.builder()
                .stateMachine(stateMachine)
                .config(config)
                .transport(transport)
                .storage(storage);
        return build(builder, initial, customizers);
    }

    private RaftNode build(
            RaftNode.Builder builder, PriorityProperties initial, ObjectProvider<RaftNodeCustomizer> customizers) {
        builder.cluster(required("cluster", properties.cluster())).id(required("node.id", node.id()));
        node.members().forEach(builder::member);
        node.learners().forEach(builder::learner);
        node.addressOverrides().forEach(builder::addressOverride);
        if (node.join()) {
            builder.join();
        }
        if (node.explicitBootstrap()) {
            builder.explicitBootstrap();
        }
        if (node.rebuildState()) {
            builder.rebuildState();
        }
        if (!inMemory) {
            initial.priorities().forEach(builder::priority);
            SelfManagedSettings.apply(node, policy.getIfAvailable(), builder);
        }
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
        SnapshotConfig.Builder snapshots =
                settings.apply("balsa.snapshots", properties.snapshots(), SnapshotConfig.builder());
        // Spring applications are usually stopped for a deployment, which should not cost an election.
        RaftConfig.Builder builder = RaftConfig.builder()
                .transferOnClose(true)
                .forwardProposals(node.coordination())
                .snapshots(snapshots.build());
        return settings.apply("balsa.config", properties.config(), builder).build();
    }

    @Bean(destroyMethod = "") // the node closes it
    @ConditionalOnMissingBean({Storage.class, HostConfiguration.class})
    FileStorage raftStorage() {
        Path data = DataPath.check("balsa.node.data", Path.of(required("node.data", node.data())));
        return settings.apply("balsa.storage", properties.storage(), FileStorage.builder(new NioDisk(data)))
                .build();
    }

    @Bean(destroyMethod = "") // the node or host closes it
    @ConditionalOnMissingBean(Transport.class)
    HttpTransport raftTransport(ObjectProvider<SslBundles> bundles) {
        RaftProperties.Peers peers = properties.peers();
        HttpTransport.Builder builder =
                HttpTransport.builder().listen(Endpoint.parse(listenAddress()).authority());
        if (peers.secretFile() != null && peers.sslBundle() != null) {
            throw new IllegalArgumentException("set only one of balsa.peers.secret-file and balsa.peers.ssl-bundle");
        } else if (peers.secretFile() != null) {
            builder.tls(Tls.sharedSecret(Path.of(peers.secretFile())));
        } else if (peers.sslBundle() != null) {
            builder.tls(Tls.context(BundleContext.of(bundles.getObject(), peers.sslBundle())));
        } else if (peers.plaintext()) {
            builder.plainHttp();
        }
        return settings.apply("balsa.transport", properties.transport(), builder)
                .build();
    }

    private String listenAddress() {
        String configured = properties.peers().listen();
        if (runsHost) {
            return required("peers.listen", configured);
        }
        String listen = configured != null ? configured : node.ownAddress();
        if (listen == null) {
            throw new IllegalArgumentException(
                    "balsa.node.members has no address for this node; add it, or set balsa.peers.listen to join, or"
                            + " balsa.node.self-managed.address in a self-managed cluster");
        }
        return listen;
    }
}
