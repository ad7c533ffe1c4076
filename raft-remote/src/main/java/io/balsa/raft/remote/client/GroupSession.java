package io.balsa.raft.remote.client;

import io.balsa.raft.Applied;
import io.balsa.raft.Outcome;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftSession;
import io.balsa.raft.SequenceReusedException;
import io.balsa.raft.SessionChannel;
import io.balsa.raft.SessionExpiredException;
import io.balsa.raft.SessionRetry;
import io.balsa.raft.UnresolvedCommandException;
import io.balsa.raft.remote.RequestRejectedException;
import io.balsa.raft.remote.RequestRejectedException.Reason;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.ResultWithHistory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one group's commands through a lazily opened {@link RaftSession}. A command that may have been applied is
 * retried only in its own session, under its own sequence number. Confined to the client's thread.
 */
final class GroupSession {

    /** All sessions share a limit on retained results, so an idle session must not keep more than its share. */
    private static final int MAX_IDLE_RESULTS = 8;

    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    /** A session, the history that opened it, and the sequence numbers of its unresolved commands, oldest first. */
    private record Window(RaftSession session, long history, Set<Long> open) {
        boolean hasCapacity() {
            return open.isEmpty() || session.nextSequence() - open.iterator().next() < RaftSession.MAX_UNACKNOWLEDGED;
        }
    }

    private record Retry(long dueNanos, Runnable action) {}

    private final int group;
    private final ClientSettings settings;
    private final Environment environment;
    private final Delivery delivery;
    private final IndexOrigins origins;
    private final Deque<Call<Applied>> waiting = new ArrayDeque<>();
    private final List<Retry> retries = new ArrayList<>();
    private @Nullable Window window;
    /** The command whose attempt the session is about to pass to {@link #send}. */
    private @Nullable Call<Applied> sending;

    private String openProblem = "no endpoint replied";
    private boolean opening;
    private boolean closed;
    private int inFlight;
    private int mostInFlight;
    private long lastUseNanos;

    GroupSession(int group, ClientSettings settings, Environment environment, Delivery delivery, IndexOrigins origins) {
        this.group = group;
        this.settings = settings;
        this.environment = environment;
        this.delivery = delivery;
        this.origins = origins;
    }

    void propose(Call<Applied> call) {
        waiting.add(call);
        advance();
    }

    private void advance() {
        while (!closed && !opening && !waiting.isEmpty()) {
            Window current = window;
            if (waiting.element().isOver(environment.nanoTime())) {
                waiting.remove().fail(notSent());
            } else if (current == null) {
                open();
            } else if (current.hasCapacity()) {
                Call<Applied> call = waiting.remove();
                long sequence = current.session.nextSequence();
                current.open.add(sequence);
                attempt(call, current, sequence, () -> current.session.propose(call.payload));
            } else {
                return;
            }
        }
    }

    private ProposalRefusedException notSent() {
        return Operation.timedOut(
                window == null ? "cannot open a session: " + openProblem : "earlier commands are still pending");
    }

    private void open() {
        opening = true;
        sending = waiting.element();
        AtomicLong history = new AtomicLong();
        SessionChannel asking = request -> send(request, Item.ASK).thenApply(payload -> {
            ResultWithHistory reply = ResultWithHistory.decode(payload);
            history.set(reply.history());
            return reply.result();
        });
        var unused = RaftSession.open(asking, settings.sessionExpiryEntries(), SessionRetry.never())
                .whenComplete((session, failure) -> {
                    opening = false;
                    if (failure == null) {
                        window = windowOf(session.id(), history.get());
                        advance();
                    } else if (failure instanceof RaftException) {
                        openProblem = String.valueOf(failure.getMessage())
                                .replace(Operation.TIMED_OUT, ""); // the next tick retries
                    } else {
                        failWaiting(failure);
                    }
                });
        sending = null;
    }

    /**
     * The numbers start at an arbitrary point. If another history gives the id to another client, and no endpoint notices, the two
     * then use different numbers and never get each other's results (ADR 81).
     */
    private Window windowOf(long id, long history) {
        long firstSequence = 1 + ((environment.nanoTime() * GOLDEN_RATIO) >>> 2);
        RaftSession session =
                RaftSession.resume(request -> send(request, history), id, firstSequence, SessionRetry.never());
        return new Window(session, history, new LinkedHashSet<>());
    }

