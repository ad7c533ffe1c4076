package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ONE;
import static io.balsa.raft.internal.core.Setup.THREE;
import static io.balsa.raft.internal.core.Setup.TWO;
import static io.balsa.raft.internal.core.Setup.acknowledge;
import static io.balsa.raft.internal.core.Setup.append;
import static io.balsa.raft.internal.core.Setup.at;
import static io.balsa.raft.internal.core.Setup.propose;
import static io.balsa.raft.internal.core.Setup.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.ReadReply;
import io.balsa.raft.internal.core.message.ReadRequest;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Reads: at the leader, and at followers that ask it. */
@DisplayName("Section6_4_ReadsTest: Section 6.4: a read")
class Section6_4_ReadsTest {

    private static void read(TestServer server, long id) {
        server.handle(new Input.ReadRequested(id));
    }

    private static long lastRound(TestServer leader) {
        List<Heartbeat> heartbeats = leader.takeSent(Heartbeat.class);
        return heartbeats.get(heartbeats.size() - 1).round();
    }

    private static void confirm(TestServer leader, NodeId follower, long round) {
        leader.receive(new HeartbeatReply(leader.core().currentTerm(), follower, leader.self(), round));
    }

    private static List<CoreEvent> results(TestServer server) {
        return server.takeCoreEvents().stream()
                .filter(coreEvent ->
                        coreEvent instanceof CoreEvent.ReadReady || coreEvent instanceof CoreEvent.ReadFailed)
                .toList();
    }

    private static TestServer follower() {
        TestServer follower = Setup.cluster(3).log(1, 1).server(2);
        follower.receive(append(1, at(2, 1), 1));
        follower.takeSent();
        return follower;
    }

    @Test
    @DisplayName("is served when a majority acknowledges a heartbeat round that began after the read arrived")
    void isConfirmedByAMajority() {
        TestServer leader = Setup.cluster(5).leader(1);

        read(leader, 8);
        long round = lastRound(leader);
        confirm(leader, TWO, round);
        List<CoreEvent> withOneReply = results(leader);
        confirm(leader, THREE, round);

        assertThat(withOneReply).isEmpty();
        assertThat(results(leader)).containsExactly(new CoreEvent.ReadReady(8, 1));
    }

    @Test
    @DisplayName("is not confirmed by a round that began before the read arrived")
    void neverReusesARound() {
        TestServer leader = Setup.cluster(3).leader(1);
        leader.advanceTime(Setup.HEARTBEAT);
        long before = lastRound(leader);

        read(leader, 8);
        confirm(leader, TWO, before);
        confirm(leader, THREE, before);

        assertThat(results(leader)).isEmpty();
    }

    @Test
    @DisplayName("is not confirmed by the round of an earlier read")
    void twoReadsHaveTwoRounds() {
        TestServer leader = Setup.cluster(3).leader(1);
        read(leader, 8);
        long first = lastRound(leader);

        read(leader, 9);
        confirm(leader, TWO, first);

        assertThat(results(leader)).containsExactly(new CoreEvent.ReadReady(8, 1));
    }

    @Test
    @DisplayName("is not confirmed by the reply to a heartbeat of an earlier term")
    void isNotConfirmedByTheRoundOfAnEarlierTerm() {
        TestServer leader = Setup.cluster(3).leader(1);
        TestServer follower =
                Setup.cluster(3).currentTerm(leader.core().currentTerm()).server(2);
        follower.receive(new Heartbeat(leader.core().currentTerm() - 1, ONE, TWO, 0, 1_000));
        follower.takeSent(HeartbeatReply.class).forEach(leader::receive);

        read(leader, 8);

        assertThat(results(leader)).isEmpty();
    }

    @Test
    @DisplayName("is also confirmed by a later round")
    void isConfirmedByALaterRound() {
        TestServer leader = Setup.cluster(3).leader(1);
        read(leader, 8);
        leader.advanceTime(Setup.HEARTBEAT);

        confirm(leader, TWO, lastRound(leader));

        assertThat(results(leader)).containsExactly(new CoreEvent.ReadReady(8, 1));
    }

    @Test
    @DisplayName("shares a heartbeat round with all reads that arrived since the previous round")
    void readsShareARound() {
        TestServer leader = Setup.cluster(3).leader(1);

        leader.step(new Input.ReadRequested(8));
        leader.step(new Input.ReadRequested(9));
        leader.processReadies();

        assertThat(leader.takeSent(Heartbeat.class)).hasSize(2);
    }

