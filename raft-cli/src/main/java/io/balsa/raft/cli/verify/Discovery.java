package io.balsa.raft.cli.verify;

import io.balsa.raft.cli.common.ClusterOptions;
import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.cli.common.Survey;
import io.balsa.raft.cli.host.Replica;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.admin.HostClient;
import io.balsa.raft.remote.admin.HttpCallException;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/** Finds the groups to compare and their replicas: the one that {@code --group} names, or else all that the servers have. */
final class Discovery {

    private static final int PAGE_ROWS = 1000;

    private final SortedMap<Integer, Map<URI, JsonNode>> reports = new TreeMap<>();
    private final List<String> errors = new ArrayList<>();
    private boolean listsHosts;

    Discovery(ClusterOptions options, AdminClient client) throws CommandFailure {
        Survey survey = options.surveyHosts((patient, server) -> client.status(server));
        survey.requireOneCluster();
        for (Survey.Response response : survey.responses()) {
            if (response.report().isEmpty()) {
                errors.add(response.error());
            } else if (Survey.isOfHost(response.report().get())) {
                listsHosts = true;
                list(client, response.server());
            } else {
                add(options.group(), response.server(), response.report().get());
            }
        }
        if (reports.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.FAILED, errors.isEmpty() ? "the hosts have no groups" : String.join("; ", errors));
        }
    }

    private void list(AdminClient client, URI server) {
        try {
            for (int next = 0; next >= 0; ) {
                JsonNode page = client.host(server).groups(HostClient.Filter.ALL, next, PAGE_ROWS);
                page.path("groups").forEach(row -> add(row.path("group").asInt(), server, row));
                next = page.path("next").isNumber() ? page.path("next").asInt() : -1;
            }
        } catch (HttpCallException e) {
            if (e.isAccessDenied()) {
                throw e;
            }
            errors.add(String.valueOf(e.getMessage()));
        }
    }

    private void add(int group, URI server, JsonNode report) {
        reports.computeIfAbsent(group, id -> new LinkedHashMap<>()).put(server, report);
    }

    List<Group> groups() {
        return reports.entrySet().stream()
                .map(group -> group(group.getKey(), group.getValue()))
                .toList();
    }

    private static Group group(int id, Map<URI, JsonNode> reports) {
        Replica freshest = reports.values().stream()
                .map(report -> report.has("host") ? new Replica(report) : Replica.ofNode(id, report))
                .max(Replica.FRESHNESS)
                .orElseThrow();
        SortedMap<Long, URI> servers = new TreeMap<>();
        reports.forEach((server, report) -> servers.putIfAbsent(
                report.path(report.has("host") ? "host" : "id").asLong(0), server));
        SortedSet<Long> members = new TreeSet<>(freshest.memberIds());
        if (members.isEmpty()) { // no replica could be opened
            members.addAll(servers.keySet());
        }
        servers.keySet().retainAll(members);
        return new Group(id, Math.max(freshest.commitIndex(), 0), members, servers);
    }

    /** Why some servers gave no report. */
    List<String> errors() {
        return errors;
    }

    /** Whether all groups were wanted, and a silent host may have others. */
    boolean mayLackGroups() {
        return listsHosts && !errors.isEmpty();
    }
}
