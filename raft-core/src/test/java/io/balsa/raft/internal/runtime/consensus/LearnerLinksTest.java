package io.balsa.raft.internal.runtime.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LearnerLinksTest {

    private static final Membership MEMBERSHIP = Membership.of(members(1, 3), members(4, 53));

    @Test
    void aVoterContactsAllMembers() {
        assertThat(LearnerLinks.onDemand(MEMBERSHIP, NodeId.of(1))).isEmpty();
        assertThat(LearnerLinks.contacts(MEMBERSHIP, NodeId.of(1), 0)).hasSize(52);
    }

    @Test
    void aLearnerAsksTheVotersAndTheLearnersAfterItself() {
        assertThat(LearnerLinks.contacts(MEMBERSHIP, NodeId.of(52), 0))
                .extracting(NodeId::value)
                .containsExactly(1L, 2L, 3L, 4L, 53L);
    }

    @Test
    void successiveTurnsReachEveryLearner() {
        Set<NodeId> asked = new TreeSet<>();

        for (int turn = 0; turn < 25; turn++) {
            asked.addAll(LearnerLinks.contacts(MEMBERSHIP, NodeId.of(20), turn));
        }

        assertThat(asked).hasSize(52).doesNotContain(NodeId.of(20));
    }

    @Test
    void aVoterThatIsBeingDemotedKeepsItsLinks() {
        Membership after = Membership.of(members(1, 2), members(3, 5));
        Membership joint = new Membership(after.members(), after.voters(), MEMBERSHIP.voters(), after.learners());

        assertThat(LearnerLinks.onDemand(joint, NodeId.of(3))).isEmpty();
        assertThat(LearnerLinks.onDemand(joint, NodeId.of(4))).containsExactly(NodeId.of(5));
    }

    private static List<Member> members(long first, long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(id -> Member.of(id, "local:" + id))
                .toList();
    }
}
