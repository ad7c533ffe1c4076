package io.balsa.raft.coordination;

import io.balsa.raft.Applied;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.internal.shared.support.CurrentCaller;
import io.balsa.raft.typed.ServiceChannel;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Direct requests through an application's channel. It declines follow-ups, because a wrapper may rewrite commands, queries or results. */
record WrappedChannel(ServiceChannel channel) implements ServiceChannel {

    /** A proxy may forward {@code direct()} unawares, and that view would bypass the proxy's own work. */
    static ServiceChannel directViewOf(ServiceChannel channel) {
        Optional<ServiceChannel> view = Proxy.isProxyClass(channel.getClass()) ? Optional.empty() : channel.direct();
        return view.filter(channel.getClass()::isInstance).orElseGet(() -> new WrappedChannel(channel));
    }

    @Override
    public CompletableFuture<Applied> propose(byte[] command) {
        return CurrentCaller.direct(() -> channel.propose(command));
    }

    @Override
    public CompletableFuture<Applied> proposeRenewal(byte[] command) {
        return CurrentCaller.direct(() -> channel.proposeRenewal(command));
    }

    @Override
    public CompletableFuture<byte[]> read(ReadPolicy policy, byte[] query) {
        return CurrentCaller.direct(() -> channel.read(policy, query));
    }

    @Override
    public CompletableFuture<byte[]> awaitChange(byte[] query, byte[] known, Duration maxWait) {
        return CurrentCaller.direct(() -> channel.awaitChange(query, known, maxWait));
    }
}
