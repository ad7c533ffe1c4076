package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ELECTION_TIMEOUT;
import static io.balsa.raft.internal.core.Setup.HEARTBEAT;
import static io.balsa.raft.internal.core.Setup.ONE;
import static io.balsa.raft.internal.core.Setup.THREE;
import static io.balsa.raft.internal.core.Setup.TWO;
import static io.balsa.raft.internal.core.Setup.append;
import static io.balsa.raft.internal.core.Setup.run;
import static io.balsa.raft.internal.core.Setup.storeOf;
import static io.balsa.raft.thesis.Actions.begin;
import static io.balsa.raft.thesis.Actions.change;
import static io.balsa.raft.thesis.Actions.coreEvents;
import static io.balsa.raft.thesis.Actions.id;
import static io.balsa.raft.thesis.Actions.learners;
import static io.balsa.raft.thesis.Actions.member;
import static io.balsa.raft.thesis.Actions.membershipEntry;
import static io.balsa.raft.thesis.Actions.nextRound;
import static io.balsa.raft.thesis.Actions.refusal;
import static io.balsa.raft.thesis.Actions.replyToHeartbeat;
import static io.balsa.raft.thesis.Actions.syncAndAcknowledge;
import static io.balsa.raft.thesis.Actions.voters;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.storage.LogPosition;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests the guard against servers that lose their disk and return with their old id (ADR 25). */
@DisplayName("WipedVoterTest: A server that has lost its disk")
class WipedVoterTest {

    private static final long NEW_STORE = 999;

    /** The leader of three servers in term 2. It has committed its whole log, and knows both followers' store ids. */
    private static TestServer leader() {
        TestServer leader = Setup.cluster(3).withStoreIds().log(1, 1).leader(1);
        replyToHeartbeat(leader, 2, /* round= */ 1, storeOf(2));
        replyToHeartbeat(leader, 3, /* round= */ 1, storeOf(3));
        return leader;
    }

    /** Sends the next heartbeat, to which server 2 replies. */
    private static void advanceOneHeartbeat(TestServer leader) {
        replyToHeartbeat(leader, 2, nextRound(leader), storeOf(2));
    }

    /** Sends the next heartbeat, to which this follower replies with this store id. */
    private static void replyWithStore(TestServer leader, long follower, long store) {
        replyToHeartbeat(leader, follower, nextRound(leader), store);
    }

    private static void acknowledgeWithStore(TestServer leader, long follower, long index, long store) {
        leader.receive(new AppendEntriesAccepted(
                leader.core().currentTerm(), NodeId.of(follower), leader.self(), index, store));
    }

    private static void grantVote(TestServer candidate, long voter, long store) {
        candidate.receive(new RequestVoteReply(
                candidate.core().currentTerm(), NodeId.of(voter), candidate.self(), /* granted= */ true, store, 0));
    }

    // --- is not counted ---

