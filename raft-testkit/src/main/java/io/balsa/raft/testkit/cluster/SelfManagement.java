package io.balsa.raft.testkit.cluster;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.coverage.PolicyCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Quorums;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.PolicyProfile;
import io.balsa.raft.testkit.workload.OutcomeCounts;
import io.balsa.raft.testkit.world.Routes;
import io.balsa.raft.testkit.world.World;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The parts that a run of self-managed nodes has in addition: the policy's settings, the connections, and the checks N1 to N9. */
final class SelfManagement {

    final Plan plan;
    final PolicyProfile profile;
    final World world;
    final Routes routes;
    final PolicyRules rules = new PolicyRules(this);
    final List<ManagedServer> servers = new ArrayList<>();
    final PolicyFaults faults;
    final PolicyOperator operator;

    private final ClusterRun run;

    SelfManagement(ClusterRun run) {
        this.run = run;
        plan = run.plan();
        world = run.world();
        profile = PolicyProfile.of(plan);
        routes = new Routes(world, run.network(), profile.addressing(), draws("routes"));
        run.servers().forEach(server -> servers.add(new ManagedServer(this, server)));
        servers.forEach(server -> server.simulated.manageAs(server));
        faults = new PolicyFaults(run, this);
        operator = new PolicyOperator(run, this);
        count(PolicyCounter.RUNS);
    }

    Draws draws(String purpose) {
        return Draws.stream(plan.seed(), "self-managed " + purpose);
    }

    void count(PolicyCounter counter) {
        run.coverage().count(counter, 1);
    }

    /** The shortest true time in which a node's clock can advance by this much. */
    long shortest(long nanos) {
        return (long) (nanos / (1 + plan.driftPpm() / 1e6));
    }

    ManagedServer server(NodeId id) {
        return servers.get((int) id.value() - 1);
    }

    /** Draws any server but the last, which never runs. */
    ManagedServer anyServer(Draws draws) {
        return servers.get(draws.nextInt(servers.size() - 1));
    }

    List<ManagedServer> servers(Predicate<ManagedServer> condition) {
        return servers.stream().filter(condition).toList();
    }

    /** The running node that leads the latest term. */
    Optional<ManagedServer> leader() {
        return servers.stream()
                .filter(server -> server.isUp() && server.core().role() == RaftRole.LEADER)
                .max(Comparator.comparingLong(server -> server.core().currentTerm()));
    }

    /**
     * Whether these servers, as they last ran, include one with data that the others would elect. A server with unrepaired corruption
     * does not vote. A candidate whose log names no store ids needs every vote and every committed entry.
     */
    boolean canElect(List<ManagedServer> among) {
        List<ManagedServer> servers = among.stream().filter(this::isIntact).toList();
        long committed = run.isChecked() ? run.oracle().committed() : 0;
        return servers.stream().filter(ManagedServer::hasData).anyMatch(candidate -> {
            Membership membership = candidate.core().membership();
            Set<NodeId> votes = servers.stream()
                    .filter(voter -> voter.hasStoreOf(membership))
                    .filter(voter -> candidate.last().isAtLeastAsUpToDateAs(voter.last()))
                    .map(voter -> voter.id)
                    .collect(Collectors.toSet());
            boolean needsAll = membership.voters().stream().allMatch(id -> membership.storeOf(id) == 0)
                    && membership.voters().equals(plan.initialMembership().voters());
            return membership.isVoter(candidate.id)
                    && (!needsAll
                            || (votes.containsAll(membership.voters())
                                    && candidate.last().index() >= committed))
                    && votes.contains(candidate.id)
                    && Quorums.isQuorum(membership, votes::contains);
        });
    }

    /** Whether the server is neither lost nor waiting for the repair of corruption. */
    boolean isIntact(ManagedServer server) {
        return !run.nemesis().supervisor().integrity().hasUnrepairedLoss(server.simulated);
    }

    /** Ends the event threads that a violation has left running, and copies the counts that any kind of run keeps. */
    void end(OutcomeCounts outcomes) {
        servers(ManagedServer::hasStore)
                .forEach(server -> server.process().decisions.events.close());
        Coverage coverage = run.coverage();
        coverage.count(PolicyCounter.WRITE, outcomes.of(OutcomeCounts.Kind.ACKNOWLEDGED));
        coverage.count(PolicyCounter.READ, outcomes.of(OutcomeCounts.Kind.READ));
        coverage.count(PolicyCounter.LEASE_READ, coverage.of(Counter.READS_BY_LEASE));
    }
}
