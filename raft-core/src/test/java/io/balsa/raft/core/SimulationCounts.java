package io.balsa.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.ChangeRefusal;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Counts the events of simulated runs, to check that they exercise the core. */
final class SimulationCounts {

    /** Refusals that only the runtime gives, or that random requests rarely cause. */
    private static final Set<ChangeRefusal> RARE = Set.of(
            ChangeRefusal.SNAPSHOT_IN_PROGRESS,
            ChangeRefusal.NO_SNAPSHOTS,
            ChangeRefusal.NOTHING_TO_SNAPSHOT,
            ChangeRefusal.SNAPSHOT_FAILED,
            ChangeRefusal.LEVEL_NOT_SUPPORTED,
            ChangeRefusal.LEVEL_BELOW_ACTIVE,
            ChangeRefusal.NOTHING_TO_CHANGE,
            ChangeRefusal.QUORUM_LOST,
            ChangeRefusal.TOO_MANY_MEMBERS);

    private final Map<String, Long> counts = new TreeMap<>();

    void add(SimulatedCluster cluster) {
        ClusterChecks checks = cluster.checks();
        count("elections", checks.elections());
        count("indirect commits", checks.indirectCommits());
        count("reads", checks.readsServed());
        count("lease reads", checks.leaseReads());
        count("joint memberships", checks.memberships().joints());
        count("changes", cluster.operator().changes());
        count("transfers", cluster.operator().transfers());
        count("lost disks", cluster.faults().wipes());
        count("snapshot chunks", cluster.chunksSent());
        cluster.operator().refusals().forEach((reason, count) -> count("refused: " + reason, count));
    }

    private void count(String what, long more) {
        counts.merge(what, more, Long::sum);
    }

    String describe() {
        return counts.toString();
    }

    /** Requires each kind of event to have occurred, if there were enough runs. */
    void requireAllFor(long runs) {
        if (runs < 100) {
            return;
        }
        assertThat(counts.getOrDefault("elections", 0L) / runs).as(describe()).isGreaterThanOrEqualTo(2);
        assertThat(counts.getOrDefault("reads", 0L) / runs).as(describe()).isGreaterThanOrEqualTo(2);
        assertThat(counts.values()).as(describe()).allMatch(count -> count > 0);
        Arrays.stream(ChangeRefusal.values())
                .filter(reason -> !RARE.contains(reason))
                .forEach(reason -> assertThat(counts).containsKey("refused: " + reason));
    }
}
