package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.ELECTION_TIMEOUT;

import io.balsa.raft.RaftStatus;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.world.Bandwidth;
import java.util.List;

/**
 * Gives all groups of new hosts a steady load, under which the leaders on crowded hosts skip heartbeats. Then the entries or their
 * acknowledgements stop at a random moment. The heartbeats must return before any leader is deposed (G7).
 */
final class BusyGroups {

    private enum Interruption {
        LOAD_STOPS,
        LINKS_FILL,
        DISK_SLOWS,
        FAULTS
    }

    private static final long INTERRUPTION_NANOS = 4 * ELECTION_TIMEOUT;
    private static final int BURST_COMMANDS = 48;
    private static final int BURST_COMMAND_BYTES = 4 << 10;

    /** A crowded host's heartbeat interval, and a little time to apply the entries. */
    private static final long ANNOUNCEMENT_NANOS = ELECTION_TIMEOUT / 2;

    private final HostCluster cluster;
    private final Draws draws;
    private final long pauseNanos;
    private boolean loaded = true;

    BusyGroups(HostCluster cluster) {
        this.cluster = cluster;
        draws = Draws.stream(cluster.plan.seed(), "busy groups");
        pauseNanos = draws.logUniform(ELECTION_TIMEOUT / 10, ELECTION_TIMEOUT / 2);
    }

    void run(Coverage coverage) {
        try {
            cluster.groups.forEach(group -> group.corruptsDatabases = false);
            cluster.bootstrap();
            cluster.settle();
            cluster.groups.forEach(this::keepWriting);
            cluster.advance(draws.between(ELECTION_TIMEOUT, 4 * ELECTION_TIMEOUT));
            interrupt(Interruption.values()[draws.nextInt(Interruption.values().length)]);
            loaded = false;
            cluster.hosts.forEach(host -> host.slowLog(0));
            cluster.settle();
            if (cluster.coverage.of(HostCounter.SKIPPED_ROUNDS) > 0) {
                coverage.count(HostCounter.SKIPPING_INTERRUPTED);
            }
        } finally {
            cluster.world.end();
        }
    }

    private void keepWriting(SimulatedGroup group) {
        if (loaded) {
            group.leaderOn(group.hosts).ifPresent(leader -> write(group, leader, Long.BYTES));
            cluster.world.in(draws.between(pauseNanos / 2, pauseNanos), () -> keepWriting(group));
        }
    }

    private void write(SimulatedGroup group, SimulatedReplica leader, int bytes) {
        var _ = new LoadEpisodes(cluster, group).write(leader.node, bytes);
    }

    private void interrupt(Interruption interruption) {
        switch (interruption) {
            case LOAD_STOPS -> keepingLeaders(this::stopLoad);
            case LINKS_FILL -> keepingLeaders(this::fillLinks);
            case DISK_SLOWS ->
                keepingLeaders(() -> cluster.pick(cluster.hosts)
                        .slowLog(draws.logUniform(ELECTION_TIMEOUT / 5, 2 * ELECTION_TIMEOUT)));
            case FAULTS -> new BusyEpisodes(cluster).injectFaultsOnThinLinks();
        }
    }

    private void stopLoad() {
        loaded = false;
        cluster.advance(ANNOUNCEMENT_NANOS);
        for (SimulatedGroup group : cluster.groups) {
            long lastIndex = group.awaitLeader(group.hosts).node.status().lastIndex();
            for (SimulatedReplica replica : group.replicasOn(group.hosts)) {
                if (replica.node.status().commitIndex() < lastIndex) {
                    throw new Violation("G7", replica + " learns late that entry " + lastIndex + " is committed");
                }
            }
        }
    }

    private void fillLinks() {
        Bandwidth bandwidth = new Bandwidth(
                draws.between(40 << 10, 64 << 10),
                draws.nextInt(3) * Bandwidth.MAX_DELAY_NANOS / 2,
                /* socketBytes= */ draws.logUniform(16 << 10, 256 << 10),
                /* queueBytes= */ 16L * cluster.plan.config().maxBatchBytes(),
                /* hasControlStream= */ true);
        cluster.network.limitAll(() -> bandwidth, draws);
        SimulatedGroup group = cluster.groups.get(0);
        for (int i = 0; i < BURST_COMMANDS; i++) {
            write(group, group.awaitLeader(group.hosts), BURST_COMMAND_BYTES);
        }
    }

    private void keepingLeaders(Runnable interruption) {
        List<SimulatedReplica> leaders = cluster.groups.stream()
                .map(group -> group.awaitLeader(group.hosts))
                .toList();
        List<Long> terms =
                leaders.stream().map(leader -> leader.node.status().term()).toList();
        interruption.run();
        cluster.advance(INTERRUPTION_NANOS);
        for (int i = 0; i < leaders.size(); i++) {
            RaftStatus status = leaders.get(i).node.status();
            if (!status.isLeader() || status.term() != terms.get(i)) {
                throw new Violation("G7", leaders.get(i) + " is deposed after a steady load");
            }
        }
    }
}
