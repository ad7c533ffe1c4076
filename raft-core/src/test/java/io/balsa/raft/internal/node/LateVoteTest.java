package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.MessageCodec;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.transport.Frame;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("LateVoteTest: A vote that arrives late")
final class LateVoteTest {

    @AutoClose
    private final SteppedCluster cluster =
            new SteppedCluster(3, SteppedNode.config().build());

    private long candidate;
    private long term;
    private List<Frame> votes;

    @BeforeEach
    void delayTheVotesOfATransfer() {
        long leader = cluster.awaitLeader();
        candidate = cluster.follower();
        cluster.advance(Duration.ofSeconds(1));
        assertThat(cluster.propose(leader, "acknowledged")).isCompleted();
        cluster.loses = RequestVoteReply.class::isInstance;
        var _ = cluster.node(leader).transferLeadership(candidate);
        awaitCampaign();
        term = cluster.node(candidate).status().term();
        votes = List.copyOf(cluster.lost);
        assertThat(votes)
                .hasSize(2)
                .allMatch(frame ->
                        MessageCodec.decode(frame.joined()) instanceof RequestVoteReply vote && vote.granted());
        cluster.loses = message -> true;
    }

    @Test
    void electsItsCandidate() {
        votes.forEach(cluster::deliver);

        assertThat(cluster.node(candidate).status().isLeader()).isTrue();
    }

    @Test
    void findsNoCandidateInANewStoreThatHasOnlyTheFirstEntry() {
        cluster.stop(candidate);
        cluster.wipe(candidate);
        cluster.start(candidate);
        cluster.deliver(firstEntry());
        cluster.advance(Duration.ofSeconds(10));

        votes.forEach(cluster::deliver);

        assertThat(cluster.node(candidate).status().lastIndex()).isOne();
        assertThat(cluster.node(candidate).status().role()).isEqualTo(RaftRole.FOLLOWER);
    }

    @Test
    void doesNotElectAnEarlierReleasesStoreThatHasReplacedItsCandidate() {
        cluster.stop(candidate);
        cluster.stores.put(candidate, unmarkedStoreWithFirstEntry());
        cluster.start(candidate);
        awaitCampaign();
        assertThat(cluster.node(candidate).status().term()).isEqualTo(term);
        assertThat(cluster.node(candidate).status().lastIndex()).isOne();

        votes.forEach(cluster::deliver);

        assertThat(cluster.node(candidate).status().role()).isEqualTo(RaftRole.CANDIDATE);
        cluster.loses = message -> false;
        cluster.advance(Duration.ofSeconds(20));
        assertThat(cluster.applied(candidate)).containsExactly("acknowledged");
    }

    private AppendEntries firstEntry() {
        return cluster.sent(AppendEntries.class).stream()
                .filter(append -> append.to().value() == candidate && append.lastIndex() == 1)
                .findFirst()
                .orElseThrow();
    }

    /** Earlier releases neither mark a store nor name stores in the first entry, so the store campaigns. */
    private MemoryStorage unmarkedStoreWithFirstEntry() {
        return SteppedCluster.unmarkedStore(candidate, firstEntry().runs().get(0));
    }

    private void awaitCampaign() {
        for (int i = 0; i < 100 && cluster.node(candidate).status().role() != RaftRole.CANDIDATE; i++) {
            cluster.advance(Duration.ofMillis(50));
        }
        assertThat(cluster.node(candidate).status().role()).isEqualTo(RaftRole.CANDIDATE);
    }
}
