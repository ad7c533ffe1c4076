package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.ELECTION_TIMEOUT;
import static io.balsa.raft.testkit.host.HostCluster.MAX_WAIT;

import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.oracle.Violation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Parks a watch on every replica of the quiescent groups. They must quiesce again, and the watches must outlast another episode. */
final class WatchEpisode {

    private record Parked(SimulatedGroup group, SimulatedReplica replica, CompletableFuture<byte[]> result) {

        /** A replica whose process was killed never replies. */
        boolean isOver() {
            return result.isDone() || !group.replicasOn(group.hosts).contains(replica);
        }
    }

    private final HostCluster cluster;
    private final List<Parked> watches = new ArrayList<>();

    WatchEpisode(HostCluster cluster) {
        this.cluster = cluster;
    }

    /** @param other runs an episode, and settles the cluster */
    void around(Runnable other) {
        for (SimulatedGroup group : cluster.groups) {
            for (SimulatedReplica replica : group.replicasOn(group.hosts)) {
                watches.add(new Parked(group, replica, watch(group, replica, Duration.ofHours(1))));
            }
        }
        checkWaitWhileQuiescent(cluster.pick(cluster.groups));
        cluster.settle();
        other.run();
        cluster.groups.forEach(group -> group.retryUntilDone(group.hosts, group::write));
        cluster.await(
                "W2",
                "the watches to see a write",
                MAX_WAIT,
                () -> watches.stream().allMatch(Parked::isOver));
        watches.stream()
                .filter(watch -> HostCluster.hasSucceeded(watch.result))
                .forEach(watch -> cluster.coverage.count(HostCounter.WATCHES_WOKEN));
    }

    private void checkWaitWhileQuiescent(SimulatedGroup group) {
        long waitNanos = cluster.draws.between(1, 8 * ELECTION_TIMEOUT);
        SimulatedReplica replica = cluster.pick(group.replicasOn(group.hosts));
        CompletableFuture<byte[]> result = watch(group, replica, Duration.ofNanos(waitNanos));
        if (!cluster.advanceUntil(waitNanos + ELECTION_TIMEOUT, result::isDone)) {
            throw new Violation("W2", "a watch outlasts its longest wait in the idle " + group.describe());
        }
    }

    private static CompletableFuture<byte[]> watch(SimulatedGroup group, SimulatedReplica replica, Duration maxWait) {
        byte[] known = ByteBuffer.allocate(Long.BYTES).putLong(replica.count()).array();
        CompletableFuture<byte[]> result = replica.node.awaitChange(new byte[0], known, maxWait);
        group.checkRead(result, answer -> ByteBuffer.wrap(answer).getLong());
        return result;
    }
}
