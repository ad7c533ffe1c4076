package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ELECTION_TIMEOUT;
import static io.balsa.raft.internal.core.Setup.HEARTBEAT;
import static io.balsa.raft.internal.core.Setup.ONE;
import static io.balsa.raft.internal.core.Setup.THREE;
import static io.balsa.raft.internal.core.Setup.TWO;
import static io.balsa.raft.internal.core.Setup.append;
import static io.balsa.raft.internal.core.Setup.storeOf;
import static io.balsa.raft.thesis.Actions.begin;
import static io.balsa.raft.thesis.Actions.change;
import static io.balsa.raft.thesis.Actions.id;
import static io.balsa.raft.thesis.Actions.membershipEntry;
import static io.balsa.raft.thesis.Actions.ofVoters;
import static io.balsa.raft.thesis.Actions.replyToHeartbeat;
import static io.balsa.raft.thesis.Actions.transfer;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.storage.LogPosition;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Section 6.4.1: reads that rely on clocks. */
@DisplayName("Section6_4_1_LeaseTest: Section 6.4.1: leases")
class Section6_4_1_LeaseTest {

    private static final long LEASE = ELECTION_TIMEOUT * 9 / 10;

    /** The leader of three servers, which has just sent a heartbeat round and has no reply yet. */
    private static TestServer leader(Setup setup) {
        TestServer leader = setup.leases(LEASE).leader(1);
        leader.advanceTime(HEARTBEAT);
        return leader;
    }

    private static long lastRound(TestServer leader) {
        List<Heartbeat> sent = leader.takeSent(Heartbeat.class);
        return sent.get(sent.size() - 1).round();
    }

    /** Submits a read and returns the resulting notices. There are none if the read waits for a heartbeat round. */
    private static List<CoreEvent> read(TestServer leader) {
        leader.takeCoreEvents();
        leader.handle(new Input.ReadRequested(5, /* lease= */ true));
        return leader.takeCoreEvents();
    }

    private static boolean readsAtOnce(TestServer leader) {
        return read(leader).stream().anyMatch(CoreEvent.LeaseReady.class::isInstance);
    }

    // --- the leader ---

    @Test
    @DisplayName("a leader whose heartbeat a majority acknowledged serves reads locally until its lease ends")
    void readsAtOnce() {
        TestServer leader = leader(Setup.cluster(3));
        long sent = leader.nowNanos();
        replyToHeartbeat(leader, 2, lastRound(leader), /* storeId= */ 0);

        assertThat(read(leader))
                .containsExactly(new CoreEvent.LeaseReady(5, leader.core().commitIndex(), sent + LEASE));
        assertThat(leader.takeSent(Heartbeat.class)).isEmpty();
    }

    @Test
    @DisplayName("the lease counts from when a round was sent, not from the replies")
    void countsFromWhenTheRoundWasSent() {
        TestServer leader = leader(Setup.cluster(3));
        long round = lastRound(leader);
        leader.advanceTime(LEASE / 2);
        replyToHeartbeat(leader, 2, /* round= */ 0, /* storeId= */ 0);
        leader.advanceTime(LEASE / 2 - 1);
        replyToHeartbeat(leader, 2, round, /* storeId= */ 0);
        assertThat(readsAtOnce(leader)).isTrue();

        leader.advanceTime(1);

        assertThat(readsAtOnce(leader)).isFalse();
    }

    @Test
    @DisplayName("a reply to an old round does not renew the lease")
    void anOldRoundGivesNoLease() {
        TestServer leader = leader(Setup.cluster(3));
        long old = lastRound(leader);
        for (int i = 0; i < 5; i++) {
            leader.advanceTime(HEARTBEAT);
            replyToHeartbeat(leader, 2, old, /* storeId= */ 0);
        }

        assertThat(readsAtOnce(leader)).isFalse();
    }

    @Test
    @DisplayName("replies from a minority give no lease")
    void needsAMajority() {
        TestServer leader = leader(Setup.cluster(5));

        replyToHeartbeat(leader, 2, lastRound(leader), /* storeId= */ 0);

        assertThat(readsAtOnce(leader)).isFalse();
    }

