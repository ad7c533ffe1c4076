package io.balsa.raft.internal.host;

import static io.balsa.raft.internal.host.Hosts.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftHost;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.internal.node.DistantDeadline;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Log time when a host stops a group that it leads. */
@Tag("long")
final class HostTimeTest {

    private static final long IDLE_MILLIS = 50;
    private static final long RESOLUTION_MILLIS = 10;

    @AutoClose
    private final Hosts hosts = new Hosts();

    private volatile DistantDeadline machine = new DistantDeadline();

    @Test
    void closingTheHostRecordsTheTime() {
        assertKeepsTime(host -> {
            host.close();
            hosts.start(1);
        });
    }

    @Test
    void restartingTheGroupRecordsTheTime() {
        assertKeepsTime(host -> host.restart(0).join());
    }

    private void assertKeepsTime(Consumer<RaftHost> restart) {
        // Long heartbeat intervals leave even a busy machine the time for the commit.
        hosts.config
                .heartbeatInterval(Timeouts.ABOVE_PAUSES)
                .electionTimeout(Duration.ofSeconds(20))
                .silenceThreshold(Duration.ofSeconds(60));
        hosts.settings = builder -> builder.stateMachines(group -> machine);
        hosts.start(1).create(0, List.of(Hosts.member(1))).join();
        hosts.leader(0).propose(new byte[1]).join();
        long before = machine.time();
        // Once a later time entry is applied, the leader certainly knows of the deadline.
        eventually(() -> assertThat(machine.time()).isGreaterThan(before));
        long recorded = machine.time();
        long untilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(IDLE_MILLIS);
        eventually(() -> assertThat(System.nanoTime() - untilNanos).isPositive());
        machine = new DistantDeadline();

        restart.accept(hosts.host(1));

        hosts.leader(0).barrier().join();
        assertThat(machine.time()).isGreaterThanOrEqualTo(recorded + IDLE_MILLIS - RESOLUTION_MILLIS);
    }
}
