package io.balsa.raft.testkit.coverage;

import static io.balsa.raft.cluster.RaftRole.FOLLOWER;
import static io.balsa.raft.cluster.RaftRole.LEADER;
import static io.balsa.raft.cluster.RaftRole.LEARNER;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.entries;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.members;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.membershipEntry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("MembershipCountsTest: For memberships and transfers, a coverage watch counts")
class MembershipCountsTest {

    private static final long[] NO_SERVERS = {};
    private static final long[] ALL_FIVE = {1, 2, 3, 4, 5};

    private final WatchedCluster cluster = new WatchedCluster();

    private long count(Counter counter) {
        return cluster.count(counter);
    }

    private void commits(long leader, long term, EntryRun run) {
        cluster.ready(leader, LEADER, term)
                .appends(run)
                .commits(run.lastIndex())
                .runWithoutSync();
    }

    @Test
    @DisplayName("single-voter changes, promotions and demotions, but not the recording of a store id")
    void singleVoterChanges() {
        cluster.ready(1, LEADER, 1).announcesRole().runWithoutSync();
        Membership withLearner = members(ALL_FIVE, NO_SERVERS, new long[] {6});
        commits(1, 1, membershipEntry(1, 1, withLearner));
        commits(1, 1, membershipEntry(2, 1, members(new long[] {1, 2, 3, 4, 5, 6}, NO_SERVERS, NO_SERVERS)));
        commits(1, 1, membershipEntry(3, 1, withLearner));
        SortedMap<NodeId, Member> withStoreIds = new TreeMap<>();
        withLearner.members().forEach((id, member) -> withStoreIds.put(id, member.withStore(id.value())));
        commits(
                1,
                1,
                membershipEntry(
                        4,
                        1,
                        new Membership(withStoreIds, withLearner.voters(), new TreeSet<>(), withLearner.learners())));

        assertThat(count(Counter.SIMPLE_CHANGES)).isEqualTo(3);
        assertThat(count(Counter.LEARNERS_PROMOTED)).isEqualTo(1);
        assertThat(count(Counter.VOTERS_DEMOTED)).isEqualTo(1);
    }

    @Test
    @DisplayName("joint phases, and those that outlived their leader")
    void joint() {
        cluster.ready(1, LEADER, 1).announcesRole().runWithoutSync();
        commits(1, 1, membershipEntry(1, 1, members(new long[] {1, 2, 3}, ALL_FIVE, new long[] {4, 5})));
        commits(1, 1, membershipEntry(2, 1, members(new long[] {1, 2, 3}, NO_SERVERS, new long[] {4, 5})));
        assertThat(count(Counter.JOINT_SURVIVED)).isZero();

        EntryRun joint = membershipEntry(3, 1, members(ALL_FIVE, new long[] {1, 2, 3}, NO_SERVERS));
        commits(1, 1, joint);
        cluster.ready(2, LEADER, 2)
                .announcesRole()
                .appends(entries(1, 2, 1))
                .appends(joint)
                .commits(3)
                .runWithoutSync();
        commits(2, 2, membershipEntry(4, 2, members(ALL_FIVE, NO_SERVERS, NO_SERVERS)));

        assertThat(count(Counter.JOINT_ENTERED)).isEqualTo(2);
        assertThat(count(Counter.JOINT_LEFT)).isEqualTo(2);
        assertThat(count(Counter.JOINT_SURVIVED)).isEqualTo(1);
        assertThat(count(Counter.VOTERS_DEMOTED)).isEqualTo(2);
        assertThat(count(Counter.LEARNERS_PROMOTED)).isEqualTo(2);
        assertThat(count(Counter.SIMPLE_CHANGES)).isZero();
    }

    @Test
    @DisplayName("leaders that removed themselves, and removed servers that keep campaigning")
    void removed() {
        cluster.ready(1, LEADER, 1).announcesRole().runWithoutSync();
        EntryRun removal = membershipEntry(1, 1, members(new long[] {2, 3, 4, 5}, NO_SERVERS, NO_SERVERS));
        cluster.ready(1, LEADER, 1).appends(removal).runWithoutSync();
        PreVote preVote = new PreVote(1, NodeId.of(1), NodeId.of(2), new LogPosition(1, 1));
        cluster.ready(1, LEADER, 1).sends(preVote).runWithoutSync(); // not committed yet
        assertThat(count(Counter.REMOVED_SHOUTED)).isZero();

        cluster.ready(1, LEARNER, 1).commits(1).announcesRole().runWithoutSync();
        assertThat(count(Counter.LEADERS_REMOVED)).isEqualTo(1);
        assertThat(count(Counter.CHECK_QUORUM_STEP_DOWNS)).isZero();

        cluster.ready(1, FOLLOWER, 1).commits(1).sends(preVote).sends(preVote).runWithoutSync();
        cluster.ready(6, FOLLOWER, 1).sends(preVote).runWithoutSync(); // never was a member
        assertThat(count(Counter.REMOVED_SHOUTED)).isEqualTo(1);
    }

    @Test
    @DisplayName("truncations that dropped a membership")
    void truncated() {
        cluster.ready(1, FOLLOWER, 1)
                .appends(entries(1, 1, 1))
                .appends(membershipEntry(2, 1, members(ALL_FIVE, NO_SERVERS, new long[] {6})))
                .appends(entries(3, 4, 1))
                .runWithoutSync();
        cluster.ready(1, FOLLOWER, 2).appends(entries(4, 4, 2)).runWithoutSync();
        assertThat(count(Counter.TRUNCATIONS_OF_MEMBERSHIP)).isZero();

        cluster.ready(1, FOLLOWER, 3).appends(entries(2, 2, 3)).runWithoutSync();
        assertThat(count(Counter.TRUNCATIONS_OF_MEMBERSHIP)).isEqualTo(1);
        assertThat(count(Counter.TRUNCATIONS)).isEqualTo(2);
    }

    @Test
    @DisplayName("transfers that succeeded or timed out, but no other refusals")
    void transfers() {
        cluster.ready(1, FOLLOWER, 1)
                .notifies(new CoreEvent.TransferDone(1, NodeId.of(2)))
                .notifies(new CoreEvent.ChangeRefused(2, ChangeRefusal.TRANSFER_TIMED_OUT))
                .notifies(new CoreEvent.ChangeRefused(3, ChangeRefusal.NOT_LEADER))
                .runWithoutSync();

        assertThat(count(Counter.TRANSFERS)).isEqualTo(1);
        assertThat(count(Counter.TRANSFERS_ABORTED)).isEqualTo(1);
        assertThat(cluster.watch.coverage().of(Mark.CHANGE_REFUSAL_NOT_LEADER)).isEqualTo(1);
    }

    @Test
    @DisplayName("only known servers, and throws for an id outside the cluster's range")
    void rejectsUnknownServers() {
        assertThatThrownBy(() -> cluster.ready(8, FOLLOWER, 1).runWithoutSync()).isInstanceOf(RuntimeException.class);
    }
}
