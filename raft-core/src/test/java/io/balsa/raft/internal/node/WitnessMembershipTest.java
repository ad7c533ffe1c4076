package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.assertRefused;
import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.MembershipAdmin;
import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.WitnessFloor;
import io.balsa.raft.transport.Frame;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No membership change gives a group two witnesses, or leaves committed entries with too few full voters. */
class WitnessMembershipTest {

    private static final long NEW = 4;

    @AutoClose
    private WitnessCluster cluster;

    private long leader;

    private void start(int size, long... witnesses) {
        cluster = new WitnessCluster(size, witnesses);
        leader = cluster.leader();
        cluster.write(30);
    }

    private MembershipAdmin admin() {
        return cluster.node(leader).membership();
    }

    private void startNewWitness() {
        cluster.witnesses.add(NEW);
        cluster.stepped.start(NEW);
    }

    private static MembershipChange swap(long leaving) {
        return MembershipChange.begin().promote(NodeId.of(NEW)).remove(NodeId.of(leaving));
    }

    private List<Long> followers() {
        return cluster.voters().stream().filter(id -> id != leader).toList();
    }

    @Test
    void anAddedSecondWitnessStaysALearner() {
        start(3, 3);
        startNewWitness();

        var added = cluster.ended(admin().addVoter(NEW, "local:4"));
        var promoted = cluster.ended(admin().promote(NEW));

        assertThat(failureOf(added)).hasMessageContainingAll("both witnesses", "stays a learner");
        assertRefused(promoted, ChangeRefusal.TOO_MANY_MEMBERS);
        assertThat(cluster.voters()).containsExactly(1L, 2L, 3L);
    }

    @Test
    void aNewLeaderKnowsTheWitnessThatItHasNeverHeard() {
        start(3, 3);
        cluster.stepped.stop(3);
        leader = cluster.ended(cluster.node(leader).transferLeadership()).join().value();
        startNewWitness();

        assertThat(failureOf(cluster.ended(admin().addVoter(NEW, "local:4")))).hasMessageContaining("both witnesses");
    }

    @Test
    void oneChangeSwapsTheWitness() {
        start(3, 3);
        startNewWitness();

        assertThat(cluster.ended(admin().replace(3, NEW, "local:4"))).isCompleted();
        assertThat(cluster.voters()).containsExactly(1L, 2L, NEW);
    }

    @Test
    @Tag("long")
    void whileAReplicaIsDownOnlyAFullVoterReplacesTheWitness() {
        start(3, 3);
        cluster.stepped.stop(3 - leader);
        cluster.write(30);
        startNewWitness();
        cluster.stepped.start(5);

        var byWitness = cluster.ended(admin().replace(3, NEW, "local:4"));
        var byFullVoter = cluster.ended(admin().replace(3, 5, "local:5"));

        assertRefused(byWitness, ChangeRefusal.CATCH_UP_TIMED_OUT);
        assertThat(byFullVoter).isCompleted();
        assertThat(cluster.voters()).containsExactly(1L, 2L, 5L);
    }

    @Test
    void aReplacedWitnessReportsNoHeldLog() {
        start(3, 3);
        cluster.stepped.loses = WitnessFloor.class::isInstance;
        cluster.advance(20);
        List<String> before = cluster.problems(3, Kind.WITNESS);
        cluster.stepped.start(NEW);

        var replaced = cluster.ended(admin().replace(3, NEW, "local:4"));
        cluster.advance(1);

        assertThat(before).hasSize(1);
        assertThat(replaced).isCompleted();
        assertThat(cluster.problems(3, Kind.NO_MEMBER)).hasSize(1);
        assertThat(cluster.problems(3, Kind.WITNESS)).isEmpty();
    }

    @Test
    @Tag("long")
    void aDeadReplicaIsReplacedWhileTheWitnessIsNearlyFull() {
        start(3, 3);
        cluster.stepped.stop(3 - leader);
        cluster.write(30);
        cluster.witnessFreeBytes = 1 << 20;
        cluster.advance(12);
        cluster.stepped.start(NEW);

        var replaced = cluster.ended(admin().replace(3 - leader, NEW, "local:4"));
        cluster.advance(4);
        cluster.write(1);

        assertThat(replaced).isCompleted();
        assertThat(cluster.firstLogIndex(3)).isGreaterThan(60);
        cluster.assertHasEveryWrite(NEW);
    }

