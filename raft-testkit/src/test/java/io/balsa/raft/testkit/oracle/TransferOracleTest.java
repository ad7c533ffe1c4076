package io.balsa.raft.testkit.oracle;

import static io.balsa.raft.testkit.oracle.Stage.N1;
import static io.balsa.raft.testkit.oracle.Stage.N2;
import static io.balsa.raft.testkit.oracle.Stage.N3;
import static io.balsa.raft.testkit.oracle.Stage.N4;
import static io.balsa.raft.testkit.oracle.Stage.assertViolates;
import static io.balsa.raft.testkit.oracle.Stage.entry;
import static io.balsa.raft.testkit.oracle.Stage.noOp;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.core.Input;
import io.balsa.raft.core.Notice;
import io.balsa.raft.core.Readiness;
import io.balsa.raft.message.HeartbeatReply;
import io.balsa.raft.message.RequestVote;
import io.balsa.raft.message.TimeoutNow;
import io.balsa.raft.storage.LogPosition;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

@DisplayName("The oracle's transfer and lease checks")
class TransferOracleTest {

    private static final LogPosition END = new LogPosition(2, 1);
    private static final byte[] RESULT = {1};

    private final Stage stage = Stage.of(3, 1);

    /** Server 1 leads term 1, and entries 1 and 2 are on the disks of 1, 2 and 4, which is a learner, and committed. */
    @BeforeEach
    void commit() {
        stage.elect(N1, 1, N1, N2);
        stage.step(N1).appends(entry(2, 1, "x")).synced();
        stage.step(N2).appends(noOp(1, 1), entry(2, 1, "x")).synced();
        stage.step(N4)
                .term(1)
                .role(RaftRole.LEARNER)
                .appends(noOp(1, 1), entry(2, 1, "x"))
                .synced();
        stage.step(N1).commits(2).unsynced();
    }

    private void isToHandOver() {
        stage.oracle.onStep(N1, new Input.TransferRequested(7, Optional.of(N2)));
        stage.step(N1).unsynced();
    }

    private void asks(NodeId target) {
        TimeoutNow request = new TimeoutNow(1, N1, target);
        stage.step(N1).says(request).unsynced();
        stage.oracle.onSent(request);
    }

    @Nested
    @DisplayName("for transfers")
    class Transfers {

        @Test
        @DisplayName("accept a transfer to an up-to-date voter, which campaigns at once and wins")
        void allowed() {
            isToHandOver();
            asks(N2);
            stage.step(N2).votes(2, N2).role(RaftRole.CANDIDATE).synced();
            stage.oracle.onSent(new RequestVote(2, N2, N3, END, true));
            stage.step(N3).votes(2, N2).role(RaftRole.FOLLOWER).synced();
            stage.step(N2).leads().appends(noOp(3, 2)).unsynced();

            assertThat(stage.oracle.leaders()).isEqualTo(2);
        }

        @Test
        @DisplayName("reject a leader that keeps accepting commands (L2)")
        void takesCommands() {
            isToHandOver();
            answers(Readiness.READY);
            asks(N2);

            assertViolates("L2", () -> stage.step(N1).appends(entry(3, 1, "y")).unsynced());
        }

        @Test
        @DisplayName("reject a leader that refuses commands before a follower is ready (L2)")
        void pausesWithoutAReadyTarget() {
            isToHandOver();
            answers(Readiness.BEHIND);
            stage.step(N1).appends(entry(3, 1, "y")).unsynced();

            assertViolates(
                    "L2",
                    () -> stage.step(N1)
                            .notes(new Notice.ProposalsRefused(1, 0, Notice.Refusal.TRANSFER_IN_PROGRESS))
                            .unsynced());
        }

        private void answers(Readiness readiness) {
            stage.oracle.onStep(N1, new Input.Received(new HeartbeatReply(1, N2, N1, 1), readiness));
        }

        @Test
        @DisplayName("accept commands accepted in the Ready that aborts the transfer, and afterwards")
        void allowsCommandsAfterwards() {
            isToHandOver();
            stage.step(N1)
                    .notes(new Notice.ChangeRefused(7, ChangeRefusal.TRANSFER_TIMED_OUT))
                    .appends(entry(3, 1, "y"))
                    .unsynced();
            stage.step(N1).appends(entry(4, 1, "z")).unsynced();
        }

