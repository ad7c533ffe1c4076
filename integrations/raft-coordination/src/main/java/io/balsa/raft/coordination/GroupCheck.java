package io.balsa.raft.coordination;

import io.balsa.raft.ReadPolicy;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.typed.ServiceChannel;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds a coordinator's first commands until a query has identified the state machine, because they could stop another kind (ADR 111).
 * After a failure, the next command repeats the query. Thread-safe.
 */
final class GroupCheck {

    /** Every release knows this query, and no lease has this id. */
    private static final Query PROBE = new Query.RequestStatus(Operation.NO_LEASE, 0);

    private final ServiceChannel channel;
    private final Environment environment;
    private final long timeoutNanos;
    private final Serial serial = new Serial();
    private volatile boolean passed;

    // Used only by tasks of the serial executor:
    @SuppressWarnings("UndefinedEquals") // created here, and compared by identity
    private final Set<CompletableFuture<Void>> waiting = new LinkedHashSet<>(); // one for each attempt in flight

    private boolean probing;

    GroupCheck(ServiceChannel channel, Environment environment, long timeoutNanos) {
        this.channel = channel;
        this.environment = environment;
        this.timeoutNanos = timeoutNanos;
    }

    /** Starts a proposal once the check has passed, unless the result is complete by then. Waiting proposals start in order. */
    @SuppressWarnings("CollectionUndefinedEquality") // created here, and compared by identity
    <T> CompletableFuture<T> whenPassed(Supplier<CompletableFuture<T>> proposal) {
        if (passed) {
            return proposal.get();
        }
        CompletableFuture<Void> turn = new CompletableFuture<>();
        CompletableFuture<T> result = new CompletableFuture<>();
        Futures.cancelAfter(result, turn);
        Futures.whenDone(turn, (_, refusal) -> {
            serial.execute(() -> waiting.remove(turn));
            CompletableFuture<T> sent =
                    refusal == null ? Futures.start(proposal) : CompletableFuture.failedFuture(refusal);
            Futures.cancelAfter(result, sent);
            Futures.whenDone(sent, (value, failure) -> Connection.complete(result, value, failure, _ -> {}));
        });
        serial.execute(() -> enqueue(turn));
        return result;
    }

    private void enqueue(CompletableFuture<Void> turn) {
        if (passed) {
            turn.complete(null);
            return;
        }
        waiting.add(turn);
        if (!probing) {
            probing = true;
            Futures.whenDone(
                    Exchange.start(environment, Exchange.Kind.READ, timeoutNanos, this::probe),
                    (answer, failure) -> serial.execute(() -> release(refusalOf(answer, failure))));
        }
    }

    /**
     * Only a node in this process throws at once, and only if it or its wrapper has no queries. The application has then chosen both
     * the node and its state machine, which may be a plain wrapper of the right one. A handler's own exception arrives in the future.
     */
    private CompletableFuture<byte[]> probe() {
        try {
            return channel.read(ReadPolicy.LOCAL, PROBE.encode());
        } catch (UnsupportedOperationException e) {
            return CompletableFuture.failedFuture(new UnsupportedOperationException(NodeAccess.NO_QUERY_HANDLER, e));
        }
    }

    private void release(@Nullable Throwable refusal) {
        probing = false;
        for (CompletableFuture<Void> turn : List.copyOf(waiting)) {
            if (refusal == null) {
                turn.complete(null);
            } else {
                turn.completeExceptionally(refusal);
            }
        }
        passed = refusal == null;
    }

    private static @Nullable Throwable refusalOf(byte[] answer, @Nullable Throwable failure) {
        if (failure == null) {
            return Arrays.equals(answer, Reply.of(Status.LEASE_ENDED).encode()) ? null : foreign(null);
        } else if (isRejection(failure, "FORBIDDEN")) {
            return null; // a client may have only the right to write
        } else if (failure instanceof UnsupportedOperationException
                && String.valueOf(failure.getMessage()).startsWith(NodeAccess.NO_QUERY_HANDLER)) {
            return null; // see probe
        } else if (String.valueOf(failure.getMessage()).endsWith(NodeAccess.NO_QUERY_HANDLER)) {
            return null; // a remote wrapper needs log time for leases, but need not forward queries
        }
        boolean isUnknownQuery = failure instanceof UnsupportedOperationException
                || failure instanceof IllegalArgumentException
                || isRejection(failure, "QUERY_FAILED");
        return isUnknownQuery ? foreign(failure) : failure;
    }

    /** Uses reflection, because this module does not require the remote client. */
    private static boolean isRejection(Throwable failure, String reason) {
        try {
            return failure.getClass().getSimpleName().equals("RequestRejectedException")
                    && reason.equals(String.valueOf(
                            failure.getClass().getMethod("reason").invoke(failure)));
        } catch (ReflectiveOperationException _) { // another library's class of that name
            return false;
        }
    }

    private static IllegalStateException foreign(@Nullable Throwable cause) {
        return new IllegalStateException(
                "the group does not run a CoordinationStateMachine, so nothing was proposed; give coordination its own"
                        + " cluster or group, and forward QueryHandler if you wrap its state machine",
                cause);
    }
}
