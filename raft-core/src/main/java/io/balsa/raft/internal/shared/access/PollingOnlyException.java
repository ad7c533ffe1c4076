package io.balsa.raft.internal.shared.access;

/** The failure of a watch that no node can hold, however idle. The caller must poll. */
public final class PollingOnlyException extends RuntimeException {

    private static final long serialVersionUID = 1;

    PollingOnlyException() {
        super("the node's wrapper supports only polling");
    }
}
