package io.balsa.raft.coordination;

import io.balsa.raft.Applied;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.typed.ServiceChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The channel to a node in this process. */
record LocalChannel(NodeAccess node) implements ServiceChannel {

    @Override
    public Optional<ServiceChannel> direct() {
        return Optional.of(this);
    }

    @Override
    public CompletableFuture<Applied> propose(byte[] command) {
        return node.propose(command);
    }

    @Override
    public CompletableFuture<byte[]> read(ReadPolicy policy, byte[] query) {
        return node.query(policy, query);
    }

    @Override
    public CompletableFuture<byte[]> awaitChange(byte[] query, byte[] known, Duration maxWait) {
        return node.awaitChange(query, known, maxWait);
    }
}
