package io.balsa.raft.testkit.oracle;

/** Two state machines have applied the same commands and disagree. */
public final class Divergence extends Violation {

    private static final long serialVersionUID = 1L;

    private final long index;
    private final String command;

    /** Reports a disagreement about the command at this index. */
    public Divergence(long index, String command, String difference) {
        super("S5", "state machines diverge at index " + index + ", command " + command + ": " + difference);
        this.index = index;
        this.command = command;
    }

    /** The log index of the command. */
    public long index() {
        return index;
    }

    /** A description of the command. */
    public String command() {
        return command;
    }
}