    private void attempt(Call<Applied> call, Window owner, long sequence, Supplier<CompletableFuture<Applied>> start) {
        mostInFlight = Math.max(mostInFlight, ++inFlight);
        sending = call;
        CompletableFuture<Applied> attempt = start.get();
        sending = null;
        var unused = attempt.whenComplete((applied, failure) -> {
            inFlight--;
            lastUseNanos = environment.nanoTime();
            if (failure == null) {
                owner.open.remove(sequence);
                origins.add(group, owner.history, applied.index());
                call.complete(applied);
            } else if (failure instanceof UnresolvedCommandException) {
                onUnresolved(call, owner, sequence, Objects.requireNonNullElse(failure.getCause(), failure));
            } else {
                owner.open.remove(sequence);
                onFailed(call, owner, failure);
            }
            advance();
        });
    }

    private CompletableFuture<byte[]> send(byte[] request, long history) {
        Item item = Item.session(group, request).in(history);
        Call<Applied> call = sending;
        return call == null
                ? delivery.submit(item, environment.nanoTime() + settings.timeoutNanos(), () -> false)
                : delivery.submit(item, call.deadlineNanos, call.future::isDone);
    }

    private void onUnresolved(Call<Applied> call, Window owner, long sequence, Throwable cause) {
        // The session takes any foreign exception for an unknown outcome, but a rejection is definite.
        call.mayBeApplied |= !(cause instanceof RequestRejectedException);
        Runnable giveUp = () -> {
            owner.session.abandon(sequence);
            owner.open.remove(sequence);
            String problem = String.valueOf(cause.getMessage()).replace(Operation.TIMED_OUT, "timed out: ");
            call.fail(
                    call.mayBeApplied
                            ? new OutcomeUnknownException("the command may have been applied: " + problem)
                            : cause);
        };
        if (cause instanceof RequestRejectedException rejected && rejected.reason() == Reason.OTHER_HISTORY) {
            owner.session.abandon(sequence);
            owner.open.remove(sequence);
            Outcome outcome = call.mayBeApplied ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
            onFailed(call, owner, new SessionExpiredException(owner.session.id(), outcome));
        } else if (cause instanceof OutcomeUnknownException || isOverload(cause)) {
            retryLater(call, () -> attempt(call, owner, sequence, () -> owner.session.resolve(sequence)), giveUp);
        } else {
            giveUp.run();
        }
    }

    private void onFailed(Call<Applied> call, Window owner, Throwable failure) {
        boolean unusable = failure instanceof SessionExpiredException || failure instanceof SequenceReusedException;
        if (unusable && window != null && window.session.equals(owner.session)) {
            window = null;
        }
        if (!call.mayBeApplied && (unusable || isOverload(failure))) {
            retryLater(call, () -> waiting.addFirst(call), () -> call.fail(failure));
        } else if (failure instanceof SequenceReusedException) {
            call.fail(new OutcomeUnknownException("the command may have been applied: the group forgot its outcome"));
        } else {
            call.fail(failure);
        }
    }

    private static boolean isOverload(Throwable failure) {
        return failure instanceof ProposalRefusedException refused
                && refused.reason() == ProposalRefusedException.Reason.OVERLOADED;
    }

    private void retryLater(Call<Applied> call, Runnable retry, Runnable giveUp) {
        long nowNanos = environment.nanoTime();
        long delayNanos = Math.min(Operation.backoffNanos(call.failures++), call.deadlineNanos - nowNanos);
        retries.add(new Retry(
                nowNanos + delayNanos, () -> (closed || call.isOver(environment.nanoTime()) ? giveUp : retry).run()));
    }

    /** Retries and expires commands. Returns whether further ticks are needed. */
    boolean tick(long nowNanos) {
        List<Retry> due = new ArrayList<>();
        retries.removeIf(retry -> (closed || nowNanos - retry.dueNanos >= 0) && due.add(retry));
        due.forEach(retry -> retry.action.run());
        List<Call<Applied>> over = new ArrayList<>();
        waiting.removeIf(call -> call.isOver(nowNanos) && over.add(call));
        over.forEach(call -> call.fail(notSent()));
        advance();
        if (inFlight > 0 || !waiting.isEmpty() || !retries.isEmpty()) {
            return true;
        }
        if (!closed && window != null && mostInFlight > MAX_IDLE_RESULTS) {
            if (nowNanos - lastUseNanos < IDLE_NANOS) {
                return true;
            }
            var unused = window.session.keepAlive();
        }
        mostInFlight = 0;
        return false;
    }

    /** Starts no more attempts. */
    void stop() {
        closed = true;
        failWaiting(ClientCore.closedException());
    }

    /** Fails the remaining commands and ends the session. Call it once nothing is in flight. */
    CompletableFuture<Void> end() {
        tick(environment.nanoTime());
        return window == null ? CompletableFuture.completedFuture(null) : window.session.end();
    }

    private void failWaiting(Throwable failure) {
        while (!waiting.isEmpty()) {
            waiting.remove().fail(failure);
        }
    }
}
