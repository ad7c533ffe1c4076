package io.balsa.raft.remote.client;

import io.balsa.raft.Applied;
import io.balsa.raft.Outcome;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.ResultDroppedException;
import io.balsa.raft.SequenceReusedException;
import io.balsa.raft.SessionExpiredException;
import io.balsa.raft.internal.shared.access.FailedCommands;
import io.balsa.raft.internal.shared.session.SessionAnswer;
import io.balsa.raft.internal.shared.session.SessionRefusal;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.remote.RequestRejectedException;
import io.balsa.raft.remote.RequestRejectedException.Reason;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.LargeCommands;
import io.balsa.raft.remote.protocol.ResultWithHistory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs one group's commands through a lazily opened session (dissertation section 6.3). A command that may have been
 * applied is retried only in its own session, under its own sequence number. Confined to the client's thread, so it
 * needs none of the locks and futures of a {@code RaftSession}.
 */
final class GroupSession {

    /** All sessions share a limit on retained results, so an idle session must not keep more than its share. */
    private static final int MAX_IDLE_RESULTS = 8;

    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private static final String MAY_BE_APPLIED = "the command may have been applied: ";
    private static final String UNEXPECTED = "the reply is malformed, or does not fit the session request";

    /** A session, and the history that opened it. */
    private record Session(long id, long history, SequenceWindow sequences) {}

    private record Retry(long dueNanos, Runnable action) {}

    private final int group;
    private final ClientSettings settings;
    private final Environment environment;
    private final Delivery delivery;
    private final IndexOrigins origins;
    private final Backlog waiting = new Backlog();
    private final List<Retry> retries = new ArrayList<>();
    private @Nullable Session session;
    private String openProblem = "no endpoint replied";
    private String refusal = ""; // the last one by a busy endpoint since the session was idle
    private boolean opening;
    private boolean closed;
    private int inFlight;
    private int mostInFlight;
    private boolean usedSinceTick;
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

    /** Whether a further command would have to wait for others. */
    boolean isBacklogged() {
        return !waiting.isEmpty() || !hasCapacity();
    }

    /** Whether all commands are in flight, so that none waits for a tick. */
    boolean onlyAwaitsResults() {
        return inFlight > 0 && waiting.isEmpty() && retries.isEmpty();
    }

    private boolean hasCapacity() {
        return waiting.allowsMoreThan(inFlight) && (session == null || !session.sequences.isFull());
    }

    private void advance() {
        while (!closed && !opening && !waiting.isEmpty() && hasCapacity()) {
            Session current = session;
            long nowNanos = environment.nanoTime();
            Call<Applied> call = waiting.take(nowNanos);
            if (call.isOver(nowNanos)) {
                failUnsent(call);
            } else if (current == null) {
                waiting.addFirst(call);
                open(call);
            } else {
                new Command(call, current, nowNanos).send();
            }
        }
    }

    private void failUnsent(Call<Applied> call) {
        String problem = refusal.isEmpty() ? "earlier commands are still pending" : refusal;
        String advice =
                call.payload.length > LargeCommands.ORDINARY_BYTES ? Operation.sizeAdvice(call.payload.length) : "";
        call.fail(Operation.timedOut(session == null ? "cannot open a session: " + openProblem : problem + advice));
    }

    private void open(Call<Applied> first) {
        opening = true;
        Item item = itemOf(new SessionRequest.Open(settings.sessionExpiryEntries()), Item.ASK);
        delivery.submit(item, first, this::onOpened, this::onNotOpened);
    }

    /**
     * The numbers start at an arbitrary point. If another history gives the id to another client, and no endpoint notices, the two
     * then use different numbers and never get each other's results (ADR 81).
     */
    private void onOpened(byte[] payload) {
        ResultWithHistory reply = ResultWithHistory.decode(payload);
        if (answerOf(reply.result()) instanceof SessionAnswer.Opened opened && opened.session() > 0) {
            long firstSequence = 1 + ((environment.nanoTime() * GOLDEN_RATIO) >>> 2);
            session = new Session(opened.session(), reply.history(), new SequenceWindow(firstSequence));
            opening = false;
            advance();
        } else {
            onNotOpened(new IllegalStateException(UNEXPECTED));
        }
    }

