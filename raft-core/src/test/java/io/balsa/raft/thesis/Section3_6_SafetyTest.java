package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ONE;
import static io.balsa.raft.internal.core.Setup.TWO;
import static io.balsa.raft.internal.core.Setup.acknowledge;
import static io.balsa.raft.internal.core.Setup.append;
import static io.balsa.raft.internal.core.Setup.at;
import static io.balsa.raft.internal.core.Setup.propose;
import static io.balsa.raft.internal.core.Setup.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.core.SafetyViolation;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.util.Collections;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The election restriction, and the rule for committing entries of earlier terms. */
@DisplayName("Section3_6_SafetyTest: Section 3.6")
class Section3_6_SafetyTest {

    @ParameterizedTest(name = "candidate {0}/{1}, voter 3/2: {2}")
    @DisplayName("the voter denies its vote if its own log is more up-to-date than that of the candidate")
    @CsvSource({"3, 2, true", "4, 2, true", "2, 2, false", "9, 1, false", "1, 3, true", "3, 3, true", "0, 0, false"})
    void comparesLogs(long index, long term, boolean granted) {
        TestServer voter = Setup.cluster(3).log(1, 2, 2).server(2);

        voter.receive(new RequestVote(5, ONE, TWO, at(index, term)));
        voter.sync();

        assertThat(voter.takeSent()).containsExactly(new RequestVoteReply(5, TWO, ONE, granted));
        assertThat(voter.durable().hardState().votedFor().isPresent()).isEqualTo(granted);
    }

    @Test
    @DisplayName("entries that are not durable yet count when logs are compared")
    void comparesWithUnsyncedEntries() {
        TestServer voter = Setup.cluster(3).server(2);
        voter.receive(append(1, at(0, 0), 0, run(1, 1, "x")));

        voter.receive(new RequestVote(5, ONE, TWO, at(0, 0)));
        voter.sync();

        assertThat(voter.takeSent(RequestVoteReply.class)).noneMatch(RequestVoteReply::granted);
    }

    @Test
    @DisplayName("a leader begins its term with an entry of its own, a no-op")
    void beginsWithANoOp() {
        TestServer leader = Setup.cluster(3).log(1, 1).newlyElected(1);

        assertThat(leader.durable().entry(3).kind()).isEqualTo(EntryKind.NO_OP);
        assertThat(leader.durable().entry(3).term()).isEqualTo(2);
    }

    @Test
    @DisplayName("entries of earlier terms are not committed by counting (figure 3.7 (c))")
    void doesNotCommitAnEarlierTerm() {
        TestServer leader = Setup.cluster(5).log(1, 2).currentTerm(3).newlyElected(1);

        acknowledge(leader, 2, 2);
        acknowledge(leader, 3, 2);

        assertThat(leader.core().currentTerm()).isEqualTo(4);
        assertThat(leader.core().commitIndex()).isZero();
    }

    @Test
    @DisplayName("an acknowledgement from an earlier term does not count, because its entries may have been replaced")
    void ignoresALateAcknowledgement() {
        TestServer leader = Setup.cluster(5).log(1, 2).currentTerm(2).newlyElected(1);
        acknowledge(leader, 3, 3);

        leader.receive(new AppendEntriesAccepted(1, TWO, ONE, 3));
        assertThat(leader.core().commitIndex()).isZero();

        acknowledge(leader, 2, 3);
        assertThat(leader.core().commitIndex()).isEqualTo(3);
    }

    @Test
    @DisplayName("an entry of the current term commits all before it (figure 3.7 (e))")
    void commitsEarlierTermsIndirectly() {
        TestServer leader = Setup.cluster(5).log(1, 2).currentTerm(3).newlyElected(1);

        acknowledge(leader, 2, 3);
        acknowledge(leader, 3, 3);

        assertThat(leader.core().commitIndex()).isEqualTo(3);
    }

    @Test
    @DisplayName("a leader never overwrites or deletes entries in its log, it only appends")
    void onlyAppends() {
        TestServer leader = Setup.cluster(3).log(1, 1).leader(1);

        propose(leader, "x");

        assertThat(leader.written().terms()).containsExactly(1L, 1L, 2L, 2L);
    }

    @Test
    @DisplayName("a server stops rather than replace a committed entry")
    void neverReplacesACommittedEntry() {
        TestServer follower = followerWithCommittedLog();

        assertThatThrownBy(() -> follower.receive(append(6, at(1, 1), 3, run(2, 6, "x"))))
                .isInstanceOf(SafetyViolation.class);

        assertThat(follower.written().terms()).containsExactly(1L, 1L, 2L, 2L, 2L);
    }

    /** Server 2, with five entries that it knows are committed. */
    private static TestServer followerWithCommittedLog() {
        TestServer follower = Setup.cluster(3).log(1, 1, 2, 2, 2).server(2);
        follower.receive(append(2, at(5, 2), 5));
        follower.takeSent();
        return follower;
    }

    @ParameterizedTest(name = "after {0}/{1} a run of {3} entries of term {2}")
    @DisplayName("a server stops rather than acknowledge a log that conflicts with its committed entries")
    @CsvSource({"0, 0, 2, 1", "2, 2, 2, 3", "1, 1, 1, 2", "1, 1, 2, 9", "2, 1, 3, 9", "4, 1, 0, 0", "4, 3, 0, 0"})
    void stopsOnAConflictWithCommittedEntries(long previous, long previousTerm, long term, int count) {
        TestServer follower = followerWithCommittedLog();
        EntryRun[] runs = count == 0 ? new EntryRun[0] : new EntryRun[] {entries(previous + 1, term, count)};

        assertThatThrownBy(() -> follower.receive(append(3, at(previous, previousTerm), 5, runs)))
                .isInstanceOf(SafetyViolation.class);
    }

    @Test
    @DisplayName("a server acknowledges its commit index for a request that starts below it")
    void acknowledgesItsCommitIndexForAnOldRequest() {
        TestServer follower = followerWithCommittedLog();

        follower.receive(append(3, at(0, 0), 0, entries(1, 1, 2), entries(3, 2, 1)));
        follower.receive(append(3, at(3, 2), 0, entries(4, 2, 2), entries(6, 3, 1)));
        follower.sync();

        assertThat(follower.takeSent())
                .containsExactly(new AppendEntriesAccepted(3, TWO, ONE, 5), new AppendEntriesAccepted(3, TWO, ONE, 5));
    }

    @Test
    @DisplayName("a server detects a conflict with compacted entries by the order of the terms")
    void comparesCompactedEntries() {
        TestServer follower = followerWithCommittedLog();
        follower.takeSnapshot(4, 10);
        assertThat(follower.core().baseIndex()).isEqualTo(4);

        follower.receive(append(3, at(1, 1), 5, entries(2, 2, 2)));
        assertThatThrownBy(() -> follower.receive(append(3, at(1, 1), 5, entries(2, 3, 2))))
                .isInstanceOf(SafetyViolation.class);
    }

    private static EntryRun entries(long firstIndex, long term, int count) {
        return run(firstIndex, term, Collections.nCopies(count, "x").toArray(String[]::new));
    }

    @Test
    @DisplayName("a server stops rather than append an entry with a lower term than the one before")
    void termsNeverGoBack() {
        TestServer follower = Setup.cluster(3).log(2, 2).server(2);

        assertThatThrownBy(() -> follower.receive(append(3, at(2, 2), 0, run(3, 1, "x"))))
                .isInstanceOfAny(SafetyViolation.class, IllegalArgumentException.class);
    }
}
