package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.ELECTION_TIMEOUT;

import io.balsa.raft.Applied;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftSession;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SessionChannel;
import io.balsa.raft.SessionExpiredException;
import io.balsa.raft.UnresolvedCommandException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An application that uses a {@link RaftSession} for each group over its own channel, without {@code raft-remote}. */
final class EmbeddedClient implements HostClient {

    private static final long RETRY_NANOS = ELECTION_TIMEOUT / 10;

    private final HostCluster cluster;
    private final long timeoutNanos;
    private final Map<Integer, CompletableFuture<RaftSession>> sessions = new HashMap<>();
    private final Map<Integer, Integer> targets = new HashMap<>(); // by group: the index of the host to try next
    private long deadlineNanos; // when retries of the latest command end
    private boolean killed;

    EmbeddedClient(HostCluster cluster, long timeoutNanos) {
        this.cluster = cluster;
        this.timeoutNanos = timeoutNanos;
    }

    @Override
    public CompletableFuture<Applied> propose(int group, byte[] command) {
        deadlineNanos = cluster.world.nowNanos() + timeoutNanos;
        CompletableFuture<RaftSession> opening =
                sessions.compute(group, (id, old) -> old == null || old.isCompletedExceptionally() ? open(id) : old);
        CompletableFuture<Applied> result = new CompletableFuture<>();
        var _ = opening.whenComplete((session, error) -> {
            if (error != null) {
                result.completeExceptionally(notSent("cannot open a session: " + error));
                return;
            }
            var ignored = session.propose(command).whenComplete((applied, failure) -> {
                if (failure instanceof UnresolvedCommandException unresolved) {
                    session.abandon(unresolved.sequence());
                } else if (failure instanceof SessionExpiredException) {
                    sessions.remove(group, opening);
                }
                complete(result, applied, failure);
            });
        });
        return result;
    }

    private CompletableFuture<RaftSession> open(int group) {
        SessionChannel channel =
                request -> call(group, replica -> replica.node.sessions().propose(request));
        return RaftSession.open(channel, 1 << 20, (sameChannel, attempts, failure) -> retry(sameChannel));
    }

    private Optional<CompletionStage<SessionChannel>> retry(SessionChannel channel) {
        if (cluster.world.nowNanos() >= deadlineNanos) {
            return Optional.empty();
        }
        CompletableFuture<SessionChannel> later = new CompletableFuture<>();
        schedule(Math.min(RETRY_NANOS, timeoutNanos / 10), () -> later.complete(channel));
        return Optional.of(later);
    }

    @Override
    public CompletableFuture<byte[]> read(int group, ReadPolicy policy, long minIndex) {
        return call(
                group,
                replica -> replica.node.read(
                        policy,
                        minIndex,
                        () -> ByteBuffer.allocate(Long.BYTES)
                                .putLong(replica.count())
                                .array()));
    }

    /** Makes one attempt. After a failure, the next attempt goes to the leader if known, or else to the next host. */
    private CompletableFuture<byte[]> call(int group, Function<SimulatedReplica, CompletableFuture<byte[]>> request) {
        int target = targets.getOrDefault(group, 0);
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        schedule(
                Math.min(timeoutNanos, ELECTION_TIMEOUT),
                () -> reply.completeExceptionally(new OutcomeUnknownException("the host did not reply")));
        cluster.world.in(
                cluster.clientLinks.delayNanos(), () -> serve(cluster.hosts.get(target), group, request, reply));
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        var _ = reply.whenComplete((value, failure) -> {
            if (failure instanceof NotLeaderException refusal
                    && refusal.leader().isPresent()) {
                targets.put(group, (int) refusal.leader().get().id().value() - 1);
            } else if (failure != null && targets.getOrDefault(group, 0) == target) {
                targets.put(group, (target + 1) % cluster.hosts.size());
            }
            complete(result, value, failure);
        });
        return result;
    }

    private void serve(
            SimulatedHost host,
            int group,
            Function<SimulatedReplica, CompletableFuture<byte[]>> request,
            CompletableFuture<byte[]> reply) {
        ClientLinks links = cluster.clientLinks;
        if (links.isSilent(host)) {
            return;
        }
        var _ = host.replica(cluster.groups.get(group - 1))
                .map(request)
                .orElseGet(() -> CompletableFuture.failedFuture(notSent(host + " runs no replica")))
                .whenComplete((value, failure) -> {
                    if (!links.isSilent(host) && !links.fails()) {
                        schedule(0, () -> complete(reply, value, failure));
                    }
                });
    }

    private static ProposalRefusedException notSent(String error) {
        return new ProposalRefusedException(ProposalRefusedException.Reason.TIMED_OUT, error);
    }

    /** Completes the future without wrapping the failure in a {@code CompletionException}. */
    private static <T> void complete(CompletableFuture<T> future, T value, @Nullable Throwable failure) {
        if (failure == null) {
            future.complete(value);
        } else {
            future.completeExceptionally(failure);
        }
    }

    private void schedule(long delayNanos, Runnable task) {
        cluster.world.in(delayNanos, () -> {
            if (!killed) {
                task.run();
            }
        });
    }

    @Override
    public boolean refusesIndexesFromBeforeRestore() {
        return false;
    }

    @Override
    public void kill() {
        killed = true;
    }
}
