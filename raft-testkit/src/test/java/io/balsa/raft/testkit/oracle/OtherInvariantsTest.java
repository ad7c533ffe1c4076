package io.balsa.raft.testkit.oracle;

import static io.balsa.raft.testkit.oracle.ScriptedCluster.N1;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.N2;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.N3;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.N4;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.assertViolates;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.entries;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.entry;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.noOp;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.balsa.raft.PipelineConfig;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.ReadReply;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

@DisplayName("OtherInvariantsTest: The oracle's checks of reads, learners, limits and incarnations")
class OtherInvariantsTest {

    @Nested
    @DisplayName("for reads (R2)")
    class Reads {

        private final ScriptedCluster cluster = ScriptedCluster.ofVoters(3);

        private void commitUpTo(long index) {
            cluster.elect(N1, 1, N1, N2);
            cluster.replicate(noOp(1, 1), N2);
            cluster.step(N1).appends(entries(2, index, 1)).runAndSync();
            cluster.replicate(entries(2, index, 1), N2);
            cluster.step(N1).commits(index).runWithoutSync();
        }

        @Test
        @DisplayName("accept a read on a leader or follower at the index that was committed when it was requested")
        void allowed() {
            commitUpTo(3);
            cluster.oracle.onStep(N1, new Input.ReadRequested(1));
            cluster.oracle.onStep(N2, new Input.ReadRequested(1));

            assertThatCode(() -> {
                        cluster.step(N1).notifies(new CoreEvent.ReadReady(1, 3)).runWithoutSync();
                        cluster.step(N1)
                                .sends(new ReadReply(/* term= */ 1, N1, N2, /* id= */ 77, /* index= */ 3))
                                .runWithoutSync();
                        cluster.step(N2).notifies(new CoreEvent.ReadReady(1, 3)).runWithoutSync();
                    })
                    .doesNotThrowAnyException();
        }

        @Test
        @DisplayName("reject a read index below the commit index at the time of the request")
        void indexTooLow() {
            commitUpTo(3);
            cluster.oracle.onStep(N2, new Input.ReadRequested(1));

            assertViolates(
                    "R2",
                    () -> cluster.step(N2)
                            .notifies(new CoreEvent.ReadReady(1, 2))
                            .runWithoutSync());
        }

        @Test
        @DisplayName("reject a reply to a read that was never requested or is already answered")
        void notRequested() {
            commitUpTo(3);
            cluster.oracle.onStep(N1, new Input.ReadRequested(1));
            cluster.step(N1).notifies(new CoreEvent.ReadReady(1, 3)).runWithoutSync();

            assertViolates(
                    "R2",
                    () -> cluster.step(N1)
                            .notifies(new CoreEvent.ReadReady(1, 3))
                            .runWithoutSync());
        }

        @Test
        @DisplayName("reject a leader that answers before it has committed an entry of its term")
        void beforeOwnCommit() {
            commitUpTo(3);
            cluster.step(N2).commits(3).runWithoutSync();
            cluster.elect(N2, 2, N2, N3);
            cluster.oracle.onStep(N2, new Input.ReadRequested(1));

            assertViolates(
                    "R2",
                    () -> cluster.step(N2)
                            .notifies(new CoreEvent.ReadReady(1, 3))
                            .runWithoutSync());
            assertViolates(
                    "R2",
                    () -> cluster.step(N2)
                            .sends(new ReadReply(/* term= */ 2, N2, N3, /* id= */ 77, /* index= */ 3))
                            .runWithoutSync());
        }

        @Test
        @DisplayName("reject a leader that gives a follower a read index above its commit index")
        void indexTooHigh() {
            commitUpTo(3);

            assertViolates(
                    "R2",
                    () -> cluster.step(N1)
                            .sends(new ReadReply(/* term= */ 1, N1, N2, /* id= */ 77, /* index= */ 4))
                            .runWithoutSync());
        }
    }

    @Nested
    @DisplayName("for learners (M5)")
    class Learners {

        private final ScriptedCluster cluster = ScriptedCluster.of(3, 1); // server 4 is a learner

        @Test
        @DisplayName("reject a learner that campaigns")
        void learnerCampaigns() {
            assertViolates(
                    "M5", () -> cluster.step(N4).role(RaftRole.PRE_CANDIDATE).runWithoutSync());
        }

        @Test
        @DisplayName("reject a learner that requests votes")
        void requestsVotes() {
            cluster.step(N4).role(RaftRole.LEARNER).runWithoutSync();

            assertViolates("M5", () -> cluster.oracle.onSent(new PreVote(1, N4, N1, LogPosition.ZERO)));
        }

        @Test
        @DisplayName("reject an election won with a learner's vote")
        void learnerVoteCounted() {
            cluster.step(N4).votes(1, N1).role(RaftRole.LEARNER).runAndSync();

            assertViolates("M5", () -> cluster.elect(N1, 1, N1));
        }

        @Test
        @DisplayName("reject a commit that counts a learner's disk")
        void learnerDiskCounted() {
            cluster.elect(N1, 1, N1, N2);
            cluster.step(N4).term(1).role(RaftRole.LEARNER).appends(noOp(1, 1)).runAndSync();

            assertViolates("M5", () -> cluster.step(N1).commits(1).runWithoutSync());
        }

        @Test
        @DisplayName("accept a learner that only replicates")
        void allowed() {
            cluster.elect(N1, 1, N1, N2);
            cluster.replicate(noOp(1, 1), N2);
            cluster.step(N1).commits(1).runWithoutSync();

            assertThatCode(() -> {
                        cluster.step(N4)
                                .term(1)
                                .role(RaftRole.LEARNER)
                                .appends(noOp(1, 1))
                                .runAndSync();
                        cluster.step(N4).commits(1).runWithoutSync();
                        cluster.oracle.fullCheck();
                    })
                    .doesNotThrowAnyException();
        }
    }

