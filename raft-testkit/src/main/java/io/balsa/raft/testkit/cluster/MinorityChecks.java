package io.balsa.raft.testkit.cluster;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Quorums;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.workload.OutcomeCounts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Checks that a cluster has regained its fault tolerance. Once the faults have ended, it must serve requests with any
 * minority of its voters stopped (L8). The same must hold as soon as no node reports a health problem (L9).
 *
 * <p>Each check can stop only one minority. It prefers to keep the servers that lost data running, because the cluster
 * then depends on their restored votes. In half of the checks, the network keeps repeating the minority's last messages.
 */
final class MinorityChecks {

    private final ClusterRun run;
    private final ServerSupervisor supervisor;
    private final DataIntegrity integrity;
    private final Draws draws;
    private final Draws repetitions;
    private final long boundNanos;

    MinorityChecks(ClusterRun run, long boundNanos) {
        this.run = run;
        this.boundNanos = boundNanos;
        supervisor = run.nemesis().supervisor();
        integrity = supervisor.integrity();
        draws = Draws.stream(run.plan().seed(), "minority");
        repetitions = Draws.stream(run.plan().seed(), "repeated messages");
    }

    /** Checks L9 in some runs. Call it right after restarting the servers; they are all up again when it returns. */
    void checkOnCleanHealth() {
        if (draws.chance(0.4) && members().stream().noneMatch(integrity::cannotStart) && awaitCleanHealth()) {
            stopMinority("L9", Counter.MINORITIES_STOPPED_ON_HEALTH);
            run.clients().forEach(SimulatedClient::directToAll);
            supervisor.restartAll();
        }
    }

    /** Checks L8. The minority stays down. */
    void checkAfterRecovery() {
        run.advanceUntil(() -> allMembers(health -> !health.has(RaftHealth.Kind.CANNOT_VOTE)), boundNanos);
        stopMinority("L8", Counter.MINORITIES_STOPPED);
    }

    /**
     * Waits until no node has reported a problem for two heartbeat intervals. A leader's view of its followers can be
     * that old.
     */
    private boolean awaitCleanHealth() {
        long heartbeatNanos = run.plan().config().heartbeatInterval().toNanos();
        int cleanPolls = 0;
        for (long end = run.world().nowNanos() + boundNanos;
                run.world().nowNanos() < end;
                run.advance(heartbeatNanos)) {
            cleanPolls = allMembers(health -> health.problems().isEmpty()) ? cleanPolls + 1 : 0;
            if (cleanPolls == 3) {
                return true;
            }
        }
        return false;
    }

    private boolean allMembers(Predicate<RaftHealth> condition) {
        return members().stream()
                .filter(server -> !integrity.cannotStart(server))
                .allMatch(server ->
                        server.node().map(node -> condition.test(node.health())).orElse(false));
    }

    private List<SimulatedServer> members() {
        return run.servers().stream()
                .filter(server -> run.tracker().mayBelong(server.id()))
                .toList();
    }

    private void stopMinority(String invariant, Counter counter) {
        List<SimulatedServer> running = new ArrayList<>(members());
        running.removeIf(integrity::cannotStart);
        List<SimulatedServer> stopped = new ArrayList<>();
        for (SimulatedServer server : inOrderOfStopping(running)) {
            running.remove(server);
            (isVoter(server) && isQuorum(running) ? stopped : running).add(server);
        }
        if (stopped.isEmpty()) {
            return;
        }
        run.world().log("recovery", () -> "without " + stopped);
        stopped.forEach(supervisor::stopIndefinitely);
        run.clients().forEach(client -> client.directTo(running));
        boolean repeats = repetitions.nextBoolean();
        long intervalNanos = run.plan().config().electionTimeout().toNanos() / 3;
        boolean serves = repeats
                ? run.nemesis().repeatedMessages().during(stopped, intervalNanos, () -> servesNewWrite(running))
                : servesNewWrite(running);
        if (!serves) {
            throw new Violation(
                    invariant,
                    running + " serve no writes without the minority " + stopped
                            + (repeats ? ", whose last messages the network repeats" : ""));
        }
        run.coverage().count(counter);
    }

    /** Shuffles the servers, then puts the leader first and those that lost data last. */
    private List<SimulatedServer> inOrderOfStopping(List<SimulatedServer> servers) {
        List<SimulatedServer> order = new ArrayList<>();
        servers.forEach(server -> order.add(draws.nextInt(order.size() + 1), server));
        order.sort(Comparator.comparing((SimulatedServer server) -> !server.leads())
                .thenComparing(integrity::hasEverLostData));
        return order;
    }

    private boolean isVoter(SimulatedServer server) {
        return run.tracker().possible().stream().anyMatch(membership -> membership.isVoter(server.id()));
    }

    /** Whether these servers form a quorum of every possible membership. Like an operator, this ignores lost data. */
    private boolean isQuorum(List<SimulatedServer> servers) {
        List<NodeId> ids = servers.stream().map(SimulatedServer::id).toList();
        return run.tracker().possible().stream().allMatch(membership -> Quorums.isQuorum(membership, ids::contains));
    }

    private boolean servesNewWrite(List<SimulatedServer> running) {
        if (!run.advanceUntil(
                () -> run.nemesis().leader().filter(running::contains).isPresent(), boundNanos)) {
            return false;
        }
        OutcomeCounts outcomes = run.workload().ledger().outcomes();
        long committed = run.oracle().committed();
        long writes = outcomes.servedCommands();
        return run.advanceUntil(
                () -> run.oracle().committed() > committed && outcomes.servedCommands() > writes, boundNanos);
    }
}
