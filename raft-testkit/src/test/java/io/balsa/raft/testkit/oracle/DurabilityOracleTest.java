package io.balsa.raft.testkit.oracle;

import static io.balsa.raft.testkit.oracle.ScriptedCluster.N1;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.N2;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.N3;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.assertViolates;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.entries;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.entry;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.noOp;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.state;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

@DisplayName("DurabilityOracleTest: The oracle's durability checks")
class DurabilityOracleTest {

    private final ScriptedCluster cluster = ScriptedCluster.ofVoters(3);

    /** Server 1 leads term 2; its no-op is on its disk. */
    @BeforeEach
    void elect() {
        cluster.elect(N1, 2, N1, N2);
    }

    @Nested
    @DisplayName("for terms (D1)")
    class Terms {

        @Test
        @DisplayName("reject a term that goes back")
        void termGoesBack() {
            assertViolates("D1", () -> cluster.step(N2).term(1).runWithoutSync());
        }

        @Test
        @DisplayName("reject a write of a term lower than the previous one")
        void lowerTermIsWritten() {
            assertViolates("D1", () -> cluster.step(N2).votes(1, N3).term(2).runWithoutSync());
        }

        @Test
        @DisplayName("reject a commit index that goes back")
        void commitGoesBack() {
            cluster.replicate(noOp(1, 2), N2);
            cluster.step(N1).commits(1).runWithoutSync();

            assertViolates("D1", () -> cluster.step(N1).commits(0).runWithoutSync());
        }

        @Test
        @DisplayName("reject a term that is forgotten by a restart")
        void termIsForgotten() {
            assertViolates("D1", () -> cluster.restarts(N2, HardState.INITIAL));
        }
    }

    @Nested
    @DisplayName("for votes (D2)")
    class Votes {

        @Test
        @DisplayName("reject a second vote in a term")
        void votesTwice() {
            assertViolates("D2", () -> cluster.step(N2).votes(2, N3).runWithoutSync());
        }

        @Test
        @DisplayName("reject a vote that is forgotten by a restart")
        void forgetsItsVote() {
            assertViolates("D2", () -> cluster.restarts(N2, new HardState(2, Optional.empty())));
        }
    }

    @Nested
    @DisplayName("for durability before sending (D3)")
    class BeforeSending {

        private static final LogPosition END = new LogPosition(1, 2);

        @Test
        @DisplayName("reject a granted vote that is not on the disk")
        void vote() {
            cluster.step(N3).votes(2, N1).runWithoutSync();

            assertViolates("D3", () -> cluster.oracle.onSent(new RequestVoteReply(2, N3, N1, /* granted= */ true)));
        }

        @Test
        @DisplayName("reject a granted vote when the disk holds a vote for another candidate")
        void otherVote() {
            assertViolates("D3", () -> cluster.oracle.onSent(new RequestVoteReply(2, N2, N3, /* granted= */ true)));
        }

        @Test
        @DisplayName("reject a vote request before the candidate's own vote is on disk")
        void voteRequestBeforeSync() {
            cluster.step(N3).votes(3, N3).runWithoutSync();

            assertViolates("D3", () -> cluster.oracle.onSent(new RequestVote(3, N3, N1, END)));
        }

        @Test
        @DisplayName("reject a vote or append reply in a term that is not on disk")
        void term() {
            cluster.step(N3).votes(2, N1).runWithoutSync();

            assertViolates("D3", () -> cluster.oracle.onSent(new RequestVoteReply(2, N3, N2, /* granted= */ false)));
            assertViolates(
                    "D3", () -> cluster.oracle.onSent(new AppendEntriesRejected(2, N3, N1, 1, LogPosition.ZERO)));
            assertViolates("D3", () -> cluster.oracle.onSent(new AppendEntriesAccepted(2, N3, N1, 0)));
        }

        @Test
        @DisplayName("reject an acknowledgement of entries that are not on the disk")
        void entriesAreMissing() {
            cluster.step(N2).appends(noOp(1, 2)).runWithoutSync();

            assertViolates("D3", () -> cluster.oracle.onSent(new AppendEntriesAccepted(2, N2, N1, 1)));
        }

