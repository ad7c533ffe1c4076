package io.balsa.raft;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** See {@link NodeRequests#of}. */
record OrdinaryRequests(RaftNode node) implements NodeRequests {

    @Override
    public CompletableFuture<Applied> propose(byte[] command) {
        return node.propose(command);
    }

    @Override
    public SessionChannel sessions() {
        return node.sessions();
    }

    @Override
    public <T> CompletableFuture<T> read(ReadPolicy policy, long minIndex, Supplier<T> query) {
        return node.read(policy, minIndex, query);
    }

    @Override
    public CompletableFuture<byte[]> query(ReadPolicy policy, long minIndex, byte[] query) {
        return node.query(policy, minIndex, query);
    }

    @Override
    public CompletableFuture<byte[]> query(ReadPolicy policy, byte[] query) {
        return node.query(policy, query);
    }

    @Override
    public CompletableFuture<byte[]> awaitChange(byte[] query, byte[] known, Duration maxWait) {
        return node.awaitChange(query, known, maxWait);
    }
}
