package io.balsa.raft.spring;

import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Matches if any property below one of some prefixes is set, so that an incomplete section fails instead of being ignored. */
abstract class SectionCondition implements Condition {

    private final List<ConfigurationPropertyName> prefixes;

    SectionCondition(String... prefixes) {
        this.prefixes = Stream.of(prefixes).map(ConfigurationPropertyName::of).toList();
    }

    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
        return prefixes.stream().anyMatch(prefix -> isSet(prefix, context));
    }

    private static boolean isSet(ConfigurationPropertyName prefix, ConditionContext context) {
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
            super("balsa.node", "balsa.sharding");
        }
    }

    static final class OnMembers extends SectionCondition {
        OnMembers() {
            super("balsa.node.members");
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
