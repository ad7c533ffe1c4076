package io.balsa.raft.internal.runtime.request;

import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.internal.shared.support.OwnedFuture;

/** The future of a read or proposal. It remembers where a {@link Completer} must complete it. */
public class RequestFuture<T> extends OwnedFuture<T> {

    private final Completion completion;

    protected RequestFuture(Completion completion) {
        this.completion = completion;
    }

    final Completion completion() {
        return completion;
    }
}
