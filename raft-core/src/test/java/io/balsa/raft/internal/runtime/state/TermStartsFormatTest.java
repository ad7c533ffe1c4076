package io.balsa.raft.internal.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.MessageCodec;
import io.balsa.raft.internal.core.message.SnapshotBytes;
import io.balsa.raft.internal.core.message.TermStarts;
import io.balsa.raft.internal.node.SteppedNode;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent;
import io.balsa.raft.internal.shared.session.SessionLimits;
import io.balsa.raft.internal.shared.session.SessionTable;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Pins the bytes that the term starts add to snapshots, databases and snapshot chunks. */
final class TermStartsFormatTest {

    private static final HexFormat HEX = HexFormat.of();
    private static final LogPosition LAST = new LogPosition(9, 4);
    private static final TermStarts TERMS =
            TermStarts.NONE.with(new LogPosition(3, 1)).with(LAST);
    private static final String TERMS_HEX = "00000000000000030000000000000001" + "00000000000000090000000000000004";

    private static SavedState saved(TermStarts terms) {
        return new SavedState(
                new SavedState.Progress(LAST, 4, 4, Optional.empty(), 0),
                new SavedState.Replica(
                        new NodeIdentity("test", SteppedNode.ONE, 7),
                        0,
                        SteppedNode.voters(1),
                        new GroupState(new Levels(5, 1), History.of(5), true, new TreeMap<>()),
                        Optional.empty(),
                        OptionalLong.empty()),
                new SessionTable(),
                terms,
                VerdictState.NONE);
    }

    @Test
    void aDatabaseHoldsThemBeforeTheChecksum() throws IOException {
        RecordJournal journal = new RecordJournal();
        Map<Long, byte[]> records =
                new TreeMap<>(journal.replace(saved(TermStarts.NONE)).puts());
        records.putAll(journal.update(saved(TERMS)).puts());
        records.putAll(journal.update(saved(TERMS)).puts());

        assertThat(HEX.formatHex(records.get(1L))).matches(".*" + TERMS_HEX + ".{8}");
        assertThat(new RecordJournal().read(records).terms()).isEqualTo(TERMS);
    }

    @Test
    void aSnapshotHoldsThemInSectionSix() throws IOException {
        ReplicatedState state = new ReplicatedState(
                new Application(command -> new byte[0]),
                new ResultHashes(8, new Quarantine(1), checkpoint -> {}),
                SupportedLevels.DEFAULT,
                SessionLimits.STANDARD);
        state.resume(saved(TERMS));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SnapshotContent.write(out, false, state.capture(), _ -> {});
        state.reset();

        assertThat(HEX.formatHex(out.toByteArray())).contains("0006" + "00000020" + TERMS_HEX);
        try (SnapshotContent.Opened written = SnapshotContent.open(new ByteArrayInputStream(out.toByteArray()))) {
            state.restore(ReplicatedState.parse(written.sections()), LAST);
        }
        assertThat(state.terms()).isEqualTo(TERMS);
    }

    @Test
    void aChunkEndsWithThem() {
        InstallSnapshot chunk = new InstallSnapshot(
                4,
                NodeId.of(1),
                NodeId.of(2),
                new SnapshotInfo(LAST, 0, SteppedNode.voters(1), 1, 0),
                0,
                SnapshotBytes.of(ByteBuffer.wrap(new byte[] {7})),
                TERMS);
        ByteBuffer frame = new Frame(0, Lane.BULK, MessageCodec.encode(chunk)).joined();

        assertThat(MessageCodec.decode(frame)).isEqualTo(chunk);
        byte[] bytes = new byte[frame.remaining()];
        frame.get(bytes);
        assertThat(HEX.formatHex(bytes)).endsWith("00000001" + "07" + TERMS_HEX);
    }

    @Test
    void onlyTheLatestTermsAreKept() {
        TermStarts terms = TermStarts.NONE;
        for (int term = 1; term <= 40; term++) {
            terms = terms.with(new LogPosition(10L * term, term)).with(new LogPosition(10L * term + 1, term));
        }

        assertThat(terms.boundaries())
                .hasSize(63)
                .startsWith(new LogPosition(90, 9), new LogPosition(99, 9))
                .endsWith(new LogPosition(400, 40));
    }

    @Test
    void aListOutOfOrderIsRefused() {
        assertThatThrownBy(() -> TermStarts.decode(ByteBuffer.wrap(HEX.parseHex(TERMS_HEX + TERMS_HEX))))
                .hasMessage("a term starts at 3/1, after 9/4");
    }
}