        @Test
        @DisplayName("reject a target that lacks entries or is not a voter (L4)")
        void ineligibleTarget() {
            assertViolates("L4", () -> asks(N3));
            assertViolates("L4", () -> asks(N4));
            stage.step(N1).appends(entry(3, 1, "y")).unsynced();
            assertViolates("L4", () -> asks(N2));
        }

        @Test
        @DisplayName("reject a candidate that falsely claims a transfer (L4)")
        void falseClaim() {
            asks(N2);
            stage.step(N3).votes(2, N3).role(RaftRole.CANDIDATE).synced();

            assertViolates("L4", () -> stage.oracle.onSent(new RequestVote(2, N3, N1, LogPosition.ZERO, true)));
            stage.oracle.onSent(new RequestVote(2, N3, N1, LogPosition.ZERO, false));
        }

        @Test
        @DisplayName("reject a transfer by a non-leader (S1)")
        void doesNotLead() {
            assertViolates("S1", () -> stage.oracle.onSent(new TimeoutNow(1, N2, N1)));
        }
    }

    @Nested
    @DisplayName("R3:")
    class Leases {

        private void isLeased(long read, long index) {
            stage.oracle.onStep(N1, new Input.ReadRequested(read, true));
            stage.step(N1).notes(new Notice.LeaseReady(read, index, 99)).unsynced();
        }

        /** Server 2 leads term 2, and has committed an entry with server 3. */
        private void anotherCommits() {
            stage.step(N2).commits(2).unsynced();
            stage.elect(N2, 2, N2, N3);
            stage.step(N3).appends(noOp(1, 1), entry(2, 1, "x"), noOp(3, 2)).synced();
            stage.step(N2).commits(3).unsynced();
        }

        @Test
        @DisplayName("accept a valid lease read")
        void allowed() {
            isLeased(1, 2);
            stage.oracle.onApplied(N1, entry(2, 1, "x"), 2, RESULT);
            stage.oracle.onLeaseRead(N1, 2);
        }

        @Test
        @DisplayName("reject a read below the commit index at the time of the request")
        void tooEarly() {
            assertViolates("R3", () -> isLeased(1, 1));
        }

        @Test
        @DisplayName("reject a lease after a commit in a later term")
        void laterLeader() {
            anotherCommits();
            stage.oracle.onStep(N1, new Input.ReadRequested(1, true));

            assertViolates(
                    "R3",
                    () -> stage.step(N1).notes(new Notice.LeaseReady(1, 3, 99)).unsynced());
        }

        @Test
        @DisplayName("reject a read served after a commit in a later term, unless clocks are unsafe")
        void servedLate() {
            stage.oracle.onApplied(N1, entry(2, 1, "x"), 2, RESULT);
            isLeased(1, 2);
            anotherCommits();

            assertViolates("R3", () -> stage.oracle.onLeaseRead(N1, 2));
            stage.oracle.expectUnsafeClocks();
            stage.oracle.onLeaseRead(N1, 2);
        }

        @Test
        @DisplayName("accept a read requested before the leader stepped down or transferred leadership")
        void allowsEarlierReads() {
            stage.oracle.onApplied(N1, entry(2, 1, "x"), 2, RESULT);
            isLeased(1, 2);
            asks(N2);
            anotherCommits();
            stage.oracle.onLeaseRead(N1, 2);
            stage.step(N1).term(2).role(RaftRole.FOLLOWER).unsynced();
            stage.oracle.onLeaseRead(N1, 2);
        }

        @Test
        @DisplayName("reject a lease for the rest of the term after a transfer began")
        void handedOver() {
            asks(N2);

            assertViolates("R3", () -> isLeased(1, 2));
        }

        @Test
        @DisplayName("reject a read served before its index is applied")
        void notApplied() {
            isLeased(1, 2);

            assertViolates("R3", () -> stage.oracle.onLeaseRead(N1, 2));
        }

        @Test
        @DisplayName("reject a lease read without a lease")
        void noLease() {
            assertViolates("R3", () -> stage.oracle.onLeaseRead(N1, 2));
        }
    }
}