    @Test
    @DisplayName("does not count in an election")
    void doesNotCountInElections() {
        TestServer candidate = Setup.cluster(3).withStoreIds().candidate(1);

        grantVote(candidate, 2, NEW_STORE);
        assertThat(candidate.core().role()).isEqualTo(RaftRole.CANDIDATE);
        grantVote(candidate, 3, storeOf(3));

        assertThat(candidate.core().role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    @DisplayName("does not count towards a commit")
    void doesNotCountInCommits() {
        TestServer leader = leader();
        long committed = leader.core().commitIndex();
        Setup.propose(leader, "x");
        leader.sync();

        acknowledgeWithStore(leader, 3, committed + 1, NEW_STORE);
        assertThat(leader.core().commitIndex()).isEqualTo(committed);
        acknowledgeWithStore(leader, 2, committed + 1, storeOf(2));

        assertThat(leader.core().commitIndex()).isEqualTo(committed + 1);
    }

    @Test
    @DisplayName("is no longer credited with the entries that it acknowledged before")
    void losesCreditForEarlierAcknowledgements() {
        TestServer leader = leader();
        Setup.propose(leader, "x");
        long last = leader.core().lastIndex();
        acknowledgeWithStore(leader, 3, last, storeOf(3));

        replyWithStore(leader, 3, NEW_STORE);
        leader.sync();

        assertThat(leader.core().commitIndex()).isEqualTo(last - 1);
    }

    @Test
    @DisplayName("confirms no read")
    void confirmsNoRead() {
        TestServer leader = leader();
        leader.handle(new Input.ReadRequested(1));
        long round = leader.takeSent(Heartbeat.class).get(0).round();

        replyToHeartbeat(leader, 3, round, NEW_STORE);
        assertThat(coreEvents(leader, CoreEvent.ReadReady.class)).isEmpty();
        replyToHeartbeat(leader, 2, round, storeOf(2));

        assertThat(coreEvents(leader, CoreEvent.ReadReady.class)).hasSize(1);
    }

    @Test
    @DisplayName("is demoted in a cluster of two before it can make the leader step down")
    void isDemotedInAClusterOfTwo() {
        TestServer leader = Setup.cluster(2).withStoreIds().log(1, 1).newlyElected(1);
        replyToHeartbeat(leader, 2, /* round= */ 1, storeOf(2));
        leader.sync();
        acknowledgeWithStore(leader, 2, leader.core().lastIndex(), storeOf(2));
        leader.advanceTime(HEARTBEAT);
        leader.sync();
        acknowledgeWithStore(leader, 2, leader.core().lastIndex(), storeOf(2));

        replyWithStore(leader, 2, NEW_STORE);
        leader.advanceTime(HEARTBEAT);
        leader.sync();

        assertThat(leader.core().role()).isEqualTo(RaftRole.LEADER);
        assertThat(voters(leader)).containsExactly(1L);
        assertThat(leader.core().commitIndex()).isEqualTo(leader.core().lastIndex());
    }

    @Test
    @DisplayName("does not count for CheckQuorum")
    void doesNotCountForCheckQuorum() {
        TestServer leader = leader();

        for (long elapsed = 0; elapsed + HEARTBEAT < ELECTION_TIMEOUT; elapsed += HEARTBEAT) {
            replyWithStore(leader, 3, NEW_STORE);
        }
        leader.advanceTime(HEARTBEAT);

        assertThat(leader.core().role()).isEqualTo(RaftRole.FOLLOWER);
    }

    @Test
    @DisplayName("does not count for CheckQuorum, whatever the clock's origin")
    void doesNotCountForCheckQuorumOnAnyClock() {
        TestServer leader = Setup.cluster(3).withStoreIds().server(1);
        leader.advanceTime(Long.MAX_VALUE / 4 * 3);
        leader.takeSent(PreVote.class)
                .forEach(request -> leader.receive(new PreVoteReply(1, request.to(), ONE, 1, /* granted= */ true)));
        leader.sync();
        grantVote(leader, 2, storeOf(2));
        leader.sync();
        assertThat(leader.core().role()).isEqualTo(RaftRole.LEADER);
        replyToHeartbeat(leader, 2, /* round= */ 1, NEW_STORE);
        replyToHeartbeat(leader, 3, /* round= */ 1, NEW_STORE + 1);

        leader.advanceTime(ELECTION_TIMEOUT);

        assertThat(leader.core().role()).isEqualTo(RaftRole.FOLLOWER);
    }

    @Test
    @DisplayName("makes a new leader refuse at once to remove an intact voter that the quorum needs")
    void removalDoesNotWaitForANewLeader() {
        TestServer leader = Setup.cluster(3).withStoreIds().log(1, 1).newlyElected(1);
        leader.sync();
        replyWithStore(leader, 3, NEW_STORE);

        change(leader, MembershipChange.begin().remove(NodeId.of(2)));

        assertThat(refusal(leader)).contains(ChangeRefusal.NOT_READY);
    }

    @Test
    @DisplayName("blocks the removal of an intact voter that the quorum needs")
    void intactVotersAreNotRemoved() {
        TestServer leader = leader();
        leader.sync();
        acknowledgeWithStore(leader, 2, leader.core().lastIndex(), storeOf(2));
        replyWithStore(leader, 3, NEW_STORE);
        long last = leader.core().lastIndex();

        change(leader, MembershipChange.begin().remove(NodeId.of(2)));

        assertThat(refusal(leader)).contains(ChangeRefusal.QUORUM_LOST);
        assertThat(leader.core().lastIndex()).isEqualTo(last);
    }

    @Test
    @DisplayName("starts no election once it knows of the loss")
    void doesNotCampaign() {
        Membership membership = Setup.cluster(3).withStoreIds().leader(1).core().membership();
        TestServer server = Setup.cluster(3).server(2);
        server.durable().storeId(NEW_STORE);
        server.restartWithSeed(1);
        server.receive(append(1, LogPosition.ZERO, 0, membershipEntry(1, 1, membership)));
        server.sync();
        server.takeSent();

        server.advanceDeadlines(10);

        assertThat(server.takeSent()).isEmpty();
        assertThat(server.core().role()).isEqualTo(RaftRole.FOLLOWER);
    }

    /** The wiped voter may have won the next term before it lost its store, and the voters would repeat their votes. */
    @Test
    @DisplayName("does not campaign while its demotion is uncommitted")
    void doesNotCampaignDuringItsDemotion() {
        TestServer leader = leader();
        Membership before = leader.core().membership();
        replyWithStore(leader, 3, NEW_STORE);
        advanceOneHeartbeat(leader);
        Membership demoted = leader.core().membership();
        assertThat(demoted.isVoter(THREE)).isFalse();
        TestServer server = Setup.cluster(3).server(3);
        server.durable().storeId(NEW_STORE);
        server.restartWithSeed(1);
        server.receive(new AppendEntries(
                1,
                ONE,
                THREE,
                LogPosition.ZERO,
                List.of(membershipEntry(1, 1, before), membershipEntry(2, 1, demoted)),
                1));
        server.sync();
        server.takeSent();

        server.advanceDeadlines(10);

        assertThat(server.takeSent()).isEmpty();
        assertThat(server.core().role()).isEqualTo(RaftRole.LEARNER);
    }

    @Test
    @DisplayName("does not commit new entries at indexes that its lost store acknowledged")
    void oldAcknowledgementsCommitNoNewEntries() {
        TestServer server = Setup.cluster(3).server(2);
        server.receive(append(1, LogPosition.ZERO, 0, run(1, 1, "of a leader", "long deposed")));
        server.sync();

        // The lost store had acknowledged two other entries.
        server.receive(new Heartbeat(5, THREE, TWO, /* leaderCommit= */ 2, 1));

        assertThat(server.core().commitIndex()).isZero();
    }

    // --- is demoted and promoted again ---

    @Test
    @DisplayName("is reported, and is demoted at the next heartbeat")
    void losesItsVote() {
        TestServer leader = leader();
        leader.takeCoreEvents();

        replyWithStore(leader, 3, NEW_STORE);
        assertThat(coreEvents(leader, CoreEvent.StoreLost.class))
                .containsExactly(new CoreEvent.StoreLost(THREE, storeOf(3), NEW_STORE));
        advanceOneHeartbeat(leader);

        assertThat(voters(leader)).containsExactly(1L, 2L);
        assertThat(learners(leader)).containsExactly(3L);
        assertThat(leader.core().membership().storeOf(THREE)).isEqualTo(NEW_STORE);
    }

    @Test
    @DisplayName("is promoted again when it has caught up")
    void getsItsVoteBack() {
        TestServer leader = leader();
        replyWithStore(leader, 3, NEW_STORE);
        advanceOneHeartbeat(leader);
        leader.sync();
        acknowledgeWithStore(leader, 2, leader.core().lastIndex(), storeOf(2));

        acknowledgeWithStore(leader, 3, leader.core().lastIndex(), NEW_STORE);
        advanceOneHeartbeat(leader);

        assertThat(voters(leader)).containsExactly(1L, 2L, 3L);
        assertThat(leader.core().membership().storeOf(THREE)).isEqualTo(NEW_STORE);
    }

    @Test
    @DisplayName("must catch up again before its promotion, even if its lost store was up to date")
    void mustCatchUpAgain() {
        TestServer leader = leader();
        for (int i = 0; i < 5; i++) {
            replyToHeartbeat(leader, 3, /* round= */ 1, storeOf(3)); // each reply completes a catch-up round
        }
        replyWithStore(leader, 3, NEW_STORE);
        advanceOneHeartbeat(leader);
        leader.sync();
        acknowledgeWithStore(leader, 2, leader.core().lastIndex(), storeOf(2));

        replyToHeartbeat(leader, 3, /* round= */ 1, NEW_STORE);
        advanceOneHeartbeat(leader);

        assertThat(voters(leader)).containsExactly(1L, 2L);
    }

    @Test
    @DisplayName("is not credited with a late message from its lost store")
    void ignoresItsLostStore() {
        TestServer leader = leader();
        Setup.propose(leader, "x");
        leader.sync();
        long last = leader.core().lastIndex();
        replyWithStore(leader, 3, NEW_STORE);

        acknowledgeWithStore(leader, 3, last, storeOf(3));

        assertThat(leader.core().commitIndex()).isEqualTo(last - 1);
    }

    @Test
    @DisplayName("is promoted again even if a late reply from its lost store follows one from its new store")
    void isRestoredIfTheNewStoreRepliesFirst() {
        TestServer leader = Setup.cluster(3).withStoreIds().log(1, 1).newlyElected(1);
        acknowledgeWithStore(leader, 2, leader.core().lastIndex(), storeOf(2));
        replyToHeartbeat(leader, 3, /* round= */ 1, NEW_STORE);

        acknowledgeWithStore(leader, 3, 2, storeOf(3)); // late
        advanceOneHeartbeat(leader);
        leader.sync();
        acknowledgeWithStore(leader, 2, leader.core().lastIndex(), storeOf(2));
        acknowledgeWithStore(leader, 3, leader.core().lastIndex(), NEW_STORE);
        advanceOneHeartbeat(leader);

        assertThat(voters(leader)).containsExactly(1L, 2L, 3L);
        assertThat(leader.core().membership().storeOf(THREE)).isEqualTo(NEW_STORE);
    }

    @Test
    @DisplayName("has its new store id recorded in the membership even as a learner")
    void learnersGetTheirNewStoreId() {
        TestServer leader = leader();
        replyWithStore(leader, 3, NEW_STORE);
        advanceOneHeartbeat(leader);
        leader.sync();
        acknowledgeWithStore(leader, 2, leader.core().lastIndex(), storeOf(2));

        replyWithStore(leader, 3, NEW_STORE + 1);
        advanceOneHeartbeat(leader);

        assertThat(voters(leader)).containsExactly(1L, 2L);
        assertThat(leader.core().membership().storeOf(THREE)).isEqualTo(NEW_STORE + 1);
    }

    // --- how the loss is detected ---

    @Test
    @DisplayName("is detected by the store id in every vote and acknowledgement")
    void repliesCarryTheStoreId() {
        TestServer server = Setup.cluster(3).withStoreIds().server(2);

        server.receive(new RequestVote(5, ONE, TWO, LogPosition.ZERO));
        server.receive(append(5, LogPosition.ZERO, 0, run(1, 5, "x")));
        server.receive(new Heartbeat(5, ONE, TWO, 0, 3));
        server.sync();

        assertThat(server.takeSent())
                .containsExactlyInAnyOrder(
                        new RequestVoteReply(5, TWO, ONE, /* granted= */ true, storeOf(2), 0),
                        new AppendEntriesAccepted(5, TWO, ONE, 1, storeOf(2)),
                        new HeartbeatReply(5, TWO, ONE, 3, storeOf(2), 0));
    }

    @Test
    @DisplayName("is detected by the store ids that the first leader records in one entry")
    void storeIdsAreRecorded() {
        TestServer leader = Setup.cluster(3).leader(1);
        long before = leader.core().lastIndex();

        replyToHeartbeat(leader, 2, /* round= */ 1, storeOf(2));
        leader.advanceTime(HEARTBEAT);
        assertThat(leader.core().lastIndex())
                .as("one known store id is not a majority")
                .isEqualTo(before);
        replyToHeartbeat(leader, 3, /* round= */ 1, storeOf(3));
        for (int i = 0; i < 10; i++) {
            leader.advanceTime(HEARTBEAT);
            replyToHeartbeat(leader, 2, /* round= */ 1, storeOf(2));
        }

        assertThat(leader.core().lastIndex()).isEqualTo(before + 1);
        assertThat(leader.core().membership().storeOf(TWO)).isEqualTo(storeOf(2));
        assertThat(leader.core().membership().storeOf(THREE)).isEqualTo(storeOf(3));
    }

    @Test
    @DisplayName("is detected by the store id that it had at its promotion")
    void aPromotionRecordsTheStoreId() {
        TestServer leader = Setup.cluster(1).withStoreIds().leader(1);
        change(leader, begin().addVoter(member(2)));
        syncAndAcknowledge(leader);

        replyToHeartbeat(leader, 2, /* round= */ 1, storeOf(2));
        acknowledgeWithStore(leader, 2, leader.core().lastIndex(), storeOf(2));

        assertThat(voters(leader)).containsExactly(1L, 2L);
        assertThat(leader.core().membership().storeOf(TWO)).isEqualTo(storeOf(2));
    }

    @Test
    @DisplayName("is still detected after an operator updates its member record")
    void alteringKeepsTheStore() {
        TestServer leader = leader();

        change(leader, begin().alter(member(3).withAddress("elsewhere").withStore(NEW_STORE)));

        assertThat(leader.core().membership().storeOf(THREE)).isEqualTo(storeOf(3));
        assertThat(leader.core().membership().member(THREE).orElseThrow().address())
                .isEqualTo("elsewhere");
    }

    @Test
    @DisplayName("causes no membership change if it is a learner without a recorded store id")
    void aLearnerWithoutARecordedStoreIsLeftAlone() {
        TestServer leader = Setup.of(Setup.membership(Set.of(1L), Set.of(), Set.of(2L)))
                .withStoreIds()
                .leader(1);
        replyToHeartbeat(leader, 2, /* round= */ 1, storeOf(2));
        replyWithStore(leader, 2, NEW_STORE);
        leader.advanceTime(HEARTBEAT);

        assertThat(voters(leader)).containsExactly(1L);
        assertThat(leader.core().membershipIndex()).isZero();
        assertThat(leader.core().membership().isLearner(id(2))).isTrue();
    }
}
