package io.balsa.raft.internal.runtime.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftConfig;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LagLimitsTest {

    @Test
    void aWindowOfOneSecondHasTheLimitsOfAnElectionTimeoutOfFour() {
        RaftConfig wide =
                RaftConfig.builder().applyWindow(Duration.ofSeconds(1)).build();
        RaftConfig patient =
                RaftConfig.builder().electionTimeout(Duration.ofSeconds(4)).build();

        assertThat(wide.applyWindow()).isEqualTo(patient.applyWindow());
        assertThat(LagLimits.of(wide)).isEqualTo(LagLimits.of(patient));
    }

    @ParameterizedTest
    @CsvSource({
        "10, 5000, 1000, 5000",
        "250, 2000, 1000, 2000",
        "250, 100, 1000, 1000",
        "251, 1000, 1004, 1004",
        "1000, 2000, 4000, 4000",
        "1000, 5000, 4000, 20000",
        "1000, 8000, 4000, 8000",
        "1000, 60000, 4000, 60000"
    })
    void onlyAWindowAboveItsDefaultChangesTheLimits(
            long windowMillis, long silenceMillis, long lagMillis, long stallMillis) {
        RaftConfig config = RaftConfig.builder()
                .applyWindow(Duration.ofMillis(windowMillis))
                .silenceThreshold(Duration.ofMillis(silenceMillis))
                .build();

        assertThat(LagLimits.of(config)).isEqualTo(new LagLimits(lagMillis * 1_000_000, stallMillis * 1_000_000));
    }
}
