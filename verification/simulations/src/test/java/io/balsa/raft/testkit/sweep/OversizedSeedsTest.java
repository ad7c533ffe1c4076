package io.balsa.raft.testkit.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.cluster.LibraryRun;
import io.balsa.raft.testkit.coverage.OversizeCounter;
import io.balsa.raft.testkit.host.HostRun;
import io.balsa.raft.testkit.plan.OversizeProfile;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.Trait;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("OversizedSeedsTest: The seeds with oversized commands")
class OversizedSeedsTest {

    @Test
    @DisplayName("are every fifth from the first on, and never those of a user's simulation")
    void selection() {
        long first = OversizeProfile.FIRST_SEED;

        LongStream seeds = LongStream.range(first - 10, first + 10)
                .filter(seed -> Plan.of(seed).has(Trait.OVERSIZED));

        assertThat(seeds).containsExactly(OversizeProfile.seed(0, 0), OversizeProfile.seed(first + 1, 0));
        assertThat(Plan.basic(first).config().maxCommandBytes()).isEqualTo(1 << 10);
    }

    @Tag("long")
    @Test
    @DisplayName("pass on nodes")
    void nodes() {
        requirePassing(10, number -> new LibraryRun(OversizeProfile.seed(0, number)).run());
    }

    @Tag("long")
    @Test
    @DisplayName("pass on hosts")
    void hosts() {
        requirePassing(6, number -> HostRun.run(OversizeProfile.seed(0, number)));
    }

    private static void requirePassing(int count, Sweep.Engine engine) {
        SweepResult result = new Sweep(new Sweep.Request(0, count, 2), engine, new Sweep.Listener() {}).run();

        assertThat(result.failures()).extracting(Failure::violation).isEmpty();
        assertThat(result.coverage().of(OversizeCounter.COMMANDS_APPLIED)).isPositive();
        assertThat(result.coverage().of(OversizeCounter.SESSION_COMMANDS_APPLIED))
                .isPositive();
    }
}
