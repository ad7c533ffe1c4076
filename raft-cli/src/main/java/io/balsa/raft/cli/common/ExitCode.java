package io.balsa.raft.cli.common;

/** Process exit codes. */
public final class ExitCode {

    public static final int OK = 0;
    public static final int FAILED = 1;
    public static final int USAGE = 2;
    /** A write may or may not have happened. */
    public static final int OUTCOME_UNKNOWN = 3;

    private ExitCode() {}
}
