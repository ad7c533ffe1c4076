package io.balsa.raft.internal.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.event.EventLevel;
import io.balsa.raft.event.EventLoggers;
import io.balsa.raft.event.FileRotation;
import io.balsa.raft.storage.HostStorage;
import io.balsa.raft.storage.MemoryHostStorage;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("FailingTasksTest: Health reports a background task while it keeps failing")
@Timeout(60)
final class FailingTasksTest {

    @AutoClose
    private final Hosts hosts = new Hosts();

    private final AtomicBoolean broken = new AtomicBoolean(true);

    @Test
    void anEventListener() {
        RaftNode node = createGroup(hosts.start(1));

        node.events().subscribe(EventLevel.INFO, 100, event -> failIfBroken());
        awaitFailure(node, "the task is broken");

        broken.set(false);
        awaitRecovery(node);
    }

    @Test
    void aTaskOfTheServerForClients() {
        RaftNode node = createGroup(hosts.start(1));

        node.clientAddresses().reportFailingTasks("address", List.of("the task is broken"));
        awaitFailure(node, "the task is broken");

        node.clientAddresses().reportFailingTasks("address", List.of());
        assertThat(hosts.host(1).health().has(RaftHealth.Kind.TASK_FAILING)).isFalse();
    }

    @Test
    void theRotationOfAnEventLog(@TempDir Path directory) throws IOException {
        RaftNode node = createGroup(hosts.start(1));
        FileRotation rotation = new FileRotation(1024, 1, Duration.ZERO, false);
        node.events()
                .add(EventLoggers.multi(EventLoggers.json(EventLevel.INFO, directory.resolve("events.log"), rotation)));

        Path obstacle = Files.createDirectories(directory.resolve("events.log.20200101T000000.000Z/content"));
        awaitFailure(node, "the rotation of the event log");

        Files.delete(obstacle);
        awaitRecovery(node);
        hosts.host(1).close();
    }

    @Test
    void theDeletionOfAGroupsData() {
        hosts.settings = builder -> builder.onDelete(group -> failIfBroken());
        RaftHost host = hosts.start(1);
        createGroup(host);

        assertThatThrownBy(host.destroy(1)::join).hasMessageContaining("the task is broken");
        assertThat(host.health().problems()).asString().contains("TASK_FAILING", "group 1", "the task is broken");
        host.close();
        assertThat(hosts.start(1).health().has(RaftHealth.Kind.TASK_FAILING)).isTrue();

        hosts.host(1).close();
        broken.set(false);
        assertThat(hosts.start(1).health().problems()).isEmpty();
    }

    @Test
    @Tag("long")
    void theSnapshotThatWouldFreeTheSharedLog() {
        AtomicInteger attempts = new AtomicInteger();
        hosts.config.heartbeatInterval(Duration.ofMillis(5));
        hosts.settings = builder -> builder.storage(withLogHeldByGroupOne()).stateMachines(group -> new StateMachine() {
            @Override
            public byte[] apply(Command command) {
                return command.data();
            }

            @Override
            public Optional<SnapshotWriter> snapshot() {
                attempts.incrementAndGet();
                return Optional.of(out -> failIfBroken());
            }
        });
        RaftHost host = hosts.start(1);
        createGroup(host);

        Hosts.eventually(() -> assertThat(host.health().problems())
                .asString()
                .contains("TASK_FAILING", "the shared log", "the task is broken"));
        assertThat(attempts)
                .as("the early retries, which outlast a brief fault")
                .hasValueGreaterThanOrEqualTo(5);

        broken.set(false);
        Hosts.eventually(() -> assertThat(host.health().problems()).isEmpty());
    }

    private static HostStorage withLogHeldByGroupOne() {
        HostStorage storage = new MemoryHostStorage();
        return (HostStorage) Proxy.newProxyInstance(
                HostStorage.class.getClassLoader(),
                new Class<?>[] {HostStorage.class},
                (proxy, method, arguments) ->
                        method.getName().equals("groupsToCompact") ? List.of(1) : method.invoke(storage, arguments));
    }

    private void failIfBroken() {
        if (broken.get()) {
            throw new IllegalStateException("the task is broken");
        }
    }

    private static RaftNode createGroup(RaftHost host) {
        RaftNode node = host.create(1, List.of(Hosts.member(1))).join();
        node.awaitLeader().join();
        return node;
    }

    private void awaitFailure(RaftNode node, String text) {
        Hosts.eventually(() -> {
            node.events().emitCustom("test", Map.of());
            assertThat(hosts.host(1).health().problems()).asString().contains("TASK_FAILING", text);
            assertThat(node.health().ready()).isTrue();
        });
    }

    private void awaitRecovery(RaftNode node) {
        Hosts.eventually(() -> {
            node.events().emitCustom("test", Map.of());
            assertThat(node.health().has(RaftHealth.Kind.TASK_FAILING)).isFalse();
        });
    }
}
