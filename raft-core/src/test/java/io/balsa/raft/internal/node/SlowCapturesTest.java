package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.storage.MemoryStorage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SlowCapturesTest {

    private final SteppedNode stepped = new SteppedNode(1, new MemoryStorage(), SupportedLevels.DEFAULT, new Slow());
    private Duration captureTime = Duration.ZERO;

    private final class Slow implements StateMachine {
        @Override
        public byte[] apply(Command command) {
            return new byte[0];
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            stepped.pause(captureTime);
            return Optional.of(out -> stepped.pause(Duration.ofSeconds(1)));
        }
    }

    @Test
    void thirdSlowCaptureInARowWarnsOnce() {
        assertThat(warningsAfter(251, 300, 400, 500, 1, 600, 600, 600))
                .singleElement()
                .asString()
                .contains("the last 400 ms", "into a table");
    }

    @Test
    void occasionalSlowCapturesAndSlowWritersDoNotWarn() {
        assertThat(warningsAfter(900, 900, 250, 900, 900, 1)).isEmpty();
    }

    private List<String> warningsAfter(long... captureMillis) {
        try (CapturedLog log = CapturedLog.ofWarnings();
                stepped) {
            stepped.start();
            for (long millis : captureMillis) {
                captureTime = Duration.ofMillis(millis);
                var command = stepped.propose("command");
                stepped.agents.runAll();
                var snapshot = stepped.node.snapshots().trigger();
                stepped.agents.runAll();
                assertThat(CompletableFuture.allOf(command, snapshot)).isCompleted();
            }
            return log.containing("to capture each snapshot");
        }
    }
}
