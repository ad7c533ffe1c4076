package io.balsa.raft.cli;

import io.balsa.raft.cli.admin.AdminCommands;
import io.balsa.raft.cli.admin.MembersCommand;
import io.balsa.raft.cli.admin.StatusCommand;
import io.balsa.raft.cli.common.CommandLines;
import io.balsa.raft.cli.common.CompletionCommand;
import io.balsa.raft.cli.common.Survey;
import io.balsa.raft.cli.doctor.DoctorCommand;
import io.balsa.raft.cli.doctor.EventsCommand;
import io.balsa.raft.cli.host.GroupCommands;
import io.balsa.raft.cli.host.HostCommands;
import io.balsa.raft.cli.store.ForceMembershipCommand;
import io.balsa.raft.cli.store.LogCommand;
import io.balsa.raft.cli.store.RestoreCommand;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The main class of {@code balsa.jar}. */
@Command(
        name = "balsa",
        description = "Diagnoses, administers, backs up and restores any service built on Balsa.",
        mixinStandardHelpOptions = true,
        version = "balsa 0.1.0",
        scope = ScopeType.INHERIT,
        sortOptions = false,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:done", "1:failed or refused", "2:usage error", "3:the outcome of a change is unknown"},
        subcommands = {
            StatusCommand.class,
            DoctorCommand.class,
            EventsCommand.class,
            MembersCommand.class,
            AdminCommands.Add.class,
            AdminCommands.Remove.class,
            AdminCommands.Promote.class,
            AdminCommands.Demote.class,
            AdminCommands.Replace.class,
            AdminCommands.Readdress.class,
            AdminCommands.Prioritize.class,
            AdminCommands.Transfer.class,
            AdminCommands.Features.class,
            AdminCommands.Upgrade.class,
            AdminCommands.Snapshot.class,
            AdminCommands.Backup.class,
            GroupCommands.class,
            HostCommands.class,
            RestoreCommand.class,
            LogCommand.class,
            ForceMembershipCommand.class,
            CompletionCommand.class
        })
public final class BalsaMain implements Runnable, Survey.Discovering {

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    private BalsaMain() {}

    /** Runs the program and ends the process. */
    public static void main(String[] args) {
        // Not at the class path's root, where it would also configure programs that embed these commands.
        System.getProperties().putIfAbsent("logback.configurationFile", "io/balsa/raft/cli/logback.xml");
        PrintWriter out = new PrintWriter(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        System.exit(commandLine().setOut(out).execute(args));
    }

    /** The command line, which returns an exit code instead of ending the process. */
    public static CommandLine commandLine() {
        return CommandLines.prepared(new CommandLine(new BalsaMain()));
    }

    @Option(names = "--verbose", description = "Log at INFO level to standard error.", scope = ScopeType.INHERIT)
    void verbose(boolean verbose) {
        if (verbose) {
            System.setProperty("balsa.log.level", "INFO");
        }
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is missing");
    }
}
