package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.ELECTION_TIMEOUT;

import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/** The threads on which one process calls its leadership listeners. A call may wait for several election timeouts. */
final class ListenerThreads implements Executor {

    private final SimulatedHost host;
    private final Draws draws;
    private final List<Runnable> waiting = new ArrayList<>();
    private boolean runsCallsAtOnce;

    ListenerThreads(SimulatedHost host, Draws draws) {
        this.host = host;
        this.draws = draws;
    }

    @Override
    public void execute(Runnable call) {
        if (runsCallsAtOnce) {
            call.run();
            return;
        }
        waiting.add(call);
        if (draws.chance(0.2)) {
            host.cluster.coverage.count(HostCounter.LATE_LISTENER_CALLS);
            runIn(draws.between(ELECTION_TIMEOUT / 2, 3 * ELECTION_TIMEOUT), call);
        } else {
            runIn(draws.logUniform(10_000, ELECTION_TIMEOUT / 100), call);
        }
    }

    private void runIn(long nanos, Runnable call) {
        World world = host.cluster.world;
        world.in(nanos, () -> {
            if (host.isPaused()) {
                runIn(host.pausedUntilNanos() - world.nowNanos(), call);
            } else if (waiting.remove(call)) {
                call.run();
            }
        });
    }

    /** Runs the waiting calls now and later ones directly, because a closing host waits for them in real time. */
    void stopDelaying() {
        runsCallsAtOnce = true;
        while (!waiting.isEmpty()) {
            waiting.remove(0).run();
        }
    }

    void kill() {
        waiting.clear();
    }
}
