package io.balsa.raft.testkit.cluster;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Quorums;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Trait;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Deploys and rolls back {@link Build}s during the faults. No node may report a divergence (B1). At the end all servers get one build, and
 * one member then really diverges, which must be reported (B2).
 */
final class Deployments {

    private static final int VERSIONS = 3;
    private static final long MAX_GAP_NANOS = 2_000_000_000L;
    private static final Levels TARGET = new Levels(LibraryFeature.HASH_RESTARTS.level(), /* application= */ 1);

    private final ClusterRun run;
    private final Draws draws;
    private int version;

    Deployments(ClusterRun run) {
        this.run = run;
        draws = Draws.stream(run.plan().seed(), "builds");
    }

    /** Must be called before the servers start. */
    void start() {
        release();
        new BuildClient(run, Build.VERSIONED).start();
        for (long at = 0; at < run.plan().timing().chaosNanos(); at += draws.between(1, MAX_GAP_NANOS)) {
            run.world().in(at, this::step);
        }
    }

    private void release() {
        version = draws.nextInt(VERSIONS);
        run.servers().forEach(server -> server.installBuild(version));
    }

    private void step() {
        requireNoReport();
        if (draws.chance(0.3)) {
            release();
        }
        List<SimulatedServer> old = outdated();
        if (!old.isEmpty() && !run.plan().hasMildFaults()) {
            run.nemesis().crash(old.get(draws.nextInt(old.size())), draws.between(0, MAX_GAP_NANOS / 4), draws);
        }
    }

    private List<SimulatedServer> outdated() {
        return run.servers().stream()
                .filter(server -> server.isUp() && server.build().orElseThrow().version() != version)
                .toList();
    }

    private void requireNoReport() {
        run.servers()
                .forEach(server -> server.node()
                        .filter(Deployments::reportsDifference)
                        .ifPresent(node -> {
                            throw new Violation(
                                    "B1", server + " reports a declared change of results: " + node.health());
                        }));
    }

    static boolean reportsDifference(RaftNode node) {
        return !node.divergences().isEmpty() || node.metrics().firstDifferingIndex() != 0;
    }

    /** Completes the deployment in a cluster that has recovered, and then makes a member diverge. */
    void finish() {
        requireNoReport();
        run.clients().forEach(SimulatedClient::stop);
        ServerSupervisor supervisor = run.nemesis().supervisor();
        outdated().forEach(supervisor::stopIndefinitely);
        supervisor.restartAll();
        long boundNanos = LivenessPhase.BOUND_IN_TIMEOUTS * run.plan().electionTimeoutMaxNanos();
        // A member that cannot start blocks the activation.
        if (run.plan().config().divergenceInterval() == 0
                || !succeeds(node -> node.features().activate(TARGET))) {
            return;
        }
        run.advance(boundNanos / 2);
        requireNoReport();
        List<SimulatedServer> members = SimulatedServer.fullReplicas(run.servers()).stream()
                .filter(server ->
                        server.node().isPresent() && run.tracker().committed().contains(server.id()))
                .toList();
        // Only a quorum's hashes are compared, and a witness has none.
        Predicate<NodeId> hasHash =
                id -> members.stream().anyMatch(server -> server.id().equals(id));
        if (members.size() < 2 || !Quorums.isQuorum(run.tracker().committed(), hasHash)) {
            return;
        }
        SimulatedServer victim = members.get(draws.nextInt(members.size()));
        victim.build().orElseThrow().divergeAfter(run.oracle().committed());
        run.readers()
                .ifPresent(readers ->
                        readUntilQuarantined(readers, victim, run.world().nowNanos() + boundNanos));
        var _ = succeeds(node -> {
            byte[] command = (Build.VERSIONED + "last").getBytes(StandardCharsets.UTF_8);
            run.workload().ledger().propose(command);
            return node.propose(command.clone());
        });
        if (!run.advanceUntil(
                () -> members.stream()
                        .flatMap(server -> server.node().stream())
                        .anyMatch(Deployments::reportsDifference),
                boundNanos)) {
            throw new Violation("B2", "no node reports that " + victim + " has diverged after the deployments");
        }
        run.coverage().count(Counter.DIVERGENCES_AFTER_DEPLOYMENTS);
        if (run.plan().has(Trait.VIEWS)) {
            run.advance(MAX_GAP_NANOS); // the victim's queries end
        }
    }

    /** Keeps slow queries running on the victim, so that its quarantine overtakes one. */
    private void readUntilQuarantined(Readers readers, SimulatedServer victim, long untilNanos) {
        if (run.world().nowNanos() < untilNanos
                && victim.node().filter(Deployments::reportsDifference).isEmpty()) {
            readers.beforeStateChange(victim);
            run.world().in(MAX_GAP_NANOS / 10, () -> readUntilQuarantined(readers, victim, untilNanos));
        }
    }

    private boolean succeeds(Function<RaftNode, CompletableFuture<?>> request) {
        for (int i = 0; i < LivenessPhase.BOUND_IN_TIMEOUTS; i++) {
            Optional<CompletableFuture<?>> result =
                    run.nemesis().leader().flatMap(SimulatedServer::node).map(request);
            if (run.advanceUntil(
                    () -> result.filter(done -> done.isDone() && !done.isCompletedExceptionally())
                            .isPresent(),
                    run.plan().electionTimeoutMaxNanos())) {
                return true;
            }
        }
        return false;
    }
}
