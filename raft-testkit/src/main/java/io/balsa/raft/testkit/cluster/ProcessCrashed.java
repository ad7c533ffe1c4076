package io.balsa.raft.testkit.cluster;

/** Unwinds a thread whose process crashed while it was blocked on its disk or paused. */
final class ProcessCrashed extends RuntimeException {

    private static final long serialVersionUID = 1;

    ProcessCrashed() {
        super("the process has crashed", null, false, false);
    }
}
