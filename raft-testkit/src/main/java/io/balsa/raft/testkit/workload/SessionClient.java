package io.balsa.raft.testkit.workload;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftSession;
import io.balsa.raft.SessionExpiredException;
import io.balsa.raft.SessionRetry;
import io.balsa.raft.UnresolvedCommandException;
import io.balsa.raft.internal.shared.session.SessionAnswer;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client that uses one session after another. It retries an unanswered command during a later
 * {@link ClientOperation}, on that call's node, sometimes while the first attempt is still pending. The client may also
 * crash and resume as a new process from its saved state, and it sometimes resends requests that completed long ago.
 */
final class SessionClient {

    /** Receives the outcomes of commands. */
    interface Listener {

        /** The command was applied. */
        void onAcknowledged(PendingCommand pending, Applied applied);

        /** The command was not applied, or its outcome will never be known. */
        void onFailed(PendingCommand pending, Throwable failure);

        /** The outcome is not known yet; the client will retry. */
        void onUnresolved(PendingCommand pending, Throwable failure);
    }

    /** An open session, its channel, and its unresolved commands by sequence number. */
    private record OpenSession(RaftSession session, ClientChannel channel, SortedMap<Long, PendingCommand> unresolved) {

        PendingCommand pending(long sequence) {
            return Objects.requireNonNull(unresolved.get(sequence));
        }
    }

    private final Ledger ledger;
    private final SessionWatch watch;
    private final Listener listener;
    private Optional<ClientChannel> opening = Optional.empty();
    private Optional<OpenSession> openSession = Optional.empty();
    private final List<ClientChannel> formerChannels =
            new ArrayList<>(); // of ended sessions that still have pending requests

    SessionClient(Ledger ledger, SessionWatch watch, Listener listener) {
        this.ledger = ledger;
        this.watch = watch;
        this.listener = listener;
    }

    /** Whether the client considers its session open. */
    boolean isOpen() {
        return openSession.isPresent();
    }

    /**
     * May use this call to open, keep alive or close the session, or to retry a command.
     *
     * @return whether the call was used, so that the client must not start another operation with it
     */
    boolean maintain(ClientOperation call) {
        Draws draws = call.draws();
        opening.ifPresent(channel -> channel.abandonSlowRequests(call));
        openSession.ifPresent(current -> current.channel.connectTo(call));
        openSession.ifPresent(current -> current.channel.abandonSlowRequests(call));
        if (openSession.isEmpty()) {
            return opening.isEmpty() && open(call);
        }
        OpenSession current = openSession.get();
        if (draws.chance(0.1)) {
            resendCompleted(current, call);
        }
        if (draws.chance(0.03)) {
            reuseSequenceNumber(current, call);
        }
        if (draws.chance(0.03)) {
            crashAndResume(current, call);
            return false;
        }
        return retryKeepAliveOrEnd(current, call);
    }

    /** Abandons all pending requests. */
    void abandonPending() {
        opening.ifPresent(ClientChannel::abandonPending);
        openSession.ifPresent(current -> current.channel.abandonPending());
        formerChannels.forEach(ClientChannel::abandonPending);
    }

    private void forgetSession(OpenSession current) {
        openSession = Optional.empty();
        formerChannels.add(current.channel);
    }

    private boolean retryKeepAliveOrEnd(OpenSession current, ClientOperation call) {
        Draws draws = call.draws();
        if (!current.unresolved.isEmpty() && draws.chance(0.7)) {
            List<Long> numbers = List.copyOf(current.unresolved.keySet());
            long sequence = numbers.get(draws.nextInt(numbers.size()));
            PendingCommand pending = current.pending(sequence);
            ledger.log(() -> "client " + call.client() + " asks again for " + ByteFormat.of(pending.command()));
            awaitOutcome(current, sequence, current.session.resolve(sequence), call);
            return true;
        }
        if (draws.chance(0.03)) {
            awaitMaintenance(current, current.session.keepAlive(), call);
            return true;
        }
        if (draws.chance(0.01)) {
            forgetSession(current);
            awaitMaintenance(current, current.session.end(), call);
            return true;
        }
        return false;
    }

    private boolean open(ClientOperation call) {
        Draws draws = call.draws();
        ClientChannel channel = new ClientChannel(ledger, call);
        opening = Optional.of(channel);
        // Some sessions are short enough to expire while their client is waiting.
        long lifetimeEntries = draws.chance(0.4) ? draws.logUniform(5, 100) : draws.logUniform(500, 100_000);
        int attempts = draws.nextBoolean() ? 1 : 2 + draws.nextInt(3);
        var _ = RaftSession.open(channel, lifetimeEntries, immediateRetries(attempts))
                .whenComplete((RaftSession session, @Nullable Throwable failure) -> ledger.runRecordingViolation(() -> {
                    opening = Optional.empty();
                    if (failure == null) {
                        ledger.log(() -> "client " + call.client() + " has session " + session.id() + " for "
                                + lifetimeEntries + " entries");
                        watch.onOpened(session.id());
                        openSession = Optional.of(new OpenSession(session, channel, new TreeMap<>()));
                    } else {
                        requireExpectedFailure(failure);
                    }
                    call.done().run();
                }));
        return true;
    }

