package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.HEARTBEAT;
import static io.balsa.raft.internal.core.Setup.THREE;
import static io.balsa.raft.internal.core.Setup.storeOf;
import static io.balsa.raft.thesis.Actions.begin;
import static io.balsa.raft.thesis.Actions.change;
import static io.balsa.raft.thesis.Actions.coreEvents;
import static io.balsa.raft.thesis.Actions.id;
import static io.balsa.raft.thesis.Actions.learners;
import static io.balsa.raft.thesis.Actions.member;
import static io.balsa.raft.thesis.Actions.nextRound;
import static io.balsa.raft.thesis.Actions.replyToHeartbeat;
import static io.balsa.raft.thesis.Actions.syncAndAcknowledge;
import static io.balsa.raft.thesis.Actions.voters;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.Heartbeat;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Messages can be delayed, so a reply from a server's lost store may arrive after one from its new store (ADR 25).
 */
@DisplayName("LostStoreTest: A follower that was wiped")
class LostStoreTest {

    private static final long OLD_STORE = 998;
    private static final long NEW_STORE = 999;

    /** A leader whose membership records no store ids. */
    private static TestServer leaderWithoutStoreIds() {
        return Setup.cluster(3).log(1, 1).leader(1);
    }

    /** Server 3 replies to a heartbeat from this store. */
    private static void replyFromThree(TestServer leader, long round, long store) {
        replyToHeartbeat(leader, 3, round, store);
    }

    private static void acknowledgeFromThree(TestServer leader, long index, long store) {
        leader.receive(new AppendEntriesAccepted(leader.core().currentTerm(), THREE, leader.self(), index, store));
    }

    /** Whether a new entry commits once the leader has synced it and server 3 has acknowledged it from this store. */
    private static boolean countsForCommit(TestServer leader, long store) {
        Setup.propose(leader, "x");
        leader.sync();
        long last = leader.core().lastIndex();
        acknowledgeFromThree(leader, last, store);
        return leader.core().commitIndex() == last;
    }

    @Test
    @DisplayName("counts towards a commit with its new store, despite a late reply from the lost store")
    void theNewStoreCounts() {
        TestServer leader = leaderWithoutStoreIds();
        long round = nextRound(leader);
        replyFromThree(leader, round, NEW_STORE);

        replyFromThree(leader, round, OLD_STORE);
        acknowledgeFromThree(leader, 2, OLD_STORE);

        assertThat(countsForCommit(leader, NEW_STORE)).isTrue();
    }

    @Test
    @DisplayName("does not count towards a commit with its lost store, even if that store answered a later heartbeat")
    void theLostStoreDoesNotCountDespiteALaterRound() {
        TestServer leader = leaderWithoutStoreIds();
        long delayed = nextRound(leader);
        long later = nextRound(leader);
        replyFromThree(leader, delayed, NEW_STORE);

        replyFromThree(leader, later, OLD_STORE);

        assertThat(countsForCommit(leader, OLD_STORE)).isFalse();
        assertThat(countsForCommit(leader, NEW_STORE)).isTrue();
    }

    @Test
    @DisplayName("counts towards a commit once its new store answers a heartbeat sent after the old one's last reply")
    void theNewStoreCountsAfterAFreshHeartbeat() {
        TestServer leader = leaderWithoutStoreIds();
        long before = nextRound(leader);
        replyFromThree(leader, before, OLD_STORE);
        assertThat(countsForCommit(leader, OLD_STORE)).isTrue();

        replyFromThree(leader, before, NEW_STORE);
        assertThat(countsForCommit(leader, NEW_STORE))
                .as("not yet known to be the newer store")
                .isFalse();
        replyFromThree(leader, nextRound(leader), NEW_STORE);

        assertThat(countsForCommit(leader, OLD_STORE))
                .as("a late acknowledgement")
                .isFalse();
        assertThat(countsForCommit(leader, NEW_STORE)).isTrue();
    }

    @Test
    @DisplayName("is not promoted on its lost store's acknowledgements, if it is added again right after its removal")
    void startsOverWhenAddedAgain() {
        TestServer leader = leaderWithoutStoreIds();
        syncAndAcknowledge(leader, 2);
        replyFromThree(leader, nextRound(leader), OLD_STORE);
        change(leader, begin().remove(THREE));
        syncAndAcknowledge(leader, 2);
        acknowledgeFromThree(leader, leader.core().lastIndex(), OLD_STORE);
        change(leader, begin().addVoter(member(3)));
        syncAndAcknowledge(leader, 2);

        acknowledgeFromThree(leader, leader.core().lastIndex(), OLD_STORE);
        assertThat(voters(leader)).as("after a late acknowledgement").containsExactly(1L, 2L);

        acknowledgeFromThree(leader, leader.core().lastIndex(), NEW_STORE);
        assertThat(voters(leader)).containsExactly(1L, 2L, 3L);
        assertThat(leader.core().membership().storeOf(THREE)).isEqualTo(NEW_STORE);
    }

    @Test
    @DisplayName("confirms no read with a reply from its lost store")
    void confirmsNoRead() {
        TestServer leader = leaderWithoutStoreIds();
        replyFromThree(leader, nextRound(leader), OLD_STORE);
        replyFromThree(leader, nextRound(leader), NEW_STORE);
        leader.handle(new Input.ReadRequested(1));
        leader.takeCoreEvents();
        long round = leader.takeSent(Heartbeat.class).get(0).round();

        replyFromThree(leader, round - 1, OLD_STORE);
        assertThat(coreEvents(leader, CoreEvent.ReadReady.class)).isEmpty();
        replyFromThree(leader, round, NEW_STORE);

        assertThat(coreEvents(leader, CoreEvent.ReadReady.class)).hasSize(1);
    }

