package io.balsa.raft.testkit.junit;

import io.balsa.raft.Applied;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SessionChannel;
import io.balsa.raft.SessionRetry;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends one test's requests to the current leader, with retries. Commands share a session. Thread-safe. */
final class ClusterClient {

    private static final long EXPIRY_ENTRIES = 1L << 40;

    private final Supplier<Optional<RaftNode>> leader;
    private final SessionChannel channel;
    private final SessionRetry retry;
    private @Nullable CompletableFuture<RaftSession> session;
    private volatile boolean closed;

    ClusterClient(Supplier<Optional<RaftNode>> leader, Supplier<Duration> timeout) {
        this.leader = leader;
        channel = request -> atLeader(node -> node.sessions().propose(request));
        retry = (current, attempts, failure) ->
                closed ? Optional.empty() : SessionRetry.backoff(timeout.get()).after(current, attempts, failure);
    }

    CompletableFuture<Applied> propose(byte[] command) {
        return session().thenCompose(opened -> opened.propose(command));
    }

    private synchronized CompletableFuture<RaftSession> session() {
        if (session == null || session.isCompletedExceptionally()) {
            session = RaftSession.open(channel, EXPIRY_ENTRIES, retry);
        }
        return session;
    }

    CompletableFuture<byte[]> read(ReadPolicy policy, byte[] query) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        CompletableFuture<byte[]> result = read(policy, query, 1, ended);
        var _ = result.handle((_, _) -> ended.complete(null));
        return result;
    }

    /** @param ended withdraws the attempt and stops the retries, which a cancellation of the derived stage would not */
    private CompletableFuture<byte[]> read(
            ReadPolicy policy, byte[] query, int attempt, CompletableFuture<Void> ended) {
        if (ended.isDone()) {
            return CompletableFuture.failedFuture(new CancellationException());
        }
        CompletableFuture<byte[]> request = atLeader(node -> node.query(policy, query));
        var _ = ended.thenRun(() -> request.cancel(false));
        return request.exceptionallyCompose(failure -> {
            Optional<CompletionStage<SessionChannel>> delay =
                    failure instanceof RaftException ? retry.after(channel, attempt, failure) : Optional.empty();
            return delay.isPresent()
                    ? delay.get().thenCompose(_ -> read(policy, query, attempt + 1, ended))
                    : CompletableFuture.failedFuture(failure);
        });
    }

    <T> CompletableFuture<T> atLeader(Function<RaftNode, CompletableFuture<T>> request) {
        return leader.get()
                .filter(_ -> !closed) // a late retry must not reach the next test's cluster
                .map(request)
                .orElseGet(() -> CompletableFuture.failedFuture(new NotLeaderException(Optional.empty())));
    }

    void close() {
        closed = true;
    }
}