    @Test
    void anEmptiedMemberGetsNoVoteAsASecondWitnessAndSaysWhy() {
        start(3, 3);
        long second = 3 - leader;
        cluster.witnesses.add(second);

        cluster.restartEmpty(second);
        cluster.advance(20);

        assertThat(cluster.voters()).containsExactly(leader, 3L);
        assertThat(cluster.node(second).health().ready()).isFalse();
        assertThat(cluster.node(second).health().problems())
                .singleElement()
                .matches(problem -> problem.sentence().contains("node 3 is the group's witness already"));
        assertThat(cluster.problems(leader, Kind.WITNESS))
                .anyMatch(sentence -> sentence.contains("gets no vote"))
                .anyMatch(sentence -> sentence.startsWith("only one voter has the state"));
    }

    @Test
    void onlyOneOfTwoInitialWitnessesKeepsItsVote() {
        start(5, 4, 5);

        cluster.advance(10);

        assertThat(cluster.voters()).containsExactly(1L, 2L, 3L, 4L);
        assertThat(cluster.problems(5, Kind.WITNESS)).hasSize(1);
    }

    @Test
    void onlyADemotionLeavesASingleFullVoter() {
        start(3, 3);

        var removal = cluster.ended(admin().remove(3 - leader));
        var demotion = cluster.ended(admin().demote(3 - leader));
        var last = cluster.ended(admin().demote(leader));

        assertRefused(removal, ChangeRefusal.LAST_VOTER);
        assertThat(failureOf(removal)).hasMessageContaining("demote it first");
        assertThat(demotion).isCompleted();
        assertRefused(last, ChangeRefusal.LAST_VOTER);
        assertThat(cluster.ended(admin().remove(3 - leader))).isCompleted();
    }

    @Test
    void aWitnessReplacesAFullVoterOnlyOnceTheLaggingOneHasCaughtUp() {
        start(3);
        long lagging = followers().get(0);
        long leaving = followers().get(1);
        cluster.stepped.loses = message -> message.to().value() == lagging
                && (message instanceof AppendEntries || message instanceof InstallSnapshot);
        cluster.write(30);
        startNewWitness();

        CompletableFuture<Membership> replaced = admin().replace(leaving, NEW, "local:4");
        cluster.advance(5);
        List<Long> meanwhile = cluster.voters();
        cluster.write(1);
        cluster.stepped.loses = message -> false;

        assertThat(meanwhile).containsExactly(1L, 2L, 3L);
        assertThat(cluster.ended(replaced)).isCompleted();
        cluster.assertHasEveryWrite(lagging);
    }

    @Test
    void aReplacementEndsUnderLoadAlthoughBothRemainingFollowersAlwaysTrail() {
        start(3);
        long near = followers().get(0);
        startNewWitness();
        assertThat(cluster.ended(admin().addLearner(NEW, "local:4"))).isCompleted();
        cluster.advance(2);
        cluster.stepped.loses = message ->
                message instanceof AppendEntriesAccepted && message.from().value() != near;
        cluster.write(1);

        CompletableFuture<Membership> replaced = admin().change(swap(near));
        for (int i = 0; i < 8; i++) {
            List<Frame> delayed = List.copyOf(cluster.stepped.lost);
            cluster.stepped.lost.clear();
            var _ = cluster.stepped.propose(leader, "load");
            delayed.forEach(cluster.stepped::deliver);
        }

        assertThat(replaced).isCompleted();
    }

    @Test
    void commitsResumeIfTheTrailingVoterStopsDuringTheHold() {
        start(3);
        long near = followers().get(0);
        startNewWitness();
        assertThat(cluster.ended(admin().addLearner(NEW, "local:4"))).isCompleted();
        cluster.advance(2);
        cluster.stepped.loses = message ->
                message instanceof AppendEntriesAccepted && message.from().value() != near;
        cluster.write(1);
        var _ = admin().change(swap(near));
        cluster.stepped.settle();

        var held = cluster.stepped.propose(leader, "held");
        boolean wasHeld = !held.isDone();
        cluster.stepped.advance(Duration.ofMillis(700));

        assertThat(wasHeld).isTrue();
        assertThat(held).isCompleted();
        assertThat(cluster.stepped.propose(leader, "later")).isCompleted();
    }
}
