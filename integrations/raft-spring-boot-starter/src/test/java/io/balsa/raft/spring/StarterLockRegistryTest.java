package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.coordination.CoordinationStateMachine;
import io.balsa.raft.coordination.Coordinator;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;

@DisplayName("StarterLockRegistryTest: The starter's LockRegistry bean")
@Timeout(60)
class StarterLockRegistryTest {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    RaftNodeAutoConfiguration.class,
                    RaftCoordinationAutoConfiguration.class,
                    RaftLockRegistryAutoConfiguration.class))
            .withPropertyValues("balsa.cluster=test", "balsa.test.in-memory=true", "balsa.node.coordination=true");

    record Accounts(LockRegistry<FencedLock> locks, LockRegistry<?> any, LockRegistry<Lock> plain) {

        void update(LongConsumer write) {
            FencedLock lock = locks.obtain("accounts/7");
            lock.lock();
            try {
                write.accept(lock.token());
            } finally {
                lock.unlock();
            }
        }
    }

    /** An auto-configuration whose name sorts after those of the starter. */
    @AutoConfiguration
    static final class ThirdParty {
        @Bean
        @ConditionalOnMissingBean(LockRegistry.class)
        DefaultLockRegistry theirs() {
            return new DefaultLockRegistry();
        }
    }

    @Test
    @DisplayName("is injected with any fitting type argument, and gives rising tokens")
    void isInjected() {
        runner.withBean(Accounts.class)
                .withPropertyValues("balsa.locks.time-to-live=1m")
                .run(context -> {
                    List<Long> tokens = new ArrayList<>();

                    context.getBean(Accounts.class).update(tokens::add);
                    context.getBean(Accounts.class).update(tokens::add);

                    assertThat(tokens.get(1)).isGreaterThan(tokens.get(0));
                });
    }

    @Test
    @DisplayName("backs off for another registry, and without Spring Integration or a single coordinator")
    void backsOff() {
        assertAbsent(runner.withBean(DefaultLockRegistry.class));
        assertAbsent(runner.withConfiguration(AutoConfigurations.of(ThirdParty.class)));
        assertAbsent(runner.withClassLoader(new FilteredClassLoader("org.springframework.integration")));
        assertAbsent(runner.withUserConfiguration(TwoCoordinators.class));
        assertAbsent(
                runner.withPropertyValues("balsa.node.coordination=false").withBean(CoordinationStateMachine.class));
    }

    static final class TwoCoordinators {
        @Bean
        Coordinator first(RaftNode node) {
            return Coordinator.of(node);
        }

        @Bean
        Coordinator second(RaftNode node) {
            return Coordinator.of(node);
        }
    }

    @Test
    @DisplayName("names no type argument, which Spring Integration 6 does not have")
    void isRaw() {
        assertThat(CoordinatorLockRegistry.class.getGenericInterfaces()).containsExactly(LockRegistry.class);
    }

    @Test
    @DisplayName("refuses an invalid time to live at startup")
    void checksTheTimeToLive() {
        runner.withPropertyValues("balsa.locks.time-to-live=1ms")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("balsa.locks.time-to-live is invalid"));
    }

    private static void assertAbsent(ApplicationContextRunner runner) {
        runner.run(context -> assertThat(context).hasNotFailed().doesNotHaveBean("raftLockRegistry"));
    }
}
