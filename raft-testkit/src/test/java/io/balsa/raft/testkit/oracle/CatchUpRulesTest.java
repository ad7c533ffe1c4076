package io.balsa.raft.testkit.oracle;

import static io.balsa.raft.testkit.oracle.ScriptedCluster.N1;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.N2;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.assertViolates;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.entries;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.members;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.membershipEntry;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.voters;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Server 1 leads term 2 with nine entries of term 1. Server 2 is a learner, and the tenth entry promotes it. */
@DisplayName("CatchUpRulesTest: When a leader promotes a learner, the oracle")
class CatchUpRulesTest {

    private static final Membership WITH_LEARNER = members(new long[] {1}, new long[0], new long[] {2});

    private final CommittedLog committedLog = new CommittedLog(WITH_LEARNER);
    private final ServerView leader = new ServerView(N1, Optional.empty(), committedLog, WITH_LEARNER);
    private final ServerView learner = new ServerView(N2, Optional.empty(), committedLog, WITH_LEARNER);

    @BeforeEach
    void lead() {
        leader.isUp = true;
        leader.role = RaftRole.LEADER;
        leader.term = 2;
        append(entries(1, 9, 1));
    }

    private void append(EntryRun run) {
        leader.log.append(run, EntryHashes.of(run));
    }

    private void learnerHas(long last) {
        EntryRun run = entries(1, last, 1);
        learner.store().write(run, EntryHashes.of(run));
    }

    private void leaderReceives(Message message) {
        leader.catchUp.onStep(new Input.Received(message));
    }

    private void acknowledges(long index) {
        leaderReceives(new AppendEntriesAccepted(2, N2, N1, index));
    }

    private void losesAllAfter(long last) {
        LogMirror formerLog = new LogMirror(committedLog, new LoggedMemberships.Entry(0, WITH_LEARNER));
        formerLog.copyFrom(learner.store().log);
        learner.store().log.copyFrom(new LogMirror(committedLog, new LoggedMemberships.Entry(0, WITH_LEARNER)));
        learnerHas(last);
        learner.store().onCorrupted(new LogPosition(9, 1), formerLog);
    }

    private void reportsLossAfter(long last) {
        leaderReceives(new AppendEntriesRejected(2, N2, N1, 10, new LogPosition(last, 1), /* lost= */ true));
    }

    private void promote() {
        EntryRun run = membershipEntry(10, 2, voters(1, 2));
        append(run);
        leader.catchUp.onAppended(
                ScriptedCluster.ready(
                        1,
                        Optional.empty(),
                        List.of(run),
                        List.of(),
                        List.of(),
                        new Ready.Status(
                                RaftRole.LEADER,
                                /* term= */ 2,
                                Optional.of(N1),
                                /* commitIndex= */ 0,
                                /* lastIndex= */ 10)),
                id -> id.equals(N1) ? leader : learner);
    }

    @Test
    @DisplayName("accepts a learner that has all entries from before the leader's term")
    void hasAllEntries() {
        learnerHas(9);

        promote();
    }

    @Test
    @DisplayName("rejects a learner that lacks an entry from before the leader's term (L6)")
    void lacksAnEntry() {
        learnerHas(8);

        assertViolates("L6", this::promote);
    }

    @Test
    @DisplayName("accepts a learner whose loss of entries the leader cannot know yet")
    void hasUnreportedLoss() {
        learnerHas(9);
        acknowledges(9);
        losesAllAfter(3);

        promote();
    }

    @Test
    @DisplayName("rejects a learner that reported a loss, even after a partial repair (L6)")
    void hasReportedItsLoss() {
        learnerHas(9);
        acknowledges(9);
        losesAllAfter(3);
        reportsLossAfter(3);
        acknowledges(4);

        assertViolates("L6", this::promote);
    }
}