    @Test
    @DisplayName("a leader that has committed nothing in its term has no lease")
    void needsAnEntryOfItsTerm() {
        TestServer leader = Setup.cluster(3).leases(LEASE).newlyElected(1);
        replyToHeartbeat(leader, 2, /* round= */ 1, /* storeId= */ 0);

        assertThat(readsAtOnce(leader)).isFalse();
    }

    @Test
    @DisplayName("without leases, or without CheckQuorum, every read waits for a round")
    void areOffByDefault() {
        TestServer leader = Setup.cluster(3).leader(1);
        leader.advanceTime(HEARTBEAT);
        replyToHeartbeat(leader, 2, lastRound(leader), /* storeId= */ 0);
        TestServer withoutCheckQuorum = leader(Setup.cluster(3).withoutCheckQuorum());
        replyToHeartbeat(withoutCheckQuorum, 2, lastRound(withoutCheckQuorum), /* storeId= */ 0);

        assertThat(readsAtOnce(leader)).isFalse();
        assertThat(readsAtOnce(withoutCheckQuorum)).isFalse();
    }

    @Test
    @DisplayName("a leader that has sent TimeoutNow has no lease for the rest of its term")
    void endsWithATransfer() {
        TestServer leader = leader(Setup.cluster(3));
        transfer(leader, 2);
        Actions.confirmLatestRound(leader, 2);
        assertThat(readsAtOnce(leader)).isFalse();
        for (int i = 0; i < 20; i++) {
            leader.advanceTime(HEARTBEAT);
            replyToHeartbeat(leader, 2, lastRound(leader), /* storeId= */ 0);
        }

        assertThat(leader.core().role()).isEqualTo(RaftRole.LEADER);
        assertThat(readsAtOnce(leader)).isFalse();
    }

    @Test
    @DisplayName("a transfer that never sent TimeoutNow leaves the lease intact")
    void survivesATransferThatWasNotBegun() {
        TestServer leader = leader(Setup.cluster(3));
        Setup.propose(leader, "x");
        transfer(leader, 2);
        leader.advanceTime(HEARTBEAT);
        replyToHeartbeat(leader, 2, lastRound(leader), /* storeId= */ 0);

        assertThat(readsAtOnce(leader)).isTrue();
    }

    @Test
    @DisplayName("replies from learners give no lease")
    void learnersDoNotCount() {
        TestServer leader = leader(Setup.of(Setup.membership(Set.of(1L, 2L, 3L), Set.of(), Set.of(4L))));

        replyToHeartbeat(leader, 4, lastRound(leader), /* storeId= */ 0);

        assertThat(readsAtOnce(leader)).isFalse();
    }

    @Test
    @DisplayName("a lease needs a majority of a new membership as soon as that is appended")
    void followsTheMembership() {
        TestServer leader = leader(Setup.of(Setup.membership(Set.of(1L, 2L, 3L), Set.of(), Set.of(4L))));
        long round = lastRound(leader);
        replyToHeartbeat(leader, 2, round, /* storeId= */ 0);
        replyToHeartbeat(leader, 4, /* round= */ 0, /* storeId= */ 0);
        assertThat(readsAtOnce(leader)).isTrue();

        change(leader, begin().promote(id(4)));
        assertThat(readsAtOnce(leader))
                .as("only two of four voters have confirmed the round")
                .isFalse();
        replyToHeartbeat(leader, 4, round, /* storeId= */ 0);

        assertThat(readsAtOnce(leader)).isTrue();
    }

    // --- the voter ---

    @Test
    @DisplayName("a server that has just started grants no vote, because a leader's lease may depend on it")
    void aRestartedServerWaits() {
        TestServer voter = Setup.cluster(3).leases(LEASE).server(2);

        voter.receive(new RequestVote(9, THREE, TWO, LogPosition.ZERO));
        voter.receive(new PreVote(9, THREE, TWO, LogPosition.ZERO));
        assertThat(voter.takeSent(PreVoteReply.class)).noneMatch(PreVoteReply::granted);
        assertThat(voter.core().votedFor()).isEmpty();
        voter.advanceTime(ELECTION_TIMEOUT);
        voter.receive(new RequestVote(9, THREE, TWO, LogPosition.ZERO));
        voter.sync();

        assertThat(voter.takeSent(RequestVoteReply.class))
                .allMatch(RequestVoteReply::granted)
                .isNotEmpty();
    }

