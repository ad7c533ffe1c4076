package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.ONE;
import static io.balsa.raft.internal.node.SteppedNode.THREE;
import static io.balsa.raft.internal.node.SteppedNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.LevelReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.MemoryStorage;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("BootstrapGuardTest: An empty node")
final class BootstrapGuardTest {

    @AutoClose
    private final SteppedNode node = new SteppedNode(3).startWaitingForPeers();

    @Test
    void leadsOnlyOnceTheLastVoterHasVoted() {
        campaignWithTheVoteOfTwo();
        node.reportEmpty(TWO);
        node.reportEmpty(THREE);
        boolean ledEarly = node.status().isLeader();

        voteAsThree(7);
        reportBothEmpty(7);

        assertThat(ledEarly).isFalse();
        assertThat(node.status().isLeader()).isTrue();
    }

    @Test
    void doesNotLeadByVotesThatMayBeMeantForItsLostStore() {
        long lostStoresNonce;
        MemoryStorage lostStore = new MemoryStorage();
        lostStore.open(new NodeIdentity("test", ONE, 99), SteppedNode.voters(1, 2, 3));
        lostStore.close();
        try (SteppedNode lost = new SteppedNode(
                SteppedNode.voters(1, 2, 3), SteppedNode.config().build(), lostStore)) {
            lostStoresNonce = lost.startWaitingForPeers().elect().transport.lastNonce;
        }
        campaignWithTheVoteOfTwo();
        voteAsThree(0);
        node.reportEmpty(TWO);

        receiveFromThree(0, new LevelReply(THREE, ONE, lostStoresNonce));
        boolean ledEarly = node.status().isLeader();
        node.reportEmpty(THREE);

        assertThat(ledEarly).isFalse();
        assertThat(node.status().isLeader()).isTrue();
    }

    /** Node 2 may have been wiped since its reply, and may have committed a first entry with the lost store of node 3. */
    @Test
    void asksEveryVoterAgainIfAnotherStoreVotes() {
        campaignWithTheVoteOfTwo();
        voteAsThree(7);
        node.reportEmpty(TWO);

        voteAsThree(8);
        node.advance(Duration.ofMillis(300));
        receiveFromThree(8, new LevelReply(THREE, ONE, node.transport.lastNonce));
        boolean ledEarly = node.status().isLeader();
        node.reportEmpty(TWO);

        assertThat(ledEarly).isFalse();
        assertThat(node.status().isLeader()).isTrue();
    }

    @Test
    void doesNotLeadByTheVoteOfAStoreThatHasSinceBeenReplaced() {
        campaignWithTheVoteOfTwo();
        voteAsThree(7);
        receiveFromThree(7, new LevelReply(THREE, ONE, node.transport.lastNonce));

        receiveFromThree(8, new PreVote(0, THREE, ONE, LogPosition.ZERO));
        node.reportEmpty(TWO);
        boolean ledEarly = node.status().isLeader();
        voteAsThree(8);
        node.advance(Duration.ofMillis(300));
        reportBothEmpty(8);

        assertThat(ledEarly).isFalse();
        assertThat(node.status().isLeader()).isTrue();
    }

    private void voteAsThree(long store) {
        receiveFromThree(store, new RequestVoteReply(node.status().term(), THREE, ONE, true, store, 0));
    }

    private void reportBothEmpty(long storeOfThree) {
        node.reportEmpty(TWO);
        receiveFromThree(storeOfThree, new LevelReply(THREE, ONE, node.transport.lastNonce));
    }

    private void receiveFromThree(long store, Message message) {
        node.transport.receive(
                new MessageHeader(
                        History.NONE, false, Levels.BASELINE, SupportedLevels.DEFAULT, store, 0, Readiness.READY),
                message);
        node.agents.runAll();
    }

    @Test
    void doesNotLeadIfAVoterRefuses() {
        campaignWithTheVoteOfTwo();

        node.receive(new RequestVoteReply(node.status().term(), THREE, ONE, false));

        assertThat(node.status().role()).isEqualTo(RaftRole.FOLLOWER);
    }

    @Test
    void waitsForAVoterThatIsUnreachableOrSilent() {
        campaignWithTheVoteOfTwo();

        node.transport.receiver().onUnreachable(THREE);
        campaignWithTheVoteOfTwo();
        campaignWithTheVoteOfTwo();

        assertThat(node.status().isLeader()).isFalse();
    }

