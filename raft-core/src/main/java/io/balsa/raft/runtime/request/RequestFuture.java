package io.balsa.raft.runtime.request;

import java.util.concurrent.CompletableFuture;

/** The future of a read or proposal. It remembers where a {@link Completer} must complete it. */
public class RequestFuture<T> extends CompletableFuture<T> {

    private final Completion completion;

    RequestFuture(Completion completion) {
        this.completion = completion;
    }

    final Completion completion() {
        return completion;
    }
}
