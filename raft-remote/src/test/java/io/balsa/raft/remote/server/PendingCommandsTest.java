package io.balsa.raft.remote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.internal.shared.access.DeferredWakeups;
import io.balsa.raft.internal.shared.session.SessionAnswer;
import io.balsa.raft.internal.shared.session.SessionRefusal;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.internal.shared.support.ClientDeadline;
import io.balsa.raft.testkit.junit.RaftCluster;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Attempts with one sequence number. An attempt that has an entry of its own gets a result that is marked as repeated. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PendingCommandsTest {

    private final CompletableFuture<byte[]> result = new CompletableFuture<>();

    @RegisterExtension
    final RaftCluster<StateMachine> cluster = RaftCluster.<StateMachine>of(1, () -> command -> result.join())
            .config(config -> config.electionTimeout(Timeouts.ABOVE_PAUSES));

    private final PendingCommands commands = new PendingCommands();
    private RaftNode node;
    private long session;

    @BeforeEach
    void openSession() {
        node = cluster.node(cluster.leader());
        session = ((SessionAnswer.Opened) propose(new SessionRequest.Open(1000)).join()).session();
    }

    @Test
    void aRetryOfAPendingCommandAddsNoEntryEvenIfItAcknowledgesMore() {
        List<CompletableFuture<Object>> attempts = List.of(attempt(0, 7), attempt(1, 7));

        result.complete(new byte[0]);

        assertThat(attempts).noneMatch(PendingCommandsTest::isRepeated);
    }

    @Test
    void aFinishedCommandIsForgotten() {
        result.complete(new byte[0]);

        attempt(0, 7).join();

        assertThat(isRepeated(attempt(0, 7))).isTrue();
    }

    @Test
    void anotherCommandWithTheSameNumberDoesNotGetTheResult() {
        var _ = attempt(0, 7);
        CompletableFuture<Object> other = attempt(0, 8);

        result.complete(new byte[0]);

        assertThat(other.join()).isEqualTo(new SessionAnswer.Refused(SessionRefusal.SEQUENCE_REUSED));
    }

    @Test
    void theRetriesThatWaitAreBounded() {
        List<CompletableFuture<Object>> waiting = Stream.generate(() -> attempt(0, 7))
                .limit(1 + PendingCommands.MAX_RETRIES)
                .toList();
        CompletableFuture<Object> further = attempt(0, 7);

        result.complete(new byte[0]);

        assertThat(waiting).noneMatch(PendingCommandsTest::isRepeated);
        assertThat(further.join()).isInstanceOf(ProposalRefusedException.class);
    }

    private static boolean isRepeated(CompletableFuture<Object> attempt) {
        return ((SessionAnswer.Executed) attempt.join()).repeated();
    }

    private CompletableFuture<Object> attempt(long acknowledgedUpTo, int command) {
        return propose(
                new SessionRequest.Command(session, 2, acknowledgedUpTo, ByteBuffer.wrap(new byte[] {(byte) command})));
    }

    /** Completes with the answer or the failure. */
    private CompletableFuture<Object> propose(SessionRequest request) {
        CompletableFuture<Object> outcome = new CompletableFuture<>();
        try (DeferredWakeups wakeups = new DeferredWakeups()) {
            commands.propose(
                    node,
                    request.encode(),
                    ClientDeadline.UNSTATED,
                    wakeups,
                    (answer, failure) -> outcome.complete(failure == null ? SessionAnswer.decode(answer) : failure));
        }
        return outcome;
    }
}
