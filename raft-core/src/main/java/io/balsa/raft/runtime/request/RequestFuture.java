package io.balsa.raft.runtime.request;

import java.util.concurrent.CompletableFuture;

/** The future of a read or proposal. It remembers whether its request is one of the {@link LibraryRequests}. */
public class RequestFuture<T> extends CompletableFuture<T> {

    private final boolean ofLibrary;

    RequestFuture() {
        this(LibraryRequests.isActive());
    }

    RequestFuture(boolean ofLibrary) {
        this.ofLibrary = ofLibrary;
    }

    final boolean isOfLibrary() {
        return ofLibrary;
    }
}
