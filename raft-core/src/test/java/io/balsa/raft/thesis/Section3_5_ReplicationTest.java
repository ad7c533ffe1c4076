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

import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Log replication: the AppendEntries RPC, and the commit index. */
@DisplayName("Section3_5_ReplicationTest: Section 3.5")
class Section3_5_ReplicationTest {

    private static AppendEntriesAccepted accepted(long term, long matchIndex) {
        return new AppendEntriesAccepted(term, TWO, ONE, matchIndex);
    }

    // --- the leader ---

    @Test
    @DisplayName("the leader appends the command to its log and sends it to all others in parallel")
    void replicatesACommand() {
        TestServer leader = Setup.cluster(3).leader(1);

        propose(leader, "x", "y");

        AppendEntries request = new AppendEntries(2, ONE, TWO, at(1, 2), List.of(run(2, 2, "x", "y")), 1);
        assertThat(leader.takeSent())
                .containsExactly(request, new AppendEntries(2, ONE, THREE, request.previous(), request.runs(), 1));
        assertThat(leader.takeCoreEvents())
                .containsExactly(
                        new CoreEvent.Appended(/* batch= */ 7, /* firstIndex= */ 2, /* term= */ 2, /* count= */ 2));
    }

    @Test
    @DisplayName("a server that is not the leader refuses commands")
    void followersRefuseCommands() {
        TestServer follower = Setup.cluster(3).server(2);

        propose(follower, "x");

        assertThat(follower.takeCoreEvents())
                .containsExactly(new CoreEvent.ProposalsRefused(7, 0, CoreEvent.Refusal.NOT_LEADER));
        assertThat(follower.written().lastIndex()).isZero();
    }

    @Test
    @DisplayName("an entry is committed once the leader has replicated it on a majority of the servers")
    void commitsWithAMajority() {
        TestServer leader = Setup.cluster(5).leader(1);
        propose(leader, "x");
        leader.sync();

        acknowledge(leader, 2, 2);
        long withTwoReplicas = leader.core().commitIndex();
        acknowledge(leader, 3, 2);

        assertThat(withTwoReplicas).isEqualTo(1);
        assertThat(leader.core().commitIndex()).isEqualTo(2);
    }

    @Test
    @DisplayName("the leader counts only its own durable entries")
    void countsItselfWhenPersisted() {
        TestServer leader = Setup.cluster(3).leader(1);
        propose(leader, "x");

        acknowledge(leader, 2, 2);
        long before = leader.core().commitIndex();
        leader.sync();

        assertThat(before).isEqualTo(1);
        assertThat(leader.core().commitIndex()).isEqualTo(2);
    }

    @Test
    @DisplayName("a majority of followers commits an entry before it is durable on the leader (section 10.2.1)")
    void commitsWithoutItsOwnDisk() {
        TestServer leader = Setup.cluster(3).leader(1);
        propose(leader, "x");

        acknowledge(leader, 2, 2);
        acknowledge(leader, 3, 2);

        assertThat(leader.hasPendingWrites()).isTrue();
        assertThat(leader.core().commitIndex()).isEqualTo(2);
    }

    @Test
    @DisplayName("a stale acknowledgement does not lower the match index")
    void ignoresAnOldAcknowledgement() {
        TestServer leader = Setup.cluster(3).leader(1);
        propose(leader, "x");
        acknowledge(leader, 2, 2);

        acknowledge(leader, 2, 1);
        leader.sync();

        assertThat(leader.core().commitIndex()).isEqualTo(2);
    }

    @Test
    @DisplayName("learners get the entries and never count")
    void learnersDoNotCount() {
        TestServer leader = Setup.of(Setup.membership(Set.of(1L, 2L), Set.of(), Set.of(3L, 4L)))
                .leader(1);
        propose(leader, "x");
        leader.sync();

        acknowledge(leader, 3, 2);
        acknowledge(leader, 4, 2);

        assertThat(leader.takeSent(AppendEntries.class))
                .extracting(AppendEntries::to)
                .contains(THREE);
        assertThat(leader.core().commitIndex()).isEqualTo(1);
    }

