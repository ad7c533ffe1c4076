package io.balsa.raft.internal.shared.access;

import io.balsa.raft.internal.shared.support.CurrentCaller;

/** Where a node or a client completes the future of a request. */
public enum Completion {
    /** Where the application's callbacks run, which may block. */
    ON_EXECUTOR,
    /** On the thread that has the result. The callbacks of endpoints and coordinators never block, so they need not queue (ADR 66). */
    DIRECT;

    /** This completion, unless the request has come through a wrapper's direct view. */
    public Completion forCaller() {
        return this == DIRECT || CurrentCaller.isDirect() ? DIRECT : this;
    }
}
