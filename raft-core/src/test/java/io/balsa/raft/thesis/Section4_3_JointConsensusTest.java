package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.acknowledge;
import static io.balsa.raft.thesis.Actions.begin;
import static io.balsa.raft.thesis.Actions.change;
import static io.balsa.raft.thesis.Actions.coreEvents;
import static io.balsa.raft.thesis.Actions.id;
import static io.balsa.raft.thesis.Actions.learners;
import static io.balsa.raft.thesis.Actions.member;
import static io.balsa.raft.thesis.Actions.outgoing;
import static io.balsa.raft.thesis.Actions.replyToHeartbeat;
import static io.balsa.raft.thesis.Actions.syncAndAcknowledge;
import static io.balsa.raft.thesis.Actions.voters;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Section 4.3: arbitrary changes, through a configuration in which two sets of servers decide together. */
@DisplayName("Section4_3_JointConsensusTest: Section 4.3: joint consensus")
class Section4_3_JointConsensusTest {

    /** The leader of voters 1 to 3, with the up-to-date learners 4 and 5. */
    private static TestServer leader() {
        return Setup.of(Setup.membership(Set.of(1L, 2L, 3L), Set.of(), Set.of(4L, 5L)))
                .log(1, 1)
                .leader(1);
    }

    /** A leader that is changing the voters from {1, 2, 3} to {1, 4, 5}. Only its own disk has the joint entry. */
    private static TestServer leaderInJointPhase() {
        TestServer leader = leader();
        change(leader, begin().remove(id(2)).remove(id(3)).promote(id(4)).promote(id(5)));
        leader.sync();
        leader.takeSent();
        leader.takeCoreEvents();
        return leader;
    }

    /** A candidate in a cluster that is changing the voters from {1, 2, 3} to {3, 4, 5}. */
    private static TestServer candidate(long id) {
        return Setup.of(Setup.membership(Set.of(3L, 4L, 5L), Set.of(1L, 2L, 3L), Set.of()))
                .candidate(id);
    }

    private static void grantVote(TestServer candidate, long voter) {
        candidate.receive(new RequestVoteReply(
                candidate.core().currentTerm(), NodeId.of(voter), candidate.self(), /* granted= */ true));
    }

    @Test
    @DisplayName("is entered when more than one voter is added or removed")
    void entersTheJointPhase() {
        TestServer leader = leaderInJointPhase();

        assertThat(voters(leader)).containsExactly(1L, 4L, 5L);
        assertThat(outgoing(leader)).containsExactly(1L, 2L, 3L);
    }

    @Test
    @DisplayName("is entered to replace one server by another")
    void replacesOneByAnother() {
        TestServer leader = leader();

        change(leader, begin().remove(id(3)).promote(id(4)));

        assertThat(voters(leader)).containsExactly(1L, 2L, 4L);
        assertThat(outgoing(leader)).containsExactly(1L, 2L, 3L);
        assertThat(learners(leader)).containsExactly(5L);
    }

    @Test
    @DisplayName("commits by majorities of both the old and the new configuration")
    void commitsByBothMajorities() {
        TestServer leader = leaderInJointPhase();
        long index = leader.core().lastIndex();

        acknowledge(leader, 4, index);
        acknowledge(leader, 5, index);
        assertThat(leader.core().commitIndex()).as("the new majority alone").isEqualTo(index - 1);
        acknowledge(leader, 2, index);

        assertThat(leader.core().commitIndex()).isEqualTo(index);
    }

    @Test
    @DisplayName("does not commit by the old majority alone")
    void theOldMajorityIsNotEnough() {
        TestServer leader = leaderInJointPhase();
        long index = leader.core().lastIndex();

        acknowledge(leader, 2, index);
        acknowledge(leader, 3, index);

        assertThat(leader.core().commitIndex()).isEqualTo(index - 1);
    }

