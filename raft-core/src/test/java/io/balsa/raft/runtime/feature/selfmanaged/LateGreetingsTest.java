package io.balsa.raft.runtime.feature.selfmanaged;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.core.Readiness;
import io.balsa.raft.identity.History;
import io.balsa.raft.message.Greeting;
import io.balsa.raft.runtime.consensus.Stamp;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class LateGreetingsTest {

    private static final long MAX_DELAY = 100;

    private final LateGreetings late = new LateGreetings(MAX_DELAY);

    @Test
    void aCopyOrAnOvertakenGreetingIsLateOnlyAfterTheLimit() {
        assertThat(isLate(1, 5000, 0)).isFalse();
        assertThat(isLate(1, 5050, 50)).isFalse();

        assertThat(isLate(1, 5050, 150)).isFalse();
        assertThat(isLate(1, 5050, 151)).isTrue();
        assertThat(isLate(1, 5000, 151)).isTrue();
        assertThat(isLate(1, 5160, 160)).isFalse();
    }

    @Test
    void aLastingDelayOrADriftCostsOneGreeting() {
        assertThat(isLate(1, 0, 0)).isFalse();

        assertThat(isLate(1, 50, 900)).isTrue();
        assertThat(isLate(1, 100, 950)).isFalse();
    }

    @Test
    void aRestartedProcessHasAnotherClock() {
        assertThat(isLate(1, 5000, 0)).isFalse();

        assertThat(isLate(2, 0, 900)).isFalse();
    }

    private boolean isLate(long incarnation, long sentNanos, long nowNanos) {
        Stamp stamp = new Stamp(History.NONE, false, Levels.BASELINE, SupportedLevels.DEFAULT, 5, 0, Readiness.READY);
        return late.isLate(
                new Greeting(
                        Member.of(4, "local:4"), incarnation, sentNanos, true, 0, 0, stamp.encode(), Optional.empty()),
                nowNanos);
    }
}