    @Test
    @DisplayName("a joint membership commits with majorities of both configurations")
    void jointCommitNeedsBothMajorities() {
        TestServer leader = Setup.of(Setup.membership(Set.of(1L, 2L, 3L), Set.of(3L, 4L, 5L), Set.of()))
                .newlyElected(1);

        acknowledge(leader, 2, 1);
        acknowledge(leader, 3, 1);
        long withOneMajority = leader.core().commitIndex();
        acknowledge(leader, 5, 1);

        assertThat(withOneMajority).isZero();
        assertThat(leader.core().commitIndex()).isEqualTo(1);
    }

    @Test
    @DisplayName("the uncommitted tail is bounded: commands are refused until it shrinks")
    void boundsTheUncommittedTail() {
        TestServer leader = Setup.cluster(3).maxBatchBytes(1).uncommitted(60).leader(1);

        propose(leader, "x", "y", "z");
        List<CoreEvent> whenFull = leader.takeCoreEvents();
        acknowledge(leader, 2, 3);
        acknowledge(leader, 3, 3);
        propose(leader, "z");

        assertThat(whenFull)
                .containsExactly(
                        new CoreEvent.Appended(/* batch= */ 7, /* firstIndex= */ 2, /* term= */ 2, /* count= */ 2),
                        new CoreEvent.ProposalsRefused(7, 2, CoreEvent.Refusal.OVERLOADED));
        assertThat(leader.takeCoreEvents())
                .containsExactly(
                        new CoreEvent.Appended(/* batch= */ 7, /* firstIndex= */ 4, /* term= */ 2, /* count= */ 1));
    }

    // --- the follower ---

    @Test
    @DisplayName("the follower rejects entries if it lacks the entry at prevLogIndex with prevLogTerm")
    void refusesAGap() {
        TestServer follower = Setup.cluster(3).log(1, 1).server(2);

        follower.receive(append(1, at(3, 1), 0, run(4, 1, "x")));

        assertThat(follower.takeSent()).containsExactly(new AppendEntriesRejected(1, TWO, ONE, 3, at(2, 1)));
        assertThat(follower.written().lastIndex()).isEqualTo(2);
    }

    @Test
    @DisplayName("a rejection names the highest position at which the two logs may still match")
    void hintsWhereTheLogsMayAgree() {
        TestServer follower = Setup.cluster(3).log(1, 1, 2, 2, 2).server(2);

        follower.receive(append(4, at(5, 1), 0));
        follower.sync();

        assertThat(follower.takeSent(AppendEntriesRejected.class))
                .containsExactly(new AppendEntriesRejected(4, TWO, ONE, 5, at(2, 1)));
    }

    @Test
    @DisplayName("the follower deletes an entry that conflicts with a new one, and all that follow it")
    void replacesAConflictingTail() {
        TestServer follower = Setup.cluster(3).log(1, 1, 2, 2).server(2);

        follower.receive(append(3, at(2, 1), 0, run(3, 3, "new")));
        follower.sync();

        assertThat(follower.durable().terms()).containsExactly(1L, 1L, 3L);
        assertThat(follower.takeSent()).containsExactly(accepted(3, 3));
    }

    @Test
    @DisplayName("a late request with fewer entries does not truncate the log")
    void keepsMatchingEntries() {
        TestServer follower = Setup.cluster(3).log(1, 1, 1, 1).server(2);

        follower.receive(append(1, at(1, 1), 0, run(2, 1, "e2")));

        assertThat(follower.written().lastIndex()).isEqualTo(4);
        assertThat(follower.takeSent()).containsExactly(accepted(1, 2));
    }

    @Test
    @DisplayName("the follower acknowledges the last index of the request, not the end of its own log")
    void acknowledgesTheRequestsLastIndex() {
        TestServer follower = Setup.cluster(3).log(1, 1, 1, 1).server(2);

        follower.receive(append(2, at(2, 1), 0));
        follower.sync();

        assertThat(follower.takeSent()).containsExactly(accepted(2, 2));
    }

