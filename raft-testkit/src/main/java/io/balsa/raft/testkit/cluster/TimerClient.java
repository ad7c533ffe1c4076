package io.balsa.raft.testkit.cluster;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftNode;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.TimeEntries;
import io.balsa.raft.testkit.workload.RegisterWorkload;
import io.balsa.raft.testkit.workload.Timers;
import io.balsa.raft.testkit.world.World;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/** A client that sets timers during the faults of a timed run, also while the leader is paused inside a duty cycle. */
final class TimerClient {

    private static final long MILLISECOND = 1_000_000;
    private static final long MAX_GAP_NANOS = 1_000 * MILLISECOND;
    private static final long MAX_PAUSE_NANOS = 1_500 * MILLISECOND;
    private static final long MAX_DELAY_MILLIS = 8_000;
    private static final long FORGED_MILLIS = 3_600_000;

    private final ClusterRun run;
    private final World world;
    private final Draws draws;

    TimerClient(ClusterRun run) {
        this.run = run;
        world = run.world();
        draws = Draws.stream(run.plan().seed(), "timers");
    }

    void start() {
        long end = run.plan().timing().chaosNanos() - MAX_PAUSE_NANOS;
        for (long at = 0; at < end; at += draws.between(1, MAX_GAP_NANOS)) {
            world.in(at, this::act);
        }
    }

    private void act() {
        if (run.clients().getFirst().activeTargets().isEmpty()) {
            return; // in a quiet tail, only deadlines make the leader append
        }
        SimulatedServer any = run.servers().get(draws.nextInt(run.servers().size()));
        SimulatedServer server = draws.chance(0.7) ? run.nemesis().leader().orElse(any) : any;
        if (draws.chance(0.05)) {
            server.node().ifPresent(this::forgeTime);
        } else if (draws.chance(0.15) && !run.plan().hasMildFaults()) {
            long nanos = draws.logUniform(20 * MILLISECOND, MAX_PAUSE_NANOS);
            server.pauseInNextCycle(nanos, () -> {
                run.coverage().count(Counter.PAUSES_IN_CYCLES);
                world.in(draws.between(nanos / 2, nanos - 1), () -> setRandomTimers(server));
            });
        } else {
            setRandomTimers(server);
        }
    }

    /** Proposes a time entry as a client. If a leader appended it, log time would jump ahead (T2). */
    private void forgeTime(RaftNode node) {
        try {
            var _ = node.sessions().propose(TimeEntries.encode(FORGED_MILLIS));
        } catch (IllegalArgumentException _) {
            run.coverage().count(Counter.FORGED_TIME_REFUSED);
        }
    }

    private void setRandomTimers(SimulatedServer server) {
        server.node().ifPresent(node -> {
            var _ = setTimers(node, draws.logUniform(1, MAX_DELAY_MILLIS), randomCount());
        });
    }

    int randomCount() {
        return draws.chance(0.2) ? 1 + draws.nextInt(12) : 1;
    }

    CompletableFuture<Applied> setTimers(RaftNode node, long delayMillis, int count) {
        byte[] command = ("put " + RegisterWorkload.UNUSED_KEY + " "
                        + Timers.suffix(world.nowNanos(), delayMillis, count))
                .getBytes(StandardCharsets.UTF_8);
        return run.workload().ledger().propose(node, command);
    }
}
