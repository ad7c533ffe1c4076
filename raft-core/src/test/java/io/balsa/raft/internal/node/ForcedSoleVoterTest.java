package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NotLeaderException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.core.message.LeaderProbe;
import io.balsa.raft.internal.core.message.LeaderReply;
import io.balsa.raft.internal.core.message.LevelProbe;
import io.balsa.raft.internal.core.message.LevelReply;
import io.balsa.raft.internal.core.message.MessageCodec;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.StoredState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("ForcedSoleVoterTest: A restored or forced sole voter")
final class ForcedSoleVoterTest {

    private static final Duration MANY_TIMEOUTS = Duration.ofSeconds(20);

    @AutoClose
    private SteppedCluster cluster;

    @Test
    void isUnreadyAndRefusesCommandsWhileItsPeersLeadClustersOfTheirOwn() {
        start(true);
        force(1, 2, 3);
        List.of(1, 2, 3)
                .forEach(id -> assertThat(healthWithForeignPeer(id).ready()).isFalse());
        List.of(1, 2, 3).forEach(this::assertRefusesCommands);

        cluster.stop(2);
        cluster.stop(3);
        cluster.advance(MANY_TIMEOUTS);

        assertThat(cluster.node(1).health()).isEqualTo(new RaftHealth(true, true, List.of()));
        assertAcceptsCommands(1);
        assertThat(cluster.applied(1)).containsExactly("accepted");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("long")
    void isUnreadyBesideTheOldClusterButNotBesideItsStaleLeader(boolean checkQuorum) {
        start(checkQuorum);
        long forced = cluster.follower();
        long other = 6 - forced - cluster.awaitLeader();
        force(forced);
        assertThat(healthWithForeignPeer(forced).ready()).isFalse();
        assertRefusesCommands(forced);
        assertThat(cluster.node(other).health().ready()).isTrue();
        assertAcceptsCommands(6 - forced - other);

        cluster.stop(other);
        cluster.advance(MANY_TIMEOUTS);

        assertThat(healthWithForeignPeer(forced).ready()).isTrue();
        assertAcceptsCommands(forced);
    }

    @Test
    @Tag("long")
    void keepsServingBesideALaterCopyOfItself() {
        start(true);
        cluster.stop(2);
        cluster.stop(3);
        cluster.wipe(2);
        force(1);
        cluster.start(2);
        var added = cluster.node(1).membership().addLearner(2, "local:2");
        cluster.advance(MANY_TIMEOUTS);
        assertThat(added).isCompleted();

        force(2);

        assertRefusesCommands(2);
        var removed = cluster.node(1).membership().remove(2);
        cluster.advance(MANY_TIMEOUTS);
        assertThat(removed).isCompleted();
        assertThat(healthWithForeignPeer(1).ready()).isTrue();
        assertAcceptsCommands(1);
    }

    @Test
    @Tag("long")
    void noticesALeaderByItsHeartbeatsAlone() {
        start(true);
        long forced = cluster.follower();
        cluster.loses = LevelProbe.class::isInstance;

        force(forced);

        assertThat(healthWithForeignPeer(forced).ready()).isFalse();
    }

    @Test
    void takesNoEmptyOrJoiningPeerForAForeignOne() {
        start(true);
        cluster.stop(2);
        cluster.stop(3);
        cluster.wipe(2);
        force(1);
        cluster.start(2);
        cluster.advance(MANY_TIMEOUTS);

        var added = cluster.node(1).membership().addLearner(2, "local:2");
        cluster.advance(Duration.ofSeconds(2));

        assertThat(added).isCompleted();
        assertThat(cluster.node(1).health()).isEqualTo(new RaftHealth(true, true, List.of()));
    }

    @Test
    void usesTheDocumentedNonces() {
        NodeId one = NodeId.of(1);
        NodeId two = NodeId.of(2);

        assertThat(MessageCodec.encode(new LeaderProbe(one, two)))
                .isEqualTo(MessageCodec.encode(new LevelProbe(one, two, 0x204C45414445523FL)));
        assertThat(MessageCodec.encode(new LeaderReply(one, two, true)))
                .isEqualTo(MessageCodec.encode(new LevelReply(one, two, 0x204C454144455240L)));
    }

    private void start(boolean checkQuorum) {
        cluster = new SteppedCluster(
                3, SteppedNode.config().preVote(true).checkQuorum(checkQuorum).build());
        cluster.advance(MANY_TIMEOUTS);
    }

    private void force(long... ids) {
        for (long id : ids) {
            NodeIdentity identity = cluster.node(id).identity();
            cluster.stop(id);
            MemoryStorage store = cluster.stores.get(id);
            StoredState stored = store.open(identity, SteppedNode.voters(1, 2, 3));
            Member self = Member.of(id, "local:" + id).withStore(identity.storeId());
            long term = stored.hardState().currentTerm() + 1;
            store.writeHardState(new HardState(term, Optional.empty()));
            store.append(EntryRun.of(
                    stored.last().index() + 1,
                    term,
                    EntryKind.MEMBERSHIP,
                    List.of(Membership.ofVoters(List.of(self)).encode())));
            store.sync();
            store.close();
            cluster.start(id);
        }
        cluster.advance(MANY_TIMEOUTS);
    }

    private void assertRefusesCommands(long id) {
        var refused = cluster.propose(id, "refused");
        cluster.advance(Duration.ofMillis(100));

        assertThat(refused)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(NotLeaderException.class)
                .withMessageContaining("there are two clusters");
    }

    private void assertAcceptsCommands(long id) {
        var accepted = cluster.propose(id, "accepted");
        cluster.advance(Duration.ofMillis(100));

        assertThat(accepted).isCompleted();
    }

    private RaftHealth healthWithForeignPeer(long id) {
        RaftHealth health = cluster.node(id).health();
        assertThat(health.problems())
                .extracting(RaftHealth.Problem::kind)
                .containsOnly(RaftHealth.Kind.FOREIGN_HISTORY);
        return health;
    }
}
