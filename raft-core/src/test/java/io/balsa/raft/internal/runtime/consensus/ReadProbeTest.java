package io.balsa.raft.internal.runtime.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.core.CoreEvent;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("ReadProbeTest: The wait of a follower's reads")
class ReadProbeTest {

    private final ReadProbe probe = new ReadProbe(null, null, () -> 0, 1000);

    @BeforeEach
    void abortThreeReads() {
        for (long read = 1; read <= 3; read++) {
            probe.onCycle(1, /* readsWait= */ true, read * 100);
            probe.onCoreEvent(new CoreEvent.ReadFailed(read, CoreEvent.Refusal.NOT_LEADER));
            probe.onCycle(1, /* readsWait= */ false, read * 100 + 10);
        }
    }

    @Test
    @DisplayName("adds up over aborted reads, without the time between them")
    void addsUp() {
        assertThat(probe.waitNanos()).isEqualTo(30);
    }

    @Test
    @DisplayName("ends when a read is confirmed")
    void endsWithAConfirmation() {
        probe.onCycle(1, /* readsWait= */ true, 400);
        probe.onCoreEvent(new CoreEvent.ReadReady(4, 7));
        probe.onCycle(1, /* readsWait= */ false, 410);

        assertThat(probe.waitNanos()).isZero();
    }

    @Test
    @DisplayName("ends with its term")
    void endsWithItsTerm() {
        probe.onCycle(2, /* readsWait= */ false, 400);

        assertThat(probe.waitNanos()).isZero();
    }
}
