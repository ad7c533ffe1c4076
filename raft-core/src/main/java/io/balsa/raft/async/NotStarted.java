package io.balsa.raft.async;

/**
 * Marks the refusal of a node that has yet to start. A stopped node refuses with the same exception, so the message is the mark. It also
 * passes through an application's wrapper of the node.
 */
public final class NotStarted {

    public static final String MESSAGE = "the node was not started";

    private NotStarted() {}
}
