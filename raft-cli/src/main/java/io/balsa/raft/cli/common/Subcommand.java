package io.balsa.raft.cli.common;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The base of the commands that print a result and return an exit code. */
public abstract class Subcommand implements Callable<Integer> {

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    protected CommandSpec spec;

    protected final Printer out() {
        return new Printer(spec.commandLine().getOut());
    }

    /** Prints a line on standard error, after the program's name. */
    protected final void warn(String line) {
        PrintWriter err = spec.commandLine().getErr();
        err.println(spec.root().name() + ": " + ShellText.escaped(line));
        err.flush();
    }

    /** Returns an error that exits with {@link ExitCode#USAGE} and points to this command's help. */
    protected final ParameterException usageError(String sentence) {
        return new ParameterException(spec.commandLine(), sentence);
    }
}
