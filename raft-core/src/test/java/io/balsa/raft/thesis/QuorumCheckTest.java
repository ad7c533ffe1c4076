package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ELECTION_TIMEOUT;
import static io.balsa.raft.internal.core.Setup.HEARTBEAT;
import static io.balsa.raft.thesis.Actions.REQUEST;
import static io.balsa.raft.thesis.Actions.begin;
import static io.balsa.raft.thesis.Actions.confirmLatestRound;
import static io.balsa.raft.thesis.Actions.id;
import static io.balsa.raft.thesis.Actions.member;
import static io.balsa.raft.thesis.Actions.refusal;
import static io.balsa.raft.thesis.Actions.syncAndAcknowledge;
import static io.balsa.raft.thesis.Actions.voters;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@DisplayName("QuorumCheckTest: A change that lowers the number of voters")
class QuorumCheckTest {

    private TestServer leader = Setup.cluster(3).log(1, 1).leader(1);

    private void request(MembershipChange change) {
        leader.handle(new Input.ChangeRequested(REQUEST, change));
    }

    private void passElectionTimeoutWithRepliesFrom(long... followers) {
        for (long waited = 0; waited < ELECTION_TIMEOUT; waited += HEARTBEAT) {
            confirmLatestRound(leader, followers);
            leader.advanceTime(HEARTBEAT);
        }
    }

    static Stream<MembershipChange> changesThatNeedVoter3() {
        return Stream.of(
                begin().remove(id(2)),
                begin().demote(id(2)),
                begin().remove(id(1)),
                begin().remove(id(1)).remove(id(2)));
    }

    @ParameterizedTest
    @MethodSource("changesThatNeedVoter3")
    @DisplayName("is refused if the remaining majority needs a voter that stopped just before the request")
    void isRefusedIfANeededVoterIsDown(MembershipChange change) {
        passElectionTimeoutWithRepliesFrom(2, 3);
        confirmLatestRound(leader, 2, 3);
        long lastIndex = leader.core().lastIndex();

        request(change);
        passElectionTimeoutWithRepliesFrom(2);

        assertThat(refusal(leader)).contains(ChangeRefusal.QUORUM_LOST);
        assertThat(leader.core().lastIndex()).isEqualTo(lastIndex);
        assertThat(leader.core().role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    @DisplayName("is refused by a new leader that has never heard from the needed voter")
    void isRefusedByANewLeader() {
        leader = Setup.cluster(3).log(1, 1).newlyElected(1);
        syncAndAcknowledge(leader, 2);

        request(begin().remove(id(2)));
        passElectionTimeoutWithRepliesFrom(2);

        assertThat(refusal(leader)).contains(ChangeRefusal.QUORUM_LOST);
    }

    @Test
    @DisplayName("removes the voter that is down")
    void removesTheSilentVoter() {
        request(begin().remove(id(3)));

        confirmLatestRound(leader, 2);

        assertThat(voters(leader)).containsExactly(1L, 2L);
    }

    @Test
    @DisplayName("goes ahead if the needed voter replies within an election timeout")
    void waitsForASlowVoter() {
        request(begin().remove(id(2)));
        confirmLatestRound(leader, 2);
        leader.advanceTime(HEARTBEAT);
        assertThat(voters(leader)).containsExactly(1L, 2L, 3L);

        confirmLatestRound(leader, 3);

        assertThat(voters(leader)).containsExactly(1L, 3L);
    }

    @Test
    @DisplayName("differs from a replacement, which goes ahead as soon as the new voter has caught up")
    void aReplacementNeedsNoCheck() {
        request(begin().remove(id(2)).addVoter(member(4)));

        syncAndAcknowledge(leader, 2, 4);

        assertThat(voters(leader)).containsExactly(1L, 3L, 4L);
    }

    @Test
    @DisplayName("is refused like a catch-up that has timed out, if it has already added a learner")
    void saysThatItsLearnerStays() {
        request(begin().remove(id(1)).remove(id(2)).addVoter(member(4)));
        syncAndAcknowledge(leader, 2, 4);

        passElectionTimeoutWithRepliesFrom(2, 4);

        assertThat(refusal(leader)).contains(ChangeRefusal.CATCH_UP_TIMED_OUT);
        assertThat(leader.core().membership().learners()).containsExactly(id(4));
    }

    @Test
    @DisplayName("blocks a second change during the check, so that two removals cannot pass together")
    void blocksOtherChanges() {
        request(begin().remove(id(2)));

        request(begin().remove(id(3)));

        assertThat(refusal(leader)).contains(ChangeRefusal.CHANGE_IN_PROGRESS);
    }

    @Test
    @DisplayName("does not block the removal of the silent voter after it was refused")
    void endsWithItsRefusal() {
        request(begin().remove(id(2)));
        passElectionTimeoutWithRepliesFrom(2);

        request(begin().remove(id(3)));
        confirmLatestRound(leader, 2);

        assertThat(voters(leader)).containsExactly(1L, 2L);
    }
}
