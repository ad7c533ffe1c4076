package io.balsa.raft.internal.runtime.request;

import io.balsa.raft.SessionChannel;
import io.balsa.raft.internal.runtime.agent.Oversize;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.internal.shared.support.ContextLoader;
import io.balsa.raft.internal.shared.support.LocalChannel;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A node's own session channel. */
public final class NodeSessionChannel extends LocalChannel implements SessionChannel {

    private final Function<byte[], CompletableFuture<byte[]>> submit;

    public NodeSessionChannel(ContextLoader loader, Function<byte[], CompletableFuture<byte[]>> submit) {
        super(loader);
        this.submit = submit;
    }

    @Override
    public CompletableFuture<byte[]> proposeUnshared(byte[] request) {
        return submit.apply(request);
    }

    /** The channel owns the request, so the copy only guards against a caller's mistake. */
    @Override
    public CompletableFuture<byte[]> propose(byte[] request) {
        boolean isCostly = request.length > Oversize.ORDINARY_BYTES + SessionRequest.COMMAND_AT;
        return proposeUnshared(isCostly ? request : request.clone());
    }
}
