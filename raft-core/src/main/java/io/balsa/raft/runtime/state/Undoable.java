package io.balsa.raft.runtime.state;

/** A change, or a part of one, that collects the steps which undo its writes. */
public interface Undoable {

    /** Adds a step. Steps run in reverse order, on the change's runner. */
    void onUndo(Runnable step);
}
