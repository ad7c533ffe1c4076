package io.balsa.raft.internal.host;

import static io.balsa.raft.internal.host.Hosts.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Applied;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("HostVerdictsTest: A command that throws in a hosted group")
class HostVerdictsTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @AutoClose
    private final Hosts hosts = new Hosts();

    @Test
    void failsInManyGroupsOnOneThreadWhichThenQuiesceAgain() {
        hosts.settings = builder -> builder.applyThreads(1);
        hosts.startThree(40);

        List<CompletableFuture<Applied>> writes =
                IntStream.range(0, 40).mapToObj(this::proposeBug).toList();

        writes.forEach(HostVerdictsTest::assertFails);
        IntStream.range(0, 40).forEach(group -> assertThat(hosts.add(group, 1)).isOne());
        hosts.awaitQuiescence();
    }

    @Test
    void leavesOnlyItsReplicaStuckUntilThatIsRestarted() {
        hosts.startThree(2);
        hosts.faultyHost = hosts.leaderId(0) % 3 + 1;
        RaftHost host = hosts.host(hosts.faultyHost);

        assertThat(hosts.add(0, Hosts.BUG_ON_ONE)).isZero();

        await().until(() -> host.group(0).health().has(RaftHealth.Kind.STUCK));
        assertThat(hosts.add(0, 2)).isEqualTo(2);
        assertThat(host.group(1).barrier()).succeedsWithin(PATIENCE);
        assertThat(host.status().stopped()).isZero();
        hosts.faultyHost = 0;
        RaftNode restarted = host.restart(0).join();
        eventually(() -> assertThat(restarted.status().appliedIndex())
                .isEqualTo(hosts.leader(0).status().commitIndex()));
    }

    @Test
    @Tag("long")
    void needsNoOperatorIfItsLeadersHostClosesMeanwhile() {
        hosts.startThree(6);
        IntStream.range(0, 6).mapToObj(this::proposeBug).forEach(HostVerdictsTest::assertFails);
        long closing = hosts.leaderId(0);

        for (int i = 0; i < 600; i++) {
            var _ = proposeBug(i % 6);
        }
        hosts.running.remove(closing).close();
        hosts.start(closing);

        for (int group = 0; group < 6; group++) {
            int id = group;
            await().ignoreExceptions()
                    .until(() -> hosts.leader(id).propose(new byte[1]).get().result()[0] == 0);
        }
    }

    private CompletableFuture<Applied> proposeBug(int group) {
        return hosts.leader(group).propose(new byte[] {Hosts.BUG_ON_ALL});
    }

    private static void assertFails(CompletableFuture<Applied> write) {
        assertThat(write)
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .withRootCauseInstanceOf(CommandFailedException.class);
    }
}
