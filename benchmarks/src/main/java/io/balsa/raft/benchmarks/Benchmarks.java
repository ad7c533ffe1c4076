package io.balsa.raft.benchmarks;

import io.balsa.raft.benchmarks.cluster.ClusterCommand;
import io.balsa.raft.benchmarks.cluster.ColdStartCommand;
import io.balsa.raft.benchmarks.cluster.CoordinationCommand;
import io.balsa.raft.benchmarks.cluster.DatabaseCommand;
import io.balsa.raft.benchmarks.cluster.FailoverCommand;
import io.balsa.raft.benchmarks.cluster.GroupsCommand;
import io.balsa.raft.benchmarks.cluster.GrowthCommand;
import io.balsa.raft.benchmarks.cluster.KvStoreCommand;
import io.balsa.raft.benchmarks.cluster.LargeCommand;
import io.balsa.raft.benchmarks.cluster.OpenLoopCommand;
import io.balsa.raft.benchmarks.cluster.OverloadCommand;
import io.balsa.raft.benchmarks.cluster.ReadsCommand;
import io.balsa.raft.benchmarks.cluster.RemoteCommand;
import io.balsa.raft.benchmarks.cluster.RestartCommand;
import io.balsa.raft.benchmarks.cluster.ServiceCommand;
import io.balsa.raft.benchmarks.cluster.SnapshotCommand;
import io.balsa.raft.benchmarks.cluster.StalledCommand;
import io.balsa.raft.benchmarks.database.RecordsCommand;
import io.balsa.raft.benchmarks.page.PageCommand;
import io.balsa.raft.benchmarks.support.Numbers;
import io.balsa.raft.benchmarks.transport.TransportBenchmark;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The program {@code benchmarks.jar}. */
@Command(
        name = "benchmarks.jar",
        description = "Measures the Balsa Raft library.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            ClusterCommand.class,
            ColdStartCommand.class,
            OpenLoopCommand.class,
            OverloadCommand.class,
            ServiceCommand.class,
            ReadsCommand.class,
            RemoteCommand.class,
            CoordinationCommand.class,
            KvStoreCommand.class,
            StalledCommand.class,
            SnapshotCommand.class,
            GrowthCommand.class,
            LargeCommand.class,
            FailoverCommand.class,
            RestartCommand.class,
            GroupsCommand.class,
            DatabaseCommand.class,
            RecordsCommand.class,
            TransportBenchmark.class,
            PageCommand.class
        },
        footer = "  jmh        Microbenchmarks; takes JMH's arguments, such as -h.")
public final class Benchmarks implements Runnable {

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    private Benchmarks() {}

    /** Runs what the first argument names, and ends the process. */
    public static void main(String[] args) throws IOException {
        if (args.length > 0 && args[0].equals("jmh")) {
            org.openjdk.jmh.Main.main(Arrays.copyOfRange(args, 1, args.length));
            return;
        }
        System.exit(commandLine().execute(args));
    }

    /** The whole command line: for {@link #main} and for tests. */
    static CommandLine commandLine() {
        CommandLine commandLine = new CommandLine(new Benchmarks())
                .registerConverter(Duration.class, Numbers::duration)
                .setCaseInsensitiveEnumValuesAllowed(true);
        addHelp(commandLine);
        commandLine.getSubcommands().values().forEach(Benchmarks::addHelp);
        return commandLine;
    }

    private static void addHelp(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        spec.usageMessage().showDefaultValues(true).sortOptions(false);
        spec.addOption(OptionSpec.builder("-h", "--help")
                .usageHelp(true)
                .description("Show this help.")
                .build());
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is missing");
    }
}
