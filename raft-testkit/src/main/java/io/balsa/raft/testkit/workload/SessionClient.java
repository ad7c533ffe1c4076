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
        Draws chance = call.chance();
        opening.ifPresent(line -> line.abandonSlowRequests(call));
        held.ifPresent(open -> open.line.moveTo(call));
        held.ifPresent(open -> open.line.abandonSlowRequests(call));
        if (held.isEmpty()) {
            return opening.isEmpty() && open(call);
        }
        Held open = held.get();
        if (chance.chance(0.1)) {
            repeat(open, call);
        }
        if (chance.chance(0.03)) {
            reuseNumber(open, call);
        }
        if (chance.chance(0.03)) {
            die(open, call);
            return false;
        }
        return maintainSession(open, call);
    }

    /** Abandons all pending requests. */
    void abandonPending() {
        opening.ifPresent(ClientChannel::abandonPending);
        held.ifPresent(open -> open.line.abandonPending());
        left.forEach(ClientChannel::abandonPending);
    }

    private void leave(Held open) {
        held = Optional.empty();
        left.add(open.line);
    }

    private boolean maintainSession(Held open, Call call) {
        Draws chance = call.chance();
        if (!open.open.isEmpty() && chance.chance(0.7)) {
            List<Long> numbers = List.copyOf(open.open.keySet());
            long sequence = numbers.get(chance.nextInt(numbers.size()));
            PendingCommand asked = open.asked(sequence);
            ledger.log(() -> "client " + call.client() + " asks again for " + ByteFormat.of(asked.command()));
            await(open, sequence, open.session.resolve(sequence), call);
            return true;
        }
        if (chance.chance(0.03)) {
            settle(open, open.session.keepAlive(), call);
            return true;
        }
        if (chance.chance(0.01)) {
            leave(open);
            settle(open, open.session.end(), call);
            return true;
        }
        return false;
    }

    private boolean open(Call call) {
        Draws chance = call.chance();
        ClientChannel line = new ClientChannel(ledger, call);
        opening = Optional.of(line);
        // Some sessions are short enough to expire while their client is waiting.
        long entries = chance.chance(0.4) ? chance.logUniform(5, 100) : chance.logUniform(500, 100_000);
        int attempts = chance.nextBoolean() ? 1 : 2 + chance.nextInt(3);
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
        Held open = held.orElseThrow();
        watch.onProposed(asked.command());
        boolean waits = !call.chance().chance(0.1);
        long sequence = open.session.nextSequence();
        open.open.put(sequence, asked);
        await(open, sequence, open.session.propose(asked.command().clone()), waits ? call : call.without());
        if (!waits) {
            call.done().run();
        }
    }

    private void await(Held open, long sequence, CompletableFuture<Applied> answer, Call call) {
        var unused = answer.whenComplete((Applied done, @Nullable Throwable failure) -> ledger.check(() -> {
            if (!open.line.isGone() && open.open.containsKey(sequence)) {
                conclude(open, sequence, done, failure);
            }
            call.done().run();
        }));
    }

    private void conclude(Held open, long sequence, @Nullable Applied done, @Nullable Throwable failure) {
        PendingCommand asked = open.asked(sequence);
        if (failure instanceof UnresolvedCommandException) {
            listener.onOpen(asked, failure);
            return;
        }
        open.open.remove(sequence);
        if (done != null) {
            listener.onDone(asked, done);
        } else if (failure != null) {
            dropIfExpired(open, failure);
            listener.onFailed(asked, failure);
        }
    }

    /** Drops an expired session. Its unknown outcomes stay unknown. */
    private void dropIfExpired(Held open, Throwable failure) {
        if (failure instanceof SessionExpiredException && held.equals(Optional.of(open))) {
            ledger.log(() -> "session " + open.session.id() + " has expired");
            leave(open);
        }
    }

    private void settle(Held open, CompletableFuture<Void> answer, Call call) {
        var unused = answer.whenComplete((Void done, @Nullable Throwable failure) -> ledger.check(() -> {
            if (failure != null) {
                requireAnswer(failure);
                dropIfExpired(open, failure);
            }
            call.done().run();
        }));
    }

    /** Ends the process, and resumes the session in a new one from the saved state. */
    private void die(Held open, Call call) {
        SortedMap<Long, byte[]> unresolved = open.session.unresolved();
        if (!unresolved.keySet().equals(open.open.keySet())) {
            throw new Violation(
                    "R4",
                    "session " + open.session.id() + " reports " + unresolved.keySet()
                            + " as unresolved, but the client is waiting for " + open.open.keySet());
        }
        open.line.end();
        ClientChannel line = new ClientChannel(ledger, call);
        RaftSession again = RaftSession.resume(
                line, open.session.id(), open.session.nextSequence(), unresolved, SessionRetry.never());
        held = Optional.of(new Held(again, line, new TreeMap<>(open.open)));
    }

    /** Sends a completed request again. */
    private void repeat(Held open, Call call) {
        open.line
                .anyAnswered(call.chance())
                .ifPresent(earlier ->
                        ask(call, earlier.request(), again -> SessionWatch.requireRepetition(earlier.answer(), again)));
    }

    /** Sends a different command with a used sequence number. */
    private void reuseNumber(Held open, Call call) {
        open.line.anyAnswered(call.chance()).ifPresent(earlier -> {
            long sequence = earlier.sequence();
            byte[] request = new SessionRequest.Command(open.session.id(), sequence, 0, SessionWatch.forbiddenCommand())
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
