package io.balsa.raft.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ApplyPaceTest {
    private static final long MILLI = 1_000_000;

    private long nowNanos = -5000 * MILLI;
    private long index;
    private ApplyPace pace = pace(false);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theWindowIsWorthAboutAQuarterOfAnElectionTimeout(boolean batches) {
        pace = pace(batches);

        saturate(30, 0, 10 * MILLI);

        assertThat(window()).isBetween(24L, 33L);
    }

    @Test
    void aLongLinkWidensTheWindow() {
        saturate(30, 0, 10 * MILLI);

        assertThat(pace.window(500 * MILLI, nowNanos)).isBetween(74L, 75L);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 100, 120, 125, 130, 200, 250, 300, 2000})
    void aFixedCostPerCallStarvesNoBatch(int callMillis) {
        pace = pace(true);
        apply(1, 1000);

        saturate(40, callMillis * MILLI, 0);

        assertThat(window()).isGreaterThan(1000);
    }

    @Test
    void aPauseMakesNoQueueLookLongAndIsSoonForgotten() {
        saturate(10, 0, 1000);
        apply(1, 1000);

        apply(1, 3000 * MILLI);
        assertThat(pace.nanosFor(1000)).isLessThan(100 * MILLI);
        saturate(4, 0, 1000);

        assertThat(window()).isGreaterThan(256);
    }

    @Test
    void rareExpensiveCommandsCount() {
        for (int i = 0; i < 500; i++) {
            apply(1, i % 25 == 0 ? 250 * MILLI : 1000);
        }

        assertThat(window()).isBetween(20L, 40L);
        assertThat(pace.nanosFor(100)).isBetween(700 * MILLI, 1100 * MILLI);
    }

    @Test
    void cheapCommandsOfThePastAdmitNoLargeBurst() {
        apply(1000, MILLI);

        nowNanos += 60_000 * MILLI;

        assertThat(window()).isBetween(256L, 300L);
    }

    @Test
    void callbacksNarrowTheWindowButAreNoLoad() {
        for (int i = 0; i < 100; i++) {
            nowNanos += MILLI;
            pace.onApplied(++index, 1);
            nowNanos += 49 * MILLI;
            pace.onCycleEnd();
        }

        assertThat(window()).isEqualTo(5);
        assertThat(pace.workedNanos(index, nowNanos)).isEqualTo(100 * MILLI);
    }

    @Test
    void slowQueriesDoNotNarrowTheWindow() {
        for (int i = 0; i < 10; i++) {
            pace.beforeQueries();
            nowNanos += 400 * MILLI;
            pace.afterQueries(index + 100);
            nowNanos += MILLI;
            index += 100;
            pace.onApplied(index, 100);
        }

        assertThat(window()).isGreaterThan(500);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 50})
    void aLongWaitForASharedThreadLeavesAShortTurnOfCommands(int perTurn) {
        pace = new ApplyPace(() -> nowNanos, 1000 * MILLI, /* batches= */ false, /* sharesThread= */ true);

        for (int i = 0; i < 20; i++) {
            nowNanos += 600 * MILLI;
            pace.onCycleStart();
            nowNanos += 5 * MILLI / perTurn;
            pace.onApplied(++index, 1);
            pace.onCycleEnd();
        }

        assertThat(window()).isEqualTo(perTurn);
    }

    private ApplyPace pace(boolean batches) {
        return new ApplyPace(() -> nowNanos, 1000 * MILLI, batches, /* sharesThread= */ false);
    }

    private long window() {
        return pace.window(0, nowNanos);
    }

    /** The leader refills the window during each call, and the next call gets those commands. */
    private void saturate(int calls, long callNanos, long commandNanos) {
        long next = 1;
        for (int i = 0; i < calls; i++) {
            long current = Math.min(4096, next > 0 ? next : window());
            next = window() - current;
            apply((int) current, callNanos + current * commandNanos);
        }
    }

    private void apply(int commands, long nanos) {
        pace.beforeCommit(index);
        nowNanos += nanos;
        index += commands;
        pace.onApplied(index, commands);
        pace.onCycleEnd();
    }
}
