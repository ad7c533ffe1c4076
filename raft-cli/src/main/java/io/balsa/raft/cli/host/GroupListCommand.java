package io.balsa.raft.cli.host;

import io.balsa.raft.cli.common.ClusterOptions;
import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.cli.common.LevelText;
import io.balsa.raft.cli.common.Printer;
import io.balsa.raft.cli.common.Subcommand;
import io.balsa.raft.remote.admin.HostClient;
import io.balsa.raft.remote.admin.HttpCallException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code balsa group list}: prints one page of groups. */
@Command(
        name = "list",
        description =
                "Lists groups, each as its most recent matching replica reports it. Exits with 1 if a host does not answer.")
final class GroupListCommand extends Subcommand {

    private static final String FORMAT = "%10s %6s %6s %10s %6s  %-16s %s";

    @Mixin
    private final ClusterOptions options = new ClusterOptions();

    @Option(names = "--host", paramLabel = "ID", description = "Only replicas on this host.")
    private @Nullable Long host;

    @Option(
            names = "--problems",
            description = {
                "Only replicas that have a problem.",
                "Omits a group that exists twice if both sides are healthy; 'doctor' finds it."
            })
    private boolean problems;

    @Option(names = "--from", paramLabel = "N", description = "The lowest group id (default: 0).")
    private int from;

    @Option(names = "--limit", paramLabel = "N", description = "How many groups to print (default: 50).")
    private int limit = 50;

    @Option(names = "--json", description = "Print the groups and the id of the next one as JSON.")
    private boolean json;

    @Override
    public Integer call() throws CommandFailure {
        if (from < 0 || limit < 1) {
            throw new CommandFailure(ExitCode.USAGE, "--from must be at least 0, and --limit at least 1");
        }
        Hosts hosts = Hosts.find(options);
        HostClient.Filter filter = problems ? HostClient.Filter.PROBLEMS : HostClient.Filter.ALL;
        List<Replica> replicas = new ArrayList<>();
        for (HostClient client : host == null ? hosts.running().values() : List.of(hosts.require(host))) {
            Hosts.list(client, filter, from, (int) Math.min(Hosts.PAGE_ROWS, limit + 1L))
                    .limit(limit + 1L)
                    .forEach(replicas::add);
        }
        Collection<GroupView> groups = GroupView.of(replicas).values();
        List<GroupView> page = groups.stream().limit(limit).toList();
        Optional<Integer> next = groups.stream().skip(limit).findFirst().map(GroupView::group);
        Map<Integer, GroupView> unfiltered = unfiltered(hosts, page);
        UnaryOperator<GroupView> withAllReplicas = listed -> unfiltered.getOrDefault(listed.group(), listed);
        Printer out = out();
        if (json) {
            List<JsonNode> rows = page.stream()
                    .map(listed -> row(listed, withAllReplicas.apply(listed)))
                    .toList();
            out.printJson(Map.of("groups", rows, "next", next));
        } else {
            out.println(String.format(
                    Locale.ROOT, FORMAT, "group", "leader", "term", "committed", "levels", "hosts", "problem"));
            page.forEach(listed -> out.println(line(listed, withAllReplicas.apply(listed))));
            next.ifPresent(id -> out.println("more groups follow: use --from " + id + ", --limit or --problems"));
        }
        hosts.errors().forEach(this::warn);
        return host != null || hosts.errors().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    /**
     * The page's groups, including the replicas that a filter hid. An obsolete replica or a second history shows only
     * when all replicas of a group are compared.
     */
    private Map<Integer, GroupView> unfiltered(Hosts hosts, List<GroupView> page) {
        if (page.isEmpty() || (host == null && !problems)) {
            return Map.of();
        }
        int last = page.getLast().group();
        List<Replica> replicas = new ArrayList<>();
        hosts.running().forEach((id, client) -> {
            try {
                Hosts.list(client, HostClient.Filter.ALL, page.getFirst().group(), Hosts.PAGE_ROWS)
                        .takeWhile(replica -> replica.group() <= last)
                        .forEach(replicas::add);
            } catch (HttpCallException e) {
                warn("cannot compare with the replicas on host " + id + ": " + e.getMessage());
            }
        });
        return GroupView.of(replicas);
    }

    private static JsonNode row(GroupView listed, GroupView group) {
        ObjectNode row = (ObjectNode) listed.current().json().deepCopy();
        return row.put("twoHistories", group.split().isPresent());
    }

    private static String line(GroupView listed, GroupView group) {
        Optional<String> split = group.split();
        if (split.isPresent()) {
            return line(listed.current(), split.get());
        }
        List<Replica> troubled = listed.replicas().values().stream()
                .filter(replica -> !replica.problem().isEmpty())
                .toList();
        if (troubled.isEmpty()) {
            return line(listed.current(), "");
        }
        Replica first = Collections.min(troubled, Comparator.comparing(group::isOutsider));
        String problem =
                group.isOutsider(first) && first.groupHasCommitted() ? "its replica is obsolete" : first.problem();
        return line(group.current(), "host " + first.host() + ": " + problem);
    }

    private static String line(Replica replica, String problem) {
        return String.format(
                        Locale.ROOT,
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
