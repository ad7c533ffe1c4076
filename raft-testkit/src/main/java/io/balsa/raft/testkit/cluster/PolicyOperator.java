package io.balsa.raft.testkit.cluster;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.testkit.coverage.PolicyCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.plan.AdminAction;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.workload.Ledger;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Performs the admin actions that only self-managed runs have: it competes with the policy, and pauses and resumes it. */
final class PolicyOperator {

    private final ClusterRun run;
    private final SelfManagement cluster;
    private final Draws draws;
    private BooleanSupplier isSwitching = () -> false;
    private boolean mayBePaused;

    PolicyOperator(ClusterRun run, SelfManagement cluster) {
        this.run = run;
        this.cluster = cluster;
        draws = cluster.draws("operator");
    }

    void run(AdminAction action) {

        switch (action.kind()) {
            case PAUSE_POLICY -> pauseForAWhile();
            case ADD_ABSENT_VOTER -> addAbsentVoter(action);
            case EVICT -> evict(action, cluster.anyServer(draws).id);
            case EVICT_AND_RESTART -> evictAndRestart(action, cluster.anyServer(draws));
            default -> throw new IllegalStateException("unknown action " + action);
        }
    }

    /** Draws one of the nodes that consider themselves leader, so that deposed leaders get requests too. */
    private Optional<ManagedServer> anyLeader() {
        List<ManagedServer> leaders =
                cluster.servers(server -> server.isUp() && server.core().role() == RaftRole.LEADER);
        return leaders.isEmpty() ? Optional.empty() : Optional.of(leaders.get(draws.nextInt(leaders.size())));
    }

    private void evict(AdminAction action, NodeId id) {
        anyLeader().ifPresent(leader -> {
            Membership membership = leader.core().membership();
            if (membership.isLearner(id) || membership.voters().size() >= 3) {
                var _ = change(action, leader, MembershipChange.begin().remove(id))
                        .thenRun(() -> cluster.count(PolicyCounter.OPERATOR_REMOVAL));
            }
        });
    }

    /** In half of the cases the policy is paused too, so that the leader cannot add the restarted server again. */
    private void evictAndRestart(AdminAction action, ManagedServer victim) {
        long timeoutNanos = cluster.profile.timeoutNanos();
        long delayNanos = draws.between(0, 4 * timeoutNanos);
        run.nemesis().crash(victim.simulated, delayNanos + draws.between(0, timeoutNanos), draws);
        run.nemesis().later(delayNanos, () -> {
            evict(action, victim.id);
            if (draws.nextBoolean()) {
                pauseForAWhile();
            }
        });
    }

    private void addAbsentVoter(AdminAction action) {
        anyLeader().ifPresent(leader -> {
            List<ManagedServer> absent = cluster.servers(
                    server -> !server.isUp() && !leader.core().membership().contains(server.id));
            if (!absent.isEmpty()) {
                // The last server never starts, so the change that adds it waits the longest.
                ManagedServer added =
                        absent.get(draws.nextBoolean() ? absent.size() - 1 : draws.nextInt(absent.size()));
                Member member = Plan.member(added.simulated.number());
                var _ = change(action, leader, MembershipChange.begin().addVoter(member));
            }
        });
    }

    private CompletableFuture<Membership> change(AdminAction action, ManagedServer leader, MembershipChange change) {
        cluster.rules.onOperatorRequest(change);
        CompletableFuture<Membership> reply = leader.node().membership().change(change);
        Optional<Membership> target = new TargetMembership(leader.core().membership())
                .withRemainingSteps(change)
                .target();
        AdminRequest request =
                AdminRequest.of("apply " + change.steps(), _ -> reply, target, Set.of(), /* isLegal= */ true);
        run.operator().send(action, request, leader.simulated, leader.node());
        return reply;
    }

    private void pauseForAWhile() {
        run.nemesis().later(cluster.profile.outageNanos(draws) + cluster.profile.outageNanos(draws), this::resume);
        switchPolicy("pause", leader -> {
            mayBePaused = true;
            long term = leader.core().currentTerm();
            return leader.node().membership().pausePolicy().thenRun(() -> {
                cluster.rules.onPaused(term);
                cluster.count(PolicyCounter.PAUSE);
                run.nemesis().later(draws.between(0, cluster.profile.replaceAfterNanos()), this::restartAnyServer);
            });
        });
    }

    /** A server that restarts during a pause may have to learn of the pause from its snapshot. */
    private void restartAnyServer() {
        run.nemesis()
                .crash(cluster.anyServer(draws).simulated, draws.between(0, cluster.profile.timeoutNanos()), draws);
    }

    void resume() {
        switchPolicy("resume", leader -> {
            cluster.rules.onResumeRequested();
            return leader.node().membership().resumePolicy().whenComplete((_, failure) -> {
                mayBePaused &= failure != null && !(run.network().isFaultFree() && lacksLevel(failure));
            });
        });
    }

    /** Whether the cluster lacks the feature level that a pause needs. */
    private static boolean lacksLevel(Throwable failure) {
        return Ledger.raftException(failure).orElse(null) instanceof ChangeRefusedException refused
                && refused.reason() == ChangeRefusal.LEVEL_NOT_SUPPORTED;
    }

    /** Pauses or resumes the policy. Only one call is pending at a time, so the last acknowledged call determines whether the policy runs. */
    private void switchPolicy(String what, Function<ManagedServer, CompletableFuture<Void>> call) {
        anyLeader().filter(_ -> !isSwitching.getAsBoolean()).ifPresent(leader -> {
            cluster.world.log("operator", () -> "asks " + leader + " to " + what);
            ManagedProcess process = leader.process();
            CompletableFuture<Void> result = call.apply(leader)
                    .whenComplete((_, failure) ->
                            cluster.world.log("operator", () -> what + (failure == null ? " done" : ": " + failure)));
            isSwitching =
                    () -> !result.isDone() && leader.isUp() && leader.process().equals(process);
        });
    }

    void onForcedMembership() {
        mayBePaused = true; // the survivor may lack the last resume
    }

    /** Whether a pause was requested after the last acknowledged resume. */
    boolean mayBePaused() {
        return mayBePaused;
    }
}
