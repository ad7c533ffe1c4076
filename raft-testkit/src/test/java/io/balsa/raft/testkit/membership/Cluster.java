package io.balsa.raft.testkit.membership;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.message.HeartbeatReply;
import io.balsa.raft.message.Message;
import io.balsa.raft.testkit.Draws;
import io.balsa.raft.testkit.oracle.SafetyOracle;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Fate;
import io.balsa.raft.testkit.plan.NetworkProfile;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import io.balsa.raft.testkit.world.Trace;
import io.balsa.raft.testkit.world.World;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The machines and the network of one run, and the checks that watch them. */
final class Cluster implements SimulatedNetwork.Watcher {

    /** No frame is in flight for longer. */
    static final long MAX_DELAY = 6 * Template.TIMEOUT;

    final Template template;
    final World world;
    final SimulatedNetwork network;
    final Routes routes;
    final List<Machine> machines = new ArrayList<>();
    final PolicyRules rules = new PolicyRules(this);
    final Map<Seen, Integer> seen = new EnumMap<>(Seen.class);

    /** Empty after a forced membership, which the oracle cannot follow. */
    Optional<SafetyOracle> oracle;

    /** Whether empty nodes wait for an operator. */
    boolean explicitBootstrap;

    /** Whether a node that starts now behaves like one of a release without feature levels and self-management. */
    boolean runsEarlierRelease;

    private final long seed;
    private Optional<Violation> violation = Optional.empty();

    Cluster(long seed, Optional<Trace> trace, Function<Draws, Template> templates) {
        this.seed = seed;
        template = templates.apply(draws("template"));
        world = new World(draws("ties"), trace);
        Draws draws = draws("network");
        NetworkProfile profile = new NetworkProfile(
                /* minDelayNanos= */ 100_000,
                draws.logUniform(Template.MILLISECOND, 30 * Template.MILLISECOND),
                /* inOrder= */ draws.nextBoolean(),
                /* loss= */ draws.nextInt(3) * 0.03,
                /* duplication= */ draws.nextInt(2) * 0.03,
                /* lateness= */ draws.nextInt(2) * 0.02,
                /* staleness= */ 0);
        // One more address belongs to a node that never runs.
        network = new SimulatedNetwork(
                world, (link, kind, number) -> fate(profile, draws), profile, template.nodes() + 1, this);
        routes = new Routes(this);
        oracle = Optional.of(new SafetyOracle(template.initialMembership(), template.config()));
        for (int id = 1; id <= template.nodes(); id++) {
            machines.add(new Machine(this, id, draws("machine " + id)));
        }
        world.log("run", () -> template + "; " + routes.addressing + "; " + profile);
    }

    private static Fate fate(NetworkProfile profile, Draws draws) {
        if (draws.chance(profile.loss())) {
            return Fate.LOST;
        }
        long delay = delay(profile, draws);
        return draws.chance(profile.duplication())
                ? new Fate(/* lost= */ false, delay, delay(profile, draws))
                : Fate.arrives(delay);
    }

    private static long delay(NetworkProfile profile, Draws draws) {
        return draws.between(
                profile.minDelayNanos(), draws.chance(profile.lateness()) ? MAX_DELAY : profile.maxDelayNanos());
    }

    Draws draws(String purpose) {
        return Draws.stream(seed, "membership " + purpose);
    }

    void count(Seen what) {
        seen.merge(what, 1, Integer::sum);
    }

    Optional<Machine> machine(NodeId id) {
        return id.value() <= machines.size() ? Optional.of(machines.get((int) id.value() - 1)) : Optional.empty();
    }

    List<Machine> machines(Predicate<Machine> condition) {
        return machines.stream().filter(condition).toList();
    }

    /** The running node that leads the latest term. */
    Optional<Machine> leader() {
        return machines.stream()
                .filter(machine -> machine.isUp() && machine.core().role() == RaftRole.LEADER)
                .max(Comparator.comparingLong(machine -> machine.core().currentTerm()));
    }

    /** Whether these machines, as they last ran, include a node with data that the others would elect. A log without store ids needs every vote and every committed entry. */
    boolean canElect(List<Machine> machines) {
        long committed = oracle.map(SafetyOracle::committed).orElse(0L);
        return machines.stream().filter(Machine::hasData).anyMatch(candidate -> {
            Membership membership = candidate.core().membership();
            Set<NodeId> votes = machines.stream()
                    .filter(voter -> voter.hasStoreOf(membership))
                    .filter(voter -> candidate.last().isAtLeastAsUpToDateAs(voter.last()))
                    .map(voter -> voter.id)
                    .collect(Collectors.toSet());
            boolean needsAll = membership.voters().stream().allMatch(id -> membership.storeOf(id) == 0)
                    && membership.voters().equals(template.initialMembership().voters());
            return membership.isVoter(candidate.id)
                    && (!needsAll
                            || (votes.containsAll(membership.voters())
                                    && candidate.last().index() >= committed))
                    && votes.contains(candidate.id)
                    && isMajority(votes, membership.voters())
                    && (!membership.isJoint() || isMajority(votes, membership.outgoingVoters()));
        });
    }

    private static boolean isMajority(Set<NodeId> votes, Set<NodeId> voters) {
        return 2 * voters.stream().filter(votes::contains).count() > voters.size();
    }

    @Override
    public void onDelivered(Message message, int link, long sentNumber) {
        world.log(Trace.MessageEvent.DELIVERED, message);
        if (message instanceof HeartbeatReply reply) {
            rules.onReply(reply);
        }
    }

    /** Ends the run after the current event. A callback cannot throw, because its node or future would catch that. */
    void fail(Violation found) {
        violation = violation.or(() -> Optional.of(found));
    }

    void advance(long nanos) {
        long deadline = world.in(nanos, () -> {}).timeNanos();
        while (world.isDueBy(deadline)) {
            world.step();
            if (violation.isPresent()) {
                throw violation.get();
            }
        }
    }
}
