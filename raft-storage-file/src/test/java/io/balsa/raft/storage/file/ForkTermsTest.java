package io.balsa.raft.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The terms of restores and forced survivors. */
class ForkTermsTest {

    @ParameterizedTest
    @CsvSource({
        "2027-01-15T08:00:00Z, 4, 100000000, 10004",
        "2027-01-15T08:00:01Z, 4, 100000001, 10004",
        "2027-01-15T08:01:00Z, 100000003, 100000060, 100000060",
        "2027-01-16T08:00:00Z, 100000003, 100086400, 100010003",
        "2027-01-15T08:00:00Z, 100000000, 101000000, 100010000",
        "1970-01-01T00:00:00Z, 4, 1000004, 10004",
        "2087-01-01T00:00:00Z, 4, 1992217600, 10004",
        "2088-01-01T00:00:00Z, 4, 1000004, 10004",
        "2027-01-15T08:00:00Z, 2000000000, 2000000001, 2000000001"
    })
    void followTheClockUnlessItIsBehindTheSourceOrBeyondTheLimit(Instant now, long highest, long restore, long force) {
        assertThat(new ForkTerms(now).ofRestore(highest)).isEqualTo(restore);
        assertThat(new ForkTerms(now).ofSurvivor(highest)).isEqualTo(force);
    }

    @Test
    void aRestoreOfAnyEarlierBackupIsAboveEveryTermSoFar() {
        Random random = new Random(1);
        Instant now = Instant.parse("2027-01-01T00:00:00Z");
        List<Long> backups = new ArrayList<>(List.of(1L, 40L, 3_000_007L));
        long term = 3_000_020;
        for (int fork = 0; fork < 5_000; fork++) {
            int seconds = 2 + random.nextInt(1 << random.nextInt(17));
            long survivor = term;
            term += random.nextInt(Math.min(seconds, 1_000));
            backups.add(term);
            now = now.plusSeconds(seconds);

            long next = random.nextBoolean()
                    ? new ForkTerms(now).ofRestore(backups.get(random.nextInt(backups.size())))
                    : new ForkTerms(now).ofSurvivor(survivor);

            assertThat(next).isGreaterThan(term);
            term = next;
        }
    }
}
