package io.balsa.raft.testkit.workload;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftSession;
import io.balsa.raft.SessionExpiredException;
import io.balsa.raft.SessionRetry;
import io.balsa.raft.UnresolvedCommandException;
import io.balsa.raft.session.SessionAnswer;
import io.balsa.raft.session.SessionRequest;
import io.balsa.raft.testkit.Draws;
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
 * A client that uses one session after another. It retries unanswered commands in later steps, at whichever server the
 * step targets, and sometimes while the first attempt is still pending. It may also crash and resume as a new process
 * from its saved state. Requests that completed long ago are sometimes delivered again.
 */
final class SessionClient {

    /** Receives the outcomes of commands. */
    interface Listener {

        /** The command was applied. */
        void onDone(PendingCommand asked, Applied done);

        /** The command was not applied, or its outcome will never be known. */
        void onFailed(PendingCommand asked, Throwable failure);

        /** The outcome is not known yet; the client will retry. */
        void onOpen(PendingCommand asked, Throwable failure);
    }

    /** A session as one process holds it. */
    private record Held(RaftSession session, ClientChannel line, SortedMap<Long, PendingCommand> open) {

        PendingCommand asked(long sequence) {
            return Objects.requireNonNull(open.get(sequence));
        }
    }

    private final Ledger ledger;
    private final SessionWatch watch;
    private final Listener listener;
    private Optional<ClientChannel> opening = Optional.empty();
    private Optional<Held> held = Optional.empty();
    private final List<ClientChannel> left = new ArrayList<>(); // of ended sessions that still have pending requests

    SessionClient(Ledger ledger, SessionWatch watch, Listener listener) {
        this.ledger = ledger;
        this.watch = watch;
        this.listener = listener;
    }

    /** Whether the client considers its session open. */
    boolean isOpen() {
        return held.isPresent();
    }

    /**
     * Offers a step to the session, which may use it for its own housekeeping.
     *
     * @return whether the step was used
     */
    boolean take(Call call) {
        Draws draws = call.draws();
        opening.ifPresent(line -> line.abandonSlowRequests(call));
        held.ifPresent(current -> current.line.moveTo(call));
        held.ifPresent(current -> current.line.abandonSlowRequests(call));
        if (held.isEmpty()) {
            return opening.isEmpty() && open(call);
        }
        Held current = held.get();
        if (draws.chance(0.1)) {
            repeat(current, call);
        }
        if (draws.chance(0.03)) {
            reuseNumber(current, call);
        }
        if (draws.chance(0.03)) {
            die(current, call);
            return false;
        }
        return maintainSession(current, call);
    }

    /** Abandons all pending requests. */
    void abandonPending() {
        opening.ifPresent(ClientChannel::abandonPending);
        held.ifPresent(current -> current.line.abandonPending());
        left.forEach(ClientChannel::abandonPending);
    }

    private void leave(Held current) {
        held = Optional.empty();
        left.add(current.line);
    }

    private boolean maintainSession(Held current, Call call) {
        Draws draws = call.draws();
        if (!current.open.isEmpty() && draws.chance(0.7)) {
            List<Long> numbers = List.copyOf(current.open.keySet());
            long sequence = numbers.get(draws.nextInt(numbers.size()));
            PendingCommand asked = current.asked(sequence);
            ledger.log(() -> "client " + call.client() + " asks again for " + ByteFormat.of(asked.command()));
            await(current, sequence, current.session.resolve(sequence), call);
            return true;
        }
        if (draws.chance(0.03)) {
            settle(current, current.session.keepAlive(), call);
            return true;
        }
        if (draws.chance(0.01)) {
            leave(current);
            settle(current, current.session.end(), call);
            return true;
        }
        return false;
    }

    private boolean open(Call call) {
        Draws draws = call.draws();
        ClientChannel line = new ClientChannel(ledger, call);
        opening = Optional.of(line);
        // Some sessions are short enough to expire while their client is waiting.
        long entries = draws.chance(0.4) ? draws.logUniform(5, 100) : draws.logUniform(500, 100_000);
        int attempts = draws.nextBoolean() ? 1 : 2 + draws.nextInt(3);
        var unused = RaftSession.open(line, entries, atOnce(attempts))
                .whenComplete((RaftSession session, @Nullable Throwable failure) -> ledger.check(() -> {
                    opening = Optional.empty();
                    if (failure == null) {
                        ledger.log(() -> "client " + call.client() + " has session " + session.id() + " for " + entries
                                + " entries");
                        watch.onOpened(session.id());
                        held = Optional.of(new Held(session, line, new TreeMap<>()));
                    } else {
                        requireAnswer(failure);
                    }
                    call.done().run();
                }));
        return true;
    }

