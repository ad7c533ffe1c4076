package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ONE;
import static io.balsa.raft.internal.core.Setup.TWO;
import static io.balsa.raft.internal.core.Setup.append;
import static io.balsa.raft.internal.core.Setup.at;
import static io.balsa.raft.internal.core.Setup.propose;
import static io.balsa.raft.internal.core.Setup.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Follower and candidate crashes. */
@DisplayName("Section3_7_CrashesTest: Section 3.7: if a follower or candidate crashes")
class Section3_7_CrashesTest {

    @Test
    @DisplayName("the leader retries its AppendEntries indefinitely, until the follower has restarted and answers")
    void retriesForEver() {
        TestServer leader = Setup.cluster(3).leader(1);
        propose(leader, "x");
        leader.takeSent();

        for (int tries = 0; tries < 100; tries++) {
            leader.advanceToDeadline();
            Heartbeat latest = leader.takeSent(Heartbeat.class).get(0);
            leader.receive(new HeartbeatReply(2, TWO, ONE, latest.round()));
            leader.receive(new HeartbeatReply(2, NodeId.of(3), ONE, latest.round()));

            List<AppendEntries> again = leader.takeSent(AppendEntries.class);

            // The pause doubles up to an election timeout, which is five heartbeats.
            boolean due = tries < 7 ? Integer.bitCount(tries + 1) == 1 : tries % 5 == 2;
            assertThat(again).as("after %d heartbeats", tries + 1).hasSize(due ? 2 : 0);
        }
        assertThat(leader.core().role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    @DisplayName("it appends nothing twice when an AppendEntries is repeated after its restart")
    void appendsOnce() {
        TestServer follower = Setup.cluster(3).server(2);
        AppendEntries request = append(1, at(0, 0), 0, run(1, 1, "x", "y"));

        follower.receive(request);
        follower.sync();
        follower.restartWithSeed(2);
        follower.takeSent();
        follower.receive(request);
        follower.sync();

        assertThat(follower.durable().lastIndex()).isEqualTo(2);
        assertThat(follower.takeSent()).containsExactly(new AppendEntriesAccepted(1, TWO, ONE, 2));
    }

    @Test
    @DisplayName("a restarted voter grants a repeated RequestVote again")
    void votesTheSameAgain() {
        TestServer voter = Setup.cluster(3).server(2);
        RequestVote request = new RequestVote(1, ONE, TWO, at(0, 0));

        voter.receive(request);
        voter.sync();
        voter.restartWithSeed(2);
        voter.takeSent();
        voter.receive(request);
        voter.sync();

        assertThat(voter.takeSent()).containsExactly(new RequestVoteReply(1, TWO, ONE, /* granted= */ true));
    }

    @Test
    @DisplayName("it restarts as a follower, with its term and log")
    void comesBackAsAFollower() {
        TestServer candidate = Setup.cluster(3).log(1, 1).withoutPreVote().server(2);
        candidate.advanceToDeadline();
        candidate.sync();
        long term = candidate.core().currentTerm();

        candidate.restartWithSeed(2);

        assertThat(candidate.core().role()).isEqualTo(RaftRole.FOLLOWER);
        assertThat(candidate.core().currentTerm()).isEqualTo(term);
        assertThat(candidate.core().lastIndex()).isEqualTo(2);
    }
}
