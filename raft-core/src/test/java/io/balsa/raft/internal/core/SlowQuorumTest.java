package io.balsa.raft.internal.core;

import static io.balsa.raft.internal.core.Setup.ELECTION_TIMEOUT;
import static io.balsa.raft.internal.core.Setup.ONE;
import static io.balsa.raft.internal.core.Setup.THREE;
import static io.balsa.raft.internal.core.Setup.TWO;
import static io.balsa.raft.internal.core.Setup.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Elections in which a sync takes longer than an election timeout (ADR 124). */
final class SlowQuorumTest {

    private static final long MAX_SYNC = 5 * ELECTION_TIMEOUT;
    private static final int SEEDS = 20;

    @ParameterizedTest(name = "{0} voters, syncs of {1} timeouts")
    @CsvSource({
        "3, 0 2.5",
        "3, 0 4.5",
        "3, 1 3",
        "3, 2.5 2.5",
        "3, 2.5 2.5 2.5",
        "3, 4.5 4.5 4.5",
        "5, 0 0 2.5",
        "5, 0 0 3 4",
        "5, 2.5 2.5 2.5 2.5 2.5"
    })
    @Tag("long")
    void aSlowQuorumElectsALeaderThatStays(int voters, String syncs) {
        for (Setup setup : List.of(cluster(voters), cluster(voters).withoutPreVote())) {
            for (int seed = 0; seed < SEEDS; seed++) {
                TimedCluster cluster = new TimedCluster(setup, syncs, seed);
                TestServer leader = cluster.awaitLeader(60);
                long term = leader.core().currentTerm();

                for (int i = 0; i < 10; i++) { // each write queues behind another
                    Setup.propose(leader, "command");
                    cluster.runUntil(() -> false, 1);
                }
                cluster.runUntil(
                        () -> leader.core().commitIndex() == leader.core().lastIndex(), 20);

                assertThat(leader.core())
                        .as("seed %d", seed)
                        .returns(RaftRole.LEADER, RaftCore::role)
                        .returns(term, RaftCore::currentTerm)
                        .returns(leader.core().lastIndex(), RaftCore::commitIndex);
            }
        }
    }

    @Test
    void aVoterThatRefusesInEveryTermDoesNotEndTheWait() {
        for (int seed = 0; seed < SEEDS; seed++) {
            TimedCluster cluster = new TimedCluster(cluster(3), "2.5 2.5 0", seed);

            cluster.servers().get(2).restartCorrupted(1, seed);

            assertThat(cluster.awaitLeader(60).self()).isNotEqualTo(THREE);
        }
    }

    /** Without a limit on syncs, the core has none of the rules for slow votes. */
    @Tag("long")
    @ParameterizedTest(name = "{0} voters, death reported: {2}")
    @CsvSource({
        "3, 0 0, false",
        "3, 0 0, true",
        "5, 0 0 0, false",
        "5, 0 0 0, true",
        "5, 0 0 0 0, false",
        "5, 0 0 0 0, true"
    })
    void healthyServersFailOverAsFastAsWithoutTheseRules(int voters, String syncs, boolean reported) {
        int splitVotes = 0;
        for (int seed = 0; seed < 20 * SEEDS; seed++) {
            TimedCluster with = failOver(cluster(voters), syncs, reported, seed);
            TimedCluster without = failOver(Setup.cluster(voters).log(1), syncs, reported, seed);

            assertThat(with.ticks()).as("seed %d", seed).isEqualTo(without.ticks());
            splitVotes += with.servers().get(0).core().currentTerm() > 2 ? 1 : 0;
        }
        assertThat(splitVotes).isPositive();
    }

    @Test
    void aCandidateAsksTheSilentVotersAgainInTheSameTerm() {
        TestServer candidate = cluster(5).candidate(1);
        List<RequestVote> requests = candidate.takeSent(RequestVote.class);
        Setup.grant(candidate, requests.get(0));

        candidate.advanceToDeadline();

        assertThat(candidate.takeSent()).isEqualTo(requests.subList(1, 4));
    }

    @Test
    void aCandidateDoesNotWaitForEver() {
        TestServer candidate = cluster(3).candidate(1);

        candidate.advanceTime(4 * MAX_SYNC);

        assertThat(candidate.core().role()).isEqualTo(RaftRole.PRE_CANDIDATE);
    }

    @Test
    void aLateRefusalEndsTheWaitAtOnce() {
        TestServer candidate = cluster(3).candidate(1);
        candidate.advanceToDeadline();

        candidate.receive(new RequestVoteReply(2, TWO, ONE, /* granted= */ false));
        candidate.advanceTime(0);

        assertThat(candidate.core().role()).isEqualTo(RaftRole.PRE_CANDIDATE);
    }

    @Test
    void aRefuserThatCampaignsEndsTheWaitInALaterElection() {
        TestServer candidate = cluster(3).currentTerm(2).candidate(1);
        candidate.receive(new RequestVoteReply(3, TWO, ONE, /* granted= */ false));

        candidate.receive(new PreVote(3, TWO, ONE, at(0, 0)));
        candidate.advanceToDeadline();

        assertThat(candidate.core().role()).isEqualTo(RaftRole.PRE_CANDIDATE);
    }

    @Test
    void aSlowVoterSupportsNoOtherElectionUntilItsVoteIsDurable() {
        TestServer voter = cluster(3).server(2);
        voter.receive(new RequestVote(2, ONE, TWO, at(1, 1), RequestVote.Cause.TIMEOUT));

        voter.advanceToDeadline();
        voter.receive(new PreVote(2, THREE, TWO, at(1, 1)));
        voter.sync();
        voter.receive(new PreVote(2, THREE, TWO, at(1, 1)));

        assertThat(voter.core().role()).isEqualTo(RaftRole.FOLLOWER);
        assertThat(voter.takeSent(PreVoteReply.class))
                .extracting(PreVoteReply::granted)
                .containsExactly(false, true);
    }

    private static Setup cluster(int voters) {
        return Setup.cluster(voters).log(1).maxSync(MAX_SYNC);
    }

    private static TimedCluster failOver(Setup setup, String syncs, boolean reported, long seed) {
        TimedCluster cluster = new TimedCluster(setup, syncs, seed);
        NodeId dead = NodeId.of(cluster.servers().size() + 1);
        for (TestServer server : cluster.servers()) {
            server.receive(new Heartbeat(1, dead, server.self(), 0, 1));
            if (reported) {
                server.handle(new Input.PeerGone(dead));
            }
        }
        cluster.awaitLeader(20);
        return cluster;
    }
}
