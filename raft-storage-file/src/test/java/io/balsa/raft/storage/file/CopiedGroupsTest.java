package io.balsa.raft.storage.file;

import static io.balsa.raft.storage.file.fixture.Samples.INITIAL_MEMBERSHIP;
import static io.balsa.raft.storage.file.fixture.Samples.voted;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.shared.io.EarlyCompaction;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.file.fixture.FaultyDisk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A host snapshots an idle group once the collector's copies of its entries have cost more than the snapshot. */
class CopiedGroupsTest {

    private static final NodeIdentity HOST = new NodeIdentity("shop", NodeId.of(1), 5);
    private static final int SEGMENT_BYTES = 256 << 10;
    private static final int IDLE_BYTES = 100 << 10;
    private static final int IDLE = 1;

    private final FaultyDisk disk = new FaultyDisk();
    private final SharedFileStorage.Builder builder =
            SharedFileStorage.builder(disk).segmentBytes(SEGMENT_BYTES);
    private SharedFileStorage host;
    private Storage idle;
    private Storage busy;
    private long busyIndex;
    private boolean allMembersAreUp = true;

    @AfterEach
    void close() {
        host.close();
    }

    private void open() {
        host = builder.build();
        host.open(HOST);
        idle = openGroup(IDLE);
        ((EarlyCompaction) idle).compactEarlyIf(() -> allMembersAreUp);
        busy = openGroup(2);
    }

    private Storage openGroup(int id) {
        Storage group = host.group(id);
        group.open(
                new NodeIdentity(NodeIdentity.groupName(HOST.cluster(), id), HOST.node(), 10 + id), INITIAL_MEMBERSHIP);
        group.writeHardState(voted(1, 1));
        return group;
    }

    private static void append(Storage log, long index, int bytes) {
        log.append(EntryRun.of(index, 1, EntryKind.COMMAND, List.of(new byte[bytes])));
        log.sync();
    }

    private static void compact(Storage log, long index, int snapshotBytes) {
        try (SnapshotSink sink = log.beginSnapshot(new LogPosition(index, 1), 0, INITIAL_MEMBERSHIP)) {
            sink.write(ByteBuffer.allocate(snapshotBytes));
            sink.commit();
        }
        log.compact(index);
    }

    /** Lets the collector copy the idle group's entry this many times, and returns the copies after which the group was listed. */
    private List<Integer> listedAfter(int copies) {
        List<Integer> listed = new ArrayList<>();
        for (int copy = 1; copy <= copies; copy++) {
            for (int i = 0; i < 4; i++) {
                append(busy, ++busyIndex, SEGMENT_BYTES * 9 / 10);
            }
            compact(busy, busyIndex, 0);
            for (int step = 0; step < 50; step++) {
                host.collect();
            }
            if (host.groupsToCompact().contains(IDLE)) {
                listed.add(copy);
            }
            assertThat(host.groupsToCompact()).isEmpty();
        }
        return listed;
    }

    @Test
    void aGroupIsListedAfterItsSecondCopyAndAgainIfItWasNotCompacted() {
        open();
        append(idle, 1, IDLE_BYTES);

        assertThat(listedAfter(4)).containsExactly(2, 4);
    }

    @Test
    void aGroupWaitsUntilNoMemberNeedsItsEntries() {
        open();
        append(idle, 1, IDLE_BYTES);
        allMembersAreUp = false;
        assertThat(listedAfter(3)).isEmpty();

        allMembersAreUp = true;

        assertThat(listedAfter(1)).containsExactly(1);
    }

    @Test
    void aTinyLogIsNotWorthASnapshot() {
        open();
        append(idle, 1, 100);

        assertThat(listedAfter(4)).isEmpty();
    }

    @Test
    void aLargeStateIsRewrittenOnlyAfterAsMuchCopyingAlsoAfterARestart() {
        open();
        append(idle, 1, 100);
        compact(idle, 1, IDLE_BYTES * 7 / 2);
        append(idle, 2, IDLE_BYTES);
        assertThat(listedAfter(4)).containsExactly(4);

        host.close();
        open();

        assertThat(listedAfter(4)).containsExactly(4);
    }

    @Test
    void anExplicitLimitAloneDecidesWhenToCompact() {
        builder.maxLiveBytes(4L * SEGMENT_BYTES);
        open();
        append(idle, 1, IDLE_BYTES);

        assertThat(listedAfter(4)).isEmpty();
    }

    @Test
    void theUnusedEndsOfSegmentsCountAsGarbageButCauseNoEndlessCopying() {
        open();
        for (int index = 1; index <= 6; index++) {
            append(idle, index, SEGMENT_BYTES * 51 / 100);
        }
        for (int index = 1; index <= 6; index++) {
            append(busy, index, SEGMENT_BYTES * 51 / 100);
        }
        compact(busy, 6, 0);

        boolean collects = true;
        for (int step = 0; step < 50; step++) {
            collects = host.collect();
        }

        assertThat(collects).isFalse();
        assertThat(disk.list().stream().filter(name -> name.endsWith(".seg"))).hasSizeLessThanOrEqualTo(8);
    }
}
