package io.balsa.raft.examples.kvstore.cli;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.event.EventLevel;
import io.balsa.raft.event.EventLogConfig;
import io.balsa.raft.examples.kvstore.http.ClientSecurity;
import io.balsa.raft.examples.kvstore.server.KvServer;
import io.balsa.raft.examples.kvstore.server.PeerSecurity;
import io.balsa.raft.examples.kvstore.server.Peers;
import io.balsa.raft.examples.kvstore.server.ServerSettings;
import io.balsa.raft.examples.kvstore.server.ServerSettings.Ports;
import io.balsa.raft.examples.kvstore.server.ServerSettings.Serving;
import io.balsa.raft.examples.kvstore.server.ServerSettings.SnapshotSettings;
import io.balsa.raft.examples.kvstore.server.ServerSettings.Timing;
import io.balsa.raft.remote.live.ServerPage;
import io.balsa.raft.text.DataPath;
import io.balsa.raft.text.Endpoint;
import io.balsa.raft.text.Sizes;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;
import tools.jackson.databind.json.JsonMapper;

/** {@code kvstore server}: runs one server until SIGTERM or Ctrl-C. */
@Command(name = "server", description = "Runs one server of a cluster, until SIGTERM or Ctrl-C.")
public final class ServerCommand extends Subcommand {

    private final Function<ServerSettings, KvServer.Parts> parts;

    @Option(names = "--id", required = true, paramLabel = "N", description = "Node id of this server.")
    private long id;

    @Option(
            names = "--listen",
            required = true,
            paramLabel = "HOST:PORT",
            description = "Listen address for Raft peers.")
    private Endpoint listen = Endpoint.parse("localhost:0");

    @Option(names = "--http", required = true, paramLabel = "HOST:PORT", description = "Listen address for clients.")
    private Endpoint http = Endpoint.parse("localhost:0");

    @Option(
            names = "--peers",
            required = true,
            paramLabel = "1=http://HOST:PORT,2=...",
            description = "Initial members by --listen address, including this server; with --join, existing"
                    + " members, excluding this server; with --self-managed, the same list on every server.")
    private String peers = "";

    @Option(
            names = "--address-override",
            paramLabel = "1=http://HOST:PORT,2=...",
            description = "Reach these members here instead of at their stored addresses. Needs no quorum and stores"
                    + " nothing; make it permanent with 'kvstore readdress'.")
    private @Nullable String overrides;

    @Option(names = "--data", required = true, paramLabel = "DIR", description = "Data directory.")
    private Path data = Path.of("");

    @Option(
            names = "--cluster",
            defaultValue = "balsa",
            paramLabel = "NAME",
            description = "Name of the cluster, the same on all servers (default: ${DEFAULT-VALUE}).")
    private String cluster = "";

    @Option(
            names = "--election-timeout",
            defaultValue = "1s",
            paramLabel = "DURATION",
            description = "How long to wait for a leader before an election (default: ${DEFAULT-VALUE}).")
    private Duration electionTimeout = Duration.ZERO;

    @Option(
            names = "--max-queue-delay",
            defaultValue = "0s",
            paramLabel = "DURATION",
            description = "Refuse a write with 503 if it cannot be appended in this time (default: no limit).")
    private Duration maxQueueDelay = Duration.ZERO;

    @Option(
            names = "--apply-window",
            paramLabel = "DURATION",
            description = "How much unapplied work the log holds (default: a quarter of the election timeout).")
    private @Nullable Duration applyWindow;

    @Option(
            names = "--heartbeat",
            paramLabel = "DURATION",
            description = "Heartbeat interval (default: 100ms, or less for a short election timeout).")
    private @Nullable Duration heartbeat;

    @Option(
            names = "--join",
            description = "Join an existing cluster instead of bootstrapping; waits for 'kvstore add'.")
    private boolean join;

    @Option(
            names = "--explicit-bootstrap",
            description = "Never start a new cluster unasked; wait for 'kvstore bootstrap' (default beyond loopback).")
    private boolean explicitBootstrap;

    @Option(
            names = "--automatic-bootstrap",
            description =
                    "Start a new cluster whenever all initial voters are empty, unless --explicit-bootstrap is given.")
    private boolean automaticBootstrap;

    @Mixin
    private final SelfManagedOptions selfManaged = new SelfManagedOptions();

    @Option(
            names = "--snapshot-every",
            paramLabel = "N",
            description =
                    "Entries between snapshots; 0 disables this trigger (default: from 100000, growing with the state).")
    private @Nullable Long snapshotEvery;

    @Option(
            names = "--snapshot-bytes",
            converter = SizeConverter.class,
            paramLabel = "SIZE",
            description =
                    "Log bytes between snapshots; 0 disables this trigger (default: from 64MiB, growing with the state).")
    private @Nullable Long snapshotBytes;

    @Option(
            names = "--snapshot-trailing",
            paramLabel = "N",
            description =
                    "Entries kept behind a snapshot for lagging followers (default: from 10000, growing with the state).")
    private @Nullable Long snapshotTrailing;

