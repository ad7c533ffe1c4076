package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.core.message.InstallSnapshot;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A witness that has skipped entries by a marker still gives its group a quorum. */
class WitnessCatchUpTest {

    @AutoClose
    private WitnessCluster cluster;

    @Test
    @Tag("long")
    void aWitnessWhoseRepliesToASnapshotAreLostCatchesUpLater() {
        cluster = new WitnessCluster(3, 3);
        long leader = cluster.leader();
        cluster.stepped.stop(3);
        cluster.write(500);
        cluster.advance(20);
        cluster.write(20);
        cluster.stepped.sent.clear();
        cluster.stepped.loses = message -> message.from().value() == 3
                && cluster.node(3).snapshots().latest().isPresent();
        cluster.stepped.start(3);
        cluster.advance(10);
        assertThat(cluster.stepped.sent(InstallSnapshot.class)).isNotEmpty();
        assertThat(cluster.firstLogIndex(3)).isGreaterThan(500);

        cluster.stepped.loses = message -> false;
        cluster.advance(10);
        cluster.stepped.stop(3 - leader);

        cluster.write(1);
    }

    @Test
    void aLeadingWitnessThatCanCommitNothingHandsOverToTheReplicaThatItCanFeed() {
        cluster = new WitnessCluster(5, 5);
        long leader = cluster.leader();
        List<Long> others = cluster.voters().stream().filter(id -> id != leader).toList();
        long behind = others.get(0);
        long farBehind = others.get(1);
        cluster.stepped.stop(farBehind);
        cluster.stepped.stop(5);
        cluster.write(100);
        cluster.advance(20);
        cluster.write(20);
        cluster.stepped.start(5);
        cluster.advance(5);
        cluster.stepped.stop(behind);
        cluster.write(30);
        cluster.advance(5);
        assertThat(cluster.firstLogIndex(5)).isGreaterThan(100);

        cluster.stepped.stop(leader);
        cluster.stepped.stop(others.get(2));
        cluster.stepped.start(behind);
        cluster.stepped.start(farBehind);

        cluster.write(1);
        cluster.assertHasEveryWrite(behind);
        cluster.assertHasEveryWrite(farBehind);
    }
}
