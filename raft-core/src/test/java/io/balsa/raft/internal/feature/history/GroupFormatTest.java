package io.balsa.raft.internal.feature.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.core.Bootstrapping;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.identity.Report;
import io.balsa.raft.internal.core.identity.StoreOrigin;
import io.balsa.raft.internal.core.message.LevelProbe;
import io.balsa.raft.internal.core.message.LevelReply;
import io.balsa.raft.internal.core.message.MalformedMessageException;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.runtime.agent.StoreMark;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.internal.runtime.state.Quarantine;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import io.balsa.raft.internal.runtime.state.ResultHashes;
import io.balsa.raft.internal.shared.call.ValueFormat;
import io.balsa.raft.internal.shared.session.SessionLimits;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.StoredState;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisplayName("GroupFormatTest: The encodings of feature levels and history ids")
final class GroupFormatTest {

    private static final NodeIdentity SELF = new NodeIdentity("test", NodeId.of(1), 10);
    private static final History HISTORY =
            new History(0x1122334455667788L, true, List.of(new History.Fork(5, new LogPosition(6, 7))));
    private static final String HISTORY_HEX =
            "1122334455667788" + "0101" + "000000000000000500000000000000060000000000000007";
    private static final GroupState STATE =
            new GroupState(new Levels(2, 3), HISTORY, true, new TreeMap<>(Map.of(NodeId.of(8), 9L)));
    private static final String STATE_HEX =
            "0201" + "0000000200000003" + HISTORY_HEX + "00000001" + "00000000000000080000000000000009";

    @Test
    void theStateKeepsItsBytes() {
        assertThat(HexFormat.of().formatHex(STATE.encode())).isEqualTo(STATE_HEX);
        assertThat(GroupState.decode(bytes(STATE_HEX))).isEqualTo(STATE);
    }

