package io.balsa.raft.remote.client;

import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.remote.RequestRejectedException;
import io.balsa.raft.remote.RequestRejectedException.Reason;
import io.balsa.raft.remote.client.Environment.Ending;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.Reply;
import java.net.URI;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Takes operations to a node that accepts them, following redirects and backing off until their deadline. A session
 * request is resent only after a definite refusal, so it is appended at most once. Confined to the client's thread.
 */
final class Delivery {

    private static final int IMMEDIATE_RETRIES = 2;

    /** An extended wait leaves time to try other nodes before a request's deadline. */
    private static final int MIN_ATTEMPTS = 3;

    /** Where one group's operations go. */
    private static final class Target {
        private Link link;
        private int moves;
        private int turn;

        /**
         * How long an endpoint waits for the group's commands. It doubles while the group is too slow for it, because each
         * retry is another entry: with a fixed wait, the retries alone can keep the group too slow.
         */
        private long commandWaitNanos;

        Target(Link link, long commandWaitNanos) {
            this.link = link;
            this.commandWaitNanos = commandWaitNanos;
        }
    }

    private final ClientSettings settings;
    private final Environment environment;
    private final Executor clientThread;
    private final Directory directory;
    private final Map<Integer, Target> targets = new HashMap<>();
    private final Map<Long, Operation> pending = new LinkedHashMap<>(); // by number: identity hashes are slow to make
    private long operations;
    private int probes;

    Delivery(ClientSettings settings, Environment environment, Executor clientThread, Directory directory) {
        this.settings = settings;
        this.environment = environment;
        this.clientThread = clientThread;
        this.directory = directory;
    }

    /** The future never completes within this call. */
    CompletableFuture<byte[]> submit(Item item, long deadlineNanos, BooleanSupplier isWithdrawn) {
        Operation operation = new Operation(++operations, item, deadlineNanos, isWithdrawn);
        pending.put(operation.number, operation);
        enqueue(operation);
        return operation.result;
    }

    private void enqueue(Operation operation) {
        Target target = targetOf(operation);
        if (target.link.isDown && !directory.contains(target.link)) {
            target.link = directory.pick(0, link -> !link.isDown);
        }
        operation.state = Operation.State.QUEUED;
        operation.moves = target.moves;
        target.link.enqueue(operation);
    }

    private Target targetOf(Operation operation) {
        return targets.computeIfAbsent(
                operation.item.group(),
                group -> new Target(directory.pick(0, link -> !link.isDown), settings.attemptNanos()));
    }

    void flush() {
        for (Link link : directory.links()) {
            while (link.canSend()) {
                send(link);
            }
        }
    }

    /** Asks one working and one failed endpoint for their directories, so that an idle client follows the cluster too. */
    void probe() {
        directory.prune(environment.nanoTime());
        for (Link link :
                List.of(directory.pick(probes, each -> !each.isDown), directory.pick(probes, each -> each.isDown))) {
            if (link.isIdle()) {
                send(link);
            }
        }
        probes++;
    }

    private void send(Link link) {
        Link.Flight flight = link.nextBatch();
        flight.sentNanos = environment.nanoTime();
        flight.waitNanos = waitNanosFor(flight.items);
        int waitMillis = (int) TimeUnit.NANOSECONDS.toMillis(flight.waitNanos);
        byte[] batch = new Batch(settings.cluster(), waitMillis, link.directoryChecksum, flight.items).encode();
        environment.send(
                link.address,
                batch,
                flight.waitNanos * 5 / 4,
                replies -> clientThread.execute(() -> onReplies(link, flight, replies)),
                ending -> clientThread.execute(() -> onEnd(link, flight, ending)));
    }

    private long waitNanosFor(List<Item> items) {
        long waitNanos = settings.attemptNanos();
        for (Item item : items) {
            Target target = targets.get(item.group());
            if (target != null && !item.isRead()) {
                waitNanos = Math.max(waitNanos, target.commandWaitNanos);
            }
        }
        return waitNanos;
    }

