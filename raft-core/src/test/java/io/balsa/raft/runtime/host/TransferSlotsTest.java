package io.balsa.raft.runtime.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.core.Load;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TransferSlotsTest {

    private long nowNanos;
    private final TransferSlots slots = new TransferSlots(100, () -> nowNanos);

    @Test
    void aPeerGetsEightLargeSnapshotsAtOnce() {
        assertThat(IntStream.range(0, 20).filter(group -> slots.tryUse(group, chunk(2, 1 << 20, 0))))
                .hasSize(8);
        assertThat(slots.tryUse(19, chunk(3, 1 << 20, 0))).isTrue();
        assertThat(slots.tryUse(19, chunk(2, 100, 0))).isTrue();
    }

    @Test
    void onlyATransferThatAdvancesKeepsItsSlot() {
        IntStream.range(0, 8).forEach(group -> slots.tryUse(group, chunk(2, 1 << 20, 0)));
        nowNanos = 60;
        IntStream.range(0, 8).forEach(group -> slots.tryUse(group, chunk(2, 1 << 20, group)));
        nowNanos = 120;

        assertThat(slots.tryUse(8, chunk(2, 1 << 20, 0))).isTrue();
        assertThat(slots.tryUse(0, chunk(2, 1 << 20, 0))).isFalse();
    }

    private static Load.Piece chunk(long peer, long size, long offset) {
        return new Load.Piece(
                NodeId.of(peer),
                new SnapshotInfo(new LogPosition(5, 1), 0, Membership.ofVoters(Hosts.THREE), size, 0),
                offset,
                1);
    }
}
