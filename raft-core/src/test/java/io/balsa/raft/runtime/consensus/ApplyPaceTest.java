package io.balsa.raft.runtime.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ApplyPaceTest {

    private static final long TIMEOUT = 1000;

    private final ApplyPace pace = new ApplyPace(TIMEOUT);

    @Test
    void aReplayAfterARestartIsBehindFromItsStart() {
        pace.isBehind(0, 0, 0);

        assertThat(pace.isBehind(0, 5000, 1)).isTrue();
        assertThat(pace.isBehind(5000, 5000, 2)).isFalse();
    }

    @Test
    void aStateMachineThatKeepsUpWithSteadyLoadIsNotBehind() {
        pace.isBehind(10, 10, 0);

        for (long now = 50; now < 5 * TIMEOUT; now += 50) {
            assertThat(pace.isBehind(now, now + 200, now)).as("at %d", now).isFalse();
        }
    }

    @Test
    void aBacklogThatTakesLongerThanATimeoutIsSeenEarly() {
        pace.isBehind(10, 10, 0);
        pace.isBehind(10, 10_000, 0);

        assertThat(pace.isBehind(110, 10_000, TIMEOUT / 10)).isTrue();
    }

    @Test
    void theRoundAfterASlowOneIsBehindUntilItEnds() {
        pace.isBehind(10, 10, 0);
        pace.isBehind(10, 100, 0);
        pace.isBehind(90, 200, 2 * TIMEOUT);

        assertThat(pace.isBehind(100, 200, 2 * TIMEOUT + 1)).isTrue();
        assertThat(pace.isBehind(200, 201, 2 * TIMEOUT + 2)).isFalse();
    }

    @Test
    void anIdlePeriodIsNotASlowRound() {
        pace.isBehind(10, 10, 0);
        pace.isBehind(10, 11, 0);

        assertThat(pace.isBehind(11, 12, 100 * TIMEOUT)).isFalse();
    }
}
