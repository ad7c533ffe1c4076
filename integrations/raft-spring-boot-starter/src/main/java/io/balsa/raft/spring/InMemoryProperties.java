package io.balsa.raft.spring;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * The properties for an application's tests.
 *
 * @param inMemory Whether to run a single node in memory, whatever members, addresses and files the other properties name.
 */
@ConfigurationProperties(prefix = InMemoryProperties.PREFIX, ignoreUnknownFields = false)
record InMemoryProperties(boolean inMemory) {

    static final String PREFIX = "balsa.test";
    static final String SWITCH = PREFIX + ".in-memory";

    /** Reads the switch before there are beans. */
    static boolean isOn(Environment environment) {
        return Binder.get(environment).bind(SWITCH, Boolean.class).orElse(false);
    }
}
