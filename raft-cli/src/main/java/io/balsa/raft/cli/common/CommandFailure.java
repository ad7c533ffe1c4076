package io.balsa.raft.cli.common;

/** A failed command, with a message for the user and an exit code. */
public final class CommandFailure extends Exception {

    private static final long serialVersionUID = 1L;

    private final int exitCode;

    /** Creates a failure with the exit code {@link ExitCode#FAILED}. */
    public CommandFailure(String sentence) {
        this(ExitCode.FAILED, sentence);
    }

    public CommandFailure(int exitCode, String sentence) {
        super(sentence);
        this.exitCode = exitCode;
    }

    int exitCode() {
        return exitCode;
    }
}
