package io.balsa.raft.testkit.cli;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The program behind {@code scripts/simulate}: reads the command line and runs a command. */
@Command(
        name = "simulate",
        description =
                "Simulates Raft clusters, injects faults, and checks the invariants in docs/internals/invariants.md.",
        mixinStandardHelpOptions = true,
        versionProvider = VersionInfo.class,
        scope = ScopeType.INHERIT,
        sortOptions = false,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:no violation, and the coverage floors were reached",
            "1:an invariant was violated",
            "2:coverage was too low, or the command line is invalid"
        },
        subcommands = {SweepCommand.class, RunCommand.class, ReplayCommand.class, ShrinkCommand.class})
public final class TestkitMain implements Runnable {

    static final int USAGE = 2;

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    private TestkitMain() {}

    /** Runs the program and ends the process. */
    public static void main(String[] args) {
        // The library's assertions are part of the checks, so enable them before its classes load.
        TestkitMain.class.getClassLoader().setPackageAssertionStatus("io.balsa.raft", true);
        // Node logs are not wanted here: the trace of a run is more informative.
        System.setProperty("slf4j.internal.verbosity", "ERROR");
        PrintWriter out = new PrintWriter(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        System.exit(commandLine().setOut(out).execute(args));
    }

    /** Creates the command line for tests. Unlike {@link #main}, it does not configure or exit the JVM. */
    static CommandLine commandLine() {
        return new CommandLine(new TestkitMain())
                .setParameterExceptionHandler(TestkitMain::onUsageError)
                .setExecutionExceptionHandler((failure, command, result) -> onFailure(failure, command))
                .setExitCodeExceptionMapper(failure -> USAGE);
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is missing");
    }

    private static int onUsageError(ParameterException failure, String[] args) {
        CommandLine command = failure.getCommandLine();
        printError(command, failure, "; see " + command.getCommandSpec().qualifiedName() + " --help");
        return USAGE;
    }

    /** Reports a user error in one sentence, such as an unreadable file. Rethrows any other exception. */
    private static int onFailure(Exception failure, CommandLine command) throws Exception {
        if (!(failure instanceof IllegalArgumentException)) {
            throw failure;
        }
        printError(command, failure, "");
        return USAGE;
    }

    private static void printError(CommandLine command, Exception failure, String suffix) {
        String message = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        PrintWriter err = command.getErr();
        err.println(command.getColorScheme().errorText("simulate: " + message + suffix));
        err.flush();
    }
}
