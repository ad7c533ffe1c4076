package io.balsa.raft.transport.http.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.transport.http.support.HttpTransportOptions;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("BackoffTest: The delay before a dial")
class BackoffTest {

    @Test
    @DisplayName("is a random fraction of a bound that doubles up to a limit")
    void backsOff() {
        RandomGenerator highest = new RandomGenerator() {
            @Override
            public long nextLong() {
                throw new AssertionError("only bounded numbers are asked for");
            }

            @Override
            public long nextLong(long bound) {
                return bound - 1;
            }
        };
        Backoff backoff =
                new Backoff(new HttpTransportOptions.Reconnect(Duration.ofNanos(50), Duration.ofNanos(180)), highest);

        assertThat(new long[] {backoff.nextNanos(), backoff.nextNanos(), backoff.nextNanos(), backoff.nextNanos()})
                .containsExactly(50, 100, 180, 180);
        backoff.reset();
        assertThat(backoff.nextNanos()).isEqualTo(50);
    }

    @Test
    @DisplayName("is never zero")
    void waitsAtLeastANanosecond() {
        Backoff backoff = new Backoff(
                new HttpTransportOptions.Reconnect(Duration.ofNanos(1), Duration.ofNanos(2)), new SplittableRandom(1));

        assertThat(backoff.nextNanos()).isEqualTo(1);
    }
}
