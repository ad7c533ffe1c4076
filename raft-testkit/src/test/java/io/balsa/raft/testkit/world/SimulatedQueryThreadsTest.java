package io.balsa.raft.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.draws.Draws;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("SimulatedQueryThreadsTest: A query that sleeps")
final class SimulatedQueryThreadsTest {

    private static final long SECOND = 1_000_000_000L;

    private final World world = new World(new Draws(1), Optional.empty());
    private final List<Long> wakeUpSeconds = new ArrayList<>();
    private long pausedUntilNanos;
    private final SimulatedQueryThreads threads =
            new SimulatedQueryThreads(world, new Draws(1), () -> pausedUntilNanos);

    @AfterEach
    void endWorld() {
        world.end();
    }

    @Test
    @DisplayName("overlaps with other queries")
    void overlaps() {
        start(3);
        start(2);

        runWorld();

        assertThat(wakeUpSeconds).containsExactly(2L, 3L);
    }

    @Test
    @DisplayName("waits for the end of a pause, which may come early")
    void waitsForPause() {
        start(2);
        world.in(SECOND, () -> pausedUntilNanos = 9 * SECOND);
        world.in(5 * SECOND, () -> {
            pausedUntilNanos = 0;
            threads.resume();
        });

        runWorld();

        assertThat(wakeUpSeconds).containsExactly(5L);
    }

    @Test
    @DisplayName("never continues after a crash")
    void diesInItsSleep() {
        start(2);
        world.in(SECOND, threads::kill);

        runWorld();
        world.end();

        assertThat(wakeUpSeconds).isEmpty();
    }

    private void start(long seconds) {
        threads.beforeSlowQuery();
        threads.execute(() -> {
            threads.sleep(seconds * SECOND);
            wakeUpSeconds.add(world.nowNanos() / SECOND);
        });
    }

    private void runWorld() {
        while (world.isDueBy(Long.MAX_VALUE)) {
            world.step();
        }
    }
}
