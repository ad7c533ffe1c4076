package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ONE;
import static io.balsa.raft.internal.core.Setup.THREE;
import static io.balsa.raft.internal.core.Setup.TWO;
import static io.balsa.raft.internal.core.Setup.append;
import static io.balsa.raft.internal.core.Setup.at;
import static io.balsa.raft.internal.core.Setup.run;
import static io.balsa.raft.thesis.Actions.begin;
import static io.balsa.raft.thesis.Actions.change;
import static io.balsa.raft.thesis.Actions.refusal;
import static io.balsa.raft.thesis.Actions.syncAndAcknowledge;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.storage.LogPosition;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Log repair. Other servers rely on a server's acknowledgements, even if its disk has since lost the entries. */
@DisplayName("RepairTest: A server that has lost acknowledged entries to corruption")
class RepairTest {

    /** A server in term 2 that had three entries, of terms 1, 1 and 2, and lost those from {@code fromIndex} on. */
    private static TestServer corrupted(long fromIndex) {
        TestServer server =
                Setup.cluster(3).withoutPreVote().log(1, 1, 2).currentTerm(2).server(2);
        server.restartCorrupted(fromIndex, /* seed= */ 7);
        return server;
    }

    private static boolean votesFor(TestServer server, long term, LogPosition last) {
        // A transfer vote ignores leader stickiness.
        server.receive(new RequestVote(term, THREE, TWO, last, RequestVote.Cause.TRANSFER));
        server.sync();
        return server.takeSent(RequestVoteReply.class).get(0).granted();
    }

    @Nested
    @DisplayName("takes no part in elections:")
    class Elections {

        @Test
        @DisplayName("it grants no vote, even to a candidate with a longer log than it ever had")
        void grantsNoVote() {
            TestServer server = corrupted(2);

            assertThat(votesFor(server, 3, at(1, 1))).isFalse();
            assertThat(votesFor(server, 4, at(9, 3))).isFalse();
            assertThat(server.core().currentTerm()).isEqualTo(4);
        }

        @Test
        @DisplayName("it grants no pre-vote")
        void grantsNoPreVote() {
            TestServer server = corrupted(2);

            server.receive(new PreVote(3, THREE, TWO, at(9, 3)));

            assertThat(server.takeSent(PreVoteReply.class).get(0).granted()).isFalse();
        }

        @Test
        @DisplayName("it does not campaign, even on TimeoutNow")
        void doesNotCampaign() {
            TestServer server = corrupted(2);
            server.advanceToDeadline();
            server.receive(new Heartbeat(2, ONE, TWO, 0, 1));
            server.receive(new TimeoutNow(2, ONE, TWO));
            server.advanceToDeadline();
            server.sync();

            assertThat(server.takeSent(RequestVote.class)).isEmpty();
            assertThat(server.core().role()).isEqualTo(RaftRole.FOLLOWER);
        }

        @Test
        @DisplayName("it does not campaign even as the only voter, because committed entries would be lost")
        void doesNotCampaignAsTheOnlyVoter() {
            TestServer server = Setup.cluster(1).log(1, 1, 2).currentTerm(2).server(1);
            server.restartCorrupted(/* fromIndex= */ 2, /* seed= */ 7);

            server.advanceToDeadline();
            server.advanceToDeadline();
            server.sync();

            assertThat(server.core().role()).isEqualTo(RaftRole.FOLLOWER);
        }
    }

    @Nested
    @DisplayName("is repaired")
    class Repaired {

        @Test
        @DisplayName("only once, if the corruption has uncovered entries that were overwritten")
        void onlyOnceAfterAConflict() {
            TestServer server = corrupted(3);
            server.receive(new Heartbeat(2, ONE, TWO, 3, 1));

            server.receive(new AppendEntries(2, ONE, TWO, at(1, 1), List.of(run(2, 2, "a", "b")), 3));

            assertThat(server.core().commitIndex()).isEqualTo(3);
            assertThat(server.core().isUnderRepair()).isFalse();
        }

        @Test
        @DisplayName("when a leader has resent the lost entries, and not before")
        void endsWhenEntriesAreResent() {
            TestServer server = corrupted(2);

            server.receive(append(2, at(1, 1), 0, run(2, 1, "x")));
            assertThat(votesFor(server, 3, at(9, 2))).as("entry 3 is missing").isFalse();
            server.receive(append(3, at(2, 1), 0, run(3, 2, "y")));
            server.sync();

            assertThat(votesFor(server, 4, at(9, 3))).isTrue();
        }

        @Test
        @DisplayName("when a leader of a later term has sent a shorter log, which would have replaced the lost entries")
        void endsWhenEntriesAreReplaced() {
            TestServer server = corrupted(2);

            server.receive(append(3, at(1, 1), 0, run(2, 3, "z")));
            server.sync();

            assertThat(votesFor(server, 4, at(2, 3))).isTrue();
        }

