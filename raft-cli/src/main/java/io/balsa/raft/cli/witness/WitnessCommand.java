package io.balsa.raft.cli.witness;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.cli.common.Subcommand;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.event.EventLevel;
import io.balsa.raft.event.EventLogConfig;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.remote.admin.ServerUrls;
import io.balsa.raft.remote.admin.json.AdminJson;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.text.DataPath;
import io.balsa.raft.text.Lists;
import io.balsa.raft.text.Numbers;
import io.balsa.raft.transport.http.HttpTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code balsa witness}: runs a witness for any service. Its options have the names of {@code kvstore server}'s. */
@Command(name = "witness", description = "Runs a witness, which votes but has no state, until SIGTERM or Ctrl-C.")
public final class WitnessCommand extends Subcommand {

    @Option(names = "--id", required = true, paramLabel = "N", description = "Node id of this witness.")
    private long id;

    @Option(names = "--cluster", paramLabel = "NAME", description = "Name of the cluster (default: balsa).")
    private String cluster = "balsa";

    @Option(names = "--data", required = true, paramLabel = "DIR", description = "Data directory.")
    private Path data = Path.of("");

    @Option(
            names = "--peers",
            required = true,
            paramLabel = "1=http://HOST:PORT,2=...",
            description = "Initial members, including this witness; with --join, existing members, excluding it.")
    private String peers = "";

    @Option(
            names = "--priorities",
            paramLabel = "1=N,2=...",
            description = "The priorities that the other initial members declare.")
    private @Nullable String priorities;

    @Option(
            names = "--address-override",
            paramLabel = "1=http://HOST:PORT,2=...",
            description = "Reach these members here instead of at their stored addresses.")
    private @Nullable String overrides;

    @Option(names = "--join", description = "Join an existing cluster; waits for 'balsa add'.")
    private boolean join;

    @Option(names = "--explicit-bootstrap", description = "Give this if the other initial members have it.")
    private boolean explicitBootstrap;

    @Option(names = "--automatic-bootstrap", description = "Give this if the other initial members have it.")
    private boolean automaticBootstrap;

    @Option(names = "--events", paramLabel = "FILE", description = "Write a JSON event log to this file.")
    private @Nullable Path events;

    @Mixin
    private final Listeners listeners = new Listeners();

    @Mixin
    private final ConfigOptions settings = new ConfigOptions();

    @Override
    public Integer call() throws CommandFailure, IOException, InterruptedException {
        System.getProperties().putIfAbsent("balsa.log.level", "INFO"); // operators want to see leader changes
        List<Member> members = members(peers);
        if (join == members.stream().anyMatch(member -> member.id().value() == id)) {
            throw usageError("--peers must list node " + id + " for a new cluster, and must not list it with --join");
        }
        DataPath.check("--data", data);
        RaftConfig config = settings.config();
        HttpTransport transport =
                listeners.transport().silenceTimeout(config.electionTimeout()).build();
        try (RaftNode node =
                builder(members).config(config).transport(transport).build()) {
            RaftEndpoint.Builder clients =
                    WitnessRoutes.addTo(listeners.endpoint(node, members), node).links(transport::links);
            listeners.requireFreeClientPort();
            Runtime.getRuntime().addShutdownHook(new Thread(node::close, "witness-shutdown"));
            node.start(); // first, or the endpoint would report term 0 until the store is open
            try (RaftEndpoint endpoint = clients.start()) {
                out().println("witness " + id + " of cluster '" + cluster + "' answers clients at " + endpoint.uri());
                node.terminated().get();
            }
            return ExitCode.OK;
        } catch (ExecutionException e) {
            throw new CommandFailure("the witness failed: " + e.getCause());
        }
    }

    private RaftNode.Builder builder(List<Member> members) {
        RaftNode.Builder node =
                RaftNode.builder().cluster(cluster).id(id).witness().storage(FileStorage.on(new NioDisk(data)));
        members.forEach(member -> node.member(member.id().value(), member.address()));
        if (priorities != null) {
            Lists.parse(priorities).forEach(priority -> declare(priority, node));
        }
        if (overrides != null) {
            members(overrides)
                    .forEach(member -> node.addressOverride(member.id().value(), member.address()));
        }
        if (events != null) {
            node.events(EventLogConfig.json(EventLevel.INFO, events).create());
        }
        if (explicitBootstrap) {
            node.explicitBootstrap();
        } else if (automaticBootstrap) {
            node.automaticBootstrap();
        }
        return join ? node.join() : node;
    }

    private static void declare(String priority, RaftNode.Builder node) {
        String[] parts = priority.split("=", 2);
        if (parts.length != 2) {
            throw new IllegalArgumentException("a priority must be ID=N, not '" + priority + "'");
        }
        node.priority(Numbers.parseLong(parts[0]), Numbers.parseInt(parts[1]));
    }

    private static List<Member> members(String text) {
        return Lists.parse(text).stream()
                .map(AdminJson::readMember)
                .map(member -> member.withAddress(
                        ServerUrls.parsePeer(member.address()).toString()))
                .toList();
    }
}
