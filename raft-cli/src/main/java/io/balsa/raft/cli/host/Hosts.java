package io.balsa.raft.cli.host;

import io.balsa.raft.Outcome;
import io.balsa.raft.cli.common.ClusterOptions;
import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.cli.common.Survey;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.admin.HostClient;
import io.balsa.raft.remote.admin.HttpCallException;
import io.balsa.raft.remote.admin.json.AdminJson;
import io.balsa.raft.text.Numbers;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import tools.jackson.databind.JsonNode;

/** The running hosts of one cluster: those in {@code --cluster}, and those that they lead to. */
public final class Hosts {

    static final int PAGE_ROWS = 1000;
    static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(6);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    private final SortedMap<Long, HostClient> clients = new TreeMap<>();
    private final SortedMap<Long, Member> members = new TreeMap<>();
    private final Map<Long, URI> servers = new TreeMap<>();
    private final ClusterOptions options;
    private final List<String> errors = new ArrayList<>();

    public Hosts(ClusterOptions options) throws CommandFailure {
        if (options.namesGroup()) {
            throw new CommandFailure(ExitCode.USAGE, "this command does not take --group");
        }
        this.options = options;
        AdminClient admin = options.client(DEFAULT_TIMEOUT);
        Survey survey = options.surveyHosts(Hosts::notAHost);
        survey.requireOneCluster();
        for (Survey.Response response : survey.responses()) {
            Optional<JsonNode> running =
                    response.report().filter(report -> report.path("live").asBoolean(false));
            if (running.isPresent()) {
                clients.putIfAbsent(running.get().path("id").asLong(), admin.host(response.server()));
                servers.putIfAbsent(running.get().path("id").asLong(), response.server());
                Replica.membersIn(running.get())
                        .forEach(member -> members.put(member.id().value(), member));
            } else {
                errors.add(response.report().isEmpty() ? response.error() : response.server() + " is stopped");
            }
        }
        if (clients.isEmpty()) {
            throw new CommandFailure(ExitCode.FAILED, String.join("; ", errors));
        }
    }

    private static JsonNode notAHost(AdminClient client, URI server) {
        throw new HttpCallException(Outcome.NOT_APPLIED, server + " is not the endpoint of a RaftHost");
    }

    public SortedMap<Long, HostClient> running() {
        return clients;
    }

    /** Why the other hosts are missing. */
    public List<String> errors() {
        return errors;
    }

    public HostClient require(long id) throws CommandFailure {
        HostClient client = clients.get(id);
        if (client == null) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "host " + id + " is not among the running hosts " + clients.keySet()
                            + ": start it and add its client address to --cluster");
        }
        return client;
    }

    /** A client that asks this host first, and then the others. */
    AdminClient admin(long id) {
        List<URI> order = new ArrayList<>(servers.values());
        order.sort(Comparator.comparing(server -> !server.equals(servers.get(id))));
        return options.clientOf(order, REQUEST_TIMEOUT);
    }

    /** Parses {@code ID=ADDRESS}, or the id of a host whose address some group knows. */
    Member member(String text) {
        if (text.contains("=")) {
            return AdminJson.readMember(text);
        }
        return Optional.ofNullable(members.get(Numbers.parseLong(text)))
                .orElseThrow(() -> new IllegalArgumentException(
                        "no group knows the peer address of host " + text + ": write " + text + "=ADDRESS"));
    }

    /** Each host's report on a group, whether or not it has a replica. */
    public List<Replica> ask(int group) {
        return clients.values().stream()
                .map(host -> new Replica(host.group(group)))
                .toList();
    }

    /** The stored replicas of a group, of which there must be one. */
    public List<Replica> replicas(int group) throws CommandFailure {
        List<Replica> reports = ask(group);
        if (reports.stream().noneMatch(Replica::isStored)) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    reports.stream().anyMatch(Replica::isDeleted)
                            ? "it was deleted"
                            : "it has no replica on hosts " + clients.keySet());
        }
        return reports.stream().filter(Replica::isStored).toList();
    }

    /** One group, which must have a stored replica. */
    public GroupView view(int group) throws CommandFailure {
        return Objects.requireNonNull(GroupView.of(replicas(group)).get(group));
    }

    /** Every group that has a replica on a running host. */
    public SortedMap<Integer, GroupView> groups() {
        return GroupView.of(clients.values().stream()
                .flatMap(host -> list(host, HostClient.Filter.ALL, 0, Long.MAX_VALUE).stream())
                .toList());
    }

    /** Up to {@code limit} replicas of a host, from this group id on. */
    public static List<Replica> list(HostClient host, HostClient.Filter filter, int from, long limit) {
        List<Replica> replicas = new ArrayList<>();
        int next = from;
        while (next >= 0 && replicas.size() < limit) {
            JsonNode page = host.groups(filter, next, (int) Math.min(PAGE_ROWS, limit - replicas.size()));
            page.path("groups").forEach(row -> replicas.add(new Replica(row)));
            next = page.path("next").isNumber() ? page.path("next").asInt() : -1;
        }
        return replicas;
    }

    /** The freshest replica of each group. */
    public static SortedMap<Integer, Replica> freshest(List<Replica> replicas) {
        SortedMap<Integer, Replica> groups = new TreeMap<>();
        replicas.forEach(replica -> groups.merge(replica.group(), replica, BinaryOperator.maxBy(Replica.FRESHNESS)));
        return groups;
    }
}