        @Test
        @DisplayName("reject an acknowledgement of entries that differ from the leader's")
        void entriesDiffer() {
            cluster.step(N2).appends(entry(1, 1, "old")).runAndSync();

            assertViolates("D3", () -> cluster.oracle.onSent(new AppendEntriesAccepted(2, N2, N1, 1)));
        }

        @Test
        @DisplayName("reject a core that considers entries durable too early")
        void durableTooEarly() {
            cluster.step(N1).appends(entry(2, 2, "x")).runWithoutSync();

            assertViolates("D3", () -> cluster.step(N1).believesDurable(2).runWithoutSync());
        }

        @Test
        @DisplayName("reject a core that mistakes replaced entries on disk for its current ones")
        void replacedOnDisk() {
            cluster.step(N2).appends(entry(1, 1, "old")).runAndSync();
            cluster.step(N2).appends(noOp(1, 2)).runWithoutSync();

            assertViolates("D3", () -> cluster.step(N2).believesDurable(1).runWithoutSync());
        }

        @Test
        @DisplayName("accept messages whose state is on disk, and messages that need no durable state")
        void allowed() {
            cluster.replicate(noOp(1, 2), N2);
            cluster.step(N3).votes(7, N3).runWithoutSync();

            assertThatCode(() -> {
                        cluster.oracle.onSent(new RequestVote(2, N1, N2, LogPosition.ZERO));
                        cluster.oracle.onSent(new RequestVoteReply(2, N2, N1, /* granted= */ true));
                        cluster.oracle.onSent(new AppendEntriesAccepted(2, N2, N1, 1));
                        cluster.oracle.onSent(new HeartbeatReply(7, N3, N1, 1));
                        cluster.oracle.onSent(new PreVote(7, N3, N1, END));
                        cluster.oracle.onSent(new PreVoteReply(7, N3, N1, 7, /* granted= */ true));
                    })
                    .doesNotThrowAnyException();
        }
    }

    @Nested
    @DisplayName("for acknowledged entries (D4)")
    class Acknowledged {

        @Test
        @DisplayName("reject acknowledged entries that are lost by a restart")
        void areLost() {
            cluster.replicate(noOp(1, 2), N2);
            cluster.oracle.onSent(new AppendEntriesAccepted(2, N2, N1, 1));

            assertViolates("D4", () -> cluster.restarts(N2, state(2, N1)));
        }

        @Test
        @DisplayName("accept the loss of acknowledged entries that a later leader replaced")
        void areReplaced() {
            cluster.replicate(noOp(1, 2), N2);
            cluster.oracle.onSent(new AppendEntriesAccepted(2, N2, N1, 1));
            cluster.step(N2).votes(3, N3).appends(entry(1, 3, "later")).runWithoutSync();

            assertThatCode(() -> {
                        cluster.restarts(N2, state(3, N3), entry(1, 3, "later"));
                        cluster.restarts(N2, state(3, N3), entry(1, 3, "later"));
                    })
                    .doesNotThrowAnyException();
        }
    }

    @Nested
    @DisplayName("for the order of writes (D5 and D6)")
    class Order {

        @Test
        @DisplayName("reject committed entries that are replaced")
        void replacesCommitted() {
            cluster.replicate(noOp(1, 2), N2);
            cluster.step(N1).commits(1).runWithoutSync();
            cluster.step(N2).commits(1).runWithoutSync();

            assertViolates(
                    "D5",
                    () -> cluster.step(N2).term(3).appends(entry(1, 3, "y")).runWithoutSync());
        }

        @Test
        @DisplayName("reject a gap in a log")
        void gap() {
            assertViolates(
                    "D6", () -> cluster.step(N2).appends(entry(2, 2, "x")).runWithoutSync());
        }

        @Test
        @DisplayName("reject an entry of a lower term than the one before it")
        void termsGoBack() {
            cluster.step(N2).appends(noOp(1, 2)).runWithoutSync();

            assertViolates(
                    "D6", () -> cluster.step(N2).appends(entry(2, 1, "x")).runWithoutSync());
        }

