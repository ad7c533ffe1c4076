package io.balsa.raft.testkit.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.sweep.Failure;
import io.balsa.raft.testkit.sweep.Sweep;
import io.balsa.raft.testkit.sweep.SweepResult;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Multi-group hosts with real remote clients. {@code scripts/simulate} runs larger sweeps and replays a seed. */
class RemoteClientsTest {

    @Tag("long")
    @Test
    void aFewSeedsPassAndTheFirstRepeatsExactly() {
        SweepResult result = sweep(3);

        assertThat(result.failures()).extracting(Failure::violation).isEmpty();
        assertThat(result.coverage().of(HostCounter.SESSION_COMMANDS)).isPositive();
    }

    /** The mutants of raft-remote name this test. */
    @Test
    @Tag("soak")
    void manySeedsPass() {
        assertThat(sweep(100).failures()).extracting(Failure::violation).isEmpty();
    }

    private static SweepResult sweep(int seeds) {
        return new Sweep(
                        new Sweep.Request(1, seeds, 2, true, Long.MAX_VALUE),
                        seed -> RemoteClients.runOf(seed, Optional.empty()).run(),
                        new Sweep.Listener() {})
                .run();
    }
}