    @Test
    void neverLeadsAfterAMemberWithDataHasReplied() {
        campaignWithTheVoteOfTwo();

        receiveFromSurvivor(new RequestVoteReply(node.status().term(), THREE, ONE, false));
        node.transport.receiver().onUnreachable(THREE);
        campaignWithTheVoteOfTwo();

        assertThat(node.status().lastIndex()).isZero();
        assertThat(node.node.health().problems())
                .filteredOn(problem -> problem.kind() == RaftHealth.Kind.CANNOT_VOTE)
                .singleElement()
                .asString()
                .contains("node 3 has the group's data", "Quorum loss");
    }

    @Test
    void votesForTheMemberWithDataButNotForAnEmptyOne() {
        receiveFromSurvivor(new RequestVote(5, THREE, ONE, new LogPosition(9, 4)));
        node.receive(new RequestVote(6, TWO, ONE, LogPosition.ZERO));

        assertThat(node.transport.takeSent())
                .filteredOn(message -> message instanceof RequestVoteReply vote && vote.granted())
                .extracting(Message::to)
                .containsExactly(THREE);
    }

    @Test
    void stopsReportingItsRefusalOnceItHasEntries() {
        receiveFromSurvivor(new RequestVote(5, THREE, ONE, new LogPosition(9, 4)));
        node.receive(new RequestVote(5, TWO, ONE, LogPosition.ZERO));
        boolean reported = node.node.health().has(RaftHealth.Kind.CANNOT_VOTE);

        receiveFromSurvivor(SteppedNode.append(5, THREE, LogPosition.ZERO, 0, "a"));

        assertThat(reported).isTrue();
        assertThat(node.node.health().has(RaftHealth.Kind.CANNOT_VOTE)).isFalse();
    }

    @Test
    void warnsOnceAfterTwoElectionTimeoutsWithoutALeader() {
        receiveFromSurvivor(new RequestVote(5, THREE, ONE, new LogPosition(9, 4)));
        try (CapturedLog log = new CapturedLog()) {
            refuseAVoteAfter(Duration.ofMillis(1999));
            List<String> early = log.containing("has the group's data");

            refuseAVoteAfter(Duration.ofMillis(1));
            List<String> onTime = log.containing("has the group's data");
            refuseAVoteAfter(Duration.ofSeconds(10));

            assertThat(early).isEmpty();
            assertThat(onTime).singleElement().asString().startsWith("WARN");
            assertThat(log.containing("has the group's data")).isEqualTo(onTime);
        }
    }

    @Test
    void storesItsEvidenceAtALeadersFirstHeartbeat() {
        receiveFromSurvivor(new Heartbeat(5, THREE, ONE, 0, 1));

        assertThat(node.status().leader()).isPresent();
        assertThat(node.trace).containsOnlyOnce("replace initial membership");
    }

    @Test
    void storesItsEvidenceOnceAFullDiskHasSpace() {
        node.storage.lackRoomFor("replace");
        receiveFromSurvivor(new RequestVote(5, THREE, ONE, new LogPosition(9, 4)));
        assertThat(node.trace).contains("disk full at replace initial membership");

        node.storage.lackRoomFor("nothing");
        receiveFromSurvivor(new RequestVote(6, THREE, ONE, new LogPosition(9, 4)));

        assertThat(node.trace).containsOnlyOnce("replace initial membership");
    }

    private void refuseAVoteAfter(Duration pause) {
        node.pause(pause);
        node.receive(new RequestVote(node.status().term() + 1, TWO, ONE, LogPosition.ZERO));
    }

    private void campaignWithTheVoteOfTwo() {
        node.advance(Duration.ofSeconds(3));
        long term = node.status().term();
        node.receive(new PreVoteReply(term, TWO, ONE, term, /* granted= */ true));
        node.receive(new PreVoteReply(term, THREE, ONE, term, /* granted= */ true));
        node.receive(new RequestVoteReply(node.status().term(), TWO, ONE, true));
    }

    private void receiveFromSurvivor(Message message) {
        node.transport.receive(new History(7, false, List.of()), new Levels(2, 1), message);
        node.agents.runAll();
    }
}
