package io.balsa.raft.internal.runtime.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("TimeBudgetTest: A time budget")
class TimeBudgetTest {

    private static final long MILLISECOND = 1_000_000;
    private static final long SECOND = 1000 * MILLISECOND;
    private static final long CREDIT = 50 * MILLISECOND;

    private final TimeBudget budget = new TimeBudget();

    @Test
    @DisplayName("never delays light work")
    void light() {
        for (long start = -SECOND; start < SECOND; start += MILLISECOND) {
            assertThat(budget.charge(start, start + MILLISECOND / 20)).isZero();
        }
    }

    @Test
    @DisplayName("does not delay light work of which some slices are preempted")
    void preempted() {
        long now = 0;
        for (int slice = 0; slice < 1000; slice++) {
            long end = now + (slice % 100 == 0 ? 3 * MILLISECOND : MILLISECOND / 20);
            assertThat(budget.charge(now, end)).isZero();
            now = end + MILLISECOND;
        }
    }

    @Test
    @DisplayName("gives busy groups equal parts of one tenth")
    void shared() {
        long[] restEnds = new long[20];
        Arrays.fill(restEnds, -SECOND);
        int[] slices = new int[restEnds.length];

        for (long now = -SECOND; now < 10 * SECOND; now += MILLISECOND / 10) {
            for (int group = 0; group < restEnds.length; group++) {
                if (now >= restEnds[group]) {
                    long start = now;
                    now += MILLISECOND;
                    restEnds[group] = now + budget.charge(start, now);
                    slices[group] += start < 0 ? 0 : 1; // the first second uses up the credit
                }
            }
        }

        for (int count : slices) {
            assertThat(count).isBetween(49, 51);
        }
    }

    @Test
    @DisplayName("forgives one long slice, which may be a pause, but not a second")
    void pause() {
        long first = budget.charge(0, SECOND);
        long second = budget.charge(2 * SECOND, 3 * SECOND);

        assertThat(first).isEqualTo(90 * MILLISECOND - CREDIT);
        assertThat(second).isEqualTo(9 * SECOND - CREDIT);
    }

    @Test
    @DisplayName("demands at most ten seconds of rest")
    void longest() {
        budget.charge(0, SECOND);

        assertThat(budget.charge(2 * SECOND, 60 * SECOND)).isEqualTo(10 * SECOND - CREDIT);
    }
}
