package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.ONE;
import static io.balsa.raft.internal.node.SteppedNode.THREE;
import static io.balsa.raft.internal.node.SteppedNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.identity.Report;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.LevelProbe;
import io.balsa.raft.internal.core.message.LevelReply;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.MemoryStorage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Node 1 has copied a log that names only the store of node 2. */
@DisplayName("EmptySeatTest: A node in an empty seat")
final class EmptySeatTest {

    private static final long NAMED_STORE = 22;
    private static final LogPosition LAST = new LogPosition(2, 1);

    @AutoClose
    private final SteppedNode node = new SteppedNode(3).start();

    private final long ownStore = node.node.identity().storeId();

    @BeforeEach
    void copyTheLog() {
        copyTheLogTo(node);
    }

    private static void copyTheLogTo(SteppedNode node) {
        copyTheLogTo(node, new byte[0]);
    }

    private static void copyTheLogTo(SteppedNode node, byte[] firstEntry) {
        Membership membership = Membership.ofVoters(List.of(
                Member.of(1, "local:1"), Member.of(2, "local:2").withStore(NAMED_STORE), Member.of(3, "local:3")));
        List<EntryRun> runs = List.of(
                EntryRun.of(1, 1, EntryKind.NO_OP, List.of(firstEntry)),
                EntryRun.of(2, 1, EntryKind.MEMBERSHIP, List.of(membership.encode())));
        node.receive(new AppendEntries(1, TWO, ONE, LogPosition.ZERO, runs, 2));
    }

    @Test
    void campaignsOnceANamedVoterHasConfirmedTheSeat() {
        assertThat(campaignsAfter(TWO, header(History.NONE, NAMED_STORE, LogPosition.ZERO), ownStore))
                .isFalse();
        assertThat(campaignsAfter(TWO, header(History.NONE, NAMED_STORE, LAST), ownStore))
                .isTrue();
    }

    @Test
    void ignoresAConfirmationForALostStore() {
        assertThat(campaignsAfter(TWO, header(History.NONE, NAMED_STORE, LAST), ownStore + 1))
                .isFalse();
    }

    @Test
    void ignoresStoresThatItsLogDoesNotName() {
        assertThat(campaignsAfter(TWO, header(History.NONE, NAMED_STORE + 1, LAST), ownStore))
                .isFalse();
        assertThat(campaignsAfter(THREE, header(History.NONE, 33, LAST), ownStore))
                .isFalse();
        assertThat(campaignsAfter(THREE, header(History.NONE, 0, LAST), ownStore))
                .isFalse();
    }

    @Test
    void leavesTheElectionToAVoterThatIsAhead() {
        assertThat(campaignsAfter(TWO, header(History.NONE, NAMED_STORE, new LogPosition(3, 1)), ownStore))
                .isFalse();
    }

    @Test
    void ignoresAVoterWhoseMembershipWasForced() {
        History fork = History.of(7).forkAt(new LogPosition(1, 1), NAMED_STORE, new byte[0]);

        assertThat(campaignsAfter(TWO, header(fork, NAMED_STORE, LAST), ownStore))
                .isFalse();
    }

    @Test
    void confirmsOnlyAVoterForWhichItNamesNoOtherStore() {
        assertThat(confirmationFor(THREE, 33)).isEqualTo(new Report.SeatConfirmation(LAST));
        assertThat(confirmationFor(TWO, NAMED_STORE)).isEqualTo(new Report.SeatConfirmation(LAST));
        assertThat(confirmationFor(TWO, NAMED_STORE + 1)).isEqualTo(Report.NONE);
        assertThat(confirmationFor(NodeId.of(4), 44)).isEqualTo(Report.NONE);
    }

    @Test
    void confirmsNothingIfItJoinedLater() {
        try (SteppedNode joiner =
                new SteppedNode(SteppedNode.voters(2, 3), SteppedNode.config().build(), new MemoryStorage()).start()) {
            copyTheLogTo(joiner);

            joiner.receive(new LevelProbe(THREE, ONE, LevelProbe.nonceOf(33)));

            assertThat(joiner.status().lastIndex()).isEqualTo(LAST.index());
            assertThat(joiner.transport.lastStamp.isAbsent()).isFalse();
            assertThat(joiner.transport.lastStamp.report()).isEqualTo(Report.NONE);
        }
    }

    @Test
    void confirmsNothingIfItListsItselfButTheFirstEntryDoesNot() {
        TreeMap<NodeId, Long> initial = new TreeMap<>(Map.of(TWO, NAMED_STORE, THREE, 0L));
        try (SteppedNode joiner = new SteppedNode(3).start()) {
            copyTheLogTo(joiner, new GroupState(Levels.BASELINE, History.of(7), true, initial).encode());

            joiner.receive(new LevelProbe(THREE, ONE, LevelProbe.nonceOf(33)));

            assertThat(joiner.status().lastIndex()).isEqualTo(LAST.index());
            assertThat(joiner.transport.lastStamp.isAbsent()).isFalse();
            assertThat(joiner.transport.lastStamp.report()).isEqualTo(Report.NONE);
        }
    }

    private Report confirmationFor(NodeId sender, long store) {
        node.receive(new LevelProbe(sender, ONE, LevelProbe.nonceOf(store)));
        return node.transport.lastStamp.report();
    }

    private boolean campaignsAfter(NodeId sender, MessageHeader header, long addressedStore) {
        node.transport.receive(header, new LevelReply(sender, ONE, LevelProbe.nonceOf(addressedStore)));
        node.agents.runAll();
        node.advance(Duration.ofSeconds(3));
        return node.status().role() != RaftRole.FOLLOWER;
    }

    private static MessageHeader header(History history, long store, LogPosition last) {
        return new MessageHeader(history, false, Levels.BASELINE, SupportedLevels.DEFAULT, store, 0, Readiness.READY)
                .with(new Report.SeatConfirmation(last));
    }
}
