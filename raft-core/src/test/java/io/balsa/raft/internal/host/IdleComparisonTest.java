package io.balsa.raft.internal.host;

import static io.balsa.raft.internal.host.Hosts.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftHealth;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The comparison of results in a host's groups, which stop their timers long before a checkpoint. */
@Tag("long")
class IdleComparisonTest {

    @AutoClose
    private final Hosts hosts = new Hosts();

    @Test
    void aGroupReportsOneDifferingResultAndBecomesQuiescentAgain() {
        AtomicInteger calls = new AtomicInteger();
        hosts.settings =
                builder -> builder.stateMachines(group -> command -> new byte[] {(byte) calls.incrementAndGet()});
        hosts.startThree(1);

        eventually(() -> assertThat(hosts.leader(0).propose(new byte[1])).succeedsWithin(Duration.ofSeconds(10)));

        eventually(() -> assertThat(hosts.running.values())
                .allMatch(host -> host.group(0).health().has(RaftHealth.Kind.REPLICAS_DIFFER)));
        hosts.awaitQuiescence();
    }
}
