package io.balsa.raft.testkit.oracle;

import static io.balsa.raft.testkit.oracle.ScriptedCluster.N1;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.N2;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.N3;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.N4;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.assertViolates;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.entry;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.noOp;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.storage.LogPosition;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

@DisplayName("TransferOracleTest: The oracle's transfer and lease checks")
class TransferOracleTest {

    private static final LogPosition END = new LogPosition(2, 1);
    private static final byte[] RESULT = {1};

    private final ScriptedCluster cluster = ScriptedCluster.of(3, 1); // server 4 is a learner

    /** Server 1 leads term 1. Entries 1 and 2 are committed, and durable on servers 1 and 2 and on learner 4. */
    @BeforeEach
    void commit() {
        cluster.elect(N1, 1, N1, N2);
        cluster.step(N1).appends(entry(2, 1, "x")).runAndSync();
        cluster.step(N2).appends(noOp(1, 1), entry(2, 1, "x")).runAndSync();
        cluster.step(N4)
                .term(1)
                .role(RaftRole.LEARNER)
                .appends(noOp(1, 1), entry(2, 1, "x"))
                .runAndSync();
        cluster.step(N1).commits(2).runWithoutSync();
    }

    private void requestTransfer() {
        cluster.oracle.onStep(N1, new Input.TransferRequested(7, Optional.of(N2)));
        cluster.step(N1).runWithoutSync();
    }

    private void sendTimeoutNow(NodeId target) {
        TimeoutNow request = new TimeoutNow(1, N1, target);
        cluster.step(N1).sends(request).runWithoutSync();
        cluster.oracle.onSent(request);
    }

    @Nested
    @DisplayName("for transfers")
    class Transfers {

        @Test
        @DisplayName("accept a transfer to an up-to-date voter, which campaigns at once and wins")
        void allowed() {
            requestTransfer();
            sendTimeoutNow(N2);
            cluster.step(N2).votes(2, N2).role(RaftRole.CANDIDATE).runAndSync();
            cluster.oracle.onSent(new RequestVote(2, N2, N3, END, RequestVote.Cause.TRANSFER));
            cluster.step(N3).votes(2, N2).role(RaftRole.FOLLOWER).runAndSync();
            cluster.step(N2).leads().appends(noOp(3, 2)).runWithoutSync();

            assertThat(cluster.oracle.leaders()).isEqualTo(2);
        }

        @Test
        @DisplayName("reject a leader that keeps accepting commands (L2)")
        void acceptsCommands() {
            requestTransfer();
            targetReplies(Readiness.READY);
            sendTimeoutNow(N2);

            assertViolates(
                    "L2", () -> cluster.step(N1).appends(entry(3, 1, "y")).runWithoutSync());
        }

        @Test
        @DisplayName("reject a leader that refuses commands before a follower is ready (L2)")
        void pausesWithoutAReadyTarget() {
            requestTransfer();
            targetReplies(Readiness.BEHIND);
            cluster.step(N1).appends(entry(3, 1, "y")).runWithoutSync();

            assertViolates(
                    "L2",
                    () -> cluster.step(N1)
                            .notifies(new CoreEvent.ProposalsRefused(1, 0, CoreEvent.Refusal.TRANSFER_IN_PROGRESS))
                            .runWithoutSync());
        }

        private void targetReplies(Readiness readiness) {
            cluster.oracle.onStep(N1, new Input.Received(new HeartbeatReply(1, N2, N1, 1), readiness));
        }

        @Test
        @DisplayName("accept commands appended in the Ready that aborts the transfer, and afterwards")
        void allowsCommandsAfterwards() {
            requestTransfer();
            cluster.step(N1)
                    .notifies(new CoreEvent.ChangeRefused(7, ChangeRefusal.TRANSFER_TIMED_OUT))
                    .appends(entry(3, 1, "y"))
                    .runWithoutSync();
            cluster.step(N1).appends(entry(4, 1, "z")).runWithoutSync();
        }

        @Test
        @DisplayName("reject a target that lacks entries or is not a voter (L4)")
        void ineligibleTarget() {
            assertViolates("L4", () -> sendTimeoutNow(N3));
            assertViolates("L4", () -> sendTimeoutNow(N4));
            cluster.step(N1).appends(entry(3, 1, "y")).runWithoutSync();
            assertViolates("L4", () -> sendTimeoutNow(N2));
        }

