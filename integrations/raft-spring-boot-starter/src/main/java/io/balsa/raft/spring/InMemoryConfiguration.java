package io.balsa.raft.spring;

import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.transport.LocalNetwork;
import io.balsa.raft.transport.Transport;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** The storage and transport of {@code balsa.test.in-memory}. They take the place of the starter's files and sockets. */
@Configuration(proxyBeanMethods = false)
@Conditional(InMemoryConfiguration.OnSwitch.class)
final class InMemoryConfiguration {

    static final String STORAGE = "raftMemoryStorage";
    static final String TRANSPORT = "raftLocalTransport";

    /** Runs before any bean is created, because a refused bean may open files or ports. */
    @Bean
    static BeanFactoryPostProcessor raftInMemoryCheck() {
        return Contradictions::checkInMemory;
    }

    @Bean
    static UnreadableSslBundles raftUnreadableSslBundles(Environment environment) {
        return new UnreadableSslBundles(environment);
    }

    @Bean(name = STORAGE, destroyMethod = "") // the node closes it
    MemoryStorage raftMemoryStorage() {
        LoggerFactory.getLogger(InMemoryConfiguration.class)
                .warn(
                        "{} is set, so this node runs alone and stores nothing; use it only in tests",
                        InMemoryProperties.SWITCH);
        return new MemoryStorage();
    }

    @Bean(name = TRANSPORT, destroyMethod = "") // the node closes it, which ends the network's thread
    Transport raftLocalTransport() {
        return new LocalNetwork(0).transport();
    }

    static final class OnSwitch implements Condition {

        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return InMemoryProperties.isOn(context.getEnvironment());
        }
    }
}
