package io.balsa.raft.testkit.oracle;

import static io.balsa.raft.testkit.oracle.ScriptedCluster.N1;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.N2;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.N3;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.assertViolates;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.entries;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.entry;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.membershipEntry;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.noOp;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.snapshot;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.state;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.voters;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.InstallSnapshotReply;
import io.balsa.raft.internal.core.message.SnapshotBytes;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

@DisplayName("SnapshotOracleTest: The oracle's snapshot checks")
class SnapshotOracleTest {

    private static final byte[] RESULT = {1};

    private final ScriptedCluster cluster = ScriptedCluster.ofVoters(3);
    private final SnapshotInfo upTo2 =
            snapshot(/* index= */ 2, /* term= */ 1, /* membershipIndex= */ 0, cluster.initialMembership);
    private final SnapshotInfo upTo4 =
            snapshot(/* index= */ 4, /* term= */ 1, /* membershipIndex= */ 0, cluster.initialMembership);

    /**
     * Server 1 leads term 1. A no-op and three commands are committed on servers 1 and 2. Server 3 has voted and has no
     * entries.
     */
    @BeforeEach
    void commit() {
        cluster.elect(N1, 1, N1, N2, N3);
        cluster.step(N1).appends(entries(2, 4, 1)).runAndSync();
        cluster.step(N2).appends(noOp(1, 1), entries(2, 4, 1)).runAndSync();
        cluster.step(N1).commits(4).runWithoutSync();
        cluster.step(N2).commits(4).runWithoutSync();
    }

    private void applies(NodeId id, long from, long to) {
        for (long index = from; index <= to; index++) {
            cluster.oracle.onApplied(id, entries(2, 4, 1), index, RESULT);
        }
    }

    /** Server 3 receives the snapshot, installs it, and restores its state machine from it. */
    private void install(SnapshotInfo snapshot) {
        cluster.receives(N3, snapshot);
        cluster.step(N3).installs(snapshot).runAndSync();
        cluster.oracle.onRestored(N3, snapshot);
    }

    private static InstallSnapshot chunk(SnapshotInfo snapshot) {
        return new InstallSnapshot(1, N1, N3, snapshot, 0, SnapshotBytes.NONE);
    }

    @Test
    @DisplayName("accept a snapshot that is taken, sent, installed, restored, extended and recovered")
    void allowsACorrectRun() {
        applies(N1, 2, 2);
        cluster.takesSnapshot(N1, upTo2);
        cluster.step(N1).compactsTo(2).runWithoutSync();
        cluster.oracle.onSent(chunk(upTo2));
        cluster.oracle.onSent(new InstallSnapshotReply(1, N3, N1, upTo2.last(), 0));
        install(upTo2);
        cluster.oracle.onSent(new AppendEntriesAccepted(1, N3, N1, 2));
        cluster.replicate(entries(3, 4, 1), N3);
        cluster.step(N3).commits(4).runWithoutSync();
        applies(N3, 3, 4);
        cluster.step(N1).appends(entry(5, 1, "x")).runAndSync();
        cluster.replicate(entry(5, 1, "x"), N3);
        cluster.step(N1).commits(5).runWithoutSync(); // the quorum is servers 1 and 3, whose logs are compacted
        cluster.restartsAfterSnapshot(N3, upTo2, state(1, N1), entries(3, 4, 1), entry(5, 1, "x"));
        cluster.oracle.onRestored(N3, upTo2);
        cluster.restartsAfterSnapshot(N1, upTo2, state(1, N1), entries(3, 4, 1), entry(5, 1, "x"));
        cluster.oracle.fullCheck();

        assertThat(cluster.oracle.committed()).isEqualTo(5);
    }

    @Nested
    @DisplayName("when a snapshot is taken")
    class Taking {

        @Test
        @DisplayName("reject a snapshot whose index differs from the applied index (S5)")
        void wrongIndex() {
            applies(N1, 2, 3);

            assertViolates("S5", () -> cluster.takesSnapshot(N1, upTo4));
            assertViolates("S5", () -> cluster.takesSnapshot(N1, upTo2));
        }

