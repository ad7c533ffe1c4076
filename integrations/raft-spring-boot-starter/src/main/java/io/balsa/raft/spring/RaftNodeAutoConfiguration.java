package io.balsa.raft.spring;

import static io.balsa.raft.spring.RaftProperties.required;

import io.balsa.raft.LeadershipListener;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.StateMachine;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.text.Endpoint;
import io.balsa.raft.transport.Transport;
import io.balsa.raft.transport.http.HttpTransport;
import io.balsa.raft.transport.http.Tls;
import java.nio.file.Path;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.env.Environment;

/** Runs a node with the application's {@link StateMachine} bean, if any {@code balsa.node} property is set. */
@AutoConfiguration
@Conditional(SectionCondition.OnNode.class)
@ConditionalOnMissingBean(RaftNode.class)
@EnableConfigurationProperties(RaftProperties.class)
public final class RaftNodeAutoConfiguration {

    private final RaftProperties properties;
    private final RaftProperties.Node node;
    private final BuilderSettings settings;

    RaftNodeAutoConfiguration(RaftProperties properties, Environment environment) {
        Variables variables = new Variables(environment);
        this.properties = properties;
        node = properties.node().completedBy(variables);
        settings = new BuilderSettings(variables);
    }

    @Bean
    static NodeOwnedBeans raftNodeOwnedBeans(ConfigurableBeanFactory beans) {
        return new NodeOwnedBeans(beans);
    }

    @Bean
    RaftNode raftNode(
            StateMachine stateMachine,
            RaftConfig config,
            Transport transport,
            Storage storage,
            ObjectProvider<RaftNodeCustomizer> customizers) {
        RaftNode.Builder builder = RaftNode.builder()
                .cluster(required("cluster", properties.cluster()))
                .id(required("node.id", node.id()))
                .stateMachine(stateMachine)
                .config(config)
                .transport(transport)
                .storage(storage);
        node.members().forEach(builder::member);
        node.learners().forEach(builder::learner);
        node.addressOverrides().forEach(builder::addressOverride);
        if (node.join()) {
            builder.join();
        }
        if (node.rebuildState()) {
            builder.rebuildState();
        }
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
        return builder.build();
    }

    @Bean
    NodeLifecycle raftNodeLifecycle(RaftNode raftNode, ObjectProvider<LeadershipListener> listeners) {
        listeners.orderedStream().forEach(raftNode::onLeadership);
        return new NodeLifecycle(raftNode);
    }

    @Bean
    @ConditionalOnMissingBean
    RaftConfig raftConfig() {
        SnapshotConfig.Builder snapshots =
                settings.apply("balsa.snapshots", properties.snapshots(), SnapshotConfig.builder());
        // Spring applications are usually stopped for a deployment, which should not cost an election.
        RaftConfig.Builder builder = RaftConfig.builder().transferOnClose(true).snapshots(snapshots.build());
        return settings.apply("balsa.config", properties.config(), builder).build();
    }

    @Bean(destroyMethod = "") // the node closes it
    @ConditionalOnMissingBean(Storage.class)
    FileStorage raftStorage() {
        Path data = Path.of(required("node.data", node.data()));
        return settings.apply("balsa.storage", properties.storage(), FileStorage.builder(new NioDisk(data)))
                .build();
    }

    @Bean(destroyMethod = "") // the node closes it
    @ConditionalOnMissingBean(Transport.class)
    HttpTransport raftTransport(ObjectProvider<SslBundles> bundles) {
        RaftProperties.Peers peers = properties.peers();
        String listen = peers.listen() != null ? peers.listen() : node.ownAddress();
        if (listen == null) {
            throw new IllegalArgumentException(
                    "balsa.node.members has no address for this node; add it, or set balsa.peers.listen to join");
        }
        HttpTransport.Builder builder =
                HttpTransport.builder().listen(Endpoint.parse(listen).authority());
        if (peers.secretFile() != null && peers.sslBundle() != null) {
            throw new IllegalArgumentException("set only one of balsa.peers.secret-file and balsa.peers.ssl-bundle");
        } else if (peers.secretFile() != null) {
            builder.tls(Tls.sharedSecret(Path.of(peers.secretFile())));
        } else if (peers.sslBundle() != null) {
            builder.tls(
                    Tls.context(bundles.getObject().getBundle(peers.sslBundle()).createSslContext()));
        } else if (peers.plaintext()) {
            builder.plainHttp();
        }
        return settings.apply("balsa.transport", properties.transport(), builder)
                .build();
    }
}
