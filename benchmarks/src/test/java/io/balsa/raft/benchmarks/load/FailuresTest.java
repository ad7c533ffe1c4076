package io.balsa.raft.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("FailuresTest: The failures of a load")
final class FailuresTest {

    @Test
    @DisplayName("are counted, and each distinct exception is named once")
    void namesDistinctExceptions() {
        Failures failures = new Failures();

        failures.add(new TimeoutException("late"));
        failures.add(new CompletionException(new TimeoutException("late")));
        failures.add(new IllegalArgumentException("too large"));

        assertThatThrownBy(() -> failures.check("failed"))
                .hasMessage("failed: java.util.concurrent.TimeoutException: late"
                        + " | java.lang.IllegalArgumentException: too large (3 in all)");
    }
}
