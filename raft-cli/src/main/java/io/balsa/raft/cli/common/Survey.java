package io.balsa.raft.cli.common;

import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.admin.HttpCallException;
import io.balsa.raft.remote.admin.ServerUrls;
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

    /** Refused credentials end the survey: reporting that server as down would mislead. */
    void ask(URI server) {
        try {
            responses.computeIfAbsent(server, unasked -> new Response(server, Optional.of(question.apply(server)), ""));
        } catch (HttpCallException e) {
            if (e.isAccessDenied()) {
                throw e;
            }
            if (e.status() == 404 || e.status() == 410) {
                notFound.add(server);
            }
            responses.put(server, new Response(server, Optional.empty(), String.valueOf(e.getMessage())));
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
                    .ifPresent(
                            report -> report.path("members").forEach(member -> askMember(response.server(), member)));
        }
    }

    private void askMember(URI namedBy, JsonNode member) {
        boolean departed =
                Set.of("leaving", "left").contains(member.path("standing").asString(""))
                        && !member.path("voter").asBoolean(false);
        boolean answered =
                reports().stream().anyMatch(report -> report.path("id").equals(member.path("id")));
        if (!departed && !answered) {
            ServerUrls.discovered(member.path("clientAddress").asString(""), namedBy)
                    .ifPresent(this::ask);
        }
    }
}
