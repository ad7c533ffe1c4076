package io.balsa.raft.internal.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.node.SteppedNode;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent;
import io.balsa.raft.internal.shared.session.SessionLimits;
import io.balsa.raft.internal.shared.session.SessionTable;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The golden bytes of log time in entries, snapshots and a database's records. They must never change. */
final class TimeFormatTest {

    private static final HexFormat HEX = HexFormat.of();
    private static final String ENTRY = "0300000000000004d2";
    private static final String SNAPSHOT =
            "424c53530100000100000005010000000000030000001802010000000300000001000000000000000500000000000000040000000800000000000009a40000";
    private static final String RECORD =
            "020300000000000000000000000900000000000000020000000000000003000000040000000000000004d2"
                    + "00047465737400000000000000010000000000000007000000000000000000000020020000000100000000000000010100"
                    + "000000000000000000076c6f63616c3a31000000180201000000030000000100000000000000050000000000000000000000010000000037df9c05";

    private final ReplicatedState state = new ReplicatedState(
            new Application(command -> new byte[0]),
            new ResultHashes(0, new Quarantine(1), checkpoint -> {}),
            SupportedLevels.DEFAULT,
            SessionLimits.STANDARD);

    @Test
    void anEntryHoldsTheElapsedMilliseconds() {
        assertThat(HEX.formatHex(TimeEntry.encode(1234))).isEqualTo(ENTRY);
    }

    @Test
    void aSnapshotHoldsTheSumOfTheEntries() throws IOException {
        bootstrap(3);
        tick(2);
        tick(3);

        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SnapshotContent.write(out, false, state.capture(), _ -> {});

        assertThat(HEX.formatHex(out.toByteArray())).isEqualTo(SNAPSHOT);
        try (SnapshotContent.Opened golden = SnapshotContent.open(new ByteArrayInputStream(HEX.parseHex(SNAPSHOT)))) {
            assertThat(ReplicatedState.parse(golden.sections()).time()).isEqualTo(2468);
        }
    }

    @Test
    void aSnapshotWithoutTimeHasNoSectionForIt() {
        bootstrap(3);

        assertThat(state.capture()).extracting(SnapshotContent.Captured::id).containsExactly(1, 3);
    }

    @Test
    void aMalformedSectionIsRefused() {
        assertThatIOException()
                .isThrownBy(() -> ReplicatedState.parse(List.of(new SnapshotContent.Section(4, new byte[9]))))
                .withMessageContaining("log time");
    }

    @Test
    void anEntryBelowLevelThreeStopsTheNode() {
        bootstrap(2);

        assertThatIllegalStateException().isThrownBy(() -> tick(2)).withMessageContaining("cannot decode");
    }

    @Test
    void aRecordWithTimeHasVersionTwo() throws IOException {
        assertThat(HEX.formatHex(record(1234))).isEqualTo(RECORD);
        assertThat(record(0)[0]).isEqualTo((byte) 1);

        state.resume(new RecordJournal().read(Map.of(0L, HEX.parseHex(RECORD))));

        assertThat(state.time().now()).isEqualTo(1234);
    }

    @Test
    void replicasMustAgreeOnTheTime() {
        assertThat(RecordJournal.replicatedBytes(Map.of(0L, record(1))))
                .isNotEqualTo(RecordJournal.replicatedBytes(Map.of(0L, record(2))));
    }

    private static byte[] record(long time) {
        SavedState saved = new SavedState(
                new SavedState.Progress(new LogPosition(9, 2), 3, 4, Optional.empty(), time),
                new SavedState.Replica(
                        new NodeIdentity("test", SteppedNode.ONE, 7),
                        0,
                        SteppedNode.voters(1),
                        group(3),
                        Optional.empty(),
                        OptionalLong.empty()),
                new SessionTable());
        return new RecordJournal().replace(saved).puts().get(0L);
    }

    private static GroupState group(int level) {
        return new GroupState(new Levels(level, 1), new History(5, false, List.of()), true, new TreeMap<>());
    }

    private void bootstrap(int level) {
        state.apply(EntryRun.of(1, 1, EntryKind.NO_OP, List.of(group(level).encode())), 1);
    }

    private void tick(long index) {
        state.apply(EntryRun.of(index, 1, EntryKind.SESSION, List.of(HEX.parseHex(ENTRY))), index);
    }
}
