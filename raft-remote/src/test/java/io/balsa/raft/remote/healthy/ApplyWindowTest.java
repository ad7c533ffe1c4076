package io.balsa.raft.remote.healthy;

import static io.balsa.raft.remote.healthy.Workload.MILLI;
import static io.balsa.raft.remote.healthy.Workload.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.remote.healthy.HealthyRun.Rule;
import io.balsa.raft.remote.healthy.SlowCommits.Shape;
import io.balsa.raft.remote.healthy.Workload.Route;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What an {@code applyWindow} of one second does to a cluster whose election timeout stays at one second. */
@Tag("long")
class ApplyWindowTest {

    private static final Set<Rule> RULES = EnumSet.allOf(Rule.class);

    @Test
    void aWideWindowServesCommitsThatLevelOffLate() {
        HealthyRun wide = levellingOffLate(/* isWide= */ true);

        assertThat(wide.run(RULES)).isEmpty();

        assertThat(wide.refusals()).isZero();
    }

    @Test
    void theDefaultWindowRefusesThatLoadUntilItsLongSizeProbe() {
        HealthyRun narrow = levellingOffLate(/* isWide= */ false);

        assertThat(narrow.run(RULES)).isEmpty();

        assertThat(narrow.refusals()).isGreaterThan(5000);
    }

    @ParameterizedTest
    @CsvSource({"false, LOCAL", "false, FORWARDED", "true, FORWARDED"})
    void aWideWindowsLongTransactionsAreNoStallAndMoveNoLeader(boolean hosted, Route route) {
        SlowCommits commits =
                new SlowCommits(Shape.IMPORT, 40 * MILLI, 0, 0, /* refusesLate= */ false, /* isWide= */ true);
        HealthyRun run = new HealthyRun(Workload.of(1, hosted, route, commits));

        assertThat(run.run(RULES)).isEmpty();

        assertThat(run.slowestReadNanos()).as("longer than silenceThreshold").isGreaterThan(5 * SECOND);
    }

    /** A thousand commands a second, and commits of min(800, 20 + 2n) ms. */
    private static HealthyRun levellingOffLate(boolean isWide) {
        SlowCommits commits =
                new SlowCommits(Shape.LEVELS_OFF_LATE, 2 * MILLI, 800 * MILLI, MILLI, /* refusesLate= */ true, isWide);
        return new HealthyRun(Workload.of(1, /* hosted= */ false, Route.LOCAL, commits));
    }
}
