package io.balsa.raft.typed;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The channel to a node in this process. */
record NodeChannel(
        RaftNode node,
        Function<byte[], CompletableFuture<Applied>> proposer,
        BiFunction<ReadPolicy, byte[], CompletableFuture<byte[]>> reader)
        implements ServiceChannel {

    @Override
    public CompletableFuture<Applied> propose(byte[] command) {
        return proposer.apply(command);
    }

    @Override
    public CompletableFuture<byte[]> read(ReadPolicy policy, byte[] query) {
        return reader.apply(policy, query);
    }

    @Override
    public CompletableFuture<byte[]> awaitChange(byte[] query, byte[] known, Duration maxWait) {
        return node.awaitChange(query, known, maxWait);
    }

    @Override
    public CompletableFuture<Applied> proposeInTerm(long term, byte[] command) {
        return node.proposeInTerm(term, command);
    }
}
