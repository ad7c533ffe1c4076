package io.balsa.raft.testkit.oracle;

import static io.balsa.raft.testkit.oracle.ScriptedCluster.N1;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.N2;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.N3;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.N4;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.N5;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.assertViolates;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.entry;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.members;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.membershipEntry;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.noOp;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.state;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.voters;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

@DisplayName("MembershipOracleTest: The oracle's membership checks")
class MembershipOracleTest {

    private static final Membership FOUR = voters(1, 2, 3, 4);
    private static final Membership JOINT = members(new long[] {3, 4, 5}, new long[] {1, 2, 3}, new long[0]);

    private final ScriptedCluster cluster = ScriptedCluster.ofVoters(3);

    /** Server 1 leads term 1; its no-op is committed, on servers 1 and 2. Servers 4 and 5 run as non-members. */
    @BeforeEach
    void commit() {
        cluster.starts(N4, HardState.INITIAL);
        cluster.starts(N5, HardState.INITIAL);
        cluster.elect(N1, 1, N1, N2);
        cluster.replicate(noOp(1, 1), N2);
        cluster.step(N1).commits(1).runWithoutSync();
    }

    private void leaderAppends(EntryRun run, NodeId... followers) {
        cluster.step(N1).appends(run).runAndSync();
        for (NodeId follower : followers) {
            cluster.step(follower).term(1).appends(run).runAndSync();
        }
    }

    private void replicateNoOpTo(NodeId... servers) {
        for (NodeId server : servers) {
            cluster.step(server)
                    .votes(1, N1)
                    .role(RaftRole.FOLLOWER)
                    .appends(noOp(1, 1))
                    .runAndSync();
        }
    }

    @Test
    @DisplayName("accept an added voter, a joint phase, the leader's own removal, and the next leader")
    void allowsACorrectRun() {
        replicateNoOpTo(N3, N4, N5);
        leaderAppends(membershipEntry(2, 1, FOUR), N2, N3);
        cluster.step(N1).commits(2).runWithoutSync();
        Membership joint = members(new long[] {3, 4, 5}, new long[] {1, 2, 3, 4}, new long[0]);
        cluster.step(N4).appends(membershipEntry(2, 1, FOUR)).runAndSync();
        leaderAppends(membershipEntry(3, 1, joint), N3, N4);
        cluster.step(N1).commits(3).runWithoutSync();
        leaderAppends(membershipEntry(4, 1, voters(3, 4, 5)), N3, N4);
        cluster.step(N1).commits(4).role(RaftRole.LEARNER).runWithoutSync();
        cluster.elect(N3, 2, N3, N4);
        cluster.replicate(noOp(5, 2), N4);
        cluster.step(N3).commits(5).runWithoutSync();
        cluster.oracle.fullCheck();

        assertThat(cluster.oracle.committed()).isEqualTo(5);
    }

    @Nested
    @DisplayName("for the membership in use (M1)")
    class Latest {

        @Test
        @DisplayName("reject using an older membership because the latest is not committed yet")
        void outdatedMembership() {
            assertViolates(
                    "M1",
                    () -> cluster.step(N1)
                            .appends(membershipEntry(2, 1, FOUR))
                            .usesMembership(cluster.initialMembership)
                            .runWithoutSync());
        }

        @Test
        @DisplayName("reject a membership that stays in effect after its entry is truncated")
        void notRolledBack() {
            cluster.step(N2).appends(membershipEntry(2, 1, FOUR)).runAndSync();

            assertViolates(
                    "M1",
                    () -> cluster.step(N2)
                            .term(2)
                            .appends(entry(2, 2, "y"))
                            .usesMembership(FOUR)
                            .runWithoutSync());
        }

        @Test
        @DisplayName("accept a rollback to the previous membership, also after a restart")
        void allowsRollBack() {
            cluster.step(N2).appends(membershipEntry(2, 1, FOUR)).runAndSync();
            cluster.restarts(N2, state(1, N1), noOp(1, 1), membershipEntry(2, 1, FOUR));
            cluster.step(N2).runWithoutSync();
            cluster.step(N2).term(2).appends(entry(2, 2, "y")).runWithoutSync();
        }
    }

    @Nested
    @DisplayName("for one change at a time (M2)")
    class OneAtATime {

        @Test
        @DisplayName("reject a change before the leader has committed an entry of its term")
        void beforeOwnCommit() {
            cluster.step(N2).commits(1).runWithoutSync();
            cluster.elect(N2, 2, N2, N3);

            assertViolates(
                    "M2",
                    () -> cluster.step(N2).appends(membershipEntry(3, 2, FOUR)).runWithoutSync());
        }

        @Test
        @DisplayName("reject a change before the previous one is committed")
        void twoAtOnce() {
            leaderAppends(membershipEntry(2, 1, FOUR));

            assertViolates(
                    "M2",
                    () -> cluster.step(N1)
                            .appends(membershipEntry(3, 1, cluster.initialMembership))
                            .runWithoutSync());
        }
    }