        @Test
        @DisplayName("accept a snapshot that is written after further applies, or whose last entry is not a command")
        void acceptsAppliesAfterTheCapture() {
            cluster.step(N1).appends(noOp(5, 1)).runAndSync();
            cluster.replicate(noOp(5, 1), N2);
            cluster.step(N1).commits(5).runWithoutSync();
            applies(N1, 2, 2);
            cluster.oracle.onCaptured(N1);
            applies(N1, 3, 4);
            cluster.oracle.onSnapshotTaken(N1, upTo2);
            cluster.takesSnapshot(
                    N1, snapshot(/* index= */ 5, /* term= */ 1, /* membershipIndex= */ 0, cluster.initialMembership));
        }

        @Test
        @DisplayName("reject a snapshot without a capture (S5)")
        void notCaptured() {
            applies(N1, 2, 2);

            assertViolates("S5", () -> cluster.oracle.onSnapshotTaken(N1, upTo2));
        }

        @Test
        @DisplayName("reject a snapshot of uncommitted entries (S6)")
        void uncommitted() {
            applies(N1, 2, 4);
            cluster.step(N1).appends(entry(5, 1, "x")).runAndSync();

            assertViolates(
                    "S6",
                    () -> cluster.takesSnapshot(
                            N1,
                            snapshot(
                                    /* index= */ 5,
                                    /* term= */ 1,
                                    /* membershipIndex= */ 0,
                                    cluster.initialMembership)));
            assertViolates(
                    "S6",
                    () -> cluster.takesSnapshot(
                            N1,
                            snapshot(
                                    /* index= */ 4,
                                    /* term= */ 2,
                                    /* membershipIndex= */ 0,
                                    cluster.initialMembership)));
        }

        @Test
        @DisplayName("reject a snapshot whose membership is not the one in effect at its index (M8)")
        void wrongMembership() {
            EntryRun addsVoter = membershipEntry(5, 1, voters(1, 2, 3, 4));
            cluster.step(N1).appends(addsVoter, entry(6, 1, "x")).runAndSync();
            cluster.step(N2).appends(addsVoter, entry(6, 1, "x")).runAndSync();
            cluster.step(N3)
                    .appends(noOp(1, 1), entries(2, 4, 1), addsVoter, entry(6, 1, "x"))
                    .runAndSync();
            cluster.step(N1).commits(6).runWithoutSync();
            applies(N1, 2, 4);

            assertViolates(
                    "M8",
                    () -> cluster.takesSnapshot(
                            N1, snapshot(/* index= */ 4, /* term= */ 1, /* membershipIndex= */ 0, voters(1, 2, 3, 4))));
            cluster.oracle.onApplied(N1, entry(6, 1, "x"), 6, RESULT);
            assertViolates(
                    "M8",
                    () -> cluster.takesSnapshot(
                            N1,
                            snapshot(
                                    /* index= */ 6,
                                    /* term= */ 1,
                                    /* membershipIndex= */ 0,
                                    cluster.initialMembership)));
            assertViolates(
                    "M8",
                    () -> cluster.takesSnapshot(
                            N1, snapshot(/* index= */ 6, /* term= */ 1, /* membershipIndex= */ 4, voters(1, 2, 3, 4))));
            cluster.takesSnapshot(
                    N1, snapshot(/* index= */ 6, /* term= */ 1, /* membershipIndex= */ 5, voters(1, 2, 3, 4)));
        }
    }

    @Nested
    @DisplayName("when a snapshot is installed")
    class Installing {

        @Test
        @DisplayName("reject relying on, installing or sending a snapshot that is not on disk (D3)")
        void notDurable() {
            assertViolates("D3", () -> cluster.oracle.onStep(N3, new Input.SnapshotReceived(upTo2)));
            assertViolates("D3", () -> cluster.step(N3).installs(upTo2).runWithoutSync());
            assertViolates("D3", () -> cluster.oracle.onSent(chunk(upTo2)));
        }

