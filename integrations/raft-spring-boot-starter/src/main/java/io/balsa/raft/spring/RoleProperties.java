package io.balsa.raft.spring;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * More of the section of {@link RaftProperties.Node}, which refuses its unknown properties.
 *
 * @param priorities Election priorities of the initial members, by id.
 * @param witness Whether this node is a witness, which votes and stores the log, but runs no state machine.
 * @param automaticBootstrap Whether empty voters start a cluster by themselves, even beyond loopback.
 */
@ConfigurationProperties(prefix = "balsa.node")
record RoleProperties(
        @DefaultValue Map<Long, Integer> priorities,
        boolean witness,
        @Nullable Boolean automaticBootstrap) {}
