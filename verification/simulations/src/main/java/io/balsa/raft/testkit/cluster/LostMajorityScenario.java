package io.balsa.raft.testkit.cluster;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.world.Trace;
import java.util.List;
import java.util.Optional;

/**
 * Nodes 2 and 3 lose their disks and start again with the initial membership. They must not bootstrap a new history
 * while node 1 has the data (H3). The documented recovery, which forces a membership on node 1, must keep that data.
 */
final class LostMajorityScenario {

    private static final long STEP_NANOS = 100 * ScriptedRun.MILLISECOND;
    private static final int STEPS = 80;

    private final ScriptedRun cluster;
    private final Draws draws;

    LostMajorityScenario(long seed, Optional<Trace> trace) {
        cluster = new ScriptedRun(Plan.scripted(seed, config -> {}), trace);
        draws = Draws.stream(seed, "lost majority scenario");
    }

    void run(Coverage coverage) {
        cluster.bootstrap(SupportedLevels.DEFAULT);
        cluster.perhapsStartClients();
        if (draws.chance(0.4)) { // otherwise the disks may be lost before the membership records their store ids
            cluster.write("first", 1, 2, 3);
            cluster.advance(2 * ScriptedRun.SECOND);
        }
        cluster.write("kept", 1, 2, 3);
        ScriptedRun.Store survivor = cluster.get(1).store();
        cluster.killAll();
        cluster.expectLostMajority();
        cluster.start(survivor, SupportedLevels.DEFAULT);
        for (int id = 2; id <= 3; id++) {
            cluster.advance(draws.nextInt(2) * draws.between(0, 3 * ScriptedRun.SECOND));
            cluster.start(cluster.newStore(id, List.of(1, 2, 3)), SupportedLevels.DEFAULT);
        }
        requireNoNewHistory();
        cluster.await(
                "a report of the refusal",
                () -> cluster.all().stream()
                                .anyMatch(instance -> instance.node().health().has(RaftHealth.Kind.CANNOT_VOTE))
                        || cluster.get(1).node().status().isLeader());
        recover(survivor);
        coverage.count(Counter.SECOND_BOOTSTRAPS_REFUSED);
    }

    /**
     * Checks that no wiped node leads a history other than node 1's. Node 1 itself may be elected, if the membership
     * never recorded the voters' store ids. It then replicates its data.
     */
    private void requireNoNewHistory() {
        for (int step = 0; step < STEPS; step++) {
            cluster.advance(STEP_NANOS);
            for (int id = 2; id <= 3; id++) {
                ScriptedRun.Instance wiped = cluster.get(id);
                if (wiped.node().status().isLeader()
                        && wiped.node().historyId().isPresent()
                        && !wiped.node()
                                .historyId()
                                .equals(cluster.get(1).node().historyId())) {
                    throw new Violation("H3", "node " + id + " bootstrapped the group again, although node 1 runs");
                }
            }
        }
    }

    private void recover(ScriptedRun.Store survivor) {
        cluster.killAll();
        cluster.forceMembership(1);
        cluster.start(survivor, SupportedLevels.DEFAULT);
        cluster.write("recovered", 1);
        if (!cluster.get(1).journal().contains("kept")) {
            throw new Violation(
                    "H3", "the survivor's data changed to " + cluster.get(1).journal());
        }
    }
}
