package io.balsa.raft.internal.feature.divergence;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.NodeId;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

@DisplayName("DivergenceCheckTest: The divergence check")
class DivergenceCheckTest extends DivergenceFixture {

    @Nested
    @DisplayName("among three voters")
    class ThreeVoters {

        @Test
        @DisplayName("gives no verdict after one report")
        void waitsForAQuorum() {
            assertThat(report(1, 8, RIGHT)).isEmpty();
        }

        @Test
        @DisplayName("reports agreement once, as soon as two agree")
        void agrees() {
            report(1, 8, RIGHT);

            assertThat(report(2, 8, RIGHT)).hasValue(new Verdict.Agreed(8));
            assertThat(report(3, 8, RIGHT)).isEmpty();
        }

        @Test
        @DisplayName("identifies the server that differs, even if it reports before the quorum is complete")
        void identifiesTheDivergedServer() {
            report(1, 8, RIGHT);
            assertThat(report(2, 8, WRONG)).hasValue(undecidable(8, Map.of(1L, RIGHT, 2L, WRONG)));

            assertThat(report(3, 8, RIGHT)).hasValue(new Verdict.Diverged(8, ids(2), ids(1, 3)));
            assertThat(check.diverged()).isEqualTo(ids(2));
        }

        @Test
        @DisplayName("identifies a diverged server that reports late")
        void identifiesALateReporter() {
            report(1, 8, RIGHT);
            report(2, 8, RIGHT);
            report(1, 16, RIGHT);

            assertThat(report(3, 8, WRONG)).hasValue(new Verdict.Diverged(8, ids(3), ids(1, 2)));
        }

        @Test
        @DisplayName("cannot decide when all differ")
        void cannotDecideWhenAllDiffer() {
            report(1, 8, 1);
            report(2, 8, 2);

            assertThat(report(3, 8, 3)).hasValue(undecidable(8, Map.of(1L, 1L, 2L, 2L, 3L, 3L)));
            assertThat(check.diverged()).isEmpty();
        }

        @Test
        @DisplayName("reports each diverged server once")
        void reportsADivergenceOnce() {
            for (long checkpoint = 8; checkpoint <= 24; checkpoint += 8) {
                report(1, checkpoint, RIGHT + checkpoint);
                report(3, checkpoint, WRONG + checkpoint);
                Optional<Verdict> verdict = report(2, checkpoint, RIGHT + checkpoint);

                assertThat(verdict)
                        .hasValue(
                                checkpoint == 8
                                        ? new Verdict.Diverged(8, ids(3), ids(1, 2))
                                        : new Verdict.Agreed(checkpoint));
            }
            assertThat(check.diverged()).isEqualTo(ids(3));
        }

        @Test
        @DisplayName("ignores a duplicate report, and uses the later of two different ones")
        void usesTheLatestReport() {
            report(1, 8, WRONG);
            assertThat(report(1, 8, WRONG)).isEmpty();
            report(1, 8, RIGHT);

            assertThat(report(2, 8, RIGHT)).hasValue(new Verdict.Agreed(8));
        }
    }

    @Nested
    @DisplayName("in other memberships")
    class OtherMemberships {

        @Test
        @DisplayName("waits for three equal hashes of five, because two of three reports are not a quorum")
        void waitsForThreeOfFive() {
            check = new DivergenceCheck(voters(1, 2, 3, 4, 5), INTERVAL);
            report(1, 8, RIGHT);
            assertThat(report(2, 8, RIGHT)).isEmpty();
            assertThat(report(3, 8, WRONG)).containsInstanceOf(Verdict.Undecidable.class);
            assertThat(report(4, 8, WRONG)).containsInstanceOf(Verdict.Undecidable.class);

            assertThat(report(5, 8, WRONG)).hasValue(new Verdict.Diverged(8, ids(1, 2), ids(3, 4, 5)));
        }

        @Test
        @DisplayName("identifies two diverged servers of five in one verdict")
        void identifiesTwoServers() {
            check = new DivergenceCheck(voters(1, 2, 3, 4, 5), INTERVAL);
            report(1, 8, 1);
            report(2, 8, 2);
            report(3, 8, RIGHT);
            report(4, 8, RIGHT);

            assertThat(report(5, 8, RIGHT)).hasValue(new Verdict.Diverged(8, ids(1, 2), ids(3, 4, 5)));
        }

        @Test
        @DisplayName("cannot decide when four voters split two against two")
        void cannotDecideATie() {
            check = new DivergenceCheck(voters(1, 2, 3, 4), INTERVAL);
            report(1, 8, RIGHT);
            report(2, 8, RIGHT);
            assertThat(report(3, 8, WRONG)).containsInstanceOf(Verdict.Undecidable.class);

            assertThat(report(4, 8, WRONG))
                    .hasValue(undecidable(8, Map.of(1L, RIGHT, 2L, RIGHT, 3L, WRONG, 4L, WRONG)));
        }

        @Test
        @DisplayName("decides when four voters split three against one")
        void decidesThreeOfFour() {
            check = new DivergenceCheck(voters(1, 2, 3, 4), INTERVAL);
            report(1, 8, RIGHT);
            report(2, 8, RIGHT);
            report(3, 8, WRONG);

            assertThat(report(4, 8, RIGHT)).hasValue(new Verdict.Diverged(8, ids(3), ids(1, 2, 4)));
        }

