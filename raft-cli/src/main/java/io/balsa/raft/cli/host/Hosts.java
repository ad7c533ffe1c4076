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
import io.balsa.raft.remote.admin.ServerUrls;
import io.balsa.raft.remote.admin.json.AdminJson;
import io.balsa.raft.remote.waiting.Waits;
import io.balsa.raft.text.Numbers;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import tools.jackson.databind.JsonNode;

/** The running hosts of one cluster, as one survey found them: those in {@code --cluster}, and those that they lead to. */
public final class Hosts {

    static final int PAGE_ROWS = 1000;
    static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(6);
    private static final int SCAN_PAGE_ROWS = 100;
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    private final SortedMap<Long, HostClient> clients = new TreeMap<>();
    private final Map<Long, URI> servers = new TreeMap<>();
    private final Map<Long, JsonNode> runningReports = new LinkedHashMap<>();
    private final Map<URI, String> silent = new LinkedHashMap<>();
    private final List<JsonNode> reports;
    private final ClusterOptions options;

    private Hosts(ClusterOptions options, AdminClient admin, Survey survey) throws CommandFailure {
        this.options = options;
        survey.requireOneCluster();
        reports = survey.reports();
        for (Survey.Response response : survey.responses()) {
            URI server = response.server();
            Optional<JsonNode> running =
                    response.report().filter(report -> report.path("live").asBoolean(true));
            if (running.isPresent()) {
                long id = running.get().path("id").asLong();
                clients.putIfAbsent(id, admin.host(server));
                servers.putIfAbsent(id, server);
                runningReports.putIfAbsent(id, running.get());
            } else {
                silent.put(server, response.report().isEmpty() ? response.error() : server + " is stopped");
            }
        }
        if (clients.isEmpty()) {
            throw new CommandFailure(String.join("; ", errors()));
        }
        if (reports.stream().map(Survey::isOfHost).distinct().count() > 1) {
            throw new CommandFailure("--cluster names both hosts and standalone nodes");
        }
    }

    /** Finds the hosts for a command that manages them. */
    static Hosts find(ClusterOptions options) throws CommandFailure {
        if (options.namesGroup()) {
            throw new CommandFailure(ExitCode.USAGE, "this command does not take --group");
        }
        return new Hosts(options, options.client(DEFAULT_TIMEOUT), options.surveyHosts((_, server) -> {
            throw new HttpCallException(Outcome.NOT_APPLIED, server + " is not the endpoint of a RaftHost");
        }));
    }

    /** Finds the servers for a scan, which waits only briefly for a hung one. Standalone nodes appear as hosts of group 0. */
    public static Hosts findForScan(ClusterOptions options) throws CommandFailure {
        return new Hosts(
                options,
                options.cappedClient(REQUEST_TIMEOUT),
                options.briefSurvey((client, server) ->
                        ClusterOptions.hostReport(client, server).orElseGet(() -> client.status(server))));
    }

    /** Whether the servers are the nodes of a single group. */
    public boolean areStandalone() {
        return !Survey.isOfHost(reports.getFirst());
    }

    /** The cluster's name; empty if the nodes are too old to report it. */
    public String cluster() {
        return reports.stream()
                .map(report -> report.path("cluster").asString(""))
                .filter(name -> !name.isEmpty())
                .findFirst()
                .orElse("");
    }

    public SortedMap<Long, HostClient> running() {
        return clients;
    }

    /** The client address of a running host. */
    public URI address(long id) {
        return Objects.requireNonNull(servers.get(id));
    }

    /** Why the other hosts are missing. */
    List<String> errors() {
        return List.copyOf(silent.values());
    }

    /** Why hosts in {@code --cluster} are missing, except these. An address that was only discovered may be a former member's. */
    public List<String> errorsOfNamed(Set<Long> excused) {
        return silent.keySet().stream()
                .filter(server -> options.servers().contains(server) && !belongsTo(server, excused))
                .map(server -> silent.get(server) + "; start it, or remove it from --cluster")
                .toList();
    }

    private boolean belongsTo(URI server, Set<Long> hosts) {
        return reports.stream()
                .flatMap(report -> report.path("members").valueStream())
                .filter(member -> hosts.contains(member.path("id").asLong()))
                .flatMap(member ->
                        ServerUrls.discovered(member.path("clientAddress").asString(""), server).stream())
                .anyMatch(server::equals);
    }

    public HostClient require(long id) throws CommandFailure {
        HostClient client = clients.get(id);
        if (client == null) {
            throw new CommandFailure("host " + id + " is not among the running hosts " + clients.keySet()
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
        long id = Numbers.parseLong(text);
        return runningReports.values().stream()
                .flatMap(report -> Replica.membersIn(report).stream())
                .filter(member -> member.id().value() == id)
                .reduce((_, later) -> later)
                .orElseThrow(() -> new IllegalArgumentException(
                        "no group knows the peer address of host " + text + ": write " + text + "=ADDRESS"));
    }

    /** Each host's report on a group, whether or not it has a replica. */
    public List<Replica> ask(int group) {
        return confirmed(
                clients.keySet(),
                () -> clients.values().stream()
                        .map(host -> new Replica(host.group(group)))
                        .toList());
    }

    /**
     * Repeats a survey that shows a lost quorum. The hosts reply in turn, so a new group may commit after the first hosts reported no
     * entries. The second survey begins after that commit.
     */
    public static List<Replica> confirmed(Set<Long> running, Supplier<List<Replica>> survey) {
        List<Replica> reports = survey.get();
        boolean showsLoss = GroupView.of(
                        reports.stream().filter(Replica::isStored).toList())
                .values()
                .stream()
                .anyMatch(group -> group.lostQuorum(running).isPresent());
        return showsLoss ? survey.get() : reports;
    }

    Waits waits() {
        return options.waits();
    }

    /** The stored replicas of a group, of which there must be one. */
    public List<Replica> replicas(int group) throws CommandFailure {
        List<Replica> reports = ask(group);
        if (reports.stream().noneMatch(Replica::isStored)) {
            throw new CommandFailure(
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
    SortedMap<Integer, GroupView> groups() {
        return GroupView.of(confirmed(
                clients.keySet(),
                () -> clients.values().stream().flatMap(Hosts::list).toList()));
    }

    boolean hasDeleted(long host, int group) {
        HostClient client = clients.get(host);
        return client != null && !areStandalone() && new Replica(client.group(group)).isDeleted();
    }

    /** The stored replicas of a running host in the order of their groups, fetched in small pages. */
    public Stream<Replica> storedOn(long id) {
        return areStandalone()
                ? Stream.of(Replica.ofNode(0, Objects.requireNonNull(runningReports.get(id))))
                : list(Objects.requireNonNull(clients.get(id)), HostClient.Filter.ALL, 0, SCAN_PAGE_ROWS)
                        .filter(Replica::isStored);
    }

    /** All replicas of a host. */
    public static Stream<Replica> list(HostClient host) {
        return list(host, HostClient.Filter.ALL, 0, PAGE_ROWS);
    }

    /** The replicas of a host from this group id on. Each page after the first is fetched when the stream reaches it. */
    static Stream<Replica> list(HostClient host, HostClient.Filter filter, int from, int pageRows) {
        return StreamSupport.stream(new ReplicaPages(host, filter, from, pageRows), /* parallel= */ false);
    }
}