        @Test
        @DisplayName("reject a snapshot of uncommitted entries, or with a wrong membership (S6 and M8)")
        void wrongContents() {
            assertViolates(
                    "S6",
                    () -> cluster.receives(
                            N3,
                            snapshot(
                                    /* index= */ 5,
                                    /* term= */ 1,
                                    /* membershipIndex= */ 0,
                                    cluster.initialMembership)));
            assertViolates(
                    "M8",
                    () -> cluster.receives(
                            N3, snapshot(/* index= */ 4, /* term= */ 1, /* membershipIndex= */ 0, voters(1, 2))));
        }

        @Test
        @DisplayName("reject a snapshot below the commit index (D5)")
        void belowCommitIndex() {
            cluster.receives(N2, upTo2);

            assertViolates("D5", () -> cluster.step(N2).installs(upTo2).runWithoutSync());
        }

        @Test
        @DisplayName("reject a snapshot that replaces a leader's log (S2)")
        void onLeader() {
            cluster.restarts(N2, state(1, N1), noOp(1, 1), entries(2, 4, 1));
            cluster.elect(N2, 2, N2, N3);
            cluster.receives(N2, upTo4);

            assertViolates("S2", () -> cluster.step(N2).installs(upTo4).runWithoutSync());
        }

        @Test
        @DisplayName("reject entries that overwrite what the snapshot covers (D5)")
        void entriesBelow() {
            install(upTo4);

            assertViolates(
                    "D5", () -> cluster.step(N3).appends(entry(4, 1, "y")).runWithoutSync());
        }

        @Test
        @DisplayName("reject a gap between the snapshot and the next entries (D6)")
        void gap() {
            install(upTo2);

            assertViolates(
                    "D6", () -> cluster.step(N3).appends(entry(4, 1, "c4")).runWithoutSync());
        }

        @Test
        @DisplayName("reject an acknowledgement of later entries that are not on disk (D3)")
        void acknowledgedBeforeSync() {
            cluster.receives(N3, upTo2);
            cluster.step(N3)
                    .installs(upTo2)
                    .appends(entries(3, 4, 1))
                    .believesDurable(2)
                    .runWithoutSync();

            assertViolates("D3", () -> cluster.oracle.onSent(new AppendEntriesAccepted(1, N3, N1, 4)));
        }

        @Test
        @DisplayName("reject a restore that moves the state machine backwards (D1)")
        void restoreMovesBackwards() {
            applies(N1, 2, 3);
            cluster.oracle.onCaptured(N1);
            cluster.receives(N1, upTo2);

            assertViolates("D1", () -> cluster.oracle.onRestored(N1, upTo2));
        }

        @Test
        @DisplayName("reject a restore from a snapshot that the server does not have (S5)")
        void restoreWithoutSnapshot() {
            assertViolates("S5", () -> cluster.oracle.onRestored(N1, upTo4));
        }

        @Test
        @DisplayName("reject a state machine that continues after a snapshot without restoring it (S5)")
        void notRestored() {
            cluster.receives(N3, upTo2);
            cluster.step(N3).installs(upTo2).appends(entries(3, 4, 1)).runAndSync();
            cluster.step(N3).commits(4).runWithoutSync();

            assertViolates("S5", () -> applies(N3, 3, 3));
        }
    }

    @Nested
    @DisplayName("when the log is compacted")
    class Compaction {

        @Test
        @DisplayName("reject dropping entries that no durable snapshot covers (D6)")
        void uncovered() {
            applies(N1, 2, 2);
            cluster.takesSnapshot(N1, upTo2);

            assertViolates("D6", () -> cluster.step(N1).compactsTo(3).runWithoutSync());
        }

        @Test
        @DisplayName("reject a log whose start moves backwards (D1)")
        void beginsEarlier() {
            applies(N1, 2, 2);
            cluster.takesSnapshot(N1, upTo2);
            cluster.step(N1).compactsTo(2).runWithoutSync();

            assertViolates("D1", () -> cluster.step(N1).logBeginsAfter(1).runWithoutSync());
        }
    }

    @Nested
    @DisplayName("when a server restarts")
    class AfterRestart {

