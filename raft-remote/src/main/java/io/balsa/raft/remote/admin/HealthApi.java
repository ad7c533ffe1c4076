package io.balsa.raft.remote.admin;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.internal.shared.version.Release;
import io.balsa.raft.remote.admin.json.AdminJson;
import io.balsa.raft.remote.admin.json.ClusterIdentity;
import io.balsa.raft.remote.admin.json.Reply;
import io.balsa.raft.remote.admin.json.StatusJson;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.http.Route;
import io.balsa.raft.transport.http.LinkStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The routes that report a node's status and health. Thread-safe and non-blocking. */
public final class HealthApi {

    private final IntFunction<RaftNode> nodes;
    private final AddressBook addresses;
    private final Supplier<List<LinkStatus>> links;

    /**
     * Creates the API.
     *
     * @param nodes finds a group's node, or throws {@link HttpProblem}
     * @param links the transport's links, with which the doctor locates partitions; may supply an empty list
     */
    public HealthApi(IntFunction<RaftNode> nodes, AddressBook addresses, Supplier<List<LinkStatus>> links) {
        this.nodes = nodes;
        this.addresses = addresses;
        this.links = links;
    }

    /** The routes to mount. The two probes need no credentials. */
    public List<Route> routes() {
        return List.of(
                Route.of("GET", "/health/live", Set.of(), request -> live(request.group())),
                Route.of("GET", "/health/ready", Set.of(), request -> ready(request.group())),
                Route.of("GET", "/health", AdminApi.INSPECT, request -> health(request.group())),
                Route.of("GET", "/stats", AdminApi.INSPECT, request -> stats(request.group())));
    }

    /** 200, or 503 if the process should be restarted. */
    public Response live(int group) {
        return verdict("live", nodes.apply(group).health().live());
    }

    /** 200, or 503 if clients should use another server. */
    public Response ready(int group) {
        return verdict("ready", nodes.apply(group).health().ready());
    }

    private static Response verdict(String name, boolean good) {
        return Reply.json(good ? 200 : 503, Map.of(name, good));
    }

    /** Role, log positions, members and performance. */
    public Response stats(int group) {
        return Reply.json(200, StatusJson.stats(nodes.apply(group), addresses::clientAddress));
    }

    /** The report that {@code balsa doctor} reads. */
    public Response health(int group) {
        RaftNode node = nodes.apply(group);
        RaftHealth health = node.health();
        RaftStatus status = node.status();
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        ClusterIdentity.describe(node, json);
        json.put("release", Release.number());
        json.put("live", health.live());
        json.put("ready", health.ready());
        json.put("role", status.role().name().toLowerCase(Locale.ROOT));
        json.put("term", status.term());
        json.put("leaderId", status.leader().map(leader -> leader.id().value()).orElse(null));
        json.put("commitIndex", status.commitIndex());
        json.put("appliedIndex", status.appliedIndex());
        json.put("lastIndex", status.lastIndex());
        json.put("membershipIndex", status.membershipIndex());
        json.putAll(StatusJson.delays(List.of(node)));
        json.putAll(StatusJson.applyFacts(node));
        json.put("levels", node.levels().map(AdminJson::levels).orElse(null));
        json.put("problems", StatusJson.problems(health));
        json.put("members", AdminJson.memberList(node.members(), status.membership(), addresses::clientAddress));
        json.put("links", links.get().stream().map(StatusJson::link).toList());
        node.membership().policy().ifPresent(policy -> json.put("policy", StatusJson.policy(policy, health)));
        return Reply.json(200, json);
    }
}
