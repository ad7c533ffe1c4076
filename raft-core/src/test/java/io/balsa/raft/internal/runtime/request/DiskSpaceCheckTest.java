package io.balsa.raft.internal.runtime.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.storage.ForwardingStorage;
import io.balsa.raft.storage.MemoryStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class DiskSpaceCheckTest {

    private static final byte[] LARGE = new byte[8 << 20];
    private static final byte[] SMALLER = new byte[5 << 20];

    private final List<Long> compactions = new ArrayList<>();
    private long freeBytes = 6 << 20;
    private long seconds;
    private final DiskSpaceCheck check = new DiskSpaceCheck(
            new ForwardingStorage(new MemoryStorage()) {
                @Override
                public long usableBytes() {
                    return freeBytes;
                }
            },
            () -> TimeUnit.SECONDS.toNanos(seconds),
            () -> compactions.add(seconds));

    @Test
    void aCommandThatNeverFitsCostsEverFewerSnapshots() {
        for (; seconds < 1000; seconds++) {
            assertThat(check.refusalOf(LARGE)).isPresent();
            assertThat(check.refusalOf(SMALLER)).isEmpty();
        }

        assertThat(compactions).containsExactly(0L, 1L, 3L, 7L, 15L, 31L, 63L, 127L, 255L, 511L, 767L);
    }

    @Test
    void aCompactionThatHelpedIsRepeatedAtOnce() {
        for (int i = 0; i < 3; i++) {
            freeBytes = LARGE.length - 1L;
            assertThat(check.refusalOf(LARGE)).isPresent();
            freeBytes = LARGE.length;
            assertThat(check.refusalOf(LARGE)).isEmpty();
        }

        assertThat(compactions).hasSize(3);
    }

    @Test
    void healthReportsARefusalUntilTheCommandFitsOrIsGivenUp() {
        assertThat(check.problem()).isEmpty();
        assertThat(check.refusalOf(LARGE)).isPresent();
        assertThat(check.problem().map(RaftHealth.Problem::kind)).contains(RaftHealth.Kind.DISK_FULL);

        freeBytes = LARGE.length;
        assertThat(check.problem()).isEmpty();

        freeBytes = 0;
        seconds = 29;
        assertThat(check.problem()).isPresent();
        seconds = 30;
        assertThat(check.problem()).isEmpty();
    }
}
