package io.balsa.raft.runtime.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class ValidationGateTest {

    private static final int MIB = 1 << 20;
    private static final Duration LONG = Duration.ofHours(1);

    private final ValidationGate host = new ValidationGate(4 * MIB);

    @Test
    void aThreadGivesUpIfNoValidationEnds() {
        assertThat(host.enter(3 * MIB, LONG)).isTrue();

        assertThat(host.enter(2 * MIB, Duration.ofMillis(1))).isFalse();
        assertThat(host.enter(MIB, LONG)).isTrue();
    }

    @Test
    void anInterruptEndsOnlyAWaitAndStaysSet() {
        Thread.currentThread().interrupt();

        boolean fits = host.enter(3 * MIB, LONG);
        boolean waits = host.enter(3 * MIB, LONG);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(fits).isTrue();
        assertThat(waits).isFalse();
    }

    @Test
    void aBusyGroupHoldsUpNoOtherGroup() throws Exception {
        ValidationGate busy = host.share(4);
        assertThat(busy.enter(MIB, LONG)).isTrue();
        FutureTask<Boolean> next = waitAt(busy, MIB);

        assertThat(host.share(4).enter(MIB, LONG)).isTrue();

        busy.leave(MIB);
        assertThat(next.get()).isTrue();
    }

    @Test
    void aGroupGetsTheBytesThatAnotherGroupReturns() throws Exception {
        ValidationGate first = host.share(4);
        assertThat(first.enter(4 * MIB, LONG)).isTrue();
        FutureTask<Boolean> second = waitAt(host.share(4), MIB);

        first.leave(4 * MIB);

        assertThat(second.get()).isTrue();
    }

    private static FutureTask<Boolean> waitAt(ValidationGate gate, long bytes) {
        var entry = new FutureTask<>(() -> gate.enter(bytes, LONG));
        Thread thread = new Thread(entry);
        thread.setDaemon(true);
        thread.start();
        await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
        return entry;
    }
}