    @Test
    @DisplayName("a server keeps its lease promise after it learns of a later term")
    void aLaterTermDoesNotEndTheLease() {
        TestServer voter = Setup.cluster(3).leases(LEASE).server(2);
        voter.advanceTime(ELECTION_TIMEOUT / 2);
        voter.receive(new Heartbeat(1, ONE, TWO, 0, 1));
        voter.receive(new PreVoteReply(5, THREE, TWO, 1, /* granted= */ false)); // raises its term
        voter.advanceTime(ELECTION_TIMEOUT - 1);

        voter.receive(new RequestVote(6, THREE, TWO, LogPosition.ZERO));

        assertThat(voter.core().currentTerm()).isEqualTo(5);
        assertThat(voter.core().votedFor()).isEmpty();
    }

    @Test
    @DisplayName("a server votes immediately for the target of a leadership transfer")
    void votesForATransferTarget() {
        TestServer voter = Setup.cluster(3).leases(LEASE).server(2);
        voter.receive(new Heartbeat(1, ONE, TWO, 0, 1));

        voter.receive(new RequestVote(2, THREE, TWO, LogPosition.ZERO, RequestVote.Cause.TRANSFER));

        assertThat(voter.core().votedFor()).contains(THREE);
    }

    @Test
    @DisplayName("a cluster of one does not wait for a lease to expire")
    void theOnlyVoterBeginsAtOnce() {
        TestServer only = Setup.cluster(1).leases(LEASE).server(1);

        only.advanceTime(0);
        only.sync();

        assertThat(only.core().role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    @DisplayName("a server that has become the only voter waits, because the previous leader may still hold a lease")
    void theLastRemainingVoterWaits() {
        TestServer remaining = Setup.cluster(2).leases(LEASE).server(2);
        Membership alone = ofVoters(2);
        remaining.receive(append(1, LogPosition.ZERO, 0, membershipEntry(1, 1, alone)));
        remaining.sync();
        remaining.restartWithSeed(1);

        remaining.advanceTime(ELECTION_TIMEOUT - 1);
        remaining.sync();
        assertThat(remaining.core().role()).isEqualTo(RaftRole.FOLLOWER);
        remaining.advanceToDeadline();
        remaining.sync();

        assertThat(remaining.core().role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    @DisplayName("a follower's replies state how long it withholds its vote, and the lease relies only on that")
    void reliesOnTheReportedDuration() {
        TestServer withLeases = Setup.cluster(3).withStoreIds().leases(LEASE).server(2);
        TestServer withoutLeases = Setup.cluster(3).withStoreIds().server(3);
        withLeases.receive(new Heartbeat(1, ONE, TWO, 0, 1));
        withoutLeases.receive(new Heartbeat(1, ONE, THREE, 0, 1));
        assertThat(withLeases.takeSent())
                .containsExactly(new HeartbeatReply(1, TWO, ONE, 1, storeOf(2), ELECTION_TIMEOUT));
        assertThat(withoutLeases.takeSent()).containsExactly(new HeartbeatReply(1, THREE, ONE, 1, storeOf(3), 0));

        TestServer leader = leader(Setup.cluster(3).withStoreIds());
        long round = lastRound(leader);
        long term = leader.core().currentTerm();
        leader.receive(new HeartbeatReply(term, TWO, ONE, round, storeOf(2), ELECTION_TIMEOUT - 1));
        boolean withAShorterPromise = readsAtOnce(leader);
        leader.receive(new HeartbeatReply(term, THREE, ONE, round, storeOf(3), ELECTION_TIMEOUT));

        assertThat(withAShorterPromise).isFalse();
        assertThat(readsAtOnce(leader)).isTrue();
    }
}