        @Test
        @DisplayName("only when all lost entries are back, even if it restarts during the repair")
        void survivesARestart() {
            TestServer server = corrupted(2);
            server.receive(append(2, at(1, 1), 0, run(2, 1, "x")));
            server.sync();

            server.restartWithSeed(8);
            assertThat(votesFor(server, 3, at(9, 2))).isFalse();
            server.receive(append(3, at(2, 1), 0, run(3, 2, "y")));
            server.sync();
            server.restartWithSeed(9);

            assertThat(votesFor(server, 4, at(9, 3))).isTrue();
        }
    }

    @Nested
    @DisplayName("reports to the leader")
    class Reporting {

        @Test
        @DisplayName("where its log now ends, in response to AppendEntries and to heartbeats")
        void reportsItsRemainingLog() {
            TestServer server = corrupted(2);

            server.receive(append(2, at(3, 2), 0));
            server.receive(new Heartbeat(2, ONE, TWO, 0, 1));
            server.sync();

            assertThat(server.takeSent(AppendEntriesRejected.class))
                    .containsExactly(
                            new AppendEntriesRejected(2, TWO, ONE, 3, at(1, 1), /* lost= */ true),
                            new AppendEntriesRejected(
                                    2, TWO, ONE, AppendEntriesRejected.NO_REQUEST, at(1, 1), /* lost= */ true));
        }

        @Test
        @DisplayName("no loss once it is repaired")
        void reportsNoLossAfterTheRepair() {
            TestServer server = corrupted(3);
            server.receive(append(2, at(2, 1), 0, run(3, 2, "y")));
            server.sync();
            server.takeSent();

            server.receive(new Heartbeat(2, ONE, TWO, 0, 1));
            server.sync();

            assertThat(server.takeSent(AppendEntriesRejected.class)).isEmpty();
        }

        @Test
        @DisplayName("only the entries that are on its disk as acknowledged")
        void acknowledgesOnlyStoredEntries() {
            TestServer server = corrupted(2);

            server.receive(append(2, at(1, 1), 0, run(2, 1, "x")));
            server.sync();

            assertThat(server.takeSent(AppendEntriesAccepted.class))
                    .extracting(AppendEntriesAccepted::matchIndex)
                    .containsExactly(2L);
        }
    }

    /** The leader of term 2 has entry 1 of term 1 and its own entry 2. Servers 2 and 3 have acknowledged both. */
    @Nested
    @DisplayName("has a leader that")
    class ItsLeader {

        private final TestServer leader = Setup.cluster(3).log(1).leader(1);
        private final long term = leader.core().currentTerm();
        private final long last = leader.core().lastIndex();

        ItsLeader() {
            Setup.acknowledgeAll(leader);
            leader.takeSent();
        }

        private void reportLoss(LogPosition hint) {
            leader.receive(new AppendEntriesRejected(term, TWO, ONE, hint.index() + 1, hint, /* lost= */ true));
        }

        private List<AppendEntries> sentTo(NodeId follower) {
            leader.processReadies();
            return leader.takeSent(AppendEntries.class).stream()
                    .filter(sent -> sent.to().equals(follower))
                    .toList();
        }

        @Test
        @DisplayName("resends the lost entries, although they were acknowledged and there are no new ones")
        void resendsTheLostEntries() {
            reportLoss(at(1, 1));

            assertThat(sentTo(TWO)).extracting(AppendEntries::previous).containsExactly(at(1, 1));
        }

        @Test
        @DisplayName("does not restart replication at each report of the loss")
        void resendsOnlyOnce() {
            reportLoss(at(1, 1));
            sentTo(TWO);

            reportLoss(at(1, 1));

            assertThat(sentTo(TWO)).isEmpty();
        }

        @Test
        @DisplayName("does not count the lost entries towards a commit")
        void doesNotCountTheLostEntries() {
            Setup.propose(leader, "x");
            leader.receive(new AppendEntriesAccepted(term, TWO, ONE, last + 1));
            reportLoss(at(1, 1));

            leader.sync();

            assertThat(leader.core().commitIndex()).isEqualTo(last);
            Setup.acknowledge(leader, 3, last + 1);
            assertThat(leader.core().commitIndex()).isEqualTo(last + 1);
        }

        @Test
        @DisplayName("does not promote it before it has caught up again")
        void doesNotPromoteIt() {
            TestServer withLearner = Setup.of(Setup.membership(Set.of(1L), Set.of(), Set.of(2L)))
                    .log(1, 1, 1)
                    .leader(1);
            syncAndAcknowledge(withLearner, 2);
            long leaderTerm = withLearner.core().currentTerm();
            withLearner.receive(new AppendEntriesRejected(leaderTerm, TWO, ONE, 2, at(1, 1), /* lost= */ true));
            withLearner.receive(new AppendEntriesAccepted(leaderTerm, TWO, ONE, 2));

            change(withLearner, begin().promote(TWO));

            assertThat(refusal(withLearner)).contains(ChangeRefusal.LAGS);
        }
    }
}
