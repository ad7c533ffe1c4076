package io.balsa.raft;

import io.balsa.raft.internal.shared.session.SessionAnswer;
import io.balsa.raft.internal.shared.session.SessionLimits;
import io.balsa.raft.internal.shared.session.SessionRefusal;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.internal.shared.session.SessionScope;
import io.balsa.raft.internal.shared.support.ContextLoader;
import io.balsa.raft.internal.shared.support.LargeCommandLimiter;
import io.balsa.raft.internal.shared.support.RelayFuture;
import io.balsa.raft.internal.shared.support.SessionQueues;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * A client session, in which each command takes effect at most once, however often and wherever it is retried
 * (dissertation section 6.3).
 *
 * <p>Each command gets a sequence number. After an {@link Outcome#UNKNOWN} outcome the session retries with the same
 * number, as the {@link SessionRetry} directs, and the cluster returns the original result. When retries run out, the
 * command fails with {@link UnresolvedCommandException} and can be {@linkplain #resolve resolved} later. Every request
 * acknowledges the outcomes received so far, so that the cluster can discard them.
 *
 * <p><b>Order.</b> Concurrent commands may be applied in any order. To order two, wait for the first.
 *
 * <p><b>Queueing.</b> The cluster accepts {@link #MAX_UNACKNOWLEDGED} commands, counted from the oldest unresolved one.
 * Further commands get their numbers, wait in the session and are sent in order; their retry policy starts then. The queue
 * holds 64 MiB or a sixteenth of the heap, whichever is less, counting 256 extra bytes for each command. More are refused as
 * {@link ProposalRefusedException.Reason#OVERLOADED}. So are queued commands when the retries of one ahead run out. A later
 * proposal that needs that command's place {@linkplain #abandon abandons} it, so {@linkplain #resolve resolve} it before you propose more.
 *
 * <p>If the channel calls a node or a remote client on the same thread, two more limits apply. All sessions of that node, host or client
 * share a quarter of the heap for their queues; beyond that, each session keeps a small share. And a command is <i>late</i> once it has
 * waited for {@link RaftConfig#maxQueueDelay}, if that is set.
 *
 * <p><b>Late commands.</b> Late commands keep waiting, so that an import or a failover fails no command, until the session is overloaded:
 *
 * <ul>
 *   <li>a caller gives up on a late command, by completing its future in any way, such as {@code cancel} or {@code orTimeout}. A timed
 *       {@code get}, or a timeout on a derived stage, does not complete that future; or
 *   <li>commands are late, and the number of open commands has kept growing for ten seconds and has nearly doubled. A queue that refuses commands
 *       for lack of space counts as growing.
 * </ul>
 *
 * <p>The session then refuses its late queued commands as {@code OVERLOADED}, at each proposal and each reply. It also stops
 * retrying a late command that the node has refused as {@code OVERLOADED}. Both end after ten seconds without a late command.
 *
 * <p><b>Deadlines.</b> {@code orTimeout} on a command's future is its deadline, as for {@link RaftNode#propose}. Once a queued command has
 * missed its deadline, the session refuses those that would miss theirs. It does not retry a refusal for overload that late.
 *
 * <p><b>Large commands.</b> Commands above 4 MiB have the queue's limit a second time, and one of them always fits. The same limit applies
 * to those in flight, because a node would refuse more. The others wait for their turn, and smaller commands overtake them.
 *
 * <p><b>Expiry.</b> A session expires when unused for {@code expiryEntries} log entries, counting all clients;
 * {@link #keepAlive} counts as use. A cluster holds at most 4096 sessions and evicts the least recently used. Requests
 * then fail with {@link SessionExpiredException}.
 *
 * <p><b>Restores.</b> From library level 3, a session also expires at a restore, a forced membership or a new bootstrap,
 * and its id is never given out again. Below that level ids can repeat, so discard all sessions after such an event.
 *
 * <p><b>Limits.</b> All sessions together keep at most 65,536 unacknowledged results. From library level 3, the least
 * recently used sessions then lose theirs and stay open: retrying such a command fails with
 * {@link SequenceReusedException} and an unknown outcome. Below that level, new commands are refused instead.
 *
 * <p><b>Cancellation.</b> A request whose future is cancelled or times out is not retried, unless an earlier attempt
 * may have been applied. The session then keeps asking for the outcome, which {@link #resolve} returns while it is
 * pending. A queued command is withdrawn, and is never sent.
 *
 * <p><b>Threads.</b> Thread-safe and non-blocking, with no threads or timers of its own. Futures complete on the
 * threads that complete those of the {@link SessionChannel} and the {@link SessionRetry}. Those threads, and any
 * that calls the session, may also send or refuse queued commands.
 */
public final class RaftSession {

    /** The maximum number of commands in flight, counted from the oldest unresolved one; more are queued. */
    public static final int MAX_UNACKNOWLEDGED = SessionLimits.STANDARD.maxUnacknowledged();

    private static final long DEFAULT_EXPIRY_ENTRIES = 100_000_000;

    private final AtomicReference<SessionChannel> route;
    private final SessionRetry retry;
    private final ContextLoader loader;
    private final long id;
    private final OpenCommands commands;
    private final long firstFreshSequence; // from which no earlier process can have sent a number

    private RaftSession(
            AtomicReference<SessionChannel> route,
            SessionRetry retry,
            ContextLoader loader,
            long id,
            OpenCommands commands,
            long firstFreshSequence) {
        if (id < 1) {
            throw new IllegalArgumentException("a session id must be positive, not " + id);
        }
        this.route = route;
        this.retry = retry;
        this.loader = loader;
        this.id = id;
        this.commands = commands;
        this.firstFreshSequence = firstFreshSequence;
    }

    /** Opens a session that retries with {@link SessionRetry#backoff()} and survives 100 million log entries unused. */
    public static CompletableFuture<RaftSession> open(SessionChannel channel) {
        return open(channel, DEFAULT_EXPIRY_ENTRIES, SessionRetry.backoff());
    }

    /**
     * Opens a session. A failure with an unknown outcome may leave an orphaned session, which expires by itself.
     *
     * @param expiryEntries how many log entries, from all clients, an idle session survives; 1 to 2<sup>40</sup>
     * @return the session, or the last attempt's failure
     */
    public static CompletableFuture<RaftSession> open(SessionChannel channel, long expiryEntries, SessionRetry retry) {
        byte[] request = new SessionRequest.Open(expiryEntries).encode();
        AtomicReference<SessionChannel> route = new AtomicReference<>(Objects.requireNonNull(channel, "channel"));
        Objects.requireNonNull(retry, "retry");
        ContextLoader loader = ContextLoader.of(channel);
        return ask(route, retry, loader, request::clone, (answer, opened) -> {
            if (answer instanceof SessionAnswer.Opened fresh) {
                OpenCommands none = new OpenCommands(1, Collections.emptySortedMap());
                opened.complete(new RaftSession(route, retry, loader, fresh.session(), none, 1));
            } else {
                opened.completeExceptionally(unexpected(answer));
            }
        });
    }

    /**
     * Resumes a session from another node or an earlier process. Commands below {@code nextSequence} count as done.
     *
     * @param id {@link #id} of the session
     * @param nextSequence an unused number, such as the session's {@link #nextSequence}. The cluster detects reuse
     *     while it remembers the number; see {@link SequenceReusedException}
     */
    public static RaftSession resume(SessionChannel channel, long id, long nextSequence, SessionRetry retry) {
        return resume(channel, id, nextSequence, Collections.emptySortedMap(), retry);
    }

    /**
     * Resumes a session with commands whose outcome is unknown. Call {@link #resolve} for each.
     *
     * @param unresolved {@link #unresolved} of the session, by number, all below {@code nextSequence}
     */
    public static RaftSession resume(
            SessionChannel channel,
            long id,
            long nextSequence,
            SortedMap<Long, byte[]> unresolved,
            SessionRetry retry) {
        return new RaftSession(
                new AtomicReference<>(Objects.requireNonNull(channel, "channel")),
                Objects.requireNonNull(retry, "retry"),
                ContextLoader.of(channel),
                id,
                new OpenCommands(nextSequence, unresolved),
                Long.MAX_VALUE);
    }

    /** The id by which to resume the session: a positive number that may use all 63 bits. */
    public long id() {
        return id;
    }

    /** The next command's sequence number. */
    public long nextSequence() {
        return commands.nextSequence();
    }

    /** Sends later requests to this channel. Requests in flight stay on the old one until they fail. */
    public void moveTo(SessionChannel next) {
        route.set(Objects.requireNonNull(next, "next"));
    }

    /**
     * Proposes a command, which takes effect at most once.
     *
     * @param command copied before the call returns
     * @return the result and index of the first application; or an {@link UnresolvedCommandException} if retries ran
     *     out with the outcome unknown, a {@link ResultDroppedException}, {@link SessionExpiredException} or
     *     {@link SequenceReusedException}, a {@link ProposalRefusedException} if it cannot be queued, or the last attempt's
     *     failure if the command was certainly not applied
     */
    public CompletableFuture<Applied> propose(byte[] command) {
        Objects.requireNonNull(command, "command");
        if (commands.hasEnded()) {
            return CompletableFuture.failedFuture(new SessionExpiredException(id, Outcome.NOT_APPLIED));
        }
        Optional<OpenCommand> added = commands.add(command.clone());
        if (added.isPresent()) {
            return start(added.get());
        }
        drainQueue(); // late commands may have filled the queue
        return CompletableFuture.failedFuture(overloaded());
    }

    /**
     * Retries a command whose outcome is unknown, applying it if it was not applied yet.
     *
     * @param sequence one of {@link #unresolved}
     * @return as for {@link #propose}; for a command that is in flight or queued, its pending result; for one that the session has
     *     abandoned, an {@link OutcomeUnknownException}
     * @throws IllegalArgumentException if the outcome of that command is known
     */
    public CompletableFuture<Applied> resolve(long sequence) {
        OpenCommands.Resolution again = commands.again(sequence);
        return again.toStart().map(this::start).orElse(again.result());
    }

    /**
     * Abandons an unresolved command, so that the cluster can forget it. Once a later request of this session gets its
     * reply, the command either was applied already or never will be.
     *
     * @param sequence one of {@link #unresolved}
     * @throws IllegalArgumentException if the outcome of that command is known
     * @throws IllegalStateException if the command is in flight or queued
     */
    public void abandon(long sequence) {
        commands.abandon(sequence);
        drainQueue();
    }

    /** The commands with an unknown outcome, by sequence number: queued, in flight or out of retries. */
    public SortedMap<Long, byte[]> unresolved() {
        return commands.all();
    }

    /**
     * Postpones expiry and acknowledges the outcomes received so far.
     *
     * @return completion; or a {@link SessionExpiredException}, or the last attempt's failure
     */
    public CompletableFuture<Void> keepAlive() {
        return ask(route, retry, loader, this::keepAliveRequest, (answer, done) -> {
            if (answer instanceof SessionAnswer.KeptAlive) {
                done.complete(null);
            } else {
                done.completeExceptionally(failureOf(answer));
            }
        });
    }

    /**
     * Ends the session before it expires. Requests in flight may fail with {@link SessionExpiredException}, and
     * queued commands do. Safe to retry.
     *
     * @return completion, even if the session had already ended; or the last attempt's failure
     */
    public CompletableFuture<Void> end() {
        onEnded();
        byte[] request = new SessionRequest.Close(id).encode();
        return ask(route, retry, loader, request::clone, (answer, done) -> {
            if (answer instanceof SessionAnswer.Closed || isExpiry(answer)) {
                done.complete(null);
            } else {
                done.completeExceptionally(failureOf(answer));
            }
        });
    }

    private byte[] keepAliveRequest() {
        return new SessionRequest.KeepAlive(id, commands.acknowledgedUpTo()).encode();
    }

    private void onEnded() {
        commands.end();
        drainQueue();
    }

    private CompletableFuture<Applied> start(OpenCommand command) {
        if (command.phase() == OpenCommand.Phase.QUEUED) {
            long sequence = command.sequence();
            ownWhileWaiting(command);
            var _ = command.answer().handle((_, _) -> commands.withdrawIfCancelled(sequence));
            drainQueue();
        } else {
            send(command);
        }
        return command.answer();
    }

    private void ownWhileWaiting(OpenCommand command) {
        long sequence = command.sequence();
        command.answer()
                .setOwner(awaited -> commands.awaitedBy(sequence)
                        .filter(ahead -> ahead.wouldDeadlock(awaited))
                        .isPresent());
    }

    /** Sends or fails the queued commands that need not wait any longer, unless another call is doing so. */
    private void drainQueue() {
        if (!commands.startDraining()) {
            return;
        }
        try {
            for (Optional<OpenCommand> next = commands.dequeue(); next.isPresent(); next = commands.dequeue()) {
                onDequeued(next.get());
            }
        } catch (RuntimeException | Error e) {
            commands.stopDraining();
            throw e;
        }
    }

    private void onDequeued(OpenCommand command) {
        if (commands.hasEnded()) {
            onRefused(command, SessionRefusal.SESSION_EXPIRED, command.mayBeApplied());
        } else if (commands.isOverdue(command)) {
            giveUp(command, late(), command.mayBeApplied());
        } else if (commands.isInWindow(command.sequence())) {
            send(command);
        } else {
            onRefused(command, SessionRefusal.TOO_MANY_UNACKNOWLEDGED, command.mayBeApplied());
        }
    }

    private void send(OpenCommand command) {
        if (LargeCommandLimiter.isOversized(command.command())) {
            ownWhileWaiting(command); // first, because another thread may send it as soon as it waits
            if (!commands.takesTurn(command)) {
                return;
            }
        }
        Supplier<byte[]> request = () -> {
            ByteBuffer bytes = ByteBuffer.wrap(command.command());
            return new SessionRequest.Command(id, command.sequence(), commands.acknowledgedUpTo(), bytes).encode();
        };
        SessionExchange.Asker asker = new SessionExchange.Asker() {
            @Override
            public void onAnswer(SessionAnswer answer, boolean isRepeated) {
                settle(command, answer, isRepeated);
            }

            @Override
            public void onGivenUp(Throwable failure, boolean mayBeApplied) {
                giveUp(command, failure, mayBeApplied);
            }

            @Override
            public boolean isCancelled() {
                return commands.get(command.sequence()).answer().isDone();
            }

            @Override
            public void onReached(SessionQueues limits) {
                commands.onReached(limits);
            }

            @Override
            public void onAttemptFailed() {
                drainQueue(); // in an outage, nothing else may refuse the late commands
            }

            @Override
            public boolean isTooLateAfter(Throwable failure) {
                // A late command's retry would take the place of one that can still reach its caller in time (ADR 251).
                return isOverload(failure)
                        && (commands.isTooLate(command) || command.answer().missesDeadline(0));
            }
        };
        new SessionExchange(route, retry, loader, request, command.mayBeApplied(), asker, command.answer()).attempt();
    }

    private void settle(OpenCommand command, SessionAnswer answer, boolean isRepeated) {
        if (!isRepeated && isOfAnotherClient(command, answer)) {
            fail(command, new SequenceReusedException(command.sequence(), Outcome.UNKNOWN));
        } else if (answer instanceof SessionAnswer.Executed executed) {
            release(command).succeed(new Applied(executed.index(), executed.term(), executed.result()));
        } else if (answer instanceof SessionAnswer.ResultDropped dropped) {
            fail(command, new ResultDroppedException(dropped.index(), dropped.term()));
        } else if (answer instanceof SessionAnswer.Refused refused) {
            onRefused(command, refused.reason(), isRepeated);
        } else {
            giveUp(command, unexpected(answer), true);
        }
    }

    /**
     * Whether a first attempt got the result of an earlier entry, because another history gave this id to another client. The outcome
     * counts as unknown, since a channel that sends requests twice has the same effect.
     */
    private boolean isOfAnotherClient(OpenCommand command, SessionAnswer answer) {
        boolean isEarlier = answer instanceof SessionAnswer.ResultDropped
                || (answer instanceof SessionAnswer.Executed executed && executed.repeated());
        return isEarlier && command.sequence() >= firstFreshSequence && !SessionScope.isBound(id);
    }

    private void onRefused(OpenCommand command, SessionRefusal reason, boolean isRepeated) {
        // This attempt was not applied. An earlier one may have been, and a temporarily refused command may be later.
        Outcome outcome = isRepeated ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
        switch (reason) {
            case SESSION_EXPIRED -> {
                commands.end();
                fail(command, new SessionExpiredException(id, outcome));
            }
            case ALREADY_ACKNOWLEDGED -> fail(command, new SequenceReusedException(command.sequence(), outcome));
            case SEQUENCE_REUSED -> fail(command, new SequenceReusedException(command.sequence(), Outcome.NOT_APPLIED));
            case TOO_MANY_UNACKNOWLEDGED -> giveUp(command, overloaded(), isRepeated);
            case MALFORMED -> giveUp(command, unexpected(new SessionAnswer.Refused(reason)), isRepeated);
        }
    }

    /** No more attempts: the command stays open if it may be in a log, and never was in one otherwise. */
    private void giveUp(OpenCommand command, Throwable failure, boolean mayBeApplied) {
        if (mayBeApplied) {
            commands.giveUp(command.sequence()).fail(new UnresolvedCommandException(command.sequence(), failure));
            drainQueue(); // after the callbacks, because one that resolves the command saves the queue
        } else {
            fail(command, failure);
        }
    }

    private void fail(OpenCommand command, Throwable failure) {
        release(command).fail(failure);
    }

    /** Frees a command's number and returns its future. The queue moves first, because a callback may wait for a queued command. */
    private CommandFuture release(OpenCommand command) {
        CommandFuture answer = commands.settle(command.sequence());
        drainQueue();
        return answer;
    }

    private RuntimeException failureOf(SessionAnswer answer) {
        if (!isExpiry(answer)) {
            return unexpected(answer);
        }
        onEnded();
        return new SessionExpiredException(id, Outcome.NOT_APPLIED);
    }

    private static boolean isExpiry(SessionAnswer answer) {
        return answer instanceof SessionAnswer.Refused refused && refused.reason() == SessionRefusal.SESSION_EXPIRED;
    }

    private static ProposalRefusedException overloaded() {
        return new ProposalRefusedException(
                ProposalRefusedException.Reason.OVERLOADED, "too many unacknowledged session commands");
    }

    private static ProposalRefusedException late() {
        return new ProposalRefusedException(
                ProposalRefusedException.Reason.OVERLOADED,
                "the command cannot start within maxQueueDelay or its deadline, because its session has too many in flight");
    }

    private static boolean isOverload(Throwable failure) {
        return failure instanceof ProposalRefusedException refused
                && refused.reason() == ProposalRefusedException.Reason.OVERLOADED;
    }

    private static IllegalStateException unexpected(SessionAnswer answer) {
        return new IllegalStateException("unexpected reply from the session channel: " + answer);
    }

    /** Asks for something that is not harmed by repetition. */
    private static <T> CompletableFuture<T> ask(
            AtomicReference<SessionChannel> route,
            SessionRetry retry,
            ContextLoader loader,
            Supplier<byte[]> request,
            BiConsumer<SessionAnswer, CompletableFuture<T>> conclusion) {
        RelayFuture<T> future = new RelayFuture<>();
        SessionExchange.Asker asker = new SessionExchange.Asker() {
            @Override
            public void onAnswer(SessionAnswer answer, boolean isRepeated) {
                conclusion.accept(answer, future);
            }

            @Override
            public void onGivenUp(Throwable failure, boolean mayBeApplied) {
                future.completeExceptionally(failure);
            }

            @Override
            public boolean isCancelled() {
                return future.isDone();
            }
        };
        new SessionExchange(route, retry, loader, request, false, asker, future).attempt();
        return future;
    }
}
