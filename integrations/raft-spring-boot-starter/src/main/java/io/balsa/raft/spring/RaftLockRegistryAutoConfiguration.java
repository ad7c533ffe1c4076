package io.balsa.raft.spring;

import io.balsa.raft.coordination.Coordinator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Fallback;
import org.springframework.core.Ordered;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Creates Spring Integration's {@code LockRegistry} of {@link FencedLock}s, if coordination is on and the application has no registry.
 * It comes last, so that it also backs off for the registry of another auto-configuration.
 *
 * <p>There is no registry if the context has several coordinators and no primary one. Other libraries may pick up this registry, if they
 * look for an optional one or declare their default one in a child context. To prevent that, exclude this class.
 *
 * <p>The keys are strings. If the locks' lease is lost, the registry takes a new one, and waiting threads keep waiting. A shutdown refuses
 * new locks, and those still held after {@code spring.lifecycle.timeout-per-shutdown-phase} are lost.
 *
 * <p><b>{@code LockRegistryLeaderInitiator}</b> checks its lock only once per heartbeat, 500 ms by default. After a process has lost its
 * lock, another can get it after the time to live multiplied by {@code max-clock-drift}, one second by default. Keep the heartbeat well
 * below that margin, or two processes can both report that they lead. They can still overlap after a pause, with a drifting clock, or if a
 * listener blocks the initiator's thread. After {@code yield()}, the successor's {@code onGranted} can also precede the old leader's
 * {@code onRevoked}. If an overlap would do harm, use {@link Coordinator#campaign} and its fencing token.
 */
@AutoConfiguration(after = RaftCoordinationAutoConfiguration.class)
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass({LockRegistry.class, Coordinator.class})
@ConditionalOnBean(RaftCoordinationAutoConfiguration.class)
public final class RaftLockRegistryAutoConfiguration {

    RaftLockRegistryAutoConfiguration() {}

    @Bean
    HeldLocks raftHeldLocks() {
        return new HeldLocks();
    }

    @Bean
    @Fallback
    @ConditionalOnSingleCandidate(Coordinator.class)
    @ConditionalOnMissingBean(value = LockRegistry.class, name = "raftLockRegistry")
    CoordinatorLockRegistry raftLockRegistry(Coordinator coordinator, LockProperties properties, HeldLocks held) {
        return new CoordinatorLockRegistry(coordinator, properties.timeToLiveDuration(), held);
    }
}
