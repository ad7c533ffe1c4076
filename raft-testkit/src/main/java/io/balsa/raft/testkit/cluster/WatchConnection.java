package io.balsa.raft.testkit.cluster;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.workload.Ledger;
import io.balsa.raft.testkit.workload.RegisterWorkload;
import io.balsa.raft.typed.ServiceChannel;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One watcher's channel to the servers, with one call at a time. It checks every answer (W1) and every wait (W2). */
final class WatchConnection implements ServiceChannel {

    private record Call(
            SimulatedServer server,
            RaftNode node,
            CompletableFuture<byte[]> request,
            CompletableFuture<byte[]> reply) {}

    private final ClusterRun run;
    private final RegisterWorkload registers;
    private final Supplier<SimulatedServer> route;
    private @Nullable Call call;
    private String lastAnswer = "";
    private long lastAnswerNanos;

    /** @param route chooses the server of each call */
    WatchConnection(ClusterRun run, RegisterWorkload registers, Supplier<SimulatedServer> route) {
        this.run = run;
        this.registers = registers;
        this.route = route;
    }

    /** Empty before the first. */
    String lastAnswer() {
        return lastAnswer;
    }

    long lastAnswerNanos() {
        return lastAnswerNanos;
    }

    /** Fails the pending call if its process has ended, or if its server is not among these. */
    void breakUnlessAt(List<SimulatedServer> servers) {
        Call current = call;
        if (current != null && !(isConnected(current) && servers.contains(current.server))) {
            current.reply.completeExceptionally(new IOException("lost the connection to " + current.server));
        }
    }

    private static boolean isConnected(Call call) {
        return call.server.node().equals(Optional.of(call.node));
    }

    @Override
    public CompletableFuture<Applied> propose(byte[] command) {
        throw new UnsupportedOperationException("a watcher only reads");
    }

    @Override
    public CompletableFuture<byte[]> read(ReadPolicy policy, byte[] query) {
        return send(route.get(), query, node -> node.query(policy, query), _ -> true);
    }

    @Override
    public CompletableFuture<byte[]> awaitChange(byte[] query, byte[] known, Duration maxWait) {
        SimulatedServer server = route.get();
        long deadlineNanos = server.nanoTime() + maxWait.toNanos();
        return send(server, query, node -> node.awaitChange(query, known, maxWait), answer -> {
            boolean changed = !Arrays.equals(answer, known);
            run.coverage().count(changed ? Counter.WATCHES_CHANGED : Counter.WATCHES_RENEWED);
            return changed || server.nanoTime() - deadlineNanos >= 0;
        });
    }

    private CompletableFuture<byte[]> send(
            SimulatedServer server,
            byte[] query,
            Function<RaftNode, CompletableFuture<byte[]>> request,
            Predicate<byte[]> isDue) {
        Optional<RaftNode> node = server.node();
        if (node.isEmpty()) {
            return CompletableFuture.failedFuture(new IOException(server + " is down"));
        }
        String key = text(query);
        long minIndex = registers.minWatchedIndex();
        Call sent = new Call(server, node.get(), request.apply(node.get()), new CompletableFuture<>());
        call = sent;
        var _ = sent.reply.handle((_, _) -> sent.request.cancel(false));
        var unusedToo = sent.request.whenComplete((answer, failure) -> registers
                .ledger()
                .runRecordingViolation(() -> {
                    if (sent.reply.isDone() || !isConnected(sent)) {
                        return;
                    }
                    if (failure != null) {
                        onFailure(sent, key, failure);
                        return;
                    }
                    run.world().log(server, () -> "answers a watch of " + key + " with " + text(answer));
                    registers.onWatched(key, text(answer), minIndex);
                    if (!isDue.test(answer)) {
                        throw new Violation("W2", server + " ends a watch of " + key + " early, without a change");
                    }
                    lastAnswer = text(answer);
                    lastAnswerNanos = run.world().nowNanos();
                    sent.reply.complete(answer);
                }));
        return sent.reply;
    }

    private static void onFailure(Call failed, String key, Throwable failure) {
        if (failure instanceof Violation violation) {
            throw violation; // the query has found one
        }
        if (!(key.equals(RegisterWorkload.THROWING_KEY) && failure instanceof IllegalArgumentException)) {
            Ledger.requireRaftException(failure);
        }
        failed.reply.completeExceptionally(failure);
    }

    static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
