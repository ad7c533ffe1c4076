package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ELECTION_TIMEOUT;
import static io.balsa.raft.internal.core.Setup.ONE;
import static io.balsa.raft.internal.core.Setup.THREE;
import static io.balsa.raft.internal.core.Setup.TWO;
import static io.balsa.raft.internal.core.Setup.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.RequestVote;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("OutdatedHeartbeatTest: Beyond the dissertation: overtaken and duplicated heartbeats")
class OutdatedHeartbeatTest {

    private static final long NEWEST_ROUND = 100;

    private final TestServer server = Setup.cluster(3).log(1, 1).server(2);

    @BeforeEach
    void receiveNewestRound() {
        receiveRound(NEWEST_ROUND);
        server.takeSent();
    }

    private void receiveRound(long round) {
        server.receive(new Heartbeat(1, ONE, TWO, 0, round));
    }

    private void receiveOldRoundsFor(int electionTimeouts) {
        for (int round = 1; round <= 4 * electionTimeouts; round++) {
            server.advanceTime(ELECTION_TIMEOUT / 4);
            receiveRound(round);
        }
    }

    @Test
    void getRepliesForOneElectionTimeout() {
        receiveOldRoundsFor(5);

        assertThat(server.takeSent(HeartbeatReply.class))
                .extracting(HeartbeatReply::round)
                .containsExactly(1L, 2L, 3L);
    }

    @Test
    void doNotKeepAFollowerFromVoting() {
        receiveOldRoundsFor(2);

        server.receive(new RequestVote(2, THREE, TWO, at(2, 1)));

        assertThat(server.core().votedFor()).contains(THREE);
    }

    @Test
    void neitherPreventNorEndACampaign() {
        receiveOldRoundsFor(3);

        assertThat(server.core().role()).isEqualTo(RaftRole.PRE_CANDIDATE);
    }

    @Test
    void includeCopiesOfTheNewestRound() {
        for (int copy = 0; copy < 12; copy++) {
            server.advanceTime(ELECTION_TIMEOUT / 4);
            receiveRound(NEWEST_ROUND);
        }

        assertThat(server.takeSent(HeartbeatReply.class)).hasSize(3);
        assertThat(server.core().role()).isEqualTo(RaftRole.PRE_CANDIDATE);
    }

    @Test
    void doNotHideALeaderThatReturns() {
        receiveOldRoundsFor(3);

        receiveRound(NEWEST_ROUND + 1);

        assertThat(server.core().leader()).contains(ONE);
    }

    @Test
    void doNotHideTheFirstRoundOfTheNextTerm() {
        receiveOldRoundsFor(3);

        server.receive(new Heartbeat(2, THREE, TWO, 0, 1));

        assertThat(server.core().leader()).contains(THREE);
    }
}
