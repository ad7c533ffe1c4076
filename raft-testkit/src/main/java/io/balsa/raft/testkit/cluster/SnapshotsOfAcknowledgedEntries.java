package io.balsa.raft.testkit.cluster;

import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import io.balsa.raft.testkit.world.World;

/**
 * Sends a follower a snapshot that ends inside the <i>tail</i> of its log, the entries that it has acknowledged but
 * does not know to be committed: {@code commitIndex < snapshot index < acknowledged index}. The follower must keep the
 * entries after the snapshot.
 *
 * <p>Normal traffic almost never produces this, because the request that carries those entries also carries the commit
 * index. This class therefore restarts the follower, which resets its commit index, and delivers the leader's snapshot
 * first. Raft allows a leader to send a snapshot at any time.
 */
final class SnapshotsOfAcknowledgedEntries {

    private static final long DOWN_NANOS = 1_000_000;
    private static final long INTERVAL_NANOS = 1_000_000_000;

    private final World world;
    private final SimulatedNetwork network;
    private final Nemesis nemesis;
    private final Draws draws;
    private long nextAttemptNanos;

    SnapshotsOfAcknowledgedEntries(World world, SimulatedNetwork network, Nemesis nemesis, Draws draws) {
        this.world = world;
        this.network = network;
        this.nemesis = nemesis;
        this.draws = draws;
    }

    void onAcknowledged(SimulatedServer follower, SimulatedServer leader, AppendEntriesAccepted reply) {
        LogPosition snapshot = leader.newestSnapshot();
        if (world.nowNanos() >= nextAttemptNanos
                && follower.newestSnapshot().index() < snapshot.index()
                && snapshot.index() < reply.matchIndex()) {
            nextAttemptNanos = world.nowNanos() + INTERVAL_NANOS;
            world.in(0, () -> {
                if (leader.leads() && leader.term() == reply.term()) {
                    leader.snapshotFor(follower.id(), snapshot)
                            .ifPresent(message -> restartAndDeliver(follower, message));
                }
            });
        }
    }

    private void restartAndDeliver(SimulatedServer follower, InstallSnapshot message) {
        nemesis.crash(follower, DOWN_NANOS, draws);
        world.in(DOWN_NANOS + 1, () -> network.redeliver(message));
    }
}
