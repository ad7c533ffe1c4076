package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.ELECTION_TIMEOUT;
import static io.balsa.raft.testkit.host.HostCluster.MAX_WAIT;

import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.workload.Timers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Sets the timers of a group with a timed state machine, and checks that they expire without client traffic (T3). */
final class GroupTimers {

    private static final long MILLISECOND = 1_000_000;
    private static final long MAX_RANDOM_DELAY_MILLIS = 2_000;

    private final HostCluster cluster;
    private final SimulatedGroup group;
    private final Draws draws;

    GroupTimers(HostCluster cluster, SimulatedGroup group) {
        this.cluster = cluster;
        this.group = group;
        draws = Draws.stream(cluster.plan.seed(), "timers of group " + group.id);
    }

    /** The episodes of the timed groups; none if there is no such group. */
    static List<Episode> episodes(HostCluster cluster) {
        return cluster.groups.stream()
                .filter(group -> group.application.has(Trait.TIMED))
                .flatMap(group -> List.of(
                        new Episode("idle deadline", group.timers::sleepUntilDeadline),
                        new Episode("deadline across elections", group.timers::changeLeaders),
                        new Episode("pause in a duty cycle", group.timers::pauseInCycle))
                        .stream())
                .toList();
    }

    /** Makes some of the commands that any episode sends set timers. */
    void sometimesAddTo(byte[] command) {
        if (group.application.has(Trait.TIMED) && draws.chance(0.2)) {
            byte[] suffix = suffix(draws.logUniform(1, MAX_RANDOM_DELAY_MILLIS), 1);
            if (command.length >= Long.BYTES + suffix.length) {
                System.arraycopy(suffix, 0, command, command.length - suffix.length, suffix.length);
            }
        }
    }

    private byte[] suffix(long delayMillis, int count) {
        return Timers.suffix(cluster.world.nowNanos(), delayMillis, count).getBytes(StandardCharsets.US_ASCII);
    }

    private CompletableFuture<?> set(SimulatedReplica replica, long delayMillis) {
        byte[] suffix = suffix(delayMillis, 1 + draws.nextInt(8));
        byte[] command = new byte[Long.BYTES + suffix.length];
        System.arraycopy(suffix, 0, command, Long.BYTES, suffix.length);
        return group.write(replica, command);
    }

    boolean haveExpired() {
        return group.replicasOn(group.hosts).stream().noneMatch(SimulatedReplica::hasDeadline);
    }

    void awaitExpiry() {
        cluster.await("T3", "the deadlines of " + group + " to pass", MAX_WAIT, this::haveExpired);
    }

    /** The group must quiesce although a deadline is pending, and wake up for it on time. */
    private void sleepUntilDeadline() {
        long delayMillis = draws.between(9_000, 11_000);
        group.retryUntilDone(group.hosts, leader -> set(leader, delayMillis));
        long dueNanos = cluster.world.nowNanos() + delayMillis * MILLISECOND * 11 / 10 + 2 * ELECTION_TIMEOUT;
        int leaders = group.oracle.leaders();
        cluster.await("G2", group + " to quiesce", delayMillis * MILLISECOND, () -> group.isQuiescentOn(group.hosts));
        awaitExpiry();
        if (cluster.world.nowNanos() > dueNanos && leaders == group.oracle.leaders()) {
            throw new Violation("T3", "a deadline of the quiescent " + group + " passed late");
        }
        cluster.coverage.count(HostCounter.QUIESCENT_DEADLINES);
    }

    /** Each leader stays for less than the delay, but for long enough to count at least a second. */
    private void changeLeaders() {
        long delayMillis = draws.between(5_000, 8_000);
        group.retryUntilDone(group.hosts, leader -> set(leader, delayMillis));
        for (long round = 0; round < delayMillis / 1000 + 4; round++) {
            cluster.advance(draws.between(2_500, 4_000) * MILLISECOND);
            if (haveExpired()) {
                return;
            }
            SimulatedReplica leader = group.awaitLeader(group.hosts);
            if (draws.nextBoolean()) {
                leader.host.crash();
                leader.host.start();
            } else {
                CompletableFuture<?> transfer = leader.node.transferLeadership(cluster.pick(group.hosts).number);
                cluster.await("G3", "a transfer in " + group, MAX_WAIT, transfer::isDone);
            }
            group.awaitLeader(group.hosts);
        }
        throw new Violation("T3", "a deadline of " + group + " does not pass while its leaders change");
    }

    /** A command arrives while the leader is paused between reading its clock and taking its batch (T2). */
    private void pauseInCycle() {
        SimulatedReplica leader = group.awaitLeader(group.hosts);
        long nanos = draws.logUniform(20 * MILLISECOND, 2 * ELECTION_TIMEOUT);
        CompletableFuture<Void> pause = leader.cycleBlockingPoint.blockDuring(() -> {
            cluster.advance(nanos);
            var _ = set(leader, draws.logUniform(1, MAX_RANDOM_DELAY_MILLIS));
        });
        group.startRead(leader);
        cluster.awaitResult("a duty cycle", pause);
        cluster.coverage.count(HostCounter.PAUSES_IN_CYCLES);
    }
}