    private void onReplies(Link link, Link.Flight flight, List<Reply> replies) {
        boolean wasExtended = flight.waitNanos > settings.attemptNanos();
        boolean recovered = wasExtended && environment.nanoTime() - flight.sentNanos < settings.attemptNanos();
        for (Reply reply : replies) {
            if (reply.status() == Reply.Status.DIRECTORY) {
                directory.onListing(reply, link, environment.nanoTime());
            } else {
                flight.take(reply.item()).ifPresent(operation -> {
                    if (recovered && reply.status() == Reply.Status.OK && !operation.item.isRead()) {
                        targetOf(operation).commandWaitNanos = settings.attemptNanos();
                    }
                    onReply(link, operation, reply);
                });
            }
        }
    }

    private void onReply(Link link, Operation operation, Reply reply) {
        if (reply.status() == Reply.Status.OK) {
            pending.remove(operation.number);
            operation.result.complete(reply.payload());
            return;
        }
        String problem = link.address + ": " + reply.text();
        operation.lastProblem = problem;
        switch (reply.status()) {
            case REDIRECT -> {
                Optional<Link> leader = directory.learn(reply.text(), link, environment.nanoTime());
                operation.lastProblem = link.address + " redirects to " + reply.text()
                        + (leader.isEmpty() ? ", which is invalid or lacks TLS" : "");
                retryElsewhere(operation, leader.filter(other -> !other.equals(link)));
            }
            case UNAVAILABLE -> retryElsewhere(operation, Optional.empty());
            case BUSY -> backOff(operation);
            case TOO_LARGE -> failTooLarge(operation);
            case UNKNOWN_GROUP -> onRejected(link, operation, Reason.UNKNOWN_GROUP);
            case DELETED_GROUP -> onRejected(link, operation, Reason.DELETED_GROUP);
            case FORBIDDEN -> fail(operation, new RequestRejectedException(Reason.FORBIDDEN, problem));
            case INVALID ->
                fail(operation, new ProposalRefusedException(ProposalRefusedException.Reason.INVALID, problem));
            case QUERY_FAILED -> fail(operation, new RequestRejectedException(Reason.QUERY_FAILED, problem));
            default -> onUnknown(operation);
        }
        if (reply.status() != Reply.Status.UNKNOWN_GROUP && reply.status() != Reply.Status.DELETED_GROUP) {
            operation.rejection = null; // this endpoint serves the group, so another's rejection explains no timeout
        }
    }

    private void onEnd(Link link, Link.Flight flight, Ending ending) {
        link.isDown = !EnumSet.of(Ending.Kind.COMPLETE, Ending.Kind.BUSY, Ending.Kind.TOO_LARGE)
                .contains(ending.kind());
        if (!link.isDown) {
            link.seenNanos = environment.nanoTime();
        }
        List<Operation> unanswered = flight.end();
        for (Operation operation : unanswered) {
            if (ending.kind() == Ending.Kind.COMPLETE && !operation.item.isRead()) {
                extendWait(targetOf(operation), flight.waitNanos);
            }
            operation.lastProblem = link.address + ": " + ending.message();
            switch (ending.kind()) {
                case COMPLETE, BROKEN -> onUnknown(operation);
                case NOT_SENT -> retryElsewhere(operation, Optional.empty());
                case BUSY -> backOff(operation);
                case TOO_LARGE -> failTooLarge(operation);
                case UNAUTHENTICATED -> onRejected(link, operation, Reason.UNAUTHENTICATED);
                case FORBIDDEN -> onRejected(link, operation, Reason.FORBIDDEN);
                case WRONG_SERVER -> onRejected(link, operation, Reason.WRONG_SERVER);
            }
        }
        if (!unanswered.isEmpty()) {
            link.removeQueued(operation -> !targetOf(operation).link.equals(link))
                    .forEach(this::enqueue);
        }
    }

