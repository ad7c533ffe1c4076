package io.balsa.raft.testkit.cluster;

import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.workload.Upgrade;
import java.util.ArrayList;
import java.util.List;

/**
 * Deploys a new build of the application during the faults. It upgrades servers one at a time, rolls some back, upgrades all, and then
 * activates the new level. Servers often take a snapshot before they restart, so that each build restores the other's snapshots.
 */
final class LevelRollout {

    private record Move(SimulatedServer server, int build) {}

    private static final long RETRY_NANOS = 500_000_000L;

    private final ClusterRun run;
    private final Draws draws;
    private final int oldLevel;
    private final Levels target;
    private boolean active;

    LevelRollout(ClusterRun run, int oldLevel, int newLevel) {
        this.run = run;
        this.oldLevel = oldLevel;
        target = new Levels(Levels.LATEST_LIBRARY, newLevel);
        draws = Draws.stream(run.plan().seed(), "level rollout");
    }

    /** Must be called before the servers start. */
    void start() {
        run.servers().forEach(server -> install(server, Upgrade.OLD_BUILD));
        long end = run.plan().timing().chaosNanos();
        List<Move> moves = drawMoves();
        long gapNanos = draws.between(end / 4, end * 2 / 3) / (moves.size() + 1);
        long at = end / 10;
        for (Move move : moves) {
            if (draws.nextBoolean()) {
                run.world().in(at, () -> requestSnapshot(move.server));
            }
            run.world().in(at + gapNanos / 2, () -> deploy(move, gapNanos / 2));
            at += gapNanos;
        }
        for (; at < end; at += RETRY_NANOS) {
            run.world().in(at, this::continueActivation);
        }
    }

    private List<Move> drawMoves() {
        List<SimulatedServer> order = new ArrayList<>();
        run.servers().forEach(server -> order.add(draws.nextInt(order.size() + 1), server));
        int upgraded = 1 + draws.nextInt(order.size());
        int kept = draws.nextInt(upgraded);
        List<Move> moves = new ArrayList<>();
        order.subList(0, upgraded).forEach(server -> moves.add(new Move(server, Upgrade.NEW_BUILD)));
        order.subList(kept, upgraded).forEach(server -> moves.add(new Move(server, Upgrade.OLD_BUILD)));
        order.subList(kept, order.size()).forEach(server -> moves.add(new Move(server, Upgrade.NEW_BUILD)));
        return moves;
    }

    private void install(SimulatedServer server, int build) {
        server.installBuild(build);
        server.install(new SupportedLevels(
                Levels.LATEST_LIBRARY, oldLevel, build == Upgrade.OLD_BUILD ? oldLevel : target.application()));
    }

    private static void requestSnapshot(SimulatedServer server) {
        server.node().ifPresent(node -> {
            var _ = node.snapshots().trigger();
        });
    }

    private void deploy(Move move, long maxOutageNanos) {
        run.world()
                .log("operator", () -> (move.build == Upgrade.OLD_BUILD ? "rolls back " : "upgrades ") + move.server);
        install(move.server, move.build);
        run.nemesis().crash(move.server, draws.between(0, maxOutageNanos), draws);
    }

    /** A server is still outdated if the cluster could not do without it when its turn came. */
    private List<SimulatedServer> outdated() {
        return run.servers().stream()
                .filter(server -> server.isUp() && server.runningBuild() == Upgrade.OLD_BUILD)
                .toList();
    }

    private void continueActivation() {
        List<SimulatedServer> old = outdated();
        if (!old.isEmpty()) {
            run.nemesis().crash(old.getFirst(), draws.between(0, RETRY_NANOS), draws);
        } else if (!active) {
            run.nemesis().leader().flatMap(SimulatedServer::node).ifPresent(leader -> {
                var _ = leader.features().activate(target).thenRun(() -> {
                    run.world().log("operator", () -> "has activated application level " + target.application());
                    active = true;
                });
            });
        }
    }

    /** Completes the deployment in a cluster that has recovered, and then restarts a member from a snapshot of the new level. */
    void finish(long boundNanos) {
        outdated().forEach(this::restart);
        for (long end = run.world().nowNanos() + boundNanos; !active; run.advance(RETRY_NANOS)) {
            if (members().stream().anyMatch(run.nemesis().supervisor().integrity()::cannotStart)) {
                return; // such a member blocks the activation
            }
            if (run.world().nowNanos() > end) {
                throw new Violation("H2", "every member supports " + target + ", but the activation keeps failing");
            }
            continueActivation();
        }
        SimulatedServer member = members().get(draws.nextInt(members().size()));
        requestSnapshot(member);
        run.advance(RETRY_NANOS);
        restart(member);
    }

    private List<SimulatedServer> members() {
        return run.servers().stream()
                .filter(server -> run.tracker().mayBelong(server.id()))
                .toList();
    }

    private void restart(SimulatedServer server) {
        ServerSupervisor supervisor = run.nemesis().supervisor();
        supervisor.stopIndefinitely(server);
        supervisor.restart(server);
        run.advance(run.plan().electionTimeoutMaxNanos());
    }
}