    @Test
    @DisplayName("elects by majorities of both configurations")
    void electsByBothMajorities() {
        TestServer candidate = candidate(3);

        grantVote(candidate, 4);
        grantVote(candidate, 5);
        assertThat(candidate.core().role()).as("the new majority alone").isEqualTo(RaftRole.CANDIDATE);
        grantVote(candidate, 1);

        assertThat(candidate.core().role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    @DisplayName("does not elect by the old majority alone, even a candidate that is being removed")
    void theOldMajorityCannotElect() {
        TestServer candidate = candidate(1);

        grantVote(candidate, 2);
        grantVote(candidate, 3);

        assertThat(candidate.core().role()).isEqualTo(RaftRole.CANDIDATE);
    }

    @Test
    @DisplayName("confirms reads by both majorities")
    void readsByBothMajorities() {
        TestServer leader = leaderInJointPhase();
        leader.handle(new Input.ReadRequested(1));
        long round = leader.takeSent(Heartbeat.class).get(0).round();

        replyToHeartbeat(leader, 2, round, /* storeId= */ 0);
        replyToHeartbeat(leader, 3, round, /* storeId= */ 0);
        assertThat(coreEvents(leader, CoreEvent.ReadReady.class)).isEmpty();
        replyToHeartbeat(leader, 4, round, /* storeId= */ 0);

        assertThat(coreEvents(leader, CoreEvent.ReadReady.class)).hasSize(1);
    }

    @Test
    @DisplayName("ends with C_new, which the leader appends as soon as the joint entry is committed")
    void endsWhenTheJointEntryCommits() {
        TestServer leader = leaderInJointPhase();
        long index = leader.core().lastIndex();
        acknowledge(leader, 4, index);
        assertThat(leader.core().membership().isJoint()).isTrue();

        acknowledge(leader, 2, index);

        assertThat(voters(leader)).containsExactly(1L, 4L, 5L);
        assertThat(leader.core().membership().isJoint()).isFalse();
        assertThat(leader.core().lastIndex()).isEqualTo(index + 1);
        assertThat(coreEvents(leader, CoreEvent.ChangeDone.class)).isEmpty();
    }

    @Test
    @DisplayName("completes the change when a majority of C_new commits C_new")
    void completesWhenTheNewMembershipCommits() {
        TestServer leader = leaderInJointPhase();
        syncAndAcknowledge(leader, 2, 4);
        leader.sync();

        acknowledge(leader, 5, leader.core().lastIndex());

        assertThat(leader.core().commitIndex()).isEqualTo(leader.core().lastIndex());
        assertThat(coreEvents(leader, CoreEvent.ChangeDone.class))
                .singleElement()
                .satisfies(done ->
                        assertThat(done.membership()).isEqualTo(leader.core().membership()));
        assertThat(leader.core().membership().contains(id(2))).isFalse();
    }

    @Test
    @DisplayName("appends C_new only once")
    void appendsTheNewMembershipOnce() {
        TestServer leader = leaderInJointPhase();
        long index = leader.core().lastIndex();
        syncAndAcknowledge(leader, 2, 3, 4, 5);
        syncAndAcknowledge(leader, 4, 5);

        assertThat(leader.core().lastIndex()).isEqualTo(index + 1);
        assertThat(leader.core().role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    @DisplayName("is ended by the next leader after a crash, once that leader has committed in its own term")
    void isEndedByTheNextLeader() {
        TestServer candidate = candidate(3);
        grantVote(candidate, 4);
        grantVote(candidate, 1);
        long noOp = candidate.core().lastIndex();
        assertThat(candidate.core().membership().isJoint()).isTrue();

        candidate.sync();
        acknowledge(candidate, 1, noOp);
        acknowledge(candidate, 4, noOp);

        assertThat(voters(candidate)).containsExactly(3L, 4L, 5L);
        assertThat(candidate.core().membership().isJoint()).isFalse();
        assertThat(candidate.core().lastIndex()).isEqualTo(noOp + 1);
    }

    @Test
    @DisplayName("lets a leader that is being removed lead until C_new is committed")
    void aRemovedLeaderLeadsUntilTheEnd() {
        TestServer leader = leader();
        change(leader, begin().remove(id(1)).promote(id(4)));
        syncAndAcknowledge(leader, 2, 3);
        assertThat(leader.core().role()).isEqualTo(RaftRole.LEADER);
        assertThat(voters(leader)).containsExactly(2L, 3L, 4L);

        syncAndAcknowledge(leader, 2);
        assertThat(leader.core().role())
                .as("one of three voters; the leader does not count")
                .isEqualTo(RaftRole.LEADER);
        acknowledge(leader, 4, leader.core().lastIndex());

        assertThat(leader.core().role()).isEqualTo(RaftRole.LEARNER);
    }

    @Test
    @DisplayName("lets a demoted server vote during the joint phase, and makes it a learner afterwards")
    void demotes() {
        TestServer leader = leader();
        change(leader, begin().demote(id(2)).demote(id(3)));
        assertThat(outgoing(leader)).containsExactly(1L, 2L, 3L);
        assertThat(learners(leader)).containsExactly(2L, 3L, 4L, 5L);

        syncAndAcknowledge(leader, 2);

        assertThat(voters(leader)).containsExactly(1L);
        assertThat(learners(leader)).containsExactly(2L, 3L, 4L, 5L);
    }

    @Test
    @DisplayName("begins only when all new voters have caught up")
    void newVotersCatchUpFirst() {
        TestServer leader = leader();
        change(leader, begin().addVoter(member(6)).addVoter(member(7)).remove(id(4)));
        assertThat(leader.core().membership().isJoint()).isFalse();
        assertThat(learners(leader)).containsExactly(4L, 5L, 6L, 7L);
        syncAndAcknowledge(leader, 2, 3);

        acknowledge(leader, 6, leader.core().lastIndex());
        assertThat(leader.core().membership().isJoint()).isFalse();
        acknowledge(leader, 7, leader.core().lastIndex());

        assertThat(voters(leader)).containsExactly(1L, 2L, 3L, 6L, 7L);
        assertThat(outgoing(leader)).containsExactly(1L, 2L, 3L);
        assertThat(learners(leader)).containsExactly(5L);
    }
}