        @Test
        @DisplayName("reject a vote request with the transfer flag from a server that was not the target (L4)")
        void falseClaim() {
            sendTimeoutNow(N2);
            cluster.step(N3).votes(2, N3).role(RaftRole.CANDIDATE).runAndSync();

            assertViolates(
                    "L4",
                    () -> cluster.oracle.onSent(
                            new RequestVote(2, N3, N1, LogPosition.ZERO, RequestVote.Cause.TRANSFER)));
            cluster.oracle.onSent(new RequestVote(2, N3, N1, LogPosition.ZERO, RequestVote.Cause.TIMEOUT));
        }

        @Test
        @DisplayName("reject a transfer by a non-leader (S1)")
        void doesNotLead() {
            assertViolates("S1", () -> cluster.oracle.onSent(new TimeoutNow(1, N2, N1)));
        }
    }

    @Nested
    @DisplayName("for leases (R3)")
    class Leases {

        private void grantLeaseRead(long read, long index) {
            cluster.oracle.onStep(N1, new Input.ReadRequested(read, /* lease= */ true));
            cluster.step(N1).notifies(new CoreEvent.LeaseReady(read, index, 99)).runWithoutSync();
        }

        /** Server 2 leads term 2, and has committed an entry with server 3. */
        private void nextLeaderCommits() {
            cluster.step(N2).commits(2).runWithoutSync();
            cluster.elect(N2, 2, N2, N3);
            cluster.step(N3).appends(noOp(1, 1), entry(2, 1, "x"), noOp(3, 2)).runAndSync();
            cluster.step(N2).commits(3).runWithoutSync();
        }

        @Test
        @DisplayName("accept a valid lease read")
        void allowed() {
            grantLeaseRead(1, 2);
            cluster.oracle.onApplied(N1, entry(2, 1, "x"), 2, RESULT);
            cluster.oracle.onLeaseRead(N1, 2);
        }

        @Test
        @DisplayName("reject a read below the commit index at the time of the request")
        void indexTooLow() {
            assertViolates("R3", () -> grantLeaseRead(1, 1));
        }

        @Test
        @DisplayName("reject a lease after a commit in a later term")
        void laterLeader() {
            nextLeaderCommits();
            cluster.oracle.onStep(N1, new Input.ReadRequested(1, /* lease= */ true));

            assertViolates(
                    "R3",
                    () -> cluster.step(N1)
                            .notifies(new CoreEvent.LeaseReady(/* read= */ 1, /* index= */ 3, /* untilNanos= */ 99))
                            .runWithoutSync());
        }

        @Test
        @DisplayName("reject a read served after a commit in a later term, unless clocks are unsafe")
        void servedLate() {
            cluster.oracle.onApplied(N1, entry(2, 1, "x"), 2, RESULT);
            grantLeaseRead(1, 2);
            nextLeaderCommits();

            assertViolates("R3", () -> cluster.oracle.onLeaseRead(N1, 2));
            cluster.oracle.expectUnsafeClocks();
            cluster.oracle.onLeaseRead(N1, 2);
        }

        @Test
        @DisplayName("accept a read requested before the leader stepped down or transferred leadership")
        void allowsEarlierReads() {
            cluster.oracle.onApplied(N1, entry(2, 1, "x"), 2, RESULT);
            grantLeaseRead(1, 2);
            sendTimeoutNow(N2);
            nextLeaderCommits();
            cluster.oracle.onLeaseRead(N1, 2);
            cluster.step(N1).term(2).role(RaftRole.FOLLOWER).runWithoutSync();
            cluster.oracle.onLeaseRead(N1, 2);
        }

        @Test
        @DisplayName("reject a lease for the rest of the term after a transfer began")
        void leaseAfterTransfer() {
            sendTimeoutNow(N2);

            assertViolates("R3", () -> grantLeaseRead(1, 2));
        }

        @Test
        @DisplayName("reject a read served before its index is applied")
        void notApplied() {
            grantLeaseRead(1, 2);

            assertViolates("R3", () -> cluster.oracle.onLeaseRead(N1, 2));
        }

        @Test
        @DisplayName("reject a lease read without a lease")
        void noLease() {
            assertViolates("R3", () -> cluster.oracle.onLeaseRead(N1, 2));
        }
    }
}
