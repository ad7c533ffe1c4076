package io.balsa.raft.benchmarks.round;

import io.balsa.raft.internal.runtime.agent.Agent;
import io.balsa.raft.internal.runtime.agent.AgentScheduler;
import io.balsa.raft.internal.runtime.agent.Clock;
import java.util.ArrayList;
import java.util.List;

/** Runs the workers of hosts in turn on the calling thread. Its clock moves only on request, so that timers fire equally often in every run. */
final class OneThread implements AgentScheduler, Clock {

    private final List<Runner> runners = new ArrayList<>();
    private long nowNanos;

    /** Pays for a real clock read, which is part of a round's cost. */
    @Override
    public long nanoTime() {
        return System.nanoTime() == Long.MIN_VALUE ? 0 : nowNanos;
    }

    void advance(long nanos) {
        nowNanos += nanos;
    }

    @Override
    public Handle start(Agent agent, FailureHandler onFailure) {
        Runner runner = new Runner(agent);
        runners.add(runner);
        return runner;
    }

    /** Gives each worker that is woken or due one duty cycle, and returns their number. */
    int runDue() {
        int count = 0;
        for (int i = 0; i < runners.size(); i++) {
            count += runners.get(i).runIfDue() ? 1 : 0;
        }
        return count;
    }

    private final class Runner implements Handle {

        private final Agent agent;
        private long dueNanos;
        private boolean woken;

        Runner(Agent agent) {
            this.agent = agent;
        }

        boolean runIfDue() {
            if (!woken && nowNanos < dueNanos) {
                return false;
            }
            woken = false;
            agent.doWork();
            woken |= agent.hasWork();
            dueNanos = nowNanos + Math.min(agent.nanosToDeadline(), Long.MAX_VALUE / 2);
            return true;
        }

        @Override
        public void wake() {
            woken = true;
        }

        @Override
        public void stop() {}

        @Override
        public boolean awaitStopped(long nanos) {
            return true;
        }
    }
}
