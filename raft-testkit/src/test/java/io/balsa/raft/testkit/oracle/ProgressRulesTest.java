package io.balsa.raft.testkit.oracle;

import static io.balsa.raft.testkit.oracle.ScriptedCluster.N1;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.N2;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.assertViolates;

import io.balsa.raft.internal.core.PeerProgress;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.storage.LogPosition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisplayName("ProgressRulesTest: The progress that a leader records for a follower (invariant S11)")
class ProgressRulesTest {

    private static final long STORE = 7;

    private final ProgressRules rules = new ProgressRules(N1);

    @BeforeEach
    void followerHasFiveEntries() {
        rules.onReceived(2, new AppendEntriesAccepted(2, N2, N1, 5, STORE));
        rules.check(2, progress(/* match= */ 5, /* confirmedRound= */ 3, /* leaseRound= */ 3));
    }

    @ParameterizedTest
    @CsvSource({"4, 3, 3", "5, 2, 3", "5, 3, 2"})
    @DisplayName("does not go back, even after a late reply")
    void onlyGrows(long match, long confirmedRound, long leaseRound) {
        rules.onReceived(2, new AppendEntriesAccepted(2, N2, N1, 4, STORE));

        assertViolates("S11", () -> rules.check(2, progress(match, confirmedRound, leaseRound)));
    }

    @Test
    @DisplayName("starts over in a new term, where earlier acknowledgements do not count")
    void newTerm() {
        rules.check(3, progress(/* match= */ 0, /* confirmedRound= */ 0, /* leaseRound= */ 0));
        rules.onReceived(3, new AppendEntriesAccepted(2, N2, N1, 5, STORE));

        assertViolates(
                "S11", () -> rules.check(3, progress(/* match= */ 5, /* confirmedRound= */ 0, /* leaseRound= */ 0)));
    }

    @Test
    @DisplayName("starts over when the follower is removed and added again")
    void addedAgain() {
        rules.check(2, new PeerProgress(N2, 5, 0, false, /* isLeaving= */ true, STORE, 3, 3, Readiness.READY, 0));

        assertViolates(
                "S11", () -> rules.check(2, progress(/* match= */ 5, /* confirmedRound= */ 0, /* leaseRound= */ 0)));
    }

    @Test
    @DisplayName("goes back to the last index that the follower reports after a loss, and no further")
    void reportedLoss() {
        rules.onReceived(2, new AppendEntriesRejected(2, N2, N1, 4, new LogPosition(3, 1), /* lost= */ true));
        rules.check(2, progress(/* match= */ 3, /* confirmedRound= */ 3, /* leaseRound= */ 3));

        assertViolates(
                "S11", () -> rules.check(2, progress(/* match= */ 2, /* confirmedRound= */ 3, /* leaseRound= */ 3)));
    }

    @Test
    @DisplayName("starts over when the follower replies with a new store id, but only once")
    void newStore() {
        rules.onReceived(
                2, new HeartbeatReply(/* term= */ 2, N2, N1, /* round= */ 4, STORE + 1, /* leasePromiseNanos= */ 0));
        rules.check(2, progress(/* match= */ 0, /* confirmedRound= */ 1, /* leaseRound= */ 1));

        assertViolates(
                "S11", () -> rules.check(2, progress(/* match= */ 0, /* confirmedRound= */ 0, /* leaseRound= */ 0)));
    }

    private static PeerProgress progress(long match, long confirmedRound, long leaseRound) {
        return new PeerProgress(
                N2,
                match,
                0,
                /* receivesSnapshot= */ false,
                /* isLeaving= */ false,
                STORE,
                confirmedRound,
                leaseRound,
                Readiness.READY,
                0);
    }
}
