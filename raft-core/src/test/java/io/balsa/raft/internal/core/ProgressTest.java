package io.balsa.raft.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Checks the flow control for one follower. */
@DisplayName("ProgressTest: A follower's progress")
class ProgressTest {

    private static final SnapshotInfo SNAPSHOT = new SnapshotInfo(
            new LogPosition(8, 1),
            /* membershipIndex= */ 0,
            Membership.ofVoters(List.of(Member.of(1, "n1"))),
            /* sizeBytes= */ 100,
            /* checksum= */ 0);

    private static final SendWindow WINDOW =
            new SendWindow(/* maxMessages= */ 2, /* maxEntries= */ 10, /* maxBytes= */ 100);

    private static Progress probing(long nextIndex) {
        return new Progress(NodeId.of(2), nextIndex, 0, Setup.cluster(3).settings());
    }

    private static Progress replicating(long matchIndex) {
        Progress follower = probing(matchIndex + 1);
        follower.onAccepted(matchIndex);
        return follower;
    }

    @Test
    @DisplayName("allows one probe until the follower replies")
    void probesWithOneMessage() {
        Progress follower = probing(5);

        follower.onSent(7, 10);

        assertThat(follower.isPaused(WINDOW)).isTrue();
        assertThat(follower.nextIndex()).isEqualTo(5);
    }

    @Test
    @DisplayName("switches to pipelining when a probe is accepted")
    void replicatesWhenAccepted() {
        Progress follower = probing(5);
        follower.onSent(7, 10);

        follower.onAccepted(7);

        assertThat(follower.mode()).isEqualTo(Progress.Mode.REPLICATE);
        assertThat(follower.nextIndex()).isEqualTo(8);
        assertThat(follower.isPaused(WINDOW)).isFalse();
    }

    @Test
    @DisplayName("pauses at the window's message limit")
    void pausesAtTheMessageLimit() {
        Progress follower = replicating(4);

        follower.onSent(5, 10);
        boolean pausedAfterOneMessage = follower.isPaused(WINDOW);
        follower.onSent(6, 10);

        assertThat(pausedAfterOneMessage).isFalse();
        assertThat(follower.isPaused(WINDOW)).isTrue();
        follower.onAccepted(5);
        assertThat(follower.isPaused(WINDOW)).isFalse();
    }

    @Test
    @DisplayName("pauses at the window's byte limit")
    void pausesAtTheByteLimit() {
        Progress follower = replicating(4);

        follower.onSent(5, 100);

        assertThat(follower.isPaused(WINDOW)).isTrue();
    }

    @Test
    @DisplayName("probes from the hinted index after a rejection")
    void probesFromTheHintAfterARejection() {
        Progress follower = replicating(4);
        follower.onSent(9, 10);

        boolean isCurrent = follower.onRejected(9, 6);

        assertThat(isCurrent).isTrue();
        assertThat(follower.mode()).isEqualTo(Progress.Mode.PROBE);
        assertThat(follower.nextIndex()).isEqualTo(7);
        assertThat(follower.inflightMessages()).isZero();
    }

    @Test
    @DisplayName("backs up by at least one entry, but never below the match index")
    void backsUpWithinBounds() {
        Progress hintTooHigh = probing(9);
        Progress hintTooLow = replicating(4);
        hintTooLow.onSent(9, 10);

        hintTooHigh.onRejected(8, 20);
        hintTooLow.onRejected(9, 1);

        assertThat(hintTooHigh.nextIndex()).isEqualTo(8);
        assertThat(hintTooLow.nextIndex()).isEqualTo(5);
    }

    @Test
    @DisplayName("ignores a stale rejection")
    void ignoresAnOldRejection() {
        Progress probing = probing(9);
        Progress replicating = replicating(4);

        assertThat(probing.onRejected(5, 1)).isFalse();
        assertThat(replicating.onRejected(4, 1)).isFalse();
        assertThat(replicating.mode()).isEqualTo(Progress.Mode.REPLICATE);
    }

    @Test
    @DisplayName("reports possibly lost entries only while some are in flight")
    void reportsUnacknowledgedEntriesWhenIdle() {
        Progress follower = replicating(4);
        follower.onSent(5, 10);

        boolean unanswered = follower.onReplicationIdle();
        follower.onAccepted(5);

        assertThat(unanswered).isTrue();
        assertThat(follower.onReplicationIdle()).isFalse();
    }

    @Test
    @DisplayName("pauses during a load, and accepts its result once")
    void waitsForALoad() {
        Progress follower = replicating(4);

        follower.awaitLoad();

        assertThat(follower.isPaused(WINDOW)).isTrue();
        assertThat(follower.loadDone()).isTrue();
        assertThat(follower.loadDone()).isFalse();
        assertThat(follower.isPaused(WINDOW)).isFalse();
    }

    @Test
    @DisplayName("pauses during a snapshot transfer, and probes afterwards")
    void pausesDuringASnapshotTransfer() {
        Progress follower = probing(3);

        follower.becomeSnapshot(SNAPSHOT, 0, Setup.cluster(3).settings());
        boolean paused = follower.isPaused(WINDOW);
        follower.onAccepted(8);
        follower.finishSnapshot();

        assertThat(paused).isTrue();
        assertThat(follower.mode()).isEqualTo(Progress.Mode.PROBE);
        assertThat(follower.nextIndex()).isEqualTo(9);
    }

    @Test
    @DisplayName("never lowers the confirmed round")
    void neverLowersTheConfirmedRound() {
        Progress follower = probing(3);

        follower.confirm(7, /* hasLeasePromise= */ false);
        follower.confirm(5, /* hasLeasePromise= */ false);

        assertThat(follower.confirmedRound()).isEqualTo(7);
    }
}
