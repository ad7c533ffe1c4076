package io.balsa.raft.cli.host;

/** A failure of one group, which does not stop the work on the others. */
public final class GroupFailure extends Exception {

    private static final long serialVersionUID = 1L;

    public GroupFailure(String reason) {
        super(reason);
    }
}
