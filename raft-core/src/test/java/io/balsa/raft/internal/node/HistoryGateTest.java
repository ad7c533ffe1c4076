package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.ONE;
import static io.balsa.raft.internal.node.SteppedNode.THREE;
import static io.balsa.raft.internal.node.SteppedNode.TWO;
import static io.balsa.raft.internal.node.SteppedNode.append;
import static io.balsa.raft.internal.node.SteppedNode.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.Command;
import io.balsa.raft.Levels;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.LevelReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.storage.MemoryStorage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("HistoryGateTest: The history gate")
final class HistoryGateTest {

    @AutoClose
    private final SteppedNode node = new SteppedNode(3).start().elect();

    @Test
    void refusesAnAppendThatMatchesAnotherBootstrapsEntryByChance() {
        History other = new History(7, false, List.of());
        receive(other, new Heartbeat(2, TWO, ONE, 0, 1));

        receive(other, append(2, TWO, at(1, 1), 2, "foreign"));

        assertThat(node.status().lastIndex()).isEqualTo(1);
        assertThat(node.node.health().has(RaftHealth.Kind.FOREIGN_HISTORY)).isTrue();
    }

    @Test
    void countsNoAcknowledgementOfAnotherFirstEntry() {
        receive(History.of(7), new AppendEntriesAccepted(1, TWO, ONE, 1, 0));
        assertThat(node.status().commitIndex()).isZero();

        node.acknowledge();
        assertThat(node.status().commitIndex()).isPositive();
    }

    @Test
    void keepsAnEmptyNodeWithTheFirstOfTwoLeadersOfOneTerm() {
        try (SteppedNode empty = new SteppedNode(3).start()) {
            for (long leader = 2; leader <= 3; leader++) {
                MessageHeader header = new MessageHeader(
                        History.of(leader),
                        false,
                        Levels.BASELINE,
                        SupportedLevels.DEFAULT,
                        leader,
                        0,
                        Readiness.READY);
                empty.transport.receive(header, new Heartbeat(1, NodeId.of(leader), ONE, 0, 1));
                empty.agents.runAll();
            }

            assertThat(empty.node.health().live()).isTrue();
            assertThat(empty.status().leader().orElseThrow().id()).isEqualTo(TWO);
        }
    }

    @Test
    void tellsALeaderWhoseFirstEntryHasLostOfTheLaterTerm() {
        node.acknowledge();
        node.receive(new Heartbeat(3, THREE, ONE, 0, 1));
        MessageHeader rival = new MessageHeader(
                History.of(7), false, Levels.BASELINE, SupportedLevels.DEFAULT, 5, 0, Readiness.READY);

        node.transport.receive(rival, new Heartbeat(2, TWO, ONE, 0, 1));
        node.agents.runAll();

        assertThat(node.transport.takeSent()).anyMatch(reply -> reply.to().equals(TWO) && reply.term() == 3);
    }

    @Test
    void refusesAForkFromALongerLogOfAnEarlierTerm() {
        node.lead();
        History own = new History((node.node.identity().storeId() + 2) | 1, false, List.of());

        receive(own.forkAt(at(100, 9), 1, new byte[0]), new Heartbeat(10, TWO, ONE, 0, 1));

        assertThat(node.status().isLeader()).isTrue();
        assertThat(node.node.health().has(RaftHealth.Kind.FOREIGN_HISTORY)).isTrue();
    }

    @Test
    void followsAForkOfTheHistoryThatAnEmptyNodeBeganToCopy() {
        try (SteppedNode empty = new SteppedNode(3).start()) {
            History first = new History(7, false, List.of());
            receive(empty, first, new Heartbeat(2, TWO, ONE, 0, 1));

            receive(empty, first.forkAt(at(5, 3), 2, new byte[0]), new Heartbeat(4, SteppedNode.THREE, ONE, 0, 1));

            assertThat(empty.status().term()).isEqualTo(4);
            assertThat(empty.node.health().has(RaftHealth.Kind.FOREIGN_HISTORY)).isFalse();
        }
    }

    @Test
    void enrollsAMemberWhoseIdComesFromAnActivationThatNeverCommitted() {
        MemoryStorage store = new MemoryStorage();
        new SteppedNode(2, store, SupportedLevels.BASELINE, Command::data)
                .start()
                .lead()
                .close();
        try (SteppedNode upgraded = new SteppedNode(2, store, SupportedLevels.DEFAULT, Command::data).start()) {
            var _ = upgraded.lead().node.features().activate(new Levels(2, 1));
            upgraded.agents.runAll();
            History abandoned = new History(7, /* upgraded= */ true, List.of());
            MessageHeader peer = new MessageHeader(
                    abandoned,
                    /* established= */ false,
                    Levels.BASELINE,
                    SupportedLevels.DEFAULT,
                    5,
                    0,
                    Readiness.READY);

            upgraded.transport.receive(peer, new LevelReply(TWO, ONE, upgraded.transport.lastNonce));
            upgraded.agents.runAll();

            assertThat(upgraded.transport.lastStamp.enrolledStore()).isEqualTo(peer.storeId());
        }
    }

    @Test
    void holdsCommandsUntilTheIdIsCommitted() {
        CompletableFuture<Applied> early = node.propose("x");
        node.agents.runAll();
        assertThat(node.status().lastIndex()).isEqualTo(1);

        node.acknowledge();
        node.acknowledge();

        assertThat(early).isCompleted();
    }

    @Test
    void failsHeldCommandsAndFeatureRequestsWhenTheNodeCloses() {
        List<CompletableFuture<?>> pending = List.of(
                node.propose("x"),
                node.node.features().status(),
                node.node.features().activate(new Levels(2, 1)));
        node.agents.runAll();

        node.close();

        assertThat(pending).allMatch(future -> SteppedNode.failureOf(future) instanceof NodeStoppedException);
    }

    private void receive(History history, Message message) {
        receive(node, history, message);
    }

    private static void receive(SteppedNode node, History history, Message message) {
        node.transport.receive(history, new Levels(2, 1), message);
        node.agents.runAll();
    }
}
