package io.balsa.raft.cli.host;

import io.balsa.raft.cli.common.ClusterOptions;
import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.cli.common.LevelText;
import io.balsa.raft.remote.admin.HostClient;
import io.balsa.raft.remote.admin.json.StrictJson;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code balsa group list}: prints one page of groups. */
@Command(
        name = "list",
        description =
                "Lists groups, each as its most recent matching replica reports it. Exits with 1 if a host does not answer.")
final class GroupListCommand implements Callable<Integer> {

    private static final String FORMAT = "%10s %6s %6s %10s %6s  %-16s %s";

    @Mixin
    private final ClusterOptions options = new ClusterOptions();

    @Option(names = "--host", paramLabel = "ID", description = "Only replicas on this host.")
    private @Nullable Long host;

    @Option(names = "--problems", description = "Only replicas that have a problem.")
    private boolean problems;

    @Option(names = "--from", paramLabel = "N", description = "The lowest group id (default: 0).")
    private int from;

    @Option(names = "--limit", paramLabel = "N", description = "How many groups to print (default: 50).")
    private int limit = 50;

    @Option(names = "--json", description = "Print the groups and the id of the next one as JSON.")
    private boolean json;

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    @Override
    public Integer call() throws CommandFailure {
        if (from < 0 || limit < 1) {
            throw new CommandFailure(ExitCode.USAGE, "--from must be at least 0, and --limit at least 1");
        }
        Hosts hosts = new Hosts(options);
        HostClient.Filter filter = problems ? HostClient.Filter.PROBLEMS : HostClient.Filter.ALL;
        List<Replica> replicas = new ArrayList<>();
        for (HostClient client : host == null ? hosts.running().values() : List.of(hosts.require(host))) {
            replicas.addAll(Hosts.list(client, filter, from, limit + 1L));
        }
        Collection<Replica> groups = Hosts.freshest(replicas).values();
        List<Replica> page = groups.stream().limit(limit).toList();
        Optional<Integer> next = groups.stream().skip(limit).findFirst().map(Replica::group);
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            out.println(StrictJson.line(
                    Map.of("groups", page.stream().map(Replica::json).toList(), "next", next)));
        } else {
            SortedMap<Integer, GroupView> listed = GroupView.of(replicas);
            out.println(String.format(FORMAT, "group", "leader", "term", "committed", "levels", "hosts", "problem"));
            for (Replica replica : page) {
                out.println(line(hosts, Objects.requireNonNull(listed.get(replica.group()))));
            }
            next.ifPresent(id -> out.println("more groups follow: use --from " + id + ", --limit or --problems"));
        }
        hosts.errors()
                .forEach(
                        error -> spec.commandLine().getErr().println(spec.root().name() + ": " + error));
        return host != null || hosts.errors().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    /** A replica with a problem may be obsolete, which only the others can tell. */
    private static String line(Hosts hosts, GroupView listed) throws CommandFailure {
        List<Replica> troubled = listed.replicas().values().stream()
                .filter(replica -> !replica.problem().isEmpty())
                .toList();
        if (troubled.isEmpty()) {
            return line(listed.current(), "");
        }
        GroupView group = hosts.view(listed.group());
        Replica first = Collections.min(troubled, Comparator.comparing(group::isOutsider));
        String problem = group.isOutsider(first) && first.hasLived() ? "its replica is obsolete" : first.problem();
        return line(group.current(), "host " + first.host() + ": " + problem);
    }

    private static String line(Replica replica, String problem) {
        return String.format(
                        FORMAT,
                        replica.group(),
                        number(replica, "leaderId"),
                        number(replica, "term"),
                        number(replica, "commitIndex"),
                        LevelText.cell(replica.json()),
                        replica.memberIds(),
                        problem)
                .stripTrailing();
    }

    private static String number(Replica replica, String field) {
        JsonNode value = replica.json().path(field);
        return value.isNumber() ? value.asString() : "-";
    }
}