    @Test
    @DisplayName("is detected at its first reply, if the membership records the lost store")
    void isDetectedFromTheMembership() {
        TestServer leader = Setup.cluster(3).withStoreIds().log(1, 1).leader(1);
        leader.takeCoreEvents();

        replyFromThree(leader, 1, NEW_STORE);
        replyFromThree(leader, 1, storeOf(3)); // late

        assertThat(coreEvents(leader, CoreEvent.StoreLost.class)).hasSize(1);
        assertThat(countsForCommit(leader, storeOf(3))).isFalse();
        assertThat(countsForCommit(leader, NEW_STORE)).isFalse();
    }

    @Test
    @DisplayName("keeps an idle group awake if it catches up before it is demoted")
    void isDemotedBeforeTheGroupQuiesces() {
        TestServer leader = Setup.cluster(3).withStoreIds().log(1, 1).leader(1);
        syncAndAcknowledge(leader, 2);

        replyFromThree(leader, 1, NEW_STORE);
        acknowledgeFromThree(leader, leader.core().lastIndex(), NEW_STORE);

        assertThat(voters(leader)).containsExactly(1L, 2L, 3L);
        assertThat(leader.core().canQuiesce(Set.of(id(2), THREE))).isFalse();
        assertThat(leader.core().canQuiesce(Set.of(id(2)))).isTrue();
    }

    // --- promotion ---

    /** A new leader. Its predecessor demoted server 3 to a learner, and recorded that server's new store id. */
    private static TestServer successor() {
        TestServer predecessor = Setup.cluster(3).withStoreIds().log(1, 1).leader(1);
        replyFromThree(predecessor, 1, NEW_STORE);
        predecessor.advanceTime(HEARTBEAT);
        Membership demoted = predecessor.core().membership();
        assertThat(demoted.isLearner(THREE)).isTrue();
        return Setup.of(demoted).log(1, 1).leader(1);
    }

    @Test
    @DisplayName("is promoted again even if another leader demoted it")
    void getsItsVoteBackFromASuccessor() {
        TestServer leader = successor();
        syncAndAcknowledge(leader, 2);

        replyFromThree(leader, nextRound(leader), NEW_STORE);
        acknowledgeFromThree(leader, leader.core().lastIndex(), NEW_STORE);
        replyFromThree(leader, nextRound(leader), NEW_STORE);
        nextRound(leader);

        assertThat(voters(leader)).containsExactly(1L, 2L, 3L);
        assertThat(leader.core().membership().storeOf(THREE)).isEqualTo(NEW_STORE);
    }

    @Test
    @DisplayName("keeps an idle group awake until it is promoted, unless its host is down")
    void isPromotedBeforeTheGroupQuiesces() {
        TestServer leader = successor();
        syncAndAcknowledge(leader, 2);
        acknowledgeFromThree(leader, leader.core().lastIndex(), NEW_STORE);

        assertThat(learners(leader)).containsExactly(3L);
        assertThat(leader.core().canQuiesce(Set.of(id(2), THREE))).isFalse();
        assertThat(leader.core().canQuiesce(Set.of(id(2)))).isTrue();

        nextRound(leader);
        syncAndAcknowledge(leader, 2);
        acknowledgeFromThree(leader, leader.core().lastIndex(), NEW_STORE);

        assertThat(voters(leader)).containsExactly(1L, 2L, 3L);
        assertThat(leader.core().canQuiesce(Set.of(id(2), THREE))).isTrue();
    }

    private static void catchUp(TestServer leader, long follower) {
        for (int i = 0; i < 5; i++) {
            replyToHeartbeat(leader, 2, nextRound(leader), storeOf(2));
            replyToHeartbeat(leader, follower, nextRound(leader), storeOf(follower));
            leader.sync();
            Setup.acknowledge(leader, 2, leader.core().lastIndex());
            Setup.acknowledge(leader, follower, leader.core().lastIndex());
        }
    }

    @Test
    @DisplayName("is promoted automatically, unlike a learner that an operator demoted or added")
    void othersStayLearners() {
        TestServer leader = Setup.cluster(3).withStoreIds().log(1, 1).leader(1);
        change(leader, begin().demote(id(3)));
        assertThat(leader.core().membership().storeOf(THREE)).isZero();
        syncAndAcknowledge(leader, 2);
        catchUp(leader, 3);
        change(leader, begin().addLearner(member(4).withStore(storeOf(4))));
        assertThat(leader.core().membership().storeOf(id(4))).isZero();
        syncAndAcknowledge(leader, 2);
        catchUp(leader, 4);

        assertThat(voters(leader)).containsExactly(1L, 2L);
        assertThat(learners(leader)).containsExactly(3L, 4L);
        assertThat(leader.core().canQuiesce(Set.of(id(2), id(4)))).isTrue();
    }

    @Test
    @DisplayName("keeps its recorded store id until the joint membership that demotes it ends")
    void keepsItsStoreIdDuringAJointDemotion() {
        TestServer leader = Setup.of(Setup.membership(Set.of(1L, 2L, 3L, 4L, 5L), Set.of(), Set.of()))
                .withStoreIds()
                .leader(1);

        change(leader, begin().demote(id(4)).demote(id(5)));
        Membership joint = leader.core().membership();
        syncAndAcknowledge(leader, 2, 3, 4, 5);
        Membership after = leader.core().membership();

        assertThat(joint.isJoint()).isTrue();
        assertThat(List.of(joint.storeOf(id(4)), joint.storeOf(id(5)))).containsExactly(storeOf(4), storeOf(5));
        assertThat(after.isJoint()).isFalse();
        assertThat(List.of(after.storeOf(id(4)), after.storeOf(id(5)))).containsExactly(0L, 0L);
    }
}