    @Test
    @DisplayName("uses the commit index at the start of its round")
    void getsTheCommitIndex() {
        TestServer leader = Setup.cluster(3).leader(1);
        propose(leader, "x");
        leader.sync();
        acknowledge(leader, 2, 2);
        leader.takeSent();

        read(leader, 8);
        confirm(leader, TWO, lastRound(leader));

        assertThat(results(leader)).containsExactly(new CoreEvent.ReadReady(8, 2));
    }

    @Test
    @DisplayName("is not confirmed by replies from learners")
    void learnersConfirmNothing() {
        TestServer leader = Setup.of(Setup.membership(Set.of(1L, 2L), Set.of(), Set.of(3L, 4L)))
                .leader(1);
        read(leader, 8);
        long round = lastRound(leader);

        confirm(leader, THREE, round);
        confirm(leader, NodeId.of(4), round);

        assertThat(results(leader)).isEmpty();
    }

    @Test
    @DisplayName("waits until the leader has committed an entry of its own term")
    void waitsForTheNoOp() {
        TestServer leader = Setup.cluster(3).log(1, 1).newlyElected(1);
        read(leader, 8);
        confirm(leader, TWO, 99);
        List<CoreEvent> before = results(leader);

        acknowledge(leader, 2, 3);
        confirm(leader, TWO, lastRound(leader));

        assertThat(before).isEmpty();
        assertThat(results(leader)).containsExactly(new CoreEvent.ReadReady(8, 3));
    }

    @Test
    @DisplayName("fails when its leader steps down")
    void failsWhenTheLeaderStepsDown() {
        TestServer leader = Setup.cluster(3).leader(1);
        read(leader, 8);

        leader.receive(new Heartbeat(9, TWO, ONE, 0, 1));

        assertThat(results(leader)).containsExactly(new CoreEvent.ReadFailed(8, CoreEvent.Refusal.NOT_LEADER));
    }

    @Test
    @DisplayName("fails when its leader steps down before its round has begun")
    void failsBeforeItsRound() {
        TestServer leader = Setup.cluster(3).log(1).newlyElected(1);
        read(leader, 8);

        leader.advanceTime(2 * Setup.ELECTION_TIMEOUT);

        assertThat(results(leader)).containsExactly(new CoreEvent.ReadFailed(8, CoreEvent.Refusal.NOT_LEADER));
    }

    @Test
    @DisplayName("is served immediately in a cluster of one")
    void aSingleServerReadsAtOnce() {
        TestServer server = Setup.cluster(1).server(1);
        server.advanceToDeadline();
        server.sync();
        server.sync();

        read(server, 8);

        assertThat(results(server)).containsExactly(new CoreEvent.ReadReady(8, 1));
    }

    @Test
    @DisplayName("fails at a server that knows no leader")
    void failsWithoutALeader() {
        TestServer server = Setup.cluster(3).server(2);

        read(server, 8);

        assertThat(results(server)).containsExactly(new CoreEvent.ReadFailed(8, CoreEvent.Refusal.NOT_LEADER));
    }

    @Test
    @DisplayName("at a follower gets its index from the leader")
    void aFollowerAsksTheLeaderForTheIndex() {
        TestServer follower = follower();
        read(follower, 8);
        ReadRequest request = follower.takeSent(ReadRequest.class).get(0);

        follower.receive(new ReadReply(1, ONE, TWO, request.id(), 2));

        assertThat(request.to()).isEqualTo(ONE);
        assertThat(results(follower)).containsExactly(new CoreEvent.ReadReady(8, 2));
    }

    @Test
    @DisplayName("at a follower also advances the commit index over the entries that match the leader's")
    void theReadIndexAdvancesTheCommitIndex() {
        TestServer follower = follower();
        read(follower, 8);
        ReadRequest request = follower.takeSent(ReadRequest.class).get(0);

        follower.receive(new ReadReply(1, ONE, TWO, request.id(), 2));

        assertThat(follower.core().commitIndex()).isEqualTo(2);
    }