        @Test
        @DisplayName("reject an entry of a term that the server has not seen")
        void entryOfAFutureTerm() {
            assertViolates("D6", () -> cluster.step(N2).appends(noOp(1, 3)).runWithoutSync());
        }

        @Test
        @DisplayName("reject a commit index past the end of the log")
        void commitsPastTheEnd() {
            assertViolates("D6", () -> cluster.step(N2).commits(1).runWithoutSync());
        }

        @Test
        @DisplayName("reject a log whose end differs from what was written")
        void lastIndexDiffers() {
            assertViolates("D6", () -> cluster.step(N2).endsAt(1).runWithoutSync());
        }
    }

    @Nested
    @DisplayName("for restarts (D7)")
    class AfterRestart {

        @BeforeEach
        void write() {
            cluster.step(N1).appends(entries(2, 3, 2)).runAndSync();
            cluster.step(N1).appends(entries(4, 5, 2), entry(6, 2, "x")).runWithoutSync();
        }

        @Test
        @DisplayName("accept the synced state, optionally followed by a prefix of the later writes")
        void allowed() {
            assertThatCode(() -> {
                        cluster.restarts(N1, state(2, N1), noOp(1, 2), entries(2, 3, 2), entries(4, 5, 2));
                        cluster.restarts(N1, state(2, N1), noOp(1, 2), entries(2, 5, 2));
                    })
                    .doesNotThrowAnyException();
        }

        @Test
        @DisplayName("reject the loss of synced entries, even unacknowledged ones")
        void syncedEntriesAreLost() {
            assertViolates("D7", () -> cluster.restarts(N1, state(2, N1), noOp(1, 2), entry(2, 2, "c2")));
        }

        @Test
        @DisplayName("reject entries that were recovered once and are missing at the next start")
        void recoveredEntriesAreLost() {
            cluster.restarts(N1, state(2, N1), noOp(1, 2), entries(2, 5, 2));

            assertViolates("D7", () -> cluster.restarts(N1, state(2, N1), noOp(1, 2), entries(2, 3, 2)));
        }

        @Test
        @DisplayName("reject part of an atomic write")
        void partialWrite() {
            assertViolates("D7", () -> cluster.restarts(N1, state(2, N1), noOp(1, 2), entries(2, 4, 2)));
        }

        @Test
        @DisplayName("reject entries that were never written")
        void neverWritten() {
            assertViolates("D7", () -> cluster.restarts(N1, state(2, N1), noOp(1, 2), entries(2, 7, 2)));
        }

        @Test
        @DisplayName("reject a term that was never written")
        void stateNeverWritten() {
            assertViolates("D7", () -> cluster.restarts(N1, state(5, N1), noOp(1, 2), entries(2, 3, 2)));
        }
    }

    @Nested
    @DisplayName("for commit records (D10)")
    class CommitRecords {

        private final CommitRecord firstEntry = new CommitRecord(new LogPosition(1, 2), LogPosition.ZERO);

        /** Server 2 commits the entry of server 1 in term 3, which server 1 has not heard of. */
        @BeforeEach
        void commitInALaterTerm() {
            cluster.replicate(noOp(1, 2), N2, N3);
            cluster.elect(N2, 3, N2, N3);
            cluster.replicate(noOp(2, 3), N3);
            cluster.step(N2).commits(2).runAndSync();
        }

        @Test
        @DisplayName("reject a commit that a later leader has reported, until its term is on the disk")
        void commitOfALaterLeader() {
            cluster.oracle.onStep(N1, new Input.Received(new Heartbeat(3, N2, N1, 1, 1)));
            cluster.step(N1).term(3).role(RaftRole.FOLLOWER).commits(1).runWithoutSync();

            assertViolates("D10", () -> cluster.oracle.onCommitRecordWritten(N1, firstEntry));
        }

        @Test
        @DisplayName("accept a commit that a leader has counted itself before it stepped down")
        void lateCommit() {
            cluster.step(N1).term(3).role(RaftRole.FOLLOWER).commits(1).runWithoutSync();

            assertThatCode(() -> cluster.oracle.onCommitRecordWritten(N1, firstEntry))
                    .doesNotThrowAnyException();
        }
    }
}
