package io.balsa.raft.spring;

import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.storage.HostStorage;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.transport.Transport;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.springframework.beans.FatalBeanException;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.MergedBeanDefinitionPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;

/**
 * Keeps Spring from closing the database, storage and transport that the node or host closes.
 *
 * <p>Spring decides how to destroy a bean before it is known whether the node gets it. So this class takes over the
 * {@code close} of every candidate, and calls it on those that the node did not get.
 */
final class NodeOwnedBeans implements MergedBeanDefinitionPostProcessor, DestructionAwareBeanPostProcessor {

    private static final String CLOSE = "close";

    private final ConfigurableListableBeanFactory beans;
    private final Set<String> toClose = ConcurrentHashMap.newKeySet();

    NodeOwnedBeans(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void postProcessMergedBeanDefinition(RootBeanDefinition definition, Class<?> type, String name) {
        if (isCandidate(type) && definition.isSingleton() && isClosedBySpring(definition, type)) {
            definition.registerExternallyManagedDestroyMethod(CLOSE);
            toClose.add(name);
        }
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof RaftNode || (bean instanceof RaftHost && HostConfiguration.isActive(beans))) {
            toClose.removeAll(List.of(beans.getDependenciesForBean(name)));
        }
        return bean;
    }

    @Override
    public boolean requiresDestruction(Object bean) {
        return isCandidate(bean.getClass());
    }

    @Override
    public void postProcessBeforeDestruction(Object bean, String name) {
        if (toClose.remove(name)) {
            try {
                ((AutoCloseable) bean).close();
            } catch (Exception e) {
                throw new FatalBeanException("cannot close the bean " + name, e);
            }
        }
    }

    private static boolean isCandidate(Class<?> type) {
        return Stream.of(DurableStateMachine.class, Storage.class, HostStorage.class, Transport.class)
                .anyMatch(owned -> owned.isAssignableFrom(type));
    }

    private static boolean isClosedBySpring(RootBeanDefinition definition, Class<?> type) {
        String method =
                Objects.requireNonNullElse(definition.getDestroyMethodName(), AbstractBeanDefinition.INFER_METHOD);
        boolean isInferred =
                method.equals(AbstractBeanDefinition.INFER_METHOD) && !DisposableBean.class.isAssignableFrom(type);
        return (isInferred || method.equals(CLOSE))
                && !definition.getExternallyManagedDestroyMethods().contains(CLOSE);
    }
}
