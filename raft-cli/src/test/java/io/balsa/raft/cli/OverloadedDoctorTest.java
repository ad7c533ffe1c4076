package io.balsa.raft.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.remote.RaftEndpoint;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@DisplayName("OverloadedDoctorTest: balsa doctor on an overloaded node")
@Timeout(120)
@Tag("long")
class OverloadedDoctorTest {

    private final AtomicLong costNanos = new AtomicLong(10_000_000);

    @AutoClose
    private final Nodes nodes = new Nodes("busy");

    @Test
    @DisplayName("reports the queue, but does not wait for it to end")
    void reportsWithoutWaiting() {
        RaftNode node =
                nodes.start(nodes.builder(1).member(1, CounterCluster.peer(1)).stateMachine(command -> {
                    LockSupport.parkNanos(costNanos.get());
                    return new byte[0];
                }));
        try (RaftEndpoint endpoint = RaftEndpoint.builder(node).admin().start()) {
            for (int i = 0; i < 10; i++) {
                nodes.leader().propose(new byte[1]).join();
            }

            for (int i = 0; i < 12_000; i++) {
                var _ = node.propose(new byte[1]);
            }

            await().untilAsserted(() -> assertThat(run(30, "doctor", "--cluster", endpoint.uri()))
                    .contains("OVERLOADED", "maxQueueDelay", "a queue delay of"));
            assertThat(run(0, "doctor", "--wait", "30s", "--cluster", endpoint.uri()))
                    .contains("OVERLOADED");
        } finally {
            costNanos.set(0);
        }
    }

    private static String run(int exitCode, Object... line) {
        return InProcess.run(BalsaMain.commandLine(), List.of(line))
                .exitedWith(exitCode)
                .both();
    }
}
