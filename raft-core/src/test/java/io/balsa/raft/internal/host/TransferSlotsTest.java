package io.balsa.raft.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Load;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TransferSlotsTest {

    private static final long LARGE = 1 << 30;

    private long nowNanos;
    private final TransferSlots slots = new TransferSlots(8, 16, 100, () -> nowNanos);
    private final List<Integer> sent = new ArrayList<>();

    @Test
    void aPeerGetsEightChunksAtOnce() {
        IntStream.range(0, 20).forEach(group -> request(group, 2, LARGE, 0));
        request(20, 3, LARGE, 0);
        request(21, 2, 100, 0);

        assertThat(sent).containsExactly(0, 1, 2, 3, 4, 5, 6, 7, 20, 21);
    }

    @Test
    void anEndedTransferPassesItsSlotOnAtOnce() {
        fill(11);

        slots.release(8); // it was still waiting
        slots.retain(0, NodeId.of(2), 0);
        slots.release(7);

        assertThat(sent).containsExactly(9, 10);
    }

    @Test
    void onlyATransferThatAdvancesKeepsItsSlot() {
        fill(10);
        nowNanos = 60;
        IntStream.range(1, 8).forEach(group -> request(group, 2, LARGE, 1));
        sent.clear();

        nowNanos = 120;
        slots.tick();
        request(0, 2, LARGE, 0);
        slots.release(1);

        assertThat(sent).containsExactly(8, 9);
    }

    @Test
    void aSmallSnapshotOvertakesLargeOnesBetweenTheirChunks() {
        fill(20);
        request(20, 2, 40 << 10, 0);

        request(7, 2, LARGE, 1);

        assertThat(sent).containsExactly(20);
    }

    @Test
    void smallSnapshotsDoNotStarveTheOldestLargeOnes() {
        fill(8);
        IntStream.range(8, 20).forEach(group -> request(group, 2, 40 << 10, 0));

        request(0, 2, LARGE, 1);

        assertThat(sent).containsExactly(0);
    }

    @Test
    void aSnapshotThatNeedsNoSlotFreesItsPredecessors() {
        fill(9);

        request(0, 2, 100, 0);

        assertThat(sent).containsExactly(8, 0);
    }

    @Test
    void oneTransferMayUseEverySlotAndFreesOneWithEachAcknowledgement() {
        IntStream.range(0, 9).forEach(chunk -> requestAnother(0, 2, LARGE, 16L * chunk, 16));
        assertThat(sent).hasSize(8);

        slots.retain(0, NodeId.of(2), 8);

        assertThat(sent).hasSize(9);
    }

    @Test
    void shortChunksShareASlot() {
        IntStream.range(0, 40).forEach(group -> requestAnother(group, 2, LARGE, 0, 4));

        assertThat(sent).hasSize(32);
    }

    @Test
    void aSlowLinkGetsOnlyAsManyChunksAsItDelivers() {
        fill(20);

        for (int group = 0; group < 4; group++) {
            nowNanos += 700;
            slots.tick();
            slots.release(group);
        }

        assertThat(sent).containsExactly(8, 9, 10, 11);
    }

    @Test
    void transfersThatAllStallLoseTheirSlots() {
        fill(10);

        nowNanos = 800;
        slots.tick();

        assertThat(sent).containsExactly(8, 9);
    }

    private void fill(int groups) {
        IntStream.range(0, groups).forEach(group -> request(group, 2, LARGE, 0));
        sent.clear();
    }

    /** Requests a full chunk, after the previous one was acknowledged. */
    private void request(int group, long peer, long size, long offset) {
        requestAnother(group, peer, size, offset, 16);
        slots.retain(group, NodeId.of(peer), 1);
    }

    private void requestAnother(int group, long peer, long size, long offset, int length) {
        SnapshotInfo snapshot = new SnapshotInfo(new LogPosition(5, 1), 0, Membership.ofVoters(Hosts.THREE), size, 0);
        slots.request(group, new Load.Chunk(NodeId.of(peer), snapshot, offset, length), () -> sent.add(group));
    }
}
