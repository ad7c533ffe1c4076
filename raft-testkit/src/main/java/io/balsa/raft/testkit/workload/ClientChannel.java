package io.balsa.raft.testkit.workload;

import io.balsa.raft.RaftNode;
import io.balsa.raft.SessionChannel;
import io.balsa.raft.internal.shared.session.SessionAnswer;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.testkit.draws.Draws;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The channel from one client process to the cluster, connected to one server at a time. A reply may never arrive. */
final class ClientChannel implements SessionChannel {

    /** The client abandoned a request, which may still arrive. */
    static final class RequestAbandoned extends RuntimeException {

        private static final long serialVersionUID = 1L;

        RequestAbandoned() {
            super("the request timed out");
        }
    }

    /** An executed command and its reply. */
    record ExecutedCommand(
            @SuppressWarnings("ArrayRecordComponent") byte[] request, // never compared
            long sequence,
            SessionAnswer.Executed answer) {}

    private static final class Attempt {
        private final CompletableFuture<byte[]> answer = new CompletableFuture<>();
        private final long sentNanos;

        Attempt(long sentNanos) {
            this.sentNanos = sentNanos;
        }
    }

    private static final long TIMEOUT_NANOS = 1_000_000_000L;
    private static final int MAX_REMEMBERED_COMMANDS = 16;

    private final Ledger ledger;
    private final LongSupplier clock;
    private final List<Attempt> attempts = new ArrayList<>(); // still pending
    private final List<ExecutedCommand> executed = new ArrayList<>();
    private RaftNode node;
    private boolean ended;

    /** Connects to the node that this operation calls. */
    ClientChannel(Ledger ledger, ClientOperation call) {
        this.ledger = ledger;
        clock = call.clock();
        node = call.node();
    }

    /** Switches to the node that this operation calls. */
    void connectTo(ClientOperation call) {
        node = call.node();
    }

    /** Simulates the exit of the client process, which then receives no further replies. */
    void end() {
        ended = true;
        abandonPending();
    }

    /** Abandons all pending requests. */
    void abandonPending() {
        List.copyOf(attempts).forEach(this::abandon);
    }

    boolean hasEnded() {
        return ended;
    }

    @Override
    public CompletableFuture<byte[]> propose(byte[] request) {
        Attempt attempt = new Attempt(clock.getAsLong());
        if (ended) {
            return CompletableFuture.failedFuture(new RequestAbandoned());
        }
        attempts.add(attempt);
        byte[] sent = request.clone();
        var _ = node.sessions().propose(request).whenComplete((byte[] bytes, @Nullable Throwable failure) -> {
            attempts.remove(attempt);
            if (failure == null) {
                ledger.runRecordingViolation(() -> recordIfExecuted(sent, bytes));
                attempt.answer.complete(bytes); // no effect if it was abandoned
            } else {
                attempt.answer.completeExceptionally(failure);
            }
        });
        return attempt.answer;
    }

    private void recordIfExecuted(byte[] request, byte[] bytes) {
        if (SessionAnswer.decode(bytes) instanceof SessionAnswer.Executed answer
                && SessionRequest.decode(ByteBuffer.wrap(request)) instanceof SessionRequest.Command command) {
            executed.add(new ExecutedCommand(request, command.sequence(), answer));
            if (executed.size() > MAX_REMEMBERED_COMMANDS) {
                executed.removeFirst();
            }
        }
    }

    /** Abandons the requests that have timed out, and a random share of the others. */
    void abandonSlowRequests(ClientOperation call) {
        Draws draws = call.draws();
        for (Attempt attempt : List.copyOf(attempts)) {
            if (clock.getAsLong() - attempt.sentNanos > TIMEOUT_NANOS || draws.chance(0.3)) {
                abandon(attempt);
            }
        }
    }

    private void abandon(Attempt attempt) {
        attempts.remove(attempt);
        attempt.answer.completeExceptionally(new RequestAbandoned());
    }

    /** Picks one of the recently executed commands. */
    Optional<ExecutedCommand> anyExecuted(Draws draws) {
        return executed.isEmpty() ? Optional.empty() : Optional.of(executed.get(draws.nextInt(executed.size())));
    }
}
