package io.balsa.raft.spring;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Reads the two switches of coordination as the properties do. {@code ConditionalOnProperty} would not accept {@code on}. */
final class CoordinationCondition {

    private CoordinationCondition() {}

    static boolean isEmbedded(Environment environment) {
        return Binder.get(environment)
                .bind("balsa.node.coordination", Boolean.class)
                .orElse(false);
    }

    static boolean isRemote(Environment environment) {
        return Binder.get(environment)
                .bind("balsa.client.coordination", Boolean.class)
                .orElse(false);
    }

    static final class OnEmbedded implements Condition {

        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return isEmbedded(context.getEnvironment());
        }
    }

    static final class OnEither implements Condition {

        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return isEmbedded(context.getEnvironment()) || isRemote(context.getEnvironment());
        }
    }
}
