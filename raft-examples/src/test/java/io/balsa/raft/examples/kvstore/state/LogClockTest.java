package io.balsa.raft.examples.kvstore.state;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("LogClockTest: The leader's clock")
class LogClockTest {

    private long log;
    private long wall = 1_000;
    private long steady = 50;
    private final LogClock clock = new LogClock(() -> log, () -> wall, () -> steady);

    @Test
    @DisplayName("follows the wall clock")
    void followsTheWallClock() {
        assertThat(clock.now()).isEqualTo(1_000);
    }

    @Test
    @DisplayName("keeps advancing from the log's time if that is ahead of the wall clock")
    void advancesFromALaterLogTime() {
        log = 5_000;
        assertThat(clock.now()).isEqualTo(5_000);

        wall += 10;
        steady += 10;

        assertThat(clock.now()).isEqualTo(5_010);
    }

    @Test
    @DisplayName("is not slowed down by log timestamps that trail it slightly")
    void ignoresSlightlyOlderTimestamps() {
        log = 5_000;
        clock.now();

        steady += 10;
        log = 5_003;

        assertThat(clock.now()).isEqualTo(5_010);
    }

    @Test
    @DisplayName("does not go back when the wall clock is set back")
    void doesNotGoBack() {
        log = clock.now();
        clock.now();

        wall = 10;
        steady += 1;

        assertThat(clock.now()).isEqualTo(1_001);
    }
}