    /** A policy that retries a failed request at once. An abandoned request is instead retried during a later call. */
    private static SessionRetry immediateRetries(int attempts) {
        SessionRetry retry = SessionRetry.times(attempts);
        return (channel, attemptsMade, failure) -> failure instanceof ClientChannel.RequestAbandoned
                ? Optional.empty()
                : retry.after(channel, attemptsMade, failure);
    }

    /** Proposes a command in the session. */
    void propose(PendingCommand pending, ClientOperation call) {
        OpenSession current = openSession.orElseThrow();
        watch.onProposed(pending.command());
        boolean waits = !call.draws().chance(0.1);
        long sequence = current.session.nextSequence();
        current.unresolved.put(sequence, pending);
        awaitOutcome(
                current,
                sequence,
                current.session.propose(pending.command().clone()),
                waits ? call : call.withoutCompletion());
        if (!waits) {
            call.done().run();
        }
    }

    private void awaitOutcome(
            OpenSession current, long sequence, CompletableFuture<Applied> answer, ClientOperation call) {
        var _ = answer.whenComplete((Applied applied, @Nullable Throwable failure) ->
                ledger.runRecordingViolation(() -> {
                    if (!current.channel.hasEnded() && current.unresolved.containsKey(sequence)) {
                        onOutcome(current, sequence, applied, failure);
                    }
                    call.done().run();
                }));
    }

    private void onOutcome(OpenSession current, long sequence, @Nullable Applied applied, @Nullable Throwable failure) {
        PendingCommand pending = current.pending(sequence);
        if (failure instanceof UnresolvedCommandException) {
            listener.onUnresolved(pending, failure);
            return;
        }
        current.unresolved.remove(sequence);
        if (applied != null) {
            listener.onAcknowledged(pending, applied);
        } else if (failure != null) {
            dropIfExpired(current, failure);
            listener.onFailed(pending, failure);
        }
    }

    /** Forgets the session if it has expired. Its unresolved commands are never retried. */
    private void dropIfExpired(OpenSession current, Throwable failure) {
        if (failure instanceof SessionExpiredException && openSession.equals(Optional.of(current))) {
            ledger.log(() -> "session " + current.session.id() + " has expired");
            forgetSession(current);
        }
    }

    private void awaitMaintenance(OpenSession current, CompletableFuture<Void> answer, ClientOperation call) {
        var _ = answer.whenComplete((Void _, @Nullable Throwable failure) -> ledger.runRecordingViolation(() -> {
            if (failure != null) {
                requireExpectedFailure(failure);
                dropIfExpired(current, failure);
            }
            call.done().run();
        }));
    }

    /** Simulates a crash of the client, and resumes the session from its saved state on a new channel. */
    private void crashAndResume(OpenSession current, ClientOperation call) {
        SortedMap<Long, byte[]> unresolved = current.session.unresolved();
        if (!unresolved.keySet().equals(current.unresolved.keySet())) {
            throw new Violation(
                    "R4",
                    "session " + current.session.id() + " reports " + unresolved.keySet()
                            + " as unresolved, but the client is waiting for " + current.unresolved.keySet());
        }
        current.channel.end();
        ClientChannel channel = new ClientChannel(ledger, call);
        RaftSession resumed = RaftSession.resume(
                channel, current.session.id(), current.session.nextSequence(), unresolved, SessionRetry.never());
        openSession = Optional.of(new OpenSession(resumed, channel, new TreeMap<>(current.unresolved)));
    }

    /** Sends a completed request again. */
    private void resendCompleted(OpenSession current, ClientOperation call) {
        current.channel
                .anyExecuted(call.draws())
                .ifPresent(earlier -> send(
                        call,
                        earlier.request(),
                        again -> SessionWatch.requireDuplicateAnswer(earlier.answer(), again)));
    }

    /** Sends a different command with a used sequence number. */
    private void reuseSequenceNumber(OpenSession current, ClientOperation call) {
        current.channel.anyExecuted(call.draws()).ifPresent(earlier -> {
            long sequence = earlier.sequence();
            byte[] request = new SessionRequest.Command(
                            current.session.id(), sequence, 0, SessionWatch.forbiddenCommand())
                    .encode();
            send(call, request, SessionWatch::requireRefusal);
        });
    }

    private void send(ClientOperation call, byte[] request, Consumer<SessionAnswer> check) {
        var _ = call.node()
                .sessions()
                .propose(request.clone())
                .whenComplete((byte[] answer, @Nullable Throwable failure) -> ledger.runRecordingViolation(() -> {
                    if (failure == null) {
                        check.accept(SessionAnswer.decode(answer));
                    } else {
                        requireExpectedFailure(failure);
                    }
                }));
    }

    private static void requireExpectedFailure(Throwable failure) {
        if (!(failure instanceof ClientChannel.RequestAbandoned)) {
            Ledger.requireRaftException(failure);
        }
    }
}
