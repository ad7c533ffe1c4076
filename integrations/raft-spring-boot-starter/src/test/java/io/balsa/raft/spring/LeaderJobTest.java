package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("LeaderJobTest: A leader job")
class LeaderJobTest {

    private final List<String> calls = new CopyOnWriteArrayList<>();

    @Test
    @DisplayName("runs again after a failure")
    void repeats() {
        LeaderJob job = LeaderJob.every(Duration.ofMillis(1), term -> {
            calls.add("run " + term);
            throw new IllegalStateException("expected");
        });

        job.leadershipGained(3);
        await().until(() -> calls.size() > 1);
        job.leadershipLost(3);

        assertThat(calls).containsOnly("run 3");
    }

    @Test
    @DisplayName("is interrupted by the loss of leadership, and continues only with the next term")
    void followsLeadership() {
        LeaderJob job = LeaderJob.every(Duration.ofNanos(1), term -> {
            calls.add("run " + term);
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                calls.add("interrupted " + term);
            }
        });

        for (long term : List.of(1L, 4L)) {
            job.leadershipGained(term);
            await().until(() -> calls.contains("run " + term));
            job.leadershipLost(term);
        }

        await().untilAsserted(
                        () -> assertThat(calls).containsExactly("run 1", "interrupted 1", "run 4", "interrupted 4"));
    }

    @Test
    @DisplayName("needs a positive delay")
    void refusesZeroDelay() {
        assertThatThrownBy(() -> LeaderJob.every(Duration.ZERO, term -> {})).hasMessageContaining("must be positive");
    }
}
