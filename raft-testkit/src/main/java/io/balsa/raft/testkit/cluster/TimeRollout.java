package io.balsa.raft.testkit.cluster;

import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.draws.Draws;
import java.util.List;

/**
 * Starts some timed runs on servers that lack the level of log time. During the faults it upgrades them one by one, and
 * then activates the level.
 */
final class TimeRollout {

    private static final SupportedLevels OLD =
            new SupportedLevels(/* maxLibrary= */ 2, /* minApplication= */ 1, /* maxApplication= */ 1);
    private static final Levels TARGET = new Levels(/* library= */ 3, /* application= */ 1);
    private static final long MAX_GAP_NANOS = 1_500_000_000L;

    private final ClusterRun run;
    private final Draws draws;
    private boolean isInstalled;

    TimeRollout(ClusterRun run) {
        this.run = run;
        draws = Draws.stream(run.plan().seed(), "rollout");
    }

    /** Must be called before the servers start. */
    void start() {
        if (run.upgrade().isPresent() || run.plan().hasMildFaults() || !draws.chance(0.3)) {
            return;
        }
        run.servers().forEach(server -> server.install(OLD));
        long end = run.plan().timing().chaosNanos();
        for (long at = draws.between(0, end / 3); at < end; at += draws.between(1, MAX_GAP_NANOS)) {
            run.world().in(at, this::step);
        }
    }

    private void step() {
        if (run.oracle().committed() == 0 || run.oracle().time().isActive()) {
            return; // with an empty log, an upgraded server would bootstrap at a level that the others lack
        }
        List<SimulatedServer> old = installUpgrade();
        if (old.isEmpty()) {
            requestActivation();
        } else {
            run.nemesis().crash(old.get(draws.nextInt(old.size())), draws.between(0, MAX_GAP_NANOS / 3), draws);
        }
    }

    /** Returns the servers that still have to restart. */
    private List<SimulatedServer> installUpgrade() {
        isInstalled = true;
        run.servers().forEach(server -> server.install(SupportedLevels.DEFAULT));
        return run.servers().stream()
                .filter(server -> server.isUp() && server.runningLevels().equals(OLD))
                .toList();
    }

    private void requestActivation() {
        run.nemesis().leader().flatMap(SimulatedServer::node).ifPresent(leader -> {
            var _ = leader.features()
                    .activate(TARGET)
                    .thenRun(() -> run.coverage().count(Counter.TIME_ACTIVATED));
        });
    }

    /** Completes an upgrade that has begun. The upgraded servers ignore the old ones, so a mixed cluster may have no quorum. */
    void onFaultsEnded() {
        if (isInstalled) {
            upgradeAll();
        }
    }

    private void upgradeAll() {
        ServerSupervisor supervisor = run.nemesis().supervisor();
        for (SimulatedServer server : installUpgrade()) {
            supervisor.stopIndefinitely(server);
            supervisor.restart(server);
        }
    }

    /** Completes the rollout in a cluster without faults. Returns false if the level is not active in time. */
    boolean finish(long boundNanos) {
        if (run.upgrade().isPresent()) {
            return run.oracle().time().isActive(); // that rollout activates the latest library level too
        }
        upgradeAll();
        long end = run.world().nowNanos() + boundNanos;
        while (!run.oracle().time().isActive() && run.world().nowNanos() < end) {
            requestActivation();
            run.advance(MAX_GAP_NANOS);
        }
        return run.oracle().time().isActive();
    }
}
