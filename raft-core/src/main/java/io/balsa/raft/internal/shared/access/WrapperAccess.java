package io.balsa.raft.internal.shared.access;

import io.balsa.raft.Applied;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.internal.shared.support.ClientDeadline;
import io.balsa.raft.internal.shared.support.CurrentCaller;
import io.balsa.raft.metrics.RaftMetrics;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The access to any {@link RaftNode} but the library's own. It sends requests through the wrapper, and only observes the node behind it. */
record WrapperAccess(RaftNode wrapper) implements NodeAccess {

    /** A wrapper may change its node at any time, so the result is not kept. */
    private Optional<NodeAccess> behind() {
        return CurrentCaller.find(wrapper::identity, NodeAccess.class);
    }

    @Override
    public CompletableFuture<Applied> propose(byte[] command) {
        return CurrentCaller.direct(() -> wrapper.propose(command));
    }

    @Override
    public CompletableFuture<byte[]> proposeRemote(
            byte[] request, ClientDeadline clientDeadline, DeferredWakeups wakeups) {
        return CurrentCaller.remote(clientDeadline, () -> wrapper.sessions().propose(request));
    }

    @Override
    public <T> CompletableFuture<T> read(ReadPolicy policy, long minIndex, Supplier<T> query) {
        return CurrentCaller.direct(() -> wrapper.read(policy, minIndex, query));
    }

    @Override
    public CompletableFuture<byte[]> query(ReadPolicy policy, byte[] query) {
        return CurrentCaller.direct(() -> wrapper.query(policy, query));
    }

    @Override
    public CompletableFuture<byte[]> query(ReadPolicy policy, long minIndex, byte[] query) {
        return CurrentCaller.direct(() -> wrapper.query(policy, minIndex, query));
    }

    @Override
    public CompletableFuture<byte[]> awaitChange(byte[] query, byte[] known, Duration maxWait) {
        return CurrentCaller.direct(() -> wrapper.awaitChange(query, known, maxWait));
    }

    @Override
    public boolean holdsWatches() {
        return behind().isPresent();
    }

    @Override
    public CompletableFuture<Optional<byte[]>> awaitDigestChange(
            Optional<QueryHandler> handler, byte[] query, byte[] knownDigest, Duration maxWait) {
        return watch(ReadPolicy.LINEARIZABLE, 0, handler, query, knownDigest, maxWait);
    }

    @Override
    public CompletableFuture<Optional<byte[]>> awaitDigestChangeFrom(
            long index, Optional<QueryHandler> handler, byte[] query, byte[] knownDigest, Duration maxWait) {
        return watch(ReadPolicy.LOCAL, index, handler, query, knownDigest, maxWait);
    }

    @Override
    public boolean onlyAwaitsLeader(long attemptNanos) {
        return behind().filter(node -> node.onlyAwaitsLeader(attemptNanos)).isPresent();
    }

    @Override
    public RaftMetrics.Queues queues() {
        return wrapper.metrics().queues();
    }

    @Override
    public List<RaftMetrics.Table> tables() {
        return wrapper.metrics().state().tables();
    }

    @Override
    public long firstDifferingIndex() {
        return wrapper.metrics().firstDifferingIndex();
    }

    @Override
    public Optional<Profile> profile() {
        return behind().flatMap(NodeAccess::profile);
    }

    @Override
    public CompletableFuture<SkipOutcome> skip(long index, boolean isForced) {
        return behind().map(node -> node.skip(index, isForced))
                .orElseThrow(() ->
                        new UnsupportedOperationException(wrapper.getClass().getName() + " cannot skip an entry"));
    }

    @Override
    public CompletableFuture<OptionalLong> sessionExpiry(long session) {
        return behind().map(node -> node.sessionExpiry(session))
                .orElseThrow(() -> new UnsupportedOperationException(
                        "permit needs " + wrapper.getClass().getName() + " to forward identity() to its node"));
    }

    @Override
    public long thrownCount() {
        return behind().map(NodeAccess::thrownCount).orElse(0L);
    }

    @Override
    public Optional<Throwable> firstThrown() {
        return behind().flatMap(NodeAccess::firstThrown);
    }

    @Override
    public Optional<Diagnosis> diagnosis() {
        return behind().flatMap(NodeAccess::diagnosis);
    }

    @Override
    public Optional<StateMeter> stateMeter() {
        return behind().flatMap(NodeAccess::stateMeter);
    }

    private CompletableFuture<Optional<byte[]>> watch(
            ReadPolicy policy,
            long minIndex,
            Optional<QueryHandler> handler,
            byte[] query,
            byte[] knownDigest,
            Duration maxWait) {
        Optional<NodeAccess> node = behind();
        return node.isEmpty()
                ? CompletableFuture.failedFuture(new PollingOnlyException())
                : new WrappedWatch(wrapper, node.get(), policy, minIndex, handler, query, knownDigest).start(maxWait);
    }
}
