package io.balsa.raft.internal.shared.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("OverloadDetectorTest: A session's late queue")
class OverloadDetectorTest {

    private static final int SECOND = 10; // in ticks
    private static final int MINUTE = 60 * SECOND;
    private static final long TICK_NANOS = 100_000_000;
    private static final int NEVER = -1;

    /** The commands that the cluster applies in a tick. */
    private static final int CAPACITY = 200;

    /** The commands that take a {@code maxQueueDelay} of one second. */
    private static final int LATE = CAPACITY * SECOND;

    private final OverloadDetector harm = new OverloadDetector();
    private long nowNanos = Long.MAX_VALUE - 50 * TICK_NANOS; // a clock may overflow
    private int open;

    OverloadDetectorTest() {
        harm.useClock(() -> nowNanos);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 10})
    void isHarmfulAfterTenSecondsOfGrowth(int timesCapacity) {
        open = LATE;

        assertThat(firstHarmfulTick(MINUTE, tick -> timesCapacity * CAPACITY)).isBetween(10 * SECOND, 11 * SECOND);
    }

    @Test
    void isHarmfulBeforeASlightOverloadHasDoubledTheWait() {
        assertThat(firstHarmfulTick(10 * MINUTE, tick -> CAPACITY + 1)).isNotEqualTo(NEVER);
        assertThat(open).isLessThan(2 * LATE);
    }

    @Test
    void isHarmfulAfterTenSecondsAtItsLimitInBytes() {
        int tick = 0;

        for (; !harm.isHarmful() && tick < MINUTE; tick++) {
            harm.onFull(4 * LATE);
            nowNanos += TICK_NANOS;
        }

        assertThat(tick).isBetween(10 * SECOND, 11 * SECOND);
    }

    @Test
    void isHarmfulIfAnOverloadArrivesInClumps() {
        int period = 3 * SECOND;

        assertThat(firstHarmfulTick(MINUTE, tick -> tick % period == 0 ? 2 * CAPACITY * period : 0))
                .isBetween(10 * SECOND, 20 * SECOND);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3 * SECOND, 9 * SECOND})
    void isHarmlessAfterABurstBesideASteadyLoad(int ticks) {
        assertThat(firstHarmfulTick(10 * MINUTE, tick -> CAPACITY * 9 / 10 + (tick < ticks ? 60_000 / ticks : 0)))
                .isEqualTo(NEVER);
    }

    @ParameterizedTest
    @ValueSource(ints = {5000, 50_000})
    void isHarmlessIfAStopAndGoProducerRefillsUpToABound(int bound) {
        Random random = new Random(bound);

        assertThat(firstHarmfulTick(60 * MINUTE, tick -> random.nextInt(3 * SECOND) == 0 ? bound - open : 0))
                .isEqualTo(NEVER);
    }

    @Test
    void isHarmlessIfItClimbsSlowlyBackToAnEarlierPeak() {
        open = 50_000;

        assertThat(firstHarmfulTick(
                        10 * MINUTE, tick -> tick % MINUTE < 20 * SECOND ? 0 : Math.min(2 * CAPACITY, 50_000 - open)))
                .isEqualTo(NEVER);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3000, 20_000})
    void isHarmlessIfBatchesOfAnySizeFollowAtALowWaterMark(int lowWater) {
        Random random = new Random(lowWater);

        for (int run = 0; run < 200; run++) {
            nowNanos += MINUTE * TICK_NANOS;
            open = 0;
            assertThat(firstHarmfulTick(5 * MINUTE, tick -> open < lowWater ? random.nextInt(30_000) : 0))
                    .isEqualTo(NEVER);
        }
    }

    @Test
    void staysHarmfulWhileCommandsAreLate() {
        harm.onCallerGaveUp(LATE);

        for (int i = 0; i < 10; i++) {
            nowNanos += (10 * SECOND - 1) * TICK_NANOS;
            harm.onLate(1);
        }

        assertThat(harm.isHarmful()).isTrue();
    }

    @Test
    void startsAfreshAfterTenSecondsWithoutALateCommand() {
        harm.onCallerGaveUp(100 * LATE);

        nowNanos += 10 * SECOND * TICK_NANOS;
        open = LATE;

        assertThat(firstHarmfulTick(MINUTE, tick -> 2 * CAPACITY)).isBetween(10 * SECOND, 11 * SECOND);
    }

    @Test
    void keepsCountingOnAnotherClock() {
        open = LATE;
        assertThat(firstHarmfulTick(5 * SECOND, tick -> 2 * CAPACITY)).isEqualTo(NEVER);

        harm.useClock(() -> nowNanos - MINUTE * TICK_NANOS);

        assertThat(firstHarmfulTick(MINUTE, tick -> 2 * CAPACITY)).isBetween(5 * SECOND, 6 * SECOND);
    }

    /** Runs a queue with these arrivals in each tick. */
    private int firstHarmfulTick(int ticks, IntUnaryOperator arrivals) {
        for (int tick = 0; tick < ticks; tick++) {
            open += arrivals.applyAsInt(tick);
            if (open > LATE) {
                harm.onLate(open);
                if (harm.isHarmful()) {
                    return tick;
                }
            }
            open = Math.max(0, open - CAPACITY);
            nowNanos += TICK_NANOS;
        }
        return NEVER;
    }
}
