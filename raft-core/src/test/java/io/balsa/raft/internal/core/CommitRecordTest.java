package io.balsa.raft.internal.core;

import static io.balsa.raft.internal.core.Setup.ONE;
import static io.balsa.raft.internal.core.Setup.TWO;
import static io.balsa.raft.internal.core.Setup.append;
import static io.balsa.raft.internal.core.Setup.at;
import static io.balsa.raft.internal.core.Setup.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.LogPosition;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the core records as committed, and what it does when a log has gone back in time (ADR 133). */
class CommitRecordTest {

    private static TestServer recalling(Setup setup, LogPosition committed, LogPosition contradictedEnd) {
        TestServer server = setup.server(2);
        server.core().recall(new CommitRecord(committed, contradictedEnd), /* isNewStore= */ false);
        return server;
    }

    @Test
    void recordsOnlyDurableEntriesInADurableTerm() {
        TestServer server = Setup.cluster(3).log(1, 1).server(2);

        server.receive(append(3, at(2, 1), 2));
        assertThat(server.core().recordableCommitIndex()).isZero();
        server.sync();
        server.receive(append(3, at(2, 1), 3, run(3, 3, "x")));
        assertThat(server.core().recordableCommitIndex()).isEqualTo(2);
        server.sync();
        assertThat(server.core().recordableCommitIndex()).isEqualTo(3);
    }

    @Test
    void usesOnlyAPositionThatTheLogContains() {
        Setup setup = Setup.cluster(3).log(1, 2, 2);

        assertThat(List.of(at(2, 2), at(2, 1), at(4, 2)))
                .map(position ->
                        recalling(setup, position, LogPosition.ZERO).core().commitIndex())
                .containsExactly(2L, 0L, 0L);
    }

    @Test
    void aLaterEntryEndsAContradiction() {
        assertThat(recalling(Setup.cluster(3).log(1, 1), at(2, 1), at(3, 1))
                        .core()
                        .isContradicted())
                .isTrue();
        assertThat(recalling(Setup.cluster(3).log(1, 1, 2), at(2, 1), at(3, 1))
                        .core()
                        .isContradicted())
                .isFalse();
    }

    @Test
    void aDeposedLeaderMayContradictASnapshotButNoRecord() {
        Setup setup = Setup.cluster(3).base(5, 1);
        TestServer unrecorded = recalling(setup, at(3, 1), LogPosition.ZERO);
        TestServer recorded = recalling(setup, at(5, 1), LogPosition.ZERO);
        assertThat(unrecorded.core().recordableCommitIndex()).isZero();

        unrecorded.receive(append(2, at(5, 2), 3));
        unrecorded.sync();

        assertThat(unrecorded.takeSent()).isEmpty();
        assertThatThrownBy(() -> recorded.receive(append(2, at(5, 2), 3))).isInstanceOf(SafetyViolation.class);
    }

    @Test
    void anEarlierTermAfterTheCommitIndexIsAContradiction() {
        TestServer server = recalling(Setup.cluster(3).log(1, 3), at(2, 3), LogPosition.ZERO);

        assertThatThrownBy(() -> server.receive(append(4, at(9, 2), 9)))
                .hasMessage("entry 2/3 is committed, and a leader has 9/2");
    }

    @Test
    void anImageFromAnEarlierRepairIsRepairedUpToTheLaterAcknowledgements() {
        TestServer server = Setup.cluster(3).log(1, 1).server(2);
        server.restartCorrupted(2, 1);
        server.receive(new Heartbeat(2, ONE, TWO, 9, 1));
        server.receive(append(2, at(1, 1), 9, run(2, 1, "a"), run(3, 2, "b")));
        server.sync();

        server.restartWithSeed(2);

        assertThat(server.core().isUnderRepair()).isTrue();
    }

    @Test
    void aLeaderResendsLostEntriesThatAreNotCommittedAndThenWaitsForTheReport() {
        TestServer leader = Setup.cluster(5).leader(1);
        Setup.propose(leader, "a", "b");
        Setup.acknowledge(leader, 2, 3);
        leader.handle(new Input.Unreachable(TWO));
        leader.takeSent();

        leader.receive(new AppendEntriesRejected(2, TWO, ONE, 3, LogPosition.ZERO));
        assertThat(leader.takeSent(AppendEntries.class))
                .extracting(AppendEntries::previous)
                .containsExactly(at(1, 2));

        leader.receive(new AppendEntriesRejected(2, TWO, ONE, 1, LogPosition.ZERO));
        assertThat(leader.takeSent()).isEmpty();
    }
}
