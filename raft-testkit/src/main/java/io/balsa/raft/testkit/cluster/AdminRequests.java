package io.balsa.raft.testkit.cluster;

import io.balsa.raft.BatchConfig;
import io.balsa.raft.PipelineConfig;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.testkit.coverage.WitnessCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.plan.ActionKind;
import io.balsa.raft.testkit.plan.AdminAction;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Draws the requests of an admin action, limited to those that leave the cluster able to make progress. */
final class AdminRequests {

    private static final int MAX_STEPS = 4;

    private static final PipelineConfig UNPIPELINED = new PipelineConfig(1, 3);
    private static final BatchConfig DELAYED_BATCHES = new BatchConfig(5, 1 << 10, Duration.ofMillis(30));

    private final List<SimulatedServer> servers;
    private final ServerSupervisor supervisor;
    private final RaftConfig config;
    private final IllegalRequests illegal;
    private final boolean selfManaged;

    AdminRequests(List<SimulatedServer> servers, ServerSupervisor supervisor, Plan plan) {
        this.servers = servers;
        this.supervisor = supervisor;
        config = plan.config();
        selfManaged = plan.has(Trait.SELF_MANAGED);
        illegal = new IllegalRequests(servers, config.maxCommandBytes());
    }

    /** Returns the requests in the order in which to send them; empty if no request is possible. */
    List<AdminRequest> draw(AdminAction adminAction, RaftStatus status, Draws draws) {
        ActionKind kind = adminAction.kind();
        if (kind == ActionKind.ILLEGAL) {
            List<AdminRequest> requests = new ArrayList<>(illegal.draw(adminAction, status, draws));
            if (draws.chance(0.3)) { // two concurrent changes: the second must wait for the first
                change(ActionKind.SEVERAL, adminAction, status, draws).ifPresent(requests::add);
                change(ActionKind.PRIORITIZE, adminAction, status, draws).ifPresent(requests::add);
            }
            return requests;
        }
        return switch (kind) {
            case TRANSFER -> List.of(transfer(status, draws));
            case SNAPSHOT -> snapshots(draws);
            case EXPORT -> List.of(export(serverOf(status.identity().node())));
            case SWITCH_SETTINGS -> {
                boolean restoresOriginal = draws.nextBoolean();
                switchSettings(restoresOriginal, draws);
                yield List.of();
            }
            default -> change(kind, adminAction, status, draws).map(List::of).orElse(List.of());
        };
    }

    private SimulatedServer serverOf(NodeId id) {
        return servers.get((int) id.value() - 1);
    }

    /** No backup may contain a marker (X2). */
    private static AdminRequest export(SimulatedServer server) {
        Function<RaftNode, CompletableFuture<?>> call = node -> node.snapshots().export(new ByteArrayOutputStream());
        return server.isWitness()
                ? AdminRequest.illegal("export its marker", Set.of(ChangeRefusal.NO_SNAPSHOTS), call)
                : AdminRequest.plain("export its snapshot", call);
    }

    private static List<AdminRequest> snapshots(Draws draws) {
        AdminRequest snapshot =
                AdminRequest.plain("take a snapshot", node -> node.snapshots().trigger());
        return draws.chance(0.2) ? List.of(snapshot, snapshot) : List.of(snapshot);
    }

    private void switchSettings(boolean restoresOriginal, Draws draws) {
        boolean all = draws.nextBoolean();
        for (SimulatedServer server : servers) {
            if (all || draws.nextBoolean()) {
                server.node().ifPresent(node -> {
                    node.preVote(restoresOriginal); // on in that case, even if the plan began without it
                    node.pipelining(restoresOriginal ? config.pipelining() : UNPIPELINED);
                    node.batching(restoresOriginal ? config.batching() : DELAYED_BATCHES);
                });
            }
        }
    }

    private static AdminRequest transfer(RaftStatus status, Draws draws) {
        Membership membership = status.membership();
        List<NodeId> voters = new ArrayList<>(membership.voters());
        voters.remove(status.identity().node());
        if (voters.isEmpty() || draws.chance(0.3)) {
            return AdminRequest.plain("transfer leadership", node -> node.transferLeadership());
        }
        long id = voters.get(draws.nextInt(voters.size())).value();
        return AdminRequest.plain("transfer leadership to " + id, node -> node.transferLeadership(id));
    }

    // --- membership changes ---

    private Optional<AdminRequest> change(ActionKind kind, AdminAction adminAction, RaftStatus status, Draws draws) {
        TargetMembership intended = new TargetMembership(status.membership());
        List<String> descriptions = new ArrayList<>();
        int steps = kind == ActionKind.SEVERAL ? 2 + draws.nextInt(MAX_STEPS - 1) : 1;
        for (int i = 0; i < steps; i++) {
            ActionKind step = kind == ActionKind.SEVERAL ? drawStepKind(draws) : kind;
            step(
                    step,
                    intended,
                    new StepContext(
                            adminAction.number() * 10 + i, status.identity().node(), descriptions),
                    draws);
        }
        Optional<Membership> target = intended.target();
        if (descriptions.isEmpty()
                || target.isEmpty()
                || !supervisor.integrity().canProgressWith(target.get())) {
            return Optional.empty();
        }
        if (target.get().voters().stream()
                        .filter(id -> serverOf(id).isWitness())
                        .count()
                > 1) {
            supervisor.counters().coverage().count(WitnessCounter.SECOND_WITNESSES_REQUESTED);
        }
        SortedSet<NodeId> removed = new TreeSet<>(status.membership().members().keySet());
        removed.removeAll(target.get().members().keySet());
        boolean conditional = draws.nextBoolean() || kind == ActionKind.SEVERAL;
        long index = status.membershipIndex();
        boolean direct =
                !selfManaged && !conditional && intended.change().steps().size() == 1;
        return Optional.of(new AdminRequest(
                String.join(" and ", descriptions) + (conditional ? ", if the membership index is still " + index : ""),
                direct
                        ? node -> DirectCalls.send(
                                node.membership(), intended.change().steps().getFirst(), status.membership())
                        : new AdminRequest.ChangeCall(
                                conditional ? intended.change().onlyIfAt(index) : intended.change()),
                target,
                conditional,
                uniqueAddress(intended),
                EnumSet.noneOf(ChangeRefusal.class),
                /* isLegal= */ true,
                removed,
                /* stopsRemoved= */ draws.chance(0.4),
                kind == ActionKind.SEVERAL ? Optional.empty() : Optional.of(intended.change())));
    }

