package io.balsa.raft.examples.kvstore;

import io.balsa.raft.cli.admin.AdminCommands;
import io.balsa.raft.cli.admin.MembersCommand;
import io.balsa.raft.cli.admin.StatusCommand;
import io.balsa.raft.cli.common.CommandLines;
import io.balsa.raft.cli.common.CompletionCommand;
import io.balsa.raft.cli.doctor.DoctorCommand;
import io.balsa.raft.cli.doctor.EventsCommand;
import io.balsa.raft.cli.store.ForceMembershipCommand;
import io.balsa.raft.cli.store.LogCommand;
import io.balsa.raft.cli.store.RestoreCommand;
import io.balsa.raft.examples.kvstore.cli.ClientCommands;
import io.balsa.raft.examples.kvstore.cli.KvCommandLine;
import io.balsa.raft.examples.kvstore.cli.ServerCommand;
import io.balsa.raft.examples.kvstore.demo.DemoCommand;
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

/** The main class of {@code kvstore.jar}. */
@Command(
        name = "kvstore",
        description = "A replicated key-value store, the example of the Balsa Raft library.",
        mixinStandardHelpOptions = true,
        version = "kvstore, part of Balsa 0.1.0",
        scope = ScopeType.INHERIT,
        sortOptions = false,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:done",
            "1:failed or refused, key absent, or value mismatch",
            "2:usage error",
            "3:the outcome of a write or change is unknown"
        },
        subcommands = {
            ServerCommand.class,
            ClientCommands.Put.class,
            ClientCommands.Get.class,
            ClientCommands.Delete.class,
            ClientCommands.Cas.class,
            ClientCommands.Increment.class,
            ClientCommands.Exists.class,
            ClientCommands.Expire.class,
            ClientCommands.Ttl.class,
            ClientCommands.Keys.class,
            ClientCommands.Scan.class,
            ClientCommands.Batch.class,
            ClientCommands.Size.class,
            ClientCommands.Stats.class,
            ClientCommands.Flush.class,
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
            RestoreCommand.class,
            LogCommand.class,
            ForceMembershipCommand.class,
            DemoCommand.class,
            CompletionCommand.class
        })
public final class KvStoreMain implements Runnable {

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    private KvStoreMain() {}

    /** Runs the program and ends the process. */
    public static void main(String[] args) {
        // Read once, when the first server of the JDK is made: without it each reply waits 40 ms for an
        // acknowledgement.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        PrintWriter out = new PrintWriter(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        System.exit(commandLine().setOut(out).execute(args));
    }

    /** The whole command line, without side effects on the process: for {@link #main} and for tests. */
    public static CommandLine commandLine() {
        return CommandLines.prepared(new KvCommandLine(new KvStoreMain()));
    }

    @Option(names = "--verbose", description = "Log at INFO level to standard error.", scope = ScopeType.INHERIT)
    void verbose(boolean verbose) {
        // Read by logback.xml when the first logger is made, which is after the command line was read.
        if (verbose) {
            System.setProperty("kvstore.log.level", "INFO");
        }
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is missing");
    }
}
