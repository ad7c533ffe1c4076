package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.ReadPolicy;
import io.balsa.raft.fixtures.CapturedLog;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class SlowQueriesTest {

    @ParameterizedTest
    @EnumSource(ReadPolicy.class)
    void fifthSlowQueryWarnsOnceAndNamesTheSwitch(ReadPolicy policy) {
        assertThat(warningsAfter(policy, Duration.ZERO, 101, 1, 200, 1, 200, 200, 300, 400, 400, 400, 400, 400))
                .singleElement()
                .asString()
                .contains("the last for 300 ms", "readsConcurrently()");
    }

    @Test
    void manyQueriesOfUpTo100MillisDoNotWarn() {
        assertThat(warningsAfter(ReadPolicy.LOCAL, Duration.ZERO, 100, 100, 100, 100, 100, 100, 100))
                .isEmpty();
    }

    @Test
    void rareSlowQueriesDoNotWarn() {
        assertThat(warningsAfter(ReadPolicy.LOCAL, Duration.ofMinutes(3), 900, 900, 900, 900, 900, 900, 900))
                .isEmpty();
    }

    private static List<String> warningsAfter(ReadPolicy policy, Duration gap, long... queryMillis) {
        try (CapturedLog log = CapturedLog.ofWarnings();
                SteppedNode stepped =
                        new SteppedNode(1, SteppedNode.config().leaseReads(true).build())) {
            stepped.start().lead();
            for (long millis : queryMillis) {
                stepped.advance(gap);
                var read = stepped.node.read(policy, () -> {
                    stepped.pause(Duration.ofMillis(millis));
                    return millis;
                });
                stepped.agents.runAll();
                assertThat(read).isCompleted();
            }
            return log.containing("delays commands for its queries");
        }
    }
}