    @Test
    void aPauseKeepsItsBytesAndOutlastsAnActivation() {
        GroupState paused =
                new GroupState(new Levels(3, 3), HISTORY, true, STATE.enrolledStores()).withPolicyPaused(true);
        String hex = "0205" + "00000003" + STATE_HEX.substring(12);

        assertThat(HexFormat.of().formatHex(paused.encode())).isEqualTo(hex);
        assertThat(GroupState.decode(bytes(hex))).isEqualTo(paused);
        assertThat(GroupState.decode(bytes("0204" + hex.substring(4))).confirm())
                .isEqualTo(paused);
        assertThatThrownBy(() -> GroupState.decode(bytes("0211" + hex.substring(4))))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void theStableFormatIsMarkedByAMemberBelowLevelThree() {
        GroupState pinned = STATE.keeping(ValueFormat.STABLE);
        String hex = "0201" + "0000000200000003" + HISTORY_HEX + "00000002" + "00000000000000080000000000000009"
                + "7f434f44454300000000000000000000";

        assertThat(HexFormat.of().formatHex(pinned.confirm().encode())).isEqualTo(hex);
        assertThat(GroupState.decode(bytes(hex))).isEqualTo(pinned.confirm());
        assertThat(GroupState.decode(bytes(hex.replaceFirst("00000002", "00000003")))
                        .valueFormat())
                .isSameAs(ValueFormat.STABLE.withLevel(3));
    }

    @Test
    void anUpgradedClusterFlagsItsOriginalFormat() {
        GroupState pinned =
                new GroupState(new Levels(4, 3), HISTORY, true, STATE.enrolledStores()).keeping(ValueFormat.ORIGINAL);
        String hex = "0209" + "0000000400000003" + HISTORY_HEX + "00000001" + "00000000000000080000000000000009";

        assertThat(HexFormat.of().formatHex(pinned.encode())).isEqualTo(hex);
        assertThat(GroupState.decode(bytes(hex))).isEqualTo(pinned);
        assertThat(pinned.confirm().withPolicyPaused(true).valueFormat()).isSameAs(ValueFormat.ORIGINAL.withLevel(4));
    }

    @ParameterizedTest
    @CsvSource({"ORIGINAL, 2", "ORIGINAL, 3", "ORIGINAL, 6", "STABLE, 2", "STABLE, 3", "STABLE, 6"})
    void anActivationKeepsTheFormat(String encoding, int level) {
        GroupState activation = new GroupState(new Levels(level, 2), HISTORY, false, STATE.enrolledStores());

        assertThat(activation.keeping(format(encoding)).valueFormat())
                .isSameAs(format(encoding).withLevel(level));
    }

    private static ValueFormat format(String encoding) {
        return encoding.equals("STABLE") ? ValueFormat.STABLE : ValueFormat.ORIGINAL;
    }

    @Test
    void theInitialMarkOfAStoredActivationIsReadAndEndsWithItsConfirmation() {
        GroupState three = new GroupState(new Levels(3, 3), HISTORY, false, STATE.enrolledStores());
        String hex = "0202" + "00000003" + STATE_HEX.substring(12);

        GroupState marked = GroupState.decode(bytes(hex));

        assertThat(marked.initial()).isTrue();
        assertThat(HexFormat.of().formatHex(marked.encode())).isEqualTo(hex);
        assertThat(marked.confirm()).isEqualTo(three.confirm());
    }

    @Test
    void theStampKeepsItsBytesAndToleratesLaterFields() {
        MessageHeader header = new MessageHeader(
                HISTORY, true, new Levels(2, 3), new SupportedLevels(2, 1, 4), 10, 11, Readiness.READY);
        String body = HISTORY_HEX + "01" + "0000000200000003" + "000000020000000100000004"
                + "000000000000000a000000000000000b";

        assertThat(header.encode()).isEqualTo(bytes("5347" + body));
        assertThat(MessageHeader.of(bytes("5348" + body + "ff"))).isEqualTo(header);
        assertThatThrownBy(() -> MessageHeader.of(bytes("5348" + body))).isInstanceOf(MalformedMessageException.class);
        assertThatThrownBy(() -> MessageHeader.of(bytes("5301" + body))).isInstanceOf(MalformedMessageException.class);
    }

    @Test
    void theStampOfAReplicaThatIsNotReadyEndsWithTheReason() {
        Map.of(Readiness.DRAINING, 1, Readiness.BEHIND, 2, Readiness.UNABLE, 3).forEach((readiness, code) -> {
            MessageHeader header =
                    new MessageHeader(HISTORY, true, new Levels(2, 3), new SupportedLevels(2, 1, 4), 10, 11, readiness);

            assertThat(HexFormat.of().formatHex(header.encode().array()))
                    .startsWith("5348")
                    .endsWith("0b0" + code);
            assertThat(MessageHeader.of(header.encode())).isEqualTo(header);
        });
    }

    @Test
    void aRestoreIsSentAsBehindWithOneMoreByteThatEarlierReleasesIgnore() {
        MessageHeader header = new MessageHeader(
                HISTORY, true, new Levels(2, 3), new SupportedLevels(2, 1, 4), 10, 11, Readiness.RESTORING);

        assertThat(HexFormat.of().formatHex(header.encode().array()))
                .startsWith("5349")
                .endsWith("0b" + "02" + "01");
        assertThat(MessageHeader.of(header.encode())).isEqualTo(header);
    }

    @Test
    void aRestoreDoesNotShiftTheFieldsThatFollowTheReadiness() {
        MessageHeader header =
                new MessageHeader(HISTORY, true, Levels.BASELINE, SupportedLevels.DEFAULT, 10, 11, Readiness.RESTORING);

        MessageHeader read = MessageHeader.of(header.withHeardOf(7).encode());

        assertThat(read.readiness()).isEqualTo(Readiness.BEHIND);
        assertThat(read.heardOf()).isEqualTo(7);
    }

    @Test
    void theStampOfAVoteEndsWithTheVotersLastPosition() {
        MessageHeader header = voteStamp(HISTORY, new LogPosition(9, 4));

        assertThat(HexFormat.of().formatHex(header.encode().array()))
                .startsWith("5354")
                .endsWith("0b" + "00" + "0000000000000009" + "00000004");
        assertThat(MessageHeader.of(header.encode())).isEqualTo(header);
    }

    @Test
    void theStampOfAVoteHasRoomForTheLongestHistoryAndNeverOverstatesATerm() {
        History history = HISTORY;
        for (int fork = 0; fork < 20; fork++) {
            history = history.forkAt(new LogPosition(9 + fork, 8), 7, new byte[] {1});
        }

        MessageHeader read = MessageHeader.of(
                voteStamp(history, new LogPosition(99, 1L << 40)).encode());

        assertThat(read).isEqualTo(voteStamp(history, new LogPosition(99, Integer.MAX_VALUE)));
    }

    @Test
    void theStampOfAnEmptyNodeEndsWithTheHistoryThatItHasHeardOf() {
        MessageHeader header = new MessageHeader(
                        History.NONE, false, Levels.BASELINE, SupportedLevels.DEFAULT, 10, 11, Readiness.READY)
                .withHeardOf(0x1122334455667788L);

        assertThat(HexFormat.of().formatHex(header.encode().array()))
                .startsWith("5344")
                .endsWith("0b" + "00" + "0000000000000000" + "00000000" + "1122334455667788");
        assertThat(MessageHeader.of(header.encode())).isEqualTo(header);
    }

    @Test
    void theMessageDecidesWhatTheOptionalFieldsMean() {
        NodeId to = NodeId.of(2);
        MessageHeader vote = voteStamp(History.NONE, new LogPosition(9, 4));
        MessageHeader plain = vote.with(Report.NONE);
        MessageHeader despite = plain.with(new Report.GivenUp(7));

        assertThat(MessageHeader.of(vote.encode(), new LevelReply(SELF.node(), to, LevelProbe.nonceOf(1)))
                        .report())
                .isEqualTo(new Report.SeatConfirmation(new LogPosition(9, 4)));
        assertThat(despite.encode()).isEqualTo(plain.withHeardOf(7).encode());
        assertThat(MessageHeader.of(
                        despite.encode(),
                        new RequestVote(1, SELF.node(), to, LogPosition.ZERO, RequestVote.Cause.BOOTSTRAP)))
                .isEqualTo(despite);
    }

    @Test
    void anEmptyMembersReplyToASurveyEndsWithTheHashOfItsMembers() {
        Report.EmptyMember report =
                Report.EmptyMember.of(Membership.of(List.of(Member.of(1, "a")), List.of(Member.of(2, "b"))));
        MessageHeader header = new MessageHeader(
                        History.NONE, false, Levels.BASELINE, SupportedLevels.DEFAULT, 10, 11, Readiness.READY)
                .with(report.asWritten());

        assertThat(HexFormat.of().formatHex(header.encode().array()))
                .startsWith("534c")
                .endsWith("0b" + "00" + "0000000000000000" + "00000000" + "0000000000000000" + "8f2f430c41c63a10");
        assertThat(MessageHeader.of(header.encode())).isEqualTo(header);
        MessageHeader detailed = header.with(new Report.EmptyMember(report.membersHash(), List.of(1L, 2L, 3L)));
        assertThat(HexFormat.of().formatHex(detailed.encode().array()))
                .startsWith("5364")
                .endsWith("8f2f430c41c63a10" + "0000000000000001" + "0000000000000002" + "0000000000000003");
        assertThat(MessageHeader.of(detailed.encode())).isEqualTo(detailed);
    }

    @Test
    void aListOfOpaqueAddressesAgreesOnlyIfItIsSpelledAlike() {
        Report.EmptyMember bare = Report.EmptyMember.of(Membership.ofVoters(List.of(Member.of(1, "a:1"))));
        Report.EmptyMember url = Report.EmptyMember.of(Membership.ofVoters(List.of(Member.of(1, "http://a:1"))));

        assertThat(bare.agreesWith(url)).isTrue();
        assertThat(bare.agreesWith(bare.asWritten())).isTrue();
        assertThat(bare.agreesWith(url.asWritten())).isFalse();
        assertThat(bare.asWritten().agreesWith(url.asWritten())).isFalse();
    }

    @Test
    void theFirstEntryNamesTheInitialVotersStores() {
        GroupState state = new GroupState(Levels.BASELINE, History.of(0x1122334455667788L), false, new TreeMap<>());
        Set<NodeId> voters = Set.of(NodeId.of(1), NodeId.of(2), NodeId.of(3));
        String hex = "0200" + "0000000100000001" + "1122334455667788" + "0000" + "00000003"
                + "0000000000000001000000000000000a" + "0000000000000002000000000000000b"
                + "00000000000000030000000000000000";

        Bootstrapping.FirstEntry entry = new FirstEntries(Optional.of(state), SELF, voters)
                .naming(Map.of(NodeId.of(2), 11L), Levels.LATEST_LIBRARY);

        assertThat(HexFormat.of().formatHex(entry.payload())).isEqualTo(hex);
        assertThat(GroupState.decode(bytes(hex)).initialStores())
                .isEqualTo(Map.of(NodeId.of(1), 10L, NodeId.of(2), 11L, NodeId.of(3), 0L));
    }

    @Test
    void theRecordOfAnOpenWindowIsReadAndKept() {
        GroupState closed = new GroupState(
                new Levels(4, 1), History.of(0x1122334455667788L), true, new TreeMap<>(Map.of(NodeId.of(1), 10L)));
        String hex = "0201" + "0000000400000001" + "1122334455667788" + "0000" + "00000002"
                + "0000000000000001000000000000000a" + "7f57494e444f57000000000000000000";

        GroupState open = GroupState.decode(bytes(hex));

        assertThat(HexFormat.of().formatHex(open.encode())).isEqualTo(hex);
        assertThat(open.stores().windowRecorded()).isTrue();
        assertThat(open.initialStores()).isEqualTo(closed.initialStores());
    }

    @ParameterizedTest
    @CsvSource({"0000000000000000, false, 0", "000000000000000a, true, 0", "0000000000000077, true, 0x77"})
    void theInitialMembershipHoldsTheStoresMark(String mark, boolean marked, long evidence) {
        Membership initial = Membership.ofVoters(List.of(Member.of(1, "a"), Member.of(2, "b")));
        String hex = "02" + "00000002" + "0000000000000001" + "0100" + mark + "000161" + "0000000000000002" + "0100"
                + "0000000000000000" + "000162";

        StoredState stored =
                StoredState.empty(SELF, Membership.decode(bytes(hex).array()));

        assertThat(StoreMark.read(stored).marked()).isEqualTo(marked);
        assertThat(StoreMark.read(stored).heardOf()).isEqualTo(evidence);
        assertThat(StoreMark.write(initial, SELF, new StoreOrigin(marked, evidence))
                        .encode())
                .isEqualTo(bytes(hex).array());
    }

    @Test
    void aJoiningStoreKeepsItsEvidenceInItsFirstContact() {
        Membership contacts = Membership.ofVoters(List.of(Member.of(2, "b")));
        String hex = "02" + "00000001" + "0000000000000002" + "0100" + "0000000000000077" + "000162";

        Membership marked = StoreMark.write(contacts, SELF, new StoreOrigin(true, 0x77));

        assertThat(marked.encode()).isEqualTo(bytes(hex).array());
        assertThat(StoreMark.read(StoredState.empty(SELF, marked)).heardOf()).isEqualTo(0x77);
        assertThat(StoreMark.strip(marked, SELF.node())).isEqualTo(contacts);
    }

    private static MessageHeader voteStamp(History history, LogPosition last) {
        return new MessageHeader(history, true, new Levels(2, 3), new SupportedLevels(2, 1, 4), 10, 11, Readiness.READY)
                .with(new Report.Vote(last));
    }

    @Test
    void aForkKeepsItsId() {
        assertThat(HISTORY.forkAt(new LogPosition(9, 8), 7, new byte[] {1})).hasToString("dc63deb48f81e8c1");
    }

    @Test
    void anUnknownEncodingStopsTheNode() {
        for (EntryKind kind : List.of(EntryKind.NO_OP, EntryKind.SESSION)) {
            for (String hex : List.of("02", STATE_HEX + "00", "03" + STATE_HEX.substring(2))) {
                ReplicatedState state = new ReplicatedState(
                        new Application(command -> new byte[0]),
                        new ResultHashes(0, new Quarantine(1), told -> {}),
                        SupportedLevels.DEFAULT,
                        SessionLimits.STANDARD);
                EntryRun run = EntryRun.of(1, 1, kind, List.of(bytes(hex).array()));

                assertThatThrownBy(() -> state.apply(run, 1))
                        .hasMessageContaining("index 1")
                        .hasMessageContaining("upgrade this node");
            }
        }
    }

    @Test
    void aClientCannotSubmitAnActivation() {
        assertThatThrownBy(() -> SessionRequest.decode(ByteBuffer.wrap(STATE.encode())))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
    }
}
