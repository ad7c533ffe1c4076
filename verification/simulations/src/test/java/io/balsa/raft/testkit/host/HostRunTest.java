package io.balsa.raft.testkit.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.sweep.Failure;
import io.balsa.raft.testkit.sweep.Sweep;
import io.balsa.raft.testkit.sweep.SweepResult;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class HostRunTest {

    @Tag("long")
    @Test
    @DisplayName("multi-group hosts pass fixed seeds, and are deterministic")
    void fixedSeeds() {
        SweepResult result = new Sweep(new Sweep.Request(1, 8, 2), HostRun::run, new Sweep.Listener() {}).run();

        assertThat(result.failures()).extracting(Failure::violation).isEmpty();
        assertThat(result.coverage().of(HostCounter.IDLE_FAILOVERS)).isPositive();
        assertThat(result.coverage().of(HostCounter.BATCHED_CREATIONS)).isPositive();
    }

    @Tag("long")
    @Test
    @DisplayName("a leader hands over if other groups have filled the queue of its host's stalled disk")
    void aLeaderBehindAStalledDiskHandsOver() {
        assertThat(HostRun.run(1_004_604_500_001_295L).violation()).isEmpty();
    }

    @Tag("long")
    @Test
    @DisplayName("groups quiesce although each acknowledgement arrives after the leader's next offer")
    void quiescesOverALongLink() {
        assertThat(HostRun.run(84_000_731).violation()).isEmpty();
    }

    @Tag("soak")
    @Test
    @DisplayName("multi-group hosts reach their coverage floors")
    void floors() {
        SweepResult result = new Sweep(new Sweep.Request(1, 500, 2), HostRun::run, new Sweep.Listener() {}).run();

        assertThat(result.failures()).isEmpty();
        assertThat(result.shortfalls()).isEmpty();
    }
}
