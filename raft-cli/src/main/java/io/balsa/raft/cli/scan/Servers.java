package io.balsa.raft.cli.scan;

import io.balsa.raft.cli.common.ClusterOptions;
import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.cli.common.Survey;
import io.balsa.raft.cli.host.Replica;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.admin.HostClient;
import io.balsa.raft.remote.admin.HttpCallException;
import io.balsa.raft.remote.admin.ServerUrls;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/**
 * The servers that answered one survey, and their replicas in the order of group ids. It holds one page for each host. Standalone
 * nodes appear as hosts of group 0.
 */
final class Servers {

    private static final int PAGE_ROWS = 250;
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(10);

    private final AdminClient admin;
    private final SortedMap<Long, Listing> running = new TreeMap<>();
    private final Map<URI, String> silent = new LinkedHashMap<>();
    private final List<String> listingErrors = new ArrayList<>();
    private final List<JsonNode> reports;
    private final List<URI> named;

    Servers(ClusterOptions options) throws CommandFailure {
        admin = options.cappedClient(REPORT_TIMEOUT);
        named = options.servers();
        Survey survey = options.briefSurvey(Servers::report);
        survey.requireOneCluster();
        reports = survey.reports();
        for (Survey.Response response : survey.responses()) {
            if (response.report().isEmpty()) {
                silent.put(response.server(), response.error());
            } else if (!response.report().get().path("live").asBoolean(true)) {
                silent.put(response.server(), response.server() + " is stopped");
            } else {
                JsonNode report = response.report().get();
                running.putIfAbsent(report.path("id").asLong(), new Listing(response.server(), report));
            }
        }
        if (running.isEmpty()) {
            throw new CommandFailure(ExitCode.FAILED, String.join("; ", silent.values()));
        }
        if (reports.stream().map(Survey::isOfHost).distinct().count() > 1) {
            throw new CommandFailure(ExitCode.FAILED, "--cluster names both hosts and standalone nodes");
        }
    }

    private static JsonNode report(AdminClient client, URI server) {
        try {
            return client.host(server).status();
        } catch (HttpCallException e) {
            if (e.status() != 404) {
                throw e;
            }
            return client.status(server);
        }
    }

    boolean areHosts() {
        return Survey.isOfHost(reports.get(0));
    }

    /** The cluster's name; empty if the nodes are too old to report it. */
    String cluster() {
        return reports.stream()
                .map(report -> report.path("cluster").asString(""))
                .filter(name -> !name.isEmpty())
                .findFirst()
                .orElse("");
    }

    SortedSet<Long> ids() {
        return new TreeSet<>(running.keySet());
    }

    URI address(long id) {
        return Objects.requireNonNull(running.get(id)).server;
    }

    boolean hasDeleted(long host, int group) {
        return areHosts()
                && running.containsKey(host)
                && new Replica(admin.host(address(host)).group(group)).isDeleted();
    }

    /** The replicas of the next group; empty after the last. */
    List<Replica> nextGroup() {
        OptionalInt group = running.values().stream()
                .flatMapToInt(listing -> listing.peek().stream())
                .min();
        return group.isEmpty()
                ? List.of()
                : running.values().stream()
                        .filter(listing -> listing.peek().equals(group))
                        .map(listing -> listing.page.remove())
                        .toList();
    }

    /** Why the listing may be incomplete. A silent address that was only discovered may be a former member's, so it does not count. */
    List<String> errors(Set<Long> excused) {
        List<String> errors = new ArrayList<>(listingErrors);
        silent.forEach((server, error) -> {
            if (named.contains(server) && !belongsTo(server, excused)) {
                errors.add(error + "; start it, or remove it from --cluster");
            }
        });
        return errors;
    }

    private boolean belongsTo(URI server, Set<Long> hosts) {
        return reports.stream()
                .flatMap(report -> report.path("members").valueStream())
                .filter(member -> hosts.contains(member.path("id").asLong()))
                .flatMap(member ->
                        ServerUrls.discovered(member.path("clientAddress").asString(""), server).stream())
                .anyMatch(server::equals);
    }

    /** A position in one server's list of replicas. */
    private final class Listing {

        private static final int END = -1;

        private final URI server;
        private final Deque<Replica> page = new ArrayDeque<>();
        private int next;

        Listing(URI server, JsonNode report) {
            this.server = server;
            if (!Survey.isOfHost(report)) {
                page.add(Replica.ofNode(0, report));
                next = END;
            }
        }

        OptionalInt peek() {
            while (page.isEmpty() && next != END) {
                fetch();
            }
            return page.isEmpty()
                    ? OptionalInt.empty()
                    : OptionalInt.of(page.element().group());
        }

        private void fetch() {
            try {
                JsonNode rows = admin.host(server).groups(HostClient.Filter.ALL, next, PAGE_ROWS);
                rows.path("groups")
                        .valueStream()
                        .map(Replica::new)
                        .filter(Replica::isStored)
                        .forEach(page::add);
                next = rows.path("next").isNumber() ? rows.path("next").asInt() : END;
            } catch (HttpCallException e) {
                if (e.isAccessDenied()) {
                    throw e;
                }
                listingErrors.add("cannot list the groups of " + server + ": " + e.getMessage());
                next = END;
            }
        }
    }
}
