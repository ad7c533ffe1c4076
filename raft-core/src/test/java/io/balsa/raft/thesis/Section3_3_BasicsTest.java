package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ONE;
import static io.balsa.raft.internal.core.Setup.TWO;
import static io.balsa.raft.internal.core.Setup.append;
import static io.balsa.raft.internal.core.Setup.at;
import static io.balsa.raft.internal.core.Setup.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.SafetyViolation;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The rules for all servers: how a server handles its own term and the terms in messages. */
@DisplayName("Section3_3_BasicsTest: Section 3.3: a server")
class Section3_3_BasicsTest {

    @Test
    @DisplayName("starts as a follower")
    void startsAsAFollower() {
        TestServer server = Setup.cluster(3).currentTerm(4).server(2);

        assertThat(server.core().role()).isEqualTo(RaftRole.FOLLOWER);
        assertThat(server.core().currentTerm()).isEqualTo(4);
        assertThat(server.core().leader()).isEmpty();
    }

    @Test
    @DisplayName("adopts a higher term from a message, with no vote in that term")
    void adoptsAHigherTerm() {
        TestServer server = Setup.cluster(3).currentTerm(4).server(2);

        server.receive(new Heartbeat(5, ONE, TWO, 0, 1));
        server.sync();

        assertThat(server.durable().hardState()).isEqualTo(new HardState(5, Optional.empty()));
        assertThat(server.core().leader()).contains(ONE);
    }

    static Stream<Message> repliesOfTermNine() {
        return Stream.of(
                new AppendEntriesRejected(9, ONE, TWO, 0, LogPosition.ZERO),
                new AppendEntriesAccepted(9, ONE, TWO, 0),
                new HeartbeatReply(9, ONE, TWO, 1),
                new RequestVoteReply(9, ONE, TWO, /* granted= */ false));
    }

    @ParameterizedTest
    @MethodSource("repliesOfTermNine")
    @DisplayName("steps down as leader when it sees a higher term")
    void leaderStepsDown(Message reply) {
        TestServer server = Setup.cluster(3).leader(2);

        server.receive(reply);

        assertThat(server.core().role()).isEqualTo(RaftRole.FOLLOWER);
        assertThat(server.core().currentTerm()).isEqualTo(9);
    }

    @ParameterizedTest
    @MethodSource("repliesOfTermNine")
    @DisplayName("steps down as candidate when it sees a higher term")
    void candidateStepsDown(Message reply) {
        TestServer server = Setup.cluster(3).candidate(2);

        server.receive(reply);

        assertThat(server.core().role()).isEqualTo(RaftRole.FOLLOWER);
        assertThat(server.core().currentTerm()).isEqualTo(9);
    }

    @Test
    @DisplayName("rejects AppendEntries with a stale term, and replies with its current term")
    void rejectsStaleAppendEntries() {
        TestServer server = Setup.cluster(3).log(1, 1).currentTerm(5).server(2);

        server.receive(append(4, at(1, 1), 2, run(2, 4, "x")));

        assertThat(server.takeSent())
                .containsExactly(
                        new AppendEntriesRejected(5, TWO, ONE, AppendEntriesRejected.STALE_TERM, LogPosition.ZERO));
        assertThat(server.written().terms()).containsExactly(1L, 1L);
        assertThat(server.core().commitIndex()).isZero();
    }

    @Test
    @DisplayName("answers a stale RequestVote with a PreVoteReply, which gives its term but cannot count as a vote")
    void rejectsStaleRequestVote() {
        TestServer server = Setup.cluster(3).currentTerm(5).server(2);

        server.receive(new RequestVote(4, ONE, TWO, at(9, 4)));

        assertThat(server.takeSent()).containsExactly(new PreVoteReply(5, TWO, ONE, 4, /* granted= */ false));
    }

    @Test
    @DisplayName("answers a stale heartbeat with its current term, and does not follow the sender")
    void rejectsStaleHeartbeat() {
        TestServer server = Setup.cluster(3).currentTerm(5).server(2);

        server.receive(new Heartbeat(4, ONE, TWO, 0, 3));

        assertThat(server.takeSent()).containsExactly(new HeartbeatReply(5, TWO, ONE, HeartbeatReply.STALE_TERM));
        assertThat(server.core().leader()).isEmpty();
    }

    @Test
    @DisplayName("drops a reply of an earlier term")
    void dropsAStaleReply() {
        TestServer leader = Setup.cluster(3).log(1, 1).newlyElected(1);

        leader.receive(new AppendEntriesAccepted(1, TWO, ONE, 3));

        assertThat(leader.core().commitIndex()).isZero();
    }

    @Test
    @DisplayName("ignores a message addressed to another server")
    void ignoresMisaddressedMessages() {
        TestServer server = Setup.cluster(3).server(2);

        server.receive(new Heartbeat(5, ONE, NodeId.of(3), 0, 1));

        assertThat(server.core().currentTerm()).isEqualTo(1);
        assertThat(server.takeSent()).isEmpty();
    }

    @Test
    @DisplayName("stops when it sees two leaders of one term")
    void stopsOnSeeingTwoLeaders() {
        TestServer server = Setup.cluster(3).server(2);
        server.receive(new Heartbeat(5, ONE, TWO, 0, 1));

        assertThatThrownBy(() -> server.receive(new Heartbeat(5, NodeId.of(3), TWO, 0, 1)))
                .isInstanceOf(SafetyViolation.class);
    }

    @Test
    @DisplayName("stops as leader when it sees another leader of its term")
    void stopsAsLeaderOnSeeingAnotherLeader() {
        TestServer leader = Setup.cluster(3).leader(1);
        Message fromSecondLeader = new Heartbeat(leader.core().currentTerm(), TWO, ONE, 0, 1);

        assertThatThrownBy(() -> leader.receive(fromSecondLeader)).isInstanceOf(SafetyViolation.class);
    }

    @Test
    @DisplayName("gives the same outputs for the same inputs")
    void isDeterministic() {
        List<Message> first = messagesAfterTwoTimeouts(Setup.cluster(5).server(3));

        List<Message> second = messagesAfterTwoTimeouts(Setup.cluster(5).server(3));

        assertThat(first).isEqualTo(second).isNotEmpty();
    }

    private static List<Message> messagesAfterTwoTimeouts(TestServer server) {
        server.advanceToDeadline();
        server.advanceToDeadline();
        return server.takeSent();
    }
}
