package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.ONE;
import static io.balsa.raft.internal.node.SteppedNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.Levels;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.LevelProbe;
import io.balsa.raft.internal.core.message.LevelReply;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("OlderPeersTest: Peers and data of earlier releases")
final class OlderPeersTest {

    private static final List<Long> ALL = List.of(1L, 2L, 3L);
    private static final Duration WHILE = Duration.ofSeconds(5);
    private static final SupportedLevels RELEASE_8 = new SupportedLevels(6, 1, 1);

    @AutoClose
    private SteppedCluster cluster;

    private void create(SupportedLevels levels) {
        cluster = new SteppedCluster(
                SteppedNode.voters(1, 2, 3), SteppedNode.config().preVote(true).build(), levels, parts -> parts);
    }

    /** Leaves the cluster on this release, with a log that was begun at this library level. */
    private void upgradeTogetherFrom(int level) {
        create(new SupportedLevels(level, 1, 1));
        assertThat(cluster.propose(cluster.awaitLeader(), "old")).isCompleted();
        ALL.forEach(cluster::stop);
        cluster.levels = SupportedLevels.DEFAULT;
        ALL.forEach(cluster::start);
        cluster.awaitLeader();
        cluster.advance(WHILE);
    }

    private void restart(long id, SupportedLevels levels) {
        cluster.stop(id);
        cluster.levels = levels;
        cluster.start(id);
        cluster.advance(WHILE);
    }

    private static void assertRefuses(RaftNode node, long peer) {
        assertThat(node.health().problems())
                .filteredOn(problem -> problem.kind() == RaftHealth.Kind.LEVEL_NOT_SUPPORTED)
                .extracting(RaftHealth.Problem::sentence)
                .contains("node " + peer + " runs a release before 9, so this node ignores it;"
                        + " stop all nodes and upgrade them together, or go through release 9");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void anExistingClusterKeepsItsLevel(int level) {
        upgradeTogetherFrom(level);

        assertThat(cluster.propose(cluster.awaitLeader(), "new")).isCompleted();
        cluster.advance(WHILE);

        for (long id : ALL) {
            assertThat(cluster.node(id).levels()).contains(new Levels(level, 1));
            assertThat(cluster.applied(id)).containsExactly("old", "new");
            assertThat(cluster.node(id).health().problems()).isEmpty();
        }
    }

    /** At level 1, the log has no history id, so no frame has a header. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 6})
    @Tag("long")
    void aNodeThatIsUpgradedAloneFollowsNoOlderLeader(int level) {
        create(new SupportedLevels(level, 1, 1));
        cluster.awaitLeader();
        ALL.forEach(id -> restart(id, level == 1 ? SupportedLevels.BASELINE : RELEASE_8));
        long leader = cluster.awaitLeader();
        long upgraded = cluster.follower();

        restart(upgraded, SupportedLevels.DEFAULT);
        assertThat(cluster.propose(leader, "later")).isCompleted();
        cluster.advance(WHILE);

        assertRefuses(cluster.node(upgraded), leader);
        assertThat(cluster.node(upgraded).health().ready()).isFalse();
        assertThat(cluster.applied(upgraded)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 6})
    void aFollowerThatIsRolledBackTooFarCountsOnlyOnceItIsUpgradedAgain(int level) {
        upgradeTogetherFrom(level);
        long leader = cluster.awaitLeader();
        long old = cluster.follower();

        restart(old, RELEASE_8);
        cluster.stop(6 - leader - old);
        CompletableFuture<Applied> command = cluster.propose(leader, "new");

        assertRefuses(cluster.node(leader), old);
        assertThat(command).isNotDone();
        assertThat(cluster.node(old).health().ready()).isFalse();

        restart(old, SupportedLevels.DEFAULT);

        assertThat(cluster.propose(cluster.awaitLeader(), "last")).isCompleted();
    }

    @Test
    void anOlderAcknowledgementDoesNotPassOnTheRoutinePath() {
        try (SteppedNode leader = new SteppedNode(2).start().lead()) {
            leader.warmUp();
            CompletableFuture<Applied> command = leader.propose("x");
            leader.agents.runAll();
            MessageHeader own = leader.transport.lastStamp;

            leader.transport.receive(
                    new MessageHeader(own.history(), true, own.levels(), RELEASE_8, 0, 0, Readiness.READY),
                    new AppendEntriesAccepted(
                            leader.status().term(), TWO, ONE, leader.status().lastIndex()));
            leader.agents.runAll();

            assertThat(command).isNotDone();
            assertRefuses(leader.node, 2);
        }
    }

    @Test
    void theProblemEndsWhenTheOlderProcessIsGoneOrUpgraded() {
        try (SteppedNode node = new SteppedNode(3).start().lead()) {
            LevelReply fromTwo = new LevelReply(TWO, ONE, LevelProbe.NO_SURVEY);
            node.transport.receiveUnstamped(fromTwo);
            node.transport.receiveUnstamped(new LevelReply(SteppedNode.THREE, ONE, LevelProbe.NO_SURVEY));
            node.agents.runAll();
            assertRefuses(node.node, 2);

            node.transport.receiver().onUnreachable(SteppedNode.THREE);
            node.receive(fromTwo);

            assertThat(node.node.health().has(RaftHealth.Kind.LEVEL_NOT_SUPPORTED))
                    .isFalse();
        }
    }

    @Test
    void release1IsKnownByItsReplyWithoutAStamp() {
        try (SteppedNode leader = new SteppedNode(3).start().lead()) {
            leader.transport.receiveUnstamped(new LevelReply(SteppedNode.THREE, ONE, LevelProbe.NO_SURVEY));
            leader.agents.runAll();

            assertRefuses(leader.node, 3);
        }
    }
}