    private void extendWait(Target target, long expiredNanos) {
        long maxNanos =
                Math.min(settings.timeoutNanos() / MIN_ATTEMPTS, TimeUnit.MILLISECONDS.toNanos(Batch.MAX_WAIT_MILLIS));
        target.commandWaitNanos = Math.max(target.commandWaitNanos, Math.min(2 * expiredNanos, maxNanos));
    }

    private void onUnknown(Operation operation) {
        if (operation.item.isRead()) {
            retryElsewhere(operation, Optional.empty());
        } else {
            moveOn(operation, Optional.empty());
            fail(operation, new OutcomeUnknownException(operation.lastProblem));
        }
    }

    /** One endpoint may be misconfigured, or its address reused, so a rejection is final only once all agree. */
    private void onRejected(Link link, Operation operation, Reason reason) {
        Set<URI> rejectedBy = new HashSet<>(operation.rejectedBy);
        boolean isNew = rejectedBy.add(link.address);
        operation.rejectedBy = rejectedBy;
        RequestRejectedException rejection = operation.rejection;
        if (rejection == null || reason != Reason.UNKNOWN_GROUP || rejection.reason() != Reason.DELETED_GROUP) {
            rejection = new RequestRejectedException(reason, operation.lastProblem);
        }
        operation.rejection = rejection;
        if (directory.isCoveredBy(rejectedBy)) {
            fail(operation, rejection);
            return;
        }
        if (isNew) {
            operation.failures = 0;
        }
        retryElsewhere(
                operation,
                Optional.of(directory.pick(operation.failures, other -> !rejectedBy.contains(other.address))));
    }

    private void retryElsewhere(Operation operation, Optional<Link> hint) {
        moveOn(operation, hint);
        backOff(operation);
        if (operation.failures <= IMMEDIATE_RETRIES) {
            enqueue(operation);
        }
    }

    /** Only the first failure at an endpoint moves the group. Stale hints can form a cycle, so some are skipped. */
    private void moveOn(Operation operation, Optional<Link> hint) {
        Target target = targetOf(operation);
        if (operation.moves == target.moves) {
            target.moves++;
            target.link = hint.filter(link -> operation.failures % 8 != 7)
                    .orElseGet(() -> directory.pick(++target.turn, link -> !link.isDown));
        }
    }

    private void backOff(Operation operation) {
        operation.state = Operation.State.BACKING_OFF;
        operation.retryNanos = environment.nanoTime() + Operation.backoffNanos(++operation.failures);
    }

    private void failTooLarge(Operation operation) {
        fail(operation, new ProposalRefusedException(ProposalRefusedException.Reason.TOO_LARGE, operation.lastProblem));
    }

    private void fail(Operation operation, RuntimeException failure) {
        pending.remove(operation.number);
        operation.result.completeExceptionally(failure);
    }

    /** Enforces deadlines and ends backoffs. */
    void tick(long nowNanos) {
        boolean expired = false;
        for (Operation operation : List.copyOf(pending.values())) {
            if (nowNanos - operation.deadlineNanos >= 0 || operation.isWithdrawn.getAsBoolean()) {
                expired = true;
                fail(
                        operation,
                        operation.mayBeApplied()
                                ? new OutcomeUnknownException(
                                        "the request timed out in flight: " + operation.lastProblem)
                                : operation.rejection != null
                                        ? operation.rejection
                                        : Operation.timedOut(operation.lastProblem));
            } else if (operation.state == Operation.State.BACKING_OFF && nowNanos - operation.retryNanos >= 0) {
                enqueue(operation);
            }
        }
        if (expired) {
            directory.links().forEach(link -> link.removeQueued(operation -> operation.result.isDone()));
        }
    }

    boolean isIdle() {
        return pending.isEmpty();
    }

    void failAll() {
        for (Operation operation : List.copyOf(pending.values())) {
            fail(
                    operation,
                    operation.mayBeApplied()
                            ? new OutcomeUnknownException("the client was closed")
                            : ClientCore.closedException());
        }
    }
}