        @Test
        @DisplayName("needs a majority of both the new and the outgoing voters of a joint membership")
        void needsBothMajorities() {
            check = new DivergenceCheck(joint(), INTERVAL);
            report(3, 8, RIGHT);
            assertThat(report(4, 8, RIGHT)).isEmpty();
            assertThat(report(5, 8, RIGHT)).isEmpty();

            assertThat(report(1, 8, RIGHT)).hasValue(new Verdict.Agreed(8));
        }

        @Test
        @DisplayName("checks a learner without counting it toward the quorum")
        void checksLearners() {
            check = new DivergenceCheck(withLearner(), INTERVAL);
            report(4, 8, WRONG);
            assertThat(report(1, 8, WRONG)).isEmpty();
            report(1, 8, RIGHT);

            assertThat(report(2, 8, RIGHT)).hasValue(new Verdict.Diverged(8, ids(4), ids(1, 2)));
        }

        @Test
        @DisplayName("trusts a single voter")
        void trustsASingleVoter() {
            check = new DivergenceCheck(voters(1), INTERVAL);

            assertThat(report(1, 8, RIGHT)).hasValue(new Verdict.Agreed(8));
        }
    }

    @Nested
    @DisplayName("ignores")
    class Ignored {

        @Test
        @DisplayName("a server that does not know its hash, which counts as neither agreeing nor differing")
        void unknownHashes() {
            assertThat(check.onReport(NodeId.of(1), 8, OptionalLong.empty())).isEmpty();
            report(2, 8, RIGHT);

            assertThat(report(3, 8, RIGHT)).hasValue(new Verdict.Agreed(8));
            assertThat(check.diverged()).isEmpty();
        }

        @Test
        @DisplayName("non-members, and indexes that are not positive")
        void nonMembersAndOtherIndexes() {
            report(1, 8, RIGHT);

            assertThat(report(9, 8, RIGHT)).isEmpty();
            assertThat(report(2, 0, RIGHT)).isEmpty();
            assertThat(report(2, -8, RIGHT)).isEmpty();
        }

        @Test
        @DisplayName("a report for a discarded checkpoint, but checks the server's later ones")
        void discardedCheckpoints() {
            for (long i = 1; i <= 9; i++) {
                report(1, i * 8, RIGHT + i);
                report(2, i * 8, RIGHT + i);
            }

            assertThat(report(3, 8, WRONG)).isEmpty();
            assertThat(report(3, 16, WRONG)).hasValue(new Verdict.Diverged(16, ids(3), ids(1, 2)));
        }

        @Test
        @DisplayName("a report that is older than all that are kept")
        void checkpointsOlderThanAllKept() {
            for (long i = 2; i <= 9; i++) {
                report(1, i * 8, RIGHT);
            }

            assertThat(report(1, 8, RIGHT)).isEmpty();
            assertThat(report(2, 8, RIGHT)).isEmpty();
            assertThat(report(2, 16, RIGHT)).hasValue(new Verdict.Agreed(16));
        }
    }

    @Nested
    @DisplayName("after a server's state was replaced")
    class StateReplaced {

        @Test
        @DisplayName("discards its earlier reports, and delayed ones for known checkpoints")
        void discardsEarlierReports() {
            divergeAt(8);
            check.resetIgnoringDelayedReports(NodeId.of(3));

            assertThat(check.diverged()).isEmpty();
            assertThat(report(3, 8, WRONG)).isEmpty();
            assertThat(check.diverged()).isEmpty();
        }

        @Test
        @DisplayName("counts its reports immediately after a reset")
        void countsReportsAfterAReset() {
            divergeAt(8);
            check.reset(NodeId.of(3));
            assertThat(check.diverged()).isEmpty();

            assertThat(report(3, 8, WRONG)).hasValue(new Verdict.Diverged(8, ids(3), ids(1, 2)));
            check.reset(NodeId.of(3));
            assertThat(report(3, 8, RIGHT)).isEmpty();
            assertThat(check.diverged()).isEmpty();
        }

        @Test
        @DisplayName("detects a new divergence at a later checkpoint")
        void detectsANewDivergence() {
            divergeAt(8);
            check.resetIgnoringDelayedReports(NodeId.of(3));
            report(1, 16, RIGHT);
            report(2, 16, RIGHT);

            assertThat(report(3, 16, WRONG)).hasValue(new Verdict.Diverged(16, ids(3), ids(1, 2)));
        }

        @Test
        @DisplayName("no longer lists the server as diverged once it agrees again, even without a reset")
        void clearsAServerThatAgreesAgain() {
            divergeAt(8);
            agreeAt(16);

            assertThat(check.diverged()).isEmpty();
            assertThat(report(3, 8, WRONG - 1)).isEmpty();
            assertThat(check.diverged()).isEmpty();
        }

        @Test
        @DisplayName("still lists the server as diverged after a matching report for an older checkpoint")
        void staysDiverged() {
            report(1, 8, RIGHT);
            report(2, 8, RIGHT);
            divergeAt(16);
            report(3, 8, RIGHT);

            assertThat(check.diverged()).isEqualTo(ids(3));
        }
    }

    @Test
    @DisplayName("uses the current membership, and forgets removed members")
    void followsTheMembership() {
        divergeAt(8);
        check.membership(voters(1, 2, 4, 5));

        assertThat(check.diverged()).isEmpty();
        assertThat(report(3, 16, WRONG)).isEmpty();
        report(1, 16, RIGHT);
        report(2, 16, RIGHT);
        assertThat(report(4, 16, RIGHT)).hasValue(new Verdict.Agreed(16));
    }
}
