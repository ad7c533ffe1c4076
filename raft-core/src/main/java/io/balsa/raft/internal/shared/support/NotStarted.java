package io.balsa.raft.internal.shared.support;

/**
 * Marks the refusal of a node that has yet to start, because a stopped node refuses with the same exception. The mark is a suppressed
 * exception: callers take a cause to mean that the node has failed. It also passes through an application's wrapper of the node.
 */
public final class NotStarted extends Exception {

    private static final long serialVersionUID = 1L;

    private NotStarted() {
        super("the node can still be started", null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    }

    /** Adds the mark, and returns the refusal. */
    public static <T extends Throwable> T mark(T refusal) {
        refusal.addSuppressed(new NotStarted());
        return refusal;
    }

    public static boolean marks(Throwable refusal) {
        for (Throwable suppressed : refusal.getSuppressed()) {
            if (suppressed instanceof NotStarted) {
                return true;
            }
        }
        return false;
    }
}