    /** The address of the first member that this change adds, if any. No other change uses that address. */
    private static Optional<String> uniqueAddress(TargetMembership intended) {
        for (MembershipChange.Step step : intended.change().steps()) {
            if (step instanceof MembershipChange.Add add) {
                return Optional.of(add.member().address());
            }
        }
        return Optional.empty();
    }

    private static ActionKind drawStepKind(Draws draws) {
        List<ActionKind> kinds = List.of(
                ActionKind.ADD_LEARNER,
                ActionKind.ADD_VOTER,
                ActionKind.PROMOTE,
                ActionKind.DEMOTE,
                ActionKind.REMOVE,
                ActionKind.REPLACE,
                ActionKind.MOVE,
                ActionKind.PRIORITIZE);
        return kinds.get(draws.nextInt(kinds.size()));
    }

    /**
     * The inputs for drawing one step of a membership change.
     *
     * @param addressVariant makes a new address unique
     * @param recipient the server that gets the request
     * @param descriptions collects a description of each step
     */
    private record StepContext(int addressVariant, NodeId recipient, List<String> descriptions) {}

    private void step(ActionKind kind, TargetMembership intended, StepContext step, Draws draws) {
        switch (kind) {
            case ADD_LEARNER, ADD_VOTER -> add(intended, step, kind == ActionKind.ADD_VOTER, draws);
            case PROMOTE ->
                pick(intended.learners(), Optional.empty(), draws).ifPresent(id -> {
                    intended.promote(id);
                    step.descriptions.add("promote " + id);
                });
            case DEMOTE ->
                pick(intended.voters(), Optional.of(step.recipient), draws).ifPresent(id -> {
                    intended.demote(id);
                    step.descriptions.add("demote " + id);
                });
            case REMOVE -> remove(intended, step, draws);
            case REPLACE -> {
                if (add(intended, step, /* voter= */ true, draws) && !removesWitness(intended, step, draws)) {
                    remove(intended, step, draws);
                }
            }
            case MOVE ->
                pick(intended.members().keySet(), Optional.empty(), draws).ifPresent(id -> {
                    String address = SimulatedNetwork.address((int) id.value(), step.addressVariant);
                    intended.alter(intended.member(id).withAddress(address));
                    step.descriptions.add("move " + id + " to " + address);
                });
            case PRIORITIZE ->
                pick(intended.members().keySet(), Optional.empty(), draws).ifPresent(id -> {
                    int priority = draws.nextInt(3);
                    intended.alter(intended.member(id).withPriority(priority));
                    step.descriptions.add("give " + id + " priority " + priority);
                });
            default -> throw new IllegalStateException(kind + " is not a membership change");
        }
    }

    private boolean add(TargetMembership intended, StepContext step, boolean voter, Draws draws) {
        List<SimulatedServer> others = new ArrayList<>(servers);
        others.removeIf(server -> intended.members().containsKey(server.id())
                || supervisor.integrity().hasUnrepairedLoss(server)
                || server.id().equals(step.recipient));
        if (others.isEmpty()) {
            return false;
        }
        SimulatedServer server = others.get(draws.nextInt(others.size()));
        String address = SimulatedNetwork.address(server.number(), step.addressVariant);
        intended.add(new Member(server.id(), address), voter);
        step.descriptions.add("add " + server.id() + (voter ? " as a voter" : " as a learner"));
        return true;
    }

    /** Half of the replacements beside a witness replace the witness. Chance alone would seldom swap two witnesses. */
    private boolean removesWitness(TargetMembership intended, StepContext step, Draws draws) {
        Optional<NodeId> witness = intended.voters().stream()
                .filter(id -> serverOf(id).isWitness() && intended.wasMember(id))
                .findFirst()
                .filter(_ -> draws.nextBoolean());
        witness.ifPresent(id -> {
            intended.remove(id);
            step.descriptions.add("remove " + id);
        });
        return witness.isPresent();
    }

    private static void remove(TargetMembership intended, StepContext step, Draws draws) {
        pick(intended.members().keySet(), Optional.of(step.recipient), draws).ifPresent(id -> {
            intended.remove(id);
            step.descriptions.add("remove " + id);
        });
    }

    /** Picks a candidate at random, with a bias towards the preferred one. */
    private static Optional<NodeId> pick(Collection<NodeId> among, Optional<NodeId> preferred, Draws draws) {
        List<NodeId> all = new ArrayList<>(among);
        if (preferred.isPresent() && draws.chance(0.3) && all.contains(preferred.get())) {
            return preferred;
        }
        return all.isEmpty() ? Optional.empty() : Optional.of(all.get(draws.nextInt(all.size())));
    }
}
