package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SessionRetry;
import io.balsa.raft.internal.runtime.request.Waiters;
import io.balsa.raft.internal.shared.session.SessionRequest;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("CancellationTest: The future of a request")
class CancellationTest {

    private static final long NEVER = 1_000_000;

    @AutoClose
    private final SteppedNode stepped =
            new SteppedNode(3, SteppedNode.config().maxPendingReads(2).build()).start();

    private final RaftNode node = stepped.node;

    @Test
    @DisplayName("frees its read slot exactly once, however the caller completes it")
    void everyRead() {
        stepped.lead();
        List<Consumer<CompletableFuture<?>>> endings = List.of(
                future -> future.cancel(false),
                future -> future.completeExceptionally(new TimeoutException()),
                future -> future.complete(null));

        for (Consumer<CompletableFuture<?>> end : endings) {
            for (ReadPolicy policy : ReadPolicy.values()) {
                end.accept(node.read(policy, NEVER, () -> 1));
            }
            end.accept(node.barrier());
            end.accept(node.readIndex());
            end.accept(node.awaitApplied(NEVER));
            assertThat(stepped.running().waitingReads()).isZero();
        }

        node.close();
        assertThat(stepped.running().waitingReads()).isZero();
    }

    @Test
    @DisplayName("can be cancelled any number of times while another read waits")
    void purged() {
        CompletableFuture<Long> kept = node.awaitApplied(1);

        for (int i = 0; i < 3000; i++) {
            CompletableFuture<Long> read = node.awaitApplied(NEVER);
            stepped.agents.runAll();
            assertThat(read.cancel(false)).isTrue();
        }

        stepped.lead();
        assertThat(kept).isCompletedWithValue(1L);
    }

    @Test
    @DisplayName("is refused when cancelled reads pile up behind a stuck apply thread, whose queries never run")
    void bounded() {
        AtomicInteger queries = new AtomicInteger();
        for (int i = 0; i < 3000; i++) {
            node.read(ReadPolicy.LOCAL, queries::incrementAndGet).cancel(false);
        }
        assertThat(failureOf(node.awaitApplied(NEVER))).isInstanceOf(ProposalRefusedException.class);

        stepped.agents.runAll();

        assertThat(node.awaitApplied(NEVER)).isNotDone();
        assertThat(queries).hasValue(0);
    }

    @Test
    @DisplayName("is forgotten when a wait for an event is cancelled")
    void waiters() {
        Waiters<String> waiters = new Waiters<>();
        CompletableFuture<String> kept = waiters.add();

        waiters.add().cancel(false);

        assertThat(waiters.takeAll()).containsExactly(kept);
    }

    @Test
    @DisplayName("of a cancelled command holds its bytes until the command is applied")
    void command() {
        stepped.lead().propose("a").cancel(false);
        stepped.agents.runAll();
        assertThat(stepped.running().pendingBytes()).isPositive();

        stepped.acknowledge();

        assertThat(stepped.running().pendingBytes()).isZero();
    }

    @Test
    @DisplayName("aborts an export when cancelled")
    void export() {
        stepped.recorder.takesSnapshots = true;
        var _ = stepped.lead().node.snapshots().trigger();
        stepped.agents.runAll();
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        node.snapshots().export(out).cancel(false);
        stepped.agents.runAll();

        assertThat(out.size()).isZero();
        CompletableFuture<?> next = node.snapshots().export(out);
        stepped.agents.runAll();
        assertThat(next).isCompleted();
    }

    @Test
    @DisplayName("ends the retries of a session command that was not applied when cancelled")
    void sessionRetries() {
        RaftSession session = RaftSession.resume(
                node.sessions(),
                1,
                1,
                (channel, attempts, failure) -> Optional.of(CompletableFuture.completedFuture(channel)));

        session.propose(new byte[1]).cancel(false);
        session.keepAlive().cancel(false);
        stepped.agents.runAll();

        assertThat(session.unresolved()).isEmpty();
    }

    @Test
    @DisplayName("of a cancelled session command is replaced by resolve")
    void sessionResolve() {
        CompletableFuture<RaftSession> opened =
                RaftSession.open(stepped.lead().node.sessions(), 100, SessionRetry.never());
        stepped.advance(SteppedNode.config().build().electionTimeout().dividedBy(4)); // no peer reports its levels
        stepped.acknowledge();
        assertThat(opened).isCompleted();
        opened.join().propose(new byte[1]).cancel(false);

        CompletableFuture<Applied> resolved = opened.join().resolve(1);
        stepped.agents.runAll();
        stepped.acknowledge();

        assertThat(resolved).isCompleted();
        assertThat(stepped.recorder.applied).hasSize(1);
    }

    @Test
    @DisplayName("fails with the RaftException itself")
    void shape() {
        List<CompletableFuture<?>> futures = List.of(
                node.propose(new byte[1]),
                node.read(ReadPolicy.LEASE, () -> 1),
                node.barrier(),
                node.readIndex(),
                node.awaitApplied(NEVER),
                node.awaitLeader(),
                node.transferLeadership(),
                node.membership().remove(2),
                node.snapshots().trigger(),
                node.snapshots().export(new ByteArrayOutputStream()),
                node.sessions().propose(new SessionRequest.Open(1).encode()),
                RaftSession.open(node.sessions(), 1, SessionRetry.never()));

        stepped.agents.runAll();
        node.close();

        futures.forEach(future -> assertThat(failureOf(future)).isInstanceOf(RaftException.class));
    }
}