    @Nested
    @DisplayName("for overlapping quorums (M3)")
    class Overlap {

        @Test
        @DisplayName("reject consecutive memberships whose quorums need not intersect")
        void disjointQuorums() {
            assertViolates("M3", () -> leaderAppends(membershipEntry(2, 1, voters(1, 4, 5))));
        }

        @Test
        @DisplayName("reject a voter whose store id changes in one step, which makes it a different voter")
        void anotherStore() {
            Membership withStoreId = ScriptedCluster.withStore(cluster.initialMembership, N2, 22);
            cluster.step(N3)
                    .term(1)
                    .appends(noOp(1, 1), membershipEntry(2, 1, withStoreId))
                    .runWithoutSync();

            assertViolates(
                    "M3",
                    () -> cluster.step(N3)
                            .appends(
                                    membershipEntry(3, 1, ScriptedCluster.withStore(cluster.initialMembership, N2, 23)))
                            .runWithoutSync());
        }

        @Test
        @DisplayName("reject exactly the changes whose majorities need not intersect")
        void rejectsExactlyTheUnsafeChanges() {
            for (int a = 1; a < 32; a++) {
                for (int b = 1; b < 32; b++) {
                    boolean intersect = MembershipRules.doMajoritiesIntersect(
                            Integer.bitCount(a), Integer.bitCount(b), Integer.bitCount(a & b));
                    assertThat(intersect)
                            .as("majorities of %s and %s", Integer.toBinaryString(a), Integer.toBinaryString(b))
                            .isEqualTo(alwaysIntersect(a, b));
                }
            }
        }

        /** Tries all pairs of majorities of two voter sets, which are given as bit masks. */
        private boolean alwaysIntersect(int a, int b) {
            for (int one = 1; one < 32; one++) {
                for (int other = 1; other < 32; other++) {
                    boolean majorities = 2 * Integer.bitCount(one & a) > Integer.bitCount(a)
                            && 2 * Integer.bitCount(other & b) > Integer.bitCount(b);
                    if (majorities && (one & other) == 0) {
                        return false;
                    }
                }
            }
            return true;
        }
    }

    @Nested
    @DisplayName("for joint consensus (M4)")
    class Joint {

        @Test
        @DisplayName("reject a joint phase with the wrong old voters, or one that is followed by the wrong new voters")
        void wrongJointVoters() {
            Membership wrong = members(new long[] {3, 4, 5}, new long[] {1, 2}, new long[0]);

            assertViolates("M4", () -> leaderAppends(membershipEntry(2, 1, wrong)));
            ScriptedCluster other = ScriptedCluster.ofVoters(3);
            other.step(N2)
                    .term(1)
                    .appends(noOp(1, 1), membershipEntry(2, 1, JOINT))
                    .runWithoutSync();
            assertViolates(
                    "M4",
                    () -> other.step(N2)
                            .appends(membershipEntry(3, 1, voters(3, 4)))
                            .runWithoutSync());
        }

        @Test
        @DisplayName("reject two consecutive joint phases")
        void consecutiveJointPhases() {
            cluster.step(N2).appends(membershipEntry(2, 1, JOINT)).runWithoutSync();

            assertViolates(
                    "M4",
                    () -> cluster.step(N2).appends(membershipEntry(3, 1, JOINT)).runWithoutSync());
        }

        @Test
        @DisplayName("reject a joint phase that ends before it is committed")
        void jointPhaseEndsUncommitted() {
            leaderAppends(membershipEntry(2, 1, JOINT));

            assertViolates("M4", () -> leaderAppends(membershipEntry(3, 1, voters(3, 4, 5))));
        }

        @Test
        @DisplayName("reject a commit by a majority of only the old or only the new voters")
        void commitsByOneMajority() {
            leaderAppends(membershipEntry(2, 1, JOINT), N2);
            assertViolates("M4", () -> cluster.step(N1).commits(2).runWithoutSync());

            ScriptedCluster other = ScriptedCluster.ofVoters(3);
            other.starts(N4, HardState.INITIAL);
            other.elect(N1, 1, N1, N2);
            other.replicate(noOp(1, 1), N2, N3, N4);
            other.step(N1).commits(1).runWithoutSync();
            other.step(N1).appends(membershipEntry(2, 1, JOINT)).runWithoutSync();
            other.replicate(membershipEntry(2, 1, JOINT), N3, N4);
            assertViolates(
                    "M4", () -> other.step(N1).commits(2).believesDurable(1).runWithoutSync());
        }

        @Test
        @DisplayName("reject an election by a majority of only the new voters")
        void electsByOneMajority() {
            replicateNoOpTo(N3);
            cluster.step(N3).appends(membershipEntry(2, 1, JOINT)).runAndSync();
            cluster.collectsVotes(N3, 2, N3, N4);

            assertViolates(
                    "M4", () -> cluster.step(N3).leads().appends(noOp(3, 2)).runWithoutSync());
        }
    }

