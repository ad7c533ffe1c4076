package io.balsa.raft.internal.node;

import io.balsa.raft.Applied;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.internal.shared.access.DeferredWakeups;
import io.balsa.raft.internal.shared.access.Diagnosis;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.internal.shared.access.Profile;
import io.balsa.raft.internal.shared.access.SkipOutcome;
import io.balsa.raft.internal.shared.access.StateMeter;
import io.balsa.raft.internal.shared.support.ClientDeadline;
import io.balsa.raft.metrics.RaftMetrics;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The access to the library's own node. */
record DirectAccess(NodeRequests direct, NodeReports reports) implements NodeAccess {

    @Override
    public CompletableFuture<Applied> propose(byte[] command) {
        return direct.propose(command);
    }

    @Override
    public CompletableFuture<byte[]> proposeRemote(
            byte[] request, ClientDeadline clientDeadline, DeferredWakeups wakeups) {
        return direct.proposeRemote(request, clientDeadline, wakeups);
    }

    @Override
    public <T> CompletableFuture<T> read(ReadPolicy policy, long minIndex, Supplier<T> query) {
        return direct.read(policy, minIndex, query);
    }

    @Override
    public CompletableFuture<byte[]> query(ReadPolicy policy, byte[] query) {
        return direct.query(policy, 0, query);
    }

    @Override
    public CompletableFuture<byte[]> query(ReadPolicy policy, long minIndex, byte[] query) {
        return direct.query(policy, minIndex, query);
    }

    @Override
    public CompletableFuture<byte[]> awaitChange(byte[] query, byte[] known, Duration maxWait) {
        return direct.awaitChange(query, known, maxWait);
    }

    @Override
    public CompletableFuture<SkipOutcome> skip(long index, boolean isForced) {
        return direct.lifecycle().ask(node -> node.admin().skip(index, isForced));
    }

    @Override
    public CompletableFuture<OptionalLong> sessionExpiry(long session) {
        return direct.sessionExpiry(session);
    }

    @Override
    public long thrownCount() {
        return reports.thrownCount();
    }

    @Override
    public Optional<Throwable> firstThrown() {
        return reports.firstThrown();
    }

    @Override
    public boolean holdsWatches() {
        return true;
    }

    @Override
    public CompletableFuture<Optional<byte[]>> awaitDigestChange(
            Optional<QueryHandler> handler, byte[] query, byte[] knownDigest, Duration maxWait) {
        return direct.awaitDigestChange(handler, query, knownDigest, maxWait);
    }

    @Override
    public CompletableFuture<Optional<byte[]>> awaitDigestChangeFrom(
            long index, Optional<QueryHandler> handler, byte[] query, byte[] knownDigest, Duration maxWait) {
        return direct.awaitDigestChangeFrom(index, handler, query, knownDigest, maxWait);
    }

    @Override
    public boolean onlyAwaitsLeader(long attemptNanos) {
        return reports.onlyAwaitsLeader(attemptNanos);
    }

    @Override
    public RaftMetrics.Queues queues() {
        return reports.queues();
    }

    @Override
    public List<RaftMetrics.Table> tables() {
        return reports.tables();
    }

    @Override
    public long firstDifferingIndex() {
        return reports.firstDifferingIndex();
    }

    @Override
    public Optional<Profile> profile() {
        return Optional.of(reports.profile());
    }

    @Override
    public Optional<Diagnosis> diagnosis() {
        return Optional.of(reports.diagnosis());
    }

    @Override
    public Optional<StateMeter> stateMeter() {
        return Optional.of(reports.stateMeter());
    }
}
