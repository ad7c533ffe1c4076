package io.balsa.raft.cli.common;

import io.balsa.raft.Outcome;
import io.balsa.raft.remote.admin.HttpCallException;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.text.Durations;
import io.balsa.raft.text.Endpoint;
import io.balsa.raft.text.Numbers;
import io.balsa.raft.transport.TransportException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Shared picocli setup: value converters, one-line error messages and exit codes. */
public final class CommandLines {

    private CommandLines() {}

    /** Installs the converters and error handlers. */
    public static CommandLine prepared(CommandLine commandLine) {
        commandLine.getCommandSpec().preprocessor(new CommandFirst());
        return commandLine
                .registerConverter(Duration.class, text -> parsed(() -> Durations.parse(text)))
                .registerConverter(long.class, text -> parsed(() -> Numbers.parseLong(text)))
                .registerConverter(Long.class, text -> parsed(() -> Numbers.parseLong(text)))
                .registerConverter(int.class, text -> parsed(() -> Numbers.parseInt(text)))
                .registerConverter(Integer.class, text -> parsed(() -> Numbers.parseInt(text)))
                .registerConverter(Endpoint.class, text -> parsed(() -> Endpoint.parse(text)))
                .setExecutionStrategy(CommandLines::execute)
                .setExitCodeExceptionMapper(CommandLines::exitCodeOf)
                .setParameterExceptionHandler(CommandLines::wrongUsage)
                .setExecutionExceptionHandler((failure, command, _) -> failed(failure, command));
    }

    /** Runs the command. If it asks a cluster, reports what it waits for, and releases its clients afterwards. */
    private static int execute(ParseResult line) {
        CommandLine command = line.asCommandLineList().getLast();
        Optional<ClusterOptions> cluster = clusterOptionsOf(command.getCommandSpec());
        Optional<WaitReporter> reporter =
                cluster.map(options -> WaitReporter.start(line.commandSpec().name(), command.getErr(), options));
        try {
            return new CommandLine.RunLast().execute(line);
        } catch (NoClassDefFoundError e) {
            if (!(e.getCause() instanceof ClassNotFoundException)) {
                throw e;
            }
            return failed(
                    new IllegalStateException(
                            "the class " + e.getMessage() + " is missing; use a full JDK, or link the modules that"
                                    + " 'jdeps --multi-release 25 --ignore-missing-deps --print-module-deps' lists for this jar",
                            e),
                    command);
        } finally {
            reporter.ifPresent(WaitReporter::close);
            cluster.ifPresent(ClusterOptions::releaseClients);
        }
    }

    private static Optional<ClusterOptions> clusterOptionsOf(CommandSpec command) {
        return command.userObject() instanceof ClusterOptions options
                ? Optional.of(options)
                : command.mixins().values().stream()
                        .flatMap(mixin -> clusterOptionsOf(mixin).stream())
                        .findFirst();
    }

    /** Makes picocli show the message of a wrong value as it is. */
    private static <T> T parsed(Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            throw new CommandLine.TypeConversionException(String.valueOf(e.getMessage()));
        }
    }

    private static int wrongUsage(ParameterException failure, String[] args) {
        CommandLine command = failure.getCommandLine();
        say(command, failure, "; see " + command.getCommandSpec().qualifiedName() + " --help");
        return ExitCode.USAGE;
    }

    private static int failed(Exception failure, CommandLine command) {
        if (!isExpected(failure)) {
            LoggerFactory.getLogger(CommandLines.class).info("The command failed", failure); // shown by --verbose
        }
        boolean denied = failure instanceof HttpCallException call && call.isAccessDenied();
        say(command, failure, denied ? "; check --token-file or --tls-certificate" : "");
        return exitCodeOf(failure);
    }

    private static boolean isExpected(Exception failure) {
        return failure.getStackTrace().length == 0
                || failure instanceof CommandFailure
                || failure instanceof HttpCallException
                || failure instanceof StorageException
                || failure instanceof TransportException
                || failure instanceof IllegalArgumentException;
    }

    private static int exitCodeOf(Throwable failure) {
        if (failure instanceof CommandFailure known) {
            return known.exitCode();
        }
        if (failure instanceof HttpCallException client && client.outcome() == Outcome.UNKNOWN) {
            return ExitCode.OUTCOME_UNKNOWN;
        }
        return failure instanceof IllegalArgumentException ? ExitCode.USAGE : ExitCode.FAILED;
    }

    private static void say(CommandLine command, Exception failure, String more) {
        String message = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        String line = message.strip().replaceAll(":\\s*\\R\\s*", ": ").replaceAll("\\s*\\R\\s*", "; ");
        PrintWriter err = command.getErr();
        err.println(command.getColorScheme()
                .errorText(
                        command.getCommandSpec().root().name() + ": " + ShellText.escaped(Hints.addedTo(line)) + more));
        err.flush();
    }
}