    private void onNotOpened(RuntimeException failure) {
        opening = false;
        if (failure instanceof RaftException) {
            openProblem =
                    String.valueOf(failure.getMessage()).replace(Operation.TIMED_OUT, ""); // the next tick retries
        } else {
            failWaiting(failure);
        }
    }

    private Item itemOf(SessionRequest request, long history) {
        return new Item(Item.Kind.SESSION, group, 0, request.encode(), history);
    }

    /** Null if the reply is malformed, or has a format of a later release. */
    private static @Nullable SessionAnswer answerOf(byte[] payload) {
        try {
            return SessionAnswer.decode(payload);
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /** A call that has a sequence number. At most one attempt of it is in flight. */
    private final class Command {

        private final Call<Applied> call;
        private final Session owner;
        private final long sequence;
        private final long startNanos;
        private final int round = waiting.round();
        private boolean mayBeApplied; // by an attempt that has ended
        private String firstUnknown = ""; // the best clue, if the command has stopped its leader

        Command(Call<Applied> call, Session owner, long startNanos) {
            this.call = call;
            this.owner = owner;
            this.startNanos = startNanos;
            sequence = owner.sequences.next();
        }

        void send() {
            mostInFlight = Math.max(mostInFlight, ++inFlight);
            SessionRequest request = new SessionRequest.Command(
                    owner.id, sequence, owner.sequences.acknowledgedUpTo(), ByteBuffer.wrap(call.payload));
            Operation operation =
                    delivery.submit(itemOf(request, owner.history), call, this::onResult, this::onFailure);
            operation.firstDeadlineNanos = waiting.earlierDeadline(call.deadlineNanos);
            operation.followUp = call.followUp;
            call.followUp = null;
            if (!mayBeApplied && !call.isUrgent && !operation.isLarge()) {
                operation.onBusy = this::onBusy;
            }
        }

        /** No attempt was appended, so the command gives up its number and waits again. */
        private void onBusy(String problem) {
            refusal = problem;
            owner.sequences.resolve(sequence);
            waiting.onBusy(call, round, inFlight, environment.nanoTime());
            onAttemptEnded();
        }

        private void onResult(byte[] payload) {
            SessionAnswer answer = answerOf(payload);
            switch (answer) {
                case SessionAnswer.Executed executed -> {
                    if (!call.isUrgent) {
                        waiting.onResult(environment.nanoTime() - startNanos);
                    }
                    owner.sequences.resolve(sequence);
                    origins.add(group, owner.history, executed.index());
                    call.complete(new Applied(executed.index(), executed.term(), executed.result()));
                }
                case SessionAnswer.ResultDropped dropped ->
                    fail(new ResultDroppedException(dropped.index(), dropped.term()));
                case SessionAnswer.Refused refused -> onRefused(refused.reason());
                case null, default -> {
                    mayBeApplied = true;
                    giveUp(new IllegalStateException(UNEXPECTED)); // a retry would get the same reply
                }
            }
            onAttemptEnded();
        }

        private void onFailure(RuntimeException failure) {
            if (failure instanceof OutcomeUnknownException) {
                firstUnknown = mayBeApplied ? firstUnknown : String.valueOf(failure.getMessage());
                mayBeApplied = true;
                retry(failure);
            } else if (FailedCommands.isFailure(failure)) {
                fail(failure);
            } else if (failure instanceof RequestRejectedException rejected
                    && rejected.reason() == Reason.OTHER_HISTORY) {
                onRefused(SessionRefusal.SESSION_EXPIRED);
            } else {
                giveUp(failure);
            }
            onAttemptEnded();
        }

        private void onAttemptEnded() {
            inFlight--;
            usedSinceTick = true;
            advance();
        }

        /** This attempt was not applied, but an earlier one may have been. */
        private void onRefused(SessionRefusal reason) {
            Outcome outcome = mayBeApplied ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
            switch (reason) {
                case SESSION_EXPIRED -> onSessionLost(new SessionExpiredException(owner.id, outcome));
                case ALREADY_ACKNOWLEDGED, SEQUENCE_REUSED ->
                    onSessionLost(
                            mayBeApplied
                                    ? new OutcomeUnknownException(MAY_BE_APPLIED + "the group forgot its outcome")
                                    : new SequenceReusedException(sequence, outcome));
                case TOO_MANY_UNACKNOWLEDGED ->
                    retry(new ProposalRefusedException(
                            ProposalRefusedException.Reason.OVERLOADED, "too many unacknowledged session commands"));
                case MALFORMED -> giveUp(new IllegalStateException("the group refused the request as malformed"));
            }
        }

        private void onSessionLost(RuntimeException failure) {
            if (owner.equals(session)) {
                session = null;
            }
            if (mayBeApplied) {
                fail(failure);
            } else {
                retry(failure);
            }
        }

        /** A command that was certainly not applied starts over, so that its number does not hold back the others. */
        private void retry(RuntimeException failure) {
            if (mayBeApplied) {
                retryLater(call, this::send, () -> giveUp(failure));
            } else {
                owner.sequences.resolve(sequence);
                retryLater(call, () -> waiting.addFirst(call), () -> call.fail(failure));
            }
        }

        private void giveUp(RuntimeException cause) {
            String problem = String.valueOf(cause.getMessage()).replace(Operation.TIMED_OUT, "timed out: ");
            String earlier = problem.contains(firstUnknown) ? "" : "; an earlier attempt: " + firstUnknown;
            fail(mayBeApplied ? new OutcomeUnknownException(MAY_BE_APPLIED + problem + earlier) : cause);
        }

        private void fail(RuntimeException failure) {
            owner.sequences.resolve(sequence);
            call.fail(failure);
        }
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
        waiting.removeIf(call -> call.isOver(nowNanos)).forEach(this::failUnsent);
        waiting.tick(nowNanos);
        advance();
        lastUseNanos = usedSinceTick ? nowNanos : lastUseNanos;
        usedSinceTick = false;
        if (inFlight > 0 || !waiting.isEmpty() || !retries.isEmpty()) {
            return true;
        }
        waiting.onIdle();
        refusal = "";
        if (!closed && session != null && mostInFlight > MAX_IDLE_RESULTS) {
            if (nowNanos - lastUseNanos < IDLE_NANOS) {
                return true;
            }
            var _ = send(session, new SessionRequest.KeepAlive(session.id, session.sequences.acknowledgedUpTo()));
        }
        mostInFlight = 0;
        return false;
    }

    boolean isOpen() {
        return session != null;
    }

    /**
     * Asks whether the group of this open session was deleted. The request names a history that the group does not have, so a group that
     * exists refuses it and appends nothing. If an endpoint cannot compare histories, it is an ordinary keep-alive.
     */
    void ifGroupIsDeleted(Runnable action) {
        Session open = Objects.requireNonNull(session, "session");
        delivery.submit(
                itemOf(new SessionRequest.KeepAlive(open.id, open.sequences.acknowledgedUpTo()), ~open.history),
                environment.nanoTime() + settings.attemptNanos(),
                new CompletableFuture<Void>(),
                _ -> {},
                failure -> {
                    if (failure instanceof RequestRejectedException rejected
                            && rejected.reason() == Reason.DELETED_GROUP) {
                        action.run();
                    }
                });
    }

    /** Starts no more attempts. */
    void stop() {
        closed = true;
        failWaiting(ClientCore.closedException());
    }

    /** Fails the remaining commands and ends the session. Call it once nothing is in flight. */
    CompletableFuture<Void> end() {
        tick(environment.nanoTime());
        return session == null
                ? CompletableFuture.completedFuture(null)
                : send(session, new SessionRequest.Close(session.id));
    }

    /** Sends a request whose outcome does not matter. The future completes when it has one. */
    private CompletableFuture<Void> send(Session owner, SessionRequest request) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Consumer<Object> end = _ -> done.complete(null);
        long deadlineNanos = environment.nanoTime() + settings.timeoutNanos();
        delivery.submit(itemOf(request, owner.history), deadlineNanos, done, end::accept, end::accept);
        return done;
    }

    private void failWaiting(Throwable failure) {
        waiting.removeIf(_ -> true).forEach(call -> call.fail(failure));
    }
}