        @Test
        @DisplayName("reject an older or missing snapshot, unless corruption destroyed the newest (D1)")
        void snapshotLost() {
            applies(N1, 2, 4);
            cluster.takesSnapshot(N1, upTo4);

            assertViolates("D1", () -> cluster.restarts(N1, state(1, N1), noOp(1, 1), entries(2, 4, 1)));
            cluster.oracle.onCorrupted(N1);
            cluster.restarts(N1, state(1, N1), noOp(1, 1), entries(2, 4, 1));
        }

        @Test
        @DisplayName("accept a snapshot that became durable just before a crash, without being reported")
        void notReported() {
            applies(N1, 2, 4);
            cluster.restartsWithUncompactedLog(N1, upTo4, state(1, N1), noOp(1, 1), entries(2, 4, 1));
            cluster.oracle.onRestored(N1, upTo4);
            cluster.oracle.fullCheck();
        }

        @Test
        @DisplayName("reject a snapshot of uncommitted entries, or with a wrong membership (S6 and M8)")
        void wrongContents() {
            assertViolates(
                    "S6",
                    () -> cluster.restartsAfterSnapshot(
                            N3,
                            snapshot(
                                    /* index= */ 5, /* term= */ 1, /* membershipIndex= */ 0, cluster.initialMembership),
                            state(1, N1)));
            assertViolates(
                    "M8",
                    () -> cluster.restartsAfterSnapshot(
                            N3,
                            snapshot(/* index= */ 4, /* term= */ 1, /* membershipIndex= */ 0, voters(2, 3)),
                            state(1, N1)));
        }

        @Test
        @DisplayName("accept a log that was dropped because it ended before the snapshot")
        void logEndsBeforeSnapshot() {
            cluster.step(N3).appends(noOp(1, 1)).runAndSync();
            cluster.oracle.onSnapshotReceived(N3, upTo4);
            cluster.restartsAfterSnapshot(N3, upTo4, state(1, N1));
            cluster.oracle.onRestored(N3, upTo4);
            cluster.oracle.fullCheck();
        }

        @Test
        @DisplayName("accept a log that was dropped because it conflicted with the snapshot")
        void logConflictsWithSnapshot() {
            ScriptedCluster other = ScriptedCluster.ofVoters(3);
            other.elect(N3, 1, N3, N2);
            other.step(N3).appends(entries(2, 4, 1)).runAndSync();
            other.elect(N1, 2, N1, N2);
            other.replicate(noOp(1, 2), N2);
            other.step(N1).commits(1).runWithoutSync();
            SnapshotInfo upTo1 =
                    snapshot(/* index= */ 1, /* term= */ 2, /* membershipIndex= */ 0, other.initialMembership);
            other.oracle.onSnapshotReceived(N3, upTo1);
            other.step(N3).runWithoutSync(); // its core has not been notified yet, and may continue as before
            other.restartsAfterSnapshot(N3, upTo1, new HardState(2, Optional.empty()));
            other.oracle.fullCheck();
        }

        @Test
        @DisplayName("reject a log that was dropped although it matches the snapshot (D7)")
        void matchingLogDropped() {
            applies(N2, 2, 2);
            cluster.takesSnapshot(N2, upTo2);

            assertViolates("D7", () -> cluster.restartsAfterSnapshot(N2, upTo2, state(1, N1)));
        }

        @Test
        @DisplayName("reject a log that lacks entries which were never compacted (D7)")
        void uncompactedEntriesMissing() {
            applies(N2, 2, 2);
            cluster.takesSnapshot(N2, upTo2);

            assertViolates("D7", () -> cluster.restartsAfterSnapshot(N2, upTo2, state(1, N1), entries(3, 4, 1)));
        }

        @Test
        @DisplayName("reject the loss of acknowledged entries after a snapshot (D4)")
        void acknowledgedEntriesLost() {
            install(upTo2);
            cluster.replicate(entries(3, 4, 1), N3);
            cluster.oracle.onSent(new AppendEntriesAccepted(1, N3, N1, 4));

            assertViolates("D4", () -> cluster.restartsAfterSnapshot(N3, upTo2, state(1, N1)));
        }
    }
}