    /** An unanswered request is retried in a later step. */
    private static SessionRetry atOnce(int attempts) {
        SessionRetry retry = SessionRetry.times(attempts);
        return (channel, made, failure) ->
                failure instanceof ClientChannel.NoAnswer ? Optional.empty() : retry.after(channel, made, failure);
    }

    /** Proposes a command in the session. */
    void propose(PendingCommand asked, Call call) {
        Held current = held.orElseThrow();
        watch.onProposed(asked.command());
        boolean waits = !call.draws().chance(0.1);
        long sequence = current.session.nextSequence();
        current.open.put(sequence, asked);
        await(current, sequence, current.session.propose(asked.command().clone()), waits ? call : call.without());
        if (!waits) {
            call.done().run();
        }
    }

    private void await(Held current, long sequence, CompletableFuture<Applied> answer, Call call) {
        var unused = answer.whenComplete((Applied done, @Nullable Throwable failure) -> ledger.check(() -> {
            if (!current.line.isGone() && current.open.containsKey(sequence)) {
                conclude(current, sequence, done, failure);
            }
            call.done().run();
        }));
    }

    private void conclude(Held current, long sequence, @Nullable Applied done, @Nullable Throwable failure) {
        PendingCommand asked = current.asked(sequence);
        if (failure instanceof UnresolvedCommandException) {
            listener.onOpen(asked, failure);
            return;
        }
        current.open.remove(sequence);
        if (done != null) {
            listener.onDone(asked, done);
        } else if (failure != null) {
            dropIfExpired(current, failure);
            listener.onFailed(asked, failure);
        }
    }

    /** Drops an expired session. Its unknown outcomes stay unknown. */
    private void dropIfExpired(Held current, Throwable failure) {
        if (failure instanceof SessionExpiredException && held.equals(Optional.of(current))) {
            ledger.log(() -> "session " + current.session.id() + " has expired");
            leave(current);
        }
    }

    private void settle(Held current, CompletableFuture<Void> answer, Call call) {
        var unused = answer.whenComplete((Void done, @Nullable Throwable failure) -> ledger.check(() -> {
            if (failure != null) {
                requireAnswer(failure);
                dropIfExpired(current, failure);
            }
            call.done().run();
        }));
    }

    /** Ends the process, and resumes the session in a new one from the saved state. */
    private void die(Held current, Call call) {
        SortedMap<Long, byte[]> unresolved = current.session.unresolved();
        if (!unresolved.keySet().equals(current.open.keySet())) {
            throw new Violation(
                    "R4",
                    "session " + current.session.id() + " reports " + unresolved.keySet()
                            + " as unresolved, but the client is waiting for " + current.open.keySet());
        }
        current.line.end();
        ClientChannel line = new ClientChannel(ledger, call);
        RaftSession again = RaftSession.resume(
                line, current.session.id(), current.session.nextSequence(), unresolved, SessionRetry.never());
        held = Optional.of(new Held(again, line, new TreeMap<>(current.open)));
    }

    /** Sends a completed request again. */
    private void repeat(Held current, Call call) {
        current.line
                .anyAnswered(call.draws())
                .ifPresent(earlier ->
                        ask(call, earlier.request(), again -> SessionWatch.requireRepetition(earlier.answer(), again)));
    }

    /** Sends a different command with a used sequence number. */
    private void reuseNumber(Held current, Call call) {
        current.line.anyAnswered(call.draws()).ifPresent(earlier -> {
            long sequence = earlier.sequence();
            byte[] request = new SessionRequest.Command(
                            current.session.id(), sequence, 0, SessionWatch.forbiddenCommand())
                    .encode();
            ask(call, request, SessionWatch::requireRefusal);
        });
    }

    private void ask(Call call, byte[] request, Consumer<SessionAnswer> judge) {
        var unused = call.node()
                .sessions()
                .propose(request.clone())
                .whenComplete((byte[] answer, @Nullable Throwable failure) -> ledger.check(() -> {
                    if (failure == null) {
                        judge.accept(SessionAnswer.decode(answer));
                    } else {
                        requireAnswer(failure);
                    }
                }));
    }

    private static void requireAnswer(Throwable failure) {
        if (!(failure instanceof ClientChannel.NoAnswer)) {
            Ledger.requireAnswer(failure);
        }
    }
}
