package io.balsa.raft.examples.kvstore;

import io.balsa.raft.cli.MainCommand;
import io.balsa.raft.examples.kvstore.cli.ClientCommands;
import io.balsa.raft.examples.kvstore.cli.KvCommandLine;
import io.balsa.raft.examples.kvstore.cli.ServerCommand;
import io.balsa.raft.examples.kvstore.demo.DemoCommand;
import io.balsa.raft.examples.kvstore.server.KvServer;
import io.balsa.raft.examples.kvstore.server.ServerSettings;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Properties;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IFactory;
import picocli.CommandLine.ScopeType;

/** The main class of {@code kvstore.jar}. */
@Command(
        name = "kvstore",
        description = "A replicated key-value store, the example of the Balsa Raft library.",
        mixinStandardHelpOptions = true,
        versionProvider = KvStoreMain.Version.class,
        scope = ScopeType.INHERIT,
        sortOptions = false,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:done",
            "1:failed or refused, key absent, or value mismatch",
            "2:usage error",
            "3:the outcome of a write or change is unknown"
        })
public final class KvStoreMain extends MainCommand {

    private static final List<Class<?>> COMMANDS = List.of(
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
            DemoCommand.class);

    private KvStoreMain() {}

    /** Runs the program and ends the process. */
    public static void main(String[] args) {
        run(args, KvServer.Parts::usual);
    }

    /** Like {@link #main}, but builds the server from other parts. The demo and the tests inject faults this way. */
    public static void run(String[] args, Function<ServerSettings, KvServer.Parts> parts) {
        // The JDK reads this property once, when it creates its first HTTP server. Without it, each reply waits 40 ms
        // for a TCP acknowledgement.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        // Netty's channel ids never leave the process. Without this, Netty searches the network interfaces for a
        // hardware address to put into them, and warns if it finds none.
        System.setProperty("io.netty.machineId", "00:00:00:00:00:00");
        System.exit(execute(commandLineFor(args, parts), args));
    }

    /** Returns the command line, whose {@code execute} returns an exit code instead of ending the process. */
    public static CommandLine commandLine() {
        return complete(withoutCommands(KvServer.Parts::usual), COMMANDS);
    }

    static CommandLine commandLineFor(String[] args, Function<ServerSettings, KvServer.Parts> parts) {
        return complete(withoutCommands(parts), COMMANDS, args);
    }

    private static CommandLine withoutCommands(Function<ServerSettings, KvServer.Parts> parts) {
        IFactory factory = new IFactory() {
            @Override
            public <T> T create(Class<T> type) throws Exception {
                return type == ServerCommand.class
                        ? type.cast(new ServerCommand(parts))
                        : CommandLine.defaultFactory().create(type);
            }
        };
        return new KvCommandLine(new KvStoreMain(), factory);
    }

    static final class Version implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() throws IOException {
            Properties build = new Properties();
            try (InputStream in = Version.class.getResourceAsStream("/META-INF/balsa/raft-core/release.properties")) {
                if (in != null) {
                    build.load(in);
                }
            }
            String version = build.getProperty("version", "unknown");
            String release = version.replaceFirst("^0\\.(\\d+)\\..+", "$1");
            return new String[] {"kvstore, part of Balsa " + version + " (release " + release + ")"};
        }
    }
}
