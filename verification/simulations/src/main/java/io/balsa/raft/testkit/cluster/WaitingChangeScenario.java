package io.balsa.raft.testkit.cluster;

import static io.balsa.raft.testkit.cluster.ScriptedRun.SECOND;

import io.balsa.raft.RaftNode;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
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
import java.util.concurrent.CompletableFuture;

/**
 * A change of several steps waits for its new voter, node 4, which is down. The operator repeats the change, and another change passes
 * it. The waiting change must then make all of its steps, and must not undo the other change (R6).
 */
final class WaitingChangeScenario {

    /** What the waiting change also does to a follower. */
    private enum SecondStep {
        NONE,
        DEMOTES,
        SETS_PRIORITY,
        REPEATS_ADDITION_WITH_PRIORITY
    }

    private static final int FOLLOWER_PRIORITY = 2;
    /** The highest priority, so that no change moves the leadership. */
    private static final int LEADER_PRIORITY = 5;
    /** More than a leader lets wait. */
    private static final int MAX_ATTEMPTS = 12;

    private final ScriptedRun cluster;
    private final Draws draws;
    private final SecondStep secondStep;

    WaitingChangeScenario(long seed, Optional<Trace> trace) {
        draws = Draws.stream(seed, "waiting change scenario");
        secondStep = SecondStep.values()[draws.nextInt(SecondStep.values().length)];
        Plan plan = Plan.scripted(seed, config -> config.catchUpTimeout(Duration.ofSeconds(30)));
        cluster = new ScriptedRun(plan.with(Plan.members(3, 0)).with(new OperatorProfile(1, Set.of(), SECOND)), trace);
    }

    void run(Coverage coverage) {
        cluster.bootstrap(SupportedLevels.DEFAULT);
        cluster.perhapsStartClients();
        cluster.write("before", 1, 2, 3);
        int leader = cluster.awaitLeader(1, 2, 3).store().id();
        Member follower = Plan.member(1 + (leader + draws.nextInt(2)) % 3);
        MembershipChange waiting = waitingChange(follower);
        List<CompletableFuture<Membership>> attempts =
                attempt(cluster.get(leader).node(), waiting);

        Member preferred = Plan.member(leader).withPriority(LEADER_PRIORITY);
        ensure(MembershipChange.begin().alter(preferred));
        cluster.start(cluster.newStore(4, List.of(1, 2, 3)), SupportedLevels.DEFAULT);
        for (CompletableFuture<Membership> attempt : attempts) {
            if (!cluster.awaitDone(attempt).isCompletedExceptionally()) {
                check(attempt.join(), follower.id(), preferred.id());
                coverage.count(Counter.PASSED_CHANGES_COMPLETED);
            }
        }
        check(ensure(waiting), follower.id(), preferred.id());
        cluster.write("after", 1, 2, 3, 4);
    }

    private MembershipChange waitingChange(Member follower) {
        MembershipChange addition = MembershipChange.begin().addVoter(Plan.member(4));
        return switch (secondStep) {
            case NONE -> addition;
            case DEMOTES -> addition.demote(follower.id());
            case SETS_PRIORITY -> addition.alter(follower.withPriority(FOLLOWER_PRIORITY));
            case REPEATS_ADDITION_WITH_PRIORITY -> addition.addVoter(follower.withPriority(FOLLOWER_PRIORITY));
        };
    }

    /** Requests the change several times, without waiting for a result. */
    private List<CompletableFuture<Membership>> attempt(RaftNode leader, MembershipChange change) {
        List<CompletableFuture<Membership>> attempts = new ArrayList<>();
        for (int count = 1 + draws.nextInt(MAX_ATTEMPTS); count > 0; count--) {
            attempts.add(
                    draws.chance(0.1)
                            ? leader.membership().change(change)
                            : leader.membership().ensure(change));
            cluster.advance(SECOND / 10);
        }
        return attempts;
    }

    private Membership ensure(MembershipChange change) {
        return cluster.retryUntilDone(node -> node.membership().ensure(change), 1, 2, 3, 4);
    }

    private void check(Membership result, NodeId follower, NodeId preferred) {
        boolean setsPriority = secondStep != SecondStep.NONE && secondStep != SecondStep.DEMOTES;
        if (!result.isVoter(NodeId.of(4))
                || result.isVoter(follower) == (secondStep == SecondStep.DEMOTES)
                || priority(result, follower) != (setsPriority ? FOLLOWER_PRIORITY : 0)
                || priority(result, preferred) != LEADER_PRIORITY) {
            throw new Violation("R6", "a waiting change with " + secondStep + " for " + follower + " gave " + result);
        }
    }

    private static int priority(Membership membership, NodeId id) {
        return membership.member(id).orElseThrow().priority();
    }
}
