package io.balsa.raft.cli.common;

import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.admin.HttpCallException;
import io.balsa.raft.remote.admin.ServerUrls;
import io.balsa.raft.remote.admin.json.ClusterIdentity;
import java.net.URI;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/** The responses of several servers to one question, in the order asked. */
public final class Survey {

    /** Marks a main command whose surveys include the members that were not named on the command line. */
    public interface Discovering {}

    /**
     * One server's response.
     *
     * @param error why there is no report
     */
    public record Response(URI server, Optional<JsonNode> report, String error) {}

    private final Function<URI, JsonNode> question;
    private final Map<URI, Response> responses = new LinkedHashMap<>();
    private final Set<URI> notFound = new HashSet<>();

    Survey(Function<URI, JsonNode> question) {
        this.question = question;
    }

    public List<Response> responses() {
        return List.copyOf(responses.values());
    }

    public List<JsonNode> reports() {
        return responses.values().stream()
                .flatMap(response -> response.report().stream())
                .toList();
    }

    /** Whether a report covers a multi-group host rather than one replica. */
    public static boolean isOfHost(JsonNode report) {
        return report.has("totals");
    }

    /** The index of the membership in a members, health or status report; -1 if the report has none. */
    public static long membershipIndex(JsonNode report) {
        return report.path("index")
                .asLong(report.path("membershipIndex")
                        .asLong(report.at("/configuration/index").asLong(-1)));
    }

    /** Refused credentials end the survey: reporting that server as down would mislead. */
    Response ask(URI server) {
        return responses.computeIfAbsent(server, this::responseOf);
    }

    private Response responseOf(URI server) {
        try {
            return new Response(server, Optional.of(question.apply(server)), "");
        } catch (HttpCallException e) {
            if (e.isAccessDenied()) {
                throw e;
            }
            if (e.status() == 404 || e.status() == 410) {
                notFound.add(server);
            }
            return new Response(server, Optional.empty(), Hints.addedTo(String.valueOf(e.getMessage())));
        }
    }

    /** Replaces the hosts that lack the client's group with those that have it. */
    void followGroup(AdminClient client) {
        List<URI> hosts = notFound.isEmpty() ? List.of() : client.findHosts();
        if (!hosts.isEmpty()) {
            responses.keySet().removeAll(notFound);
            hosts.forEach(this::ask);
        }
    }

    void askOtherMembers() {
        for (int i = 0; i < responses.size(); i++) { // each response may name further members
            Response response = responses().get(i);
            response.report()
                    .ifPresent(report -> report.path("members")
                            .forEach(member -> askMember(response.server(), ClusterIdentity.in(report), member)));
        }
    }

    private void askMember(URI namedBy, ClusterIdentity cluster, JsonNode member) {
        boolean departed =
                Set.of("leaving", "left").contains(member.path("standing").asString(""))
                        && !member.path("voter").asBoolean(false);
        boolean answered =
                reports().stream().anyMatch(report -> report.path("id").equals(member.path("id")));
        if (!departed && !answered) {
            ServerUrls.discovered(member.path("clientAddress").asString(""), namedBy)
                    .filter(server -> !responses.containsKey(server))
                    .ifPresent(server -> askDiscovered(server, cluster));
        }
    }

    private void askDiscovered(URI server, ClusterIdentity cluster) {
        Response response = ask(server);
        response.report()
                .flatMap(report -> mismatch(report, cluster))
                .ifPresent(
                        reason -> responses.put(server, new Response(server, Optional.empty(), server + " " + reason)));
    }

    /** Any member will do, because a replacement may have taken over its predecessor's address. */
    private static Optional<String> mismatch(JsonNode report, ClusterIdentity cluster) {
        long id = report.path("id").asLong(0);
        return ClusterIdentity.in(report)
                .differenceFrom(cluster)
                .or(() -> cluster.peers().containsKey(id)
                        ? Optional.empty()
                        : Optional.of("is node " + id + ", which is not a known member"));
    }

    /** Refuses to choose among servers of several clusters. */
    public void requireOneCluster() throws CommandFailure {
        List<ClusterIdentity> clusters =
                reports().stream().map(ClusterIdentity::in).toList();
        for (Response response : responses.values()) {
            Optional<String> difference = response.report().map(ClusterIdentity::in).stream()
                    .flatMap(own -> clusters.stream().flatMap(other -> own.differenceFrom(other).stream()))
                    .findFirst();
            if (difference.isPresent()) {
                throw new CommandFailure(
                        "--cluster names different clusters: " + response.server() + " " + difference.get());
            }
        }
    }
}