    @Nested
    @DisplayName("for incarnations (A1)")
    class Incarnations {

        private final ScriptedCluster cluster = ScriptedCluster.ofVoters(3);

        @Test
        @DisplayName("reject any action of a crashed server")
        void actsAfterACrash() {
            cluster.elect(N1, 1, N1, N2);
            cluster.oracle.onCrash(N1);

            assertViolates("A1", () -> cluster.oracle.onSent(new HeartbeatReply(1, N1, N2, 1)));
            assertViolates("A1", () -> cluster.oracle.onApplied(N1, noOp(1, 1), 1, new byte[0]));
            assertViolates("A1", () -> cluster.oracle.onDurable(N1, 9));
            assertViolates("A1", () -> cluster.oracle.onStep(N1, new Input.TimePassed(1)));
            assertViolates("A1", () -> cluster.step(N1).runWithoutSync());
        }

        @Test
        @DisplayName("reject a server that was never started")
        void actsBeforeItsStart() {
            assertViolates("A1", () -> cluster.oracle.onSent(new HeartbeatReply(1, NodeId.of(9), N2, 1)));
        }
    }

    @Nested
    @DisplayName("for bounds (A3)")
    class Bounds {

        private final ScriptedCluster cluster = ScriptedCluster.of(
                3,
                0,
                RaftConfig.builder()
                        .pipelining(new PipelineConfig(2, 100))
                        .maxBatchBytes(1024)
                        .maxInflightBytes(2048)
                        .maxCommandBytes(1024)
                        .maxPendingBytes(1100)
                        .build());
        private long last = 1;

        private AppendEntries nextAppend(EntryRun... runs) {
            LogPosition previous = new LogPosition(last, 1);
            last = runs[runs.length - 1].lastIndex();
            return new AppendEntries(1, N1, N2, previous, List.of(runs), 0);
        }

        private EntryRun large(long index, int bytes) {
            return entry(index, 1, "x".repeat(bytes));
        }

        private void leaderReceives(AppendEntriesAccepted reply) {
            cluster.oracle.onStep(N1, new Input.Received(reply));
        }

        @Test
        @DisplayName("reject too many messages in flight to a follower")
        void messages() {
            cluster.elect(N1, 1, N1, N2);
            cluster.step(N1)
                    .sends(nextAppend(entry(2, 1, "a")))
                    .sends(nextAppend(entry(3, 1, "b")))
                    .runWithoutSync();

            assertViolates(
                    "A3",
                    () -> cluster.step(N1).sends(nextAppend(entry(4, 1, "c"))).runWithoutSync());
        }

        @Test
        @DisplayName("reject too many bytes in flight to a follower")
        void bytes() {
            cluster.elect(N1, 1, N1, N2);
            cluster.step(N1).sends(nextAppend(large(2, 2048))).runWithoutSync();

            assertViolates(
                    "A3",
                    () -> cluster.step(N1).sends(nextAppend(entry(3, 1, "b"))).runWithoutSync());
        }

        @Test
        @DisplayName("reject a message whose entries exceed the batch size")
        void batch() {
            cluster.elect(N1, 1, N1, N2);

            assertViolates(
                    "A3",
                    () -> cluster.step(N1)
                            .sends(nextAppend(large(2, 600), large(3, 600)))
                            .runWithoutSync());
        }

        @Test
        @DisplayName("reject too many uncommitted bytes")
        void uncommitted() {
            cluster.elect(N1, 1, N1, N2);
            cluster.step(N1).appends(large(2, 1090)).runWithoutSync();

            assertViolates(
                    "A3", () -> cluster.step(N1).appends(entry(3, 1, "x")).runWithoutSync());
        }

        @Test
        @DisplayName("accept more entries once earlier ones were acknowledged, rejected, retransmitted or committed")
        void allowed() {
            cluster.elect(N1, 1, N1, N2);

            assertThatCode(() -> {
                        cluster.step(N1)
                                .sends(nextAppend(entry(2, 1, "a")))
                                .sends(nextAppend(entry(3, 1, "b")))
                                .runWithoutSync();
                        leaderReceives(new AppendEntriesAccepted(1, N2, N1, 2));
                        cluster.step(N1).sends(nextAppend(entry(4, 1, "c"))).runWithoutSync();
                        last = 2;
                        cluster.step(N1)
                                .sends(nextAppend(entry(3, 1, "b")))
                                .sends(nextAppend(entry(4, 1, "c")))
                                .runWithoutSync();
                        cluster.oracle.onStep(
                                N1, new Input.Received(new AppendEntriesRejected(1, N2, N1, 2, LogPosition.ZERO)));
                        last = 1;
                        cluster.step(N1).sends(nextAppend(large(2, 2048))).runWithoutSync();
                        cluster.oracle.onStep(N1, new Input.Unreachable(N2));
                        cluster.step(N1).sends(nextAppend(large(3, 1024))).runWithoutSync();
                        cluster.replicate(noOp(1, 1), N2);
                        cluster.step(N1).appends(large(2, 1090)).runAndSync();
                        cluster.replicate(large(2, 1090), N2);
                        cluster.step(N1).commits(2).runWithoutSync();
                        cluster.step(N1).appends(large(3, 1090)).runAndSync();
                    })
                    .doesNotThrowAnyException();
        }
    }
}
