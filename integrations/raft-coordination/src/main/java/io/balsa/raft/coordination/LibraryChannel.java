package io.balsa.raft.coordination;

import io.balsa.raft.Applied;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.runtime.request.LibraryRequests;
import io.balsa.raft.typed.ServiceChannel;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Marks a coordinator's requests as the library's own, so that their replies do not wait for the application's callbacks. */
record LibraryChannel(ServiceChannel channel) implements ServiceChannel {

    @Override
    public CompletableFuture<Applied> propose(byte[] command) {
        return LibraryRequests.during(() -> channel.propose(command));
    }

    @Override
    public CompletableFuture<Applied> proposeRenewal(byte[] command) {
        return LibraryRequests.during(() -> channel.proposeRenewal(command));
    }

    @Override
    public CompletableFuture<byte[]> read(ReadPolicy policy, byte[] query) {
        return LibraryRequests.during(() -> channel.read(policy, query));
    }

    @Override
    public CompletableFuture<byte[]> awaitChange(byte[] query, byte[] known, Duration maxWait) {
        return LibraryRequests.during(() -> channel.awaitChange(query, known, maxWait));
    }
}
