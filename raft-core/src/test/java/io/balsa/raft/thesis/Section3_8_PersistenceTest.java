package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ONE;
import static io.balsa.raft.internal.core.Setup.THREE;
import static io.balsa.raft.internal.core.Setup.TWO;
import static io.balsa.raft.internal.core.Setup.append;
import static io.balsa.raft.internal.core.Setup.at;
import static io.balsa.raft.internal.core.Setup.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The state that must be durable before a message reports it. */
@DisplayName("Section3_8_PersistenceTest: Section 3.8: a server")
class Section3_8_PersistenceTest {

    static Stream<Message> requestsThatNeedAWrite() {
        return Stream.of(
                new RequestVote(7, ONE, TWO, at(2, 1)),
                new RequestVote(7, ONE, TWO, LogPosition.ZERO),
                append(7, at(1, 1), 0, run(2, 7, "x")),
                append(7, at(9, 7), 0));
    }

    @ParameterizedTest
    @MethodSource("requestsThatNeedAWrite")
    @DisplayName("persists its term, vote and log before it replies to RequestVote or AppendEntries")
    void answersWhenPersisted(Message request) {
        TestServer server = Setup.cluster(3).log(1, 1).server(2);

        server.receive(request);
        int before = server.takeSent().size();
        server.sync();

        assertThat(before).isZero();
        assertThat(server.takeSent())
                .hasOnlyElementsOfTypes(
                        RequestVoteReply.class, AppendEntriesAccepted.class, AppendEntriesRejected.class)
                .hasSize(1);
    }

    @Test
    @DisplayName("persists its term and its vote for itself before it asks for votes")
    void asksWhenPersisted() {
        TestServer server = Setup.cluster(3).withoutPreVote().server(2);

        server.advanceToDeadline();
        int before = server.takeSent().size();
        server.sync();

        assertThat(before).isZero();
        assertThat(server.takeSent(RequestVote.class)).hasSize(2);
    }

