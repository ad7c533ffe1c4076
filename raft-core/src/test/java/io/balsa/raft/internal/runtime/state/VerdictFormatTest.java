package io.balsa.raft.internal.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.raft.Command;
import io.balsa.raft.Levels;
import io.balsa.raft.StateMachine;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.message.TermStarts;
import io.balsa.raft.internal.node.SteppedNode;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent;
import io.balsa.raft.internal.runtime.state.VerdictEntry.Resignation;
import io.balsa.raft.internal.runtime.state.VerdictEntry.Verdict;
import io.balsa.raft.internal.shared.session.SessionLimits;
import io.balsa.raft.internal.shared.session.SessionTable;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("VerdictFormatTest: What verdicts store")
class VerdictFormatTest {

    private static final GroupState GROUP = new GroupState(new Levels(8, 1), History.of(5), true, new TreeMap<>());
    private static final Verdict ON_TWO = new Verdict(new TreeMap<>(Map.of(2L, "E")));

    private final List<Long> checkpoints = new ArrayList<>();

    @Test
    void aVerdictListsItsEntriesByTheirExceptionsClass() {
        Verdict verdict = new Verdict(new TreeMap<>(Map.of(7L, "E", 8L, Verdict.SKIPPED, 9L, "E")));

        assertThat(HexFormat.of().formatHex(verdict.encode()))
                .isEqualTo("04" + "0000" + "00000001" + "0000000000000008" + "000145" + "00000002" + "0000000000000007"
                        + "0000000000000009");
        assertThat(VerdictEntry.at(session(10, verdict.encode()), 10)).contains(verdict);
    }

    @Test
    void aResignationHasAnIndexAndTerms() {
        Resignation resignation = new Resignation(9, List.of(3L));

        assertThat(HexFormat.of().formatHex(resignation.encode()))
                .isEqualTo("05" + "0000000000000009" + "00000001" + "0000000000000003");
        assertThat(VerdictEntry.at(session(10, resignation.encode()), 10)).contains(resignation);
    }

    @ParameterizedTest
    @ValueSource(strings = {"04", "04000000000000", "0400007fffffff", "05", "0500000000000000090000000100"})
    void aMalformedEntryIsRefused(String hex) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> VerdictEntry.at(session(1, HexFormat.of().parseHex(hex)), 1));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 500})
    void aDatabaseKeepsTheFailuresWhoseVerdictComesLater(long time) throws IOException {
        VerdictState verdicts = new VerdictState(3, 6, List.of(8L, 9L));
        SavedState state = new SavedState(
                new SavedState.Progress(new LogPosition(9, 2), 3, 4, Optional.empty(), time),
                new SavedState.Replica(
                        new NodeIdentity("test", NodeId.of(1), 7),
                        0,
                        SteppedNode.voters(1),
                        GROUP,
                        Optional.empty(),
                        OptionalLong.empty()),
                new SessionTable(),
                TermStarts.NONE,
                verdicts);

        Map<Long, byte[]> records = new RecordJournal().replace(state).puts();

        SavedState read = new RecordJournal().read(records);
        assertThat(read.verdicts()).isEqualTo(verdicts);
        assertThat(read.progress().time()).isEqualTo(time);
        assertThat(records.get(0L)[0]).isEqualTo((byte) (time == 0 ? 3 : 4));
    }

    @Test
    void aSnapshotBeforeAVerdictShowsWhetherItHasFailedTheEntry() throws IOException {
        ReplicatedState right = stateAfterTheCommand(/* knowsVerdict= */ true);
        ReplicatedState wrong = stateAfterTheCommand(/* knowsVerdict= */ false);

        assertThat(wrong.capture()).extracting(SnapshotContent.Captured::id).doesNotContain(8);
        assertThat(restored(right).failures().firstContradicted(2)).isEmpty();
        assertThat(restored(wrong).failures().firstContradicted(2)).hasValue(2);
    }

    @Test
    void hashesAreComparedAgainAfterAForkThatLeavesTheVerdictBehind() {
        ReplicatedState state = stateAfterTheCommand(/* knowsVerdict= */ true);
        assertThat(checkpoints).containsExactly(1L);

        var _ = state.apply(
                EntryRun.of(
                        3,
                        2,
                        EntryKind.MEMBERSHIP,
                        List.of(SteppedNode.voters(1).encode())),
                3);

        assertThat(checkpoints).containsExactly(1L, 3L);
    }

    private ReplicatedState stateAfterTheCommand(boolean knowsVerdict) {
        ReplicatedState state = emptyState();
        if (knowsVerdict) {
            state.failures().verdicts().onCommitted(3, ON_TWO);
        }
        var _ = state.apply(EntryRun.of(1, 1, EntryKind.NO_OP, List.of(GROUP.encode())), 1);
        var _ = state.apply(EntryRun.of(2, 1, EntryKind.COMMAND, List.of(new byte[1])), 2);
        return state;
    }

    private ReplicatedState restored(ReplicatedState source) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        SnapshotContent.write(bytes, /* deflated= */ false, source.capture(), _ -> {});
        ReplicatedState state = emptyState();
        state.failures().verdicts().onCommitted(3, ON_TWO);
        assertThat(state.failures().firstContradicted(0)).isEmpty();
        try (SnapshotContent.Opened content = SnapshotContent.open(new ByteArrayInputStream(bytes.toByteArray()))) {
            state.restore(ReplicatedState.parse(content.sections()), new LogPosition(2, 1));
        }
        return state;
    }

    private ReplicatedState emptyState() {
        StateMachine echo = Command::data;
        return new ReplicatedState(
                new Application(echo),
                new ResultHashes(1, new Quarantine(0), checkpoint -> checkpoints.add(checkpoint.index())),
                SupportedLevels.DEFAULT,
                SessionLimits.STANDARD);
    }

    private static EntryRun session(long index, byte[] payload) {
        return EntryRun.of(index, 1, EntryKind.SESSION, List.of(payload));
    }
}
