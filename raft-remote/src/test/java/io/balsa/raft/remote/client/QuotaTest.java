package io.balsa.raft.remote.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.remote.client.Quota.Traffic;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QuotaTest {

    private final Quota quota = new Quota(new ClientSettings("shop", List.of(), 1, 1, 640, 64_000, 1));

    @Test
    void aBacklogOfReadsLeavesAReserveForCommandsAndOtherGroups() {
        assertThat(fill(1, Traffic.READS, 0)).isEqualTo(640);

        assertThat(fill(1, Traffic.COMMANDS, 0)).isEqualTo(10);
        assertThat(fill(0, Traffic.READS, 0)).isEqualTo(10);
        assertThat(fill(1, Traffic.WATCHES, 0)).isEqualTo(640);
    }

    @Test
    void theReserveIsBoundedAndCanBeUsedAgain() {
        assertThat(IntStream.range(0, 100)
                        .map(group -> fill(group, Traffic.COMMANDS, 1000))
                        .sum())
                .isEqualTo(80);

        quota.shareOf(1, Traffic.COMMANDS).release(1000);

        assertThat(fill(0, Traffic.COMMANDS, 1000)).isZero();
        assertThat(fill(1, Traffic.COMMANDS, 1000)).isOne();
    }

    @Test
    void onlySharesWithoutCallsAreDropped() {
        Quota.Share unused = quota.shareOf(0, Traffic.READS);
        Quota.Share used = quota.shareOf(1, Traffic.READS);
        assertThat(used.admit(1)).isEmpty();

        IntStream.range(2, 1000).forEach(group -> quota.shareOf(group, Traffic.READS));

        assertThat(quota.shareOf(0, Traffic.READS)).isNotSameAs(unused);
        assertThat(quota.shareOf(1, Traffic.READS)).isSameAs(used);
    }

    private int fill(int group, Traffic traffic, int bytes) {
        int admitted = 0;
        while (quota.shareOf(group, traffic).admit(bytes).isEmpty()) {
            admitted++;
        }
        return admitted;
    }
}
