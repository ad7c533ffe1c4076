package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ONE;
import static io.balsa.raft.internal.core.Setup.THREE;
import static io.balsa.raft.internal.core.Setup.TWO;
import static io.balsa.raft.internal.core.Setup.acknowledge;
import static io.balsa.raft.internal.core.Setup.append;
import static io.balsa.raft.internal.core.Setup.run;
import static io.balsa.raft.thesis.Actions.begin;
import static io.balsa.raft.thesis.Actions.change;
import static io.balsa.raft.thesis.Actions.coreEvents;
import static io.balsa.raft.thesis.Actions.id;
import static io.balsa.raft.thesis.Actions.leaderWithLearner;
import static io.balsa.raft.thesis.Actions.learners;
import static io.balsa.raft.thesis.Actions.member;
import static io.balsa.raft.thesis.Actions.membershipEntry;
import static io.balsa.raft.thesis.Actions.ofVoters;
import static io.balsa.raft.thesis.Actions.syncAndAcknowledge;
import static io.balsa.raft.thesis.Actions.voters;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.storage.LogPosition;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Section 4.1: one server at a time. */
@DisplayName("Section4_1_MembershipTest: Section 4.1: a change of one server")
class Section4_1_MembershipTest {

    @Test
    @DisplayName("takes effect as soon as it is added to the leader's log")
    void takesEffectWhenAppended() {
        TestServer leader = leaderWithLearner();

        change(leader, begin().promote(id(4)));

        assertThat(voters(leader)).containsExactly(1L, 2L, 3L, 4L);
        assertThat(leader.core().membershipIndex()).isEqualTo(leader.core().lastIndex());
        assertThat(coreEvents(leader, CoreEvent.ChangeDone.class)).isEmpty();
    }

    @Test
    @DisplayName("is committed using a majority of the new configuration")
    void needsTheNewMajority() {
        TestServer leader = leaderWithLearner();
        change(leader, begin().promote(id(4)));
        leader.sync();
        long index = leader.core().lastIndex();

        acknowledge(leader, 2, index);
        assertThat(leader.core().commitIndex()).isLessThan(index);
        acknowledge(leader, 4, index);

        assertThat(leader.core().commitIndex()).isEqualTo(index);
        assertThat(coreEvents(leader, CoreEvent.ChangeDone.class))
                .containsExactly(
                        new CoreEvent.ChangeDone(Actions.REQUEST, leader.core().membership(), index));
    }

    @Test
    @DisplayName("takes effect as soon as it is added to a follower's log")
    void takesEffectAtFollowers() {
        TestServer follower = Setup.cluster(3).server(2);

        follower.receive(append(1, LogPosition.ZERO, 0, membershipEntry(1, 1, ofVoters(1, 2))));

        assertThat(voters(follower)).containsExactly(1L, 2L);
        assertThat(coreEvents(follower, CoreEvent.MembershipChanged.class)).hasSize(1);
    }

    @Test
    @DisplayName("is undone when its entry is truncated")
    void isUndoneByTruncation() {
        TestServer follower = Setup.cluster(3).server(2);
        follower.receive(append(1, LogPosition.ZERO, 0, membershipEntry(1, 1, ofVoters(1, 2))));

        follower.receive(new AppendEntries(2, THREE, TWO, LogPosition.ZERO, List.of(run(1, 2, "x")), 0));

        assertThat(voters(follower)).containsExactly(1L, 2L, 3L);
    }

    @Test
    @DisplayName("stays in effect after a restart, committed or not")
    void survivesARestart() {
        TestServer follower = Setup.cluster(3).server(2);
        follower.receive(append(1, LogPosition.ZERO, 0, membershipEntry(1, 1, ofVoters(1, 2))));
        follower.sync();

        follower.restartWithSeed(1);

        assertThat(voters(follower)).containsExactly(1L, 2L);
        assertThat(follower.core().membershipIndex()).isEqualTo(1);
    }

    @Test
    @DisplayName("may begin once the previous change is committed")
    void beginsAfterThePreviousChangeCommits() {
        TestServer leader = leaderWithLearner();
        change(leader, begin().demote(id(3)));
        change(leader, begin().promote(id(4)));
        assertThat(Actions.refusal(leader)).contains(ChangeRefusal.CHANGE_IN_PROGRESS);
        syncAndAcknowledge(leader, 2);

        acknowledge(leader, 4, leader.core().lastIndex());
        change(leader, begin().promote(id(4)));

        assertThat(voters(leader)).containsExactly(1L, 2L, 4L);
    }

    @Test
    @DisplayName("needs no joint phase if it changes only learners and addresses")
    void changingLearnersNeedsNoJointPhase() {
        TestServer leader = leaderWithLearner();

        change(leader, begin().addLearner(member(5)).addLearner(member(6)).remove(id(4)));

        assertThat(learners(leader)).containsExactly(5L, 6L);
        assertThat(leader.core().membership().isJoint()).isFalse();
        assertThat(leader.takeSent(AppendEntries.class).stream().map(AppendEntries::to))
                .contains(id(5), id(6), id(4));
    }

    @Test
    @DisplayName("has an unknown outcome if the leader is deposed before it commits")
    void isUnknownWhenDeposed() {
        TestServer leader = leaderWithLearner();
        change(leader, begin().demote(id(3)));

        leader.receive(new Heartbeat(9, TWO, ONE, 0, 1));

        assertThat(coreEvents(leader, CoreEvent.ChangeUnknown.class))
                .containsExactly(new CoreEvent.ChangeUnknown(Actions.REQUEST));
    }
}
