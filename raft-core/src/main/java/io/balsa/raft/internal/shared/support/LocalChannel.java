package io.balsa.raft.internal.shared.support;

import java.util.concurrent.CompletableFuture;

/** A session channel that leads straight into a node. It is a class, so that an application's proxy of a channel is never taken for one. */
public abstract class LocalChannel extends ContextLoader.Owner {

    protected LocalChannel(ContextLoader loader) {
        super(loader);
    }

    /** Proposes a request without copying it. No application code may hold the array. */
    public abstract CompletableFuture<byte[]> proposeUnshared(byte[] request);
}
