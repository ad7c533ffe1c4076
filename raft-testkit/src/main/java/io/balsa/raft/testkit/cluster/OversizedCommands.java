package io.balsa.raft.testkit.cluster;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftNode;
import io.balsa.raft.testkit.coverage.OversizeCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.workload.CommandSizes;
import io.balsa.raft.testkit.workload.RegisterWorkload;
import io.balsa.raft.testkit.world.Bandwidth;
import io.balsa.raft.testkit.world.FrameLimits;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The further faults and the final check of a run with {@link Trait#OVERSIZED}. */
final class OversizedCommands {

    private static final long SECOND = 1_000_000_000L;

    private final ClusterRun run;
    private final Plan plan;
    private final FrameLimits limits;

    OversizedCommands(ClusterRun run) {
        this.run = run;
        plan = run.plan();
        limits = new FrameLimits(plan.config(), run.coverage());
        run.network().limitFrames(limits);
        run.coverage().count(OversizeCounter.RUNS);
        if (run.workload() instanceof RegisterWorkload registers) {
            registers.onEachFailure(limits::onCommandFailed);
        }
    }

    /** Makes large frames take time and fill the queues, and restricts a member to small frames for a while. */
    void startFaults() {
        if (plan.hasMildFaults()) {
            return;
        }
        Draws draws = Draws.stream(plan.seed(), "oversized faults");
        if (draws.chance(0.6) && !plan.has(Trait.THIN_LINKS)) {
            run.network().limitAll(() -> Bandwidth.scarce(draws.logUniform(32 << 10, 1 << 20), draws), draws);
        }
        if (draws.chance(0.4)) {
            int server = 1 + draws.nextInt(plan.size());
            long startNanos = draws.between(0, plan.timing().chaosNanos() * 3 / 4);
            run.world().in(startNanos, () -> {
                run.world().log("network", () -> "server " + server + " accepts only small frames");
                limits.restrict(server);
            });
            run.world().in(startNanos + draws.logUniform(SECOND / 2, 10 * SECOND), limits::endRestrictions);
        }
    }

    /**
     * Requires the recovered cluster to commit a command of the largest size (L2), also through each follower that forwards. That fails
     * if a queue still counts an oversized item that has left it.
     */
    void requireService() {
        run.clients().forEach(SimulatedClient::stop);
        long boundNanos = LivenessPhase.BOUND_IN_TIMEOUTS * plan.electionTimeoutMaxNanos();
        run.advanceUntil(() -> run.servers().stream().noneMatch(SimulatedServer::isStalled), boundNanos);
        for (SimulatedServer server : SimulatedServer.fullReplicas(run.servers())) {
            long end = run.world().nowNanos() + boundNanos;
            for (Optional<RaftNode> node = proposer(server); node.isPresent(); node = proposer(server)) {
                CompletableFuture<Applied> result = proposeLargest(node.get());
                if (run.advanceUntil(result::isDone, boundNanos) && !result.isCompletedExceptionally()) {
                    run.coverage().count(OversizeCounter.LARGEST_COMMITTED);
                    break;
                }
                if (run.world().nowNanos() > end) {
                    throw new Violation("L2", server + " commits no command of the largest size: " + result);
                }
                run.advance(SECOND / 5);
            }
        }
        run.clients().forEach(SimulatedClient::start);
    }

    /** The server's node if it leads, or forwards to a leader that has it as a member. */
    private Optional<RaftNode> proposer(SimulatedServer server) {
        return run.nemesis()
                .leader()
                .filter(leader -> leader.equals(server) || plan.config().forwardProposals())
                .flatMap(SimulatedServer::node)
                .filter(leader -> leader.status().membership().contains(server.id()))
                .flatMap(_ -> server.node());
    }

    private CompletableFuture<Applied> proposeLargest(RaftNode node) {
        String command =
                "put " + RegisterWorkload.UNUSED_KEY + " at" + run.world().nowNanos();
        byte[] largest = CommandSizes.padded(
                command.getBytes(StandardCharsets.UTF_8), plan.config().maxCommandBytes());
        return run.workload().ledger().propose(node, largest);
    }
}
