package io.balsa.raft.remote.admin.json;

import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.remote.http.Exchange;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.text.Endpoint;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Tells clusters apart. An advertised address may lead to another cluster: it can be outdated, or mean another machine to the
 * caller. Unknown parts are empty and match anything, because joining nodes do not report them.
 *
 * @param peers the members' peer addresses by node id, which stand in for an unknown history id
 */
public record ClusterIdentity(String name, String historyId, Map<Long, String> peers) {

    /** The cluster that a request is meant for, as {@code NAME[/HISTORY]}. A client copies it from a redirect. */
    public static final String HEADER = "Balsa-Cluster";

    /** The identity in a status, health, membership or host report. */
    public static ClusterIdentity in(JsonNode report) {
        Map<Long, String> peers = new HashMap<>();
        for (JsonNode member : report.path("members")) {
            peers.put(member.path("id").asLong(0), member.path("address").asString(""));
        }
        return new ClusterIdentity(
                report.path("cluster").asString(""),
                report.path("historyId").stringValueOpt().orElse(""),
                peers);
    }

    private static ClusterIdentity of(RaftNode node) {
        return new ClusterIdentity(node.identity().cluster(), node.historyId().orElse(""), Map.of());
    }

    /** Starts a node's report with the fields that identify it. */
    public static void describe(RaftNode node, Map<String, @Nullable Object> report) {
        report.put("id", node.identity().node().value());
        report.put("cluster", node.identity().cluster());
        report.put("historyId", node.historyId().orElse(null));
        if (node.identity().witness()) {
            report.put("witness", true);
        }
    }

    /** Adds the {@link #HEADER} to a redirect. */
    public static Response mark(Response redirect, RaftNode node) {
        ClusterIdentity own = of(node);
        return redirect.with(HEADER, own.name + "/" + own.historyId);
    }

    /** Throws an {@link HttpProblem} with status 421 if the request is meant for another cluster. */
    public static void check(Exchange exchange, RaftNode node, int group) {
        Optional<String> header = exchange.header(HEADER);
        if (header.isEmpty()) {
            return;
        }
        ClusterIdentity own = of(node);
        String[] parts = header.get().split("/", 2);
        String name = own.name.equals(NodeIdentity.groupName(parts[0], group)) ? own.name : parts[0];
        Optional<String> difference =
                own.differenceFrom(new ClusterIdentity(name, parts.length > 1 ? parts[1] : "", Map.of()));
        if (difference.isPresent()) {
            throw new HttpProblem(421, "this node " + difference.get());
        }
    }

    /** Why this is not the expected cluster, worded to follow the server's name. */
    public Optional<String> differenceFrom(ClusterIdentity expected) {
        if (!name.isEmpty() && !expected.name.isEmpty() && !name.equals(expected.name)) {
            return Optional.of("belongs to cluster '" + name + "', not '" + expected.name + "'");
        }
        if (!historyId.isEmpty() && !expected.historyId.isEmpty()) {
            return historyId.equals(expected.historyId)
                    ? Optional.empty()
                    : Optional.of(
                            "belongs to another cluster: its history is " + historyId + ", not " + expected.historyId);
        }
        List<Long> shared = peers.keySet().stream()
                .filter(expected.peers::containsKey)
                .sorted()
                .toList();
        boolean anySame = shared.stream()
                .anyMatch(id -> Endpoint.isSame(peers.getOrDefault(id, ""), expected.peers.getOrDefault(id, "")));
        return shared.isEmpty() || anySame
                ? Optional.empty()
                : Optional.of("belongs to another cluster: its members " + shared + " have other peer addresses");
    }
}
