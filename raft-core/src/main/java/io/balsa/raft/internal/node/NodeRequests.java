package io.balsa.raft.internal.node;

import io.balsa.raft.Applied;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SessionChannel;
import io.balsa.raft.internal.feature.watch.Watch;
import io.balsa.raft.internal.feature.watch.WatchedQuery;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.read.CallerQuery;
import io.balsa.raft.internal.runtime.read.EncodedQuery;
import io.balsa.raft.internal.runtime.request.NodeSessionChannel;
import io.balsa.raft.internal.runtime.request.Proposal;
import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.internal.shared.access.DeferredWakeups;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.internal.shared.access.WatchDigest;
import io.balsa.raft.internal.shared.support.ClientDeadline;
import io.balsa.raft.internal.shared.support.CurrentCaller;
import io.balsa.raft.internal.shared.support.PollingWatch;
import io.balsa.raft.internal.shared.support.RelayFuture;
import io.balsa.raft.internal.shared.support.SessionQueues;
import io.balsa.raft.storage.EntryKind;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Turns a caller's commands, queries and watches into requests for {@link Admission}, whose futures complete in one way. Thread-safe. */
record NodeRequests(
        NodeParts parts,
        Clock clock,
        NodeLifecycle lifecycle,
        Admission admission,
        SessionQueues sessionQueues,
        Completion completion) {

    /** The same requests, which bypass the callback executor. */
    NodeRequests direct() {
        return new NodeRequests(parts, clock, lifecycle, admission, sessionQueues, Completion.DIRECT);
    }

    CompletableFuture<Applied> propose(byte[] command) {
        Objects.requireNonNull(command, "command");
        return admission.submit(new Proposal(EntryKind.COMMAND, command.clone(), completion.forCaller()), null);
    }

    SessionChannel sessions() {
        return new NodeSessionChannel(parts.loader(), request -> {
            CurrentCaller.onSessionRequest(sessionQueues);
            ClientDeadline clientDeadline = CurrentCaller.remoteDeadline();
            Proposal proposal = clientDeadline != null
                    ? remote(request, clientDeadline)
                    : new Proposal(EntryKind.SESSION, request, completion.forCaller());
            return map(admission.submit(proposal, null), Applied::result);
        });
    }

    CompletableFuture<byte[]> proposeRemote(byte[] request, ClientDeadline clientDeadline, DeferredWakeups wakeups) {
        return map(admission.submit(remote(request, clientDeadline), wakeups), Applied::result);
    }

    private Proposal remote(byte[] request, ClientDeadline clientDeadline) {
        return Proposal.remote(request, clientDeadline, clock.nanoTime());
    }

    CompletableFuture<OptionalLong> sessionExpiry(long session) {
        return lifecycle.ask(node -> submitRead(
                ReadPolicy.LINEARIZABLE,
                0,
                (_, _) -> node.state().replicated().sessions().expiryOf(session)));
    }

    <T> CompletableFuture<T> read(ReadPolicy policy, long minIndex, Supplier<T> query) {
        Objects.requireNonNull(policy, "policy");
        Objects.requireNonNull(query, "query");
        return submitRead(
                policy, minIndex, (_, isAbandoned) -> lifecycle.application().read(query, isAbandoned));
    }

    CompletableFuture<byte[]> query(ReadPolicy policy, long minIndex, byte[] query) {
        byte[] copy = Objects.requireNonNull(query, "query").clone();
        QueryHandler handler = queryHandler();
        CurrentCaller.onQuery(query);
        return submitRead(
                Objects.requireNonNull(policy, "policy"),
                minIndex,
                EncodedQuery.of(lifecycle.application(), handler, copy));
    }

    CompletableFuture<byte[]> awaitChange(byte[] query, byte[] known, Duration maxWait) {
        WatchedQuery watched = new WatchedQuery(queryHandler(), query);
        byte[] digest = WatchDigest.of(Objects.requireNonNull(known, "known"));
        return watch(new Watch.Request<>(
                watched, digest, deadlineAfter(maxWait), byte[]::clone, known.clone(), completion.forCaller()));
    }

    <T> CompletableFuture<T> submitRead(ReadPolicy policy, long minIndex, CallerQuery<T> query) {
        return admission.read(policy, minIndex, query, completion);
    }

    CompletableFuture<Optional<byte[]>> awaitDigestChange(
            Optional<QueryHandler> handler, byte[] query, byte[] knownDigest, Duration maxWait) {
        return watch(digestWatch(handler, query, knownDigest, maxWait));
    }

    CompletableFuture<Optional<byte[]>> awaitDigestChangeFrom(
            long index, Optional<QueryHandler> handler, byte[] query, byte[] knownDigest, Duration maxWait) {
        Watch.Request<Optional<byte[]>> request = digestWatch(handler, query, knownDigest, maxWait);
        return admission.watch(ReadPolicy.LOCAL, reads -> reads.watchFrom(index, request));
    }

    private Watch.Request<Optional<byte[]>> digestWatch(
            Optional<QueryHandler> handler, byte[] query, byte[] knownDigest, Duration maxWait) {
        WatchedQuery watched = new WatchedQuery(handler.orElseGet(this::queryHandler), query);
        return new Watch.Request<>(
                watched, knownDigest, deadlineAfter(maxWait), Optional::of, Optional.empty(), completion);
    }

    private long deadlineAfter(Duration maxWait) {
        return clock.nanoTime() + PollingWatch.checkedNanos(maxWait);
    }

    private <T> CompletableFuture<T> watch(Watch.Request<T> request) {
        return admission.watch(ReadPolicy.LINEARIZABLE, reads -> reads.watch(request));
    }

    private QueryHandler queryHandler() {
        QueryHandler handler = lifecycle.application().queryHandler().orElse(null);
        if (handler == null) {
            RunningNode node = lifecycle.running();
            // The use of time is unknown until the start, and a request fails until then. A witness sends every
            // request to the leader.
            if (node == null || lifecycle.isWitness()) {
                return query -> Application.answerInRead(queryHandler(), query);
            }
            boolean timed = node.state().replicated().time().isUsed();
            throw new UnsupportedOperationException(NodeAccess.NO_QUERY_HANDLER + (timed ? "" : " (and is not timed)"));
        }
        return handler;
    }

    /** Unlike {@code thenApply}, does not wrap a failure in a {@code CompletionException}. */
    static <T, R extends @Nullable Object> CompletableFuture<R> map(
            CompletableFuture<T> source, Function<T, R> mapping) {
        CompletableFuture<R> result = RelayFuture.of(source);
        var _ = source.handle((value, cause) ->
                cause == null ? result.complete(mapping.apply(value)) : result.completeExceptionally(cause));
        return result;
    }
}
