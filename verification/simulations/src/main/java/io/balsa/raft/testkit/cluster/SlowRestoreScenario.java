package io.balsa.raft.testkit.cluster;

import static io.balsa.raft.testkit.cluster.ScriptedRun.SECOND;

import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.OperatorProfile;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.world.Trace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Replaces all three voters by nodes that need seconds to restore a snapshot. A new node must have restored it when it votes, unless it
 * replaces a dead voter: then the change must not wait (L6).
 */
final class SlowRestoreScenario {

    /** How a new node comes to vote. */
    private enum Way {
        REPLACE,
        ADD_THEN_REMOVE,
        PROMOTE,
        /** The learner restarts, and so restores its own snapshot. */
        RESTART_THEN_REPLACE,
        /** The snapshot covers the learner's addition, so its acknowledgement may complete the catch-up. */
        COMPACT_THEN_REPLACE,
        REPLACE_DEAD_VOTER
    }

    /** Only a snapshot brings this command to a new node. */
    private static final String COMPACTED = "compacted";

    /** Longer than any replacement takes that does not wait. */
    private static final long LONG_RESTORE_NANOS = 15 * SECOND;

    private final ScriptedRun cluster;
    private final Draws draws;
    private final List<Integer> voters = new ArrayList<>(List.of(1, 2, 3));

    SlowRestoreScenario(long seed, Optional<Trace> trace) {
        draws = Draws.stream(seed, "slow restore scenario");
        Plan plan = Plan.scripted(
                seed,
                config -> config.catchUpTimeout(Duration.ofSeconds(60))
                        .snapshots(SnapshotConfig.builder()
                                .everyEntries(0)
                                .trailingEntries(0)
                                .build()));
        cluster = new ScriptedRun(plan.with(new OperatorProfile(3, Set.of(), SECOND)), trace);
    }

    void run(Coverage coverage) {
        cluster.bootstrap(SupportedLevels.DEFAULT);
        cluster.perhapsStartClients();
        cluster.write(COMPACTED, voterIds());
        compact();
        for (int old = 1; old <= 3; old++) {
            Way way = Way.values()[draws.nextInt(Way.values().length)];
            replace(old, old + 3, way);
            coverage.count(Counter.RESTORES_AWAITED, way == Way.REPLACE_DEAD_VOTER ? 0 : 1);
            cluster.write("without " + old, voterIds());
        }
    }

    private void compact() {
        cluster.advance(SECOND);
        for (int id : voters) {
            RaftNode node = cluster.get(id).node();
            var _ = cluster.awaitDone(node.snapshots().covering(node.status().appliedIndex()));
        }
        cluster.advance(SECOND);
    }

    private void replace(int old, int fresh, Way way) {
        boolean mustWait = way != Way.REPLACE_DEAD_VOTER;
        cluster.server(fresh).restoreCost(mustWait ? draws.between(SECOND, 4 * SECOND) : LONG_RESTORE_NANOS);
        if (way == Way.COMPACT_THEN_REPLACE) {
            ensure(MembershipChange.begin().addLearner(Plan.member(fresh)));
            compact();
        }
        cluster.start(cluster.newStore(fresh, List.copyOf(voters)), SupportedLevels.DEFAULT);
        MembershipChange change = prepare(old, fresh, way);
        voters.add(fresh);
        ensure(change);
        if (hasRestored(fresh) != mustWait) {
            throw new Violation(
                    "L6",
                    "with " + way + ", node " + fresh + " became a voter " + (mustWait ? "before" : "only after")
                            + " it had restored its state");
        }
        if (way == Way.ADD_THEN_REMOVE || way == Way.PROMOTE) {
            ensure(MembershipChange.begin().remove(NodeId.of(old)));
        }
        voters.remove(Integer.valueOf(old));
        cluster.awaitLeader(voterIds());
        cluster.kill(old);
    }

    /** Returns the change that makes the new node a voter. */
    private MembershipChange prepare(int old, int fresh, Way way) {
        MembershipChange addition = MembershipChange.begin().addVoter(Plan.member(fresh));
        switch (way) {
            case ADD_THEN_REMOVE -> {
                return addition;
            }
            case PROMOTE -> {
                ensure(MembershipChange.begin().addLearner(Plan.member(fresh)));
                return MembershipChange.begin().promote(NodeId.of(fresh));
            }
            case RESTART_THEN_REPLACE -> {
                ensure(MembershipChange.begin().addLearner(Plan.member(fresh)));
                cluster.await("the first restore of node " + fresh, () -> hasRestored(fresh));
                cluster.kill(fresh);
                cluster.advance(2 * SECOND);
                cluster.restart(fresh);
            }
            case REPLACE_DEAD_VOTER -> cluster.kill(old);
            case REPLACE, COMPACT_THEN_REPLACE -> {}
        }
        return addition.remove(NodeId.of(old));
    }

    private boolean hasRestored(int id) {
        return cluster.get(id).journal().contains(COMPACTED);
    }

    private void ensure(MembershipChange change) {
        var _ = cluster.retryUntilDone(node -> node.membership().ensure(change), voterIds());
    }

    private int[] voterIds() {
        return voters.stream().mapToInt(Integer::intValue).toArray();
    }
}