    @Option(
            names = "--from-snapshot",
            paramLabel = "FILE",
            description = "Initialize an empty directory from a 'kvstore snapshot --export' file. Only for a server"
                    + " new to its cluster.")
    private @Nullable Path fromSnapshot;

    @Option(
            names = "--lease-reads",
            description = "Enable lease reads (?consistency=lease); must be the same on all servers.")
    private boolean leaseReads;

    @Option(names = "--forward", description = "Forward writes to the leader instead of redirecting clients.")
    private boolean forward;

    @Option(names = "--ui", description = "Serve a read-only live page at /ui/ on the client address.")
    private boolean page;

    @Option(
            names = "--events",
            paramLabel = "FILE",
            description = "Write a JSON event log to this file; see 'kvstore events'.")
    private @Nullable Path events;

    @Option(
            names = "--events-level",
            defaultValue = "info",
            paramLabel = "LEVEL",
            description = "Minimum event level; debug logs each entry and message (default: ${DEFAULT-VALUE}).")
    private String eventsLevel = "";

    @Option(names = "--json", description = "Print the startup line as JSON.")
    private boolean json;

    @Mixin
    private PeerSecurity security = new PeerSecurity();

    @Mixin
    private final ClientSecurity clientSecurity = new ClientSecurity();

    @Option(names = "--stop-with-stdin", hidden = true, description = "Stop when standard input ends.")
    private boolean stopWithStdin;

    /** Creates the command. {@code parts} chooses the state machine, the disk and the network of the server. */
    public ServerCommand(Function<ServerSettings, KvServer.Parts> parts) {
        this.parts = parts;
    }

    @Override
    public Integer call() throws CommandFailure {
        if (System.getProperty("kvstore.log.level") == null) {
            System.setProperty("kvstore.log.level", "INFO"); // operators want to see leader changes
        }
        ServerSettings settings = settings();
        try (KvServer server = KvServer.start(settings, parts.apply(settings))) {
            Runtime.getRuntime().addShutdownHook(new Thread(server::close, "kv-shutdown"));
            if (stopWithStdin) {
                stopWithStdin();
            }
            PrintWriter out = out();
            String answers = server.clientAddress().toString();
            out.println(
                    json
                            ? JsonMapper.shared()
                                    .writeValueAsString(Map.of("id", id, "cluster", cluster, "clients", answers))
                            : "node " + id + " of cluster '" + cluster + "' answers clients at " + answers);
            if (page && !json) {
                out.println("the live page is at " + answers + ServerPage.PATH);
            }
            out.flush();
            server.terminated().join();
            return ExitCode.OK;
        } catch (IOException e) {
            throw new CommandFailure(String.valueOf(e.getMessage()));
        } catch (CompletionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new CommandFailure("the server failed: " + cause.getMessage());
        }
    }

    private ServerSettings settings() {
        try {
            Duration interval = heartbeat != null
                    ? heartbeat
                    : RaftConfig.builder()
                            .electionTimeout(electionTimeout)
                            .build()
                            .heartbeatInterval();
            Timing timing = new Timing(electionTimeout, interval, maxQueueDelay, Optional.ofNullable(applyWindow));
            SnapshotSettings snapshots = new SnapshotSettings(
                    given(snapshotEvery),
                    given(snapshotBytes),
                    given(snapshotTrailing),
                    Optional.ofNullable(fromSnapshot));
            Serving serving = new Serving(leaseReads, forward, page);
            security.check(listen);
            Peers members =
                    overrides == null ? Peers.parse(peers) : Peers.parse(peers).withOverrides(overrides);
            return new ServerSettings(
                    id,
                    cluster,
                    members,
                    new ServerSettings.Startup(
                            selfManaged.mode(spec.commandLine().getParseResult(), join, id, members, listen),
                            explicitBootstrap,
                            automaticBootstrap),
                    new Ports(listen, http, security, clientSecurity),
                    DataPath.check("--data", data),
                    timing,
                    snapshots,
                    serving,
                    eventLog());
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    private static OptionalLong given(@Nullable Long flag) {
        return flag == null ? OptionalLong.empty() : OptionalLong.of(flag);
    }

    private EventLogConfig eventLog() {
        EventLevel level = EventLevel.parse(eventsLevel);
        return events == null ? EventLogConfig.none() : EventLogConfig.json(level, events);
    }

    /** Exits when standard input ends. The parent process holds the other end, so the server exits with its parent. */
    private static void stopWithStdin() {
        Thread watcher = new Thread(
                () -> {
                    try {
                        System.in.transferTo(java.io.OutputStream.nullOutputStream());
                    } catch (IOException e) {
                        // A read error also means that the parent is gone.
                    }
                    System.exit(ExitCode.OK);
                },
                "kv-stdin");
        watcher.setDaemon(true);
        watcher.start();
    }

    /** Parses a size, such as {@code 64MiB}. */
    static final class SizeConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            try {
                return Sizes.parse(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(String.valueOf(e.getMessage()));
            }
        }
    }
}
