package io.balsa.raft.testkit.cluster;

import io.balsa.raft.BatchConfig;
import io.balsa.raft.PipelineConfig;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.testkit.Draws;
import io.balsa.raft.testkit.plan.ActionKind;
import io.balsa.raft.testkit.plan.AdminAction;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Draws the requests of an admin action, limited to those that leave the cluster able to make progress. */
final class Requests {

    private static final int MOST_STEPS = 4;

    private static final PipelineConfig ONE_BY_ONE = new PipelineConfig(1, 3);
    private static final BatchConfig PATIENT = new BatchConfig(5, 1 << 10, Duration.ofMillis(30));

    private final List<SimulatedServer> servers;
    private final ServerSupervisor supervisor;
    private final RaftConfig config;
    private final IllegalRequests illegal;

    Requests(List<SimulatedServer> servers, ServerSupervisor supervisor, RaftConfig config) {
        this.servers = servers;
        this.supervisor = supervisor;
        this.config = config;
        illegal = new IllegalRequests(servers, config.maxCommandBytes());
    }

    /** Returns the requests in the order of sending; empty if none is possible. */
    List<Request> draw(AdminAction adminAction, RaftStatus status, Draws draws) {
        ActionKind act = adminAction.kind();
        if (act == ActionKind.ILLEGAL) {
            List<Request> requests = new ArrayList<>(illegal.draw(adminAction, status, draws));
            if (draws.chance(0.3)) { // two concurrent changes: the second must wait for the first
                change(ActionKind.SEVERAL, adminAction, status, draws).ifPresent(requests::add);
                change(ActionKind.PRIORITIZE, adminAction, status, draws).ifPresent(requests::add);
            }
            return requests;
        }
        return switch (act) {
            case TRANSFER -> List.of(transfer(status, draws));
            case SNAPSHOT -> snapshots(draws);
            case EXPORT ->
                List.of(Request.plain(
                        "export its snapshot", node -> node.snapshots().export(new ByteArrayOutputStream())));
            case SWITCH_SETTINGS -> {
                boolean usual = draws.nextBoolean();
                switchSettings(usual, draws);
                yield List.of();
            }
            default -> change(act, adminAction, status, draws).map(List::of).orElse(List.of());
        };
    }

    private static List<Request> snapshots(Draws draws) {
        Request one = Request.plain("take a snapshot", node -> node.snapshots().trigger());
        return draws.chance(0.2) ? List.of(one, one) : List.of(one);
    }

    private void switchSettings(boolean usual, Draws draws) {
        boolean all = draws.nextBoolean();
        for (SimulatedServer server : servers) {
            if (all || draws.nextBoolean()) {
                server.node().ifPresent(node -> {
                    node.preVote(usual);
                    node.pipelining(usual ? config.pipelining() : ONE_BY_ONE);
                    node.batching(usual ? config.batching() : PATIENT);
                });
            }
        }
    }

    private static Request transfer(RaftStatus status, Draws draws) {
        Membership membership = status.membership();
        List<NodeId> voters = new ArrayList<>(membership.voters());
        voters.remove(status.identity().node());
        if (voters.isEmpty() || draws.chance(0.3)) {
            return Request.plain("transfer leadership", node -> node.transferLeadership());
        }
        long id = voters.get(draws.nextInt(voters.size())).value();
        return Request.plain("transfer leadership to " + id, node -> node.transferLeadership(id));
    }

    // --- membership changes ---

