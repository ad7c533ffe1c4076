package io.balsa.raft.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.runtime.agent.AbstractAgent;
import io.balsa.raft.internal.runtime.agent.Agent;
import io.balsa.raft.internal.runtime.agent.AgentScheduler;
import io.balsa.raft.testkit.draws.Draws;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("SleepingAgentTest: An agent that sleeps inside its cycle")
final class SleepingAgentTest implements WorldScheduler.Timing {

    private final World world = new World(new Draws(1), Optional.empty());
    private final WorldScheduler scheduler = new WorldScheduler(world, this);
    private final List<String> events = new ArrayList<>();
    private long pausedUntilNanos;

    @AfterEach
    void endWorld() {
        world.end();
    }

    @Test
    @DisplayName("lets other agents run and sleep meanwhile")
    void overlapsWithOthers() {
        start("first", 100);
        world.in(50, () -> start("second", 100));

        runWorld();

        assertThat(events).containsExactly("first wakes at 100", "second wakes at 150");
    }

    @Test
    @DisplayName("does not wake during a pause of its process")
    void waitsForPause() {
        start("agent", 100);
        world.in(50, () -> pausedUntilNanos = 300);

        runWorld();

        assertThat(events).containsExactly("agent wakes at 300");
    }

    @Test
    @DisplayName("never continues after a crash")
    void diesInItsSleep() {
        start("agent", 100);
        world.in(50, scheduler::kill);

        runWorld();
        world.end();

        assertThat(events).isEmpty();
    }

    @Test
    @DisplayName("finishes that cycle and a last one when it is stopped")
    void finishesWhenStopped() {
        world.in(50, start("agent", 100)::stop);

        runWorld();

        assertThat(events).containsExactly("agent wakes at 50", "agent wakes at 50");
    }

    private AgentScheduler.Handle start(String name, long sleepNanos) {
        Agent agent = new AbstractAgent(name) {
            @Override
            protected int runCycle() {
                scheduler.sleep(sleepNanos);
                events.add(name + " wakes at " + world.nowNanos());
                return 1;
            }

            @Override
            public long nanosToDeadline() {
                return Long.MAX_VALUE;
            }

            @Override
            public boolean hasWork() {
                return false;
            }
        };
        AgentScheduler.Handle handle = scheduler.start(agent, (failed, cause) -> events.add(cause.toString()));
        handle.wake();
        return handle;
    }

    private void runWorld() {
        while (world.isDueBy(Long.MAX_VALUE)) {
            world.step();
        }
    }

    @Override
    public long cycleNanos(Agent agent) {
        return 0;
    }

    @Override
    public boolean maySleep(Agent agent) {
        return true;
    }

    @Override
    public long blockedUntilNanos(Agent agent) {
        return pausedUntilNanos;
    }
}
