package io.balsa.raft.internal.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.runtime.agent.ByteBudget;
import io.balsa.raft.internal.runtime.pacing.ApplyPace;
import io.balsa.raft.internal.runtime.pacing.LoadTrend;
import org.junit.jupiter.api.Test;

class WorkMeterTest {
    private static final long MILLI = 1_000_000;

    private long nowNanos = -5000 * MILLI;
    private final ApplyPace pace =
            new ApplyPace(() -> nowNanos, 250 * MILLI, false, new LoadTrend(new ByteBudget(1), false), null);
    private final WorkMeter work = new WorkMeter(pace);

    @Test
    void callbacksAreNoWork() {
        for (int index = 1; index <= 100; index++) {
            pace.beforeCommands();
            nowNanos += MILLI;
            pace.afterCommands();
            work.onApplied(nowNanos);
            pace.onApplied(index, 1, nowNanos);
            nowNanos += 49 * MILLI;
            pace.afterCallbacks();
            work.onCycleEnd();
        }

        assertThat(work.workedNanos(100, nowNanos)).isEqualTo(100 * MILLI);
    }

    @Test
    void aCallThatIsUnderWayCountsAsWorkButNotAsFinished() {
        nowNanos += 500 * MILLI;
        pace.beforeCommit(0);

        nowNanos += 70 * MILLI;

        assertThat(work.workedNanos(1, nowNanos)).isEqualTo(70 * MILLI);
        assertThat(work.finishedNanos()).isZero();
    }
}
