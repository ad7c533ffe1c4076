package io.balsa.raft.remote.admin;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftHost;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.remote.admin.json.AdminJson;
import io.balsa.raft.remote.admin.json.StrictJson;
import java.net.URI;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * A client of the admin API of one {@link RaftHost}, from {@link AdminClient#host}. It is thread-safe. Every call blocks and is
 * sent once. Results are the JSON documents listed in {@code docs/reference/cli.md}. Failures throw {@link HttpCallException}, with status 404
 * for an unknown group, 409 for a duplicate and 410 for a deleted one.
 */
public final class HostClient {

    /** Which replicas to list. */
    public enum Filter {
        /** Every stored replica. */
        ALL,
        /** The replicas that lead their group. */
        LEADERS,
        /** The replicas that have a health problem. */
        PROBLEMS
    }

    private final ClusterHttpClient http;
    private final URI server;

    HostClient(ClusterHttpClient http, URI server) {
        this.http = http;
        this.server = server;
    }

    /** The host's totals, problems and peers. A standalone node responds with status 404. */
    public JsonNode status() {
        return get("/host");
    }

    /** Up to {@code limit} (1 to 1,000) replicas whose group id is at least {@code from}, and the {@code next} id if more remain. */
    public JsonNode groups(Filter filter, int from, int limit) {
        return get("/host/groups?only=" + filter.name().toLowerCase(Locale.ROOT) + "&from=" + from + "&limit=" + limit);
    }

    /** One replica, whose {@code state} may be {@code unknown} or {@code deleted}. */
    public JsonNode group(int group) {
        return get("/host/group?group=" + group);
    }

    /** Calls {@link RaftHost#create} with the ids and addresses of these voters. */
    public void create(int group, Collection<Member> voters) {
        post("group/create?group=" + group, members(voters));
    }

    /**
     * Creates the group at these levels or above. A host whose {@link #status} has no {@code levels} refuses this with
     * status 400.
     */
    public void create(int group, Collection<Member> voters, Levels levels) {
        Map<String, Object> body = AdminJson.levels(levels);
        body.putAll(members(voters));
        post("group/create?group=" + group, body);
    }

    /** Calls {@link RaftHost#join}. */
    public void join(int group, Collection<Member> seeds) {
        post("group/join?group=" + group, members(seeds));
    }

    /** Calls {@link RaftHost#restart}. */
    public void restart(int group) {
        post("group/restart?group=" + group, Map.of());
    }

    /** Calls {@link RaftHost#delete}. */
    public void delete(int group) {
        post("group/delete?group=" + group, Map.of());
    }

    /** Calls {@link RaftHost#destroy}. */
    public void destroy(int group) {
        post("group/destroy?group=" + group, Map.of());
    }

    /** Calls {@link RaftHost#balanceLeaders}. */
    public JsonNode balanceLeaders() {
        return post("host/balance", Map.of());
    }

    /** Calls {@link RaftHost#drain}. */
    public JsonNode drain() {
        return post("host/drain", Map.of());
    }

    /** Calls {@link RaftHost#endDrain}. */
    public void endDrain() {
        post("host/undrain", Map.of());
    }

    /** Calls {@link RaftHost#replaceHost}. */
    public JsonNode replaceHost(long oldId, long newId, String peerAddress) {
        return post("host/replace", Map.of("replace", oldId, "id", newId, "address", peerAddress));
    }

    private static Map<String, String> members(Collection<Member> members) {
        return Map.of(
                "members",
                members.stream()
                        .map(member -> member.id().value() + "=" + member.address())
                        .collect(Collectors.joining(",")));
    }

    private JsonNode get(String path) {
        return http.sendTo(server, "GET", path).requireSuccess().json();
    }

    private JsonNode post(String path, Map<String, ?> body) {
        return http.sendTo(server, "POST", AdminRoute.PREFIX + path, StrictJson.write(body))
                .requireSuccess()
                .json();
    }
}
