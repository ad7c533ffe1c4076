package io.balsa.raft.testkit.membership;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.testkit.Draws;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Changes the membership by hand, transfers leadership, and pauses and resumes the policy. */
final class Operator {

    private final Cluster cluster;
    private final Draws draws;
    private BooleanSupplier isSwitching = () -> false;
    private boolean mayBePaused;

    Operator(Cluster cluster) {
        this.cluster = cluster;
        draws = cluster.draws("operator");
    }

    /** Any node that considers itself leader, so that deposed leaders get requests too. */
    private Optional<Machine> anyLeader() {
        List<Machine> leaders =
                cluster.machines(machine -> machine.isUp() && machine.core().role() == RaftRole.LEADER);
        return leaders.isEmpty() ? Optional.empty() : Optional.of(leaders.get(draws.nextInt(leaders.size())));
    }

    void remove(NodeId id) {
        anyLeader().ifPresent(leader -> {
            Membership membership = leader.core().membership();
            if (membership.isLearner(id) || membership.voters().size() >= 3) {
                var unused = change(leader, MembershipChange.begin().remove(id))
                        .thenRun(() -> cluster.count(Seen.OPERATOR_REMOVAL));
            }
        });
    }

    /** Adds a node that is down as a voter. The change waits until the node starts, or until it times out. */
    void addAbsentVoter() {
        anyLeader().ifPresent(leader -> {
            int absent =
                    cluster
                            .machines(machine -> !machine.isUp()
                                    && !leader.core().membership().contains(machine.id))
                            .stream()
                            .map(machine -> machine.number)
                            .findFirst()
                            .orElse(cluster.template.nodes() + 1);
            var unused = change(leader, MembershipChange.begin().addVoter(Template.member(absent)));
        });
    }

    private CompletableFuture<Membership> change(Machine leader, MembershipChange change) {
        cluster.world.log("operator", () -> "asks " + leader + " for " + change);
        return leader.node().membership().change(cluster.rules.byOperator(change));
    }

    void transfer() {
        anyLeader().ifPresent(leader -> {
            cluster.world.log("operator", () -> "asks " + leader + " to transfer leadership");
            var unused = leader.node().transferLeadership().thenRun(() -> cluster.count(Seen.TRANSFER));
        });
    }

    void pause() {
        switchPolicy("pause", leader -> {
            mayBePaused = true;
            long term = leader.core().currentTerm();
            return leader.node().membership().pausePolicy().thenRun(() -> {
                cluster.rules.onPaused(term);
                cluster.count(Seen.PAUSE);
            });
        });
    }

    void resume() {
        switchPolicy("resume", leader -> {
            cluster.rules.onResumeRequested();
            return leader.node().membership().resumePolicy().whenComplete((done, failure) -> {
                mayBePaused &= failure != null && !(cluster.network.isFaultFree() && lacksLevel(failure));
            });
        });
    }

    /** A new cluster reaches the level of the pause only when all its members have replied at the same time. */
    private static boolean lacksLevel(Throwable failure) {
        return (failure instanceof CompletionException ? failure.getCause() : failure)
                        instanceof ChangeRefusedException refused
                && refused.reason() == ChangeRefusal.LEVEL_NOT_SUPPORTED;
    }

    /** Makes one call at a time, so that the last acknowledged one tells the state of the policy. */
    private void switchPolicy(String what, Function<Machine, CompletableFuture<Void>> call) {
        anyLeader().filter(leader -> !isSwitching.getAsBoolean()).ifPresent(leader -> {
            cluster.world.log("operator", () -> "asks " + leader + " to " + what);
            Incarnation process = leader.process();
            CompletableFuture<Void> result = call.apply(leader)
                    .whenComplete((done, failure) ->
                            cluster.world.log("operator", () -> what + (failure == null ? " done" : ": " + failure)));
            isSwitching = () -> !result.isDone() && leader.isUp() && leader.process() == process;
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