    @ParameterizedTest(name = "leaderCommit {0} after entries up to 2: commitIndex {1}")
    @DisplayName("the follower sets commitIndex to the lower of leaderCommit and the index of the last new entry")
    @CsvSource({"0, 0", "1, 1", "2, 2", "3, 2", "9, 2"})
    void boundsTheCommitIndex(long leaderCommit, long expected) {
        TestServer follower = Setup.cluster(3).log(1, 1, 1, 1).server(2);

        follower.receive(append(2, at(1, 1), leaderCommit, run(2, 1, "e2")));

        assertThat(follower.core().commitIndex()).isEqualTo(expected);
    }

    @Test
    @DisplayName("committed entries are acknowledged without being appended again")
    void acknowledgesCommittedEntries() {
        TestServer follower = Setup.cluster(3).log(1, 1, 1).server(2);
        follower.receive(append(1, at(3, 1), 2));
        follower.takeSent();

        follower.receive(append(1, at(0, 0), 0, run(1, 1, "e1")));

        assertThat(follower.takeSent()).containsExactly(accepted(1, 2));
        assertThat(follower.written().lastIndex()).isEqualTo(3);
    }

    @Test
    @DisplayName("entries covered by a snapshot are acknowledged as matching, and nothing is deleted")
    void acknowledgesCompactedEntries() {
        TestServer follower = Setup.cluster(3).base(5, 2).log(2, 2).server(2);

        follower.receive(append(2, at(3, 1), 0, run(4, 2, "e4")));

        assertThat(follower.takeSent()).containsExactly(accepted(2, 5));
        assertThat(follower.written().lastIndex()).isEqualTo(7);
    }

    @Test
    @DisplayName("the commit index in a heartbeat never exceeds the follower's match index")
    void heartbeatsCommitOnlyAcknowledgedEntries() {
        TestServer leader = Setup.cluster(3).leader(1);
        propose(leader, "x");
        leader.sync();
        acknowledge(leader, 2, 2);
        leader.takeSent();

        leader.advanceTime(Setup.HEARTBEAT);

        assertThat(leader.takeSent(Heartbeat.class))
                .extracting(Heartbeat::leaderCommit)
                .containsExactly(2L, 1L);
    }

    @Test
    @DisplayName("a heartbeat advances the follower's commit index")
    void heartbeatsCommit() {
        TestServer follower = Setup.cluster(3).log(1, 1).server(2);
        follower.receive(append(1, at(2, 1), 0));

        follower.receive(new Heartbeat(1, ONE, TWO, /* leaderCommit= */ 2, 1));

        assertThat(follower.core().commitIndex()).isEqualTo(2);
    }

    @Test
    @DisplayName("a follower that drops entries because its disk is slow still resets its election timer")
    void aFollowerWithASlowDiskStillResetsItsTimer() {
        TestServer follower = Setup.cluster(3).cache(10).server(2);
        follower.receive(append(1, at(0, 0), 0, run(1, 1, "x")));
        follower.advanceTime(Setup.ELECTION_TIMEOUT - 1);

        follower.receive(append(1, at(1, 1), 0, run(2, 1, "y")));
        follower.advanceTime(Setup.ELECTION_TIMEOUT - 1);

        assertThat(follower.core().role()).isEqualTo(RaftRole.FOLLOWER);
        assertThat(follower.core().lastIndex()).isEqualTo(1);
    }

    @Test
    @DisplayName("a follower with a slow disk takes entries again when the disk has caught up")
    void aSlowDiskCatchesUp() {
        TestServer follower = Setup.cluster(3).cache(10).server(2);
        follower.receive(append(1, at(0, 0), 0, run(1, 1, "x")));
        follower.receive(append(1, at(1, 1), 0, run(2, 1, "y")));

        follower.sync();
        follower.receive(append(1, at(1, 1), 0, run(2, 1, "y")));

        assertThat(follower.core().lastIndex()).isEqualTo(2);
    }

    @Test
    @DisplayName("heartbeat replies commit nothing")
    void heartbeatRepliesCommitNothing() {
        TestServer leader = Setup.cluster(3).leader(1);
        propose(leader, "x");
        leader.sync();

        leader.receive(new HeartbeatReply(2, TWO, ONE, 1));
        leader.receive(new HeartbeatReply(2, THREE, ONE, 1));

        assertThat(leader.core().commitIndex()).isEqualTo(1);
    }
}
