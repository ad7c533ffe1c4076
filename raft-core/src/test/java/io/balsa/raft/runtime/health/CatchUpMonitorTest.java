package io.balsa.raft.runtime.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Notice;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("The wait of a follower's reads")
class CatchUpMonitorTest {

    private final CatchUpMonitor monitor = new CatchUpMonitor();

    @BeforeEach
    void abortThreeReads() {
        for (long read = 1; read <= 3; read++) {
            monitor.onCycle(1, /* readsWait= */ true, read * 100);
            monitor.onNotice(new Notice.ReadFailed(read, Notice.Refusal.NOT_LEADER));
            monitor.onCycle(1, /* readsWait= */ false, read * 100 + 10);
        }
    }

    @Test
    @DisplayName("adds up over aborted reads, without the time between them")
    void addsUp() {
        assertThat(monitor.readWaitNanos()).isEqualTo(30);
    }

    @Test
    @DisplayName("ends when a read is confirmed")
    void endsWithAConfirmation() {
        monitor.onCycle(1, /* readsWait= */ true, 400);
        monitor.onNotice(new Notice.ReadReady(4, 7));
        monitor.onCycle(1, /* readsWait= */ false, 410);

        assertThat(monitor.readWaitNanos()).isZero();
    }

    @Test
    @DisplayName("ends with its term")
    void endsWithItsTerm() {
        monitor.onCycle(2, /* readsWait= */ false, 400);

        assertThat(monitor.readWaitNanos()).isZero();
    }
}