    @Nested
    @DisplayName("for servers that are not voters (M5 and M6)")
    class WithoutVote {

        private void appendLeaderRemoval() {
            replicateNoOpTo(N3);
            leaderAppends(membershipEntry(2, 1, voters(2, 3)), N2, N3);
        }

        @Test
        @DisplayName("accept a campaign by a voter of either of its last two memberships")
        void allowsAVoterOfEitherMembershipToCampaign() {
            appendLeaderRemoval();
            cluster.restarts(N1, state(1, N1), noOp(1, 1), membershipEntry(2, 1, voters(2, 3)));
            cluster.step(N1).role(RaftRole.PRE_CANDIDATE).runWithoutSync(); // dissertation, section 4.2.2
            ScriptedCluster other = ScriptedCluster.ofVoters(3);
            other.starts(N4, HardState.INITIAL);
            other.step(N4)
                    .term(1)
                    .appends(noOp(1, 1), membershipEntry(2, 1, FOUR))
                    .runWithoutSync();
            other.step(N4).role(RaftRole.PRE_CANDIDATE).runWithoutSync();
        }

        @Test
        @DisplayName("reject a leader that counts itself although it is not a member (M6)")
        void countsItself() {
            leaderAppends(membershipEntry(2, 1, voters(2, 3)), N2);

            assertViolates("M6", () -> cluster.step(N1).commits(2).runWithoutSync());
        }

        @Test
        @DisplayName("reject a leader that continues after its removal is committed (M6)")
        void remainsLeader() {
            appendLeaderRemoval();

            assertViolates("M6", () -> cluster.step(N1).commits(2).runWithoutSync());
        }

        @Test
        @DisplayName("reject a server that campaigns although it knows that its removal is committed (M6)")
        void removedServerCampaigns() {
            appendLeaderRemoval();
            cluster.step(N1).commits(2).role(RaftRole.LEARNER).runWithoutSync();

            assertViolates(
                    "M6", () -> cluster.step(N1).role(RaftRole.PRE_CANDIDATE).runWithoutSync());
        }

        @Test
        @DisplayName("reject a demoted voter that campaigns (M5)")
        void demoted() {
            replicateNoOpTo(N3);
            Membership server3Demoted = members(new long[] {1, 2}, new long[0], new long[] {3});
            leaderAppends(membershipEntry(2, 1, server3Demoted), N2, N3);
            cluster.step(N1).commits(2).runWithoutSync();
            cluster.step(N3).commits(2).role(RaftRole.LEARNER).runWithoutSync();

            assertViolates("M5", () -> cluster.step(N3).role(RaftRole.CANDIDATE).runWithoutSync());
        }

        @Test
        @DisplayName("reject a removal notice without a committed removal (L1)")
        void falseRemovalNotice() {
            appendLeaderRemoval();
            cluster.step(N1).commits(2).role(RaftRole.LEARNER).runWithoutSync();

            cluster.oracle.onSent(new PreVoteReply(
                    /* term= */ 1, N2, N1, /* requestTerm= */ 1, /* granted= */ false, /* removedAt= */ 2));
            assertViolates(
                    "L1",
                    () -> cluster.oracle.onSent(new PreVoteReply(
                            /* term= */ 1, N2, N3, /* requestTerm= */ 1, /* granted= */ false, /* removedAt= */ 2)));
            assertViolates(
                    "L1",
                    () -> cluster.oracle.onSent(new PreVoteReply(
                            /* term= */ 1, N2, N1, /* requestTerm= */ 1, /* granted= */ false, /* removedAt= */ 1)));
        }
    }

    @Nested
    @DisplayName("for the membership that a commit uses")
    class MembershipAtCommit {

        @Test
        @DisplayName("accept a commit under the current membership in the same Ready that appends a new membership")
        void allowsCommitBeforeChange() {
            cluster.step(N1).appends(entry(2, 1, "x")).runAndSync();
            cluster.step(N2).appends(entry(2, 1, "x")).runAndSync();

            cluster.step(N1)
                    .commits(2)
                    .appends(membershipEntry(3, 1, FOUR))
                    .runWithoutSync(); // two of the four new voters are not a quorum
            cluster.oracle.fullCheck();
            assertThat(cluster.oracle.committed()).isEqualTo(2);
        }

        @Test
        @DisplayName("reject a commit that has a quorum in neither the previous nor the next membership (S7)")
        void tooFewForBoth() {
            cluster.step(N1).appends(entry(2, 1, "x")).runAndSync();

            assertViolates(
                    "S7",
                    () -> cluster.step(N1)
                            .commits(2)
                            .appends(membershipEntry(3, 1, FOUR))
                            .runWithoutSync());
        }

        @Test
        @DisplayName("reject later commits by a quorum of the previous membership (S7)")
        void commitsByThePreviousMembership() {
            leaderAppends(membershipEntry(2, 1, FOUR), N2);

            assertViolates("S7", () -> cluster.step(N1).commits(2).runWithoutSync());
        }
    }
}
