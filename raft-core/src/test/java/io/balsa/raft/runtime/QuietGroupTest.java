package io.balsa.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.message.InstallSnapshot;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that requests to a group without other traffic do not wait for a heartbeat. No heartbeat falls due in these tests. */
final class QuietGroupTest {

    private final SteppedCluster cluster = new SteppedCluster(
            3,
            SteppedNode.config()
                    .forwardProposals(true)
                    .snapshots(SnapshotConfig.builder().trailingEntries(0).build())
                    .build());
    private long leader;

    @BeforeEach
    void elect() {
        leader = cluster.awaitLeader();
        cluster.advance(Duration.ofSeconds(5));
        cluster.sent.clear();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aNewVoterReceivesASnapshotAndIsPromoted() {
        cluster.server(leader).recorder.takesSnapshots = true;
        assertThat(cluster.propose(leader, "x")).isCompleted();
        CompletableFuture<?> compaction = cluster.server(leader).node.compact();
        cluster.start(4);
        assertThat(compaction).isCompleted();

        CompletableFuture<Membership> added = cluster.node(leader).membership().addVoter(4, "local:4");
        cluster.settle();

        assertThat(added).isCompleted();
        assertThat(cluster.sent(InstallSnapshot.class)).isNotEmpty();
    }
}
