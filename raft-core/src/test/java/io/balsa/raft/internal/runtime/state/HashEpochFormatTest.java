package io.balsa.raft.internal.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.node.SteppedNode;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent;
import io.balsa.raft.internal.shared.session.SessionLimits;
import io.balsa.raft.internal.shared.session.SessionTable;
import io.balsa.raft.storage.LogPosition;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Pins the bytes that a restart of the result hashes adds to the log, to snapshots and to databases. */
final class HashEpochFormatTest {

    private static final HexFormat HEX = HexFormat.of();
    private static final GroupState STATE = new GroupState(new Levels(5, 1), History.of(5), true, new TreeMap<>())
            .withHashEpoch(new HashEpoch(7, 9, 8, Optional.of(new IndexRange(3, 4))));
    private static final String STATE_HEX = "0211" + "0000000500000001" + "00000000000000050000" + "00000000"
            + "00000007" + "0000000000000009" + "0000000000000008" + "0000000000000003" + "0000000000000004";
    private static final String SEAL_HEX = "0000000000001234";
    private static final SavedState SAVED = new SavedState(
            new SavedState.Progress(new LogPosition(9, 2), 3, 4, Optional.empty(), 0),
            new SavedState.Replica(
                    new NodeIdentity("test", SteppedNode.ONE, 7),
                    0,
                    SteppedNode.voters(1),
                    STATE,
                    Optional.empty(),
                    OptionalLong.of(0x1234)),
            new SessionTable());

    @Test
    void theStateEndsWithTheEpoch() {
        assertThat(HEX.formatHex(STATE.encode())).isEqualTo(STATE_HEX);
        assertThat(GroupState.decode(ByteBuffer.wrap(HEX.parseHex(STATE_HEX)))).isEqualTo(STATE);
    }

    @Test
    void aDifferenceOfWritesNeedsNoRestart() {
        GroupState state = new GroupState(new Levels(7, 1), History.of(5), true, new TreeMap<>())
                .withHashEpoch(HashEpoch.FIRST.withWriteDifference(Optional.of(new IndexRange(3, 4))));
        String hex = "0221" + "0000000700000001" + "00000000000000050000" + "00000000" + "0000000000000003"
                + "0000000000000004";

        assertThat(HEX.formatHex(state.encode())).isEqualTo(hex);
        assertThat(GroupState.decode(ByteBuffer.wrap(HEX.parseHex(hex)))).isEqualTo(state);
    }

    @Test
    void skipsComeLast() {
        GroupState state = new GroupState(new Levels(7, 1), History.of(5), true, new TreeMap<>())
                .withHashEpoch(HashEpoch.FIRST.withWriteDifference(Optional.of(new IndexRange(3, 4))))
                .withSkips(new SkippedCommands(List.of(new LogPosition(8, 2)), List.of(new LogPosition(9, 3))));
        String hex = "0261" + "0000000700000001" + "00000000000000050000" + "00000000" + "0000000000000003"
                + "0000000000000004" + "00000001" + "00000000000000080000000000000002" + "00000001"
                + "00000000000000090000000000000003";

        assertThat(HEX.formatHex(state.encode())).isEqualTo(hex);
        assertThat(GroupState.decode(ByteBuffer.wrap(HEX.parseHex(hex)))).isEqualTo(state);
    }

    @Test
    void aDatabaseHoldsTheSealAfterTheQuarantine() throws IOException {
        Map<Long, byte[]> records = new RecordJournal().replace(SAVED).puts();

        assertThat(HEX.formatHex(records.get(0L))).contains(STATE_HEX + "00" + "01" + SEAL_HEX);
        assertThat(new RecordJournal().read(records).replica()).isEqualTo(SAVED.replica());
    }

    @Test
    void aSnapshotHoldsTheSealInSectionFive() throws IOException {
        ReplicatedState state = new ReplicatedState(
                new Application(command -> new byte[0]),
                new ResultHashes(8, new Quarantine(1), checkpoint -> {}),
                SupportedLevels.DEFAULT,
                SessionLimits.STANDARD);
        state.resume(SAVED);

        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SnapshotContent.write(out, false, state.capture(), _ -> {});

        try (SnapshotContent.Opened written = SnapshotContent.open(new ByteArrayInputStream(out.toByteArray()))) {
            assertThat(written.sections())
                    .extracting(section -> section.id() + ":" + HEX.formatHex(section.bytes()))
                    .contains("5:" + SEAL_HEX);
            assertThat(ReplicatedState.parse(written.sections()).seal()).hasValue(0x1234);
        }
    }
}
