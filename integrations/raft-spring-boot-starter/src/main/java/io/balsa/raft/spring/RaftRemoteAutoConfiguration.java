package io.balsa.raft.spring;

import static io.balsa.raft.spring.RaftProperties.required;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.remote.setting.NodeSettings;
import io.balsa.raft.text.Sizes;
import io.balsa.raft.transport.http.HttpTransport;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/** Creates an endpoint from the {@code balsa.endpoint} properties and a client from {@code balsa.client}, if they are set. */
@AutoConfiguration(after = RaftNodeAutoConfiguration.class)
@Import({PropertiesConfiguration.class, InMemoryConfiguration.class})
public final class RaftRemoteAutoConfiguration {

    private final RaftProperties properties;
    private final ObjectProvider<SslBundles> bundles;
    private final boolean inMemory;

    RaftRemoteAutoConfiguration(
            RaftProperties properties, InMemoryProperties test, ObjectProvider<SslBundles> bundles) {
        Contradictions.checkClient(properties.client());
        this.properties = properties;
        this.bundles = bundles;
        inMemory = test.inMemory();
    }

    @Bean
    @Lazy(false)
    @Conditional(SectionCondition.OnEndpoint.class)
    @ConditionalOnMissingBean
    RaftEndpoint raftEndpoint(
            BeanFactory beans,
            Environment environment,
            ObjectProvider<RaftNode> nodes,
            ObjectProvider<RaftHost> hosts,
            ObjectProvider<HttpTransport> transport,
            ObjectProvider<RaftEndpointCustomizer> customizers) {
        RaftNode node = nodes.getIfAvailable();
        RaftEndpoint.Builder builder = node != null
                ? RaftEndpoint.builder(node)
                : RaftEndpoint.builder(required("node", hosts.getIfAvailable()));
        NodeSettings settings = BoundSettings.of(beans, environment);
        settings.applyTo(builder, AccessControl.builder());
        transport.ifUnique(http -> builder.links(http::links));
        settings.settings()
                .text("endpoint.ssl-bundle")
                .flatMap(this::sslContext)
                .ifPresent(builder::tls);
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
        return builder.start();
    }

    @Bean
    @Conditional(SectionCondition.OnClient.class)
    @ConditionalOnMissingBean
    RaftClient raftClient(ObjectProvider<RaftEndpoint> endpoint) {
        RaftProperties.Client client = inMemory ? clientOf(endpoint.getIfUnique()) : properties.client();
        RaftClient.Builder builder = RaftClient.builder()
                .cluster(required("cluster", properties.cluster()))
                .seeds(client.seedList());
        Optional.ofNullable(client.token()).ifPresent(token -> useToken(builder, token));
        client.timeoutDuration().ifPresent(builder::timeout);
        Optional.ofNullable(client.maxPendingBytes()).ifPresent(size -> limitPending(builder, size));
        sslContext(client.sslBundle()).ifPresent(builder::tls);
        if (client.plaintext()) {
            builder.plaintext();
        }
        return builder.build();
    }

    private static void useToken(RaftClient.Builder builder, String token) {
        try {
            builder.token(token);
        } catch (IllegalArgumentException e) {
            throw RaftProperties.invalid("balsa.client.token", e);
        }
    }

    /** The client sets its two limits together, so this repeats its default for the number of requests. */
    private static void limitPending(RaftClient.Builder builder, String size) {
        try {
            builder.maxPending(16_384, Sizes.parse(size.strip()));
        } catch (IllegalArgumentException e) {
            throw RaftProperties.invalid("balsa.client.max-pending-bytes", e);
        }
    }

    private RaftProperties.Client clientOf(@Nullable RaftEndpoint own) {
        if (own == null || properties.client().coordination()) {
            throw new IllegalArgumentException(InMemoryProperties.SWITCH
                    + " cannot replace the remote cluster of balsa.client; move those properties to a profile that"
                    + " tests do not use. With balsa.node.coordination=true, tests then get a local Coordinator");
        }
        return properties.client().redirectedTo(own.uri().toString());
    }

    private Optional<SSLContext> sslContext(@Nullable String bundle) {
        return Optional.ofNullable(bundle).map(name -> BundleContext.of(bundles.getObject(), name));
    }
}
