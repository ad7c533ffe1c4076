package io.balsa.raft.internal.host;

import static io.balsa.raft.internal.host.Hosts.THREE;
import static io.balsa.raft.internal.host.Hosts.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftHost;
import io.balsa.raft.internal.node.GatedDatabase;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One group's snapshots do not hold up another's. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
final class HostSnapshotsTest {

    private static final int LARGE = (int) Workers.SMALL_SNAPSHOT_BYTES + 1;
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @AutoClose
    private final GatedHosts cluster = new GatedHosts();

    private final Hosts hosts = cluster.hosts;

    @Test
    void aCompletedTransferFreesItsSlotWithoutATimeout() {
        hosts.config.electionTimeout(Duration.ofMinutes(1)).silenceThreshold(Duration.ofMinutes(2));
        RaftHost sender = cluster.start(1, group -> new GatedDatabase(40 << 10));
        RaftHost receiver = cluster.start(2, group -> new GatedDatabase(40 << 10));
        for (int group = 0; group < 12; group++) {
            sender.create(group, THREE.subList(0, 1)).join();
            cluster.snapshot(group).join();
            receiver.join(group, THREE.subList(0, 1)).join();
        }

        sender.groups()
                .forEach(group -> assertThat(hosts.leader(group).membership().addLearner(2, "host2"))
                        .succeedsWithin(PATIENCE));

        sender.groups().forEach(group -> cluster.awaitCall(group, "restored"));
    }

    @Test
    void slowRestoresGetSpareThreadsThatEndAfterwards() {
        cluster.store(1, 1, 1, 1);

        RaftHost host = cluster.start(1, group -> cluster.gated(group < 3 ? "restore" : ""));

        assertThat(hosts.leader(3).propose(new byte[1])).succeedsWithin(PATIENCE);
        cluster.gate.complete(null);
        host.groups().forEach(group -> hosts.leader(group).barrier().join());
        eventually(() -> assertThat(GatedHosts.threads("spare")).isEmpty());
    }

    @Test
    void slowWritersDoNotDelayAnotherSnapshot() {
        cluster.store(1, 1, 1);
        cluster.start(1, group -> cluster.gated(group < 2 ? "write" : ""));
        var slow = List.of(cluster.snapshot(0), cluster.snapshot(1));
        IntStream.range(0, 2).forEach(group -> cluster.awaitCall(group, "write"));

        assertThat(cluster.snapshot(2)).succeedsWithin(PATIENCE);

        assertThat(slow).noneMatch(snapshot -> snapshot.isDone());
    }

    @Test
    void largeWritesKeepToTheLimitAndLetSmallOnesPass() {
        cluster.settings = builder -> builder.maxSnapshots(1);
        cluster.store(LARGE, LARGE, 1);
        cluster.start(1, group -> cluster.gated(group < 2 ? "write" : ""));
        var running = cluster.snapshot(0);
        cluster.awaitCall(0, "write");
        var waiting = cluster.snapshot(1);

        cluster.snapshot(2).join();

        assertThat(cluster.calls(1)).doesNotContain("write");
        cluster.gate.complete(null);
        List.of(running, waiting).forEach(snapshot -> assertThat(snapshot).succeedsWithin(PATIENCE));
    }

    @Test
    void aLargeRestoreThatWaitsIsNotReadyAndCanBeDestroyed() {
        cluster.settings = builder -> builder.maxSnapshots(1);
        cluster.store(LARGE, LARGE, 1);
        RaftHost host = cluster.start(1, group -> cluster.gated(group < 2 ? "restore" : ""));
        hosts.leader(2).propose(new byte[1]).join();
        eventually(() ->
                assertThat(List.of(0, 1)).anyMatch(group -> cluster.calls(group).contains("restore")));
        int waiting = cluster.calls(0).contains("restore") ? 1 : 0;

        RaftHealth health = hosts.leader(waiting).health();
        host.destroy(waiting).join();

        assertThat(health.ready()).isFalse();
        assertThat(health.has(RaftHealth.Kind.BEHIND)).isTrue();
        assertThat(cluster.calls(waiting)).containsExactly("close");
    }

    @Test
    void aLeaderWhoseRestoreWaitsForAThreadTransfersItsLeadership() {
        cluster.settings = builder -> builder.maxSnapshots(1);
        cluster.store(LARGE, LARGE);
        AtomicBoolean gated = new AtomicBoolean();
        RaftHost host = cluster.start(1, group -> cluster.gated(gated.get() ? "restore" : ""));
        RaftHost other = cluster.start(2, group -> cluster.gated(""));
        other.join(1, THREE.subList(0, 1)).join();
        hosts.leader(1).membership().addVoter(2, "host2").join();
        hosts.leader(1).membership().setPriority(1, 1).join();
        gated.set(true);
        host.restart(0).join();
        cluster.awaitCall(0, "restore");

        eventually(
                () -> { // only an election gives leadership to a replica that is restoring
                    other.restart(1).join();
                    host.restart(1).join();
                    assertThat(hosts.leaderId(1)).isEqualTo(1);
                });

        eventually(() -> assertThat(other.group(1).status().isLeader()).isTrue());
        assertThat(cluster.calls(1)).isEmpty();
    }
}