    @Test
    @DisplayName("counts its own vote only once it is durable")
    void countsItsOwnVoteWhenPersisted() {
        TestServer server = Setup.cluster(3).withoutPreVote().server(2);
        server.advanceToDeadline();

        server.receive(new RequestVoteReply(2, ONE, TWO, /* granted= */ true));
        RaftRole before = server.core().role();
        server.sync();

        assertThat(before).isEqualTo(RaftRole.CANDIDATE);
        assertThat(server.core().role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    @DisplayName("starts no new term until its vote for itself is durable")
    void waitsForASlowDisk() {
        TestServer server = Setup.cluster(1).server(1);
        server.advanceToDeadline();
        long term = server.core().currentTerm();

        server.advanceToDeadline();
        server.advanceToDeadline();
        long termAfterwards = server.core().currentTerm();
        server.sync();

        assertThat(termAfterwards).isEqualTo(term);
        assertThat(server.core().role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    @DisplayName("does not count its own vote when only the write of an earlier election has completed")
    void anEarlierWriteDoesNotMakeItsVoteCount() {
        TestServer server = Setup.cluster(3).withoutPreVote().server(2);
        server.advanceToDeadline();
        server.receive(new RequestVoteReply(4, ONE, TWO, /* granted= */ false));
        server.advanceToDeadline();
        server.receive(new RequestVoteReply(5, ONE, TWO, /* granted= */ true));

        server.sync(1);

        assertThat(server.core().currentTerm()).isEqualTo(5);
        assertThat(server.core().role()).isEqualTo(RaftRole.CANDIDATE);
    }

    @Test
    @DisplayName("replies to heartbeats and pre-votes immediately, because those replies promise nothing")
    void answersHeartbeatsAtOnce() {
        TestServer server = Setup.cluster(3).server(2);

        server.receive(new PreVote(1, THREE, TWO, LogPosition.ZERO));
        server.receive(new Heartbeat(7, ONE, TWO, 0, 4));

        assertThat(server.hasPendingWrites()).isTrue();
        assertThat(server.takeSent())
                .containsExactly(
                        new PreVoteReply(1, TWO, THREE, 1, /* granted= */ true), new HeartbeatReply(7, TWO, ONE, 4));
    }

    @Test
    @DisplayName("replies immediately if no write is needed")
    void repliesAtOnceWithoutAWrite() {
        TestServer server = Setup.cluster(3).log(1, 1).server(2);

        server.receive(append(1, at(2, 1), 0));

        assertThat(server.takeSent()).containsExactly(new AppendEntriesAccepted(1, TWO, ONE, 2));
    }

    @Test
    @DisplayName("never counts an overwritten entry when its write completes late")
    void aLateWriteDoesNotMakeNewEntriesDurable() {
        TestServer server = Setup.cluster(3).log(1).server(2);
        server.receive(append(2, at(1, 1), 0, run(2, 2, "a", "b", "c")));
        server.receive(replacementFromThree());

        server.sync(1);
        long afterTheOldWrite = server.core().durableIndex();
        server.sync(1);

        assertThat(afterTheOldWrite).isEqualTo(1);
        assertThat(server.core().durableIndex()).isEqualTo(3);
    }

    /** Server 3 leads term 3 and replaces the entries that server 1 sent. */
    private static Message replacementFromThree() {
        return new AppendEntries(3, THREE, TWO, at(1, 1), List.of(run(2, 3, "x", "y")), 0);
    }

    @Test
    @DisplayName("commits its no-op as the only voter when the no-op is durable, not when its vote is")
    void aDurableVoteDoesNotCommitTheNoOp() {
        TestServer server = Setup.cluster(1).server(1);
        server.advanceToDeadline();
        server.sync();

        long withoutTheNoOp = server.core().commitIndex();
        server.sync();

        assertThat(withoutTheNoOp).isZero();
        assertThat(server.core().commitIndex()).isEqualTo(1);
    }

    @Test
    @DisplayName("drops the acknowledgement of entries that are overwritten before they are handed to the disk")
    void dropsAcknowledgementsWithinOneReady() {
        TestServer server = Setup.cluster(3).log(1).server(2);

        server.step(new Input.Received(append(2, at(1, 1), 0, run(2, 2, "a", "b"))));
        server.step(new Input.Received(replacementFromThree()));
        Ready ready = server.core().takeReady();

        assertThat(ready.messagesAfterSync()).containsExactly(new AppendEntriesAccepted(3, TWO, THREE, 3));
        assertThat(ready.entries()).containsExactly(run(2, 3, "x", "y"));
    }

    @Test
    @DisplayName("drops an unsent reply of an earlier term")
    void dropsUnsentRepliesOfAnEarlierTerm() {
        TestServer server = Setup.cluster(3).server(2);

        server.step(new Input.Received(new RequestVote(2, ONE, TWO, LogPosition.ZERO)));
        server.step(new Input.Received(new RequestVote(3, THREE, TWO, LogPosition.ZERO)));
        Ready ready = server.core().takeReady();

        assertThat(ready.messagesAfterSync()).containsExactly(new RequestVoteReply(3, TWO, THREE, /* granted= */ true));
        assertThat(ready.hardState()).contains(new HardState(3, Optional.of(THREE)));
    }

    @Test
    @DisplayName("writes the remaining prefix of a run that was truncated before it was written")
    void writesTheRestOfARun() {
        TestServer server = Setup.cluster(3).log(1).server(2);

        server.step(new Input.Received(append(2, at(1, 1), 0, run(2, 2, "a", "b", "c"))));
        server.step(new Input.Received(append(3, at(2, 2), 0, run(3, 3, "x"))));
        server.processReadies();
        server.sync();

        assertThat(server.durable().terms()).containsExactly(1L, 2L, 3L);
    }

    @Test
    @DisplayName("remembers its vote after a restart")
    void remembersItsVote() {
        TestServer server = Setup.cluster(3).server(2);
        server.receive(new RequestVote(2, ONE, TWO, LogPosition.ZERO));
        server.sync();

        server.restartWithSeed(1);
        server.receive(new RequestVote(2, THREE, TWO, LogPosition.ZERO));

        assertThat(server.takeSent()).containsExactly(new RequestVoteReply(2, TWO, THREE, /* granted= */ false));
    }

    @Test
    @DisplayName("has not voted if it crashes before its vote is durable")
    void losesAnUnsyncedVote() {
        TestServer server = Setup.cluster(3).server(2);
        server.receive(new RequestVote(2, ONE, TWO, LogPosition.ZERO));

        server.restartWithSeed(1);
        server.receive(new RequestVote(2, THREE, TWO, LogPosition.ZERO));
        server.sync();

        assertThat(server.takeSent()).containsExactly(new RequestVoteReply(2, TWO, THREE, /* granted= */ true));
    }

    @Test
    @DisplayName("restarts with commit index zero, and applies all committed entries again")
    void reappliesCommittedEntriesAfterARestart() {
        TestServer server = Setup.cluster(3).log(1, 1).server(2);
        server.receive(append(1, at(2, 1), 2, run(3, 1, "x")));
        server.sync();

        server.restartWithSeed(1);
        long afterRestart = server.core().commitIndex();
        server.receive(append(1, at(3, 1), 3));

        assertThat(afterRestart).isZero();
        assertThat(server.reportedCommitIndex()).isEqualTo(3);
    }

    @Test
    @DisplayName("restarts with its snapshot's index as its commit index")
    void beginsAfterTheSnapshot() {
        TestServer server = Setup.cluster(3).base(5, 1).log(1).server(2);

        assertThat(server.core().commitIndex()).isEqualTo(5);
        assertThat(server.core().lastIndex()).isEqualTo(6);
    }
}
