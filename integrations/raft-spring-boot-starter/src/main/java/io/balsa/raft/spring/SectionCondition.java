package io.balsa.raft.spring;

import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Matches if any property below a prefix is set, so that an incomplete section fails instead of being ignored. */
abstract class SectionCondition implements Condition {

    private final ConfigurationPropertyName prefix;

    SectionCondition(String prefix) {
        this.prefix = ConfigurationPropertyName.of(prefix);
    }

    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
        Variables variables = new Variables(context.getEnvironment());
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(context.getEnvironment())) {
            ConfigurationPropertySource settings =
                    source.filter(name -> prefix.isAncestorOf(name) && !variables.isServiceLink(name.toString()));
            if (settings.containsDescendantOf(prefix) == ConfigurationPropertyState.PRESENT) {
                return true;
            }
        }
        return false;
    }

    static final class OnNode extends SectionCondition {
        OnNode() {
            super("balsa.node");
        }
    }

    static final class OnEndpoint extends SectionCondition {
        OnEndpoint() {
            super("balsa.endpoint");
        }
    }

    static final class OnClient extends SectionCondition {
        OnClient() {
            super("balsa.client");
        }
    }
}
