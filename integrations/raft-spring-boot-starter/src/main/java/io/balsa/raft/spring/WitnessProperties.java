package io.balsa.raft.spring;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * The role of the node that {@link RaftProperties.Node} declares.
 *
 * @param witness Whether this node is a witness, which votes and stores the log, but runs no state machine.
 */
@ConfigurationProperties(prefix = "balsa.node")
record WitnessProperties(boolean witness) {

    static final String NAME = "balsa.node.witness";

    /** Reads the switch before there are beans. The node of an in-memory test runs alone, so it needs the state. */
    static boolean isOn(Environment environment) {
        return !InMemoryProperties.isOn(environment)
                && Binder.get(environment).bind(NAME, Boolean.class).orElse(false);
    }

    static final class OnWitness implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return isOn(context.getEnvironment());
        }
    }
}