    @Test
    @DisplayName("at a follower commits only entries that are known to match the leader's")
    void theReadIndexCommitsOnlyMatchingEntries() {
        TestServer follower = Setup.cluster(3).log(1, 1, 1).currentTerm(2).server(2);
        follower.receive(append(2, at(1, 1), 0));
        follower.takeSent();
        read(follower, 8);
        ReadRequest request = follower.takeSent(ReadRequest.class).get(0);

        follower.receive(new ReadReply(2, ONE, TWO, request.id(), 3));

        assertThat(follower.core().commitIndex()).isEqualTo(1);
    }

    @Test
    @DisplayName("at a follower also commits entries up to the read index that arrive after the reply")
    void theAnswerCommitsLaterEntries() {
        TestServer follower = follower();
        read(follower, 8);
        ReadRequest request = follower.takeSent(ReadRequest.class).get(0);
        follower.receive(new ReadReply(1, ONE, TWO, request.id(), 3));

        follower.receive(append(1, at(2, 1), 2, run(3, 1, "x", "y")));

        assertThat(follower.core().commitIndex()).isEqualTo(3);
    }

    @Test
    @DisplayName("at a follower commits only as far as an AppendEntries confirms, even if the read index is higher")
    void theRememberedAnswerCommitsNoTailOfADeposedLeader() {
        TestServer follower = Setup.cluster(3).log(1, 1, 1).currentTerm(2).server(2);
        follower.receive(append(2, at(1, 1), 0));
        read(follower, 8);
        ReadRequest request = follower.takeSent(ReadRequest.class).get(0);
        follower.receive(new ReadReply(2, ONE, TWO, request.id(), 3));

        follower.receive(append(2, at(2, 1), 0));

        assertThat(follower.core().commitIndex()).isEqualTo(2);
    }

    @Test
    @DisplayName("of a follower is answered by the leader when its round is confirmed")
    void theLeaderAnswersFollowers() {
        TestServer leader = Setup.cluster(3).leader(1);

        leader.receive(new ReadRequest(2, TWO, ONE, 44));
        confirm(leader, THREE, lastRound(leader));

        assertThat(leader.takeSent(ReadReply.class))
                .containsExactly(new ReadReply(/* term= */ 2, ONE, TWO, /* id= */ 44, /* index= */ 1));
    }

    @Test
    @DisplayName("from a non-member is not answered")
    void nonMembersAreNotAnswered() {
        TestServer leader = Setup.cluster(3).leader(1);

        leader.receive(new ReadRequest(2, NodeId.of(9), ONE, 44));

        assertThat(leader.takeSent()).isEmpty();
    }

    @Test
    @DisplayName("is requested again with the same id if no reply arrives")
    void asksAgain() {
        TestServer follower = follower();
        read(follower, 8);
        ReadRequest first = follower.takeSent(ReadRequest.class).get(0);

        follower.advanceTime(2 * Setup.HEARTBEAT);

        assertThat(follower.takeSent(ReadRequest.class)).containsExactly(first);
    }

    @Test
    @DisplayName("at a follower times out if the leader does not reply")
    void timesOut() {
        TestServer follower = follower();
        read(follower, 8);

        for (int i = 0; i < 20; i++) {
            follower.advanceTime(Setup.HEARTBEAT);
            follower.receive(new Heartbeat(1, ONE, TWO, 0, i));
        }

        assertThat(results(follower)).containsExactly(new CoreEvent.ReadFailed(8, CoreEvent.Refusal.TIMED_OUT));
    }

    @Test
    @DisplayName("at a follower fails when the term changes")
    void failsInAnotherTerm() {
        TestServer follower = follower();
        read(follower, 8);

        follower.receive(new Heartbeat(2, THREE, TWO, 0, 1));

        assertThat(results(follower)).containsExactly(new CoreEvent.ReadFailed(8, CoreEvent.Refusal.NOT_LEADER));
    }

    @Test
    @DisplayName("is not completed by a reply to a request from before a restart")
    void idsDifferAfterARestart() {
        TestServer follower = follower();
        read(follower, 8);
        ReadRequest before = follower.takeSent(ReadRequest.class).get(0);
        follower.restartWithSeed(77);
        follower.receive(append(1, at(2, 1), 1, run(3, 1, "x")));
        read(follower, 8);

        follower.receive(new ReadReply(1, ONE, TWO, before.id(), 1));

        assertThat(results(follower)).isEmpty();
    }
}