    private Optional<Request> change(ActionKind act, AdminAction adminAction, RaftStatus status, Draws draws) {
        TargetMembership intended = new TargetMembership(status.membership());
        List<String> words = new ArrayList<>();
        int steps = act == ActionKind.SEVERAL ? 2 + draws.nextInt(MOST_STEPS - 1) : 1;
        for (int i = 0; i < steps; i++) {
            ActionKind step = act == ActionKind.SEVERAL ? oneOfSeveral(draws) : act;
            step(
                    step,
                    intended,
                    new Step(adminAction.number() * 10 + i, status.identity().node(), words),
                    draws);
        }
        Optional<Membership> target = intended.target();
        if (words.isEmpty() || target.isEmpty() || !canProgressWith(target.get())) {
            return Optional.empty();
        }
        SortedSet<NodeId> going = new TreeSet<>(status.membership().members().keySet());
        going.removeAll(target.get().members().keySet());
        boolean checked = draws.nextBoolean() || act == ActionKind.SEVERAL;
        long index = status.membershipIndex();
        boolean direct = !checked && intended.change().steps().size() == 1;
        return Optional.of(new Request(
                String.join(" and ", words) + (checked ? ", if the membership is still that of " + index : ""),
                node -> direct
                        ? DirectCalls.ask(
                                node.membership(), intended.change().steps().get(0), status.membership())
                        : node.membership().change(checked ? intended.change().onlyIfAt(index) : intended.change()),
                target,
                checked,
                tag(intended),
                EnumSet.noneOf(ChangeRefusal.class),
                true,
                going,
                draws.chance(0.4),
                act == ActionKind.SEVERAL ? Optional.empty() : Optional.of(intended.change())));
    }

    /** The unused address that identifies this change, if any. */
    private static Optional<String> tag(TargetMembership intended) {
        for (MembershipChange.Step step : intended.change().steps()) {
            if (step instanceof MembershipChange.Add add) {
                return Optional.of(add.member().address());
            }
        }
        return Optional.empty();
    }

    private boolean canProgressWith(Membership target) {
        return supervisor.integrity().canBecome(target);
    }

    private static ActionKind oneOfSeveral(Draws draws) {
        List<ActionKind> acts = List.of(
                ActionKind.ADD_LEARNER,
                ActionKind.ADD_VOTER,
                ActionKind.PROMOTE,
                ActionKind.DEMOTE,
                ActionKind.REMOVE,
                ActionKind.REPLACE,
                ActionKind.MOVE,
                ActionKind.PRIORITIZE);
        return acts.get(draws.nextInt(acts.size()));
    }

    /** The context that all steps of one change share. */
    private record Step(int place, NodeId asked, List<String> words) {}

    private void step(ActionKind act, TargetMembership intended, Step step, Draws draws) {
        switch (act) {
            case ADD_LEARNER, ADD_VOTER -> add(intended, step, act == ActionKind.ADD_VOTER, draws);
            case PROMOTE ->
                pick(intended.learners(), Optional.empty(), draws).ifPresent(id -> {
                    intended.promote(id);
                    step.words.add("promote " + id);
                });
            case DEMOTE ->
                pick(intended.voters(), Optional.of(step.asked), draws).ifPresent(id -> {
                    intended.demote(id);
                    step.words.add("demote " + id);
                });
            case REMOVE -> remove(intended, step, draws);
            case REPLACE -> {
                if (add(intended, step, true, draws)) {
                    remove(intended, step, draws);
                }
            }
            case MOVE ->
                pick(intended.members().keySet(), Optional.empty(), draws).ifPresent(id -> {
                    String address = SimulatedNetwork.address((int) id.value(), step.place);
                    intended.alter(intended.member(id).withAddress(address));
                    step.words.add("move " + id + " to " + address);
                });
            case PRIORITIZE ->
                pick(intended.members().keySet(), Optional.empty(), draws).ifPresent(id -> {
                    int priority = draws.nextInt(3);
                    intended.alter(intended.member(id).withPriority(priority));
                    step.words.add("give " + id + " priority " + priority);
                });
            default -> throw new IllegalStateException(act + " is no step of a change");
        }
    }

    private boolean add(TargetMembership intended, Step step, boolean voter, Draws draws) {
        List<SimulatedServer> others = new ArrayList<>(servers);
        others.removeIf(server -> intended.members().containsKey(server.id())
                || supervisor.integrity().hasUnrepairedLoss(server)
                || server.id().equals(step.asked));
        if (others.isEmpty()) {
            return false;
        }
        SimulatedServer server = others.get(draws.nextInt(others.size()));
        String address = SimulatedNetwork.address(server.number(), step.place);
        intended.add(new Member(server.id(), address), voter);
        step.words.add("add " + server.id() + (voter ? " as a voter" : " as a learner"));
        return true;
    }

    private static void remove(TargetMembership intended, Step step, Draws draws) {
        pick(intended.members().keySet(), Optional.of(step.asked), draws).ifPresent(id -> {
            intended.remove(id);
            step.words.add("remove " + id);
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
