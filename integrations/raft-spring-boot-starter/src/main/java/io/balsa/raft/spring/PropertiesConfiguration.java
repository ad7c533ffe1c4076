package io.balsa.raft.spring;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/** Binds the {@code balsa.*} properties to their records. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties({
    RaftProperties.class,
    RoleProperties.class,
    LockProperties.class,
    InMemoryProperties.class
})
final class PropertiesConfiguration {

    private static final ConfigurationPropertyName NODE = ConfigurationPropertyName.of("balsa.node");

    private PropertiesConfiguration() {}

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static ConfigurationPropertiesBindHandlerAdvisor raftBindAdvisor(ConfigurableEnvironment environment) {
        MixedSpellings.addTo(environment); // Spring creates this bean before it binds any properties
        return parent -> new Handler(parent, environment);
    }

    /** Serves one binding, and changes only that of {@link RaftProperties}. */
    private static final class Handler extends AbstractBindHandler {

        private final Environment environment;
        private final List<ConfigurationPropertyName> skipped = new ArrayList<>(List.of(
                NODE.append("priorities"),
                NODE.append("witness"),
                NODE.append("automatic-bootstrap"),
                ConfigurationPropertyName.of(LockProperties.PREFIX),
                ConfigurationPropertyName.of(InMemoryProperties.PREFIX)));

        Handler(BindHandler parent, Environment environment) {
            super(parent);
            this.environment = environment;
        }

        /** An in-memory node does without the variables that only a deployment sets, such as the one for its id. */
        @Override
        public @Nullable Object onFailure(
                ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception failure)
                throws Exception {
            ConfigurationProperty property = context.getConfigurationProperty();
            if (property != null
                    && NODE.isAncestorOf(name)
                    && environment
                            .resolvePlaceholders(property.getValue().toString())
                            .contains("${")
                    && InMemoryProperties.isOn(environment)) {
                skipped.add(name);
                return null;
            }
            return super.onFailure(name, target, context, failure);
        }

        /** A section with a record of its own is not unknown. That record refuses the unknown properties within it. */
        @Override
        public void onFinish(
                ConfigurationPropertyName name, Bindable<?> target, BindContext context, @Nullable Object result)
                throws Exception {
            try {
                super.onFinish(name, target, context, result);
            } catch (UnboundConfigurationPropertiesException e) {
                if (target.getType().toClass() != RaftProperties.class) {
                    throw e;
                }
                refuseUnlessSkipped(e.getUnboundProperties());
            }
        }

        private void refuseUnlessSkipped(Set<ConfigurationProperty> unbound) {
            Set<ConfigurationProperty> unknown = new TreeSet<>(unbound);
            for (ConfigurationPropertyName name : skipped) {
                unknown.removeIf(property -> name.equals(property.getName()) || name.isAncestorOf(property.getName()));
            }
            if (!unknown.isEmpty()) {
                throw new UnboundConfigurationPropertiesException(unknown);
            }
        }
    }
}
